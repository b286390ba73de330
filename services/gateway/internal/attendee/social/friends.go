package social

import (
	"bytes"
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// CheckFriends returns an error unless the two wearers are friends. The check covers minSeq and every withdrawal that any gateway
// has confirmed. gate.Gate uses it.
func (h *Handler) CheckFriends(ctx context.Context, wearer, other fact.WearerID, minSeq uint64) error {
	if err := h.Vault.Ready(); err != nil {
		return rpcerr.FromVault(err)
	}
	pair, err := h.Services.Tap.GetPair(ctx, tapv1.GetPairRequest_builder{
		Wearer: wearer.String(), Other: other.String(), MinSeq: max(minSeq, uint64(h.Vault.Answered())),
	}.Build())
	if err == nil && pair.GetFriendship() == 0 {
		err = serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_FRIENDS, "wearer %v: not a friend of the caller", other)
	}
	return err
}

// GetFriendship implements GatewayService.
func (h *Handler) GetFriendship(ctx context.Context, req *tapv1.GetFriendshipRequest) (*tapv1.GetFriendshipResponse, error) {
	f, err := h.Services.Tap.GetFriendship(ctx, req)
	if err != nil {
		return nil, err
	}
	if own := gate.CallerOf(ctx).Token.Wearer.String(); f.GetLo() != own && f.GetHi() != own {
		return nil, noFriendship(req.GetFriendship())
	}
	return f, nil
}

// noFriendship is what the tap service says where there is none: others' friendships are answered alike.
func noFriendship(cause uint64) error {
	return serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_FRIENDS,
		"friendship %d: the fact at this sequence did not form a friendship", cause)
}

// ListFriends implements GatewayService.
func (h *Handler) ListFriends(ctx context.Context, req *tapv1.ListFriendsRequest) (*tapv1.ListFriendsResponse, error) {
	may := h.Vault.Ready() == nil
	if may { // what was withdrawn anywhere is not shown
		req.SetMinSeq(max(req.GetMinSeq(), uint64(h.Vault.Answered())))
	}
	req.SetWithDetails(req.GetWithDetails() && gate.CallerOf(ctx).Token != nil) // operators get no details
	list, err := h.Services.Tap.ListFriends(ctx, req)
	if err != nil {
		return nil, err
	}
	var event *brand.Event // set if the caller gets designs and teams
	if req.GetWithDetails() {
		event = h.Brand.Event()
	}
	for _, f := range list.GetFriends() {
		if !may {
			break
		}
		w, err := fact.ParseWearerID(f.GetWearer())
		if err != nil {
			return nil, err
		}
		var shown profile.Profile
		if event != nil {
			shown, err = profile.Of(h.Vault, event, w)
		} else {
			shown.Card, err = profile.Shown(h.Vault, w, card.ForFriends)
			shown.Erased = shown.Card == nil && h.Vault.Roster.Erased(w)
		}
		may = err == nil
		shown.AddTo(f)
	}
	list.SetWithoutCards(!may)
	if req.GetWithDetails() {
		h.addDetails(ctx, list)
	}
	return list, nil
}

// addDetails adds meeting times, worn pins and private notes to the caller's own friends list. If the notes cannot be read, it sets
// without_cards, so that an app does not conclude that they were deleted.
func (h *Handler) addDetails(ctx context.Context, list *tapv1.ListFriendsResponse) {
	token := gate.CallerOf(ctx).Token // the gate only lets a session list its own friends
	if !list.GetWithoutCards() && h.addNotes(token.Wearer, list.GetFriends()) != nil {
		list.SetWithoutCards(true)
	}
	if !list.GetWithoutCards() {
		h.addWorn(ctx, list.GetFriends())
	}
	h.AddMeetingTimes(ctx, list.GetFriends())
}

// addWorn adds the trading pins that the friends wear. If the rewards service is unavailable, they show their own designs.
func (h *Handler) addWorn(ctx context.Context, friends []*tapv1.Friend) {
	var ids []fact.WearerID // filled only if anyone has made a choice
	worn, _ := h.Choices.ShownToFriends(ctx, func(yield func(fact.WearerID) bool) {
		for _, f := range friends {
			w, _ := fact.ParseWearerID(f.GetWearer()) // ListFriends has checked it
			if ids = append(ids, w); !yield(w) {
				return
			}
		}
	})
	for i, w := range ids {
		friends[i].SetWorn(eventlog.CopyToProto(worn[w].Copy))
	}
}

// exportPage is how many friends a part of the file has: some hundred kB at most.
const exportPage = 100

// ExportFriends implements GatewayService.
func (h *Handler) ExportFriends(ctx context.Context, req *gatewayv1.ExportFriendsRequest) (*gatewayv1.ExportFriendsResponse, error) {
	return h.ExportPage(ctx, req, i18n.English, false)
}

// ExportPage is like ExportFriends, but can use another language and add the caller's private notes to vCards, as the companion does.
func (h *Handler) ExportPage(
	ctx context.Context, req *gatewayv1.ExportFriendsRequest, language string, notesInVCards bool,
) (*gatewayv1.ExportFriendsResponse, error) {
	withNotes := req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_CSV_WITH_NOTES
	csv := req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_CSV
	list, err := h.ListFriends(ctx, tapv1.ListFriendsRequest_builder{
		Wearer: gate.CallerOf(ctx).Token.Wearer.String(), PageSize: exportPage, PageToken: req.GetPageToken(), WithDetails: withNotes || notesInVCards,
	}.Build())
	if err != nil {
		return nil, err
	}
	if list.GetWithoutCards() {
		return nil, rpcerr.FromVault(errors.Join(vault.ErrRetry, h.Vault.Ready()))
	}
	var file bytes.Buffer
	switch {
	case req.GetPageToken() != "":
	case withNotes:
		err = card.CSVHeader(&file, language, "met", "private_note")
	case csv:
		err = card.CSVHeader(&file, language)
	}
	metAt := card.MetAt(language, h.Brand.Look().Name)
	for _, f := range list.GetFriends() {
		remarks := []string{metAt}
		if notesInVCards && f.GetPrivateNote() != "" {
			remarks = append(remarks, i18n.Format(language, "friends/privateNote")+": "+f.GetPrivateNote())
		}
		if f.GetErased() {
			markErased(f, language, csv || withNotes)
		}
		switch {
		case err != nil:
			return nil, err
		case csv:
			err = card.CSVFriend(&file, f.GetCard(), f.GetWearer())
		case withNotes:
			err = card.CSVFriend(&file, f.GetCard(), f.GetWearer(), csvTime(f.GetMetMs()), f.GetPrivateNote())
		case !f.HasCard():
		case req.GetFormat() == gatewayv1.ExportFormat_EXPORT_FORMAT_VCARD3:
			err = card.VCard3(&file, f.GetCard(), f.GetWearer(), remarks...)
		default:
			err = card.VCard(&file, f.GetCard(), f.GetWearer(), remarks...)
		}
	}
	return gatewayv1.ExportFriendsResponse_builder{File: file.Bytes(), NextPageToken: list.GetNextPageToken()}.Build(), err
}

// markErased makes an export say that a friend has left. They get a vCard only for the sake of a private note, and under another id, so
// that it does not replace a contact that was saved earlier.
func markErased(f *tapv1.Friend, language string, inTable bool) {
	if !inTable && f.GetPrivateNote() == "" {
		return
	}
	f.SetCard(cardv1.Shown_builder{Name: i18n.Format(language, "friends/hasLeft")}.Build())
	if !inTable {
		f.SetWearer(f.GetWearer() + "-erased")
	}
}

// csvTime formats milliseconds since the Unix epoch as RFC 3339 in UTC. An unknown time is empty.
func csvTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format(time.RFC3339)
}

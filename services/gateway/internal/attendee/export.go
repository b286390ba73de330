package attendee

import (
	"context"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/notestore"
	"pinfold/internal/vault/phonestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// export is the file of ExportMe. Its parts are the answers of the API's calls of that name, as JSON: docs/security/privacy.md.
type export struct {
	Games   string            `json:"games"`
	Epoch   uint32            `json:"epoch"`
	TimeMs  fact.UnixMilli    `json:"time_ms"`
	Wearer  fact.WearerID     `json:"wearer"`
	Pins    []exportedPin     `json:"pins"`
	Card    json.RawMessage   `json:"card"`
	Session json.RawMessage   `json:"sessions"`
	Acts    json.RawMessage   `json:"acts"`
	Friends []json.RawMessage `json:"friends"`
	Notes   []exportedNote    `json:"notes"`
	Scans   json.RawMessage   `json:"scans"`
	Blocked []json.RawMessage `json:"blocked"`
	Awards  json.RawMessage   `json:"awards"`
	Trading json.RawMessage   `json:"trading"` // the holdings
	Days    []json.RawMessage `json:"days"`

	Invitation json.RawMessage `json:"invitation"`
	Guest      json.RawMessage `json:"guest"` // the lists and the mail state
	Email      json.RawMessage `json:"email"`
	Mailed     json.RawMessage `json:"mailed"` // the notices and contacts that were sent
	Design     json.RawMessage `json:"design"`
	Badges     json.RawMessage `json:"badges"`
	BadgePin   fact.PinID      `json:"badge_pin,omitzero"` // receives badge requests

	Moderation json.RawMessage   `json:"moderation"`
	Complaints []json.RawMessage `json:"complaints"` // that the wearer filed
}

type exportedPin struct {
	Pin     fact.PinID `json:"pin"`
	Paired  fact.Seq   `json:"paired"`            // the sequence of its pairing
	Retired fact.Seq   `json:"retired,omitempty"` // that of its retirement
}

type exportedNote struct {
	Wearer fact.WearerID `json:"wearer"` // a current or former friend
	Text   string        `json:"text"`
}

// ExportMe implements GatewayService.
func (h *API) ExportMe(ctx context.Context, req *gatewayv1.ExportMeRequest) (*gatewayv1.ExportMeResponse, error) {
	t := gate.CallerOf(ctx).Token
	action := auth.Action{Act: access.ExportMe, Kind: actstore.ActExport, Text: t.Wearer.String(), Target: t.Wearer[:]}
	if err := h.app.Auth.Consent(ctx, action, req.GetConsent()); err != nil {
		return nil, err
	}
	e := export{Games: h.app.Games, Epoch: h.app.Epoch, TimeMs: h.app.Now(), Wearer: t.Wearer}
	if err := h.app.Barrier.Check(ctx, func(r kv.Reader) error {
		e.Pins = []exportedPin{}
		for id, pin := range roster.PinsOf(r, t.Wearer) {
			e.Pins = append(e.Pins, exportedPin{id, pin.Paired, pin.Retired})
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if err := h.exportAnswers(ctx, &e); err != nil {
		return nil, err
	}
	if err := h.exportLists(ctx, &e); err != nil {
		return nil, err
	}
	e.BadgePin, _ = phonestore.Get(h.app.Vault, t.Wearer)
	notes, err := notestore.Of(h.app.Vault, t.Wearer)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	e.Notes = make([]exportedNote, len(notes))
	for i, n := range notes {
		e.Notes[i] = exportedNote{n.About, n.Text}
	}
	file, err := json.MarshalIndent(e, "", "  ")
	return gatewayv1.ExportMeResponse_builder{File: file}.Build(), err
}

func (h *API) exportAnswers(ctx context.Context, e *export) error {
	for _, part := range []struct {
		to  *json.RawMessage
		ask func() (proto.Message, error)
	}{
		{&e.Card, func() (proto.Message, error) { return h.GetMyCard(ctx, nil) }},
		{&e.Session, func() (proto.Message, error) { return h.ListSessions(ctx, nil) }},
		{&e.Acts, func() (proto.Message, error) { return h.ListActs(ctx, nil) }},
		{&e.Invitation, func() (proto.Message, error) { return h.GetMyInvitation(ctx, nil) }},
		{&e.Guest, func() (proto.Message, error) { return guestlist.Own(h.app.Vault, e.Wearer) }},
		{&e.Email, func() (proto.Message, error) { return h.email.GetEmail(ctx, nil) }},
		{&e.Mailed, func() (proto.Message, error) {
			m, err := emailstore.Mailed(h.app.Vault, e.Wearer)
			return m, rpcerr.FromVault(err)
		}},
		{&e.Scans, func() (proto.Message, error) { return h.ListScans(ctx, nil) }},
		{&e.Design, func() (proto.Message, error) { return h.GetDesign(ctx, nil) }},
		{&e.Trading, func() (proto.Message, error) { return h.trade.HoldingsAt(ctx, h.app.Editions.Seen()) }},
		{&e.Badges, func() (proto.Message, error) { return h.ListMyBadges(ctx, nil) }},
		{&e.Moderation, func() (proto.Message, error) { return profile.Moderation(h.app.Vault, e.Wearer), nil }},
		{&e.Awards, func() (proto.Message, error) {
			return h.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: e.Wearer.String()}.Build())
		}},
	} {
		m, err := part.ask()
		if err != nil {
			return err
		}
		if *part.to, err = protojson.Marshal(m); err != nil {
			return err
		}
	}
	return nil
}

func (h *API) exportLists(ctx context.Context, e *export) (err error) {
	// By number alone: what stands on their cards is theirs.
	if e.Friends, err = allOf(func(token string) ([]*tapv1.Friend, string, error) {
		list, err := h.app.Services.Tap.ListFriends(ctx, tapv1.ListFriendsRequest_builder{Wearer: e.Wearer.String(), PageSize: 500, PageToken: token}.Build())
		h.AddMeetingTimes(ctx, list.GetFriends())
		return list.GetFriends(), list.GetNextPageToken(), err
	}); err != nil {
		return err
	}
	if e.Blocked, err = allOf(func(token string) ([]*gatewayv1.Pair, string, error) {
		list, err := h.ListBlocked(ctx, gatewayv1.ListBlockedRequest_builder{PageSize: 500, PageToken: token}.Build())
		return list.GetBlocked(), list.GetNextPageToken(), err
	}); err != nil {
		return err
	}
	if e.Complaints, err = allOf(func(string) ([]*gatewayv1.Complaint, string, error) {
		list, err := h.OwnComplaints(ctx, e.Wearer)
		return list, "", err
	}); err != nil {
		return err
	}
	e.Days, err = allOf(func(token string) ([]*stepsv1.Day, string, error) {
		list, err := h.ListDays(ctx, stepsv1.ListDaysRequest_builder{Wearer: e.Wearer.String(), PageSize: 500, PageToken: token}.Build())
		return list.GetDays(), list.GetNextPageToken(), err
	})
	return err
}

// allOf returns all pages of a list, each item as JSON. It is never null.
func allOf[M proto.Message](page func(token string) ([]M, string, error)) ([]json.RawMessage, error) {
	all := []json.RawMessage{}
	for token := ""; ; {
		items, next, err := page(token)
		if err != nil {
			return nil, err
		}
		for _, item := range items {
			text, err := protojson.Marshal(item)
			if err != nil {
				return nil, err
			}
			all = append(all, text)
		}
		if token = next; token == "" {
			return all, nil
		}
	}
}

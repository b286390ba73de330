package social

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// maxHandles is the limit in card.proto.
const maxHandles = 10

// copyOfCard returns the card of a complaint as it is stored, or nil if it is empty. It drops links, which the reporter could point
// anywhere. It accepts text that SetCard would refuse, because the reported person may have written it into a QR link.
func copyOfCard(seen *cardv1.Shown) (*cardv1.Shown, error) {
	if n := len(seen.GetHandles()); n > maxHandles {
		return nil, fmt.Errorf("%d handles: want at most %d", n, maxHandles)
	}
	b := cardv1.Shown_builder{Name: seen.GetName(), Organisation: seen.GetOrganisation(), Note: seen.GetNote()}
	for _, h := range seen.GetHandles() {
		b.Handles = append(b.Handles, cardv1.ShownHandle_builder{Label: h.GetLabel(), Text: h.GetText(), Kind: h.GetKind()}.Build())
	}
	kept := b.Build()
	switch size := proto.Size(kept); {
	case size > card.MaxSize:
		return nil, fmt.Errorf("%d bytes: want at most %d", size, card.MaxSize)
	case size == 0:
		return nil, nil
	}
	return kept, nil
}

// addEvidence verifies the complaint's card, and adds the part of the stored card that the reporter was ever entitled to see. It makes the
// same calls whatever the subject has done, so that no error reveals a block or an erasure.
func (h *Handler) addEvidence(ctx context.Context, c *gatewayv1.Complaint, reporter, subject fact.WearerID, request fact.Seq) error {
	stored, err := profile.Unmoderated(h.Vault, subject)
	if errors.Is(err, vault.ErrRetry) {
		return rpcerr.FromVault(err)
	}
	var whole *cardv1.Shown
	if stored != nil {
		stored.SetGhost(false) // the subject may have just turned it on
		whole = card.ForFriends(stored)
	}
	c.SetCardVerified(isPartOf(c.GetCard(), whole))

	relation, relationErr := h.Services.Requests.GetRelation(ctx, tapv1.GetRelationRequest_builder{
		Wearer: reporter.String(), Other: subject.String(), MinSeq: uint64(h.Vault.Roster.Folded()),
	}.Build())
	requested, requestErr := h.isRequest(ctx, request, subject, reporter)
	if err := cmp.Or(relationErr, requestErr); err != nil && !c.HasCard() { // a complaint with its own evidence need not wait
		return err
	}
	switch {
	case relation.GetEverFriends():
	case requested:
		whole = cardv1.Shown_builder{Name: whole.GetName(), Organisation: whole.GetOrganisation()}.Build()
	default:
		return nil
	}
	kept, _ := copyOfCard(whole) // a stored card is within the limits
	c.SetStoredCard(kept)
	return nil
}

// isRequest reports whether the log has a half at seq that one wearer signed for a pin of the other.
func (h *Handler) isRequest(ctx context.Context, seq fact.Seq, from, to fact.WearerID) (is bool, err error) {
	if seq == 0 {
		return false, nil
	}
	message, found, err := h.Log.At(ctx, seq)
	if err != nil || !found {
		return false, rpcerr.Unavailable(err)
	}
	entry, err := message.Decode()
	reported, ok := entry.Fact.(fact.HalfReported)
	if err != nil || !ok {
		return false, err
	}
	err = h.Barrier.Check(ctx, func(r kv.Reader) error {
		author, _ := roster.PinByID(r, reported.Half.Pin)
		peer, _ := roster.PinByID(r, reported.Half.Peer)
		is = author.Wearer == from && peer.Wearer == to
		return nil
	})
	return is, err
}

// isPartOf reports whether seen has text, and all of it is on the whole card. A stranger sees only some fields.
func isPartOf(seen, whole *cardv1.Shown) bool {
	if seen == nil || whole == nil {
		return false
	}
	for _, h := range seen.GetHandles() {
		same := func(other *cardv1.ShownHandle) bool {
			return h.GetLabel() == other.GetLabel() && h.GetText() == other.GetText()
		}
		if !slices.ContainsFunc(whole.GetHandles(), same) {
			return false
		}
	}
	matches := func(part, of string) bool { return part == "" || part == of }
	return matches(seen.GetName(), whole.GetName()) && matches(seen.GetOrganisation(), whole.GetOrganisation()) && matches(seen.GetNote(), whole.GetNote())
}

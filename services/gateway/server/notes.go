package server

import (
	"context"
	"errors"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/access/gate"
	"pinfold/internal/card"
	"pinfold/internal/fact"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// noteService implements NoteService.
type noteService struct {
	gatewayv1.UnimplementedNoteServiceServer
	api *api
}

func newNoteService(a *api) *noteService { return &noteService{api: a} }

// SetNote implements NoteService.
func (n *noteService) SetNote(ctx context.Context, req *gatewayv1.SetNoteRequest) (*gatewayv1.SetNoteResponse, error) {
	friend, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	text, err := cleanNote(req.GetText())
	if err != nil {
		return nil, err
	}
	author, v := gate.CallerOf(ctx).Token.Wearer, n.api.sessions.vault
	if text != "" || !v.HasNote(author, friend) { // a note about a former friend can still be deleted
		if err := n.requireFriend(ctx, author, friend); err != nil {
			return nil, err
		}
	}
	switch err := v.SetNote(ctx, author, friend, text); {
	case errors.Is(err, vault.ErrNotesFull):
		return nil, serve.Malformed("text", err)
	case err != nil:
		return nil, vaultError(err)
	}
	return gatewayv1.SetNoteResponse_builder{Text: text}.Build(), nil
}

// requireFriend fails with NOT_FRIENDS only after the tap service has folded the whole log: the friendship may be a moment old.
func (n *noteService) requireFriend(ctx context.Context, author, friend fact.WearerID) error {
	if err := n.api.friends(ctx, author, friend, 0); status.Code(err) != codes.NotFound {
		return err
	}
	head, err := n.api.log.Head(ctx)
	if err != nil {
		return unavailable(err)
	}
	return n.api.friends(ctx, author, friend, uint64(head.Last))
}

// cleanNote applies the rules of a card's note.
func cleanNote(text string) (string, error) {
	clean, err := card.Clean(cardv1.Card_builder{Note: cardv1.Field_builder{Text: card.TidyText(text)}.Build()}.Build())
	if err != nil { // name the request's field instead of the card's
		detail := strings.TrimPrefix(strings.TrimPrefix(err.Error(), "card"), ".note.text")
		metadata := card.Metadata(err)
		if metadata != nil {
			metadata["field"] = "text"
		}
		return "", serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "text%s", detail)
	}
	return clean.GetNote().GetText(), nil
}

// addNotes sets private_note in the author's friends list. The vault must be ready.
func (a *api) addNotes(author fact.WearerID, friends []*tapv1.Friend) error {
	for _, f := range friends {
		friend, err := fact.ParseWearerID(f.GetWearer())
		if err != nil {
			return err
		}
		text, err := a.sessions.vault.Note(author, friend)
		if err != nil {
			return err
		}
		f.SetPrivateNote(text)
	}
	return nil
}

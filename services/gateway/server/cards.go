package server

import (
	"bytes"
	"context"
	"errors"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/access/gate"
	"pinfold/internal/card"
	"pinfold/internal/fact"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// GetMyCard implements GatewayService.
func (a *api) GetMyCard(ctx context.Context, _ *gatewayv1.GetMyCardRequest) (*gatewayv1.MyCard, error) {
	if err := a.sessions.vault.Ready(); err != nil {
		return nil, vaultError(err)
	}
	return a.myCard(gate.CallerOf(ctx).Token.Wearer)
}

func (a *api) myCard(w fact.WearerID) (*gatewayv1.MyCard, error) {
	kept, err := a.sessions.vault.Card(w)
	if err != nil {
		return nil, vaultError(err)
	}
	own := &cardv1.Card{}
	if err := proto.Unmarshal(kept.Content, own); err != nil {
		return nil, err
	}
	card.Describe(own)
	return gatewayv1.MyCard_builder{Card: own, Version: kept.Version, Hidden: kept.Hidden}.Build(), nil
}

// SetCard implements GatewayService.
func (a *api) SetCard(ctx context.Context, req *gatewayv1.SetCardRequest) (*gatewayv1.MyCard, error) {
	clean, err := card.Clean(card.Tidy(req.GetCard()))
	if err != nil {
		return nil, serve.ErrorTelling(card.Metadata(err), codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%v", err)
	}
	content, err := proto.Marshal(clean)
	if err != nil {
		return nil, err
	}
	w := gate.CallerOf(ctx).Token.Wearer
	version, err := a.sessions.vault.SetCard(ctx, w, req.GetReplaces(), content)
	if stale, ok := errors.AsType[*vault.StaleError](err); ok {
		return nil, serve.ErrorTelling(map[string]string{"version": strconv.FormatUint(stale.Version, 10)},
			codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "replaces: %d: the card has version %d: read it again", req.GetReplaces(), stale.Version)
	}
	if err != nil {
		return nil, vaultError(err)
	}
	if err := a.sessions.tellOlder(ctx, vault.ActSetCard, nil); err != nil {
		return nil, err
	}
	card.Describe(clean)
	return gatewayv1.MyCard_builder{Card: clean, Version: version}.Build(), nil
}

// shown returns what others see of the wearer's card now, nil = nothing. Who asks has seen to it that the vault is ready.
func (a *api) shown(w fact.WearerID, to func(*cardv1.Card) *cardv1.Shown) (*cardv1.Shown, error) {
	kept, err := a.sessions.vault.Card(w)
	if errors.Is(err, vault.ErrEnded) || err == nil && kept.Content == nil {
		return nil, nil
	}
	own := &cardv1.Card{}
	if err == nil {
		err = proto.Unmarshal(kept.Content, own)
	}
	if err != nil {
		return nil, err
	}
	if kept.Hidden { // it came back from a backup
		own.SetGhost(true)
	}
	return to(own), nil
}

// friends returns an error unless the two are friends, as far as any gateway has answered, and the caller has seen. It is for a gate.Gate.
func (a *api) friends(ctx context.Context, wearer, other fact.WearerID, minSeq uint64) error {
	if err := a.sessions.vault.Ready(); err != nil {
		return vaultError(err)
	}
	pair, err := a.services.tap.GetPair(ctx, tapv1.GetPairRequest_builder{
		Wearer: wearer.String(), Other: other.String(), MinSeq: max(minSeq, uint64(a.sessions.vault.Answered())),
	}.Build())
	if err == nil && pair.GetFriendship() == 0 {
		err = serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_FRIENDS, "wearer %v: no friend of the one whose session asks", other)
	}
	return err
}

// GetCard implements GatewayService. That it is a friend's, the gate has seen to.
func (a *api) GetCard(ctx context.Context, req *gatewayv1.GetCardRequest) (*gatewayv1.GetCardResponse, error) {
	w, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return nil, err
	}
	if err := a.sessions.vault.Ready(); err != nil {
		return nil, vaultError(err)
	}
	b := gatewayv1.GetCardResponse_builder{}
	if b.Card, err = a.shown(w, card.ForFriends); err != nil {
		return nil, vaultError(err)
	}
	if req.GetVcard() {
		write := card.VCard
		if req.GetVcard3() {
			write = card.VCard3
		}
		var text bytes.Buffer
		if err := write(&text, b.Card, req.GetWearer()); err != nil {
			return nil, err
		}
		b.Vcard = text.String()
	}
	return b.Build(), nil
}

// place is a line of a leaderboard.
type place interface {
	GetWearer() string
	SetWearer(v string)
	SetName(v string)
	SetOrganisation(v string)
	SetHidden(v bool)
}

// nameAll writes into the lines of a leaderboard what their wearers show to everyone, and takes out of it who does not want to be listed,
// and who may not want it, where that cannot be read for now. One's own line stays, and operators see who it is.
func nameAll[P place](ctx context.Context, a *api, places []P, clearNumber func(P)) {
	caller := gate.CallerOf(ctx)
	if caller.Token == nil {
		return
	}
	ready := a.sessions.vault.Ready() == nil
	for _, p := range places {
		w, err := fact.ParseWearerID(p.GetWearer())
		if err != nil {
			continue
		}
		s, listed := a.listed(w, ready)
		if !listed && w != caller.Token.Wearer {
			p.SetWearer("")
			p.SetHidden(true)
			clearNumber(p)
			continue
		}
		p.SetName(s.GetName())
		p.SetOrganisation(s.GetOrganisation())
	}
}

// listed returns what the wearer shows to everyone, and whether leaderboards may name them.
func (a *api) listed(w fact.WearerID, ready bool) (s *cardv1.Shown, listed bool) {
	if !ready {
		return nil, !a.sessions.vault.HasCard(w)
	}
	listed = true
	s, err := a.shown(w, func(c *cardv1.Card) *cardv1.Shown {
		listed = !c.GetUnlisted() && !c.GetGhost()
		return card.ForEveryone(c)
	})
	return s, listed && err == nil
}

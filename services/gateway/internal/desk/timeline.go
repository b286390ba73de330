package desk

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/pinorigin"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// find returns whom a request of the help desk is about: one of a wearer and a pin is given.
func (h *Handler) find(ctx context.Context, wearer, pin string) (found gateway.Found, err error) {
	if (wearer == "") == (pin == "") {
		return found, serve.Malformed("wearer", errors.New("want either a wearer or a pin"))
	}
	if wearer != "" {
		id, err := serve.Wearer("wearer", wearer)
		if err != nil {
			return found, err
		}
		err = h.Barrier.Check(ctx, func(r kv.Reader) (err error) { found, err = gateway.Find(r, id); return err })
		return found, rpcerr.FromRefusal(err)
	}
	id, err := access.ParseSupportID(pin)
	if err != nil {
		return found, serve.Malformed("pin", err)
	}
	err = h.Barrier.Check(ctx, func(r kv.Reader) (err error) { found, err = gateway.FindByPin(r, id); return err })
	return found, rpcerr.FromRefusal(err)
}

// FindWearer implements OperatorService.
func (h *Handler) FindWearer(ctx context.Context, req *gatewayv1.FindWearerRequest) (*gatewayv1.FoundWearer, error) {
	found, err := h.find(ctx, req.GetWearer(), req.GetPin())
	if err != nil {
		return nil, err
	}
	if err := h.Index.CatchUp(ctx, 0); err != nil {
		return nil, err
	}
	b := gatewayv1.FoundWearer_builder{Seq: uint64(h.Index.Size()), Erased: found.Erased}
	for _, p := range found.Pins {
		pin, err := h.foundPin(ctx, p)
		if err != nil {
			return nil, err
		}
		b.Pins = append(b.Pins, pin)
	}
	if found.Wearer == (fact.WearerID{}) {
		return b.Build(), nil
	}
	b.Wearer = found.Wearer.String()
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	b.Sessions = h.Sessions(ctx, found.Wearer, fact.SessionID{})
	friends, err := h.Services.Tap.ListFriends(ctx, tapv1.ListFriendsRequest_builder{Wearer: b.Wearer, PageSize: 1}.Build())
	b.Friends = friends.GetTotal()
	return b.Build(), err
}

// foundPin adds what the pin's registration says.
func (h *Handler) foundPin(ctx context.Context, p gateway.FoundPin) (*gatewayv1.FoundPin, error) {
	e, err := evidence.Registration(ctx, h.Index.View, h.Log, p.ID)
	if err != nil {
		return nil, rpcerr.FromLogRead(ctx, err)
	}
	return gatewayv1.FoundPin_builder{
		Pin: p.ID.String(), Kind: logv1.PinKind(e.Fact.Kind), Registered: uint64(e.Seq), Paired: uint64(p.Paired), Retired: uint64(p.Retired),
	}.Build(), nil
}

// GetTimeline implements OperatorService. A page token is the sequence before which the page begins.
func (h *Handler) GetTimeline(ctx context.Context, req *gatewayv1.GetTimelineRequest) (*gatewayv1.GetTimelineResponse, error) {
	limit, err := serve.PageSize(req.GetPageSize())
	if err != nil {
		return nil, err
	}
	var before uint64
	if token := req.GetPageToken(); token != "" {
		if before, err = strconv.ParseUint(token, 10, 63); err != nil || before == 0 {
			return nil, serve.BadToken(token)
		}
	}
	of, pins, err := h.subjectOf(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := h.settle(ctx, req); err != nil {
		return nil, err
	}
	seq := h.Index.Size()
	events, err := evidence.Timeline(ctx, h.Index.View, h.Log, of, fact.Seq(before), limit+1)
	if err != nil {
		return nil, rpcerr.FromLogRead(ctx, err)
	}
	b := gatewayv1.GetTimelineResponse_builder{Seq: uint64(seq)}
	page, more := serve.Page(events, limit)
	for _, e := range page {
		if err := h.describePairing(ctx, &e, pins); err != nil {
			return nil, err
		}
		b.Events = append(b.Events, eventOf(e))
	}
	if more {
		b.NextPageToken = page[limit-1].Seq.String()
	}
	return b.Build(), nil
}

// subjectOf returns the wearer, pin or copy whose timeline is requested, and the wearer's pins.
func (h *Handler) subjectOf(ctx context.Context, req *gatewayv1.GetTimelineRequest) (of evidence.Of, pins []gateway.FoundPin, err error) {
	if req.HasCopy() {
		of.Copy = eventlog.CopyFromProto(req.GetCopy())
		if of.Copy.Edition == 0 || of.Copy.Number == 0 || req.GetWearer() != "" || req.GetPin() != "" {
			err = serve.Malformed("copy", errors.New("want an edition and a number, without a wearer or a pin"))
		}
		return of, nil, err
	}
	found, err := h.find(ctx, req.GetWearer(), req.GetPin())
	if err != nil {
		return of, nil, err
	}
	return evidence.Of{Wearer: found.Wearer, Pin: found.Pins[0].ID}, found.Pins, nil
}

// describePairing adds to a pairing event the kind of code that was used, and marks the events of a move.
func (h *Handler) describePairing(ctx context.Context, e *evidence.Event, pins []gateway.FoundPin) error {
	if pinorigin.IsMoveRetirement(e.Fact) {
		e.Detail.SetMoved(true)
		e.Text = "The pin was permanently retired: the invitation moved the account to another browser."
	}
	paired, ok := e.Fact.(fact.PinPaired)
	if !ok {
		return nil
	}
	registered, err := evidence.Registration(ctx, h.Index.View, h.Log, e.Pin)
	if err != nil {
		return rpcerr.FromLogRead(ctx, err)
	}
	first := !slices.ContainsFunc(pins, func(p gateway.FoundPin) bool { return p.Paired < e.Seq })
	origin := pinorigin.Of(registered.Fact, paired, e.Stored)
	e.Detail.SetAddedBy(origin.AddedBy(first))
	e.Detail.SetMoved(origin.Moved())
	return nil
}

// settle waits until the index holds what the log holds now, and what followed of it at the tap service: until then a tap that
// made friends looks like one that did not.
func (h *Handler) settle(ctx context.Context, req *gatewayv1.GetTimelineRequest) error {
	head, err := h.Log.Head(ctx)
	if err != nil {
		return rpcerr.Unavailable(err)
	}
	req.SetMinSeq(max(req.GetMinSeq(), uint64(head.Last)))
	if err := h.Services.Settle(ctx, req); err != nil {
		return err
	}
	return h.Index.CatchUp(ctx, req.GetMinSeq())
}

func eventOf(e evidence.Event) *gatewayv1.Event {
	b := gatewayv1.Event_builder{
		Seq: uint64(e.Seq), StoredMs: int64(e.Stored), Kind: gatewayv1.EventKind(e.Kind), Text: e.Text,
		Operator: e.Order.Operator, Friendship: uint64(e.Friendship), Detail: e.Detail,
	}
	if e.Pin != (fact.PinID{}) {
		b.Pin = e.Pin.String()
	}
	if e.Other != (fact.WearerID{}) {
		b.Other = e.Other.String()
	}
	if e.Order.Session != (fact.SessionID{}) {
		b.Session = e.Order.Session.String()
	}
	return b.Build()
}

package client

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// QRLink returns a new link to show as a QR code or to share. Another attendee can scan the link to send a tap request, which then appears
// in [State.Requests]. The link does not expire, and creating it needs no network.
func (a *Attendee) QRLink() string { return a.pin.Offer(Now()).Link(a.invite.origin()) }

// Connect sends a request to the person whose QR link this is. Call it only after the attendee agrees. It returns once the server has
// stored the request, and the friendship forms when the other person accepts. It does nothing if the two are already friends.
//
// If the context ends first, the request may still be sent later.
func (a *Attendee) Connect(ctx context.Context, link string) error {
	return explain("connect", a.connect(ctx, link))
}

func (a *Attendee) connect(ctx context.Context, link string) error {
	offer, err := parseQRLink(link)
	if err != nil {
		return err
	}
	var preview *gatewayv1.PreviewTapResponse
	err = a.Do(ctx, func(ctx context.Context, session *Session) (err error) {
		preview, err = session.PreviewTap(ctx, offer, session.Seq())
		return err
	})
	if err != nil {
		return err
	}
	switch preview.GetRelation() {
	case gatewayv1.Relation_RELATION_FRIEND:
		return nil
	case gatewayv1.Relation_RELATION_SELF:
		return errors.New("the QR code is your own: scan the other person's code")
	case gatewayv1.Relation_RELATION_BLOCKED:
		return errors.New("you have blocked this person: unblock them first")
	}
	halves, err := a.sign(ctx, func(pin *Pin, _ []storedHalf) ([]Signed, error) {
		half, err := pin.Connect(offer, Now())
		return []Signed{half}, err
	})
	if err != nil {
		return err
	}
	refusals, err := a.send(ctx, halves)
	return errors.Join(append(refusals, err)...)
}

// Accept accepts a request from [State.Requests], which forms the friendship. It is safe to repeat. If the context ends first, the
// request may still be accepted later.
func (a *Attendee) Accept(ctx context.Context, request *gatewayv1.TapRequest) error {
	refusals, err := a.accept(ctx, []*gatewayv1.TapRequest{request})
	return explain("accept", errors.Join(append(refusals, err)...))
}

// AcceptAll accepts the tap requests in state, which comes from [Attendee.Updates]. It skips requests from former friends; to accept one of
// those, call [Attendee.Accept]. It also skips requests from pins that have been retired.
func (a *Attendee) AcceptAll(ctx context.Context, state State) error {
	var requests []*gatewayv1.TapRequest
	for _, request := range state.Requests {
		if !request.GetFormerFriend() {
			requests = append(requests, request)
		}
	}
	if len(requests) == 0 {
		return nil
	}
	refusals, err := a.accept(ctx, requests)
	refusals = slices.DeleteFunc(refusals, func(refusal error) bool { return ReasonOf(refusal) == gatewayv1.Reason_REASON_UNKNOWN_PEER })
	return explain("accept", errors.Join(err, cmp.Or(refusals...)))
}

func (a *Attendee) accept(ctx context.Context, requests []*gatewayv1.TapRequest) (refusals []error, err error) {
	var undelivered []Signed
	halves, err := a.sign(ctx, func(pin *Pin, outbox []storedHalf) (halves []Signed, err error) {
		for _, request := range requests {
			if i := slices.IndexFunc(outbox, func(h storedHalf) bool { return h.answers(request) }); i >= 0 {
				if outbox[i].Epoch == 0 {
					undelivered = append(undelivered, outbox[i].signed())
				}
				continue
			}
			half, err := pin.Accept(request, Now())
			if err != nil {
				return nil, err
			}
			halves = append(halves, half)
		}
		return halves, nil
	})
	if err != nil {
		return nil, err
	}
	return a.send(ctx, append(undelivered, halves...))
}

// answers reports whether the half completes the request's tap.
func (h storedHalf) answers(request *gatewayv1.TapRequest) bool {
	half, err := statement.ParseHalf(h.Statement)
	return err == nil && slices.Equal(half.PeerNonce[:], request.GetNonce()) && slices.Equal(half.Nonce[:], request.GetPeerNonce()) &&
		half.Peer.String() == request.GetPin()
}

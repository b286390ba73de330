package world

import (
	"context"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	gatewayserver "pinfold/services/gateway/server"
)

// scan lets one person scan another's QR code. The other learns of it only by listing requests.
func (w *world) scan(scanner, issuer *person) {
	if scanner == issuer {
		return
	}
	half, err := scanner.pin.Connect(issuer.pin.Offer(issuer.clock(w)), scanner.clock(w))
	if err != nil {
		panic(err) // the pins differ
	}
	w.say("%s scans the code of %s", scanner.name, issuer.name)
	scanner.outbox = append(scanner.outbox, half)
}

// answerRequests lets a phone list its requests, two per page, and accept them.
func (w *world) answerRequests(p *person, at *slot, minSeq uint64) {
	leave, free := at.enter("read")
	if !free {
		return
	}
	var requests []*gatewayv1.TapRequest
	epoch := w.history.epoch
	w.call(p, at, "lists tap requests", func(ctx context.Context, g *gatewayserver.Gateway) error {
		defer leave()
		b := gatewayv1.ListTapRequestsRequest_builder{MinSeq: minSeq, PageSize: 2}
		for {
			page, err := g.QR.ListTapRequests(ctx, b.Build())
			requests = append(requests, page.GetRequests()...)
			if b.MinSeq, b.PageToken = page.GetSeq(), page.GetNextPageToken(); b.PageToken == "" {
				return err
			}
		}
	}, func() {
		p.listed = minSeq
		authors := map[string]bool{}
		for _, r := range requests {
			if authors[r.GetWearer()] && !w.lossy && epoch == w.history.epoch {
				w.history.fail("%s was shown two requests from %s", p.name, r.GetWearer())
			}
			authors[r.GetWearer()] = true
			w.accept(p, r)
		}
	})
}

// accept signs the answer to a request. A request stays listed until the answer is folded, so a phone may sign twice.
// The wearer ignores former friends, which keeps a replayed half from being a new, legitimate request.
func (w *world) accept(p *person, r *gatewayv1.TapRequest) {
	if r.GetFormerFriend() {
		return
	}
	half, err := p.pin.Accept(r, p.clock(w))
	if err != nil {
		w.history.fail("%s: %w", p.name, err)
		return
	}
	w.say("%s accepts request %d", p.name, r.GetSeq())
	p.outbox = append(p.outbox, half)
}

// answerLastRequests lets one phone list requests if it has not seen the end of the log. It reports whether one was left.
func (w *world) answerLastRequests() bool {
	head, _ := w.log.Head(context.Background())
	for _, p := range w.people {
		if p.paired && p.listed != uint64(head.Last) {
			w.answerRequests(p, w.anyGateway(), uint64(head.Last))
			return true
		}
	}
	return false
}

// checkQRTaps reads the final log. Nothing twice: a QR tap forms at most one friendship. Nothing lost: every QR half led
// to a friendship of its two wearers, unless the log shows a reason why not.
func (w *world) checkQRTaps() error {
	type pair [2]fact.WearerID
	gone := map[fact.WearerID]bool{} // retired or erased
	halves, formed := map[fact.Seq]fact.Half{}, map[fact.TapID]bool{}
	resolved := map[pair]bool{} // they became friends, or one blocked the other
	refused := map[fact.Seq]bool{}
	resolve := func(a, b fact.WearerID) { resolved[pair{a, b}], resolved[pair{b, a}] = true, true }
	latest := map[[2]fact.PinID]fact.Seq{} // by author and peer
	seen := map[string]bool{}
	for _, m := range messages(w.log) {
		e, err := m.Decode()
		if err != nil {
			return err
		}
		switch f := e.Fact.(type) {
		case fact.HalfReported:
			if id := fmt.Sprint(statement.TapID(f.Half), f.Half.Pin); f.Half.Link == fact.LinkQR {
				halves[e.Seq] = f.Half
				if !seen[id] { // a repeat may be a duplicate, which has no outcome in the log
					seen[id], latest[[2]fact.PinID{f.Half.Pin, f.Half.Peer}] = true, e.Seq
				}
			}
		case fact.HalfRefused:
			refused[f.Half] = true
		case fact.Blocked:
			resolve(f.Wearer, f.Other)
		case fact.FriendshipFormed:
			if _, qr := halves[f.Mate]; qr && formed[f.Tap] {
				return fmt.Errorf("QR tap %v formed a second friendship at sequence %d", f.Tap, e.Seq)
			}
			formed[f.Tap] = true
			resolve(f.Lo, f.Hi)
		case fact.PinRetired:
			gone[w.wearerOf(f.Pin)] = true
		case fact.WearerErased:
			gone[f.Wearer] = true
		}
	}
	for pins, seq := range latest {
		author, peer := w.wearerOf(pins[0]), w.wearerOf(pins[1])
		if !refused[seq] && !resolved[pair{author, peer}] && !gone[author] && !gone[peer] {
			return fmt.Errorf("the QR half at sequence %d was never answered", seq)
		}
	}
	return nil
}

func (w *world) wearerOf(pin fact.PinID) fact.WearerID {
	for _, p := range w.people {
		if p.pin.ID() == pin {
			return p.wearer
		}
	}
	return fact.WearerID{}
}

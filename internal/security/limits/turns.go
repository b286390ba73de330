package limits

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// dearAtOnce is how many dear calls work at the same time, and dearOfCaller how many of one caller.
	dearAtOnce, dearOfCaller = 4, 2
	// dearWaiting is how many wait for their turn, and dearPatience for how long at most: a phone gives a call 20 s.
	dearWaiting, dearPatience = 256, 10 * time.Second
	// dearWork is after which time a call that still works has had its turn: it may wait for a sequence that never comes, and
	// others are not to wait with it.
	dearWork = 2 * time.Second
)

// turns lets few calls work at the same time. The others wait, and are let in one of each caller in turn: so who has one call waits
// for at most one of each other caller, however many those have. Where more wait than there is room for, the last one goes of the
// caller who has the most there.
type turns struct {
	atOnce, ofCaller, room int
	patience, work         time.Duration

	mu      sync.Mutex
	parties map[Caller]*party // those who work or wait
	round   link[*party]      // those who wait; the oldest is next
	working int
	waiting int
}

// party is a caller with his calls.
type party struct {
	who     Caller
	working int
	waiting []*turn // in the order in which they came
	place   link[*party]
}

// turn is that of one call.
type turn struct {
	of   *party
	come chan error  // gets nil when it has come, or why it does not
	end  *time.Timer // of the work; nil = it does not work
}

func newTurns() *turns {
	t := &turns{
		atOnce: dearAtOnce, ofCaller: dearOfCaller, room: dearWaiting, patience: dearPatience, work: dearWork,
		parties: map[Caller]*party{},
	}
	t.round.begin()
	return t
}

// enter returns when it is the caller's turn. Leave is to be called when the call is over.
func (t *turns) enter(ctx context.Context, who Caller) (leave func(), err error) {
	one := t.ask(who)
	select {
	case err := <-one.come: // mostly at once
		return t.entered(one, err)
	default:
	}
	patience := time.NewTimer(t.patience)
	defer patience.Stop()
	select {
	case err := <-one.come:
		return t.entered(one, err)
	case <-patience.C:
		err = &Over{"expensive calls in progress, and the wait for a free slot timed out", t.atOnce, t.patience}
	case <-ctx.Done():
		err = ctx.Err()
	}
	t.giveUp(one)
	return nil, err
}

func (t *turns) entered(one *turn, err error) (leave func(), _ error) {
	if err != nil {
		return nil, err
	}
	return func() { t.leave(one) }, nil
}

// ask lets a call wait for its turn, which may come at once.
func (t *turns) ask(who Caller) *turn {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.parties[who]
	if p == nil {
		p = &party{who: who}
		p.place.value = p
		t.parties[who] = p
	}
	one := &turn{of: p, come: make(chan error, 1)}
	if len(p.waiting) == 0 {
		t.round.add(&p.place)
	}
	p.waiting = append(p.waiting, one)
	t.waiting++
	t.next()
	if t.waiting > t.room {
		t.sendAway()
	}
	return one
}

// next lets in whose turn it is. The caller holds t.mu, as that of all methods below.
func (t *turns) next() {
	for t.working < t.atOnce {
		place := t.round.oldest()
		for place != &t.round && place.value.working == t.ofCaller {
			place = place.newer
		}
		if place == &t.round {
			return
		}
		p := place.value
		one := p.waiting[0]
		place.leave()
		t.round.add(place) // behind all others, before remove takes it out if he has no other call
		t.remove(one)
		t.working++
		p.working++
		one.end = time.AfterFunc(t.work, func() { t.leave(one) })
		one.come <- nil
	}
}

// remove takes a call that waits out of the round.
func (t *turns) remove(one *turn) {
	p := one.of
	p.waiting = slices.DeleteFunc(p.waiting, func(w *turn) bool { return w == one })
	t.waiting--
	if len(p.waiting) == 0 {
		p.place.leave()
	}
}

// sendAway ends the last call of the caller who has the most that wait; where several have, of the one who is last in the round.
func (t *turns) sendAway() {
	most := t.round.newest()
	for place := most.older; place != &t.round; place = place.older {
		if len(place.value.waiting) > len(most.value.waiting) {
			most = place
		}
	}
	waiting := most.value.waiting
	last := waiting[len(waiting)-1]
	t.remove(last)
	t.forget(last.of)
	last.come <- &Over{"expensive calls queued", t.room, t.patience}
}

func (t *turns) forget(p *party) {
	if p.working == 0 && len(p.waiting) == 0 {
		delete(t.parties, p.who)
	}
}

// giveUp ends a call whose caller waits no more, also where its turn came just now.
func (t *turns) giveUp(one *turn) {
	t.mu.Lock()
	if slices.Contains(one.of.waiting, one) {
		t.remove(one)
		t.forget(one.of)
	}
	t.mu.Unlock()
	t.leave(one)
}

// leave ends the turn of a call, if it has one.
func (t *turns) leave(one *turn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if one.end == nil {
		return
	}
	one.end.Stop()
	one.end = nil
	t.working--
	one.of.working--
	t.forget(one.of)
	t.next()
}

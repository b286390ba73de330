package world

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing/synctest"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
	"pinfold/services/tap"
)

// games names the Games of the simulation.
const games = "tokyo2020"

// ruling are rules by which a few friends earn much, and halves expire within a run.
func ruling() fact.Rules {
	r := rules.Tokyo2020()
	r.FriendsPerBackground, r.StarterBackgrounds = 2, 1
	r.Medals = fact.Thresholds{Bronze: 2, Silver: 3, Gold: 4}
	r.StepGoal = 1000
	r.PendingFor = 5 * time.Minute
	r.QRTaps = true
	return r
}

// begin lets the log begin, and starts everything.
func (w *world) begin() {
	w.write(fact.RulesAdopted{Rules: ruling()}, fact.TimePassed{Time: w.wall()})
	if w.rng.IntN(4) > 0 { // otherwise an organiser turns trading on later
		w.write(fact.EditionsAdopted{Editions: editions(3)})
	}
	w.addServices()
	w.addPeople(5 + w.rng.IntN(5))
	for _, s := range w.slots {
		w.start(s)
	}
}

func (w *world) addSlots(name string, core fold.Core, run func(*process) error) (list []*slot) {
	for i := range 2 {
		list = append(list, &slot{name: fmt.Sprintf("%s %d", name, i), core: core, run: run, disk: view.NewMemory(), alone: map[string]*process{}})
	}
	w.slots = append(w.slots, list...)
	return list
}

// write appends facts as something does that never fails.
func (w *world) write(facts ...fact.Fact) {
	var b eventlog.Batch
	for _, f := range facts {
		b.Records = append(b.Records, fact.Record{Fact: f})
	}
	w.fault = eventlog.NoFault
	if _, err := w.log.Append(context.Background(), b); err != nil {
		panic(err) // it has no fences, and meets no fault
	}
}

// happen lets something happen that no process does.
func (w *world) happen() {
	if w.rng.IntN(8) == 0 {
		w.trade()
		synctest.Wait() // or the readers would race with the next event
	}
	p := w.anyone()
	switch n := w.rng.IntN(100); {
	case n < 8:
		w.scan(p, w.anyone())
	case n < 20:
		w.meet(p, w.anyone())
	case n < 25:
		w.walk(p)
	case n < 75:
		w.turnTo(p)
	case n < 80:
		w.command(p)
	default:
		w.trouble(n)
	}
}

// turnTo lets somebody who waits for nothing do what comes next.
func (w *world) turnTo(p *person) {
	at := w.anyGateway()
	switch {
	case p.busy:
	case !p.paired && !p.out:
		w.enrol(p, at)
	case len(p.outbox) > 0 && w.rng.IntN(4) > 0:
		w.deliver(p, at)
	case w.rng.IntN(3) > 0:
		w.answerRequests(p, at, p.seq)
	default:
		w.look(p, at)
	}
}

// trouble is what goes wrong by itself.
func (w *world) trouble(n int) {
	s := w.slots[w.rng.IntN(len(w.slots))]
	long := time.Duration(w.rng.Int64N(int64(30 * time.Second)))
	switch {
	case n < 84:
		if w.log.StoreLate() {
			w.say("what was on its way arrives at the log")
		}
	case n < 85 && w.lossy && w.rng.IntN(2) == 0:
		w.lose()
	case n < 85:
		w.say("all readers lose their places")
		w.log.Cut()
	case n < 87:
		w.say("%s is frozen for %v", s.name, long)
		w.set(func() { s.frozen = time.Now().Add(long) })
	case n < 89:
		w.say("%s is cut off from the log for %v", s.name, long)
		w.set(func() { s.cutOff = time.Now().Add(long) })
	case n < 91:
		w.jump(s)
	case n < 99:
		w.startOne()
	case w.rng.IntN(3) == 0:
		w.restore()
	}
}

// set changes what processes look at.
func (w *world) set(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// jump sets a clock: of a machine, or of the log's server.
func (w *world) jump(s *slot) {
	by := time.Duration(w.rng.Int64N(int64(4*time.Hour))) - 2*time.Hour
	if w.rng.IntN(4) == 0 {
		by *= 30
	}
	if w.rng.IntN(3) == 0 {
		w.say("the clock of the log's server is %v off", by)
		w.set(func() { w.server = by })
		return
	}
	w.say("the clock of %s is %v off", s.name, by)
	w.set(func() { s.clock = by })
}

// startOne starts a process where none runs.
func (w *world) startOne() {
	if i := slices.IndexFunc(w.slots, func(s *slot) bool { return s.process == nil }); i >= 0 {
		w.say("%s starts", w.slots[i].name)
		w.start(w.slots[i])
	}
}

// lose lets the log's server come back without the end of the log, as none should that syncs always. Nobody is told. It never loses with what
// an epoch begins: services then wait for somebody to restore the log again.
func (w *world) lose() {
	head, _ := w.log.Head(context.Background())
	last := max(2, head.Kept+1, head.Last-min(head.Last, fact.Seq(w.rng.IntN(12))))
	w.say("the log loses what is behind %d of %d", last, head.Last)
	w.log.Truncate(last)
	w.forget()
}

// forget lets people come again with what a log that lost its end may not hold.
func (w *world) forget() {
	w.set(func() { w.losses++ })
	for _, p := range w.people {
		p.registered, p.paired, p.out, p.listed = false, false, false, 0
		if w.lossy { // no new epoch will tell the phone
			p.outbox, p.stored, p.seq = append(p.outbox, p.stored...), nil, 0
		}
	}
}

// lost returns how often the log has lost its end.
func (w *world) lost() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.losses
}

// restore lets the log come back from a copy that lacks its end, as another epoch. Nobody tells the services.
func (w *world) restore() {
	if err := w.check(false); err != nil {
		w.history.fail("before a restore: %w", err)
	}
	for _, s := range w.slots {
		if s.process != nil {
			w.kill(s.process)
		}
	}
	synctest.Wait()
	head, _ := w.log.Head(context.Background())
	kept := max(2, head.Last-min(head.Last, fact.Seq(w.rng.IntN(60))))
	w.log.Restore(kept)
	w.history.restored()
	w.say("the log is restored up to %d of %d", kept, head.Last)
	w.forget()
	w.write(fact.Restored{Epoch: w.history.epoch, Kept: kept, Operator: "desk-1"})
}

// command lets somebody change what they were given, or an operator.
func (w *world) command(p *person) {
	tapView, rewardsView := w.services["tap"][0].disk, w.services["rewards"][0].disk
	var f fact.Fact
	switch w.rng.IntN(8) {
	case 0, 1, 2:
		_ = tapView.View(func(r view.Reader) error { f = w.unfriend(r, p); return nil }) // it fails where f does
	case 3, 4:
		_ = tapView.View(func(r view.Reader) error { f = w.block(r, p); return nil })
	case 5:
		_ = rewardsView.View(func(r view.Reader) error {
			if given := rewards.AwardsOf(r, p.wearer).Backgrounds; len(given) > 0 {
				one := given[w.rng.IntN(len(given))]
				f = fact.AwardRevoked{Cause: one.Award.Cause, Index: one.Award.Index, Reason: fact.RevokedError}
			}
			return nil
		})
	case 6:
		if p.paired && w.rng.IntN(4) == 0 {
			f = fact.PinRetired{Pin: p.pin.ID(), Reason: fact.RetiredLost}
		}
	case 7:
		if p.paired && w.rng.IntN(4) == 0 {
			f = fact.WearerErased{Wearer: p.wearer}
		}
	}
	if f != nil {
		w.say("%s: %T", p.name, f)
		w.write(f)
	}
}

func (w *world) unfriend(r kv.Reader, p *person) fact.Fact {
	friends := tap.Friends(r, p.wearer, 0, 10)
	if len(friends) == 0 {
		return nil
	}
	cause := friends[w.rng.IntN(len(friends))].Friendship
	if w.rng.IntN(4) == 0 {
		return fact.FriendshipRevoked{Friendship: cause, Reason: fact.RevokedError}
	}
	return fact.Unfriended{Wearer: p.wearer, Pin: p.pin.ID(), Counter: p.pin.Counter(), Friendship: cause}
}

func (w *world) block(r kv.Reader, p *person) fact.Fact {
	other := w.anyone()
	if other == p || !p.paired {
		return nil
	}
	last, blocked := tap.LastBlock(r, p.wearer, other.wearer)
	if blocked {
		return fact.Unblocked{Wearer: p.wearer, Other: other.wearer, After: last}
	}
	return fact.Blocked{Wearer: p.wearer, Pin: p.pin.ID(), Counter: p.pin.Counter(), Other: other.wearer, After: last}
}

// mustLook reports whether the gateway will look at the log before it judges the upload.
func (w *world) mustLook(at *slot, p *person, some []client.Signed) (must bool) {
	_ = at.disk.View(func(r view.Reader) error { // it fails where f does
		known := func(id fact.PinID) bool { pin, ok := roster.PinByID(r, id); return ok && pin.Paired != 0 }
		must = !known(p.pin.ID())
		for _, s := range some {
			author, _ := s.Author() // a pin signed it
			must = must || !known(author)
			if h, err := statement.ParseHalf(s.Statement); err == nil {
				must = must || !known(h.Peer)
			}
		}
		return nil
	})
	return must
}

// run lets so many things happen, then lets all come to its end, and checks that.
func (w *world) run(steps int) error {
	defer w.stop()
	for range steps {
		if err := w.step(); err != nil {
			return err
		}
		if w.history.failed() != nil {
			return w.history.failed()
		}
	}
	if err := w.comeToEnd(); err != nil {
		return err
	}
	return errors.Join(w.history.failed(), w.check(true), w.checkQRTaps())
}

// comeToEnd lets nothing go wrong any more, until all has arrived where it belongs.
func (w *world) comeToEnd() error {
	synctest.Wait()
	w.say("from here on all is well")
	w.calm = true
	w.set(func() {
		w.server = 0
		for _, s := range w.slots {
			s.frozen, s.cutOff, s.clock = time.Time{}, time.Time{}, 0
		}
	})
	for w.log.StoreLate() {
	}
	for range 20_000 {
		synctest.Wait()
		w.steps++
		if err := w.lookAfter(); err != nil {
			return err
		}
		ready := w.ready()
		switch {
		case len(ready) > 0:
			w.goOn(ready[w.rng.IntN(len(ready))])
		case w.goHome():
		case w.unsettled() == "":
			if !w.answerLastRequests() {
				return nil
			}
		default:
			w.pass(50 * time.Millisecond)
		}
	}
	return fmt.Errorf("it does not come to its end: %s", w.unsettled())
}

// goHome lets everybody who is left do what is left to do, and reports whether there was anything.
func (w *world) goHome() (something bool) {
	for _, s := range w.slots {
		if s.process == nil {
			w.say("%s starts", s.name)
			w.start(s)
			something = true
		}
	}
	if something || !w.serving() {
		return something
	}
	for _, p := range w.people {
		at := w.anyGateway()
		switch {
		case p.busy:
		case !p.paired && !p.out:
			w.enrol(p, at)
			return true
		case p.epoch != w.history.epoch, len(p.outbox) > 0:
			if w.deliver(p, at) {
				return true
			}
		}
	}
	return false
}

func (w *world) serving() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(w.gateways, func(s *slot) bool { return s.process == nil || s.process.gateway == nil })
}

// unsettled names somebody who is not done, or something that has not folded all; "" = there is nobody.
func (w *world) unsettled() string {
	head, _ := w.log.Head(context.Background())
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, p := range w.people {
		if p.busy || len(p.outbox) > 0 {
			return fmt.Sprintf("%s holds %d statements", p.name, len(p.outbox))
		}
	}
	for _, s := range w.slots {
		if s.process == nil || s.process.runner == nil {
			return s.name + " does not run"
		}
		if at := s.process.runner.Progress(); at != (fold.Progress{Seq: head.Last, Settled: head.Last}) {
			return fmt.Sprintf("%s is at sequence %d, with what follows from %d, of %d", s.name, at.Seq, at.Settled, head.Last)
		}
	}
	return ""
}

// stop ends all that still runs.
func (w *world) stop() {
	for _, s := range w.slots {
		if s.process != nil {
			w.kill(s.process)
		}
	}
	w.set(func() { w.over = true })
	for _, c := range w.ready() {
		w.answer(c.what, errCrash)
	}
	w.running.Wait()
}

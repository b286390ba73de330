package evidence_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/services/tap"
)

// timeline returns all that there is of somebody, by pages of so many events.
func (w *world) timeline(of evidence.Of, page int) (all []evidence.Event) {
	w.t.Helper()
	var before fact.Seq
	for {
		events, err := evidence.Timeline(context.Background(), w.view, w.log, of, before, page)
		if err != nil {
			w.t.Fatal(err)
		}
		all = append(all, events...)
		if len(events) < page {
			return all
		}
		before = events[page-1].Seq
	}
}

func of(p *client.Pin) evidence.Of { return evidence.Of{Wearer: wearerOf(p)} }

// TestTimeline lets each thing happen to a wearer that a timeline tells, and holds the words against these.
func TestTimeline(t *testing.T) {
	tap := func(what string) string { return "Tapped pin PEER on 2021-07-23: " + what }
	for name, tt := range map[string]struct {
		live func(w *world, me, other *client.Pin)
		want string // in the newest event
	}{
		"friends":                   {func(w *world, me, other *client.Pin) { w.meet(me, other) }, tap("they became friends.")},
		"friends by the first half": {func(w *world, me, other *client.Pin) { w.meet(other, me) }, tap("they became friends.")},
		"alone": {func(w *world, me, other *client.Pin) {
			mine, _ := w.halves(me, other)
			w.add(mine)
		}, tap("no friendship yet: the other pin's half has not arrived. That pin has not been near its phone")},
		"with a pin of nobody's": {func(w *world, me, _ *client.Pin) {
			other := w.newPin()
			w.add(fact.PinRegistered{Key: other.Key()})
			mine, _ := w.halves(me, other)
			w.add(mine)
		}, ": no friendship yet: the other pin is not paired."},
		"with a retired pin": {func(w *world, me, other *client.Pin) {
			w.add(fact.PinRetired{Pin: other.ID(), Reason: fact.RetiredLost})
			mine, _ := w.halves(me, other)
			w.add(mine)
		}, tap("no friendship yet: the other pin's half has not arrived, and that pin is retired.")},
		"with a pin whose half was refused": {func(w *world, me, other *client.Pin) {
			w.add(fact.PinRetired{Pin: other.ID(), Reason: fact.RetiredLost})
			mine, theirs := w.halves(me, other)
			w.add(theirs)
			w.add(mine)
		}, tap("no friendship: the other pin's half was refused. One of the pins is retired")},
		"friends twice": {func(w *world, me, other *client.Pin) { w.meet(me, other); w.meet(me, other) }, tap("they were friends already.")},
		"delivered twice": {func(w *world, me, other *client.Pin) {
			mine, theirs := w.halves(me, other)
			w.add(mine)
			w.add(theirs)
			w.add(mine)
		}, tap("a duplicate of an earlier tap, which changes nothing. See sequence 7.")},
		"unfriended": {func(w *world, me, other *client.Pin) {
			w.meet(me, other)
			w.add(fact.Unfriended{Wearer: wearerOf(me), Pin: me.ID(), Friendship: w.friendship(wearerOf(me), wearerOf(other))})
		}, "Ended the friendship."},
		"unfriended by the other": {func(w *world, me, other *client.Pin) {
			w.meet(me, other)
			w.add(fact.Unfriended{Wearer: wearerOf(other), Pin: other.ID(), Friendship: w.friendship(wearerOf(me), wearerOf(other))})
		}, "The other wearer ended the friendship."},
		"a tap of before": {func(w *world, me, other *client.Pin) {
			mine, theirs := w.halves(me, other)
			w.meet(me, other)
			w.add(fact.Unfriended{Wearer: wearerOf(me), Pin: me.ID(), Friendship: w.friendship(wearerOf(me), wearerOf(other))})
			w.add(theirs)
			w.add(mine)
		}, tap("no friendship. The tap happened before their friendship ended.")},
		"revoked": {func(w *world, me, other *client.Pin) {
			w.meet(me, other)
			w.add(fact.FriendshipRevoked{Friendship: w.friendship(wearerOf(me), wearerOf(other)), Reason: fact.RevokedFraud})
		}, "An operator permanently revoked the friendship: it was not earned by meeting people."},
		"blocked": {func(w *world, me, other *client.Pin) {
			w.add(fact.Blocked{Wearer: wearerOf(me), Pin: me.ID(), Other: wearerOf(other)})
		}, "Blocked the other wearer: "},
		"unblocked": {func(w *world, me, other *client.Pin) {
			w.add(fact.Blocked{Wearer: wearerOf(me), Pin: me.ID(), Other: wearerOf(other)})
			w.add(fact.Unblocked{Wearer: wearerOf(me), Other: wearerOf(other), After: w.next - 1})
		}, "Removed a block: "},
		"a background": {func(w *world, me, _ *client.Pin) {
			w.add(fact.BackgroundChosen{Wearer: wearerOf(me), Background: "judo"})
		}, "Chose the background judo."},
		"a medal": {func(w *world, me, other *client.Pin) { w.meet(me, other); w.meet(me, w.wearer()) }, "Was given "},
		"a goal": {func(w *world, me, _ *client.Pin) {
			w.addRecords(fact.Record{Fact: fact.StepGoalReached{Wearer: wearerOf(me), Day: 18831}, Derivation: fact.Derivation{Cause: 1, Count: 1}})
		}, "Reached the step goal on 2021-07-23."},
		"steps over midnight": {func(w *world, me, _ *client.Pin) {
			w.add(fact.StepsReported{Report: fact.StepReport{Pin: me.ID(), FirstSlot: client.SlotAt(1_627_052_400_000) - 1, Steps: []uint16{5, 6, 7}}})
		}, "Steps arrived: 5 on 2021-07-23, 13 on 2021-07-24."},
		"a lost pin": {func(w *world, me, _ *client.Pin) { w.add(fact.PinRetired{Pin: me.ID(), Reason: fact.RetiredLost}) }, "The pin was permanently retired: it was reported lost."},
		"erased":     {func(w *world, me, _ *client.Pin) { w.add(fact.WearerErased{Wearer: wearerOf(me)}) }, "The wearer was permanently erased."},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, easyRules())
			me, other := w.wearer(), w.wearer()
			tt.live(w, me, other)
			got := w.timeline(of(me), 100)
			if want := strings.ReplaceAll(tt.want, "PEER", other.ID().String()); !strings.Contains(got[0].Text, want) {
				t.Errorf("got %q, want %q", got[0].Text, want)
			}
			if last := got[len(got)-1]; last.Text != "The pin was registered for the event." || last.Pin != me.ID() {
				t.Errorf("it ends with %+v, want the registration of the pin", last)
			}
		})
	}
}

// TestRefusalsInWords: each refusal has words of its own.
func TestRefusalsInWords(t *testing.T) {
	said := map[string]fact.Refusal{}
	for _, r := range fact.Refusals() {
		text := evidence.RefusalInWords(r)
		if other, twice := said[text]; twice || strings.Contains(text, r.String()) {
			t.Errorf("%v: %q, which is said of %v too, or no more than its name", r, text, other)
		}
		said[text] = r
	}
}

// TestTimelinePages: whatever the pages, and however many messages were entered at once, a timeline is the same, and has each
// fact once.
func TestTimelinePages(t *testing.T) {
	w := newWorld(t, easyRules())
	var pins []*client.Pin
	for range 6 {
		pins = append(pins, w.wearer())
		for _, other := range pins[:len(pins)-1] {
			w.meet(pins[len(pins)-1], other)
		}
	}
	w.add(fact.AwardRevoked{Cause: w.collect(wearerOf(pins[0]), medal(fact.Bronze)).Award.Derivation.Cause, Reason: fact.RevokedFraud})
	want := make([][]evidence.Event, len(pins))
	for i, p := range pins {
		want[i] = w.timeline(of(p), 1000)
		if !slices.IsSortedFunc(want[i], func(a, b evidence.Event) int { return int(b.Seq) - int(a.Seq) }) {
			t.Fatalf("not the newest first: %v", want[i])
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		index := view.NewMemory()
		for seq := fact.Seq(1); seq < w.next; {
			n := fact.Seq(rapid.IntRange(1, 40).Draw(t, "at once"))
			if err := index.Update(func(tx kv.Tx) error { return evidence.Enter(tx, w.messages(seq, seq+n)...) }); err != nil {
				t.Fatal(err)
			}
			seq += n
		}
		again := *w
		again.index = index
		i := rapid.IntRange(0, len(pins)-1).Draw(t, "wearer")
		if got := again.timeline(of(pins[i]), rapid.IntRange(1, 30).Draw(t, "page")); fmt.Sprint(got) != fmt.Sprint(want[i]) {
			t.Errorf("got %v, want %v", got, want[i])
		}
	})
}

// messages returns those of the log from one sequence to before another.
func (w *world) messages(from, to fact.Seq) (list []eventlog.Message) {
	w.t.Helper()
	for seq := from; seq < min(to, w.next); seq++ {
		m, _, err := w.log.At(context.Background(), seq)
		if err != nil {
			w.t.Fatal(err)
		}
		list = append(list, m)
	}
	return list
}

// TestTimelineOutcomes plays, and holds what timelines say became of halves against what the tap service counted.
func TestTimelineOutcomes(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := &player{world: newWorld(t, easyRules()), rt: rt, pinsOf: map[fact.WearerID][]*client.Pin{}}
		for range 4 {
			p.newWearer()
		}
		for range rapid.IntRange(1, 20).Draw(rt, "plays") {
			p.play()
		}
		var all []evidence.Of
		for _, w := range p.wearers {
			all = append(all, evidence.Of{Wearer: w})
		}
		for _, pin := range p.pins { // one may be nobody's
			all = append(all, evidence.Of{Pin: pin.ID()})
		}
		said, told := map[string]uint64{}, map[fact.Seq]bool{}
		for _, of := range all {
			for _, e := range p.timeline(of, 30) {
				if _, what, _ := strings.Cut(e.Text, ": "); e.Kind == evidence.AboutTap && !told[e.Seq] {
					told[e.Seq] = true
					said[what]++
					said["in all"]++
				}
			}
		}
		var tally tap.Tally
		_ = p.views[0].View(func(r view.Reader) error { tally = tap.Totals(r); return nil })
		want := map[string]uint64{"in all": tally.Halves, "they became friends.": tally.Matched, "no friendship. " + evidence.RefusalInWords(fact.RefusedExpired): tally.Expired}
		for _, r := range fact.Refusals()[:len(fact.Refusals())-1] {
			want["no friendship. "+evidence.RefusalInWords(r)] = tally.Refused[r]
		}
		for what, n := range want {
			if said[what] != n {
				rt.Errorf("%q is said %d times, want %d, of %v", what, said[what], n, said)
			}
		}
	})
}

package watch

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/gatewaytest"
	"pinfold/services/steps"
)

// watched is a hub over a log in memory whose clock the test sets, with one watcher. It lives in a bubble.
type watched struct {
	log     *eventlog.Memory
	clock   fact.UnixMilli
	hub     *Hub
	watcher *Watcher
}

// startHub starts a hub behind the facts, for which it is the day that today says. Its watcher watches the first wearer.
func startHub(t *testing.T, clock fact.UnixMilli, today func(eventlog.Log) func(context.Context, fact.Seq) (backend.LocalTime, error), facts ...fact.Fact) *watched {
	t.Helper()
	w := &watched{clock: clock}
	w.log = eventlog.NewMemory(func() fact.UnixMilli { return w.clock }, eventlog.Faults{})
	head := w.write(t, facts...)
	end, err := eventlog.End(t.Context(), w.log)
	if err != nil {
		t.Fatal(err)
	}
	w.hub = NewHub(w.log, end, gatewaytest.StartFold(t, w.log, gateway.Core{}), today(w.log), gatewaytest.Logger)
	gatewaytest.Go(t, w.hub.Run, context.Canceled)
	gatewaytest.Go(t, w.hub.RunDayChanges)
	var at fact.Seq
	if w.watcher, at = w.hub.Watch(fact.WearerID{1}, fact.PinID{}); at != head {
		t.Errorf("watching from %d, want %d", at, head)
	}
	synctest.Wait()
	select { // the first watcher makes the hub read the day, which is new to it
	case <-w.watcher.wake:
	default:
		t.Error("the first watcher was not woken")
	}
	return w
}

func (w *watched) write(t *testing.T, facts ...fact.Fact) fact.Seq {
	t.Helper()
	seq, err := w.log.Append(t.Context(), gatewaytest.Batch(facts))
	if err != nil {
		t.Fatal(err)
	}
	return seq
}

// passed lets it be a time, and writes that.
func (w *watched) passed(t *testing.T, at fact.UnixMilli) fact.Seq {
	t.Helper()
	w.clock = at
	return w.write(t, fact.TimePassed{Time: at})
}

// wantWake checks that the watcher was woken, with the sequence, or where that is 0 that it was not.
func (w *watched) wantWake(t *testing.T, want fact.Seq, what string) {
	t.Helper()
	synctest.Wait()
	select {
	case <-w.watcher.wake:
		if got := w.hub.LastChange(w.watcher); got != want {
			t.Errorf("%s: woken by %d, want %d", what, got, want)
		}
	default:
		if want > 0 {
			t.Errorf("%s: not woken, want to be by %d", what, want)
		}
	}
}

// stepsToday is what the local time is for a steps service over the log.
func stepsToday(t *testing.T) func(eventlog.Log) func(context.Context, fact.Seq) (backend.LocalTime, error) {
	return func(log eventlog.Log) func(context.Context, fact.Seq) (backend.LocalTime, error) {
		runner := gatewaytest.StartFold(t, log, steps.Core{})
		return func(ctx context.Context, minSeq fact.Seq) (now backend.LocalTime, err error) {
			if err := runner.Wait(ctx, minSeq); err != nil {
				return now, err
			}
			err = runner.Query(func(_ fact.Seq, r view.Reader) error {
				today, _ := steps.Today(r)
				zone, _ := steps.ZoneNow(r)
				now = backend.LocalTime{
					Day: today.String(), Offset: int32(zone.Quarters), NextSlot: uint32(zone.NextFrom), NextOffset: int32(zone.NextQuarters),
				}
				return nil
			})
			return now, err
		}
	}
}

// evening is two minutes before midnight in Tokyo.
var evening = fact.UnixMilli(time.Date(2021, 7, 23, 23, 58, 0, 0, time.FixedZone("JST", 9*3600)).UnixMilli())

// TestHubNewDay begins a hub late in the evening in Tokyo: only the first TimePassed after midnight wakes every watcher, with its
// own sequence.
func TestHubNewDay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startHub(t, evening, stepsToday(t), fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: evening})
		w.passed(t, evening.Add(time.Minute))
		w.wantWake(t, 0, "the same day")
		w.clock = evening.Add(time.Minute + 30*time.Second)
		w.write(t, fact.TimePassed{Time: w.clock.Add(time.Hour)})
		w.wantWake(t, 0, "a clock that is ahead")
		w.clock = evening.Add(2*time.Minute + 30*time.Second)
		w.wantWake(t, w.write(t, fact.TimePassed{Time: w.clock.Add(time.Hour)}), "the first time behind midnight")
		w.wantWake(t, 0, "and once only")
	})
}

// TestHubMidnightIsThatOfSteps adopts rules with another zone after steps have counted: midnight stays where it was for
// the steps, and nobody is woken at the new one.
func TestHubMidnightIsThatOfSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		utc := rules.Tokyo2020()
		utc.Zone = []fact.ZoneOffset{{}}
		key := fact.PublicKey{1}
		w := startHub(t, evening, stepsToday(t),
			fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: evening},
			fact.PinRegistered{Key: key}, fact.PinPaired{Wearer: fact.WearerID{1}, Proof: fact.Proof{Pin: key.PinID()}},
			fact.StepsReported{Report: fact.StepReport{Pin: key.PinID(), FirstSlot: 1_807_000, Steps: []uint16{100}}})
		w.wantWake(t, w.write(t, fact.RulesAdopted{Rules: utc}), "other rules")
		w.passed(t, evening.Add(time.Minute))
		w.wantWake(t, 0, "the same day")
		w.wantWake(t, w.passed(t, evening.Add(2*time.Minute)), "midnight in Tokyo")
		w.passed(t, evening.Add(9*time.Hour+time.Minute))
		w.wantWake(t, 0, "one minute before midnight UTC")
		w.passed(t, evening.Add(9*time.Hour+3*time.Minute))
		w.wantWake(t, 0, "midnight UTC")
		w.wantWake(t, w.passed(t, evening.Add(24*time.Hour+2*time.Minute)), "the next midnight in Tokyo")
	})
}

// TestHubZoneChanges: the clocks are put back twice in one evening, and everybody is woken at either moment, though it is
// the same day.
func TestHubZoneChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := fact.Slot(evening/fact.UnixMilli(fact.SlotLength.Milliseconds())) - 8
		r := rules.Tokyo2020()
		r.Zone = []fact.ZoneOffset{{Quarters: 36}, {From: first, Quarters: 35}, {From: first + 4, Quarters: 34}}
		begin := first.Start().Add(-2 * time.Minute)
		w := startHub(t, begin, stepsToday(t), fact.RulesAdopted{Rules: r}, fact.TimePassed{Time: begin})
		w.passed(t, begin.Add(time.Minute))
		w.wantWake(t, 0, "the same day")
		w.wantWake(t, w.passed(t, first.Start()), "the first change")
		w.passed(t, (first+4).Start()-1)
		w.wantWake(t, 0, "just before the second")
		w.wantWake(t, w.passed(t, (first+4).Start()), "the second change")
		w.passed(t, (first + 5).Start())
		w.wantWake(t, 0, "nothing more")
	})
}

// TestHubTimeCorrected: the time is set back over midnight, and forward again: the day changes both ways, and everybody is
// woken by the correction itself.
func TestHubTimeCorrected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startHub(t, evening, stepsToday(t), fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: evening})
		w.passed(t, evening)
		w.wantWake(t, 0, "the same day")
		w.wantWake(t, w.passed(t, evening.Add(15*365*24*time.Hour)), "a clock in 2036, of gateway and log")
		w.clock = evening.Add(time.Minute)
		w.wantWake(t, w.write(t, fact.TimeCorrected{Time: w.clock}), "set right")
		w.passed(t, evening.Add(2*time.Minute-1))
		w.wantWake(t, 0, "just before midnight")
		w.wantWake(t, w.passed(t, evening.Add(2*time.Minute)), "midnight")
		w.wantWake(t, w.write(t, fact.TimeCorrected{Time: evening}), "set back over midnight")
		w.wantWake(t, w.write(t, fact.TimeCorrected{Time: w.clock}), "and forward")
	})
}

// TestHubDays: whatever day it was, another one wakes everybody, an earlier one too. While the steps service is away the
// other wakes go on, and the day is asked for until it says it. Without a watcher nobody is asked.
func TestHubDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		day, asked := "2021-07-24", 0
		say := func(d string) { mu.Lock(); defer mu.Unlock(); day = d }
		today := func(eventlog.Log) func(context.Context, fact.Seq) (backend.LocalTime, error) {
			return func(context.Context, fact.Seq) (backend.LocalTime, error) {
				mu.Lock()
				defer mu.Unlock()
				if asked++; day == "" {
					return backend.LocalTime{}, errors.New("away")
				}
				return backend.LocalTime{Day: day}, nil
			}
		}
		w := startHub(t, evening, today, fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: evening})
		w.passed(t, evening)
		w.wantWake(t, 0, "the same day")
		say("2021-07-23")
		w.wantWake(t, w.passed(t, evening), "the day before")
		say("")
		tick := w.passed(t, evening)
		w.wantWake(t, 0, "nobody knows")
		w.wantWake(t, w.write(t, fact.BackgroundChosen{Wearer: fact.WearerID{1}, Background: "judo"}), "a choice meanwhile")
		say("2021-07-24")
		gatewaytest.Advance(retry.Default.Max)
		w.wantWake(t, w.hub.LastChange(w.watcher), "the day is known again")
		if got := w.hub.LastChange(w.watcher); got <= tick {
			t.Errorf("the last change is %d, want the choice behind %d: a change does not go back", got, tick)
		}
		w.hub.Leave(w.watcher)
		before := asked
		w.passed(t, evening)
		synctest.Wait()
		if asked != before {
			t.Error("asked for the day though nobody watches")
		}

		// A day that began while nobody watched wakes the first stream at once, and not those that follow it.
		say("2021-07-25")
		w.hub.Updates.Add(&access.Token{}, Face)
		synctest.Wait()
		w.watcher, _ = w.hub.Watch(fact.WearerID{1}, fact.PinID{})
		w.passed(t, evening)
		w.wantWake(t, 0, "a day that began before the watch")
	})
}

// TestHubWakes: which fact wakes whom.
func TestHubWakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ann, bob, eve := fact.WearerID{1}, fact.WearerID{2}, fact.WearerID{3}
		key := fact.PublicKey{1}
		day := func(eventlog.Log) func(context.Context, fact.Seq) (backend.LocalTime, error) {
			return func(context.Context, fact.Seq) (backend.LocalTime, error) {
				return backend.LocalTime{Day: "2021-07-23"}, nil
			}
		}
		w := startHub(t, evening, day, fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.PinRegistered{Key: key})
		watchers := map[string]*Watcher{"ann": w.watcher}
		for name, wearer := range map[string]fact.WearerID{"bob": bob, "eve": eve} {
			watchers[name], _ = w.hub.Watch(wearer, fact.PinID{})
		}
		for _, tt := range []struct {
			fact fact.Fact
			want []string
		}{
			{fact.PinPaired{Wearer: ann, Proof: fact.Proof{Pin: key.PinID()}}, []string{"ann"}},
			{fact.FriendshipFormed{Lo: ann, Hi: bob}, []string{"ann", "bob"}},
			{fact.FriendshipEnded{Lo: ann, Hi: bob, Ending: fact.EndedUnfriended}, []string{"ann", "bob"}},
			{fact.FriendshipEnded{Lo: bob, Hi: eve, Ending: fact.EndedRevoked}, []string{"bob", "eve"}},
			{fact.BackgroundUnlocked{Wearer: bob, Background: "judo"}, []string{"bob"}},
			{fact.MedalAwarded{Wearer: eve, Medal: fact.Bronze}, []string{"eve"}},
			{fact.StepGoalReached{Wearer: ann}, []string{"ann"}},
			{fact.BackgroundChosen{Wearer: bob, Background: "judo"}, []string{"bob"}},
			{fact.WearerErased{Wearer: eve}, []string{"eve"}},
			{fact.StepsReported{Report: fact.StepReport{Pin: key.PinID(), FirstSlot: 1, Steps: []uint16{1}}}, []string{"ann"}},
			{fact.StepsReported{Report: fact.StepReport{Pin: fact.PinID{9}, FirstSlot: 1, Steps: []uint16{1}}}, nil},
			{fact.AwardRevoked{Reason: fact.RevokedFraud}, []string{"ann", "bob", "eve"}},
			{fact.RulesAdopted{Rules: rules.Tokyo2020()}, []string{"ann", "bob", "eve"}},
			{fact.TimePassed{Time: evening}, nil},
		} {
			seq, err := w.log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{derivedIfNeedBe(tt.fact)}})
			if err != nil {
				t.Fatalf("%T: %v", tt.fact, err)
			}
			synctest.Wait()
			for name, one := range watchers {
				woken := false
				select {
				case <-one.wake:
					woken = w.hub.LastChange(one) == seq
				default:
				}
				want := false
				for _, n := range tt.want {
					want = want || n == name
				}
				if woken != want {
					t.Errorf("%T: %s was woken: %t, want %t", tt.fact, name, woken, want)
				}
			}
		}
	})
}

// derivedIfNeedBe returns the record of a fact, with a derivation if it is a derived one.
func derivedIfNeedBe(f fact.Fact) fact.Record {
	r := fact.Record{Fact: f}
	switch f.Family() {
	case fact.Friendship, fact.Award, fact.Goal:
		r.Derivation = fact.Derivation{Cause: 1, Index: 0, Count: 1}
	}
	return r
}

// TestHubTailLost: a hub that runs ends with a RewrittenError when the log comes back from an older copy and others write.
func TestHubTailLost(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testHubTailLost)
}

func testHubTailLost(t *testing.T, format eventlog.Format) {
	err := logtest.LoseTail(t, format, func(log *eventlog.JetStream) logtest.Follower {
		runner, err := fold.Open(t.Context(), fold.Config{Core: gateway.Core{}, Log: log, View: view.NewMemory(), Logger: gatewaytest.Logger})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		folded := make(chan struct{})
		go func() {
			defer close(folded)
			_ = runner.Run(ctx) // it finds out too
		}()
		t.Cleanup(func() { cancel(); <-folded })
		end, err := eventlog.End(t.Context(), log)
		if err != nil {
			t.Fatal(err)
		}
		today := func(context.Context, fact.Seq) (backend.LocalTime, error) { return backend.LocalTime{}, nil }
		return logtest.Follower{Run: NewHub(log, end, runner, today, gatewaytest.Logger).Run, Reached: runner.Wait}
	})
	if _, ok := errors.AsType[*eventlog.RewrittenError](err); !ok || !strings.Contains(err.Error(), "watchers") {
		t.Errorf("got %v, want a RewrittenError of the watchers", err)
	}
}

// TestStopWhileAsked ends the hub while it asks what day it is: that no answer came is nothing to warn of.
func TestStopWhileAsked(t *testing.T) {
	var logged bytes.Buffer // read after the hub has ended
	asked := make(chan struct{})
	h := NewHub(nil, eventlog.Position{}, nil, func(ctx context.Context, _ fact.Seq) (backend.LocalTime, error) {
		close(asked)
		<-ctx.Done()
		return backend.LocalTime{}, ctx.Err()
	}, slog.New(slog.NewTextHandler(&logged, nil)))
	h.Watch(fact.WearerID{1}, fact.PinID{})
	h.tick()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- h.RunDayChanges(ctx) }()
	<-asked
	cancel()
	if err := <-ended; err != nil || logged.Len() > 0 {
		t.Errorf("got %v and %q, want an end without a word", err, &logged)
	}
}

// TestRequestWakesOnlyItsPin passes halves through a hub. Only a QR half wakes a watcher, and only those of its peer pin.
func TestRequestWakesOnlyItsPin(t *testing.T) {
	h := NewHub(nil, eventlog.Position{}, nil, nil, gatewaytest.Logger)
	author, phone, hardware := fact.PinID{1}, fact.PinID{2}, fact.PinID{3}
	watchers := map[fact.PinID]*Watcher{}
	for pin, wearer := range map[fact.PinID]fact.WearerID{author: {1}, phone: {2}, hardware: {2}} {
		watchers[pin], _ = h.Watch(wearer, pin)
	}
	for i, half := range []fact.Half{{Pin: author, Peer: phone, Link: fact.LinkQR}, {Pin: author, Peer: hardware, Link: fact.LinkNFC}} {
		payload, err := eventlog.Encode(fact.Record{Fact: fact.HalfReported{Half: half}})
		if err == nil {
			err = h.pass(t.Context(), eventlog.Message{Seq: fact.Seq(i + 1), Family: fact.Tap, Payload: payload})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for pin, want := range map[fact.PinID]fact.Seq{author: 0, phone: 1, hardware: 0} {
		w := watchers[pin]
		if got, woken := h.LastRequest(w), len(w.wake) > 0; got != want || woken != (want != 0) || h.LastChange(w) != 0 {
			t.Errorf("pin %v: request %d, woken %t, face must reach %d; want request %d and no wait", pin, got, woken, h.LastChange(w), want)
		}
		h.Leave(w)
	}
	if len(h.byPin) != 0 {
		t.Errorf("%d pins are still indexed after their watchers left", len(h.byPin))
	}
}

package commit_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/desk"
	"pinfold/services/gateway/internal/gatewaytest"
)

// node is one gateway's roster writer, with the two handlers that the tests write through.
type node struct {
	*desk.Handler
	sessions *account.Handler
	runner   *fold.Runner
	roster   *commit.FencedWriter
}

func startNode(t testing.TB, log eventlog.Log) *node {
	t.Helper()
	runner := gatewaytest.StartFold(t, log, gateway.Core{})
	writer := commit.NewFencedWriter(log, runner, fact.Roster, gatewaytest.Logger)
	app := &core.App{Roster: writer, Barrier: commit.NewBarrier(log, runner, fact.Roster), Callers: &auth.Callers{Calls: limits.NewCalls()}}
	return &node{Handler: &desk.Handler{Options: desk.Options{App: app}}, sessions: &account.Handler{App: app}, runner: runner, roster: writer}
}

func (n *node) Pair(ctx context.Context, p gateway.Pairing) (fact.Seq, error) {
	return n.sessions.Pair(ctx, p)
}

// onceEach checks that the log registers and pairs each of the people once.
func onceEach(t *testing.T, log eventlog.Log, people []gatewaytest.Person) {
	t.Helper()
	registered, paired := map[fact.PinID]int{}, map[fact.PinID]int{}
	for _, e := range gatewaytest.Entries(t, log) {
		switch f := e.Fact.(type) {
		case fact.PinRegistered:
			registered[f.Key.PinID()]++
		case fact.PinPaired:
			paired[f.Proof.Pin]++
		}
	}
	for i, p := range people {
		if registered[p.Pin.ID()] != 1 || paired[p.Pin.ID()] != 1 {
			t.Errorf("pin %d: registered %d times and paired %d times, want once each", i, registered[p.Pin.ID()], paired[p.Pin.ID()])
		}
	}
}

func crowdOf(n int) []gatewaytest.Person {
	people := make([]gatewaytest.Person, n)
	for i := range people {
		people[i] = gatewaytest.NewPerson(fmt.Sprint(i))
	}
	return people
}

// TestClerkFaults makes the first writes go wrong in every way. Each ends well, and the log holds the facts once: also
// where a batch is stored late, before or after the one that was written again.
func TestClerkFaults(t *testing.T) {
	for name, faults := range map[string][]eventlog.Fault{
		"none":                        nil,
		"lost":                        {eventlog.Lost},
		"refused":                     {eventlog.NotStored},
		"unanswered":                  {eventlog.Unanswered},
		"torn":                        {eventlog.Torn},
		"late":                        {eventlog.Late},
		"late, and lost again":        {eventlog.Late, eventlog.Lost},
		"late twice":                  {eventlog.Late, eventlog.Late},
		"refused, then unanswered":    {eventlog.NotStored, eventlog.Unanswered},
		"torn, then late":             {eventlog.Torn, eventlog.Late},
		"lost five times":             slices.Repeat([]eventlog.Fault{eventlog.Lost}, 5),
		"all of them, one by one":     {eventlog.Lost, eventlog.NotStored, eventlog.Late, eventlog.Torn, eventlog.Unanswered},
		"late, and what follows torn": {eventlog.Late, eventlog.Torn, eventlog.Lost},
	} {
		for _, arrives := range []string{"before it is written again", "after"} {
			for _, stale := range []int{0, 1} {
				t.Run(fmt.Sprintf("%s; late ones arrive %s; the log is %d behind", name, arrives, stale), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						var log *eventlog.Memory
						calls := 0
						log = gatewaytest.NewLog(t, eventlog.Faults{
							Append: gatewaytest.FaultSequence(faults...),
							Stale: func(fact.Family) int {
								// A log that never catches up would keep a clerk waiting for ever.
								if calls++; calls > 10 {
									return 0
								}
								return stale
							},
							Enter: func(call string) error {
								if call == "LastOf" && arrives == "before it is written again" {
									log.StoreLate()
								}
								return nil
							},
						})
						a := startNode(t, log)
						people := crowdOf(4)
						gatewaytest.Enrol(t, a, people...)
						gatewaytest.StoreLate(log)
						onceEach(t, log, people)
						// It is all known, so nothing is left to write.
						head := len(gatewaytest.Entries(t, log))
						r, err := gatewaytest.Register(t.Context(), a, people...)
						if err != nil || r.GetRegistered() != 0 {
							t.Errorf("again: got %v, %v, want nothing registered", r, err)
						}
						if got := len(gatewaytest.Entries(t, log)); got != head {
							t.Errorf("the log went from %d to %d although nothing was new", head, got)
						}
					})
				})
			}
		}
	}
}

// TestClerkSequence: what an answer names as its sequence is folded, and holds the last of its facts.
func TestClerkSequence(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	a := startNode(t, log)
	people := crowdOf(3)
	r, err := gatewaytest.Register(t.Context(), a, people...)
	if err != nil || r.GetSeq() != 5 || r.GetRegistered() != 3 {
		t.Fatalf("got %v, %v, want 3 pins registered, the last one at sequence 5", r, err)
	}
	// One of them is new: the answer counts that one, and the others are no error.
	r, err = gatewaytest.Register(t.Context(), a, people[0], gatewaytest.NewPerson("new"), people[2])
	if err != nil || r.GetSeq() != 6 || r.GetRegistered() != 1 {
		t.Errorf("got %v, %v, want one pin registered at sequence 6", r, err)
	}
	// None is: the answer is that of the state that knows them all.
	r, err = gatewaytest.Register(t.Context(), a, people...)
	if err != nil || r.GetSeq() != 6 || r.GetRegistered() != 0 {
		t.Errorf("got %v, %v, want nothing registered, as of sequence 6", r, err)
	}
	p, err := gatewaytest.Pair(t.Context(), a, people[0].Wearer, people[0].Pin)
	if err != nil || p != 7 {
		t.Errorf("got %v, %v, want the first pin paired at sequence 7", p, err)
	}
}

// TestClerksRace lets the phones of several gateways over one log register and pair the same pins at the same time.
// Each fact stands in the log once, and every one of them is told that it is done.
func TestClerksRace(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	gateways := []*node{startNode(t, log), startNode(t, log), startNode(t, log)}
	people := crowdOf(30)
	var mu sync.Mutex
	registered := uint32(0)
	var wg sync.WaitGroup
	for _, a := range gateways {
		for first := range 3 { // each gateway has three callers, who begin at different pins
			wg.Go(func() {
				for i := range people {
					p := people[(10*first+i)%len(people)]
					r, err := gatewaytest.Register(t.Context(), a, p)
					if err != nil {
						t.Error(err)
						return
					}
					mu.Lock()
					registered += r.GetRegistered()
					mu.Unlock()
					if _, err := gatewaytest.Pair(t.Context(), a, p.Wearer, p.Pin); err != nil {
						t.Error(err)
						return
					}
				}
			})
		}
	}
	wg.Wait()
	onceEach(t, log, people)
	if int(registered) != len(people) {
		t.Errorf("all callers together were told of %d registrations, want %d", registered, len(people))
	}
	if got, want := len(gatewaytest.Entries(t, log)), 2+2*len(people); got != want {
		t.Errorf("got %d facts in the log, want %d", got, want)
	}
}

// TestClerksRaceForPins lets two gateways pair the same pins with different wearers: one wins each, the other is told.
func TestClerksRaceForPins(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	gateways := []*node{startNode(t, log), startNode(t, log)}
	people := crowdOf(40)
	rivals := []fact.WearerID{gatewaytest.NewPerson("rival 0").Wearer, gatewaytest.NewPerson("rival 1").Wearer}
	if _, err := gatewaytest.Register(t.Context(), gateways[0], people...); err != nil {
		t.Fatal(err)
	}
	won := make([]int, 2)
	owner := make([]map[fact.PinID]bool, 2)
	var wg sync.WaitGroup
	for g, a := range gateways {
		owner[g] = map[fact.PinID]bool{}
		wg.Go(func() {
			for _, p := range people {
				switch _, err := gatewaytest.Pair(t.Context(), a, rivals[g], p.Pin); {
				case err == nil:
					won[g]++
					owner[g][p.Pin.ID()] = true
				case serve.Reason(err) != "PAIRED_ELSEWHERE" && serve.Reason(err) != "UNKNOWN_PIN":
					t.Errorf("got %v, want PAIRED_ELSEWHERE", err)
				case serve.Reason(err) == "UNKNOWN_PIN":
					// The second gateway may not have folded the registrations yet: that is what retry is for.
					if g == 0 {
						t.Errorf("got %v of the gateway that registered the pins", err)
					}
				}
			}
		})
	}
	wg.Wait()
	if got := won[0] + won[1]; got != len(people) {
		t.Errorf("%d pairings won, want one for each of the %d pins", got, len(people))
	}
	for _, e := range gatewaytest.Entries(t, log) {
		if f, ok := e.Fact.(fact.PinPaired); ok {
			if g := slices.Index(rivals, f.Wearer); !owner[g][f.Proof.Pin] {
				t.Errorf("pin %v: the log pairs it with rival %d, who was not told so", f.Proof.Pin, g)
			}
		}
	}
	t.Logf("the gateways won %v pins", won)
}

// troubled returns a log that has begun, of which so many appends fail, in any way, others are stored late, and reads are behind.
func troubled(t *testing.T, rng *gatewaytest.LockedRand, fails float64) (log *eventlog.Memory) {
	t.Helper()
	log = gatewaytest.NewLog(t, eventlog.Faults{
		Append: func(eventlog.Batch) eventlog.Fault {
			if rng.Chance(0.3) {
				log.StoreLate()
			}
			if rng.Chance(fails) {
				return eventlog.Fault(rng.IntN(int(eventlog.NotStored) + 1))
			}
			return eventlog.NoFault
		},
		Stale: func(fact.Family) int { return rng.IntN(2) },
	})
	return log
}

// TestClerksRaceUnderFaults does the same while the log fails at random, for one wearer each.
func TestClerksRaceUnderFaults(t *testing.T) {
	rng := gatewaytest.NewLockedRand(t)
	log := troubled(t, rng, 0.5)
	gateways := []*node{startNode(t, log), startNode(t, log)}
	people := crowdOf(12)
	var wg sync.WaitGroup
	for _, a := range gateways {
		wg.Go(func() {
			for _, p := range people {
				if _, err := gatewaytest.Register(t.Context(), a, p); err != nil {
					t.Error(err)
				}
				if _, err := gatewaytest.Pair(t.Context(), a, p.Wearer, p.Pin); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	gatewaytest.StoreLate(log)
	onceEach(t, log, people)
}

// TestClerkDeadline: a log that is away for as long as the call lasts is told as such, and so is one's turn that does
// not come.
func TestClerkDeadline(t *testing.T) {
	for name, fault := range map[string]eventlog.Fault{
		"lost": eventlog.Lost, "refused": eventlog.NotStored, "late": eventlog.Late,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault { return fault }})
				a := startNode(t, log)
				began := time.Now()
				first := make(chan error, 1)
				go func() {
					ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
					defer cancel()
					_, err := gatewaytest.Register(ctx, a, gatewaytest.NewPerson("alice"))
					first <- err
				}()
				synctest.Wait()
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				_, err := gatewaytest.Register(ctx, a, gatewaytest.NewPerson("bob"))
				gatewaytest.WantError(t, err, codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE)
				if took := time.Since(began); took != time.Second {
					t.Errorf("who waits for its turn was answered after %v, want its own second", took)
				}
				gatewaytest.WantError(t, <-first, codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE)
				if took := time.Since(began); took != 5*time.Second {
					t.Errorf("answered after %v, want 5 s", took)
				}
				if fault != eventlog.Late {
					return
				}
				// Each batch was fenced as the first one was, so one of them is stored and the others are not: one of the first
				// pin, or of both.
				gatewaytest.StoreLate(log)
				registered := map[fact.PinID]int{}
				for _, e := range gatewaytest.Entries(t, log) {
					if f, ok := e.Fact.(fact.PinRegistered); ok {
						registered[f.Key.PinID()]++
					}
				}
				if registered[gatewaytest.NewPerson("alice").Pin.ID()] != 1 || registered[gatewaytest.NewPerson("bob").Pin.ID()] > 1 {
					t.Errorf("the log registers %v, want the first pin once and no pin twice", registered)
				}
			})
		})
	}
}

// TestClerkNotFolded: the write is stored, but the gateway's own fold does not come to it within the deadline.
func TestClerkNotFolded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var away atomic.Bool
		log := gatewaytest.NewLog(t, eventlog.Faults{Enter: func(call string) error {
			if call == "Next" && away.Load() {
				return errors.New("the log cannot be read")
			}
			return nil
		}})
		a := startNode(t, log)
		synctest.Wait() // it has folded the beginning and waits for more
		away.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := gatewaytest.Register(ctx, a, gatewaytest.NewPerson("alice"))
		gatewaytest.WantError(t, err, codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE)
		away.Store(false)
		r, err := gatewaytest.Register(t.Context(), a, gatewaytest.NewPerson("alice"))
		if err != nil || r.GetRegistered() != 0 || r.GetSeq() != 3 {
			t.Errorf("again: got %v, %v, want it registered before", r, err)
		}
		if got := len(gatewaytest.Entries(t, log)); got != 3 {
			t.Errorf("the log ends at %d, want 3", got)
		}
	})
}

// TestClerkErrors: what the log says for good is told at once.
func TestClerkErrors(t *testing.T) {
	for name, tt := range map[string]struct {
		err    error
		code   codes.Code
		reason gatewayv1.Reason
	}{
		"full":               {eventlog.ErrFull, codes.ResourceExhausted, gatewayv1.Reason_REASON_LOG_FULL},
		"full, with details": {fmt.Errorf("%w: 10077", eventlog.ErrFull), codes.ResourceExhausted, gatewayv1.Reason_REASON_LOG_FULL},
		"replaced":           {eventlog.ErrReplaced, codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE},
		"something else":     {errors.New("no route to host"), codes.Unavailable, gatewayv1.Reason_REASON_LOG_UNAVAILABLE},
	} {
		t.Run(name, func(t *testing.T) {
			failures := 0
			log := gatewaytest.NewLog(t, eventlog.Faults{Enter: func(call string) error {
				if call == "Append" && failures == 0 {
					failures++
					return tt.err
				}
				return nil
			}})
			a := startNode(t, log)
			_, err := gatewaytest.Register(t.Context(), a, gatewaytest.NewPerson("alice"))
			gatewaytest.WantError(t, err, tt.code, tt.reason)
			if failures != 1 {
				t.Errorf("the log was asked %d times, want once", failures)
			}
			if _, err := gatewaytest.Register(t.Context(), a, gatewaytest.NewPerson("alice")); err != nil {
				t.Errorf("afterwards: got %v", err)
			}
		})
	}
}

// TestClerkDecides: a refusal is handed on as it is, and nothing is written.
func TestClerkDecides(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	a := startNode(t, log)
	refused := errors.New("refused")
	for range 2 { // the turn is given back
		seq, written, err := a.roster.Write(t.Context(), func(kv.Reader) ([]fact.Fact, error) { return nil, refused })
		if !errors.Is(err, refused) || written != 0 {
			t.Errorf("got %d, %d, %v, want the refusal", seq, written, err)
		}
	}
	if got := len(gatewaytest.Entries(t, log)); got != 2 {
		t.Errorf("the log ends at %d, want 2", got)
	}
}

// TestClerkTooLarge: where the server takes no batch so large, the clerk writes in parts, and the caller learns nothing
// of it.
func TestClerkTooLarge(t *testing.T) {
	inner := gatewaytest.NewLog(t, eventlog.Faults{})
	log := &gatewaytest.RefusingLog{Memory: inner, Refuses: func(b eventlog.Batch) bool { return len(b.Records) > 100 }}
	a := startNode(t, log)
	people := crowdOf(1000)
	r, err := gatewaytest.Register(t.Context(), a, people...)
	if err != nil || r.GetRegistered() != 1000 || r.GetSeq() != 1002 {
		t.Fatalf("got %v, %v, want 1000 pins registered, the last at sequence 1002", r, err)
	}
	if got := gatewaytest.Count[fact.PinRegistered](t, log); got != 1000 {
		t.Errorf("the log holds %d registrations, want 1000", got)
	}
	// Half of them are known to a second call: the others are written.
	r, err = gatewaytest.Register(t.Context(), a, append(people[500:], registerable(1000, 500)...)...)
	if err != nil || r.GetRegistered() != 500 || r.GetSeq() != 1502 {
		t.Errorf("got %v, %v, want 500 pins registered, the last at sequence 1502", r, err)
	}
}

func registerable(first, n int) (people []gatewaytest.Person) {
	for i := range n {
		people = append(people, gatewaytest.NewPerson(fmt.Sprint(first+i)))
	}
	return people
}

// TestClerkRefused: what the server takes in no size is told at once, and for good.
func TestClerkRefused(t *testing.T) {
	log := &gatewaytest.RefusingLog{Memory: gatewaytest.NewLog(t, eventlog.Faults{}), Refuses: func(eventlog.Batch) bool { return true }}
	a := startNode(t, log)
	for range 2 {
		_, err := gatewaytest.Register(t.Context(), a, crowdOf(100)...)
		gatewaytest.WantError(t, err, codes.FailedPrecondition, gatewayv1.Reason_REASON_LOG_UNAVAILABLE)
	}
	if n := len(log.Sizes); n > 20 {
		t.Errorf("the log was asked %d times: %v", n, log.Sizes)
	}
}

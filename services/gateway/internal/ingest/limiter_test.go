package ingest

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/recent"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestLimiter: a pin may come with its burst at once, and from then on at its rate; others are not held up by it.
func TestLimiter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimiter(2, 5)
		allowed := func(pin fact.PinID, asked int) int {
			n := 0
			for range asked {
				if l.allow(pin) {
					n++
				}
			}
			return n
		}
		greedy, modest := fact.PinID{1}, fact.PinID{2}
		for _, step := range []struct {
			after time.Duration
			pin   fact.PinID
			asked int
			want  int
		}{
			{0, greedy, 10, 5},
			{0, greedy, 10, 0},
			{0, modest, 3, 3},
			{499 * time.Millisecond, greedy, 10, 0},
			{time.Millisecond, greedy, 10, 1},
			{2 * time.Second, greedy, 10, 4},
			{time.Hour, greedy, 10, 5},
			{0, modest, 10, 5},
		} {
			<-time.After(step.after)
			if got := allowed(step.pin, step.asked); got != step.want {
				t.Errorf("after %v more, pin %v: %d of %d allowed, want %d", step.after, step.pin, got, step.asked, step.want)
			}
		}
		// A pin that was forgotten behind many others has its whole burst again.
		l.pins = recent.New[fact.PinID, *rate.Limiter](1)
		for i := range 3 {
			if got := allowed(greedy, 10); got != 5 {
				t.Errorf("round %d: %d allowed, want the whole burst", i, got)
			}
			l.allow(fact.PinID{3})
			l.allow(fact.PinID{4})
			l.allow(fact.PinID{5})
		}
	})
}

// forge returns the statement with a signature that its pin did not make.
func forge(s client.Signed, i int) client.Signed {
	s.Signature[i%32]++
	return s
}

// junk returns that many statements in the name of a pin, none of which it signed.
func junk(t *testing.T, by, peer gatewaytest.Person, n int) []client.Signed {
	t.Helper()
	list := gatewaytest.Halves(t, by, peer, n)
	for i, s := range list {
		list[i] = forge(s, i)
	}
	return list
}

// TestForgedFlood: who floods the gateway with bad signatures in the name of a pin is listened to up to the allowance of
// its session, and no signature is looked at after that. The owner of the pin delivers all that its pin may meanwhile, and so
// do others.
func TestForgedFlood(t *testing.T) { synctest.Test(t, testForgedFlood) }

func testForgedFlood(t *testing.T) {
	const burst, allowed, uploads = 40, 1000, 8
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) { c.Rate, c.Burst = 0, burst })
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	mine := gatewaytest.Halves(t, alice, bob, burst)

	var flood sync.WaitGroup
	looked := make([]int, uploads)
	for i := range uploads {
		upload := junk(t, alice, bob, 2*allowed/uploads)
		flood.Go(func() {
			r, err := gatewaytest.Deliver(t.Context(), a, bob, upload...)
			if err != nil {
				t.Error(err)
				return
			}
			for _, answer := range r.GetAnswers() {
				switch {
				case answer.GetReason() == gatewayv1.Reason_REASON_BAD_SIGNATURE && !answer.GetRetry():
					looked[i]++
				case answer.GetReason() == gatewayv1.Reason_REASON_RATE_LIMITED && answer.GetRetry():
				default:
					t.Errorf("junk was answered with %v", answer)
				}
			}
		})
	}
	r, err := gatewaytest.Deliver(t.Context(), a, alice, mine[:burst/2]...)
	gatewaytest.WantAllAccepted(t, "the owner, while the flood comes", r, err)
	flood.Wait()
	r, err = gatewaytest.Deliver(t.Context(), a, alice, mine[burst/2:]...)
	gatewaytest.WantAllAccepted(t, "the owner, after it", r, err)

	total := 0
	for _, n := range looked {
		total += n
	}
	// Uploads are looked at beside each other: what is under way when the allowance ends is finished.
	if total < allowed || total >= allowed+uploads {
		t.Errorf("%d signatures of the flood were checked, want %d and no more than were under way then, of %d uploads", total, allowed, uploads)
	}
	// Who attacked is to come later; others carry his half meanwhile.
	r, err = gatewaytest.Deliver(t.Context(), a, bob, gatewaytest.Halves(t, bob, alice, 1)...)
	if got := gatewaytest.Summary(t, r, err); got != "RATE_LIMITED?" {
		t.Errorf("a good statement by the attacker: got %s", got)
	}
	r, err = gatewaytest.Deliver(t.Context(), a, alice, gatewaytest.Halves(t, bob, alice, 3)...)
	gatewaytest.WantAllAccepted(t, "another session", r, err)
}

// TestAllowanceIsGivenBack: a pin's allowance is whole again after answers that the log took nothing, whatever the log did
// with the statements, and each fault of it.
func TestAllowanceIsGivenBack(t *testing.T) {
	for name, fault := range map[string]eventlog.Fault{
		"lost": eventlog.Lost, "not stored": eventlog.NotStored, "torn": eventlog.Torn, "late": eventlog.Late, "stored all the same": eventlog.Unanswered,
	} {
		t.Run(name, func(t *testing.T) {
			faults := make(chan eventlog.Fault, 3)
			log := gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
				select {
				case f := <-faults:
					return f
				default:
					return eventlog.NoFault
				}
			}})
			a := startHandler(t, log, func(c *Options) { c.Rate, c.Burst = 0, 1 })
			alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
			addPeople(t, a, alice, bob)
			h := gatewaytest.Halves(t, alice, bob, 2)
			for range cap(faults) {
				faults <- fault
				r, err := gatewaytest.Deliver(t.Context(), a, alice, h[0])
				if got := gatewaytest.Summary(t, r, err); got != "LOG_UNAVAILABLE?" {
					t.Fatalf("got %s, want LOG_UNAVAILABLE", got)
				}
			}
			r, err := gatewaytest.Deliver(t.Context(), a, alice, h[0])
			gatewaytest.WantAllAccepted(t, "once the log takes it", r, err)
			r, err = gatewaytest.Deliver(t.Context(), a, alice, h[1])
			if got := gatewaytest.Summary(t, r, err); got != "RATE_LIMITED?" {
				t.Errorf("the next one: got %s, want RATE_LIMITED: the pin may have one", got)
			}
		})
	}
}

// TestRepeatTakesNothing: of one statement that two phones bring at the same time, only the first takes of its pin's
// allowance.
func TestRepeatTakesNothing(t *testing.T) {
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) { c.Rate, c.Burst = 0, 2 })
	key, f := gatewaytest.UnsignedHalf(1)
	other, g := gatewaytest.UnsignedHalf(2)
	for _, step := range []struct {
		key [32]byte
		f   fact.Fact
	}{{key, f}, {key, f}, {key, f}, {other, g}} {
		if _, refusal := a.submit(step.key, step.f, commit.Budget{Limit: 2}, ""); refusal != nil {
			t.Errorf("got %v", refusal)
		}
	}
}

package ingest

import (
	"context"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/limits"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/gatewaytest"
)

// startHandler returns a Handler whose fold and committer run until the test ends.
func startHandler(t testing.TB, log eventlog.Log, change ...func(*Options)) *Handler {
	t.Helper()
	runner := gatewaytest.StartFold(t, log, gateway.Core{})
	o := Options{
		App: &core.App{
			Epoch: 1, Now: gatewaytest.Now, Runner: runner, Barrier: commit.NewBarrier(log, runner, fact.Roster),
			Committer: commit.NewCommitter(log, gatewaytest.Logger), Callers: &auth.Callers{Calls: limits.NewCalls()},
		},
		Tolerance: 10 * time.Minute, Rate: 20, Burst: 2000,
	}
	for _, f := range change {
		f(&o)
	}
	h := New(o)
	gatewaytest.Go(t, o.Committer.Run)
	return h
}

// addPeople writes a registration and a pairing for each person, and waits until they are folded.
func addPeople(t testing.TB, h *Handler, people ...gatewaytest.Person) {
	t.Helper()
	var facts []fact.Fact
	for _, one := range people {
		p := gatewaytest.Pairing(one.Wearer, one.Pin)
		facts = append(facts, fact.PinRegistered{Key: one.Pin.Key()},
			fact.PinPaired{Wearer: one.Wearer, Proof: p.Proof, Signature: p.Signature, Random: p.Random})
	}
	seq, err := h.Runner.Log.Append(t.Context(), gatewaytest.Batch(facts))
	if err == nil {
		err = h.Runner.Wait(t.Context(), seq)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestDeliverIsOneBatch: what a phone brings at once goes into the log at once, if nothing else is on its way there: one fsync
// serves it all, and not one its first statement and another the rest.
func TestDeliverIsOneBatch(t *testing.T) {
	var batches []int
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{Append: func(b eventlog.Batch) eventlog.Fault {
		if b.Records[0].Fact.Family() == fact.Tap {
			batches = append(batches, len(b.Records))
		}
		return eventlog.NoFault
	}}))
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	r, err := gatewaytest.Deliver(t.Context(), a, alice, gatewaytest.Halves(t, alice, bob, MaxUpload)...)
	gatewaytest.WantAllAccepted(t, "an upload", r, err)
	if !slices.Equal(batches, []int{MaxUpload}) {
		t.Errorf("an upload of %d halves came in batches of %v", MaxUpload, batches)
	}
}

// TestDeliverRate: a pin that comes with more than its burst is told to deliver the rest later; a repeat costs it
// nothing, and other pins are not held up.
func TestDeliverRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) { c.Rate, c.Burst = 1, 3 })
		alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
		addPeople(t, a, alice, bob) // up to sequence 6
		mine, his := gatewaytest.Halves(t, alice, bob, 5), gatewaytest.Halves(t, bob, alice, 1)
		for _, step := range []struct {
			after   time.Duration
			carrier gatewaytest.Person
			upload  []client.Signed
			want    string
		}{
			{0, alice, mine, "7 8 9 RATE_LIMITED? RATE_LIMITED?"},
			{0, alice, mine, "7* 8* 9* RATE_LIMITED? RATE_LIMITED?"},
			{0, bob, mine, "7* 8* 9* RATE_LIMITED? RATE_LIMITED?"}, // it is the pin's rate, not the phone's
			{0, alice, append(mine[:3:3], his...), "7* 8* 9* 10"},
			{time.Second, bob, mine, "7* 8* 9* 11 RATE_LIMITED?"},
			{time.Second, bob, mine, "7* 8* 9* 11* 12"},
			{0, bob, append(mine, his...), "7* 8* 9* 11* 12* 10*"},
		} {
			<-time.After(step.after)
			r, err := gatewaytest.Deliver(t.Context(), a, step.carrier, step.upload...)
			if got := gatewaytest.Summary(t, r, err); got != step.want {
				t.Errorf("got %s, want %s", got, step.want)
			}
		}
	})
}

// TestDeliverRefusedIsFree: what is not admitted is not counted against the pin, which may not even have sent it.
func TestDeliverRefusedIsFree(t *testing.T) {
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) { c.Rate, c.Burst = 0, 1 })
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	good := gatewaytest.Halves(t, alice, bob, 1)[0]
	forged := good
	forged.Signature[5]++
	r, err := gatewaytest.Deliver(t.Context(), a, bob, append(slices.Repeat([]client.Signed{forged}, 10), good)...)
	if got, want := gatewaytest.Summary(t, r, err), strings.Repeat("BAD_SIGNATURE ", 10)+"7"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestDeliverOutageIsFree: what the log did not take is not counted against the pin, whatever kept it out, so that it is
// taken once the log takes statements again; and nobody gains by it.
func TestDeliverOutageIsFree(t *testing.T) {
	var outage atomic.Bool
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
		if outage.Load() {
			return eventlog.NotStored
		}
		return eventlog.NoFault
	}}), func(c *Options) { c.Rate, c.Burst = 0, 2 })
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	h := gatewaytest.Halves(t, alice, bob, 3)
	for i, step := range []struct {
		outage bool
		upload int
		want   string
	}{
		{true, 2, "LOG_UNAVAILABLE? LOG_UNAVAILABLE?"},
		{true, 2, "LOG_UNAVAILABLE? LOG_UNAVAILABLE?"},
		{true, 2, "LOG_UNAVAILABLE? LOG_UNAVAILABLE?"},
		{false, 3, "7 8 RATE_LIMITED?"},
		{true, 3, "7* 8* RATE_LIMITED?"},
	} {
		outage.Store(step.outage)
		r, err := gatewaytest.Deliver(t.Context(), a, alice, h[:step.upload]...)
		if got := gatewaytest.Summary(t, r, err); got != step.want {
			t.Errorf("time %d: got %s, want %s", i, got, step.want)
		}
	}
}

// TestDeliverAgain delivers one statement by two phones to a log that fails.
func TestDeliverAgain(t *testing.T) {
	faults := make(chan eventlog.Fault, 2)
	log := gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
		select {
		case f := <-faults:
			return f
		default:
			return eventlog.NoFault
		}
	}})
	a := startHandler(t, log)
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	faults <- eventlog.Unanswered
	faults <- eventlog.Lost
	half := gatewaytest.Halves(t, alice, bob, 1)[0]
	for i, step := range []struct {
		carrier gatewaytest.Person
		want    string
	}{
		{alice, "LOG_UNAVAILABLE?"}, // stored at 7, and nobody knows
		{alice, "LOG_UNAVAILABLE?"}, // not stored
		{bob, "8"},
		{alice, "8*"},
		{bob, "8*"},
	} {
		r, err := gatewaytest.Deliver(t.Context(), a, step.carrier, half)
		if got := gatewaytest.Summary(t, r, err); got != step.want {
			t.Errorf("time %d: got %s, want %s", i, got, step.want)
		}
	}
	list := gatewaytest.Entries(t, log)
	if len(list) != 8 {
		t.Fatalf("the log ends at %d, want 8", len(list))
	}
	for seq, want := range map[int]gatewaytest.Person{7: alice, 8: bob} { // it knows who carried what
		if got := list[seq-1].Fact.(fact.HalfReported).Carrier; got != want.Pin.ID() {
			t.Errorf("sequence %d: carried by %v, want %v", seq, got, want.Pin.ID())
		}
	}
}

// TestDeliverFull: a log without room is told as such for each statement.
func TestDeliverFull(t *testing.T) {
	var fail atomic.Bool
	log := gatewaytest.NewLog(t, eventlog.Faults{Enter: func(call string) error {
		if fail.Load() && call == "Append" {
			return eventlog.ErrFull
		}
		return nil
	}})
	a := startHandler(t, log)
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	fail.Store(true)
	h := gatewaytest.Halves(t, alice, bob, 2)
	r, err := gatewaytest.Deliver(t.Context(), a, alice, h...)
	if got, want := gatewaytest.Summary(t, r, err), "LOG_FULL? LOG_FULL?"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestDeliverSize: 500 statements are one upload, 501 are too many, and none is fine.
func TestDeliverSize(t *testing.T) {
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	h := gatewaytest.Halves(t, alice, bob, 1)
	r, err := gatewaytest.Deliver(t.Context(), a, alice, slices.Repeat(h, MaxUpload)...)
	if got, want := gatewaytest.Summary(t, r, err), "7"+strings.Repeat(" 7*", MaxUpload-1); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	_, err = gatewaytest.Deliver(t.Context(), a, alice, slices.Repeat(h, MaxUpload+1)...)
	gatewaytest.WantError(t, err, codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE)
	r, err = gatewaytest.Deliver(t.Context(), a, alice)
	if got := gatewaytest.Summary(t, r, err); got != "" || r.GetSeq() != 0 {
		t.Errorf("nothing: got %q and sequence %d", got, r.GetSeq())
	}
}

// TestDeliverCut: a phone that gives up gets no answer, but what it delivered is on its way.
func TestDeliverCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hold := make(chan struct{})
		var blocked atomic.Bool
		log := gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
			if blocked.Load() {
				<-hold
			}
			return eventlog.NoFault
		}})
		a := startHandler(t, log)
		alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
		addPeople(t, a, alice, bob)
		blocked.Store(true)
		h := gatewaytest.Halves(t, alice, bob, 1)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := gatewaytest.Deliver(ctx, a, alice, h...); err == nil {
			t.Error("got an answer, want none before the log's")
		} else {
			gatewaytest.WantError(t, err, codes.DeadlineExceeded, gatewayv1.Reason_REASON_UNSPECIFIED)
		}
		close(hold)
		r, err := gatewaytest.Deliver(t.Context(), a, alice, h...)
		if got := gatewaytest.Summary(t, r, err); got != "7*" {
			t.Errorf("got %s, want 7*", got)
		}
	})
}

// TestDeliverTolerance: how far ahead a pin's clock may be is a setting, and the clock is the gateway's own. The steps of a
// pin that is ahead are refused; its halves are taken, and the answers tell by how much it is ahead, again too.
func TestDeliverTolerance(t *testing.T) {
	now := fact.UnixMilli(1_626_998_400_000)
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) {
		c.Tolerance, c.Now = time.Minute, func() fact.UnixMilli { return now }
	})
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	at := func(at fact.UnixMilli) client.Signed {
		return alice.Pin.SignRaw(statement.AppendHalf(nil, fact.Half{Pin: alice.Pin.ID(), Peer: bob.Pin.ID(), Time: at, Link: fact.LinkWire}))
	}
	steps := alice.Pin.Count(1_807_776+1, []uint16{1})
	statements := []client.Signed{at(now), at(now.Add(time.Minute)), at(now.Add(time.Minute) + 1), steps}
	for _, step := range []struct {
		passes time.Duration
		want   string
		ahead  []int64
		retry  int64
	}{
		{0, "7 8 9 FROM_FUTURE?", []int64{0, 0, 60_001, 0}, 2 * 15 * 60_000},
		{0, "7* 8* 9* FROM_FUTURE?", []int64{0, 0, 60_001, 0}, 2 * 15 * 60_000},
		{time.Millisecond, "7* 8* 9* FROM_FUTURE?", []int64{0, 0, 0, 0}, 2*15*60_000 - 1},
		{14*time.Minute - time.Millisecond, "7* 8* 9* 10", []int64{0, 0, 0, 0}, 0},
	} {
		now = now.Add(step.passes)
		r, err := gatewaytest.Deliver(t.Context(), a, alice, statements...)
		if got := gatewaytest.Summary(t, r, err); got != step.want {
			t.Errorf("got %s, want %s", got, step.want)
		}
		for i, answer := range r.GetAnswers() {
			if got := answer.GetClockAheadMs(); got != step.ahead[i] {
				t.Errorf("answer %d: the clock is ahead by %d ms, want %d", i, got, step.ahead[i])
			}
		}
		if got := r.GetTimeMs(); got != int64(now) {
			t.Errorf("the gateway tells the time %d, want %d", got, now)
		}
		if got := r.GetAnswers()[3].GetRetryForMs(); got != step.retry {
			t.Errorf("the steps are to be tried for %d ms, want %d", got, step.retry)
		}
	}
}

// TestLargeUpload: an upload that is checked on several cores comes into the log in its order, without what is forged, wherever that
// stands, and with what it holds twice once.
func TestLargeUpload(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	const size, repeated = 4 * worthACore, 1
	a := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{}), func(c *Options) { c.Burst = 3 * size })
	alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
	addPeople(t, a, alice, bob)
	for _, forged := range []int{0, size / 2, size - 1} {
		upload := gatewaytest.Halves(t, alice, bob, size)
		upload[forged] = forge(upload[forged], forged)
		r, err := gatewaytest.Deliver(t.Context(), a, alice, append(upload, upload[repeated])...)
		if err != nil {
			t.Fatal(err)
		}
		var last uint64
		for i, answer := range r.GetAnswers() {
			right := answer.GetStatus() == gatewayv1.Status_STATUS_ACCEPTED && answer.GetSeq() > last
			switch i {
			case forged:
				right = answer.GetReason() == gatewayv1.Reason_REASON_BAD_SIGNATURE
			case size:
				right = answer.GetStatus() == gatewayv1.Status_STATUS_ALREADY_ACCEPTED && answer.GetSeq() == r.GetAnswers()[repeated].GetSeq()
			}
			if !right {
				t.Errorf("statement %d is forged: of %d got %v", forged, i, answer)
			}
			last = max(last, answer.GetSeq())
		}
	}
}

// Package ingest accepts the signed statements that phones upload, and writes them to the log. It is the gateway's main write
// path.
package ingest

import (
	"context"
	"crypto/sha256"
	"errors"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/trace"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// MaxUpload is the largest number of statements in one Deliver.
const MaxUpload = 500

// Options holds the dependencies of a Handler.
type Options struct {
	*core.App
	Tolerance time.Duration // how far a pin's clock may be ahead of the gateway's
	Rate      float64       // sustained statements per second for each pin
	Burst     int           // statements that one pin may send at once
}

// Handler implements the Deliver call of GatewayService.
type Handler struct {
	Options
	limiter    *limiter
	daily      int                    // statements for each account. It grows with Burst, so that an operator can raise it.
	admissions *prometheus.CounterVec // answers to statements, by outcome
}

// New returns a Handler.
func New(o Options) *Handler {
	daily := max(commit.DailyStatements, 5*min(o.Burst, math.MaxInt/5))
	return &Handler{Options: o, limiter: newLimiter(o.Rate, o.Burst), daily: daily, admissions: newAdmissions()}
}

// Deliver implements GatewayService. It verifies a large upload in parallel (admitAhead), then checks each statement in order and
// queues it for the log (admit), and then waits for each result (answer).
func (h *Handler) Deliver(ctx context.Context, req *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	statements := req.GetStatements()
	if len(statements) > MaxUpload { // a simulation calls this method without a server
		return nil, serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
			"statements: %d: exceeds the limit of %d per upload", len(statements), MaxUpload)
	}
	carrier := gate.CallerOf(ctx).Token.Pin
	d := &delivery{
		admission: gateway.Admission{Now: h.Now(), Tolerance: h.Tolerance, Caller: h.Callers.Tries(ctx)},
		carrier:   carrier, statements: statements, ahead: make([]fact.Fact, len(statements)),
		trace: trace.Of(ctx), pending: make([]*commit.Pending, len(statements)), refusals: make([]*gatewayv1.Answer, len(statements)),
	}
	if h.Vault != nil && restrictionstore.Any(h.Vault) {
		d.admission.Suspensions = restrictionstore.Suspensions{Vault: h.Vault}
	}
	h.Committer.Quota.Refresh()
	h.admitAhead(d)
	if err := permit.Check(ctx); err != nil {
		return nil, err
	}
	if err := h.admit(ctx, d); err != nil {
		return nil, err
	}
	b := gatewayv1.DeliverResponse_builder{Epoch: h.Epoch}
	for i := range statements {
		answer, err := d.answer(ctx, i)
		if err != nil {
			return nil, status.FromContextError(err).Err()
		}
		h.admissions.WithLabelValues(outcome(answer)).Inc()
		b.Answers = append(b.Answers, answer)
		b.Seq = max(b.Seq, answer.GetSeq())
	}
	b.TimeMs = int64(h.Now())
	return b.Build(), nil
}

// delivery is one upload. Each statement gets either a pending write or a refusal.
type delivery struct {
	admission  gateway.Admission
	carrier    fact.PinID
	trace      string // to which span it belongs; "" = to none
	statements []*gatewayv1.SignedStatement
	ahead      []fact.Fact // what admitAhead has let in; nil = not that one
	pending    []*commit.Pending
	refusals   []*gatewayv1.Answer
}

// worthACore is how many statements are checked on another core rather than waited for: to wake one takes as long as a signature or two.
const worthACore = 8

// admitAhead checks the statements of a large upload on all cores, and notes those that it lets in. It refuses nothing, and ends at the
// first bad signature: the rest is judged in its order, so that answers and allowances are what they are without it.
func (h *Handler) admitAhead(d *delivery) {
	cores := min(runtime.GOMAXPROCS(0), len(d.statements)/worthACore)
	if cores < 2 || !d.admission.Caller.Allowed() {
		return
	}
	admission := d.admission
	admission.Caller = new(untilForged)
	var next atomic.Int64
	check := func(r view.Reader) {
		for i := next.Add(1) - 1; i < int64(len(d.statements)) && admission.Caller.Allowed(); i = next.Add(1) - 1 {
			if s := d.statements[i]; h.Committer.Find(sha256.Sum256(s.GetStatement())) == nil {
				d.ahead[i], _ = admission.Admit(r, d.carrier, s.GetStatement(), s.GetSignature())
			}
		}
	}
	var all sync.WaitGroup
	for range cores {
		all.Go(func() {
			// What fails here, by a panic too, does so again in the call's own goroutine, where it is answered and logged.
			defer func() { _ = recover() }()
			_ = h.Runner.Query(func(_ fact.Seq, r view.Reader) error { check(r); return nil })
		})
	}
	all.Wait()
}

// untilForged is a gateway.Caller who is allowed no bad signature.
type untilForged struct{ forged atomic.Bool }

func (c *untilForged) Allowed() bool { return !c.forged.Load() }

func (c *untilForged) Failed() { c.forged.Store(true) }

// admit checks the statements and hands those that it lets in to the committer. Where one names what is not in the
// roster, it is checked again by a roster that has folded what the log held meanwhile.
func (h *Handler) admit(ctx context.Context, d *delivery) error {
	absent, err := h.admitKnown(d, false)
	if !absent {
		return err
	}
	// If the log cannot be asked, what may be known is not called unknown.
	if lookErr := h.Barrier.CatchUp(ctx); lookErr != nil {
		if err != nil { // of the carrier
			return rpcerr.Unavailable(lookErr)
		}
		for i := range d.statements {
			if d.pending[i] == nil && d.refusals[i] == nil {
				d.refusals[i] = commit.Refused(gatewayv1.Reason_REASON_LOG_UNAVAILABLE, true, lookErr.Error())
			}
		}
		return nil
	}
	_, err = h.admitKnown(d, true)
	return err
}

// admitKnown checks the statements that are neither pending nor refused yet. Unless final is set, it skips those that name a pin
// missing from the roster, and reports that as absent. A repeat of a stored or in-flight statement is not checked again, because
// the Games may have closed since it was accepted.
func (h *Handler) admitKnown(d *delivery, final bool) (absent bool, err error) {
	defer h.Committer.Flush()
	err = h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		carrier, known := roster.PinByID(r, d.carrier)
		if !known {
			absent = true
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_UNKNOWN_PIN, "pin %v of the delivering session: not registered", d.carrier)
		}
		for i, s := range d.statements {
			if d.pending[i] != nil || d.refusals[i] != nil {
				continue
			}
			key := sha256.Sum256(s.GetStatement())
			if d.pending[i] = h.Committer.Find(key); d.pending[i] != nil {
				continue
			}
			f, err := d.admit(r, i)
			switch {
			case err == nil:
				d.pending[i], d.refusals[i] = h.submit(key, f, h.budgetOf(r, f, carrier.Wearer), d.trace)
			case !final && commit.NotInRoster(err):
				absent = true
			default:
				d.refusals[i] = refusalAnswer(err)
			}
		}
		return nil
	})
	return absent, err
}

// admit checks the i-th statement, unless it was let in ahead.
func (d *delivery) admit(r kv.Reader, i int) (fact.Fact, error) {
	if f := d.ahead[i]; f != nil {
		return f, nil
	}
	return d.admission.Admit(r, d.carrier, d.statements[i].GetStatement(), d.statements[i].GetSignature())
}

func refusalAnswer(err error) *gatewayv1.Answer {
	var r *gateway.Refusal
	if !errors.As(err, &r) {
		return commit.Refused(gatewayv1.Reason_REASON_MALFORMED, false, err.Error())
	}
	answer := commit.Refused(gatewayv1.Reason(r.Reason), r.Retry(), r.Detail)
	answer.SetRetryForMs(r.RetryFor.Milliseconds())
	return answer
}

// budgetOf returns the signer's daily budget for a statement. Deliveries by other accounts count separately, so that nobody can use up
// the signer's own budget by replaying old statements.
func (h *Handler) budgetOf(r kv.Reader, f fact.Fact, carrier fact.WearerID) commit.Budget {
	author, _ := roster.PinByID(r, authorOf(f))
	budget := commit.Budget{Wearer: author.Wearer, Kind: "statements", Limit: h.daily}
	if author.Wearer != carrier {
		budget.Kind = "relayed statements"
	}
	return budget
}

// submit queues an accepted statement, unless its pin or its account is over a limit. The caller flushes the committer. A statement
// does not count if another phone has just delivered it, or if the log does not store it.
func (h *Handler) submit(key [32]byte, f fact.Fact, budget commit.Budget, of string) (*commit.Pending, *gatewayv1.Answer) {
	pin := authorOf(f)
	refund, ok := h.Committer.Quota.Take(budget)
	if !ok {
		return nil, commit.Refused(gatewayv1.Reason_REASON_RATE_LIMITED, true, budget.Explain())
	}
	if !h.limiter.allow(pin) {
		refund()
		return nil, commit.Refused(gatewayv1.Reason_REASON_RATE_LIMITED, true,
			"pin "+pin.String()+": statement rate limit exceeded: deliver the rest later")
	}
	giveBack := func() {
		refund()
		h.limiter.giveBack(pin)
	}
	t := h.Committer.Enqueue(key, f, of, giveBack)
	if t.Repeat {
		giveBack()
	}
	return t, nil
}

// authorOf returns the pin that signed the statement.
func authorOf(f fact.Fact) fact.PinID {
	switch f := f.(type) {
	case fact.HalfReported:
		return f.Half.Pin
	case fact.StepsReported:
		return f.Report.Pin
	}
	return fact.PinID{}
}

// answer waits until it is known what became of the i-th statement. It returns an error only when the context ends first.
func (d *delivery) answer(ctx context.Context, i int) (*gatewayv1.Answer, error) {
	if d.pending[i] == nil {
		return d.refusals[i], nil
	}
	answer, err := d.pending[i].Wait(ctx)
	if err == nil && answer.GetStatus() != gatewayv1.Status_STATUS_REFUSED {
		answer.SetClockAheadMs(d.admission.ClockAhead(d.statements[i].GetStatement()).Milliseconds())
	}
	return answer, err
}

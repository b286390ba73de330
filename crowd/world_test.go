package crowd

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/client/clienttest"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/serve/gate"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

var seedFlag = flag.Uint64("seed", testseed.Default(), "seed of the random faults")

// newRand returns a source of random faults, and says how to have the same again.
func newRand(t testing.TB) *rand.Rand {
	t.Helper()
	seed := *seedFlag
	t.Logf("seed %d; again: go test -run %s ./crowd -seed %d", seed, t.Name(), seed)
	return rand.New(rand.NewPCG(seed, 0))
}

// fakeGateway is a gateway without a log behind it: it remembers what it accepted.
type fakeGateway struct {
	*clienttest.Gateway

	// refuse, if not nil, returns the answer that refuses the statement, or nil.
	refuse func(raw string) *gatewayv1.Answer

	accepted     map[string]uint64   // statement -> sequence
	carriers     map[string][]string // statement -> the pins that delivered it, each time
	uploads      []int               // sizes
	registered   []int               // sizes of requests
	minSeqs      []uint64            // of reads
	stepsAwaited bool                // what follows from the steps was waited for
	outcomes     tapv1.GetOutcomesResponse_builder
	totals       rewardsv1.GetTotalsResponse_builder
}

func newFakeGateway() *fakeGateway {
	return &fakeGateway{Gateway: clienttest.New(), accepted: map[string]uint64{}, carriers: map[string][]string{}}
}

func (g *fakeGateway) RegisterPins(ctx context.Context, req *gatewayv1.RegisterPinsRequest) (*gatewayv1.RegisterPinsResponse, error) {
	g.registered = append(g.registered, len(req.GetPins()))
	return g.Gateway.RegisterPins(ctx, req)
}

func (g *fakeGateway) Deliver(ctx context.Context, req *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	g.uploads = append(g.uploads, len(req.GetStatements()))
	b := gatewayv1.DeliverResponse_builder{Epoch: g.Epoch}
	for _, s := range req.GetStatements() {
		b.Answers = append(b.Answers, g.answer(gate.CallerOf(ctx).Token.Pin.String(), s))
	}
	return b.Build(), nil
}

func (g *fakeGateway) answer(carrier string, s *gatewayv1.SignedStatement) *gatewayv1.Answer {
	raw := string(s.GetStatement())
	g.carriers[raw] = append(g.carriers[raw], carrier)
	if seq, known := g.accepted[raw]; known {
		return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_ALREADY_ACCEPTED, Seq: seq}.Build()
	}
	if g.refuse != nil {
		if a := g.refuse(raw); a != nil {
			return a
		}
	}
	_, notHalf := statement.ParseHalf(s.GetStatement())
	_, notSteps := statement.ParseStepReport(s.GetStatement())
	if notHalf != nil && notSteps != nil {
		return refusedFor(gatewayv1.Reason_REASON_MALFORMED, false)
	}
	// The author's id stands at the same place in both.
	key, registered := g.Keys[fact.PinID(s.GetStatement()[4:12])]
	if registered && !statement.Verify(key, s.GetStatement(), fact.Signature(s.GetSignature())) {
		return refusedFor(gatewayv1.Reason_REASON_BAD_SIGNATURE, false)
	}
	g.accepted[raw] = uint64(len(g.accepted) + 1)
	return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_ACCEPTED, Seq: g.accepted[raw]}.Build()
}

func refusedFor(r gatewayv1.Reason, retry bool) *gatewayv1.Answer {
	return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_REFUSED, Reason: r, Retry: retry}.Build()
}

func (g *fakeGateway) GetOutcomes(_ context.Context, req *tapv1.GetOutcomesRequest) (*tapv1.GetOutcomesResponse, error) {
	g.minSeqs = append(g.minSeqs, req.GetMinSeq())
	return g.outcomes.Build(), nil
}

func (g *fakeGateway) GetTotals(_ context.Context, req *rewardsv1.GetTotalsRequest) (*rewardsv1.GetTotalsResponse, error) {
	g.minSeqs = append(g.minSeqs, req.GetMinSeq())
	return g.totals.Build(), nil
}

func (g *fakeGateway) ListStepsLeaderboard(_ context.Context, req *stepsv1.ListLeaderboardRequest) (*stepsv1.ListLeaderboardResponse, error) {
	g.minSeqs = append(g.minSeqs, req.GetMinSeq())
	g.stepsAwaited = true
	return &stepsv1.ListLeaderboardResponse{}, nil
}

// newPhone returns the phone of somebody whom the gateway has let in. What is to go wrong does so after that.
func newPhone(t *testing.T, s clienttest.Server, g *fakeGateway, times int) *phone {
	t.Helper()
	fault := g.Fault
	g.Fault = nil
	p := &phone{app: client.NewApp(), pin: client.RestorePin([32]byte{1}, 0), times: times}
	if err := p.enter(t.Context(), client.New(clienttest.Serve(t, s))); err != nil {
		t.Fatal(err)
	}
	g.Change(func() { g.Fault = fault })
	return p
}

func away(why string) error { return status.Error(codes.Unavailable, why) }

// failing returns the errors one by one, and then none.
func failing(errs ...error) func(string, bool) error {
	return func(_ string, after bool) error {
		if after || len(errs) == 0 {
			return nil
		}
		err := errs[0]
		errs = errs[1:]
		return err
	}
}

// counted are the outcomes of a log, as a test of the summary has them.
var counted = tapv1.GetOutcomesResponse_builder{
	Halves: 100, Duplicate: 7, Friendships: 30, Expired: 5, Matched: 1000,
	Refused: []*tapv1.RefusedCount{
		tapv1.RefusedCount_builder{Refusal: logv1.Refusal_REFUSAL_BLOCKED, Halves: 3}.Build(),
		tapv1.RefusedCount_builder{Refusal: logv1.Refusal_REFUSAL_EXPIRED, Halves: 5}.Build(),
		tapv1.RefusedCount_builder{Refusal: logv1.Refusal_REFUSAL_CLOSED, Halves: 4}.Build(),
	},
}

// sortedKeys returns the keys of a map in ascending order.
func sortedKeys[V any](m map[string]V) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.Sort(keys)
	return keys
}

// numbered returns statements that a pin signed: halves, with a number that can be read.
func numbered(t testing.TB, n int) []client.Signed {
	t.Helper()
	a, b := client.NewPin(), client.NewPin()
	list := make([]client.Signed, n)
	for i := range list {
		var err error
		if list[i], _, err = client.Tap(a.Approach(), b.Approach(), Midnight, Midnight); err != nil {
			t.Fatal(err)
		}
	}
	return list
}

func milliseconds(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func describe(a *gatewayv1.Answer) string {
	return fmt.Sprint(a.GetStatus(), " ", a.GetReason(), " ", a.GetSeq())
}

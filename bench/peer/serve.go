package peer

import (
	"context"
	"errors"
	"runtime"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// Serve returns a gRPC server that implements the Deliver and GetFace calls of pinfold.gateway.v1.GatewayService on top of store. The
// caller must start the server on a listener.
//
// Deliver accepts only halves, and checks their format and signatures as Pinfold's gateway does. Neither call requires a session. GetFace
// reflects a half as soon as Deliver has accepted it, so clients need no sequences, and every sequence in a response is 0.
func Serve(store Store, people []Person) *grpc.Server {
	s := &service{store: store, added: &adder{add: store.Add}, keys: make(map[fact.PinID]fact.PublicKey, len(people))}
	for _, p := range people {
		s.keys[p.Key.PinID()] = p.Key
	}
	server := grpc.NewServer()
	gatewayv1.RegisterGatewayServiceServer(server, s)
	return server
}

type service struct {
	gatewayv1.UnimplementedGatewayServiceServer
	store Store
	added *adder
	keys  map[fact.PinID]fact.PublicKey
}

// maxUpload is how many statements one upload may hold, as at Pinfold's gateway.
const maxUpload = 500

// accepted is the answer to all that was taken.
var accepted = gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_ACCEPTED}.Build()

// Deliver implements GatewayService.
func (s *service) Deliver(ctx context.Context, req *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	statements := req.GetStatements()
	if len(statements) > maxUpload {
		return nil, status.Errorf(codes.InvalidArgument, "statements: %d: exceeds the limit of %d per upload", len(statements), maxUpload)
	}
	halves, answers := make([]fact.Half, len(statements)), make([]*gatewayv1.Answer, len(statements))
	onAllCores(len(statements), func(i int) { halves[i], answers[i] = s.admit(statements[i]) })
	good := halves[:0]
	for i, half := range halves {
		if answers[i] == accepted {
			good = append(good, half)
		}
	}
	if err := s.added.wait(ctx, good); err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return gatewayv1.DeliverResponse_builder{Answers: answers}.Build(), nil
}

// onAllCores does n things, as many at once as there are cores.
func onAllCores(n int, do func(i int)) {
	var next atomic.Int64
	work := func() {
		for i := int(next.Add(1)); i <= n; i = int(next.Add(1)) {
			do(i - 1)
		}
	}
	var others sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) - 1 {
		others.Go(work)
	}
	work()
	others.Wait()
}

// admit checks what a pin signed.
func (s *service) admit(signed *gatewayv1.SignedStatement) (fact.Half, *gatewayv1.Answer) {
	half, err := statement.ParseHalf(signed.GetStatement())
	if err != nil {
		reason := gatewayv1.Reason_REASON_MALFORMED
		if broken, ok := errors.AsType[*statement.Error](err); ok {
			reason = gatewayv1.Reason(gatewayv1.Reason_value["REASON_"+broken.Rule.String()])
		}
		return half, refused(reason)
	}
	key, known := s.keys[half.Pin]
	if !known {
		return half, refused(gatewayv1.Reason_REASON_UNKNOWN_PIN)
	}
	if sig := signed.GetSignature(); len(sig) != len(fact.Signature{}) || !statement.Verify(key, signed.GetStatement(), fact.Signature(sig)) {
		return half, refused(gatewayv1.Reason_REASON_BAD_SIGNATURE)
	}
	if _, known := s.keys[half.Peer]; !known {
		return half, refused(gatewayv1.Reason_REASON_UNKNOWN_PEER)
	}
	return half, accepted
}

func refused(reason gatewayv1.Reason) *gatewayv1.Answer {
	return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_REFUSED, Reason: reason}.Build()
}

// GetFace implements GatewayService.
func (s *service) GetFace(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
	wearer, err := fact.ParseWearerID(req.GetWearer())
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	face, err := s.store.Face(ctx, wearer)
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return gatewayv1.Face_builder{
		Wearer: req.GetWearer(), Friends: face.Friends, Medal: logv1.Medal(face.Medal), Backgrounds: face.Backgrounds,
	}.Build(), nil
}

// adder adds to a store what several deliver at once as one: while some is on its way, the next fills. That takes less of the
// processor than a transaction for each, and so is faster.
type adder struct {
	add func(context.Context, []fact.Half) error

	mu      sync.Mutex
	waiting *load
	onWay   int
}

// maxOnWay is how many loads are on their way at once.
const maxOnWay = 2

// load is what goes to the store at once. Err is set before done is closed.
type load struct {
	halves []fact.Half
	done   chan struct{}
	err    error
}

// wait returns once the halves are in the store.
func (a *adder) wait(ctx context.Context, halves []fact.Half) error {
	if len(halves) == 0 {
		return nil
	}
	a.mu.Lock()
	if a.waiting == nil {
		a.waiting = &load{done: make(chan struct{})}
	}
	mine := a.waiting
	mine.halves = append(mine.halves, halves...)
	if a.onWay < maxOnWay {
		a.onWay++
		go a.carry(context.WithoutCancel(ctx)) // it is not for this caller alone
	}
	a.mu.Unlock()
	select {
	case <-mine.done:
		return mine.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// carry adds what waits until nothing does.
func (a *adder) carry(ctx context.Context) {
	for {
		a.mu.Lock()
		l := a.waiting
		a.waiting = nil
		if l == nil {
			a.onWay--
		}
		a.mu.Unlock()
		if l == nil {
			return
		}
		l.err = a.add(ctx, l.halves)
		close(l.done)
	}
}

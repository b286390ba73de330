package phone

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/client/clienttest"
	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// testClock is a clock that stands until it is moved.
type testClock struct {
	mu sync.Mutex
	at time.Time
}

func newTestClock() *testClock { return &testClock{at: time.Date(2021, 7, 24, 12, 0, 0, 0, time.UTC)} }

func (c *testClock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at
}

func (c *testClock) pass(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = c.at.Add(d)
}

// fault is what happens to a call.
type fault int

const (
	faultNone   fault = iota
	faultFailed       // it is not done, and says so
	faultLost         // it is done, and says that it failed
)

// fakeGateway answers as a gateway does that has registered every pin, until a test says otherwise. Its fields may be used within
// Look and Change.
type fakeGateway struct {
	*clienttest.Gateway
	conn *grpc.ClientConn

	away  bool
	now   func() time.Time // nil = it does not say its time
	epoch uint32           // that it says; tokens go by that of the clienttest.Gateway
	face  *gatewayv1.Face  // but for the time, which is of each answer
	// fault is asked of each call of a phone.
	fault func(call string) fault
	// judge answers for a statement; nil, or what returns nil, = it is stored.
	judge func(client.Signed) *gatewayv1.Answer
	// deliver answers in place of the gateway.
	deliver func(*gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error)

	stored  map[hash]int  // how often each statement was taken
	uploads int           // that held something
	greeted int           // that held nothing
	shut    chan struct{} // no watch begins before it is closed; nil = at once
	ends    error         // of a watch; nil = the gateway is away
	faces   map[chan *gatewayv1.Face]bool
}

// newGateway returns a running gateway, which ends with the test.
func newGateway(t *testing.T) *fakeGateway {
	t.Helper()
	g := &fakeGateway{
		Gateway: clienttest.New(), epoch: 1, face: &gatewayv1.Face{}, stored: map[hash]int{}, faces: map[chan *gatewayv1.Face]bool{},
	}
	f := faultNone
	g.Fault = func(call string, after bool) error {
		if after {
			if f == faultLost {
				return status.Error(codes.Unavailable, "the answer is lost")
			}
			return nil
		}
		if f = faultNone; g.fault != nil {
			f = g.fault(call)
		}
		if g.away || f == faultFailed {
			return errAway
		}
		return nil
	}
	g.conn = clienttest.Serve(t, g)
	return g
}

var errAway = status.Error(codes.Unavailable, "the gateway is away")

// millis returns the gateway's time as it says it.
func (g *fakeGateway) millis() int64 {
	if g.now == nil {
		return 0
	}
	return g.now().UnixMilli()
}

func (g *fakeGateway) GetGames(context.Context, *gatewayv1.GetGamesRequest) (*gatewayv1.GetGamesResponse, error) {
	return gatewayv1.GetGamesResponse_builder{Games: clienttest.Games, Epoch: g.epoch, TimeMs: g.millis(), Zone: g.face.GetZone()}.Build(), nil
}

func (g *fakeGateway) Deliver(_ context.Context, r *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	if len(r.GetStatements()) == 0 {
		g.greeted++
	} else {
		g.uploads++
	}
	if g.deliver != nil {
		return g.deliver(r)
	}
	b := gatewayv1.DeliverResponse_builder{Epoch: g.epoch, TimeMs: g.millis()}
	for _, s := range r.GetStatements() {
		b.Answers = append(b.Answers, g.answer(signedOf(s)))
	}
	return b.Build(), nil
}

func (g *fakeGateway) answer(s client.Signed) *gatewayv1.Answer {
	if g.judge != nil {
		if a := g.judge(s); a != nil {
			return a
		}
	}
	g.stored[hashOf(s)]++
	return accepted()
}

func accepted() *gatewayv1.Answer {
	return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_ACCEPTED, Seq: 7}.Build()
}

// refusedFor returns that a statement may be taken within that time; 0 = for ever.
func refusedFor(reason gatewayv1.Reason, d time.Duration) *gatewayv1.Answer {
	return gatewayv1.Answer_builder{
		Status: gatewayv1.Status_STATUS_REFUSED, Reason: reason, Retry: true, RetryForMs: d.Milliseconds(),
	}.Build()
}

func refusedForGood() *gatewayv1.Answer {
	return gatewayv1.Answer_builder{Status: gatewayv1.Status_STATUS_REFUSED, Reason: gatewayv1.Reason_REASON_SELF_TAP}.Build()
}

// present returns the face as it is now.
func (g *fakeGateway) present() *gatewayv1.Face {
	face := proto.CloneOf(g.face)
	face.SetTimeMs(g.millis())
	return face
}

func (g *fakeGateway) WatchFace(_ *gatewayv1.GetFaceRequest, s grpc.ServerStreamingServer[gatewayv1.Face]) error {
	changes := make(chan *gatewayv1.Face, 100)
	var shut chan struct{}
	g.Look(func() { shut = g.shut })
	if shut != nil {
		select {
		case <-shut:
		case <-s.Context().Done():
		}
	}
	g.Change(func() {
		if g.away { // since the call was let in
			changes <- nil
			return
		}
		g.faces[changes] = true
		changes <- g.present()
	})
	defer g.Change(func() { delete(g.faces, changes) })
	for {
		select {
		case face := <-changes:
			if face == nil {
				err := errAway
				g.Look(func() { err = cmp.Or(g.ends, err) })
				return err
			}
			if err := s.Send(face); err != nil {
				return err
			}
		case <-s.Context().Done():
			return status.FromContextError(s.Context().Err()).Err()
		}
	}
}

// show changes the face.
func (g *fakeGateway) show(face *gatewayv1.Face) {
	g.Change(func() {
		g.face = face
		for changes := range g.faces {
			changes <- g.present()
		}
	})
}

// leave lets the gateway be away.
func (g *fakeGateway) leave() {
	g.Change(func() {
		g.away = true
		for changes := range g.faces {
			changes <- nil
		}
	})
}

func (g *fakeGateway) come() { g.Change(func() { g.away = false }) }

// checkStored checks that the gateway has taken these statements.
func (g *fakeGateway) checkStored(t *testing.T, statements ...client.Signed) {
	t.Helper()
	g.Look(func() {
		for i, s := range statements {
			if g.stored[hashOf(s)] == 0 {
				t.Errorf("statement %d was not stored", i)
			}
		}
	})
}

// awaitStored waits until the gateway has taken each statement.
func (g *fakeGateway) awaitStored(t *testing.T, statements ...client.Signed) {
	t.Helper()
	g.Await(t, "each statement is stored", func() bool {
		for _, s := range statements {
			if g.stored[hashOf(s)] == 0 {
				return false
			}
		}
		return true
	})
}

// newKey returns the i-th pin.
func newKey(i int) *client.Pin {
	return client.RestorePin(sha256.Sum256(fmt.Appendf(nil, "pin %d", i)), 0)
}

// tap lets two pins tap, and returns both halves.
func tap(t *testing.T, a, b *client.Pin) (halfA, halfB client.Signed) {
	t.Helper()
	halfA, halfB, err := client.Tap(a.Approach(), b.Approach(), client.Now(), client.Now())
	if err != nil {
		t.Fatal(err)
	}
	return halfA, halfB
}

// taps returns the halves of so many taps of pin a with pin b, a's own.
func taps(t *testing.T, n int, a, b *client.Pin) (halves []client.Signed) {
	t.Helper()
	for range n {
		half, _ := tap(t, a, b)
		halves = append(halves, half)
	}
	return halves
}

// privateFolder makes a folder that others cannot write, whatever the umask.
func privateFolder(t testing.TB) string {
	t.Helper()
	folder := filepath.Join(t.TempDir(), "phone")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	return folder
}

// checkPaired checks that the pin is paired, and that the phone has kept a session of its wearer.
func (g *fakeGateway) checkPaired(t *testing.T, c Config, pin client.PinID) {
	t.Helper()
	m, err := openMemory(c.Memory, pin, c.Logger)
	do(t, err)
	defer m.close()
	_, kept, err := m.session()
	g.Look(func() {
		wearer, paired := g.Wearers[pin]
		if err != nil || !paired || kept == nil || kept.Wearer != wearer || kept.Pin != pin {
			t.Errorf("the phone has kept the session %+v, %v, want one of pin %v and its wearer, %v", kept, err, pin, wearer)
		}
	})
}

// running is a phone that runs.
type running struct {
	Config
	said   *linktest.Said
	cancel context.CancelFunc
	ended  chan error
}

// configure returns a phone for a pin and a gateway, with a memory of its own.
func configure(t *testing.T, pin *linktest.Pin, g *fakeGateway) Config {
	t.Helper()
	return Config{Gateway: client.New(g.conn), Memory: privateFolder(t), Connect: pin.Dial}
}

// start runs a phone. It ends with the test, at the latest.
func start(t *testing.T, c Config) *running {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	r := &running{Config: c, said: &linktest.Said{}, cancel: cancel, ended: make(chan error, 1)}
	c.Logger = slog.New(slog.NewTextHandler(r.said, nil))
	go func() { r.ended <- Run(ctx, c) }()
	t.Cleanup(func() {
		cancel()
		_ = r.end(t)
		if t.Failed() {
			t.Logf("the phone said: %s", r.said.Text())
		}
	})
	return r
}

// end waits until the phone has ended, and returns why.
func (r *running) end(t *testing.T) error {
	t.Helper()
	select {
	case err := <-r.ended:
		r.ended <- err // for who asks again
		return err
	case <-time.After(linktest.Patience):
		t.Fatalf("the phone has not ended after %v", linktest.Patience)
		return nil
	}
}

// stop ends the phone.
func (r *running) stop(t *testing.T) {
	t.Helper()
	r.cancel()
	if err := r.end(t); err != nil {
		t.Errorf("it ended with the error %v, want none", err)
	}
}

// stopImmediately stops the phone and checks that it waits for no timer. It must run under synctest.
func (r *running) stopImmediately(t *testing.T) {
	t.Helper()
	began := time.Now()
	r.stop(t)
	if took := time.Since(began); took > 0 {
		t.Errorf("stopping took %v of virtual time, want none", took)
	}
}

// zoneOf returns a zone that does not change.
func zoneOf(quarters int32) *stepsv1.Zone {
	return stepsv1.Zone_builder{OffsetQuarters: quarters}.Build()
}

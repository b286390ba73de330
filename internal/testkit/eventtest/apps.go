// Package eventtest plays the attendees, staff and operators of an event in tests. It needs only a connection to a gateway, so tests of the
// handlers and system tests share it.
package eventtest

import (
	"context"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// Apps is a connection that stands for every signed-in person's app and an operator. It makes each call as the wearer named in the request,
// or as any wearer if none is named.
type Apps struct {
	*client.Gateway
	Desk *client.Operator
	Seq  uint64           // of the last pairing by Enrol
	Keys string           // the gateway's secrets directory
	Now  func() time.Time // the gateway's clock, for signing tokens

	mu      sync.Mutex
	of      map[string]*client.Session // by wearer, and by pin
	Someone *client.Session
}

// NewApps returns apps that use this connection and operator token file. The file must be in the secrets directory.
func NewApps(conn grpc.ClientConnInterface, token string) *Apps {
	g := client.New(conn)
	return &Apps{Gateway: g, Desk: g.Operator(client.TokenFile(token)), Keys: filepath.Dir(token), Now: time.Now, of: map[string]*client.Session{}}
}

func (a *Apps) by(method string, request any) grpc.ClientConnInterface {
	if strings.Contains(method, ".OperatorService/") {
		return a.Desk
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if named, ok := request.(interface{ GetWearer() string }); ok && a.of[named.GetWearer()] != nil {
		return a.of[named.GetWearer()]
	}
	if a.Someone != nil {
		return a.Someone
	}
	return a.Conn()
}

// Invoke implements grpc.ClientConnInterface.
func (a *Apps) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return a.by(method, request).Invoke(ctx, method, request, reply, options...)
}

// NewStream implements grpc.ClientConnInterface. Whose it is, the first message says.
func (a *Apps) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	return &appStream{begin: func(request any) (grpc.ClientStream, error) {
		return a.by(method, request).NewStream(ctx, desc, method, options...)
	}}, nil
}

// appStream is a stream that begins with its first message.
type appStream struct {
	grpc.ClientStream
	begin func(request any) (grpc.ClientStream, error)
}

func (s *appStream) SendMsg(m any) (err error) {
	if s.ClientStream == nil {
		if s.ClientStream, err = s.begin(m); err != nil {
			return err
		}
	}
	return s.ClientStream.SendMsg(m)
}

// AddCrowd adds the sessions of the first people of a crowd, and returns their wearer ids.
func (a *Apps) AddCrowd(people interface{ Session(i int) *client.Session }, first int) (wearers []string) {
	for i := range first {
		s := people.Session(i)
		a.AddSession(&Person{}, s)
		wearers = append(wearers, s.Wearer().String())
	}
	return wearers
}

// Pair pairs the person's pin and signs them in.
func (a *Apps) Pair(ctx context.Context, p *Person) error {
	press := func(c client.Challenge) client.Signed { return p.Pin.Prove(c, client.Now()) }
	s, err := a.Enter(ctx, client.NewApp(), p.Pin.ID(), press, nil)
	if err == nil {
		a.AddSession(p, s)
	}
	return err
}

// AddSession records a person's session.
func (a *Apps) AddSession(p *Person, s *client.Session) {
	p.Session, p.Wearer = s, s.Wearer()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.of[s.Wearer().String()], a.of[s.Pin().String()] = s, s
	if a.Someone == nil {
		a.Someone = s
	}
}

// Register registers the pins of people.
func (a *Apps) Register(t testing.TB, people ...*Person) {
	t.Helper()
	var b gatewayv1.RegisterPinsRequest_builder
	for _, p := range people {
		b.Pins = append(b.Pins, Registration(p.Pin))
	}
	if _, err := gatewayv1.NewOperatorServiceClient(a).RegisterPins(t.Context(), b.Build()); err != nil {
		t.Fatal(err)
	}
}

// Deliver uploads statements from the phone of a pin.
func (a *Apps) Deliver(ctx context.Context, carrier *client.Pin, statements ...client.Signed) (*gatewayv1.DeliverResponse, error) {
	a.mu.Lock()
	s := a.of[carrier.ID().String()]
	a.mu.Unlock()
	if s == nil {
		p := &Person{Pin: carrier}
		if err := a.Pair(ctx, p); err != nil {
			return nil, err
		}
		s = p.Session
	}
	return s.Deliver(ctx, statements...)
}

// Retrying is a connection that retries rate-limited calls, because tests call faster than an app would.
type Retrying struct{ grpc.ClientConnInterface }

func (p Retrying) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	for {
		err := p.ClientConnInterface.Invoke(ctx, method, args, reply, opts...)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_RATE_LIMITED {
			return err
		}
		<-time.After(10 * time.Millisecond)
	}
}

type noRetryKey struct{}

// WithoutRetries returns a context whose calls return LOG_UNAVAILABLE immediately, so that a test can observe an outage.
func WithoutRetries(ctx context.Context) context.Context {
	return context.WithValue(ctx, noRetryKey{}, true)
}

// Insist is an interceptor that repeats a call if the log or the vault timed out, which happens on a busy disk.
func Insist(ctx context.Context, method string, args, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	for end := time.Now().Add(Timeout); ; {
		err := invoke(ctx, method, args, reply, conn, options...)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_LOG_UNAVAILABLE || ctx.Err() != nil || time.Now().After(end) ||
			ctx.Value(noRetryKey{}) != nil {
			return err
		}
		<-time.After(10 * time.Millisecond)
	}
}

// LogEnd returns the last sequence that the tap service has folded, and the number of halves up to it.
func (a *Apps) LogEnd(t testing.TB) (seq, halves uint64) {
	t.Helper()
	o, err := gatewayv1.NewGatewayServiceClient(a).GetOutcomes(t.Context(), tapv1.GetOutcomesRequest_builder{MinSeq: a.Seq}.Build())
	if err != nil {
		t.Fatal(err)
	}
	return o.GetSeq(), o.GetHalves()
}

// SetClosing changes the event's closing time and its grace period for uploads.
func (a *Apps) SetClosing(t testing.TB, closes client.UnixMilli, grace time.Duration) {
	t.Helper()
	director := a.OperatorWith(t, "direct")
	now, err := director.Rules(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	rules, err := eventlog.RulesFromProto(now.GetRules())
	if err != nil {
		t.Fatal(err)
	}
	rules.Closes, rules.UploadGrace = closes, grace
	if _, err := director.AdoptRules(t.Context(), eventlog.RulesToProto(rules), now.GetSeq()); err != nil {
		t.Fatal(err)
	}
}

// SetQRTaps adopts the rules in force with QR taps on or off and a closing time, and returns the sequence.
func SetQRTaps(t *testing.T, direct *client.Operator, on bool, closes client.UnixMilli) uint64 {
	t.Helper()
	now, err := direct.Rules(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r, err := eventlog.RulesFromProto(now.GetRules())
	if err != nil {
		t.Fatal(err)
	}
	r.QRTaps, r.Closes, r.Medals = on, closes, fact.Thresholds{Bronze: 1, Silver: 2, Gold: 3}
	done, err := direct.AdoptRules(t.Context(), eventlog.RulesToProto(r), now.GetSeq())
	if err != nil {
		t.Fatal(err)
	}
	return done.GetSeq()
}

// BreakVault stores a corrupt record, which makes the vault unavailable at every gateway until repair is called.
func BreakVault(t *testing.T, nc *nats.Conn) (repair func()) {
	t.Helper()
	const record = "$KV.PINFOLD_VAULT_" + Games + "_1.gw.corrupt"
	NoError(t, nc.Publish(record, []byte{0xff}))
	return func() {
		NoError(t, nc.PublishMsg(&nats.Msg{Subject: record, Header: nats.Header{"KV-Operation": {"DEL"}}}))
	}
}

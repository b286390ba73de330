// Package clienttest provides an in-memory fake gateway for testing code that calls a Pinfold gateway.
//
// [New] creates a [Gateway] that implements pairing, sessions and pin registration. A test embeds it in its own type to implement further
// calls. [Serve] then runs that type in the test's process and returns a connection for [pinfold/client.New].
package clienttest

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"pinfold/client/link/linktest"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Games is the id of the Games that every fake [Gateway] serves.
const Games = "test"

// Gateway is a fake gateway that stores its state in memory. It authenticates apps with the same access checks, tickets and tokens as a
// real gateway. Create a Gateway with [New]. To implement further gRPC methods, embed the *Gateway in your own type.
//
// The embedded [linktest.Seen] is a lock that guards the Gateway's fields. Handlers of unary gRPC calls run with the lock held, so they may
// access the fields directly. Handlers of streaming calls and the test itself must take the lock, by passing a function to
// [linktest.Seen.Look] or [linktest.Seen.Change].
type Gateway struct {
	linktest.Seen
	gatewayv1.UnimplementedGatewayServiceServer
	gatewayv1.UnimplementedOperatorServiceServer

	Epoch   uint32                        // epoch of the simulated log
	Ahead   time.Duration                 // how far the gateway's clock is ahead of the local clock
	Keys    map[fact.PinID]fact.PublicKey // keys of registered pins; other pins' signatures are accepted unverified
	Wearers map[fact.PinID]fact.WearerID  // wearer of each paired pin
	Calls   map[string]int                // number of calls, by method name
	// Fault, if not nil, injects errors into gRPC calls. It runs before each handler with "after" set to false. An error at that point
	// fails the call without any effect. Fault runs again with "after" set to true once the handler has succeeded. An error at that point
	// simulates a lost response. For a streaming call, both runs precede the handler.
	Fault func(method string, after bool) error

	sessions map[fact.SessionID]*session
}

type session struct {
	access.Token // but for its end
	app          access.Thumbprint
	ended        bool
	renewals     map[[16]byte]bool // that were granted
}

// New returns a fake gateway in epoch 1, with no pins and no sessions.
func New() *Gateway {
	return &Gateway{
		Epoch: 1, Keys: map[fact.PinID]fact.PublicKey{}, Wearers: map[fact.PinID]fact.WearerID{}, Calls: map[string]int{},
		sessions: map[fact.SessionID]*session{},
	}
}

// Server is a fake gateway that [Serve] and [Listen] can run. It is implemented by [*Gateway] and by any type that embeds one.
// ParticipantService and UpdateService are also served if the type implements them.
type Server interface {
	gatewayv1.GatewayServiceServer
	gatewayv1.OperatorServiceServer
	gateway() *Gateway
}

func (g *Gateway) gateway() *Gateway { return g }

// Serve runs s in the current process and returns an in-memory client connection to it. The server and the connection are closed when the
// test ends.
func Serve(t testing.TB, s Server) *grpc.ClientConn {
	t.Helper()
	l := Listen(t, s)
	conn, err := grpc.NewClient("passthrough:///gateway", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) }))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := conn.Close(); err != nil {
			t.Error(err)
		}
	})
	return conn
}

// Listen runs s in the current process until the test ends, and returns the in-memory listener to dial.
func Listen(t testing.TB, s Server) *bufconn.Listener {
	t.Helper()
	g := s.gateway()
	friends := func(context.Context, fact.WearerID, fact.WearerID, uint64) error { return nil } // all of them: a test's own gateway knows better
	server := serve.New(slog.New(slog.DiscardHandler), gate.New(g.identify, nil, friends))
	for _, service := range []grpc.ServiceDesc{gatewayv1.GatewayService_ServiceDesc, gatewayv1.OperatorService_ServiceDesc} {
		server.RegisterService(g.inTurn(service), s)
	}
	if _, ok := s.(gatewayv1.ParticipantServiceServer); ok {
		server.RegisterService(g.inTurn(gatewayv1.ParticipantService_ServiceDesc), s)
	}
	if _, ok := s.(gatewayv1.UpdateServiceServer); ok {
		server.RegisterService(g.inTurn(gatewayv1.UpdateService_ServiceDesc), s)
	}
	server.Serving(true)
	l := bufconn.Listen(1 << 17)
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(l) }()
	t.Cleanup(func() {
		server.Stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return l
}

// inTurn returns the service so that a call has its turn once the gate has let it in, and not before: the gate has to look too.
func (g *Gateway) inTurn(service grpc.ServiceDesc) *grpc.ServiceDesc {
	service.Methods, service.Streams = slices.Clone(service.Methods), slices.Clone(service.Streams)
	for i, m := range service.Methods {
		service.Methods[i].Handler = func(srv any, ctx context.Context, decode func(any) error, gated grpc.UnaryServerInterceptor) (any, error) {
			return m.Handler(srv, ctx, decode, func(ctx context.Context, req any, info *grpc.UnaryServerInfo, answer grpc.UnaryHandler) (any, error) {
				return gated(ctx, req, info, func(ctx context.Context, req any) (any, error) {
					return g.call(m.MethodName, func() (any, error) { return answer(ctx, req) })
				})
			})
		}
	}
	for i, m := range service.Streams { // which have no answer that could be lost
		service.Streams[i].Handler = func(srv any, stream grpc.ServerStream) error {
			if _, err := g.call(m.StreamName, func() (any, error) { return nil, nil }); err != nil {
				return err
			}
			return m.Handler(srv, stream)
		}
	}
	return &service
}

// call does a call, unless it is to fail.
func (g *Gateway) call(method string, do func() (any, error)) (answer any, err error) {
	g.Change(func() {
		g.Calls[method]++
		if err = g.fault(method, false); err != nil {
			return
		}
		if answer, err = do(); err == nil {
			err = g.fault(method, true)
		}
	})
	return answer, err
}

func (g *Gateway) fault(method string, after bool) error {
	if g.Fault == nil {
		return nil
	}
	return g.Fault(method, after)
}

func (g *Gateway) now() time.Time { return time.Now().Add(g.Ahead).UTC() }

// identify says who calls. It is for a gate.Gate.
func (g *Gateway) identify(_ context.Context, token string) (c gate.Caller, err error) {
	if token == "" {
		return c, nil
	}
	g.Look(func() {
		if c, err = gate.Open(secrets().Secrets, token, Games, g.Epoch, g.now()); err != nil {
			reason := gatewayv1.Reason_REASON_NO_TOKEN
			if e, ok := errors.AsType[*access.Error](err); ok && (e.Cause == access.Expired || e.Field == "epoch") {
				reason = gatewayv1.Reason_REASON_TOKEN_EXPIRED
			}
			err = serve.Errorf(codes.Unauthenticated, reason, "%v", err)
			return
		}
		if c.Token == nil {
			return
		}
		c.Token.Ends = c.Token.Ends.Add(-g.Ahead) // streams end by the clock of the process
		if s := g.sessions[c.Token.Session]; s == nil || s.ended {
			err = ended(codes.Unauthenticated)
		}
	})
	return c, err
}

func ended(code codes.Code) error {
	return serve.Errorf(code, gatewayv1.Reason_REASON_SESSION_ENDED, "session: ended")
}

// EndAll immediately ends all sessions, as if their pins had been retired. The caller must hold the gateway's lock: call EndAll in a
// function passed to [linktest.Seen.Change].
func (g *Gateway) EndAll() {
	for _, s := range g.sessions {
		s.ended = true
	}
}

// Operator returns an operator token with the "register" role, valid for one hour. The method value g.Operator is a suitable argument for
// [pinfold/client.Gateway.Operator].
func (g *Gateway) Operator() (token string, err error) {
	g.Look(func() {
		now := g.now()
		token, err = secrets().operators.Sign(access.Operator{
			ID: access.NewTokenID(), Name: "desk-1", Roles: []access.Role{access.Register}, Ends: now.Add(time.Hour).Truncate(time.Second),
		}, Games, now)
	})
	return token, err
}

// RegisterPins implements OperatorService. It adds the pins' public keys to g.Keys.
func (g *Gateway) RegisterPins(_ context.Context, req *gatewayv1.RegisterPinsRequest) (*gatewayv1.RegisterPinsResponse, error) {
	keys := map[fact.PinID]fact.PublicKey{}
	for _, p := range req.GetPins() {
		key := fact.PublicKey(p.GetPublicKey())
		if p.GetPin() != key.PinID().String() {
			return nil, serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_KEY_MISMATCH, "pin %s is not the hash of its key", p.GetPin())
		}
		keys[key.PinID()] = key
	}
	maps.Copy(g.Keys, keys)
	return &gatewayv1.RegisterPinsResponse{}, nil
}

// GetGames implements GatewayService. It returns only the id of the Games, the epoch and the gateway's time.
func (g *Gateway) GetGames(context.Context, *gatewayv1.GetGamesRequest) (*gatewayv1.GetGamesResponse, error) {
	return gatewayv1.GetGamesResponse_builder{Games: Games, Epoch: g.Epoch, TimeMs: g.now().UnixMilli()}.Build(), nil
}

// BeginPairing implements GatewayService. It returns a challenge for an unpaired pin, and ignores any one-time code in the request.
func (g *Gateway) BeginPairing(ctx context.Context, req *gatewayv1.BeginPairingRequest) (*gatewayv1.Begun, error) {
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	if w, paired := g.Wearers[pin]; paired {
		return nil, serve.Errorf(codes.AlreadyExists, gatewayv1.Reason_REASON_PAIRED_ELSEWHERE, "pin %v: paired with %v", pin, w)
	}
	var wearer fact.WearerID
	_, _ = rand.Read(wearer[:]) // never fails
	if t := gate.CallerOf(ctx).Token; t != nil {
		wearer = t.Wearer
		if err := g.consent(ctx, access.PairAnother, req.GetPin(), req.GetConsent()); err != nil {
			return nil, err
		}
	}
	return g.ticket(access.Pairing, pin, wearer, req.GetAppKey())
}

// BeginSession implements GatewayService. It returns a challenge for a paired pin.
func (g *Gateway) BeginSession(_ context.Context, req *gatewayv1.BeginSessionRequest) (*gatewayv1.Begun, error) {
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	if _, paired := g.Wearers[pin]; !paired {
		return nil, unpaired(pin)
	}
	return g.ticket(access.Opening, pin, fact.WearerID{}, req.GetAppKey())
}

func unpaired(pin fact.PinID) error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_UNPAIRED_PIN, "pin %v: not paired", pin)
}

func (g *Gateway) ticket(p access.Purpose, pin fact.PinID, w fact.WearerID, appKey string) (*gatewayv1.Begun, error) {
	app, err := access.ParseAppKey([]byte(appKey))
	if err != nil {
		return nil, serve.Malformed("app_key", err)
	}
	now := g.now()
	t := access.NewTicket(p, Games, g.Epoch, pin, w, app.Thumbprint(), now)
	challenge := t.Challenge()
	return gatewayv1.Begun_builder{
		Challenge: challenge[:], ExpiresMs: int64(t.Ends), TimeMs: now.UnixMilli(), Ticket: secrets().Tickets.Seal(t, now), Games: Games,
	}.Build(), nil
}

// PairPin implements GatewayService. It checks the pin's proof, records the pairing in g.Wearers and opens a session.
func (g *Gateway) PairPin(_ context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	t, err := g.proven(req, access.Pairing)
	if err != nil {
		return nil, err
	}
	if w, paired := g.Wearers[t.Pin]; paired && w != t.Wearer {
		return nil, serve.Errorf(codes.AlreadyExists, gatewayv1.Reason_REASON_PAIRED_ELSEWHERE, "pin %v: paired with %v", t.Pin, w)
	}
	g.Wearers[t.Pin] = t.Wearer
	s, err := g.open(t)
	if err == nil {
		s.SetSeq(uint64(len(g.Wearers)))
	}
	return s, err
}

// OpenSession implements GatewayService. It checks the proof of a paired pin and opens a session.
func (g *Gateway) OpenSession(_ context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	t, err := g.proven(req, access.Opening)
	if err != nil {
		return nil, err
	}
	var paired bool
	if t.Wearer, paired = g.Wearers[t.Pin]; !paired {
		return nil, unpaired(t.Pin)
	}
	return g.open(t)
}

// proven returns the ticket for which pin and app have signed.
func (g *Gateway) proven(req *gatewayv1.ProveRequest, p access.Purpose) (access.Ticket, error) {
	proof, err := statement.ParseProof(req.GetStatement())
	if err != nil {
		return access.Ticket{}, serve.Malformed("statement", err)
	}
	key, registered := g.Keys[proof.Pin]
	if registered && !statement.Verify(key, req.GetStatement(), fact.Signature(req.GetSignature())) {
		return access.Ticket{}, serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_BAD_SIGNATURE, "statement: not signed by the pin")
	}
	t, err := secrets().Tickets.Open(req.GetTicket(), p, Games, g.Epoch, g.now())
	if err == nil {
		err = t.CheckProof(proof)
	}
	if err == nil {
		err = t.CheckOpen(req.GetOpen())
	}
	return t, g.refusal(err)
}

// open opens the session of a ticket, or goes on with it.
func (g *Gateway) open(t access.Ticket) (*gatewayv1.Session, error) {
	id := access.SessionOf(t.Challenge())
	s := g.sessions[id]
	if s == nil {
		s = &session{access.Token{Wearer: t.Wearer, Pin: t.Pin, Session: id}, t.App, false, map[[16]byte]bool{}}
		g.sessions[id] = s
	}
	return g.token(s)
}

// token returns the session with a new access token.
func (g *Gateway) token(s *session) (*gatewayv1.Session, error) {
	if s.ended {
		return nil, ended(codes.FailedPrecondition)
	}
	now := g.now()
	t := s.Token
	t.Ends = now.Add(access.TokenLife).Truncate(time.Second)
	text, err := secrets().Tokens.Sign(t, Games, g.Epoch, now)
	return gatewayv1.Session_builder{
		Id: t.Session.String(), Wearer: t.Wearer.String(), Pin: t.Pin.String(), AccessToken: text, ExpiresMs: t.Ends.UnixMilli(),
		TimeMs: now.UnixMilli(), Games: Games, Epoch: g.Epoch,
	}.Build(), err
}

// RenewSession implements GatewayService. It issues a new access token, and rejects a replayed request with reason STALE.
func (g *Gateway) RenewSession(_ context.Context, req *gatewayv1.RenewSessionRequest) (*gatewayv1.Session, error) {
	r, err := access.ReadRenewal(req.GetRenewal(), Games, g.Epoch, g.now(), func(id fact.SessionID) (app access.Thumbprint, _ error) {
		if s := g.sessions[id]; s != nil {
			app = s.app
		}
		return app, nil
	})
	if err != nil {
		return nil, g.refusal(err)
	}
	s := g.sessions[r.Session]
	if s.renewals[r.Random] {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "renewal: already used")
	}
	s.renewals[r.Random] = true
	return g.token(s)
}

// EndSession implements GatewayService. It ends the session named in the request, or the caller's session if none is named.
func (g *Gateway) EndSession(ctx context.Context, req *gatewayv1.EndSessionRequest) (*gatewayv1.EndSessionResponse, error) {
	id := gate.CallerOf(ctx).Token.Session
	if other := req.GetSession(); other != "" {
		if err := g.consent(ctx, access.EndSession, other, req.GetConsent()); err != nil {
			return nil, err
		}
		id, _ = fact.ParseSessionID(other) // no session is named by nonsense
	}
	if s := g.sessions[id]; s != nil {
		s.ended = true
	}
	return &gatewayv1.EndSessionResponse{}, nil
}

// ReportLost implements GatewayService. It ends the pin's sessions other than the caller's, but does not retire the pin.
func (g *Gateway) ReportLost(ctx context.Context, req *gatewayv1.ReportLostRequest) (*gatewayv1.ReportLostResponse, error) {
	if err := g.consent(ctx, access.ReportLost, req.GetPin(), req.GetConsent()); err != nil {
		return nil, err
	}
	for id, s := range g.sessions {
		if s.Pin.String() == req.GetPin() && id != gate.CallerOf(ctx).Token.Session {
			s.ended = true
		}
	}
	return &gatewayv1.ReportLostResponse{}, nil
}

// ExportMe implements GatewayService. The exported JSON file contains only the wearer's id.
func (g *Gateway) ExportMe(ctx context.Context, req *gatewayv1.ExportMeRequest) (*gatewayv1.ExportMeResponse, error) {
	wearer := gate.CallerOf(ctx).Token.Wearer.String()
	if err := g.consent(ctx, access.ExportMe, wearer, req.GetConsent()); err != nil {
		return nil, err
	}
	return gatewayv1.ExportMeResponse_builder{File: []byte(`{"wearer": "` + wearer + `"}`)}.Build(), nil
}

// EraseMe implements GatewayService. It ends the wearer's sessions, but erases nothing else.
func (g *Gateway) EraseMe(ctx context.Context, req *gatewayv1.EraseMeRequest) (*gatewayv1.EraseMeResponse, error) {
	wearer := gate.CallerOf(ctx).Token.Wearer
	if err := g.consent(ctx, access.EraseMe, wearer.String(), req.GetConsent()); err != nil {
		return nil, err
	}
	for _, s := range g.sessions {
		s.ended = s.ended || s.Wearer == wearer
	}
	return &gatewayv1.EraseMeResponse{}, nil
}

// consent returns an error unless the app of the calling session has signed that it wants the act.
func (g *Gateway) consent(ctx context.Context, act access.Act, target, signed string) error {
	id := gate.CallerOf(ctx).Token.Session
	return g.refusal(access.Consent{Session: id, Act: act, Target: target}.Check(signed, Games, g.Epoch, g.sessions[id].app, g.now()))
}

// refusal is the error of a call for one of package access, with the reason that the proto has for it.
func (g *Gateway) refusal(err error) error {
	e, ok := errors.AsType[*access.Error](err)
	switch {
	case !ok:
		return err
	case e.Cause == access.Expired, e.Of == "ticket" && e.Field == "epoch":
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CHALLENGE_EXPIRED, "%v", e)
	case e.Cause == access.ClockWrong:
		return serve.ErrorTelling(map[string]string{"time_ms": strconv.FormatInt(g.now().UnixMilli(), 10)},
			codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOCK_WRONG, "%v", e)
	case e.Field == "epoch":
		return serve.ErrorTelling(map[string]string{"epoch": strconv.FormatUint(uint64(g.Epoch), 10)},
			codes.FailedPrecondition, gatewayv1.Reason_REASON_EPOCH_CHANGED, "%v", e)
	}
	return serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "%v", e)
}

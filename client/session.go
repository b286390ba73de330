package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// App is a program that speaks for a wearer. It has a key of its own, without which nobody can use what was meant for it.
type App struct {
	secret [32]byte
	signer access.Signer
}

// NewApp makes a new one.
func NewApp() *App {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails
	return RestoreApp(secret)
}

// RestoreApp returns the app that had this [App.Secret].
func RestoreApp(secret [32]byte) *App { return &App{secret, access.NewSigner(secret)} }

// Secret returns all that makes the app this app: keep it where nobody else reads it.
func (a *App) Secret() [32]byte { return a.secret }

// String returns nothing secret, wherever an app comes to be printed.
func (a *App) String() string { return "an app" }

// Begun is the opening of a session that waits for the pin's proof. It can be kept, and used by a program that was started again.
type Begun struct {
	// Challenge is what the pin is to sign. Its [Digits] are to be the same on both screens.
	Challenge Challenge
	// Lasts is for how long from now gateways take it.
	Lasts time.Duration
	// Ticket is for the gateways alone.
	Ticket []byte
	// Games names the Games.
	Games string
	// Pairs says that the pin is new, and is paired with its wearer so.
	Pairs bool
}

// Begin asks for a challenge for the pin to sign, so that a session of its wearer can be opened. A pin that is new is paired so
// with a new wearer.
func (g *Gateway) Begin(ctx context.Context, app *App, pin PinID) (Begun, error) {
	begun, err := g.gateway.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{Pin: pin.String(), AppKey: app.signer.JWK()}.Build())
	if ReasonOf(err) != gatewayv1.Reason_REASON_PAIRED_ELSEWHERE {
		return begunOf(begun, true, err)
	}
	begun, err = g.gateway.BeginSession(ctx, gatewayv1.BeginSessionRequest_builder{Pin: pin.String(), AppKey: app.signer.JWK()}.Build())
	return begunOf(begun, false, err)
}

// BeginWithCode asks for a challenge for a new pin to sign, so that it is paired with the wearer for whom an operator gave out the
// one-time code.
func (g *Gateway) BeginWithCode(ctx context.Context, app *App, pin PinID, code string) (Begun, error) {
	begun, err := g.gateway.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{Pin: pin.String(), AppKey: app.signer.JWK(), Code: code}.Build())
	return begunOf(begun, true, err)
}

func begunOf(r *gatewayv1.Begun, pairs bool, err error) (Begun, error) {
	if err != nil {
		return Begun{}, callError(err)
	}
	if len(r.GetChallenge()) != len(Challenge{}) {
		return Begun{}, &Error{Detail: fmt.Sprintf("challenge has %d bytes: want %d", len(r.GetChallenge()), len(Challenge{}))}
	}
	return Begun{
		Challenge: Challenge(r.GetChallenge()), Lasts: between(r.GetTimeMs(), r.GetExpiresMs()), Ticket: r.GetTicket(), Games: r.GetGames(), Pairs: pairs,
	}, nil
}

// Open opens the session for which the pin has signed the challenge. Again is no error. With CHALLENGE_EXPIRED, begin again.
func (g *Gateway) Open(ctx context.Context, app *App, begun Begun, proof Signed) (*Session, error) {
	call := g.gateway.OpenSession
	if begun.Pairs {
		call = g.gateway.PairPin
	}
	return g.open(app, begun, proof, func(req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) { return call(ctx, req) })
}

// open sends the proof through call, and returns the session in the response.
func (g *Gateway) open(app *App, begun Begun, proof Signed, call func(*gatewayv1.ProveRequest) (*gatewayv1.Session, error)) (*Session, error) {
	open, err := app.signer.Open(begun.Games, begun.Challenge)
	if err != nil {
		return nil, err
	}
	said, err := call(gatewayv1.ProveRequest_builder{
		Statement: proof.Statement, Signature: proof.Signature[:], Ticket: begun.Ticket, Open: open,
	}.Build())
	if err != nil {
		return nil, callError(err)
	}
	kept, err := keptOf(said)
	if err != nil {
		return nil, err
	}
	s := g.Resume(app, kept)
	s.seq = said.GetSeq()
	s.take(said)
	return s, nil
}

// RegisterSoftwarePin admits a pin whose key the app holds, for a one-time code of an operator.
func (g *Gateway) RegisterSoftwarePin(ctx context.Context, key PublicKey, code string) error {
	_, err := g.gateway.RegisterSoftwarePin(ctx, gatewayv1.RegisterSoftwarePinRequest_builder{PublicKey: key[:], Code: code}.Build())
	return callError(err)
}

// between is the time from one instant to another, both as a gateway tells them.
func between(from, to int64) time.Duration { return time.UnixMilli(to).Sub(time.UnixMilli(from)) }

// Enter opens a session for a pin that signs at once, as one in software does: prove signs the challenge. It begins again while
// the gateway is away, and where a challenge has expired, and tells failed of that, if it is not nil.
func (g *Gateway) Enter(ctx context.Context, app *App, pin PinID, prove func(Challenge) Signed, failed func(error)) (s *Session, err error) {
	err = Persist(ctx, func(ctx context.Context) error {
		begun, err := g.Begin(ctx, app, pin)
		if err != nil {
			return err
		}
		s, err = g.Open(ctx, app, begun, prove(begun.Challenge))
		if e, ok := errors.AsType[*Error](err); ok && e.Reason == gatewayv1.Reason_REASON_CHALLENGE_EXPIRED {
			e.Passes = true // the next try has another one
		}
		return err
	}, failed)
	return s, err
}

// Session is an app's right to speak for a wearer. It renews its access token by itself. Its methods may be called at the same
// time. It is a connection too, over which each call brings the token, for the generated clients of pinfold/proto.
type Session struct {
	kept    Kept
	seq     uint64
	gateway *Gateway
	app     *App
	calls   gatewayv1.GatewayServiceClient
	turn    chan struct{} // holds something while somebody renews the token

	mu    sync.Mutex    // of what follows
	token string        // "" = none that gateways take
	due   time.Time     // when it is to be renewed, by this machine's clock
	ahead time.Duration // by how much the gateways' clock is ahead of it
	epoch uint32        // of the log
}

// Kept is what an app keeps of a session to go on with it when it is started again, beside its own [App.Secret]. It is no secret.
type Kept struct {
	Session SessionID `json:"session"`
	Wearer  WearerID  `json:"wearer"`
	Pin     PinID     `json:"pin"`
	Games   string    `json:"games"`
	Epoch   uint32    `json:"epoch"`
}

func keptOf(s *gatewayv1.Session) (k Kept, err error) {
	k = Kept{Games: s.GetGames(), Epoch: s.GetEpoch()}
	var errs [3]error
	k.Session, errs[0] = fact.ParseSessionID(s.GetId())
	k.Wearer, errs[1] = ParseWearerID(s.GetWearer())
	k.Pin, errs[2] = ParsePinID(s.GetPin())
	if err := errors.Join(errs[:]...); err != nil {
		return k, &Error{Detail: "invalid session from the gateway: " + err.Error()}
	}
	return k, nil
}

// Resume goes on with a session that the app has opened before.
func (g *Gateway) Resume(app *App, kept Kept) *Session {
	s := &Session{kept: kept, gateway: g, app: app, turn: make(chan struct{}, 1), epoch: kept.Epoch}
	s.calls = gatewayv1.NewGatewayServiceClient(s)
	return s
}

// Over returns the same session, over the connection to another gateway.
func (s *Session) Over(g *Gateway) *Session { return g.Resume(s.app, s.Kept()) }

// Kept returns what to keep of the session. Where the log was restored its epoch is another one than before.
func (s *Session) Kept() Kept {
	kept := s.kept
	s.mu.Lock()
	defer s.mu.Unlock()
	kept.Epoch = s.epoch
	return kept
}

// String returns which session it is, and nothing secret.
func (s *Session) String() string { return "session " + s.kept.Session.String() }

// Wearer returns for whom the session speaks.
func (s *Session) Wearer() WearerID { return s.kept.Wearer }

// Pin returns the pin with which it was opened.
func (s *Session) Pin() PinID { return s.kept.Pin }

// Seq returns where the log holds the pairing, if opening the session was one, else 0: for a minSeq.
func (s *Session) Seq() uint64 { return s.seq }

// take takes up a new access token. It is renewed when a third of its time is left. One that ends at once, by what is said of it,
// is tried all the same: whether it is good, a gateway says.
func (s *Session) take(said *gatewayv1.Session) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = said.GetAccessToken()
	s.due = now.Add(max(between(said.GetTimeMs(), said.GetExpiresMs())/3*2, callTimeout))
	if at := said.GetTimeMs(); at > 0 {
		s.ahead = time.UnixMilli(at).Sub(now)
	}
}

// current returns the access token, and whether it is to be renewed.
func (s *Session) current() (token string, due bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.token, s.token == "" || !time.Now().Before(s.due)
}

// AccessToken returns an access token that is good for some minutes, for calls that are made by other means: it goes into the header
// `authorization: Bearer TOKEN`.
func (s *Session) AccessToken(ctx context.Context) (string, error) { return s.fresh(ctx) }

// fresh returns an access token. One of those who find it due renews it, and whoever asks meanwhile goes on with the one that
// there is, or waits where there is none.
func (s *Session) fresh(ctx context.Context) (string, error) {
	token, due := s.current()
	if !due {
		return token, nil
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return "", status.FromContextError(ctx.Err()).Err()
	}
	if token, due = s.current(); !due { // another was first
		return token, nil
	}
	said, err := s.renew(ctx)
	if err == nil {
		return said.GetAccessToken(), nil
	}
	if ReasonOf(err) == gatewayv1.Reason_REASON_SESSION_ENDED {
		s.drop(token)
		return "", err
	}
	if token == "" {
		return "", err
	}
	return token, nil // it may be good for minutes yet
}

// renew gets a new access token. The caller has the turn. If it fails it is not due again before callTimeout is over.
func (s *Session) renew(ctx context.Context) (said *gatewayv1.Session, err error) {
	s.mu.Lock()
	s.due = time.Now().Add(callTimeout)
	s.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err = s.signed(func(epoch uint32, now time.Time) (string, error) {
		return s.app.signer.Renew(s.kept.Games, epoch, s.kept.Session, now)
	}, func(renewal string) (err error) {
		said, err = s.gateway.gateway.RenewSession(ctx, gatewayv1.RenewSessionRequest_builder{Renewal: renewal}.Build())
		return err
	})
	if err != nil {
		return nil, err
	}
	s.take(said)
	return said, nil
}

// signTimes is how often a thing is signed at most: for the epoch that a gateway tells, and then for its time.
const signTimes = 3

// signed makes a call with what the app signs for it, by the gateway's clock and for the epoch of the log. Where the gateway
// tells others than those, it is signed again with them.
func (s *Session) signed(sign func(epoch uint32, now time.Time) (string, error), call func(signed string) error) error {
	for times := 1; ; times++ {
		s.mu.Lock()
		epoch, now := s.epoch, time.Now().Add(s.ahead)
		s.mu.Unlock()
		signed, err := sign(epoch, now)
		if err != nil {
			return err
		}
		if err = call(signed); err == nil || times == signTimes || !s.learn(err) {
			return err
		}
	}
}

// learn takes up what a gateway tells because what was signed did not fit, and reports whether to sign again.
func (s *Session) learn(err error) bool {
	e := asError(err)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e.Reason {
	case gatewayv1.Reason_REASON_CLOCK_WRONG:
		told, err := strconv.ParseInt(e.telling["time_ms"], 10, 64)
		if err != nil || told <= 0 {
			return false
		}
		s.ahead = time.Until(time.UnixMilli(told))
		return true
	case gatewayv1.Reason_REASON_EPOCH_CHANGED:
		told, err := strconv.ParseUint(e.telling["epoch"], 10, 32)
		if err != nil {
			return false
		}
		s.epoch = uint32(told)
		return true
	}
	return e.Reason == gatewayv1.Reason_REASON_STALE // it came twice, and the first answer was lost on the way
}

// noToken reports whether a call failed because the gateway does not take the token that it brought.
func noToken(err error) bool {
	reason := ReasonOf(err)
	return reason == gatewayv1.Reason_REASON_TOKEN_EXPIRED || reason == gatewayv1.Reason_REASON_NO_TOKEN
}

// drop forgets the token, unless there is another one already.
func (s *Session) drop(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.token == token {
		s.token = ""
	}
}

func withToken(ctx context.Context, token string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
}

// Invoke implements [grpc.ClientConnInterface]. A call whose token the gateway does not take is made once more, with another one.
func (s *Session) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	for again := false; ; again = true {
		token, err := s.fresh(ctx)
		if err != nil {
			return err
		}
		err = s.gateway.conn.Invoke(withToken(placeOf(s.kept.Session).in(ctx), token), method, args, reply, options...)
		if !noToken(err) {
			return err
		}
		if s.drop(token); again {
			return err
		}
	}
}

// NewStream implements [grpc.ClientConnInterface]. No stream outlives the token with which it began: it ends with TOKEN_EXPIRED,
// and the next one begins with another token.
func (s *Session) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	token, err := s.fresh(ctx)
	if err != nil {
		return nil, err
	}
	stream, err := s.gateway.conn.NewStream(withToken(placeOf(s.kept.Session).in(ctx), token), desc, method, options...)
	if err != nil {
		return nil, err
	}
	return tokenStream{stream, s, token}, nil
}

// tokenStream is a stream that tells its session when its token is not taken any more.
type tokenStream struct {
	grpc.ClientStream
	session *Session
	token   string
}

// RecvMsg implements [grpc.ClientStream].
func (t tokenStream) RecvMsg(m any) error {
	err := t.ClientStream.RecvMsg(m)
	if noToken(err) {
		t.session.drop(t.token)
	}
	return err
}

// BeginAnother asks for a challenge for another pin to sign, so that it is paired with the wearer too. The session that
// [Gateway.Open] then opens is that pin's.
func (s *Session) BeginAnother(ctx context.Context, pin PinID) (Begun, error) {
	var begun *gatewayv1.Begun
	err := s.consent(access.PairAnother, pin.String(), func(consent string) (err error) {
		begun, err = s.calls.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{
			Pin: pin.String(), AppKey: s.app.signer.JWK(), Consent: consent,
		}.Build())
		return err
	})
	return begunOf(begun, true, err)
}

// Open opens the session of another pin that [Session.BeginAnother] has begun.
func (s *Session) Open(ctx context.Context, begun Begun, proof Signed) (*Session, error) {
	return s.gateway.Open(ctx, s.app, begun, proof)
}

// End ends the session, for ever.
func (s *Session) End(ctx context.Context) error {
	_, err := s.calls.EndSession(ctx, &gatewayv1.EndSessionRequest{})
	return callError(err)
}

// EndOther ends another session of the wearer.
func (s *Session) EndOther(ctx context.Context, other SessionID) error {
	return s.consent(access.EndSession, other.String(), func(consent string) error {
		_, err := s.calls.EndSession(ctx, gatewayv1.EndSessionRequest_builder{Session: other.String(), Consent: consent}.Build())
		return err
	})
}

// ReportLost retires a pin of the wearer, and ends its sessions, and so with the pins that those have paired. If it is the session's own,
// the session can pair another pin, export and erase, and nothing else.
func (s *Session) ReportLost(ctx context.Context, pin PinID) error {
	return s.consent(access.ReportLost, pin.String(), func(consent string) error {
		_, err := s.calls.ReportLost(ctx, gatewayv1.ReportLostRequest_builder{Pin: pin.String(), Consent: consent}.Build())
		return err
	})
}

// consent makes a call with the app's consent to an act.
func (s *Session) consent(act access.Act, target string, call func(consent string) error) error {
	return callError(s.signed(func(epoch uint32, now time.Time) (string, error) {
		return s.app.signer.Consent(s.kept.Games, epoch, access.Consent{Session: s.kept.Session, Act: act, Target: target}, now)
	}, call))
}

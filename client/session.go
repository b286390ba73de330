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

// App is the identity of a program that acts for a wearer. Each app has its own signing key. Challenges and sessions are bound to that key,
// so no other program can open or renew the app's sessions.
type App struct {
	secret [32]byte
	signer access.Signer
}

// NewApp returns an App with a new random key.
func NewApp() *App {
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails
	return RestoreApp(secret)
}

// RestoreApp recreates an App from the value that [App.Secret] returned.
func RestoreApp(secret [32]byte) *App { return &App{secret, access.NewSigner(secret)} }

// Secret returns the seed of the app's private key, for use with [RestoreApp]. Anyone who has the seed can impersonate the app, so store it
// securely.
func (a *App) Secret() [32]byte { return a.secret }

// String returns a fixed placeholder, so that printing an *App does not reveal its secret.
func (a *App) String() string { return "an app" }

// Begun holds the state of an unfinished sign-in: the challenge that the pin must sign, and the data needed to submit the pin's proof.
// [Gateway.Begin] returns a Begun, and [Gateway.Open] completes the sign-in. A program can store a Begun to resume the sign-in after a
// restart.
type Begun struct {
	// Challenge is the value that the pin must sign. The app and the pin must display the same [Digits] for it.
	Challenge Challenge
	// Lasts is how long the challenge remains valid, measured from the gateway's response.
	Lasts time.Duration
	// Ticket is an encrypted copy of the challenge, which only gateways can read. [Gateway.Open] sends it back.
	Ticket []byte
	// Games is the id of the Games that the gateway serves.
	Games string
	// Pairs reports whether completing the sign-in also pairs the pin with a wearer. It is false if the pin is already paired.
	Pairs bool
}

// Begin starts a sign-in by requesting a challenge for the pin to sign. Pass the result and the pin's proof to [Gateway.Open]. If the pin
// is not paired yet, Open pairs it with a new wearer.
func (g *Gateway) Begin(ctx context.Context, app *App, pin PinID) (Begun, error) {
	begun, err := g.gateway.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{Pin: pin.String(), AppKey: app.signer.JWK()}.Build())
	if ReasonOf(err) != gatewayv1.Reason_REASON_PAIRED_ELSEWHERE {
		return begunOf(begun, true, err)
	}
	begun, err = g.gateway.BeginSession(ctx, gatewayv1.BeginSessionRequest_builder{Pin: pin.String(), AppKey: app.signer.JWK()}.Build())
	return begunOf(begun, false, err)
}

// BeginWithCode is like [Gateway.Begin], but the sign-in pairs a new pin with an existing wearer. The code argument identifies that wearer.
// It is a one-time code from [Operator.PairingCode].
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

// Open completes a sign-in and returns the new session. The proof is the pin's signed statement for begun.Challenge. Open is idempotent. If
// it fails with reason CHALLENGE_EXPIRED, start again with [Gateway.Begin].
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

// RegisterSoftwarePin adds a software pin to the roster, using a one-time code from [Operator.PinCode]. It is idempotent. Afterwards, pair
// the pin with [Gateway.Enter].
func (g *Gateway) RegisterSoftwarePin(ctx context.Context, key PublicKey, code string) error {
	_, err := g.gateway.RegisterSoftwarePin(ctx, gatewayv1.RegisterSoftwarePinRequest_builder{PublicKey: key[:], Code: code}.Build())
	return callError(err)
}

// between is the time from one instant to another, both as a gateway tells them.
func between(from, to int64) time.Duration { return time.UnixMilli(to).Sub(time.UnixMilli(from)) }

// Enter opens a session for a pin that can sign without a button press, such as a software pin. It gets a challenge with [Gateway.Begin],
// signs the challenge with the prove callback, and passes the proof to [Gateway.Open].
//
// After a transient error or an expired challenge, Enter retries until ctx is done. The optional callback "failed" receives each error that
// leads to a retry.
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

// Session makes gateway calls on behalf of one wearer. It renews its access token automatically and is safe for concurrent use.
//
// Session implements [grpc.ClientConnInterface], so the generated gRPC clients in pinfold/proto can use it to make authenticated calls.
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

// Kept is the state that an app saves in order to resume a session after a restart. [Session.Kept] returns it, and [Gateway.Resume]
// recreates the session from it. It contains no secrets, so the app must also save [App.Secret].
type Kept struct {
	Session SessionID `json:"session"` // session's id
	Wearer  WearerID  `json:"wearer"`  // wearer that the session acts for
	Pin     PinID     `json:"pin"`     // pin that opened the session
	Games   string    `json:"games"`   // id of the Games
	Epoch   uint32    `json:"epoch"`   // latest known epoch of the log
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

// Resume recreates an earlier session from its saved state. The kept argument is that state, as returned by [Session.Kept]. The app must be
// the one that opened the session. Resume does not contact the gateway. The session requests an access token on its first call.
func (g *Gateway) Resume(app *App, kept Kept) *Session {
	s := &Session{kept: kept, gateway: g, app: app, turn: make(chan struct{}, 1), epoch: kept.Epoch}
	s.calls = gatewayv1.NewGatewayServiceClient(s)
	return s
}

// Over returns a copy of the session that makes its calls through g.
func (s *Session) Over(g *Gateway) *Session { return g.Resume(s.app, s.Kept()) }

// Kept returns the state that an app must save to resume the session with [Gateway.Resume]. Only the Epoch field can change between calls.
// It changes when the session detects that the log was restored from a backup.
func (s *Session) Kept() Kept {
	kept := s.kept
	s.mu.Lock()
	defer s.mu.Unlock()
	kept.Epoch = s.epoch
	return kept
}

// String returns a description with the session's id. It contains no secrets.
func (s *Session) String() string { return "session " + s.kept.Session.String() }

// Wearer returns the id of the wearer that the session acts for.
func (s *Session) Wearer() WearerID { return s.kept.Wearer }

// Pin returns the id of the pin that opened the session.
func (s *Session) Pin() PinID { return s.kept.Pin }

// Seq returns the log sequence at which the session's pin was paired with the wearer. Pass it as minSeq to a read that must reflect the
// pairing. Seq returns 0 if the pin was already paired before this sign-in, or if the session came from [Gateway.Resume].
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

// AccessToken returns the session's short-lived access token, and renews it first if it is close to expiry. Use it for requests that do not
// go through this package, in the header "authorization: Bearer TOKEN".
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

// Invoke implements [grpc.ClientConnInterface]. It adds the session's access token to a unary call. If the gateway rejects the token,
// Invoke renews it and retries the call once.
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

// NewStream implements [grpc.ClientConnInterface]. It adds the session's access token to a streaming call. When that token expires, the
// stream fails with reason TOKEN_EXPIRED. The caller can then open a new stream, which uses a renewed token.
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

// BeginAnother starts pairing an additional pin with the wearer, by requesting a challenge for that pin to sign. Pass the result and the
// pin's proof to [Session.Open], which returns a separate session for the new pin. In a young session, BeginAnother fails with reason
// YOUNG_SESSION. Call it again at the time that [WaitOf] returns.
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

// Open completes a pairing that [Session.BeginAnother] started, and returns a new session for the added pin.
func (s *Session) Open(ctx context.Context, begun Begun, proof Signed) (*Session, error) {
	return s.gateway.Open(ctx, s.app, begun, proof)
}

// End permanently ends this session, which signs the app out.
func (s *Session) End(ctx context.Context) error {
	_, err := s.calls.EndSession(ctx, &gatewayv1.EndSessionRequest{})
	return callError(err)
}

// EndOther permanently ends another session of the same wearer. If the calling session is young, the gateway delays the action and the call
// returns an error with reason YOUNG_SESSION. Pass the error to [WaitOf] to get the due time. The action runs automatically at that time,
// unless an older session cancels it.
func (s *Session) EndOther(ctx context.Context, other SessionID) error {
	return s.consent(access.EndSession, other.String(), func(consent string) error {
		_, err := s.calls.EndSession(ctx, gatewayv1.EndSessionRequest_builder{Session: other.String(), Consent: consent}.Build())
		return err
	})
}

// ReportLost retires one of the wearer's pins and ends that pin's sessions. Someone who found the lost pin may have used it to add other
// pins to the account. ReportLost therefore also retires the pins that were added using the lost pin, and ends their sessions.
//
// The calling session stays open even if it was opened with the lost pin. In that case, the session can only pair another pin, export the
// wearer's data or erase the wearer.
//
// If the calling session is young, the gateway delays the action and the call returns an error with reason YOUNG_SESSION. Pass the error to
// [WaitOf] to get the due time. The action runs automatically at that time, unless an older session cancels it.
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

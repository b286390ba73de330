package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/client/clienttest"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const day = 24 * time.Hour

// called checks how often a method was called.
func called(t *testing.T, g *fakeGateway, method string, want int) {
	t.Helper()
	g.Look(func() {
		if got := g.Calls[method]; got != want {
			t.Errorf("%s was called %d times, want %d", method, got, want)
		}
	})
}

// check makes a call, which must go well.
func check(t *testing.T, s *client.Session) {
	t.Helper()
	face, err := s.Face(t.Context(), 0)
	if err != nil || face.GetWearer() != s.Wearer().String() {
		t.Errorf("got %v, %v, want the face of %v", face, err, s.Wearer())
	}
}

// checkMany makes many calls at the same time.
func checkMany(t *testing.T, s *client.Session, calls int) {
	t.Helper()
	var all sync.WaitGroup
	for range calls {
		all.Go(func() { check(t, s) })
	}
	all.Wait()
}

// failing returns that so many calls of the method fail, before or after they have had their effect.
func failing(method string, times int, after bool, err error) func(string, bool) error {
	return func(m string, late bool) error {
		if m != method || late != after || times == 0 {
			return nil
		}
		times--
		return err
	}
}

func refused(reason gatewayv1.Reason) error { return serve.Errorf(codes.Unauthenticated, reason, "no") }

// TestOpen: whoever has the pin has its wearer's session, with the proof that was asked for, in time, and as often as the answer
// is lost.
func TestOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake, app, pin := newGateway(), client.NewApp(), client.NewPin()
		g := connect(t, fake)
		begun, err := g.Begin(t.Context(), app, pin.ID())
		if err != nil || !begun.Pairs || begun.Lasts != access.TicketLife || begun.Games != clienttest.Games {
			t.Fatalf("got %+v, %v, want a pairing for %v", begun, err, access.TicketLife)
		}
		proof := pin.Prove(begun.Challenge, client.Now())
		if _, err := g.Open(t.Context(), client.NewApp(), begun, proof); client.ReasonOf(err) != gatewayv1.Reason_REASON_NOT_ALLOWED {
			t.Errorf("another app: got %v, want NOT_ALLOWED", err)
		}
		<-time.After(begun.Lasts - time.Millisecond)
		first, err := g.Open(t.Context(), app, begun, proof)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := g.Open(t.Context(), app, begun, proof); err != nil || again.Kept() != first.Kept() || again.Seq() != first.Seq() || again.Seq() == 0 {
			t.Errorf("again: got %+v, %v, want %+v", again, err, first)
		}
		<-time.After(time.Millisecond)
		if _, err := g.Open(t.Context(), app, begun, proof); client.ReasonOf(err) != gatewayv1.Reason_REASON_CHALLENGE_EXPIRED {
			t.Errorf("too late: got %v, want CHALLENGE_EXPIRED", err)
		}
		begun, err = g.Begin(t.Context(), client.NewApp(), pin.ID())
		if err != nil || begun.Pairs {
			t.Errorf("got %+v, %v, want that the pin is paired", begun, err)
		}
		other := enter(t, g, client.NewApp(), pin)
		if other.Wearer() != first.Wearer() || other.Pin() != pin.ID() || other.Kept().Session == first.Kept().Session || other.Seq() != 0 {
			t.Errorf("got %+v, want another session of %v", other.Kept(), first.Wearer())
		}
		check(t, first)
		check(t, other)
	})
}

// TestEnterAgain: a challenge that has expired is asked for anew, and so is one whose answer was lost, with pauses.
func TestEnterAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		fault func(string, bool) error
		took  time.Duration
	}{
		"expired":            {failing("PairPin", 3, false, refused(gatewayv1.Reason_REASON_CHALLENGE_EXPIRED)), 70 * time.Millisecond},
		"the answer is lost": {failing("PairPin", 1, true, status.Error(codes.Unavailable, "lost")), 10 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fake, pin, began := newGateway(), client.NewPin(), time.Now()
				fake.Fault = tt.fault
				told := 0
				s, err := connect(t, fake).Enter(t.Context(), client.NewApp(), pin.ID(), prover(pin), func(error) { told++ })
				if took := time.Since(began); err != nil || told == 0 || !jittered(took, tt.took) {
					t.Fatalf("got %v after %v and %d errors told, want none after %v", err, took, told, tt.took)
				}
				check(t, s)
			})
		})
	}
}

// TestRenewed: an access token is renewed before it ends, once for all who call at the same time, and no sooner.
func TestRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake := newGateway()
		s := open(t, fake)
		for i, after := range []time.Duration{0, access.TokenLife*2/3 - time.Second, time.Second, time.Minute, day} {
			<-time.After(after)
			checkMany(t, s, 50)
			called(t, fake, "RenewSession", []int{0, 0, 1, 1, 2}[i])
		}
	})
}

// TestSignsAgain: where the gateway's time or epoch is another one than an app knows, it signs again with what it is told, whoever
// asks meanwhile. After that it knows.
func TestSignsAgain(t *testing.T) {
	for name, tt := range map[string]struct {
		ahead    time.Duration
		epoch    uint32
		renewals int // until one is granted
	}{
		"as it was": {0, 1, 1}, "60 days ahead": {60 * day, 1, 2}, "60 days behind": {-60 * day, 1, 2}, "restored": {0, 7, 2}, "all at once": {60 * day, 7, 3},
	} {
		for _, restarted := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fake, app := newGateway(), client.NewApp()
					g := connect(t, fake)
					s := enter(t, g, app, client.NewPin())
					<-time.After(access.TokenLife)
					fake.Change(func() { fake.Ahead, fake.Epoch = tt.ahead, tt.epoch })
					if restarted {
						s = restart(t, g, app, s)
					}
					checkMany(t, s, 50)
					called(t, fake, "RenewSession", tt.renewals)
					<-time.After(access.TokenLife)
					checkMany(t, s, 50)
					called(t, fake, "RenewSession", tt.renewals+1)
					called(t, fake, "BeginSession", 0)
				})
			})
		}
	}
}

// restart returns the session as an app has it that was started again.
func restart(t *testing.T, g *client.Gateway, app *client.App, s *client.Session) *client.Session {
	t.Helper()
	text, err := json.Marshal(s.Kept())
	if err != nil {
		t.Fatal(err)
	}
	var kept client.Kept
	if err := json.Unmarshal(text, &kept); err != nil || kept != s.Kept() {
		t.Fatalf("%s is read as %+v, %v", text, kept, err)
	}
	return g.Resume(client.RestoreApp(app.Secret()), kept)
}

// TestRenewalFails: while a token is good, a renewal that fails is nobody's trouble, and is not tried at each call. Once it has
// ended, the error says whether trying again can help.
func TestRenewalFails(t *testing.T) {
	for name, lost := range map[string]bool{"away": false, "the answer is lost": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fake := newGateway()
				s := open(t, fake)
				fake.Change(func() { fake.Fault = failing("RenewSession", 4, lost, status.Error(codes.Unavailable, "later")) })
				<-time.After(access.TokenLife * 2 / 3)
				for tries := range 2 {
					checkMany(t, s, 50)
					called(t, fake, "RenewSession", 1+tries)
					<-time.After(20 * time.Second)
				}
				<-time.After(access.TokenLife)
				if _, err := s.Face(t.Context(), 0); !client.Passes(err) {
					t.Errorf("got %v, want an error that passes", err)
				}
				check(t, s)
				called(t, fake, "RenewSession", 5)
			})
		})
	}
}

// silent is a connection on which a method is never answered.
type silent struct {
	grpc.ClientConnInterface
	method string
}

func (c silent) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	if strings.HasSuffix(method, c.method) {
		<-ctx.Done()
		return status.FromContextError(ctx.Err()).Err()
	}
	return c.ClientConnInterface.Invoke(ctx, method, args, reply, options...)
}

// TestRenewalSilent: a renewal that is not answered holds up one call for a while, and no other for longer than it has time.
// What is tried again then goes through.
func TestRenewalSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := enter(t, client.New(silent{clienttest.Serve(t, newGateway()), "/RenewSession"}), client.NewApp(), client.NewPin())
		<-time.After(access.TokenLife * 2 / 3)
		began := time.Now()
		var all sync.WaitGroup
		all.Go(func() {
			check(t, s)
			if took := time.Since(began); took != 20*time.Second {
				t.Errorf("it took %v, want 20 s", took)
			}
		})
		synctest.Wait()
		check(t, s) // meanwhile
		if took := time.Since(began); took != 0 {
			t.Errorf("another call took %v, want none", took)
		}
		all.Wait()
		<-time.After(access.TokenLife)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		tries := 0
		err := client.Persist(ctx, func(ctx context.Context) error {
			tries++
			_, err := s.Face(ctx, 0)
			return err
		}, nil)
		if !errors.Is(err, context.DeadlineExceeded) || tries != 3 {
			t.Errorf("got %v after %d tries, want that time was over in the third", err, tries)
		}
	})
}

// TestRenewalRefused: what cannot be made good by signing again ends at once, and what a gateway finds fault with each time, soon.
func TestRenewalRefused(t *testing.T) {
	telling := func(reason gatewayv1.Reason, name, value string) error {
		return serve.ErrorTelling(map[string]string{name: value}, codes.FailedPrecondition, reason, "no")
	}
	clock, epoch := gatewayv1.Reason_REASON_CLOCK_WRONG, gatewayv1.Reason_REASON_EPOCH_CHANGED
	for name, tt := range map[string]struct {
		err   error
		calls int
	}{
		"the session has ended": {refused(gatewayv1.Reason_REASON_SESSION_ENDED), 1},
		"another's":             {refused(gatewayv1.Reason_REASON_NOT_ALLOWED), 1},
		"a clock":               {telling(clock, "time_ms", "1626966000000"), 3},
		"the end of time":       {telling(clock, "time_ms", "9223372036854775807"), 3},
		"no clock":              {refused(clock), 1},
		"before all clocks":     {telling(clock, "time_ms", "-1"), 1},
		"a clock of words":      {telling(clock, "time_ms", "noon"), 1},
		"an epoch":              {telling(epoch, "epoch", "9"), 3},
		"no epoch":              {telling(epoch, "epoch", "4294967296"), 1},
		"granted already":       {refused(gatewayv1.Reason_REASON_STALE), 3},
	} {
		t.Run(name, func(t *testing.T) {
			fake, app := newGateway(), client.NewApp()
			g := connect(t, fake)
			s := restart(t, g, app, enter(t, g, app, client.NewPin()))
			fake.Change(func() { fake.Fault = failing("RenewSession", tt.calls, false, tt.err) })
			if _, err := s.Face(t.Context(), 0); client.ReasonOf(err) != client.ReasonOf(tt.err) || client.Passes(err) {
				t.Errorf("got %v, want %v", err, tt.err)
			}
			called(t, fake, "RenewSession", tt.calls)
			check(t, s)
		})
	}
}

// TestSessionEnded: it is found out at the next renewal, though the token would be good yet, and remains so.
func TestSessionEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake := newGateway()
		s := open(t, fake)
		fake.Change(func() {
			fake.Fault = failing("RenewSession", -1, false, refused(gatewayv1.Reason_REASON_SESSION_ENDED))
		})
		check(t, s)
		<-time.After(access.TokenLife * 2 / 3)
		for range 2 {
			if _, err := s.Face(t.Context(), 0); client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED || client.Passes(err) {
				t.Errorf("got %v, want SESSION_ENDED", err)
			}
		}
	})
}

// TestTokenRefused: a call whose token is not taken is made again with another one, once.
func TestTokenRefused(t *testing.T) {
	for _, reason := range []gatewayv1.Reason{gatewayv1.Reason_REASON_TOKEN_EXPIRED, gatewayv1.Reason_REASON_NO_TOKEN} {
		for times, want := range map[int]gatewayv1.Reason{1: gatewayv1.Reason_REASON_UNSPECIFIED, -1: reason} {
			t.Run(fmt.Sprint(reason, " ", times), func(t *testing.T) {
				fake := newGateway()
				s := open(t, fake)
				fake.Change(func() { fake.Fault = failing("GetFace", times, false, refused(reason)) })
				if _, err := s.Face(t.Context(), 0); client.ReasonOf(err) != want {
					t.Errorf("got %v, want %v", err, want)
				}
				called(t, fake, "GetFace", 2)
				called(t, fake, "RenewSession", 1)
			})
		}
	}
}

// TestTokensRefused: of all who are told so at the same time, one gets another token.
func TestTokensRefused(t *testing.T) {
	fake := newGateway()
	s := open(t, fake)
	fake.Change(func() { fake.Epoch = 2 }) // tokens are of one log
	checkMany(t, s, 50)
	called(t, fake, "RenewSession", 2)
}

// TestWatchGoesOn: a watch goes on with another token when one has ended, and its caller sees nothing of it.
func TestWatchGoesOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fake := newGateway()
		fake.watches = []watched{{seqs: []uint64{1}}, {seqs: []uint64{2}}, {}, {seqs: []uint64{3}}}
		s, began := open(t, fake), time.Now()
		var got []uint64
		for face, err := range s.Watch(t.Context(), 0) {
			if err != nil {
				t.Errorf("after %v: got %v, want nothing of it", time.Since(began), err)
			}
			if got = append(got, face.GetSeq()); face.GetSeq() == 3 {
				break
			}
		}
		if took := time.Since(began); !slices.Equal(got, []uint64{1, 2, 3}) || took != 3*access.TokenLife {
			t.Errorf("got %v in %v, want 1, 2 and 3 in %v", got, took, 3*access.TokenLife)
		}
		called(t, fake, "RenewSession", 3)
	})
}

// TestWatchRefused: a gateway that takes no token, however new, is asked with pauses, and the caller is told.
func TestWatchRefused(t *testing.T) {
	expired := refused(gatewayv1.Reason_REASON_TOKEN_EXPIRED)
	for name, prepare := range map[string]func(*fakeGateway){
		"at once":       func(g *fakeGateway) { g.Fault = failing("WatchFace", -1, false, expired) },
		"after a face":  func(g *fakeGateway) { g.watches = slices.Repeat([]watched{{seqs: []uint64{1}, err: expired}}, 10_000) },
		"with no token": func(g *fakeGateway) { g.session = func(s *gatewayv1.Session) { s.SetAccessToken("") } },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fake := newGateway()
				s := open(t, fake)
				fake.Change(func() { prepare(fake); fake.Epoch++ })
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				told := 0
				for _, err := range s.Watch(ctx, 0) {
					if err != nil {
						told++
					}
				}
				fake.Look(func() {
					if renewals := fake.Calls["RenewSession"]; told < 70 || told > 105 || renewals > told+10 {
						t.Errorf("%d errors were told and %d renewals asked for in a minute, want one per 0.75 s, the mean of the longest backoff", told, renewals)
					}
				})
			})
		})
	}
}

// TestConsent: what a token alone cannot have done goes through, whatever the app knows of the gateway's time and epoch.
func TestConsent(t *testing.T) {
	for name, change := range map[string]func(*fakeGateway){
		"as it was":      func(*fakeGateway) {},
		"60 days behind": func(g *fakeGateway) { g.Ahead = -60 * day },
		"all at once":    func(g *fakeGateway) { g.Ahead, g.Epoch = 60*day, 2 },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fake, app, pin, another := newGateway(), client.NewApp(), client.NewPin(), client.NewPin()
				g := connect(t, fake)
				s, thief := enter(t, g, app, pin), enter(t, g, client.NewApp(), pin)
				fake.Change(func() { change(fake) })
				begun, err := s.BeginAnother(t.Context(), another.ID())
				if err != nil {
					t.Fatal(err)
				}
				with, err := g.Open(t.Context(), app, begun, another.Prove(begun.Challenge, client.Now()))
				if err != nil || with.Wearer() != s.Wearer() || with.Pin() != another.ID() {
					t.Errorf("got %+v, %v, want a session of %v with the other pin", with, err, s.Wearer())
				}
				if err := restart(t, g, app, s).EndOther(t.Context(), thief.Kept().Session); err != nil {
					t.Error(err)
				}
				if err := restart(t, g, app, with).ReportLost(t.Context(), pin.ID()); err != nil {
					t.Error(err)
				}
				for _, ended := range []*client.Session{s, thief} {
					if _, err := ended.Face(t.Context(), 0); client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
						t.Errorf("got %v, want SESSION_ENDED", err)
					}
				}
				check(t, with)
				if err := with.End(t.Context()); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// TestHostileBegun: what is no challenge is an error, and no panic; what is no time is one.
func TestHostileBegun(t *testing.T) {
	for _, size := range []int{0, 31, 33} {
		fake := newGateway()
		fake.begun = func(b *gatewayv1.Begun) { b.SetChallenge(make([]byte, size)) }
		if _, err := connect(t, fake).Begin(t.Context(), client.NewApp(), client.PinID{}); err == nil || !strings.Contains(err.Error(), "bytes: want 32") {
			t.Errorf("%d bytes: got %v, want an error about them", size, err)
		}
	}
	for _, tt := range []struct {
		time, end int64
		want      time.Duration
	}{{1000, 0, -time.Second}, {-1, math.MaxInt64, math.MaxInt64}, {math.MaxInt64, math.MinInt64, math.MinInt64}} {
		fake := newGateway()
		fake.begun = func(b *gatewayv1.Begun) { b.SetTimeMs(tt.time); b.SetExpiresMs(tt.end) }
		if b, err := connect(t, fake).Begin(t.Context(), client.NewApp(), client.PinID{}); err != nil || b.Lasts != tt.want {
			t.Errorf("from %d to %d: got %v, %v, want %v", tt.time, tt.end, b.Lasts, err, tt.want)
		}
	}
}

// TestHostileSession: ids that are none open no session. Whatever is said of a token's time, calls go on, and renew it seldom.
func TestHostileSession(t *testing.T) {
	for name, say := range map[string]func(*gatewayv1.Session){
		"no id":             func(s *gatewayv1.Session) { s.SetId("") },
		"a long id":         func(s *gatewayv1.Session) { s.SetId(strings.Repeat("0", 1_000_000)) },
		"another wearer":    func(s *gatewayv1.Session) { s.SetWearer("somebody") },
		"a pin in capitals": func(s *gatewayv1.Session) { s.SetPin("ABCDEF0123456789") },
	} {
		fake, pin := newGateway(), client.NewPin()
		fake.session = say
		_, err := connect(t, fake).Enter(t.Context(), client.NewApp(), pin.ID(), prover(pin), nil)
		if err == nil || !strings.HasPrefix(err.Error(), "invalid session from the gateway: ") || len(err.Error()) > 300 {
			t.Errorf("%s: got %.400v, want an error that says so", name, err)
		}
	}
	for name, say := range map[string]func(*gatewayv1.Session){
		"it has ended":         func(s *gatewayv1.Session) { s.SetExpiresMs(s.GetTimeMs() - 1) },
		"before all time":      func(s *gatewayv1.Session) { s.SetExpiresMs(math.MinInt64) },
		"at the end of time":   func(s *gatewayv1.Session) { s.SetExpiresMs(math.MaxInt64) },
		"now is the end":       func(s *gatewayv1.Session) { s.SetTimeMs(math.MaxInt64) },
		"now is the beginning": func(s *gatewayv1.Session) { s.SetTimeMs(math.MinInt64) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fake := newGateway()
				fake.session = say
				s := open(t, fake)
				for range 60 {
					checkMany(t, s, 10)
					<-time.After(time.Minute)
				}
				fake.Look(func() {
					if n := fake.Calls["RenewSession"]; n > 2*60 {
						t.Errorf("%d renewals in an hour, want at most one for each minute's calls, signed twice", n)
					}
				})
			})
		})
	}
}

// TestOperator: the token is read at each call, as it ends, and without one nothing is registered.
func TestOperator(t *testing.T) {
	fake, pin := newGateway(), client.NewPin()
	g := connect(t, fake)
	path := filepath.Join(t.TempDir(), "operator.token")
	o := g.Operator(client.TokenFile(path))
	if err := o.Register(t.Context(), pin.Key()); err == nil || !strings.Contains(err.Error(), path) || client.Passes(err) {
		t.Errorf("got %v, want an error that names %s", err, path)
	}
	token, err := fake.Operator()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		text   string
		reason gatewayv1.Reason
	}{{"nonsense", gatewayv1.Reason_REASON_NO_TOKEN}, {token + "\n", gatewayv1.Reason_REASON_UNSPECIFIED}} {
		if err := os.WriteFile(path, []byte(tt.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := o.Register(t.Context(), pin.Key()); client.ReasonOf(err) != tt.reason || err == nil != (tt.reason == 0) {
			t.Errorf("%.20q: got %v, want %v", tt.text, err, tt.reason)
		}
	}
	fake.Look(func() {
		if fake.Keys[pin.ID()] != pin.Key() {
			t.Error("the pin is not registered")
		}
	})
}

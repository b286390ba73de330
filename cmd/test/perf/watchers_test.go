//go:build long

package perf

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var (
	viewers  = flag.Int("viewers", 10_000, "wearers who watch their faces in TestWatchers, an even number")
	tapsLoad = flag.Int("taps", 1000, "taps a second in TestWatchers")
)

const (
	tapsWarm = 5   // seconds of which nothing is printed
	tapsTold = 15  // seconds behind those
	pageWays = 16  // connections over which the pins of those deliver who watch in a browser
	atOnce   = 256 // wearers who enter, or begin to watch, at the same time
)

// TestWatchers prints what an open watch takes of the memory of a `pinfold up`, and how long it is from the delivery of the second
// half of a tap until the faces of both wearers show the friendship. It asserts no duration, but that each friendship is shown, and
// that no face goes back. The phones share the processors with the gateway. Beside each figure stands that of a relay.
func TestWatchers(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // each phone has a memory of its own
	shown, data, binary := filepath.Join(t.TempDir(), "gateway"), t.TempDir(), harness.BuildBinary(t)
	harness.MustRun(t, "certs", "--out", filepath.Dir(shown), "--host", "localhost,127.0.0.1")
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM([]byte(harness.ReadText(t, filepath.Join(shown, "ca.crt"))))
	secured := []string{"--tls-cert", filepath.Join(shown, "tls.crt"), "--tls-key", filepath.Join(shown, "tls.key")}
	up, relay := []string{binary, "up", "--data", data, "--log-level", "error"}, []string{harness.AsProgram(t, t.TempDir(), "relay")}

	a := letIn(t, startStage(t, up, nil), filepath.Join(data, "keys", access.OperatorTokenFile))
	for _, way := range []struct {
		name  string
		watch watching
		trust *tls.Config // nil = plain text
		flags []string
	}{
		{"gRPC", (*viewer).watchByPhone, nil, nil},
		{"Connect", (*viewer).watchByPage, nil, nil},
		{"gRPC through TLS", (*viewer).watchByPhone, &tls.Config{RootCAs: authorities}, secured},
		{"Connect through TLS", (*viewer).watchByPage, &tls.Config{RootCAs: authorities}, secured},
	} {
		t.Run(way.name, func(t *testing.T) {
			t.Run("up", func(t *testing.T) { a.measure(t, startStage(t, up, way.trust, way.flags...), way.watch) })
			t.Run("relay", func(t *testing.T) { a.anew().measure(t, startStage(t, relay, way.trust, way.flags...), way.watch) })
		})
	}
}

// measure has all watch and tap, prints what that took, and ends the stage.
func (a *audience) measure(t *testing.T, s *stage, by watching) {
	t.Helper()
	before := s.settled(t)
	leave := a.watch(t, s, by)
	each := (s.settled(t) - before) / float64(len(a.viewers))
	a.tap(t, tapsWarm**tapsLoad)
	worked := s.worked(t)
	took := a.tap(t, tapsTold**tapsLoad)
	worked = s.worked(t) - worked
	t.Logf("%d watches take %.1f KiB each; from the second half to both faces, at %d taps/s: %v; each tap takes %.2f ms of a core",
		len(a.viewers), each/1024, *tapsLoad, took, worked.Seconds()*1e3/float64(len(took)))
	leave()
	s.up.Stop(t)
}

// stage is a `pinfold up`, or a relay, whose faces are watched.
type stage struct {
	up                   *harness.Process
	gateway, page, admin string // where it is called, the last two by HTTP
	trust                *tls.Config
	phones               []grpc.ClientConnInterface
}

// startStage starts a program with its first arguments.
func startStage(t *testing.T, command []string, trust *tls.Config, flags ...string) *stage {
	t.Helper()
	s := &stage{gateway: harness.FreeAddress(t), page: harness.FreeAddress(t), admin: harness.FreeAddress(t), trust: trust}
	s.up = harness.NewProcess(t, command[0], slices.Concat(command[1:], []string{"--listen", s.gateway, "--http", s.page, "--admin", s.admin}, flags)...)
	s.up.Start(t)
	t.Cleanup(s.up.Kill)
	for range pageWays {
		phone, err := s.dial()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = phone.Close() })
		s.phones = append(s.phones, phone.Conn())
	}
	if err := cmdutil.AwaitServingConn(t.Context(), s.phones[0]); err != nil {
		t.Fatal(err)
	}
	return s
}

// dial connects as a phone does, but with small buffers: this process has as many as the gateway.
func (s *stage) dial() (*client.Gateway, error) {
	by := insecure.NewCredentials()
	if s.trust != nil {
		by = credentials.NewTLS(s.trust)
	}
	return client.Dial(s.gateway, grpc.WithTransportCredentials(by), grpc.WithReadBufferSize(1<<10), grpc.WithWriteBufferSize(1<<10))
}

// settled returns the anonymous memory of the process in bytes, once it has collected its garbage and gives nothing more back.
func (s *stage) settled(t *testing.T) float64 {
	t.Helper()
	least, since := s.collected(t), 0
	for since < 5 {
		<-time.After(time.Second)
		if now := s.collected(t); now < least*0.99 {
			least, since = now, 0
		} else {
			since++
		}
	}
	return least
}

func (s *stage) collected(t *testing.T) float64 {
	t.Helper()
	answer, err := http.Get("http://" + s.admin + "/debug/pprof/heap?gc=1")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if _, err := io.Copy(io.Discard, answer.Body); err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%s, %v", answer.Status, err)
	}
	return harness.ProcessMemory(t, s.up, "RssAnon")
}

// worked is for how long the process had a core so far.
func (s *stage) worked(t *testing.T) time.Duration {
	t.Helper()
	const tick = 10 * time.Millisecond // of Linux, for programs
	_, fields, _ := strings.Cut(harness.ReadText(t, fmt.Sprintf("/proc/%d/stat", s.up.Cmd.Process.Pid)), ") ")
	var state string
	var skipped, user, system int64
	if _, err := fmt.Sscan(fields, &state, &skipped, &skipped, &skipped, &skipped, &skipped, &skipped, &skipped, &skipped, &skipped, &skipped, &user, &system); err != nil {
		t.Fatal(err)
	}
	return time.Duration(user+system) * tick
}

// watching is a way to watch, which shows each face that comes, and returns when that is over.
type watching = func(v *viewer, ctx context.Context, s *stage, show func(*gatewayv1.Face) error) error

// viewer is a wearer who watches the face of their pin.
type viewer struct {
	*harness.Person
	token string
	phone gatewayv1.GatewayServiceClient // delivers what the pin signed
	met   int                            // taps so far, each with somebody new

	mu    sync.Mutex
	shown []time.Time // when the face first showed so many friends, and one more
}

// show takes a face that was shown.
func (v *viewer) show(f *gatewayv1.Face) error {
	now := time.Now()
	v.mu.Lock()
	defer v.mu.Unlock()
	friends := int(f.GetFriends())
	if friends < len(v.shown) {
		return fmt.Errorf("the face went back from %d friends to %d", len(v.shown), friends)
	}
	for len(v.shown) < friends {
		v.shown = append(v.shown, now)
	}
	return nil
}

// since returns when the face showed that many friends, the zero time if it does not yet.
func (v *viewer) since(friends int) time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.shown) < friends {
		return time.Time{}
	}
	return v.shown[friends-1]
}

// watchByPhone watches over a connection of its own, by which the phone delivers too.
func (v *viewer) watchByPhone(ctx context.Context, s *stage, show func(*gatewayv1.Face) error) error {
	phone, err := s.dial()
	if err != nil {
		return err
	}
	defer phone.Close()
	v.phone = gatewayv1.NewGatewayServiceClient(phone.Conn())
	stream, err := v.phone.WatchFace(ctx, &gatewayv1.GetFaceRequest{}, v.bearer())
	for err == nil {
		var face *gatewayv1.Face
		if face, err = stream.Recv(); err == nil {
			err = show(face)
		}
	}
	return err
}

func (v *viewer) bearer() grpc.CallOption { return grpc.PerRPCCredentials(cmdutil.Bearer(v.token)) }

// watchByPage watches as web/lib/api.js does, over a connection of its own: HTTP/1.1, or by TLS HTTP/2.
func (v *viewer) watchByPage(ctx context.Context, s *stage, show func(*gatewayv1.Face) error) error {
	v.phone = gatewayv1.NewGatewayServiceClient(s.phones[v.Wearer[0]%pageWays])
	scheme := "http://"
	if s.trust != nil {
		scheme = "https://"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, scheme+s.page+gatewayv1.GatewayService_WatchFace_FullMethodName, strings.NewReader("\x00\x00\x00\x00\x02{}"))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/connect+json")
	request.Header.Set("Authorization", "Bearer "+v.token)
	browser := &http.Transport{TLSClientConfig: s.trust.Clone(), ForceAttemptHTTP2: true, DisableCompression: true, ReadBufferSize: 1 << 10, WriteBufferSize: 1 << 10}
	defer browser.CloseIdleConnections()
	answer, err := browser.RoundTrip(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	for {
		var head [5]byte // flags and length
		if _, err := io.ReadFull(answer.Body, head[:]); err != nil {
			return err
		}
		text := make([]byte, binary.BigEndian.Uint32(head[1:]))
		if _, err := io.ReadFull(answer.Body, text); err != nil {
			return err
		}
		var face gatewayv1.Face
		if head[0] != 0 {
			return fmt.Errorf("the watch ended: %s", text)
		}
		if err := protojson.Unmarshal(text, &face); err != nil {
			return err
		}
		if err := show(&face); err != nil {
			return err
		}
	}
}

// audience are the viewers.
type audience struct {
	viewers []*viewer
	rounds  int // of taps so far: in each, everybody meets somebody new
}

// anew returns the same people before they have met.
func (a *audience) anew() *audience {
	others := &audience{}
	for _, v := range a.viewers {
		others.viewers = append(others.viewers, &viewer{Person: v.Person, token: v.token})
	}
	return others
}

// letIn pairs the pins of an audience, and ends the stage.
func letIn(t *testing.T, s *stage, operatorToken string) *audience {
	t.Helper()
	a := &audience{}
	apps := harness.NewApps(s.phones[0], operatorToken)
	for i := range *viewers {
		a.viewers = append(a.viewers, &viewer{Person: harness.NewPerson(i)})
	}
	var entering errgroup.Group
	entering.SetLimit(atOnce)
	for first := 0; first < len(a.viewers); first += client.MaxRegister {
		part := a.viewers[first:min(first+client.MaxRegister, len(a.viewers))]
		var people []*harness.Person
		for _, v := range part {
			people = append(people, v.Person)
		}
		apps.Register(t, people...)
		for _, v := range part {
			entering.Go(func() (err error) {
				if err = apps.Pair(t.Context(), v.Person); err == nil {
					v.token, err = v.Session.AccessToken(t.Context())
				}
				return err
			})
		}
	}
	if err := entering.Wait(); err != nil {
		t.Fatal(err)
	}
	s.up.Stop(t)
	return a
}

// watch returns once each viewer has seen a face. They watch until they leave.
func (a *audience) watch(t *testing.T, s *stage, by watching) (leave func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var watches, first sync.WaitGroup
	turns := make(chan struct{}, atOnce)
	for _, v := range a.viewers {
		turns <- struct{}{}
		first.Add(1)
		watches.Go(func() {
			begun := sync.OnceFunc(func() { <-turns; first.Done() })
			defer begun()
			err := by(v, ctx, s, func(f *gatewayv1.Face) error {
				defer begun()
				return v.show(f)
			})
			if ctx.Err() == nil {
				t.Errorf("a watch ended: %v", err)
			}
		})
	}
	first.Wait()
	return func() { cancel(); watches.Wait() }
}

// newFriends are two who tap each other.
type newFriends struct {
	viewers [2]*viewer
	halves  [2]client.Signed
	met     [2]int // how many friends each has then
	due     time.Time
}

// sign has pins tap each other: in each round, everybody meets somebody new.
func (a *audience) sign(t *testing.T, taps int) (list []newFriends) {
	t.Helper()
	n := len(a.viewers) - 1
	for ; len(list) < taps; a.rounds++ {
		for i := range len(a.viewers) / 2 {
			pair := [2]*viewer{a.viewers[(a.rounds+i)%n], a.viewers[(a.rounds+n-i)%n]}
			if i == 0 {
				pair[1] = a.viewers[n]
			}
			next := newFriends{viewers: pair}
			next.halves[0], next.halves[1] = harness.TapPins(t, pair[0].Person, pair[1].Person)
			for i, v := range pair {
				v.met++
				next.met[i] = v.met
			}
			list = append(list, next)
		}
	}
	return list
}

// tap has at least that many pairs tap at a steady pace, whatever becomes of them, and returns how long each took from when the second
// half was due to be delivered.
func (a *audience) tap(t *testing.T, taps int) (took spread) {
	t.Helper()
	list := a.sign(t, taps) // beforehand: pins have processors of their own
	defer withoutCollector()()
	var phones sync.WaitGroup
	deliver := func(f newFriends, side int) {
		phones.Go(func() {
			half, v := f.halves[side], f.viewers[side]
			request := gatewayv1.DeliverRequest_builder{Statements: []*gatewayv1.SignedStatement{
				gatewayv1.SignedStatement_builder{Statement: half.Statement, Signature: half.Signature[:]}.Build(),
			}}.Build()
			r, err := v.phone.Deliver(t.Context(), request, v.bearer())
			if err != nil || r.GetAnswers()[0].GetStatus() != gatewayv1.Status_STATUS_ACCEPTED {
				t.Errorf("a half was not accepted: %v, %v", r, err)
			}
		})
	}
	began, mateBefore := time.Now(), *tapsLoad/2 // the first half of a tap comes half a second before the second
	for i := range len(list) + mateBefore {
		due := began.Add(time.Duration(i) * time.Second / time.Duration(*tapsLoad))
		if wait := time.Until(due); wait > 0 {
			<-time.After(wait)
		}
		if i < len(list) {
			deliver(list[i], 0)
		}
		if i >= mateBefore {
			list[i-mateBefore].due = due
			deliver(list[i-mateBefore], 1)
		}
	}
	phones.Wait()
	for _, f := range list {
		for i, v := range f.viewers {
			harness.Await(t, "a friendship in the face of a wearer", func() bool { return !v.since(f.met[i]).IsZero() })
		}
		took = append(took, max(f.viewers[0].since(f.met[0]).Sub(f.due), f.viewers[1].since(f.met[1]).Sub(f.due)))
	}
	return took
}

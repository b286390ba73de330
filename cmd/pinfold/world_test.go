package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/access"
	"pinfold/internal/fact"
	"pinfold/internal/merkle"
	"pinfold/internal/notary"
	"pinfold/internal/serve/porttest"
	"pinfold/internal/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	gateway "pinfold/services/gateway/server"
)

// sfhh is where a real conference is looked for, unless PINFOLD_TEST_CONTACTS names another file of it.
const sfhh = "../../../shared/data/contacts/SFHH_tij.dat.gz"

// noConference says what is missing, and where it is had.
const noConference = "no real contacts: %v. Get SFHH_tij.dat.gz, the conference SFHH of 2009, from http://www.sociopatterns.org/datasets/ " +
	"(CC0), and name it in PINFOLD_TEST_CONTACTS. MADE UP contacts are played instead"

// sfhhSummary is what that conference must give, of people, taps and awards.
var sfhhSummary = crowd.Summary{
	People: 403, Taps: 26040, Friendships: 9565, Medals: crowd.Medals{Bronze: 158, Silver: 26, Gold: 5},
	Backgrounds: 3670, CompleteCollections: 2, Halves: 52080,
}

// conference returns the contacts of the real conference and its exact results, or where its data is not on this
// machine, which is said, those of a made up crowd and the results of a dumb model.
func conference(t testing.TB) (crowd.Contacts, crowd.Summary) {
	t.Helper()
	path := cmp.Or(os.Getenv("PINFOLD_TEST_CONTACTS"), sfhh)
	if _, err := os.Stat(path); err != nil {
		t.Logf(noConference, err)
		c := crowd.Synthetic(200, 2, 1)
		return c, expect(c)
	}
	c, err := crowd.ReadContacts(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := expect(c); got != sfhhSummary {
		t.Fatalf("the dumb model says %+v, the data %+v", got, sfhhSummary)
	}
	return c, sfhhSummary
}

// expect is a dumb model of the Games: it counts.
func expect(c crowd.Contacts) crowd.Summary {
	friends := make([]map[int]bool, c.People)
	for i := range friends {
		friends[i] = map[int]bool{}
	}
	for _, e := range c.Encounters {
		friends[e.A][e.B], friends[e.B][e.A] = true, true
	}
	s := crowd.Summary{People: c.People, Taps: len(c.Encounters), Halves: uint64(2 * len(c.Encounters))}
	for _, of := range friends {
		n := len(of)
		s.Friendships += uint64(n)
		s.Backgrounds += uint64(min(n/5, 33))
		s.CompleteCollections += one(n >= 165)
		s.Medals.Bronze += one(n >= 50)
		s.Medals.Silver += one(n >= 100)
		s.Medals.Gold += one(n >= 151)
	}
	s.Friendships /= 2
	return s
}

func one(yes bool) uint64 {
	if yes {
		return 1
	}
	return 0
}

// timeless is a summary without what differs from run to run.
func timeless(s crowd.Summary) crowd.Summary {
	s.Seconds, s.HalvesPerSecond, s.Answer = 0, 0, crowd.Waited{}
	return s
}

// sameAs compares what came of a crowd with what must: halves that were delivered again because the answer was lost
// are in the log twice, and have their outcome.
func sameAs(t *testing.T, got, want crowd.Summary) {
	t.Helper()
	t.Logf("%d halves in the log, %d of them duplicates; %.1f s", got.Halves, got.Duplicates, got.Seconds)
	got = timeless(got)
	want.Duplicates = got.Duplicates
	want.Halves += got.Duplicates
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// world is a running `pinfold up` with a client.
type world struct {
	at   addresses
	data string
	conn *grpc.ClientConn
	*apps
	gateway gatewayv1.GatewayServiceClient // of the apps
	seq     uint64                         // of the last fact of the roster that the test wrote
	stop    func()                         // waits until it has ended
}

// tail returns the last n bytes.
func tail(b []byte, n int) []byte { return b[max(0, len(b)-n):] }

// freeAddress returns a loopback address that nothing listens on.
func freeAddress(t testing.TB) string {
	t.Helper()
	return net.JoinHostPort("127.0.0.1", porttest.Free(t))
}

// startUp runs `pinfold up` in this process on the folder, with changes to its flags, and returns when it serves.
func startUp(t testing.TB, data string, change ...func(*upCommand)) *world {
	t.Helper()
	return startUpLogging(t, data, slog.New(slog.DiscardHandler), change...)
}

// startUpLogging does so with a logger.
func startUpLogging(t testing.TB, data string, logger *slog.Logger, change ...func(*upCommand)) *world {
	t.Helper()
	limits := gateway.DefaultLimits()
	up := upCommand{
		storeFlags: storeFlags{Data: data, Games: "tokyo2020"},
		gatewayFlags: gatewayFlags{
			Listen: "127.0.0.1:0", Tolerance: tolerance(limits.Tolerance), PinRate: rate(limits.Rate), PinBurst: burst(limits.Burst),
			CheckpointEvery: 1000,
		},
		Admin: "127.0.0.1:0",
	}
	for _, f := range change {
		f(&up)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ready := make(chan addresses, 1)
	ended := make(chan error, 1)
	go func() {
		ended <- up.up(ctx, logger, func(_ context.Context, at addresses) error {
			ready <- at
			return nil
		})
	}()
	w := &world{data: data}
	select {
	case w.at = <-ready:
	case err := <-ended:
		t.Fatalf("up ended: %v", err)
	}
	var err error
	if w.conn, err = dialPlain(w.at.Gateway, grpc.WithUnaryInterceptor(insist)); err != nil {
		t.Fatal(err)
	}
	w.apps = newApps(w.conn, w.at.Token)
	w.gateway = gatewayv1.NewGatewayServiceClient(w.apps)
	stopped := false
	w.stop = func() {
		if stopped {
			return
		}
		stopped = true
		_ = w.conn.Close()
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("up ended: %v", err)
		}
	}
	t.Cleanup(w.stop)
	return w
}

// play lets a crowd meet through the world's gateway.
func (w *world) play(t testing.TB, c crowd.Contacts) crowd.Summary {
	t.Helper()
	people := crowd.New(crowd.Config{Gateway: w.conn, Operator: client.TokenFile(w.at.Token), Contacts: c, Seed: 1})
	s, err := people.Play(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	w.crowd(people, c.People)
	return s
}

// resting is what stopped processes left beside the log: their views, and the checkpoints that gateways signed.
type resting struct {
	views       []audit.ViewDigest
	checkpoints []merkle.Checkpoint
}

// add reads the views of these services, and the checkpoints if one of them is a gateway.
func (r *resting) add(t testing.TB, data string, services ...string) {
	t.Helper()
	for _, service := range services {
		at, err := restingSnapshot(filepath.Join(data, "views", service+".db"), service)
		if err != nil {
			t.Fatal(err)
		}
		r.views = append(r.views, audit.ViewDigest{Service: service, Seq: at.Seq, Digest: at.Digest})
		if service == "gateway" {
			for _, c := range restingCheckpoints(t, filepath.Join(data, "keys")) {
				if !slices.Contains(r.checkpoints, c) { // two gateways sign the same of one log
					r.checkpoints = append(r.checkpoints, c)
				}
			}
		}
	}
}

func restingCheckpoints(t testing.TB, keys string) (list []merkle.Checkpoint) {
	t.Helper()
	store, err := view.OpenReadOnly(filepath.Join(keys, "signed.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	signed, err := notary.Unasked(store, 0, math.MaxInt)
	if err != nil {
		t.Fatal(err)
	}
	known, err := keyFlag{filepath.Join(keys, "checkpoint.pub")}.known("tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range signed {
		c, err := merkle.OpenCheckpoint(s.Note, "tokyo2020", known)
		if err != nil || c.Size != s.Size {
			t.Fatalf("the checkpoint of %d facts: %+v, %v", s.Size, c, err)
		}
		list = append(list, c)
	}
	return list
}

// restingRewards returns the digest of the view of a stopped rewards service.
func restingRewards(t testing.TB, data string) view.Digest {
	t.Helper()
	var at resting
	at.add(t, data, "rewards")
	return at.views[0].Digest
}

// removeViews deletes the views of a stopped `pinfold up`.
func removeViews(t testing.TB, data string) {
	t.Helper()
	for _, service := range serviceNames {
		if err := os.Remove(filepath.Join(data, "views", service+".db")); err != nil {
			t.Fatal(err)
		}
	}
}

var serviceNames = []string{"gateway", "tap", "rewards", "steps"}

// person is a wearer with a pin. Who it is, the gateway says when the pin is paired.
type person struct {
	wearer  fact.WearerID
	pin     *client.Pin
	session *client.Session
}

func newPerson(i int) *person {
	return &person{pin: client.RestorePin(sha256.Sum256(fmt.Appendf(nil, "person %d", i)), 0)}
}

// apps are those of all the people whom a test lets in, and an operator's: as a connection, they make each call in the name of
// the wearer whom it names, or of any of them.
type apps struct {
	*client.Gateway
	operator *client.Operator

	mu      sync.Mutex
	of      map[string]*client.Session // by wearer, and by pin
	someone *client.Session
}

func newApps(conn grpc.ClientConnInterface, token string) *apps {
	g := client.New(conn)
	return &apps{Gateway: g, operator: g.Operator(client.TokenFile(token)), of: map[string]*client.Session{}}
}

func (a *apps) by(method string, request any) grpc.ClientConnInterface {
	if strings.Contains(method, ".OperatorService/") {
		return a.operator
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if named, ok := request.(interface{ GetWearer() string }); ok && a.of[named.GetWearer()] != nil {
		return a.of[named.GetWearer()]
	}
	if a.someone != nil {
		return a.someone
	}
	return a.Conn()
}

// Invoke implements grpc.ClientConnInterface.
func (a *apps) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return a.by(method, request).Invoke(ctx, method, request, reply, options...)
}

// NewStream implements grpc.ClientConnInterface. Whose it is, the first message says.
func (a *apps) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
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

// crowd takes in people of a crowd that was let in, and returns who they are.
func (a *apps) crowd(people *crowd.Crowd, first int) (wearers []string) {
	for i := range first {
		s := people.Session(i)
		a.take(&person{}, s)
		wearers = append(wearers, s.Wearer().String())
	}
	return wearers
}

// enter lets a person in, with whom a new pin is paired.
func (a *apps) enter(ctx context.Context, p *person) error {
	press := func(c client.Challenge) client.Signed { return p.pin.Prove(c, client.Now()) }
	s, err := a.Enter(ctx, client.NewApp(), p.pin.ID(), press, nil)
	if err == nil {
		a.take(p, s)
	}
	return err
}

// take takes up whose pin it is.
func (a *apps) take(p *person, s *client.Session) {
	p.session, p.wearer = s, s.Wearer()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.of[s.Wearer().String()], a.of[s.Pin().String()] = s, s
	if a.someone == nil {
		a.someone = s
	}
}

// sharedSecrets are the folders of those that all processes of a test share, by the names of the tests.
var sharedSecrets sync.Map

// secretsOf returns the folder of secrets of a test's cluster, with an operator's token.
func secretsOf(t testing.TB) string {
	t.Helper()
	if folder, ok := sharedSecrets.Load(t.Name()); ok {
		return folder.(string)
	}
	folder := filepath.Join(t.TempDir(), "secrets")
	if err := errors.Join(access.MakeFolder(folder, time.Now()), access.RenewOperatorToken(folder, "tokyo2020", "test", time.Now())); err != nil {
		t.Fatal(err)
	}
	sharedSecrets.Store(t.Name(), folder)
	t.Cleanup(func() { sharedSecrets.Delete(t.Name()) }) // with -count, the next run has the same name
	return folder
}

// tokenOf returns the file of that token.
func tokenOf(t testing.TB) string {
	t.Helper()
	return filepath.Join(secretsOf(t), access.OperatorTokenFile)
}

// worldAt returns the world behind a connection to a gateway of the test's cluster.
func worldAt(t testing.TB, conn *grpc.ClientConn) *world {
	t.Helper()
	w := &world{conn: conn, apps: newApps(conn, tokenOf(t))}
	w.gateway = gatewayv1.NewGatewayServiceClient(w.apps)
	return w
}

// enrol registers the pins of people and pairs them.
func (w *world) enrol(t testing.TB, people ...*person) {
	t.Helper()
	w.register(t, people...)
	for _, p := range people {
		if err := w.enter(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		w.seq = max(w.seq, p.session.Seq())
	}
}

// register registers the pins of people.
func (a *apps) register(t testing.TB, people ...*person) {
	t.Helper()
	var b gatewayv1.RegisterPinsRequest_builder
	for _, p := range people {
		b.Pins = append(b.Pins, registration(p.pin))
	}
	if _, err := gatewayv1.NewOperatorServiceClient(a).RegisterPins(t.Context(), b.Build()); err != nil {
		t.Fatal(err)
	}
}

// slotOfToday returns the quarter hour that it is, once the day in Tokyo does not end before a test has seen it counted.
func slotOfToday() client.Slot {
	const day, offset = 24 * time.Hour, 9 * time.Hour
	if left := day - (time.Duration(client.Now())*time.Millisecond+offset)%day; left < time.Minute {
		<-time.After(left)
	}
	return client.SlotAt(client.Now())
}

func registration(p *client.Pin) *gatewayv1.Registration {
	key := p.Key()
	return gatewayv1.Registration_builder{Pin: p.ID().String(), PublicKey: key[:]}.Build()
}

// tap lets two people tap their pins together, and returns both halves.
func tapPins(t testing.TB, a, b *person) (halfA, halfB client.Signed) {
	t.Helper()
	sideA, sideB := a.pin.Approach(), b.pin.Approach()
	var err error
	if halfA, err = sideA.Sign(sideB.Hello(), crowd.Midnight); err != nil {
		t.Fatal(err)
	}
	if halfB, err = sideB.Sign(sideA.Hello(), crowd.Midnight); err != nil {
		t.Fatal(err)
	}
	return halfA, halfB
}

// deliver uploads statements by the phone of a pin.
func (a *apps) deliver(ctx context.Context, carrier *client.Pin, statements ...client.Signed) (*gatewayv1.DeliverResponse, error) {
	a.mu.Lock()
	s := a.of[carrier.ID().String()]
	a.mu.Unlock()
	if s == nil {
		p := &person{pin: carrier}
		if err := a.enter(ctx, p); err != nil {
			return nil, err
		}
		s = p.session
	}
	return s.Deliver(ctx, statements...)
}

// pinfold runs a command line and returns its exit code and what it printed.
func pinfold(t testing.TB, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs record // several goroutines write, as they may into a file
	code = run(t.Context(), args, &out, &errs)
	return code, out.String(), errs.String()
}

func parseSummary(t testing.TB, text string) crowd.Summary {
	t.Helper()
	var s crowd.Summary
	d := json.NewDecoder(bytes.NewReader([]byte(text)))
	d.DisallowUnknownFields()
	if err := d.Decode(&s); err != nil {
		t.Fatalf("%v in %q", err, text)
	}
	if d.More() {
		t.Fatalf("more than one object in %q", text)
	}
	return s
}

// patience is how long anything may take. It decides nothing but how soon what hangs is given up.
const patience = 5 * time.Minute

// pollInterval is how often a test checks a condition that has no notification.
const pollInterval = 20 * time.Millisecond

// patient calls again where the limits hold it up: no app asks so much in a row.
type patient struct{ grpc.ClientConnInterface }

func (p patient) Invoke(ctx context.Context, method string, args, reply any, opts ...grpc.CallOption) error {
	for {
		err := p.ClientConnInterface.Invoke(ctx, method, args, reply, opts...)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_RATE_LIMITED {
			return err
		}
		<-time.After(10 * time.Millisecond)
	}
}

// insist calls again where the log or the vault has not answered a gateway in time: a disk that others use is that slow now and then.
func insist(ctx context.Context, method string, args, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	for end := time.Now().Add(patience); ; {
		err := invoke(ctx, method, args, reply, conn, options...)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_LOG_UNAVAILABLE || ctx.Err() != nil || time.Now().After(end) {
			return err
		}
		<-time.After(10 * time.Millisecond)
	}
}

// await returns once the condition holds.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	end := time.After(patience)
	for !holds() {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-end:
			t.Fatalf("waited %v for %s", patience, what)
		}
	}
}

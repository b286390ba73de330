package server

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"pinfold/client"
	"pinfold/internal/access"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/limits"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// forge returns the statement with a signature that its pin did not make.
func forge(s client.Signed, i int) client.Signed {
	s.Signature[i%32]++
	return s
}

// junk returns that many statements in the name of a pin, none of which it signed.
func junk(t *testing.T, by, peer person, n int) []client.Signed {
	t.Helper()
	list := halves(t, by, peer, n)
	for i, s := range list {
		list[i] = forge(s, i)
	}
	return list
}

// TestForgedFlood: who floods the gateway with bad signatures in the name of a pin is listened to up to the allowance of
// its session, and no signature is looked at after that. The owner of the pin delivers all that its pin may meanwhile, and so
// do others.
func TestForgedFlood(t *testing.T) { synctest.Test(t, testForgedFlood) }

func testForgedFlood(t *testing.T) {
	const burst, allowed, uploads = 40, 1000, 8
	a := startGateway(t, begun(t, eventlog.Faults{}), func(c *Config) { c.Limits.Rate, c.Limits.Burst = 0, burst })
	alice, bob := newPerson("alice"), newPerson("bob")
	enrol(t, a, alice, bob)
	mine := halves(t, alice, bob, burst)

	var flood sync.WaitGroup
	looked := make([]int, uploads)
	for i := range uploads {
		upload := junk(t, alice, bob, 2*allowed/uploads)
		flood.Go(func() {
			r, err := deliver(t.Context(), a, bob, upload...)
			if err != nil {
				t.Error(err)
				return
			}
			for _, answer := range r.GetAnswers() {
				switch {
				case answer.GetReason() == gatewayv1.Reason_REASON_BAD_SIGNATURE && !answer.GetRetry():
					looked[i]++
				case answer.GetReason() == gatewayv1.Reason_REASON_RATE_LIMITED && answer.GetRetry():
				default:
					t.Errorf("junk was answered with %v", answer)
				}
			}
		})
	}
	r, err := deliver(t.Context(), a, alice, mine[:burst/2]...)
	wantAllAccepted(t, "the owner, while the flood comes", r, err)
	flood.Wait()
	r, err = deliver(t.Context(), a, alice, mine[burst/2:]...)
	wantAllAccepted(t, "the owner, after it", r, err)

	total := 0
	for _, n := range looked {
		total += n
	}
	// Uploads are looked at beside each other: what is under way when the allowance ends is finished.
	if total < allowed || total >= allowed+uploads {
		t.Errorf("%d signatures of the flood were checked, want %d and no more than were under way then, of %d uploads", total, allowed, uploads)
	}
	// Who attacked is to come later; others carry his half meanwhile.
	r, err = deliver(t.Context(), a, bob, halves(t, bob, alice, 1)...)
	if got := brief(t, r, err); got != "RATE_LIMITED?" {
		t.Errorf("a good statement by the attacker: got %s", got)
	}
	r, err = deliver(t.Context(), a, alice, halves(t, bob, alice, 3)...)
	wantAllAccepted(t, "another session", r, err)
}

func wantAllAccepted(t *testing.T, who string, r *gatewayv1.DeliverResponse, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", who, err)
	}
	for i, answer := range r.GetAnswers() {
		if answer.GetStatus() != gatewayv1.Status_STATUS_ACCEPTED {
			t.Errorf("%s: statement %d: got %v", who, i, answer)
		}
	}
}

// TestForgedProofs: bad proofs are counted as bad statements are, and where there is no session yet by the address.
func TestForgedProofs(t *testing.T) { synctest.Test(t, testForgedProofs) }

func testForgedProofs(t *testing.T) {
	const allowed = 1000
	a := startGateway(t, begun(t, eventlog.Faults{}))
	alice, mallory := newPerson("alice"), newPerson("mallory")
	if _, err := register(t.Context(), a, alice); err != nil {
		t.Fatal(err)
	}
	from := func(address string) context.Context {
		return peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))})
	}
	forged := pairing(mallory.wearer, alice.pin)
	forged.Signature[0]++
	got := map[string]int{}
	for i := range allowed + 2 {
		_, err := a.pair(from(fmt.Sprint("192.0.2.1:", 1000+i)), forged)
		got[serve.Reason(err)]++
	}
	if want := map[string]int{"BAD_SIGNATURE": allowed, "RATE_LIMITED": 2}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := a.pair(from("192.0.2.2:1000"), pairing(alice.wearer, alice.pin)); err != nil {
		t.Errorf("from another address: %v", err)
	}
}

// TestUnknownSessions: who renews sessions that are not there is counted as who brings bad proofs.
func TestUnknownSessions(t *testing.T) {
	a := startGateway(t, begun(t, eventlog.Faults{}))
	var now time.Duration
	a.bounds.calls = limits.NewCallsWithClock(func() time.Duration { return now })
	startSessions(t, a)
	from := peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort("192.0.2.1:1000"))})
	renew := func(id fact.SessionID) string {
		for {
			text, err := access.NewSigner([32]byte{1}).Renew(games, 1, id, a.sessions.time())
			if err != nil {
				t.Error(err)
			}
			_, err = a.RenewSession(from, gatewayv1.RenewSessionRequest_builder{Renewal: text}.Build())
			if got := serve.Reason(err); got != "LOG_UNAVAILABLE" { // the vault of a slow machine
				return got
			}
		}
	}
	tries := a.bounds.tries(from)
	for tries.Allowed() {
		tries.Failed()
	}
	for !tries.Allowed() { // refill exactly one attempt
		now += time.Millisecond
	}
	for _, want := range []string{"SESSION_ENDED", "RATE_LIMITED"} {
		if got := renew(fact.SessionID{1}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// startSessions gives the gateway a vault of its own, which is ready then.
func startSessions(t *testing.T, a *api) {
	t.Helper()
	server, err := eventlog.StartEmbedded(t.TempDir(), 0, quiet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	c := a.config
	if c.NATS, err = server.Connect(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.NATS.Close)
	c.Replicas, c.Sessions.Secrets, c.Sessions.Withdrawals = 1, filepath.Join(t.TempDir(), "secrets"), filepath.Join(t.TempDir(), "withdrawals")
	if err := access.MakeFolder(c.Sessions.Secrets, time.Now()); err != nil {
		t.Fatal(err)
	}
	if a.sessions, err = openSessions(t.Context(), c, 1); err != nil {
		t.Fatal(err)
	}
	a.sessions.runner, a.sessions.bounds = a.runner, a.bounds
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- a.sessions.vault.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	for a.sessions.vault.Ready() != nil {
		<-time.After(time.Millisecond)
	}
}

// TestAllowanceIsGivenBack: a pin's allowance is whole again after answers that the log took nothing, whatever the log did
// with the statements, and each fault of it.
func TestAllowanceIsGivenBack(t *testing.T) {
	for name, fault := range map[string]eventlog.Fault{
		"lost": eventlog.Lost, "not stored": eventlog.NotStored, "torn": eventlog.Torn, "late": eventlog.Late, "stored all the same": eventlog.Unanswered,
	} {
		t.Run(name, func(t *testing.T) {
			faults := make(chan eventlog.Fault, 3)
			log := begun(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
				select {
				case f := <-faults:
					return f
				default:
					return eventlog.NoFault
				}
			}})
			a := startGateway(t, log, func(c *Config) { c.Limits.Rate, c.Limits.Burst = 0, 1 })
			alice, bob := newPerson("alice"), newPerson("bob")
			enrol(t, a, alice, bob)
			h := halves(t, alice, bob, 2)
			for range cap(faults) {
				faults <- fault
				r, err := deliver(t.Context(), a, alice, h[0])
				if got := brief(t, r, err); got != "LOG_UNAVAILABLE?" {
					t.Fatalf("got %s, want LOG_UNAVAILABLE", got)
				}
			}
			r, err := deliver(t.Context(), a, alice, h[0])
			wantAllAccepted(t, "once the log takes it", r, err)
			r, err = deliver(t.Context(), a, alice, h[1])
			if got := brief(t, r, err); got != "RATE_LIMITED?" {
				t.Errorf("the next one: got %s, want RATE_LIMITED: the pin may have one", got)
			}
		})
	}
}

// TestRepeatTakesNothing: of one statement that two phones bring at the same time, only the first takes of its pin's
// allowance.
func TestRepeatTakesNothing(t *testing.T) {
	a := startGateway(t, begun(t, eventlog.Faults{}), func(c *Config) { c.Limits.Rate, c.Limits.Burst = 0, 2 })
	key, f := stranger(1)
	other, g := stranger(2)
	for _, step := range []struct {
		key [32]byte
		f   fact.Fact
	}{{key, f}, {key, f}, {key, f}, {other, g}} {
		if _, refusal := a.submit(step.key, step.f, ""); refusal != nil {
			t.Errorf("got %v", refusal)
		}
	}
}

// TestAddress: who calls is where the connection comes from, and behind a trusted proxy where that says.
func TestAddress(t *testing.T) {
	b := &bounds{proxies: limits.Venues{netip.MustParsePrefix("192.0.2.0/24")}}
	for _, tt := range []struct{ from, said, want string }{
		{"198.51.100.1", "", "198.51.100.1"},
		{"198.51.100.1", "203.0.113.1", "198.51.100.1"}, // it is no proxy of ours
		{"192.0.2.1", "", "192.0.2.1"},
		{"192.0.2.1", "203.0.113.1", "203.0.113.1"},
		{"192.0.2.1", "203.0.113.9, 203.0.113.1", "203.0.113.1"}, // what the caller had written before
		{"192.0.2.1", "203.0.113.1, 192.0.2.2", "203.0.113.1"},
		{"192.0.2.1", "nonsense", "192.0.2.1"},
		{"192.0.2.1", "::ffff:203.0.113.1", "203.0.113.1"},
	} {
		ctx := peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(tt.from), 1))})
		if tt.said != "" {
			ctx = metadata.NewIncomingContext(ctx, metadata.Pairs(forwarded, tt.said))
		}
		if got := b.address(ctx); got.String() != tt.want {
			t.Errorf("from %s, which says %q: got %v, want %s", tt.from, tt.said, got, tt.want)
		}
	}
}

package deploy_test

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/security/certs"
	"pinfold/internal/security/certs/certstest"
	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/kinds"
	rewards "pinfold/services/rewards/server"
	steps "pinfold/services/steps/server"
	tap "pinfold/services/tap/server"
)

// These tests start real NATS servers from the configuration that `pinfold certs` writes, and log in to them as the services
// do. What is allowed is shown by services that work, and by logs that hold no refusal.

const games = certstest.Games

// servers are NATS servers that run until the test ends.
type servers struct {
	*certstest.Cluster
	t   *testing.T
	log said // of all connections
}

func start(t *testing.T, nodes int) *servers {
	t.Helper()
	return &servers{Cluster: certstest.Start(t, nodes), t: t}
}

// connect logs in until the test ends.
func (s *servers) connect(user, seed string) *nats.Conn {
	s.t.Helper()
	nc, err := s.Login(user, seed).Connect(s.URLs, user, false, slog.New(slog.NewTextHandler(&s.log, nil)).With("user", user))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(nc.Close)
	return nc
}

// said is a log.
type said struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *said) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

// refusals are the lines in which NATS refuses something.
func (s *said) refusals() (lines []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for line := range strings.Lines(s.text.String()) {
		if strings.Contains(line, "NATS reported an error") {
			lines = append(lines, line)
		}
	}
	return lines
}

func key(i int) fact.PublicKey { return sha256.Sum256(fmt.Append(nil, i)) }

// day is what a gateway reports: somebody meets five others and walks far.
func day() []fact.Record {
	facts := []fact.Fact{fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.TimePassed{Time: 1}}
	for i := range 6 {
		facts = append(facts, fact.PinRegistered{Key: key(i)}, fact.PinPaired{Wearer: fact.WearerID{byte(i)}, Proof: fact.Proof{Pin: key(i).PinID()}})
	}
	for i := 1; i < 6; i++ {
		h := fact.Half{
			Pin: key(0).PinID(), Peer: key(i).PinID(), Nonce: fact.Nonce{byte(i)}, PeerNonce: fact.Nonce{byte(i), 1},
			Counter: fact.Counter(i), Link: fact.LinkWire,
		}
		mate := h
		mate.Pin, mate.Peer, mate.Nonce, mate.PeerNonce = h.Peer, h.Pin, h.PeerNonce, h.Nonce
		facts = append(facts, fact.HalfReported{Half: h}, fact.HalfReported{Half: mate})
	}
	facts = append(facts, fact.StepsReported{Report: fact.StepReport{Pin: key(0).PinID(), Counter: 9, FirstSlot: 1_800_000, Steps: []uint16{4000, 4000, 4000}}})
	return servetest.Reported(facts...)
}

// TestServices lets all services work, each as its own user: nothing that they ask for is refused.
func TestServices(t *testing.T) {
	eachFormat(t, func(t *testing.T, format eventlog.Format) { start(t, 1).work(1, format) })
}

// eachFormat runs a test on both log formats, which need the same permissions. It is not parallel, because start changes the directory.
func eachFormat(t *testing.T, test func(*testing.T, eventlog.Format)) {
	t.Helper()
	for _, format := range []eventlog.Format{eventlog.Unpacked, eventlog.Packed} {
		t.Run(fmt.Sprint("format ", format), func(t *testing.T) { test(t, format) })
	}
}

// TestThreeServers does it over three servers, which keep the log and the vault together, and goes on with two of them.
func TestThreeServers(t *testing.T) {
	s := start(t, 3)
	log, auditor := s.work(3, eventlog.Packed)
	s.inSync(log, 3)
	s.Servers[0].Shutdown()
	walk := fact.StepsReported{Report: fact.StepReport{Pin: key(1).PinID(), Counter: 9, FirstSlot: 1_800_000, Steps: []uint16{4000, 4000, 4000}}}
	until(t, "the facts are stored", func() error {
		_, err := log.Append(t.Context(), eventlog.Batch{Records: servetest.Reported(walk)})
		return err
	})
	s.derived(auditor, map[fact.Family]int{fact.Goal: 2})
	s.inSync(log, 2)
}

// inSync waits until so many of the servers that keep the log say that they hold all of it.
func (s *servers) inSync(log *eventlog.JetStream, want int) {
	s.t.Helper()
	until(s.t, fmt.Sprintf("%d servers are in sync", want), func() error {
		head, err := log.Head(s.t.Context())
		if k := log.Keeping(); err == nil && (k.InSync != want || k.Servers != len(s.Servers) || k.Bytes == 0 || k.Last == 0) {
			err = fmt.Errorf("up to %d: %+v", head.Last, k)
		}
		return err
	})
}

// work returns the log as a gateway has it, and an auditor's connection.
func (s *servers) work(replicas int, format eventlog.Format) (log *eventlog.JetStream, auditor *nats.Conn) {
	t := s.t
	gateway := s.connect("gateway", "nats.nk")
	until(t, "there is a log", func() (err error) {
		log, err = eventlog.Create(t.Context(), gateway, games, replicas, format)
		return err
	})
	for name, run := range map[string]func(context.Context, serve.Config) error{"tap": tap.Run, "rewards": rewards.Run, "steps": steps.Run} {
		s.serve(name, run)
	}
	until(t, "the facts are stored", func() error {
		_, err := log.Append(t.Context(), eventlog.Batch{Records: day(), Fences: map[fact.Family]fact.Seq{fact.Roster: 0}})
		return err
	})
	auditor = s.connect("auditor", "nats.nk")
	s.derived(auditor, map[fact.Family]int{fact.Friendship: 5, fact.Award: 1, fact.Goal: 1})
	s.checkpointKeys(gateway, auditor, replicas)
	s.keepVault(replicas)
	if r := s.log.refusals(); len(r) > 0 {
		t.Errorf("NATS refused:\n%s", strings.Join(r, ""))
	}
	return log, auditor
}

// serve runs a service until the test ends.
func (s *servers) serve(name string, run func(context.Context, serve.Config) error) {
	t := s.t
	l, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	nc := s.connect(name, "nats.nk")
	logger := slog.New(slog.NewTextHandler(&s.log, nil)).With("service", name)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 2)
	go func() { ended <- eventlog.LeaveCutOff(ctx, nc, logger) }()
	go func() {
		ended <- run(ctx, serve.Config{NATS: nc, Games: games, View: filepath.Join(t.TempDir(), name), Listener: l, Logger: logger, Gate: servetest.LetIn{}})
	}()
	t.Cleanup(func() {
		cancel()
		for range cap(ended) {
			if err := <-ended; err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// derived waits until the log holds so many facts of each family.
func (s *servers) derived(nc *nats.Conn, want map[fact.Family]int) {
	t := s.t
	until(t, fmt.Sprintf("the log holds %v", want), func() error {
		log, err := eventlog.Open(t.Context(), nc, games)
		if err != nil {
			return err
		}
		head, err := log.Head(t.Context())
		if err != nil {
			return err
		}
		reader, err := log.Read(t.Context(), eventlog.Position{})
		if err != nil {
			return err
		}
		defer reader.Close()
		got := map[fact.Family]int{}
		for last := fact.Seq(0); last < head.Last; {
			messages, err := reader.Next(t.Context(), 100)
			if err != nil {
				return err
			}
			for _, m := range messages {
				got[m.Family]++
				last = m.Seq
			}
		}
		for family, n := range want {
			if got[family] != n {
				return fmt.Errorf("it holds %v", got)
			}
		}
		return nil
	})
}

// checkpointKeys writes the list of keys, as gateways do, and reads it as an auditor.
func (s *servers) checkpointKeys(gateway, auditor *nats.Conn, replicas int) {
	t := s.t
	_, public, err := merkle.GenerateKey(games)
	if err != nil {
		t.Fatal(err)
	}
	own := notary.NewBucket(gateway, games, replicas)
	until(t, "the key is in the list", func() error {
		_, err := own.Put(t.Context(), notary.Listed{Public: public})
		return err
	})
	list, err := notary.OpenBucket(t.Context(), auditor, games)
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the auditor sees the gateway's key", func() error { // another server may answer him, which has it a moment later
		all, err := list.All(t.Context())
		if err == nil && (len(all) != 1 || all[0].Public != public) {
			err = fmt.Errorf("got the keys %v", all)
		}
		return err
	})
}

// roster is that of a gateway that has nobody to forbid.
type roster struct{}

func (roster) Folded() fact.Seq                                  { return 1 }
func (roster) Erased(fact.WearerID) bool                         { return false }
func (roster) Retired(fact.PinID) (lives fact.SessionID, r bool) { return lives, false }
func (roster) AllErased() []fact.WearerID                        { return nil }
func (roster) Wait(context.Context, fact.Seq) error              { return nil }

// keepVault makes the vault as a gateway, and lets gateway and keeper run it side by side.
func (s *servers) keepVault(replicas int) {
	t, keys := s.t, s.t.TempDir()
	for _, user := range []string{"gateway", "keeper"} {
		nc := s.connect(user, "vault.nk")
		until(t, "there is a vault", func() error { return vault.Create(t.Context(), nc, games, 1, replicas, 0) })
		logger := slog.New(slog.NewTextHandler(&s.log, nil)).With("vault of", user)
		list, err := vault.OpenWithdrawals(filepath.Join(t.TempDir(), "withdrawals"), logger)
		if err != nil {
			t.Fatal(err)
		}
		v, err := vault.Open(t.Context(), vault.Config{NATS: nc, Games: games, Epoch: 1, Roster: roster{}, Keys: keys, Withdrawals: list, Logger: logger}, kinds.All)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.Background())
		ended := make(chan error, 1)
		go func() { ended <- v.Run(ctx) }()
		until(t, "the vault of "+user+" is ready", v.Ready)
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

// until tries again until there is no error, for as long as the machine may take.
func until(t *testing.T, what string, f func() error) {
	t.Helper()
	end := time.After(2 * time.Minute)
	for err := f(); err != nil; err = f() {
		select {
		case <-end:
			t.Fatalf("waited in vain until %s: %v", what, err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// TestForbidden tries as each user what is not its business.
func TestForbidden(t *testing.T) {
	s := start(t, 1)
	inbox := func(user, seed string) string {
		pair, err := eventlog.ReadKey(s.File(user, seed))
		if err != nil {
			t.Fatal(err)
		}
		public, err := pair.PublicKey()
		if err != nil {
			t.Fatal(err)
		}
		return "_INBOX_" + public + "."
	}
	const log, keys, vault = "PINFOLD_tokyo2020_1", "KV_PINFOLD_CHECKPOINTS_tokyo2020", "KV_PINFOLD_VAULT_tokyo2020_1"
	seeds := map[string][]string{"nats.nk": {"gateway", "tap", "rewards", "steps", "auditor"}, "vault.nk": {"gateway", "keeper"}}
	writes := map[string][]fact.Family{
		"gateway": {fact.Roster, fact.Clock, fact.Tap, fact.Step, fact.Wearer},
		"tap":     {fact.Friendship}, "rewards": {fact.Award}, "steps": {fact.Goal}, "auditor": nil,
	}
	for seed, users := range seeds {
		for _, user := range users {
			nc := s.connect(user, seed)
			publish := []string{
				"$JS.API.STREAM.PURGE." + log, "$JS.API.STREAM.UPDATE." + log, "$JS.API.STREAM.DELETE." + log, "$JS.API.STREAM.MSG.DELETE." + log,
				"$JS.API.STREAM.CREATE.OTHER", "$JS.API.STREAM.SNAPSHOT." + log, "$JS.API.STREAM.CREATE.PINFOLD_tokyo2020_2",
				"$JS.API.STREAM.PURGE." + vault, "$JS.API.STREAM.UPDATE." + vault, "$JS.API.STREAM.DELETE." + keys, "$SYS.REQ.SERVER.PING",
				"pinfold.paris2024.tap", "pinfold.tokyo2020.other", inbox("steps", "nats.nk") + "x",
			}
			if user != "keeper" {
				publish = append(publish, "$JS.API.STREAM.DELETE."+vault)
			}
			for _, f := range fact.Families() {
				if seed == "vault.nk" || !slices.Contains(writes[user], f) {
					publish = append(publish, "pinfold.tokyo2020."+string(f))
				}
			}
			if seed == "nats.nk" {
				publish = append(publish, "$JS.API.STREAM.INFO."+vault, "$JS.API.STREAM.MSG.GET."+vault, "$JS.API.DIRECT.GET."+vault,
					"$JS.API.CONSUMER.CREATE."+vault+".x", "$KV.PINFOLD_VAULT_tokyo2020_1.session.x")
				if user != "gateway" {
					publish = append(publish, "$KV.PINFOLD_CHECKPOINTS_tokyo2020.x", "$JS.API.STREAM.CREATE."+log)
				}
			}
			subscribe := []string{">", "_INBOX.>", "pinfold.tokyo2020.*", "$KV.>", "$JS.API.>"}
			for seed, others := range seeds {
				for _, other := range others {
					if own := nc.Opts.InboxPrefix + "."; own != inbox(other, seed) {
						subscribe = append(subscribe, inbox(other, seed)+">")
					}
				}
			}
			for _, subject := range publish {
				refused(t, nc, user, subject, func() error { return nc.Publish(subject, nil) })
			}
			for _, subject := range subscribe {
				refused(t, nc, user, subject, func() error { _, err := nc.SubscribeSync(subject); return err })
			}
		}
	}
}

// TestForbiddenToRestore: who restores makes and fills streams of these Games, of any epoch, and changes none of those that are there.
func TestForbiddenToRestore(t *testing.T) {
	s := start(t, 1)
	for _, seed := range []string{"nats.nk", "vault.nk"} {
		nc := s.connect("restore", seed)
		for _, subject := range []string{
			"$JS.API.STREAM.PURGE.PINFOLD_tokyo2020_1", "$JS.API.STREAM.UPDATE.PINFOLD_tokyo2020_1", "$JS.API.STREAM.MSG.DELETE.PINFOLD_tokyo2020_1",
			"$JS.API.STREAM.SNAPSHOT.PINFOLD_tokyo2020_1", "$SYS.REQ.SERVER.PING", "pinfold.paris2024.tap", "_INBOX_other.x",
		} {
			refused(t, nc, "restore", subject, func() error { return nc.Publish(subject, nil) })
		}
		for _, subject := range []string{">", "_INBOX.>", "pinfold.tokyo2020.*", "$KV.>", "$JS.API.>"} {
			refused(t, nc, "restore", subject, func() error { _, err := nc.SubscribeSync(subject); return err })
		}
	}
}

// refused does what NATS must refuse.
func refused(t *testing.T, nc *nats.Conn, user, subject string, try func() error) {
	t.Helper()
	if err := errors.Join(try(), nc.Flush()); err != nil {
		t.Fatalf("%s, %s: %v", user, subject, err)
	}
	// The refusal comes before the answer to Flush.
	if err := nc.LastError(); !errors.Is(err, nats.ErrPermissionViolation) || !strings.Contains(err.Error(), `"`+subject+`"`) {
		t.Errorf("%s may use %s: the last that it heard is %v", user, subject, err)
	}
}

// TestForged tries to write an award as who may not: by appending it, and by having an answer of JetStream sent into the log,
// for which no permission is asked.
func TestForged(t *testing.T) { eachFormat(t, testForged) }

func testForged(t *testing.T, format eventlog.Format) {
	s := start(t, 1)
	made, err := eventlog.Create(t.Context(), s.connect("gateway", "nats.nk"), games, 1, format)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := made.Append(t.Context(), eventlog.Batch{Records: day()}); err != nil {
		t.Fatal(err)
	}
	before, err := made.Head(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, user := range []string{"tap", "auditor"} {
		nc := s.connect(user, "nats.nk")
		log, err := eventlog.Open(t.Context(), nc, games)
		if err != nil {
			t.Fatal(err)
		}
		award := fact.Record{Fact: fact.MedalAwarded{Wearer: fact.WearerID{1}, Medal: fact.Gold, Friends: 151}, Derivation: fact.Derivation{Cause: 1, Count: 1}}
		if _, err := log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{award}}); !errors.Is(err, eventlog.ErrRefused) {
			t.Errorf("%s: got %v, want that it is refused for good", user, err)
		}
		js, err := jetstream.New(nc)
		if err != nil {
			t.Fatal(err)
		}
		consumer, err := js.CreateConsumer(t.Context(), log.Name(), jetstream.ConsumerConfig{AckPolicy: jetstream.AckNonePolicy})
		if err != nil {
			t.Fatal(err)
		}
		for _, ask := range []string{"$JS.API.INFO", "$JS.API.CONSUMER.MSG.NEXT." + log.Name() + "." + consumer.CachedInfo().Name} {
			for _, family := range []string{"award", "friendship", "tap"} {
				if err := nc.PublishRequest(ask, "pinfold.tokyo2020."+family, []byte(`{"batch":100,"no_wait":true}`)); err != nil {
					t.Fatal(err)
				}
			}
		}
		s.derived(nc, map[fact.Family]int{fact.Step: 1}) // what is asked now is answered behind what was asked before
		if after, err := made.Head(t.Context()); err != nil || after != before {
			t.Errorf("%s: the log ends at %v, %v, and ended at %v", user, after, err, before)
		}
	}
}

// TestStrangers connects without a login, with another's, and to somebody else's server.
func TestStrangers(t *testing.T) {
	s, other := start(t, 1), certs.Cluster{Games: games, Epoch: 1, Hosts: []string{"localhost"}, Nodes: []string{"localhost"}}
	elsewhere := &certstest.Cluster{Dir: t.TempDir()}
	if _, err := other.Make(elsewhere.Dir, false, time.Now()); err != nil {
		t.Fatal(err)
	}
	stranger := elsewhere.Login("tap", "nats.nk")
	stranger.CA = s.Login("", "").CA
	for name, tt := range map[string]struct {
		login eventlog.Login
		want  string
	}{
		"without a login":        {s.Login("", ""), "Authorization Violation"},
		"with another's login":   {stranger, "Authorization Violation"},
		"to a stranger's server": {elsewhere.Login("tap", "nats.nk"), "unknown authority"},
		"with a key for TLS":     {s.Login("tap", "tls.key"), "want a NATS user nkey seed"},
		"without a file":         {s.Login("nobody", "nats.nk"), "no such file"},
	} {
		t.Run(name, func(t *testing.T) {
			nc, err := tt.login.Connect(s.URLs, "stranger", false, slog.New(slog.DiscardHandler))
			if err == nil {
				nc.Close()
			}
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %q in it", err, tt.want)
			}
		})
	}
}

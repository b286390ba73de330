//go:build long

package fault

import (
	"context"
	"encoding/json"
	"flag"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/security/access"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The crowd lives in the test; what it talks to is killed.

var (
	crashSeed = flag.Uint64("seed", testseed.Default(), "seed of what is drawn")
	kills     = flag.Int("kills", 36, "how often the process is killed")
)

// crashShares are below the defaults, so that trading adds only about a tenth to the work.
var crashShares = crowd.Shares{Packs: 0.04, Trades: 0.03}

// seededRand returns what a target of the Makefile draws from.
func seededRand(t *testing.T, target string) *rand.Rand {
	t.Helper()
	seed := *crashSeed
	t.Logf("seed %d; again: make %s SEED=%d", seed, target, seed)
	return rand.New(rand.NewPCG(seed, 0))
}

// playUnder lets the crowd meet while kill is called so many times, spread over the halves it delivers at moments
// that the seed decides.
func playUnder(t *testing.T, rng *rand.Rand, gateway, token string, contacts crowd.Contacts, r *harness.Receipts, times int, kill func(i int)) crowd.Summary {
	t.Helper()
	summary, _ := tradeUnder(t, rng, gateway, token, contacts, r, times, kill)
	return summary
}

// tradeUnder is like playUnder. It also returns the confirmed packs and trades, which it has compared with everyone's holdings.
func tradeUnder(
	t *testing.T, rng *rand.Rand, gateway, token string, contacts crowd.Contacts, r *harness.Receipts, times int, kill func(i int),
) (crowd.Summary, *harness.Ledger) {
	t.Helper()
	moments := make([]int, times)
	for i := range moments {
		moments[i] = rng.IntN(2 * len(contacts.Encounters) * 95 / 100)
	}
	slices.Sort(moments)
	delays := make([]time.Duration, times)
	for i := range delays {
		delays[i] = time.Duration(rng.IntN(20_000)) * time.Microsecond
	}

	var answered atomic.Int64
	moved := make(chan struct{}, 1)
	ctx, cancel := context.WithCancel(t.Context())
	killer := make(chan int)
	go func() {
		done := 0
		defer func() { killer <- done }()
		for i, moment := range moments {
			for answered.Load() < int64(moment) {
				select {
				case <-moved:
				case <-ctx.Done():
					if answered.Load() < int64(moment) {
						return
					}
				}
			}
			<-time.After(delays[i]) // so that it is hit in the middle of something, not right after an answer
			kill(i)
			done++
		}
	}()
	var retried atomic.Int64
	conn, err := cmdutil.DialLocal(gateway, grpc.WithChainUnaryInterceptor(
		func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, o ...grpc.CallOption) error {
			err := call(ctx, method, req, reply, cc, o...)
			if client.Passes(err) && (strings.HasSuffix(method, "/OpenPack") || strings.HasSuffix(method, "Offer")) {
				retried.Add(1)
			}
			return err
		}))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	config := crowd.Config{
		Gateway: conn, Operator: client.TokenFile(token), Contacts: contacts, Seed: 1, Answered: r.Answered, Shares: &crashShares,
		Progress: func(n, _ int) {
			answered.Store(int64(n))
			select {
			case moved <- struct{}{}:
			default:
			}
		},
	}
	ledger := harness.NewLedger(t, &config)
	people := crowd.New(config)
	summary, err := people.Play(t.Context())
	cancel()
	if done := <-killer; done < times {
		t.Errorf("killed %d times, want %d", done, times)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d attempts at trading commands failed and were retried", retried.Load())
	ledger.CheckHoldings(t, people)
	return summary, ledger
}

// wantTraded checks the summary of a crowd that had trading on.
func wantTraded(t *testing.T, got, want crowd.Summary, ledger *harness.Ledger) {
	t.Helper()
	if want.Trading = ledger.Counts(); want.Trading.Packs == 0 || want.Trading.Trades == 0 {
		t.Errorf("got %+v, want packs and trades", want.Trading)
	}
	harness.WantSummary(t, got, want)
}

// TestRealConference replays the conference with phones as they are.
func TestRealConference(t *testing.T) {
	contacts, want := harness.Conference(t)
	for _, seed := range harness.Seeds(t) {
		harness.CheckPhones(t, contacts, want, crowd.Config{Phones: crowd.RealPhones, Seed: seed})
	}
}

// TestCrash kills `pinfold up` again and again under the conference.
func TestCrash(t *testing.T) {
	rng := seededRand(t, "crash")
	binary := harness.BuildBinary(t)
	contacts, want := harness.Conference(t)
	contacts.Walks = crowd.Synthetic(contacts.People, 2, 1).Walks
	data := t.TempDir()
	at := servecmd.Addresses{Gateway: harness.FreeAddress(t), Admin: harness.FreeAddress(t), Tap: harness.FreeAddress(t), Rewards: harness.FreeAddress(t), Steps: harness.FreeAddress(t)}
	at.Token = filepath.Join(data, "keys", access.OperatorTokenFile)
	up := harness.NewProcess(t, binary, "up", "--data", data, "--output", "json", "--listen", at.Gateway, "--http", "",
		"--tap-listen", at.Tap, "--rewards-listen", at.Rewards, "--steps-listen", at.Steps, "--admin", at.Admin, "--trading", "400")
	awaitUp := func() {
		var got servecmd.Addresses
		if err := json.NewDecoder(up.Start(t)).Decode(&got); err != nil || got != at {
			t.Fatalf("up printed %+v (%v), want %+v", got, err, at)
		}
	}
	awaitUp()
	r := harness.NewReceipts()
	// The next life begins at once: half of the time it is killed while it still starts.
	got, ledger := tradeUnder(t, rng, at.Gateway, at.Token, contacts, r, *kills, func(int) { up.Kill(); up.Start(t) })
	wantTraded(t, got, want, ledger)
	up.Stop(t)
	harness.VerifyStopped(t, data, r)
	log, closeLog := harness.OpenLog(t, data)
	ledger.CheckLog(t, harness.Entries(t, log))
	closeLog()

	harness.RemoveViews(t, data)
	awaitUp()
	up.Stop(t)
	harness.VerifyStopped(t, data, r)
}

// TestCrashReplicas runs two processes of each service and a gateway against one NATS server, and kills them in turn
// under 200 watchers.
func TestCrashReplicas(t *testing.T) {
	rng := seededRand(t, "crash")
	binary := harness.BuildBinary(t)
	contacts, want := harness.Conference(t)
	contacts.Walks = crowd.Synthetic(contacts.People, 2, 1).Walks
	embedded, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer embedded.Stop()

	var replicas []harness.Replica
	at := map[string]string{}
	for _, service := range []string{"tap", "rewards", "steps", "tap", "rewards", "steps"} {
		r := harness.NewReplica(t, binary, embedded.URL(), service)
		replicas = append(replicas, r)
		at[service] += "," + r.Address
	}
	gateway := harness.NewReplica(t, binary, embedded.URL(), "gateway", "--begin", "--trading", "400",
		"--tap", at["tap"][1:], "--rewards", at["rewards"][1:], "--steps", at["steps"][1:])
	replicas = append(replicas, gateway)
	if err := cmdutil.AwaitServing(t.Context(), gateway.Address); err != nil {
		t.Fatal(err)
	}

	conn, err := cmdutil.DialLocal(gateway.Address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	apps := harness.NewApps(conn, harness.TokenOf(t))
	faceOf := gatewayv1.NewGatewayServiceClient(apps)
	people := crowd.New(crowd.Config{Gateway: conn, Operator: client.TokenFile(harness.TokenOf(t)), Contacts: contacts, Seed: 1})
	if err := people.LetIn(t.Context()); err != nil {
		t.Fatal(err)
	}
	watched := apps.AddCrowd(people, min(200, contacts.People))
	watching, cancel := context.WithCancel(t.Context())
	faces := harness.Watch(watching, faceOf, watched)
	defer faces.Wait()
	defer cancel()

	r := harness.NewReceipts()
	got, ledger := tradeUnder(t, rng, gateway.Address, harness.TokenOf(t), contacts, r, *kills, func(i int) {
		victim := replicas[i%len(replicas)]
		victim.Kill()
		victim.Start(t)
	})
	wantTraded(t, got, want, ledger)

	nc, err := nats.Connect(embedded.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	log := harness.OpenGames(t, nc)
	head, err := log.Head(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	faces.AwaitFinal(t, faceOf, uint64(head.Last))
	cancel()
	var left harness.StoredState
	for _, v := range replicas {
		v.Stop(t)
		left.Add(t, v.Data, v.Service)
	}
	harness.VerifyLog(t, log, r, left)
	ledger.CheckLog(t, harness.Entries(t, log))
}

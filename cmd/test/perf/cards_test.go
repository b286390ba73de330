//go:build long

package perf

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/security/access"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

var cardWearers = flag.Int("cards", 20_000, "wearers with cards of TestCards")

const (
	cardFriends = 50   // of the wearers whose pages are read: each with all others of the first 51
	halvesLoad  = 2000 // a second
	loadLasts   = 70   // seconds at most
	pagesLoad   = 100  // a second
)

// TestCards prints what a page of 50 friends with their cards takes while halves come in, how long a turn of the keys is, and what cards
// take of memory. It asserts no duration.
func TestCards(t *testing.T) {
	data, listen := t.TempDir(), harness.FreeAddress(t)
	p := harness.NewProcess(t, harness.BuildBinary(t), "up", "--data", data, "--listen", listen, "--http", "", "--admin", "", "--log-level", "error")
	p.Start(t)
	t.Cleanup(p.Kill)
	conn, err := cmdutil.DialLocal(listen)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := cmdutil.AwaitServingConn(t.Context(), conn); err != nil {
		t.Fatal(err)
	}
	contacts := crowd.Contacts{People: *cardWearers}
	for b := range cardFriends + 1 {
		for a := range b {
			contacts.Encounters = append(contacts.Encounters, crowd.Encounter{Begin: time.Duration(len(contacts.Encounters)) * 20 * time.Second, A: a, B: b})
		}
	}
	token := filepath.Join(data, "keys", access.OperatorTokenFile)
	people := crowd.New(crowd.Config{Gateway: conn, Operator: client.TokenFile(token), Contacts: contacts, Seed: 1})
	if _, err := people.Play(t.Context()); err != nil {
		t.Fatal(err)
	}
	took := setCards(t, people)
	t.Logf("%d cards set in %.1f s; up has %.0f MB in memory, without mapped files", *cardWearers, took.Seconds(), harness.ProcessMemory(t, p, "RssAnon")/1e6)

	t.Logf("a page of %d friends with their cards, while nothing else happens: %s", cardFriends, readPages(t, people, 10))
	load := startHalves(t, harness.NewApps(conn, token))
	_ = readPages(t, people, 10) // what the first seconds take is not what a day does
	loaded := readPages(t, people, 30)
	path := filepath.Join(data, "keys", "vault-000001.key")
	yesterday := time.Now().Add(-25 * time.Hour)
	if err := os.Chtimes(path, yesterday, yesterday); err != nil {
		t.Fatal(err)
	}
	turning := turnDuration(t, data)
	during := readPages(t, people, 10)
	t.Logf("a page of %d friends with their cards, under %.0f halves/s: %s; while the keys turn: %s; the turn took %.1f s",
		cardFriends, load(), loaded, during, (<-turning).Seconds())
}

// setCards has everybody set a card.
func setCards(t *testing.T, people *crowd.Crowd) time.Duration {
	t.Helper()
	began := time.Now()
	everybody := make(chan int)
	var apps sync.WaitGroup
	for range 64 {
		apps.Go(func() {
			for i := range everybody {
				set := gatewayv1.SetCardRequest_builder{Card: cardv1.Card_builder{
					Name:         cardv1.Field_builder{Text: fmt.Sprintf("Wearer %d of these Games", i), Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(),
					Organisation: cardv1.Field_builder{Text: "The delegation of Atlantis", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
					Handles: []*cardv1.Handle{
						cardv1.Handle_builder{Label: "Web", Text: fmt.Sprintf("https://example.org/%d", i), Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
						cardv1.Handle_builder{Label: "Mastodon", Text: fmt.Sprintf("@wearer%d@example.org", i), Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
					},
				}.Build()}.Build()
				err := client.Persist(t.Context(), func(ctx context.Context) error {
					_, err := gatewayv1.NewGatewayServiceClient(people.Session(i)).SetCard(ctx, set)
					return err
				}, nil)
				if err != nil {
					t.Errorf("card %d: %v", i, err)
				}
			}
		})
	}
	for i := range *cardWearers {
		everybody <- i
	}
	close(everybody)
	apps.Wait()
	return time.Since(began)
}

// spread is how long calls took.
type spread []time.Duration

func (s spread) String() string {
	slices.Sort(s)
	return fmt.Sprintf("median %.2f ms, p99 %.2f ms", float64(s[len(s)/2].Microseconds())/1e3, float64(s[len(s)*99/100].Microseconds())/1e3)
}

// withoutCollector stops the garbage collector of this process for a while. It plays thousands of phones, and all of them would stand
// still at once.
func withoutCollector() (again func()) {
	runtime.GC()
	before := debug.SetGCPercent(-1)
	return func() { debug.SetGCPercent(before) }
}

// readPages reads pages of friends at a steady pace, as apps do that are opened one after another.
func readPages(t *testing.T, people *crowd.Crowd, seconds int) (took spread) {
	t.Helper()
	defer withoutCollector()()
	next := time.NewTicker(time.Second / pagesLoad)
	defer next.Stop()
	for i := range seconds * pagesLoad {
		if (i+1)%(5*pagesLoad) == 0 {
			runtime.GC() // while no page is timed
		}
		<-next.C
		s := people.Session(i % (cardFriends + 1))
		began := time.Now()
		list, err := gatewayv1.NewGatewayServiceClient(s).ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{PageSize: cardFriends}.Build())
		took = append(took, time.Since(began))
		if err != nil || len(list.GetFriends()) != cardFriends || list.GetFriends()[0].GetCard().GetName() == "" {
			t.Fatalf("got %d friends, cards left out: %t, %v", len(list.GetFriends()), list.GetWithoutCards(), err)
		}
	}
	return took
}

// turnDuration returns how long it is from the second key to the end of the first.
func turnDuration(t *testing.T, data string) <-chan time.Duration {
	t.Helper()
	done := make(chan time.Duration, 1)
	there := func(n int) bool {
		_, err := os.Stat(filepath.Join(data, "keys", fmt.Sprintf("vault-%06d.key", n)))
		return err == nil
	}
	go func() {
		harness.Await(t, "the second key", func() bool { return there(2) })
		began := time.Now()
		harness.Await(t, "the end of the first", func() bool { return !there(1) })
		done <- time.Since(began)
	}()
	return done
}

// startHalves has halves come in at a steady pace until the test ends, and returns what came of it so far, a second.
func startHalves(t *testing.T, a *harness.Apps) (pace func() float64) {
	t.Helper()
	const phonesOfLoad, each = 10, 20 // halves in one upload
	var others []*harness.Person
	for i := range 2 * phonesOfLoad {
		others = append(others, harness.NewPerson(i))
	}
	a.Register(t, others...)
	for _, p := range others {
		if err := a.Pair(t.Context(), p); err != nil {
			t.Fatal(err)
		}
	}
	uploads := make([][][]client.Signed, phonesOfLoad) // signed beforehand: pins have processors of their own
	for n := range uploads {
		for range loadLasts * halvesLoad / phonesOfLoad / each {
			var halves []client.Signed
			for range each / 2 {
				one, other := harness.TapPins(t, others[2*n], others[2*n+1])
				halves = append(halves, one, other)
			}
			uploads[n] = append(uploads[n], halves)
		}
	}
	began, stored := time.Now(), 0
	var mu sync.Mutex
	var phones sync.WaitGroup
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(func() { stop(); phones.Wait() })
	for n, mine := range uploads {
		phones.Go(func() {
			every := time.Second * phonesOfLoad * each / halvesLoad
			next := time.NewTimer(every * time.Duration(n) / phonesOfLoad) // one after another
			for _, halves := range mine {
				select {
				case <-next.C:
				case <-ctx.Done():
					return
				}
				next.Reset(every)
				if _, err := a.Deliver(ctx, others[2*n].Pin, halves...); err == nil {
					mu.Lock()
					stored += each
					mu.Unlock()
				}
			}
		})
	}
	return func() float64 {
		mu.Lock()
		defer mu.Unlock()
		return float64(stored) / time.Since(began).Seconds()
	}
}

package vault

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/testseed"
	"pinfold/internal/vault/keydir"
)

var (
	schedules = flag.Int("schedules", 40, "random schedules of cards and keys")
	seed      = flag.Uint64("seed", testseed.Default(), "of the first schedule")
)

// TestSchedules has gateways set and show cards, erase wearers and turn the keys, at servers that do wrong what servers do wrong, while
// gateways are cut off, killed and started. Of cards none is lost, none is seen that was withdrawn, and what was erased before a turn
// opens with no key that is left.
func TestSchedules(t *testing.T) {
	t.Parallel()
	first := *seed
	for n := range *schedules {
		synctest.Test(t, func(t *testing.T) { runSchedule(t, first+uint64(n), fact.WearerID{}) })
	}
}

// TestNoteSchedules checks the same guarantees for private notes.
func TestNoteSchedules(t *testing.T) {
	t.Parallel()
	for n := range max(*schedules/2, 1) {
		synctest.Test(t, func(t *testing.T) { runSchedule(t, *seed+uint64(n), person(wearers)) })
	}
}

const (
	wearers  = 4
	lasts    = 90 * time.Second
	gateways = 3
)

// life is what the schedule knows of a wearer.
type life struct {
	set      []ack  // in the order of their versions
	versions uint64 // that the wearer's app has seen
	erased   ack
}

// ack is when which gateway answered.
type ack struct {
	at      time.Time
	by      *node
	version uint64
	text    string
}

// holds reports whether a gateway that is asked now must know of what was answered.
func (a ack) holds(at *node, asked time.Time) bool {
	return a.by != nil && (a.by == at && !a.at.After(asked) || asked.Sub(a.at) > freshFor)
}

type world struct {
	*testing.T
	twin   *twin
	random *dice
	folder string
	about  fact.WearerID // if set, wearers write notes about this friend instead of cards
	wg     sync.WaitGroup

	mu    sync.Mutex
	log   []fact.WearerID // who was erased
	nodes []*node
	lives [wearers]life
}

// node is one start of a gateway.
type node struct {
	world *world
	vault *Vault
	link  *link
	stop  func()
	slow  time.Duration // its fold

	mu     sync.Mutex
	folded int
}

func (n *node) Folded() fact.Seq {
	n.mu.Lock()
	defer n.mu.Unlock()
	return fact.Seq(n.folded)
}

func (n *node) AllErased() []fact.WearerID {
	n.world.mu.Lock()
	defer n.world.mu.Unlock()
	return slices.Clone(n.world.log[:n.Folded()])
}

func (n *node) Erased(w fact.WearerID) bool { return slices.Contains(n.AllErased(), w) }

func (n *node) Retired(fact.PinID) (fact.SessionID, bool) { return fact.SessionID{}, false }

func (n *node) Wait(ctx context.Context, seq fact.Seq) error {
	for n.Folded() < seq {
		if err := ctx.Err(); err != nil {
			return err
		}
		rest(10 * time.Millisecond)
	}
	return nil
}

func (n *node) fold(ctx context.Context) {
	for ctx.Err() == nil {
		n.world.mu.Lock()
		more := slices.Clone(n.world.log[n.Folded():])
		n.world.mu.Unlock()
		n.mu.Lock()
		n.folded += len(more)
		n.mu.Unlock()
		for _, erased := range more {
			n.vault.Recheck(erased)
		}
		rest(n.world.random.upTo(n.slow))
	}
}

func (w *world) start() {
	n := &node{world: w, link: &link{twin: w.twin}, slow: 50 * time.Millisecond}
	if w.random.n(4) == 0 {
		n.slow = 15 * time.Second
	}
	n.vault = newVault(Config{Games: "tokyo2020", Epoch: 1, Roster: n, Keys: w.folder, Logger: slog.New(slog.DiscardHandler)}, Kinds)
	n.link.connect(n.vault)
	for n.vault.begin(w.Context()) != nil {
		rest(time.Second)
	}
	ctx, cancel := context.WithCancel(context.Background())
	n.stop = cancel
	w.wg.Go(func() { _ = n.vault.Run(ctx) })
	w.wg.Go(func() { n.fold(ctx) })
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes = append(w.nodes, n)
}

func (w *world) any() *node {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.nodes[w.random.n(len(w.nodes))]
}

func person(i int) fact.WearerID { return fact.WearerID{byte(i + 1)} }

// key returns the key of the wearer's card or note.
func (w *world) key(i int) string {
	if w.about == (fact.WearerID{}) {
		return ErasureMarker(person(i))
	}
	return "note." + Hex(person(i)) + "." + Hex(w.about)
}

// write sets the wearer's card or note.
func (w *world) write(v *Vault, i int, replaces uint64, text string) (version uint64, err error) {
	return v.PutEncrypted(w.Context(), EncryptedWrite{Key: w.key(i), Content: []byte(text), Replaces: replaces})
}

// setCard is an app that sets a card.
func (w *world) setCard(i int) {
	n := w.any()
	w.mu.Lock()
	replaces := w.lives[i].versions
	w.mu.Unlock()
	text := fmt.Sprintf("%d: %d", i, w.random.n(1<<30))
	version, err := w.write(n.vault, i, replaces, text)
	w.mu.Lock()
	defer w.mu.Unlock()
	of := &w.lives[i]
	if stale, ok := errors.AsType[*StaleError](err); ok {
		of.versions = max(of.versions, stale.Version)
	}
	if err == nil {
		of.versions = max(of.versions, version)
		of.set = append(of.set, ack{time.Now(), n, version, text})
	}
}

// getCard is a friend who looks at a card.
func (w *world) getCard(i int) {
	n, asked := w.any(), time.Now()
	if n.vault.Ready() != nil {
		return
	}
	w.mu.Lock()
	of := w.lives[i]
	w.mu.Unlock()
	c, err := n.vault.Decrypt(w.key(i))
	if err != nil {
		return
	}
	if of.erased.holds(n, asked) && c.Content != nil {
		w.Errorf("%q is shown, whose wearer was erased %v ago", c.Content, asked.Sub(of.erased.at))
	}
	for _, set := range of.set {
		if set.holds(n, asked) && c.Version < set.version {
			w.Errorf("%q, of version %d, is shown, and version %d was answered %v ago", c.Content, c.Version, set.version, asked.Sub(set.at))
		}
	}
}

// erase does what a gateway does for EraseMe.
func (w *world) erase(i int) {
	n := w.any()
	if n.vault.Ready() != nil {
		return
	}
	w.mu.Lock()
	w.log = append(w.log, person(i))
	seq := fact.Seq(len(w.log))
	w.mu.Unlock()
	ctx, cancel := context.WithTimeout(w.Context(), 10*time.Second)
	defer cancel()
	if errors.Join(n.Wait(ctx, seq), n.vault.Sweep(ctx, person(i)), n.vault.Report(ctx, seq)) != nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lives[i].erased.by == nil {
		w.lives[i].erased = ack{at: time.Now(), by: n}
	}
}

// turn turns the keys, or dies on the way.
func (w *world) turn() {
	began := time.Now()
	ctx, cancel := context.WithTimeout(w.Context(), w.random.upTo(2*time.Minute))
	defer cancel()
	if _, err := w.any().vault.Rotate(ctx); err == nil {
		w.checkErased(began)
	}
}

// kill has a gateway gone without a word, and another one started.
func (w *world) kill() {
	w.mu.Lock()
	n := w.nodes[w.random.n(len(w.nodes))]
	w.nodes = slices.DeleteFunc(w.nodes, func(o *node) bool { return o == n })
	w.mu.Unlock()
	n.link.dead.Store(true)
	n.stop()
	w.start()
}

// cutOff has a gateway without its servers for a while.
func (w *world) cutOff() {
	n := w.any()
	n.link.dead.Store(true)
	rest(w.random.upTo(40 * time.Second))
	n.link.dead.Store(false)
}

// checkErased tries to open whatever was ever written of those who were erased before, with every key that is left.
func (w *world) checkErased(before time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var keys []keydir.Key
	numbers, err := keydir.Numbers(w.folder)
	if err != nil {
		w.Error(err)
	}
	for _, n := range numbers {
		if k, err := keydir.Read(w.folder, n); err == nil {
			keys = append(keys, k)
		}
	}
	for _, n := range w.nodes {
		n.vault.mu.RLock()
		if age, proven := n.vault.own.age(n.vault.now()); proven && age < KeepKeys {
			keys = append(keys, n.vault.keys.keys...)
		}
		n.vault.mu.RUnlock()
	}
	w.twin.mu.Lock()
	defer w.twin.mu.Unlock()
	for i, of := range w.lives {
		if of.erased.by == nil || !of.erased.at.Before(before) {
			continue
		}
		for n, m := range w.twin.written {
			if !strings.HasSuffix(m.subject, w.key(i)) || len(m.data) == 0 {
				continue
			}
			r, id, _ := decodeEncrypted(m.data)
			for _, k := range keys {
				if k.ID == id {
					e, _ := w.nodes[0].vault.envelope(w.key(i))
					text, _ := e.decrypt(r, k)
					w.Errorf("revision %d of the erased card of %d opens with key %d: %q", n+1, i, id.Number, text)
				}
			}
		}
	}
}

func runSchedule(t *testing.T, seed uint64, about fact.WearerID) {
	t.Logf("-seed %d -schedules 1", seed) // a bubble that fails ends its test
	random := &dice{r: rand.New(rand.NewPCG(seed, 15))}
	w := &world{T: t, twin: &twin{random: random}, random: random, folder: t.TempDir(), about: about}
	for range gateways {
		w.start()
	}
	rest(2 * time.Second)
	w.twin.faults.Store(true)
	var acts sync.WaitGroup
	for end := time.Now().Add(lasts); time.Now().Before(end); rest(random.upTo(time.Second)) {
		i := random.n(wearers)
		switch what := random.n(60); {
		case what < 20:
			acts.Go(func() { w.setCard(i) })
		case what < 50:
			acts.Go(func() { w.getCard(i) })
		case what < 52:
			acts.Go(func() { w.erase(i) })
		case what < 55:
			acts.Go(w.turn)
		case what < 57:
			acts.Go(w.kill)
		case what < 59:
			acts.Go(w.cutOff)
		}
	}
	acts.Wait()
	w.twin.faults.Store(false)
	rest(time.Second + lateSpread) // in virtual time, until every late write is stored
	w.settle()
	for _, n := range w.nodes {
		n.stop()
	}
	w.wg.Wait()
	w.twin.late.Wait()
}

// settle turns the keys once more, and looks what has become of all cards.
func (w *world) settle() {
	for began := time.Now(); ; began = time.Now() {
		rest(5 * time.Second)
		_, err := w.nodes[0].vault.Rotate(w.Context())
		if err == nil {
			w.checkErased(began)
			break
		}
		if !errors.Is(err, ErrRetry) {
			w.Fatal(err)
		}
	}
	for _, n := range w.nodes {
		for i, of := range w.lives {
			if n.Erased(person(i)) {
				continue
			}
			c, err := n.vault.Decrypt(w.key(i))
			if err != nil {
				w.Errorf("the card of %d: %v", i, err)
			}
			for _, set := range of.set {
				if c.Version < set.version || c.Version == set.version && string(c.Content) != set.text {
					w.Errorf("the card of %d is %q, of version %d: %q was answered as version %d", i, c.Content, c.Version, set.text, set.version)
				}
			}
		}
	}
}

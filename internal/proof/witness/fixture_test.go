package witness

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// signerOf returns a witness's signer. The same seed gives the same Ed25519 key.
func signerOf(name string, seed byte) *torchwood.CosignatureSigner {
	return must(torchwood.NewCosignatureSigner(name, ed25519.NewKeyFromSeed(append(make([]byte, 31), seed))))
}

func keyOf(s *torchwood.CosignatureSigner) Key { return must(ParseKey(s.Verifier().String())) }

// cosign returns the signer's line for a checkpoint.
func cosign(s note.Signer, checkpoint string) string {
	text, _, _ := strings.Cut(checkpoint, "\n\n")
	_, line, _ := strings.Cut(string(must(note.Sign(&note.Note{Text: text + "\n"}, s))), "\n\n")
	return line
}

// fakeWitness implements add-checkpoint for one log, without checking the log's signature.
type fakeWitness struct {
	Witness
	signer note.Signer

	mu       sync.Mutex
	tree     tlog.Tree
	requests int
	instead  http.HandlerFunc // replaces the protocol if set
}

func startFake(t *testing.T, seed byte) *fakeWitness {
	signer := signerOf(fmt.Sprintf("w%d.example", seed), seed)
	w := &fakeWitness{signer: signer}
	server := httptest.NewServer(w)
	t.Cleanup(server.Close)
	w.Witness = Witness{URL: server.URL, Key: keyOf(signer)}
	return w
}

func (w *fakeWitness) set(instead http.HandlerFunc) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.instead = instead
}

func (w *fakeWitness) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.mu.Lock()
	w.requests++
	if instead := w.instead; instead != nil {
		w.mu.Unlock()
		instead(out, r)
		return
	}
	defer w.mu.Unlock()
	head, checkpoint, _ := strings.Cut(string(body), "\n\n")
	lines := strings.Split(head, "\n")
	var proof tlog.TreeProof
	for _, line := range lines[1:] {
		proof = append(proof, must(tlog.ParseHash(line)))
	}
	text, _, _ := strings.Cut(checkpoint, "\n\n")
	next := must(torchwood.ParseCheckpoint(text + "\n")).Tree
	switch old := must(strconv.ParseInt(strings.TrimPrefix(lines[0], "old "), 10, 64)); {
	case old > next.N:
		out.WriteHeader(http.StatusBadRequest)
	case old != w.tree.N, old == next.N && next != w.tree:
		out.WriteHeader(http.StatusConflict)
		fmt.Fprintln(out, w.tree.N)
	case old > 0 && tlog.CheckTree(proof, next.N, next.Hash, old, w.tree.Hash) != nil:
		out.WriteHeader(http.StatusUnprocessableEntity)
	default:
		w.tree = next
		fmt.Fprint(out, cosign(w.signer, checkpoint))
	}
}

// newLog returns a log of one fact, which is the same in every such log.
func newLog(t *testing.T) eventlog.Log {
	log := eventlog.NewMemory(func() fact.UnixMilli { return 1_600_000_000_000 }, eventlog.Faults{})
	must(log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.RulesAdopted{Rules: rules.Tokyo2020()}}}}))
	return log
}

// grow appends one fact for each time.
func grow(t *testing.T, log eventlog.Log, times ...fact.UnixMilli) (size fact.Seq) {
	for _, at := range times {
		size = must(log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.TimePassed{Time: at}}}}))
	}
	return size
}

func background(t *testing.T, run func(context.Context) error) {
	ended := make(chan error, 1)
	go func() { ended <- run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func startNotary(t *testing.T, log eventlog.Log) *notary.Notary {
	private, _, err := merkle.GenerateKey("games")
	if err != nil {
		t.Fatal(err)
	}
	tree := view.NewMemory()
	n := must(notary.Open(t.Context(), notary.Config{
		Games: "games", Log: log, Logger: slog.New(slog.DiscardHandler), Tree: func() (view.Store, error) { return tree, nil },
		Signed: view.NewMemory(), Keys: &notary.MemoryList{}, Key: private, Every: 1000, UniqueOrigin: true,
	}))
	background(t, n.Run)
	await(t, n, must(log.Head(t.Context())).Last)
	return n
}

func await(t *testing.T, n *notary.Notary, size fact.Seq) {
	if err := n.Wait(t.Context(), size); err != nil {
		t.Fatal(err)
	}
}

// patient never times out within a test, and submits only on request.
var patient = timing{interval: time.Hour, gap: time.Millisecond, round: time.Hour, caller: time.Hour, request: time.Hour}

func newCosigner(n Notary, tm timing, fakes ...*fakeWitness) *Cosigner {
	var list List
	for _, w := range fakes {
		list = append(list, w.Witness)
	}
	c := must(NewCosigner(list, n, slog.New(slog.DiscardHandler)))
	c.timing = tm
	return c
}

func startCosigner(t *testing.T, n Notary, tm timing, fakes ...*fakeWitness) *Cosigner {
	c := newCosigner(n, tm, fakes...)
	background(t, c.Run)
	return c
}

package witness

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
)

// wantCovering requests a checkpoint, and verifies that exactly these witnesses cosigned it.
func wantCovering(t *testing.T, c *Cosigner, size fact.Seq, by ...*fakeWitness) Checkpoint {
	t.Helper()
	got, found := c.Covering(t.Context(), size)
	if found != (len(by) > 0) || found && (got.Size < size || strings.Count(got.Note, "\n— w") != len(by)) {
		t.Fatalf("size %d: got %q, want %d cosignatures; %v", size, got.Note, len(by), c.Reasons())
	}
	for _, w := range by {
		if w.Key.cosignature(got.Note) == "" {
			t.Errorf("%s has not cosigned %q", w.Key.Name(), got.Note)
		}
	}
	return got
}

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

// lagging is a notary whose tree grows only when somebody waits for it.
type lagging struct {
	Notary
	size atomic.Uint64
}

func (l *lagging) Size() fact.Seq { return fact.Seq(l.size.Load()) }

func (l *lagging) Wait(ctx context.Context, size fact.Seq) error {
	l.size.Store(max(l.size.Load(), uint64(size)))
	return l.Notary.Wait(ctx, size)
}

// TestWitnessAhead has another gateway take one of two witnesses further. Both must end up on one checkpoint.
func TestWitnessAhead(t *testing.T) {
	log, one, two := newLog(t), startFake(t, 1), startFake(t, 2)
	size := grow(t, log, 1, 2, 3, 4)
	wantCovering(t, startCosigner(t, startNotary(t, log), patient, one), size, one)
	slow := &lagging{Notary: startNotary(t, log)}
	slow.size.Store(2)
	c := startCosigner(t, slow, patient, one, two)
	if got := wantCovering(t, c, 2, one, two); got.Size != size || c.Reasons() != nil {
		t.Errorf("got size %d and %v, want size %d and no failure", got.Size, c.Reasons(), size)
	}
}

func TestStoredCosignatures(t *testing.T) {
	log, one, two := newLog(t), startFake(t, 1), startFake(t, 2)
	n := startNotary(t, log)
	c := startCosigner(t, n, patient, one, two)
	for at := range fact.UnixMilli(3) {
		await(t, n, grow(t, log, at+1))
		wantCovering(t, c, n.Size(), one, two)
	}
	before := n.Size()
	two.set(respond(http.StatusServiceUnavailable, ""))
	await(t, n, grow(t, log, 10))
	wantCovering(t, c, n.Size(), one)
	if stored := must(n.Cosigned()); len(stored) != 2 {
		t.Errorf("%d checkpoints are stored, want the newest by both witnesses and the newest by one", len(stored))
	}
	// These do not run, so they can only use what was stored.
	wantCovering(t, newCosigner(n, patient, two, one), before, one, two)
	wantCovering(t, newCosigner(n, patient, one), n.Size(), one)
	wantCovering(t, newCosigner(n, timing{}, startFake(t, 3)), before)

	two.set(nil)
	wantCovering(t, c, n.Size(), one, two)
	if stored := must(n.Cosigned()); len(stored) != 1 || c.Reasons() != nil {
		t.Errorf("after the outage: %d stored checkpoints and %v, want 1 and no failure", len(stored), c.Reasons())
	}
}

func TestHangingWitness(t *testing.T) {
	log, one, two := newLog(t), startFake(t, 1), startFake(t, 2)
	two.set(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	n, hasty := startNotary(t, log), patient
	hasty.round = 10 * time.Millisecond
	c := startCosigner(t, n, hasty, one, two)
	for at := range fact.UnixMilli(3) {
		await(t, n, grow(t, log, at+1))
		for found := false; !found; {
			_, found = c.Covering(t.Context(), n.Size())
		}
		wantCovering(t, c, n.Size(), one)
	}
	two.mu.Lock()
	defer two.mu.Unlock()
	if two.requests > 1 {
		t.Errorf("the hanging witness got %d requests, want only one at a time", two.requests)
	}
}

// TestSlowWitness has one witness respond after the other has cosigned a larger checkpoint. They must still share the earlier one.
func TestSlowWitness(t *testing.T) {
	log, one, two := newLog(t), startFake(t, 1), startFake(t, 2)
	n, hasty := startNotary(t, log), patient
	hasty.round = 10 * time.Millisecond
	first, release := n.Size(), make(chan struct{})
	line := cosign(two.signer, must(n.Checkpoint(t.Context(), first)))
	two.set(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-release:
			fmt.Fprint(w, line)
		case <-r.Context().Done():
		}
	})
	c := startCosigner(t, n, hasty, one, two)
	for !c.snapshot().has(first, 0) {
		c.Covering(t.Context(), first)
	}
	await(t, n, grow(t, log, 1))
	for !c.snapshot().has(n.Size(), 0) {
		c.Covering(t.Context(), n.Size())
	}
	close(release)
	for c.snapshot().largestBy(1) == 0 {
		c.Covering(t.Context(), n.Size())
	}
	wantCovering(t, c, first, one, two)
}

func TestFailures(t *testing.T) {
	n := startNotary(t, newLog(t))
	checkpoint := must(n.Checkpoint(t.Context(), 1))
	const other = "pinfold/other\n1\n47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\n"
	for name, tt := range map[string]struct {
		status       int
		body, reason string
	}{
		"unknown key":           {http.StatusForbidden, "", "unregistered"},
		"unknown origin":        {http.StatusNotFound, "", "unregistered"},
		"bad proof":             {http.StatusUnprocessableEntity, "", "inconsistent"},
		"same size, other root": {http.StatusConflict, "1\n", "inconsistent"},
		"endless conflict":      {http.StatusConflict, "0\n", "unavailable"},
		"conflict without size": {http.StatusConflict, "<html>", "unavailable"},
		"redirect":              {http.StatusFound, "", "unavailable"},
		"empty":                 {http.StatusOK, "", "wrong_key"},
		"another key":           {http.StatusOK, cosign(signerOf("w1.example", 2), checkpoint), "wrong_key"},
		"another checkpoint":    {http.StatusOK, cosign(signerOf("w1.example", 1), other+"\n"), "wrong_key"},
	} {
		t.Run(name, func(t *testing.T) {
			w := startFake(t, 1)
			w.set(respond(tt.status, tt.body))
			c := startCosigner(t, n, patient, w)
			wantCovering(t, c, 1)
			if got := c.Reasons(); len(got) != 1 || !strings.Contains(got[0], "("+tt.reason+")") {
				t.Errorf("got %q, want %s", got, tt.reason)
			}
		})
	}
}

func FuzzResponse(f *testing.F) {
	signer := signerOf("w1.example", 1)
	w := Witness{Key: keyOf(signer)}
	f.Add(http.StatusOK, cosign(signerOf("w2.example", 2), signed)+cosign(signer, signed))
	f.Add(http.StatusOK, "\n"+cosign(signer, signed))
	f.Add(http.StatusConflict, "12\n")
	f.Fuzz(func(t *testing.T, status int, body string) {
		line, err := w.readResponse(status, body, signed)
		if err == nil && (status != http.StatusOK || strings.Count(line, "\n") != 1 || w.Key.cosignature(signed+line) == "") {
			t.Errorf("accepted %q from HTTP %d %q", line, status, body)
		}
	})
}

package vault_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

func setNote(t *testing.T, g *gateway, author, about byte, text string) error {
	t.Helper()
	return insist(t, func() error { return g.SetNote(t.Context(), wearer(author), wearer(about), text) })
}

func mustNote(t *testing.T, g *gateway, author, about byte, text string) {
	t.Helper()
	if err := setNote(t, g, author, about, text); err != nil {
		t.Fatal(err)
	}
}

// awaitNotes waits until the author has exactly these notes at the gateway.
func awaitNotes(t *testing.T, g *gateway, author byte, notes ...vault.Note) {
	t.Helper()
	until(t, fmt.Sprintf("wearer %d has the notes %v", author, notes), func() bool {
		got, err := g.Notes(wearer(author))
		return err == nil && slices.Equal(got, notes)
	})
}

func rotate(t *testing.T, g *gateway) (done vault.Turned) {
	t.Helper()
	if err := insist(t, func() (err error) { done, err = g.Turn(t.Context()); return err }); err != nil {
		t.Fatal(err)
	}
	return done
}

// TestNoteLastWriteWins alternates between two gateways without waiting for their watches.
func TestNoteLastWriteWins(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	both := []*gateway{start(t, nc), start(t, nc)}
	for i := range 30 {
		g, text := both[i%2], []string{"one", "", "two"}[i%3]
		mustNote(t, g, 1, 2, text)
		if got, err := g.Note(wearer(1), wearer(2)); err != nil || got != text {
			t.Fatalf("write %d: got %q, %v, want %q", i, got, err, text)
		}
	}
	awaitNotes(t, both[0], 1, vault.Note{About: wearer(2), Text: "two"})
	awaitNotes(t, both[0], 2)
}

// TestNoteIsBoundToItsSlot checks that a copied record does not become another note or a card.
func TestNoteIsBoundToItsSlot(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	const text = "owes me a coffee"
	mustNote(t, g, 1, 2, text)
	record := vault.NoteRecord(g.Vault, wearer(1), wearer(2))
	if bytes.Contains(record, []byte(text)) || !vault.NoteOpens(g.Vault, wearer(1), wearer(2), record) {
		t.Fatal("want a record that is encrypted and can be decrypted")
	}
	for _, other := range [][2]fact.WearerID{{wearer(2), wearer(1)}, {wearer(1), wearer(3)}, {wearer(3), wearer(2)}, {wearer(1)}, {wearer(2)}} {
		if vault.NoteOpens(g.Vault, other[0], other[1], record) {
			t.Errorf("the record also decrypts as %s", vault.NoteKey(other[0], other[1]))
		}
	}
}

// TestNoteRotation checks that a rotation keeps current notes and makes all other versions unreadable.
func TestNoteRotation(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	mustSet(t, a, 1, 0, "card")
	const erased = 9
	removed := map[[2]byte][]byte{{1, 2}: nil, {1, 3}: nil, {erased, 1}: nil}
	for pair := range removed {
		mustNote(t, a, pair[0], pair[1], "old")
		removed[pair] = vault.NoteRecord(a.Vault, wearer(pair[0]), wearer(pair[1]))
	}
	mustNote(t, a, 1, 2, "")
	mustNote(t, a, 1, 3, "new")
	mustNote(t, a, 1, erased, "kept")
	for _, g := range []*gateway{a, b} {
		g.roster.fold(func(r *roster) { r.erased[wearer(erased)] = true })
	}
	want(t, "sweep", insist(t, func() error { return a.Sweep(t.Context(), wearer(erased)) }), nil)
	if !vault.Gone(a.Vault, vault.NoteKey(wearer(erased), wearer(1))) {
		t.Error("the note of an erased author is still stored")
	}
	want(t, "a note by an erased author", setNote(t, a, erased, 2, "late"), vault.ErrEnded)

	check := func(readable bool) {
		t.Helper()
		for pair, record := range removed {
			if vault.NoteOpens(a.Vault, wearer(pair[0]), wearer(pair[1]), record) != readable {
				t.Errorf("the old version of note %v: want readable = %t", pair, readable)
			}
		}
	}
	check(true)
	if done := rotate(t, a); done.Cards != 1 || done.Notes != 3 {
		t.Errorf("got %+v, want 1 card and 3 notes", done)
	}
	check(false)
	awaitNotes(t, b, 1, vault.Note{About: wearer(3), Text: "new"}, vault.Note{About: wearer(erased), Text: "kept"})
}

// TestOrphanedNote covers a gateway that has not folded an erasure, so only the tombstone of the author's card protects the notes.
func TestOrphanedNote(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	lagging := start(t, nc)
	mustNote(t, lagging, 2, 1, "kept")
	mustNote(t, lagging, 3, 1, "late")
	raw(t, nc, vault.CardKey(wearer(3)), map[string][]string{"KV-Operation": {"DEL"}}, nil)
	awaitNotes(t, lagging, 3)
	want(t, "a new note", setNote(t, lagging, 3, 2, "later"), vault.ErrEnded)
	rotate(t, lagging)
	if vault.NoteOpens(lagging.Vault, wearer(3), wearer(1), vault.NoteRecord(lagging.Vault, wearer(3), wearer(1))) {
		t.Error("the rotation re-encrypted an orphaned note")
	}
	awaitNotes(t, lagging, 2, vault.Note{About: wearer(1), Text: "kept"})
}

func TestNoteLimit(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	long := strings.Repeat("x", vault.MaxCard)
	next := byte(2)
	for ; ; next++ {
		err := setNote(t, g, 1, next, long)
		if errors.Is(err, vault.ErrNotesFull) {
			break
		}
		if err != nil || int(next-1)*len(long) > vault.MaxNotes {
			t.Fatalf("note %d: got %v, want at most %d bytes of notes", next-1, err, vault.MaxNotes)
		}
	}
	if stored := int(next-2) * len(long); stored < vault.MaxNotes-len(long) {
		t.Errorf("full after %d bytes, want about %d", stored, vault.MaxNotes)
	}
	want(t, "another author", setNote(t, g, 2, 1, long), nil)
	want(t, "replacing a note", setNote(t, g, 1, 2, strings.ToUpper(long)), nil)
	want(t, "deleting a note", setNote(t, g, 1, 2, ""), nil)
	want(t, "using the freed space", setNote(t, g, 1, next, long), nil)
}

// TestClearRemovesNotes checks the end of an event, including an author who has no card.
func TestClearRemovesNotes(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	mustSet(t, g, 2, 0, "card")
	mustNote(t, g, 1, 2, "note")
	record := vault.NoteRecord(g.Vault, wearer(1), wearer(2))
	if sessions, cards, err := g.Clear(t.Context(), now); err != nil || sessions != 0 || cards != 1 {
		t.Errorf("got %d sessions, %d cards, %v, want only one card", sessions, cards, err)
	}
	if done := rotate(t, g); done.Notes != 0 || vault.NoteOpens(g.Vault, wearer(1), wearer(2), record) {
		t.Errorf("the note survived: %+v", done)
	}
	awaitNotes(t, g, 1)
}

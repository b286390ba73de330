package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
)

// A private note is the record note.<author>.<friend>. It has a card's format and follows a card's write and rotation protocol.
// Tombstones are final, so a deleted note is stored as a version with empty text.

// MaxNotes limits the stored size of one wearer's notes, in bytes. Each note takes about 140 bytes besides its text. Concurrent writes
// can each pass the check, so the total may exceed the limit by a few notes.
const MaxNotes = 512 << 10

// ErrNotesFull means that a note would exceed MaxNotes.
var ErrNotesFull = fmt.Errorf("a wearer's notes are limited to %d KiB in total: shorten or delete other notes", MaxNotes>>10)

// slot identifies an encrypted record: a wearer's card or design, their note about someone, a complaint, an invitation or the invitations' secret.
type slot struct {
	wearer fact.WearerID
	about  fact.WearerID // zero for the card
	name   string        // the key of a design, a complaint, an invitation or the secret; only a design has a wearer
}

func (s slot) isNote() bool { return s.about != fact.WearerID{} }

func (s slot) key() string {
	if s.name != "" {
		return s.name
	}
	if !s.isNote() {
		return cardKey(s.wearer)
	}
	return notePrefix + idText(s.wearer) + "." + idText(s.about)
}

// slotOf parses the key of an encrypted record.
func slotOf(key string) (s slot, err error) {
	if key == invitationSecretKey || strings.HasPrefix(key, invitationPrefix) || strings.HasPrefix(key, complaintPrefix) {
		return slot{name: key}, nil
	}
	if strings.HasPrefix(key, designPrefix) {
		err = idOf(s.wearer[:], key, designPrefix)
		return designSlot(s.wearer), err
	}
	ids, isNote := strings.CutPrefix(key, notePrefix)
	if !isNote {
		err = idOf(s.wearer[:], key, cardPrefix)
		return s, err
	}
	author, about, _ := strings.Cut(ids, ".")
	if idOf(s.wearer[:], author, "") != nil || idOf(s.about[:], about, "") != nil || !s.isNote() {
		return slot{}, unreadable(fmt.Errorf("key %.80q: want note.AUTHOR.FRIEND, each as 32 lower-case hex digits", key))
	}
	return s, nil
}

// encrypted returns the keys of all encrypted records.
func (m *memory) encrypted() []string {
	var keys []string
	for _, family := range []map[string]struct{}{m.cards, m.notes, m.designs, m.invitations, m.complaints} {
		keys = slices.AppendSeq(keys, maps.Keys(family))
	}
	if e := m.entries[invitationSecretKey]; e.revision != 0 && !e.gone {
		keys = append(keys, invitationSecretKey)
	}
	return keys
}

// orphaned reports whether the slot is a note or design whose author's card has a tombstone.
//
// A rotation writes that tombstone for every erased wearer before it switches keys, which stops late writes of the card. It cannot do so
// for every possible note. Instead, nobody encrypts an orphaned record under a key, so a late write is destroyed with the old key.
func (v *Vault) orphaned(s slot) bool {
	return (s.isNote() || s.isDesign()) && v.held(cardKey(s.wearer)).gone
}

// Note is a wearer's private note about a current or former friend.
type Note struct {
	About fact.WearerID
	Text  string
}

// Note returns the author's note about a wearer, or "" if there is none. Call Ready first. It may fail with ErrRetry.
func (v *Vault) Note(author, about fact.WearerID) (string, error) {
	at := slot{wearer: author, about: about}
	if !at.isNote() || v.orphaned(at) {
		return "", nil
	}
	note, err := v.decrypt(at)
	if errors.Is(err, ErrEnded) {
		return "", nil
	}
	return string(note.Content), err
}

// Notes returns all of the author's notes, ordered by the other wearer's id. Call Ready first. It may fail with ErrRetry.
func (v *Vault) Notes(author fact.WearerID) ([]Note, error) {
	var notes []Note
	for _, key := range slices.Sorted(maps.Keys(v.heldOf(author))) {
		at, err := slotOf(key)
		if err != nil || !at.isNote() {
			continue
		}
		text, err := v.Note(author, at.about)
		if err != nil {
			return nil, err
		}
		if text != "" {
			notes = append(notes, Note{at.about, text})
		}
	}
	return notes, nil
}

// HasNote reports whether the author ever stored a note about the wearer, even if it is now deleted.
func (v *Vault) HasNote(author, about fact.WearerID) bool {
	at := slot{wearer: author, about: about}
	return at.isNote() && v.held(at.key()).revision != 0
}

// SetNote replaces the author's note about a wearer, and returns once this gateway shows it. Empty text deletes the note. The last write
// wins. It fails with ErrNotesFull, with ErrEnded if the author was erased, or with ErrRetry.
func (v *Vault) SetNote(ctx context.Context, author, about fact.WearerID, text string) error {
	at := slot{wearer: author, about: about}
	switch {
	case !at.isNote():
		return errors.New("vault: note: the friend's id is zero")
	case len(text) > MaxCard:
		return fmt.Errorf("vault: note: %d bytes: want at most %d", len(text), MaxCard)
	case !v.hasRoom(at, text):
		return ErrNotesFull
	}
	s := setting{v: v, slot: at, key: at.key(), content: []byte(text), overwrite: true}
	_, err := s.run(ctx)
	return err
}

// hasRoom reports whether the text fits within MaxNotes. Shortening or deleting a note is always allowed.
func (v *Vault) hasRoom(at slot, text string) bool {
	if old, err := v.Note(at.wearer, at.about); text == "" || err == nil && len(text) <= len(old) {
		return true
	}
	size, own := len(text), at.key()
	for key, e := range v.heldOf(at.wearer) {
		if strings.HasPrefix(key, notePrefix) && key != own {
			size += len(e.value)
		}
	}
	return size <= MaxNotes
}

// Package notestore stores wearers' private notes about their friends in the vault. Each is an encrypted record named
// "note.<author>.<friend>". Deleting a note stores empty text instead of removing the record, because a removed record could never be
// written again.
package notestore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

// Prefix is the prefix of the record keys of notes.
const Prefix = "note."

// Changed is the kind of [vault.Change] that is reported when a note is set or removed. [vault.Change.About] identifies the friend that the
// note is about.
const Changed vault.ChangeKind = "note"

// MaxNotes limits the stored size of one wearer's notes, in bytes. Each note takes about 140 bytes besides its text. Concurrent writes
// can each pass the check, so the total may exceed the limit by a few notes.
const MaxNotes = 512 << 10

// ErrNotesFull means that storing a note would make the author's notes larger than [MaxNotes] in total.
var ErrNotesFull = fmt.Errorf("a wearer's notes are limited to %d KiB in total: shorten or delete other notes", MaxNotes>>10)

// bindingTag starts the label of a note's binding.
const bindingTag = "PFV4"

// Kind describes note records to the vault. A note is encrypted and belongs only to its author. Erasing the friend that the note is about
// does not remove the note.
var Kind = &vault.Kind{
	Name:   "notes",
	Prefix: Prefix,
	Owner: func(key string, _ []byte) vault.Owner {
		author, _, _ := parseKey(key)
		return vault.Owner{Wearer: author}
	},
	Bind: func(key string) (vault.Binding, error) {
		author, about, err := parseKey(key)
		return vault.Binding{Label: bindingTag + string(about[:]), Wearer: author}, err
	},
	Changes: func(key string, _, _ vault.Entry) []vault.Change {
		_, about, _ := parseKey(key)
		return []vault.Change{{Kind: Changed, About: about}}
	},
	Restore: vault.RestoreRules{
		KnownWearer: true,
		Counters:    func(r *vault.Restored) (restored, lost *int) { return &r.Notes, &r.NotesLost },
	},
}

// Key returns the record key under which the vault stores the author's note about another wearer.
func Key(author, about fact.WearerID) string {
	return Prefix + vault.Hex(author) + "." + vault.Hex(about)
}

// parseKey is the inverse of Key. With an error, both ids are zero.
func parseKey(key string) (author, about fact.WearerID, err error) {
	first, second, _ := strings.Cut(strings.TrimPrefix(key, Prefix), ".")
	if vault.ParseKey(author[:], first, "") != nil || vault.ParseKey(about[:], second, "") != nil || about == (fact.WearerID{}) {
		err = fmt.Errorf("key %.80q: want note.AUTHOR.FRIEND, each as 32 lower-case hex digits", key)
		return fact.WearerID{}, fact.WearerID{}, vault.Unreadable(err)
	}
	return author, about, nil
}

// Note is a wearer's private note about a current or former friend.
type Note struct {
	// About is the friend whom the note is about.
	About fact.WearerID
	// Text is the note as the author wrote it.
	Text string
}

// Get returns the author's note about a wearer, or "" if there is none. It does no I/O, but may fail with [vault.ErrRetry]. Call
// [vault.Vault.Ready] first.
func Get(v *vault.Vault, author, about fact.WearerID) (string, error) {
	note, err := v.Decrypt(Key(author, about))
	if errors.Is(err, vault.ErrEnded) {
		return "", nil
	}
	return string(note.Content), err
}

// Of returns all of the author's notes, ordered by the friend's id. It may fail with [vault.ErrRetry]. Call [vault.Vault.Ready] first.
func Of(v *vault.Vault, author fact.WearerID) ([]Note, error) {
	var notes []Note
	for _, key := range slices.Sorted(maps.Keys(v.Of(author, Prefix))) {
		_, about, _ := parseKey(key) // only a valid key has an owner
		text, err := Get(v, author, about)
		if err != nil {
			return nil, err
		}
		if text != "" {
			notes = append(notes, Note{about, text})
		}
	}
	return notes, nil
}

// Has reports whether the author has ever stored a note about the other wearer. A deleted note counts.
func Has(v *vault.Vault, author, about fact.WearerID) bool {
	return v.Get(Key(author, about)).Revision != 0
}

// Set replaces the author's note about another wearer, and returns once the write is visible on this gateway. Empty text deletes the note.
// The last write wins. Set fails with [ErrNotesFull] if the author's notes would become too large, and with [vault.ErrEnded] if the author
// was erased. It may also fail with [vault.ErrRetry].
func Set(ctx context.Context, v *vault.Vault, author, about fact.WearerID, text string) error {
	return put(ctx, v, author, about, vault.EncryptedWrite{Content: []byte(text), Overwrite: true})
}

// Replace is like [Set], but writes only if the stored note is old. It returns the note that is stored afterwards, which differs from
// text if there was a conflict.
func Replace(ctx context.Context, v *vault.Vault, author, about fact.WearerID, old, text string) (stored string, err error) {
	key := Key(author, about)
	err = vault.AtOnce.Do(ctx, key, func() error {
		if err := v.Refresh(ctx, key); err != nil { // another gateway may have just written it
			return err
		}
		note, err := v.Decrypt(key)
		if stored = string(note.Content); err != nil || stored != old || stored == text {
			return err
		}
		if err := put(ctx, v, author, about, vault.EncryptedWrite{Content: []byte(text), Replaces: note.Version}); err != nil {
			return vault.Again(err)
		}
		stored = text
		return nil
	})
	return stored, err
}

func put(ctx context.Context, v *vault.Vault, author, about fact.WearerID, w vault.EncryptedWrite) error {
	switch text := string(w.Content); {
	case about == fact.WearerID{}:
		return errors.New("vault: note: the friend's id is zero")
	case len(text) > vault.MaxContent:
		return fmt.Errorf("vault: note: %d bytes: want at most %d", len(text), vault.MaxContent)
	case !hasRoom(v, author, about, text):
		return ErrNotesFull
	}
	w.Key = Key(author, about)
	_, err := v.PutEncrypted(ctx, w)
	return err
}

// hasRoom reports whether the text fits within MaxNotes. Shortening or deleting a note is always allowed.
func hasRoom(v *vault.Vault, author, about fact.WearerID, text string) bool {
	if old, err := Get(v, author, about); text == "" || err == nil && len(text) <= len(old) {
		return true
	}
	size, own := len(text), Key(author, about)
	for key, e := range v.Of(author, Prefix) {
		if key != own {
			size += len(e.Value)
		}
	}
	return size <= MaxNotes
}

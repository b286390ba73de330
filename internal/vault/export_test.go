package vault

import (
	"context"
	"maps"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
)

// MaxRenewals and MaxRecord are bounds.
const (
	MaxRenewals = maxRenewals
	MaxRecord   = maxRecord
	MaxLine     = maxLine
)

// ErrConflict says that a record has another revision.
var ErrConflict = errConflict

// Intercept has each write of the vault pass through wrap; the next is what it did before.
func Intercept(v *Vault, wrap func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error)) {
	send := v.send
	v.send = func(ctx context.Context, m *nats.Msg) (*jetstream.PubAck, error) {
		return wrap(func() (*jetstream.PubAck, error) { return send(ctx, m) }, m)
	}
}

// SetClocks lets the vault's clocks be ahead of those of the machine by so much, before it runs.
func SetClocks(v *Vault, ahead func() (monotonic, wall time.Duration)) {
	v.now = func() moment {
		monotonic, wall := ahead()
		m := now()
		return moment{m.monotonic + monotonic, m.wall + wall}
	}
	v.own.begin(v.now())
}

// Put writes a record if it has the revision.
func Put(ctx context.Context, v *Vault, key string, value []byte, revision uint64) (uint64, error) {
	return v.put(ctx, key, value, revision)
}

// Brought waits until the watch has brought the revision.
func Brought(ctx context.Context, v *Vault, revision uint64) error { return v.brought(ctx, revision) }

// Held returns the position at which the watch was exact, the revisions that it has brought, and what is closed when it
// is exact further on.
func Held(v *Vault) (exact uint64, revisions map[string]uint64, moved <-chan struct{}) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	revisions = make(map[string]uint64, len(v.mem.entries))
	for key, e := range v.mem.entries {
		revisions[key] = e.revision
	}
	return v.mem.exact, revisions, v.moved
}

// ReachOlder has the vault's watch begin again at a server that lags far behind.
func ReachOlder(v *Vault) { v.reach(newMemory()) }

// ParseWithdrawal and Line are between a withdrawal and its line.
var (
	ParseWithdrawal = parseWithdrawal
	Line            = Withdrawal.line
)

// Decode reads the record as its family has it, and nil where it cannot be read.
func Decode(key string, value []byte) (record any, wearer fact.WearerID) {
	var err error
	switch family, _, _ := strings.Cut(key, "."); family + "." {
	case sessionPrefix:
		record, _, err = decodeSession(key, value)
	case codePrefix:
		record, _, err = decodeCode(value)
	case actPrefix:
		record, _, err = decodeAct(key, value)
	}
	if err != nil {
		return nil, wearer
	}
	wearer, _, _ = concerns(key, value)
	return record, wearer
}

// Gone reports whether the watch has brought a tombstone of the record.
func Gone(v *Vault, key string) bool { return v.held(key).gone }

// Own returns the key of the vault's own record.
func Own(v *Vault) string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.own.key
}

// Indexed returns the keys that are indexed for the wearer.
func Indexed(v *Vault, wearer fact.WearerID) map[string]struct{} {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return maps.Clone(v.mem.of[wearer])
}

// The keys of records.
func SessionKey(id fact.SessionID) string { return sessionKey(id) }
func ActKey(id ActID) string              { return actKey(id) }
func CardKey(w fact.WearerID) string      { return cardKey(w) }
func CodeKey(text string) string {
	key, err := codeKey(text)
	if err != nil {
		panic(err)
	}
	return key
}

// CardRecord returns the record of the wearer's card as it is stored.
func CardRecord(v *Vault, w fact.WearerID) []byte { return v.held(cardKey(w)).value }

// Opens reports whether the record of a card opens with any key that is left in the folder.
func Opens(v *Vault, w fact.WearerID, record []byte) bool {
	return NoteOpens(v, w, fact.WearerID{}, record)
}

// NoteKey returns the key of a note.
func NoteKey(author, about fact.WearerID) string { return slot{wearer: author, about: about}.key() }

// NoteRecord returns a note as it is stored.
func NoteRecord(v *Vault, author, about fact.WearerID) []byte {
	return v.held(NoteKey(author, about)).value
}

// NoteOpens reports whether any key left in the folder decrypts the record as this note.
func NoteOpens(v *Vault, author, about fact.WearerID, record []byte) bool {
	return opens(v, slot{wearer: author, about: about}, record)
}

func opens(v *Vault, at slot, record []byte) bool {
	r, id, err := decodeCard(record)
	if err != nil {
		return false
	}
	numbers, _ := keyNumbers(v.Keys)
	for _, n := range numbers {
		k, err := readKey(v.Keys, n)
		if err != nil {
			continue
		}
		k.number = id.number // what it is called is no secret
		if _, err := v.openCard(at, r, k); err == nil {
			return true
		}
	}
	return false
}

// OneByOne has a turn write its cards one by one, so that Intercept sees each.
func OneByOne(v *Vault) {
	v.sendAll = func(context.Context, []*nats.Msg) (uint64, error) { return 0, nats.ErrTimeout }
}

// InvitationRecord returns an invitation as it is stored.
func InvitationRecord(v *Vault, id InvitationID) []byte { return v.held(id.key()).value }

// InvitationOpens reports whether any key left in the folder decrypts the record as this invitation.
func InvitationOpens(v *Vault, id InvitationID, record []byte) bool {
	return opens(v, slot{name: id.key()}, record)
}

// DesignRecord returns a design as it is stored.
func DesignRecord(v *Vault, w fact.WearerID) []byte { return v.held(designSlot(w).key()).value }

// DesignOpens reports whether any key left in the folder decrypts the record as this wearer's design.
func DesignOpens(v *Vault, w fact.WearerID, record []byte) bool {
	return opens(v, designSlot(w), record)
}

// BadgeKey returns the key of a badge.
func BadgeKey(id badge.ID) string { return badgeKey(id) }

// PhonesKey returns the key of a wearer's list of phones.
func PhonesKey(w fact.WearerID) string { return phonesKey(w) }

// WithdrawalsPath returns the file of the vault's withdrawals list.
func WithdrawalsPath(v *Vault) string { return v.Withdrawals.path }

// ComplaintOpener returns a function that reports whether any key left in the folder decrypts the complaint as it is stored now.
func ComplaintOpener(v *Vault, id ComplaintID) (record []byte, decrypts func() bool) {
	record = v.held(id.key()).value
	return record, func() bool { return opens(v, slot{name: id.key()}, record) }
}

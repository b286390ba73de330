package vault

import (
	"context"
	"strings"

	"pinfold/internal/domain/fact"
)

// Kind declares one kind of record. The store derives the records' whole life cycle from it. Only Name and Prefix are required: by
// default, records are unencrypted, belong to nobody, are backed up and restored unchanged, and are removed by [Vault.Clear].
//
// The store may call Owner, Bind, Changes and the methods of an index with its lock held, so they must not call the [Vault].
type Kind struct {
	// Name is the plural noun for the records in log messages, such as "cards".
	Name string
	// Prefix starts the key of every record of this kind, and ends with the key's first dot. If the kind has only one record, Prefix is
	// the whole key and has no dot.
	Prefix string

	// Owner returns whose data a record is. Erasure removes the record with its owner. The value is empty for a tombstone, and may be
	// corrupt. Owner returns the zero value if it cannot tell.
	Owner func(key string, value []byte) Owner
	// Bind makes the kind encrypted: its values are vaultv1.Card messages, and each rotation re-encrypts them. Bind returns the
	// associated data for the record with that key, or an error if the key is malformed. New kinds use [BindKey].
	Bind func(key string) (Binding, error)
	// NewIndex returns an empty index, which the store then keeps current. Read it with [IndexOf].
	NewIndex func() Index
	// Changes returns what to report to [Vault.OnChange] when a record changes. The store fills in each Change's Wearer.
	Changes func(key string, before, after Entry) []Change

	// Backup says how backups store the records.
	Backup BackupRules
	// Restore says how a restore recreates the records.
	Restore RestoreRules
	// Clear says what happens to the records at the end of the Games.
	Clear ClearRules
}

// BackupRules are the part of a [Kind] that controls backups.
type BackupRules struct {
	// Skip leaves the records out of backups, so a restore loses them.
	Skip bool
	// Tombstones also stores removed records, without a value, so that they stay removed after a restore.
	Tombstones bool
	// Marker is the key of an empty record that every backup includes. It lets a restore tell a backup without records of this kind from
	// one that predates the kind. See [Restoring.HasMarker].
	Marker string
	// Revise may replace values in the kind's records before they are saved. It runs with the store's lock held, so it may use only the
	// view and the vault's Config.
	Revise func(v *Vault, view View, records []Record)
}

// RestoreRules are the part of a [Kind] that controls restores.
//
// Unless All is set, a restore handles each record separately. It leaves the record out if it was removed since the backup or the roster
// forbids it. Otherwise it calls Revise, and then moves an encrypted record to the new key.
type RestoreRules struct {
	// RemovedBy returns the key of the record that an entry of the withdrawals list removes, or "" if the entry removes none of this kind.
	RemovedBy func(Withdrawal) string
	// KnownWearer makes a restore leave a record out if the restored log does not know the record's wearer.
	KnownWearer bool
	// Revise returns the value to store instead of the backup's, or nil to leave the record out.
	Revise func(*Restoring, Record) ([]byte, error)
	// Counters returns pointers to the two fields of [Restored] that count this kind's records: those that were restored, and those that
	// were lost with their daily key. Either pointer may be nil.
	Counters func(*Restored) (restored, lost *int)
	// All replaces KnownWearer, Revise and Counters for a kind that merges its records with the withdrawals list. It must leave out the
	// records of erased wearers itself, and pass the others to [Restoring.Put].
	All func(*Restoring) error
}

// ClearRules are the part of a [Kind] that controls [Vault.Clear].
type ClearRules struct {
	// Keep leaves the records in place. An encrypted kind must not set it.
	Keep bool
	// Before runs before any record is removed. It must be idempotent.
	Before func(context.Context, *Vault) error
	// Withdrawal returns the entry for the withdrawals list that stops a restore from bringing the record back, if it needs one. The
	// store fills in At and Epoch. Encrypted records need none, because the next rotation destroys their key.
	Withdrawal func(key string) (w Withdrawal, ok bool)
}

// Has reports whether a backup's record is of this kind and is not a tombstone.
func (k *Kind) Has(r Record) bool {
	return prefixOf(r.Key) == k.Prefix && (len(r.Value) > 0 || !k.Backup.Tombstones)
}

// Owner identifies whose data a record is. Zero fields do not apply.
type Owner struct {
	// Wearer owns the record. Erasing the wearer removes it.
	Wearer fact.WearerID
	// Other is a second wearer whose erasure also removes the record.
	Other fact.WearerID
	// Session is the session's id if the record is a session.
	Session fact.SessionID
	// Pin is the session's pin if the record is a session. Retiring the pin removes the record, unless the retirement spares this session.
	Pin fact.PinID
	// Parent is the key of another record. A record without a Wearer belongs to its parent's wearer, and is removed with its parent.
	Parent string
}

// WearerInKey returns a function for [Kind.Owner], for keys that consist of the prefix and a wearer's id in hex.
func WearerInKey(prefix string) func(key string, value []byte) Owner {
	return func(key string, _ []byte) (o Owner) {
		_ = ParseKey(o.Wearer[:], key, prefix) // a malformed key has no owner
		return o
	}
}

// Index is an in-memory lookup structure that a [Kind] maintains over its own records. The store calls its methods, with its lock held,
// whenever a record changes.
type Index interface {
	// Add adds a record, which may be corrupt.
	Add(key string, value []byte)
	// Remove undoes an earlier Add with the same arguments.
	Remove(key string, value []byte)
}

// Summarizer is an [Index] with a part that must be readable without the store's lock. See [Vault.Summary].
type Summarizer interface {
	Index
	// Summary returns a snapshot of the part of the index that is read without the lock. The value must be immutable and always of the same
	// type.
	Summary() any
}

// Counts holds a number of records for each kind, by the kind's prefix.
type Counts map[string]int

// prefixOf returns the Kind.Prefix that a key would have.
func prefixOf(key string) string {
	if dot := strings.IndexByte(key, '.'); dot >= 0 {
		return key[:dot+1]
	}
	return key
}

// registry holds the kinds that a vault was opened with.
type registry struct {
	ordered  []*Kind
	byPrefix map[string]*Kind
}

// unknownKind stands for the store's own records and for those of a newer release.
var unknownKind = &Kind{}

func newRegistry(kinds []*Kind) registry {
	r := registry{ordered: kinds, byPrefix: map[string]*Kind{}}
	for _, k := range kinds {
		r.byPrefix[k.Prefix] = k
	}
	return r
}

func (r registry) of(key string) *Kind {
	if k := r.byPrefix[prefixOf(key)]; k != nil {
		return k
	}
	return unknownKind
}

func (r registry) owner(key string, value []byte) Owner {
	if k := r.of(key); k.Owner != nil {
		return k.Owner(key, value)
	}
	return Owner{}
}

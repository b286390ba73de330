package vault

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/vault/keydir"
)

// MaxRecord and MaxLine are size limits.
const (
	MaxRecord = maxRecord
	MaxLine   = maxLine
)

// Kinds is kinds.All, which this package cannot import. TestMain sets it.
var Kinds []*Kind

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

// Held returns the position at which the watch was exact, the revisions that it has brought, and what is closed when it
// is exact further on.
func Held(v *Vault) (exact uint64, revisions map[string]uint64, moved <-chan struct{}) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	revisions = map[string]uint64{}
	for key, e := range v.mem.all {
		revisions[key] = e.Revision
	}
	return v.mem.exact, revisions, v.moved
}

// ReachOlder has the vault's watch begin again at a server that lags far behind.
func ReachOlder(v *Vault) { v.reach(newMemory(v.kinds)) }

// ParseWithdrawal and Line are between a withdrawal and its line.
var (
	ParseWithdrawal = parseWithdrawal
	Line            = Withdrawal.line
)

// Own returns the key of the vault's own record.
func Own(v *Vault) string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.own.key
}

// Opens reports whether any key left in the key directory decrypts the value as the record with that key.
func Opens(v *Vault, key string, value []byte) bool {
	r, id, err := decodeEncrypted(value)
	e, bindErr := v.envelope(key)
	if err != nil || bindErr != nil {
		return false
	}
	numbers, _ := keydir.Numbers(v.Keys)
	for _, n := range numbers {
		k, err := keydir.Read(v.Keys, n)
		if err != nil {
			continue
		}
		k.Number = id.Number // the number is no secret
		if _, err := e.decrypt(r, k); err == nil {
			return true
		}
	}
	return false
}

// OneByOne has a turn write its cards one by one, so that Intercept sees each.
func OneByOne(v *Vault) {
	v.sendAll = func(context.Context, []*nats.Msg) (uint64, error) { return 0, nats.ErrTimeout }
}

// WithdrawalsPath returns the file of the vault's withdrawals list.
func WithdrawalsPath(v *Vault) string { return v.Withdrawals.path }

// StartSimulated returns a ready vault on a simulated bucket, a function that counts its status reports and one that stops it.
func StartSimulated(t *testing.T) (v *Vault, reports func() int, stop func()) {
	t.Helper()
	bucket := newTwin()
	v, stop = startAt(t, bucket, t.TempDir())
	return v, func() int { return len(bucket.reports()) }, stop
}

// restoreTimeKey is the staff's record of the time of the restore, which every restore writes.
const restoreTimeKey = "staff.00000000000000000000000000000000"

// PlanRestore returns the records and tombstones that a restore with an empty log would write, except restoreTimeKey.
func PlanRestore(records []Record, since Since) (values map[string][]byte, removed map[string]bool, err error) {
	people := newLogRoster()
	r, err := newVault(Config{Roster: people}, Kinds).planRestore(people, keydir.Key{}, records, since)
	if err != nil {
		return nil, nil, err
	}
	delete(r.values, restoreTimeKey)
	return r.values, r.removed, nil
}

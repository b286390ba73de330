package phone

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	bbolterrors "go.etcd.io/bbolt/errors"

	"pinfold/client"
	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/file"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// memory is what a phone must not forget of one pin, in a file of its own. Integers are big-endian, times in milliseconds since the
// Unix epoch. A statement is named by the SHA-256 of its bytes.
//
//	pin      "app"      the secret of this phone's key, 32 bytes
//	pin      "session"  client.Kept in JSON
//	pin      "begun"    of a session that was begun: its end by the gateways' clock, 8; client.Begun in JSON
//	games    "epoch"    of the log, 4
//	games    "zone"     offset, next slot, next offset, 4 each
//	refused  statement  reason, 4; when trying again is over, by the gateways' clock, 8
//	kept     statement  when it was accepted, by the gateways' clock, 8; the epochs of the logs that accepted it, each time that
//	                    it was delivered again: how many, 1, and 4 each; signature, 64; the statement's bytes
//	owed     statement  1: accepted by other logs than this one, and not delivered to it yet
type memory struct {
	file    *view.Bolt
	writing sync.Mutex
	pruned  time.Time
}

const (
	bucketPin     = "pin"
	bucketGames   = "games"
	bucketRefused = "refused"
	bucketKept    = "kept"
	bucketOwed    = "owed"

	// keptFor is for how long a restore may lose what a log accepted (docs/reference/phone-link.md).
	keptFor = 48 * time.Hour
	// maxEpochs is how often a statement is delivered at most, for that logs change. More are no restores, but gateways that do
	// not agree, or make epochs up.
	maxEpochs = 8
	// pruneEvery is how often what is old is looked for.
	pruneEvery = time.Hour
)

var (
	keyApp     = []byte("app")
	keySession = []byte("session")
	keyBegun   = []byte("begun")
	keyEpoch   = []byte("epoch")
	keyZone    = []byte("zone")
)

// hash names a statement.
type hash [sha256.Size]byte

func hashOf(s client.Signed) hash { return sha256.Sum256(s.Statement) }

// refusal is that a statement was refused for now.
type refusal struct {
	hash   hash
	reason gatewayv1.Reason // unspecified = it was not
	end    time.Time        // by the gateways' clock
}

// openMemory opens the memory of a pin in the folder, and makes both if they are not there. A file that is damaged is set
// aside: the pin is to be paired again, which takes a press, and all else is in the pin.
func openMemory(folder string, pin client.PinID, logger *slog.Logger) (*memory, error) {
	path := filepath.Join(folder, pin.String()+".db")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, noUse(err)
	}
	if err := file.CheckPrivateFolder(folder); err != nil {
		return nil, noUse(err)
	}
	if err := file.CheckPrivate(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, noUse(err)
	}
	opened, err := view.OpenKept(path, takeOver)
	if damaged, ok := errors.AsType[*view.DamagedError](err); ok {
		if damaged.Aside, err = view.SetAside(path); err != nil {
			return nil, noUse(err)
		}
		logger.Warn("the phone lost its stored state for the pin: press the pin's button to reconnect", "error", damaged)
		opened, err = view.OpenKept(path, takeOver)
	}
	if errors.Is(err, bbolterrors.ErrTimeout) { // it may end
		return nil, fmt.Errorf("another phone is using the same state file for this pin: %w", err)
	}
	return &memory{file: opened}, noUse(err)
}

// takeOver takes all: no format of a memory differs in what it says.
func takeOver(from view.Reader, to kv.Tx) error {
	for _, bucket := range from.Buckets() {
		for key, value := range from.Scan(bucket, nil, nil) {
			to.Put(bucket, key, value)
		}
	}
	return nil
}

func (m *memory) close() { _ = m.file.Close() } // every commit is durable

func (m *memory) update(f func(kv.Tx) error) error {
	m.writing.Lock()
	defer m.writing.Unlock()
	return m.file.Update(f)
}

// get returns a copy of a value.
func (m *memory) get(bucket string, key []byte) (value []byte, err error) {
	err = m.file.View(func(r view.Reader) error {
		value = append(value, r.Get(bucket, key)...)
		return nil
	})
	return value, err
}

// session returns the secret of the phone's key for this pin, which it makes the first time, and the session that was opened with
// it, nil = none.
func (m *memory) session() (app [32]byte, kept *client.Kept, err error) {
	err = m.update(func(tx kv.Tx) error {
		if copy(app[:], tx.Get(bucketPin, keyApp)) != len(app) {
			app = client.NewApp().Secret()
			tx.Put(bucketPin, keyApp, app[:])
			return nil
		}
		kept = decoded[client.Kept](tx.Get(bucketPin, keySession))
		return nil
	})
	return app, kept, err
}

// decoded returns what the JSON says, or nil if it says nothing of use.
func decoded[T any](text []byte) *T {
	v := new(T)
	if json.Unmarshal(text, v) != nil {
		return nil
	}
	return v
}

// opened remembers a session, and that none is being opened.
func (m *memory) opened(kept client.Kept) error {
	text, err := json.Marshal(kept)
	if err != nil {
		return err
	}
	return m.update(func(tx kv.Tx) error {
		tx.Put(bucketPin, keySession, text)
		tx.Delete(bucketPin, keyBegun)
		return nil
	})
}

// forgetSession forgets a session that has ended.
func (m *memory) forgetSession() error { return m.forget(keySession) }

// begin remembers the opening of a session, which ends then.
func (m *memory) begin(begun client.Begun, end time.Time) error {
	text, err := json.Marshal(begun)
	if err != nil {
		return err
	}
	return m.update(func(tx kv.Tx) error {
		tx.Put(bucketPin, keyBegun, append(appendTime(nil, end), text...))
		return nil
	})
}

// begun returns the opening of a session that was begun, or nil where there is none whose challenge is worth asking the pin for.
func (m *memory) begun(now time.Time) (*client.Begun, error) {
	value, err := m.get(bucketPin, keyBegun)
	if err != nil || len(value) < 8 || timeOf(value).Sub(now) < worthAsking {
		return nil, err
	}
	return decoded[client.Begun](value[8:]), nil
}

// forgetBegun forgets the opening of a session.
func (m *memory) forgetBegun() error { return m.forget(keyBegun) }

func (m *memory) forget(key []byte) error {
	return m.update(func(tx kv.Tx) error {
		tx.Delete(bucketPin, key)
		return nil
	})
}

// zone returns the zone of the Games as it was last heard, or nil.
func (m *memory) zone() (*stepsv1.Zone, error) {
	value, err := m.get(bucketGames, keyZone)
	if err != nil || len(value) != 12 {
		return nil, err
	}
	number := func(i int) uint32 { return binary.BigEndian.Uint32(value[4*i:]) }
	return stepsv1.Zone_builder{
		OffsetQuarters: int32(number(0)), NextSlot: number(1), NextOffsetQuarters: int32(number(2)),
	}.Build(), nil
}

// inZone remembers it.
func (m *memory) inZone(z *stepsv1.Zone) error {
	var value []byte
	for _, n := range []uint32{uint32(z.GetOffsetQuarters()), z.GetNextSlot(), uint32(z.GetNextOffsetQuarters())} {
		value = binary.BigEndian.AppendUint32(value, n)
	}
	return m.update(func(tx kv.Tx) error {
		tx.Put(bucketGames, keyZone, value)
		return nil
	})
}

// kept is a statement that logs have accepted.
type kept struct {
	at     time.Time // the last time, by the gateways' clock
	epochs []uint32  // of the logs
	signed client.Signed
}

func (k kept) encode() []byte {
	value := append(appendTime(nil, k.at), byte(len(k.epochs)))
	for _, epoch := range k.epochs {
		value = binary.BigEndian.AppendUint32(value, epoch)
	}
	return append(append(value, k.signed.Signature[:]...), k.signed.Statement...)
}

// keptOf returns a copy of what the value says, or false if it is none.
func keptOf(value []byte) (k kept, ok bool) {
	const times, size = 8, len(k.signed.Signature)
	if len(value) < times+1 || len(value) < times+1+4*int(value[times])+size {
		return k, false
	}
	k.at = timeOf(value)
	rest := value[times+1:]
	for range value[times] {
		k.epochs, rest = append(k.epochs, binary.BigEndian.Uint32(rest)), rest[4:]
	}
	k.signed = client.Signed{Signature: client.Signature(rest[:size]), Statement: slices.Clone(rest[size:])}
	return k, true
}

// inEpoch remembers the log's epoch; 0 is of a gateway that does not say it. If it is another one than before, what other
// logs accepted in the last 48 hours is owed, and nothing else, and it returns how much that is.
func (m *memory) inEpoch(epoch uint32, now time.Time) (owed int, err error) {
	known, err := m.get(bucketGames, keyEpoch)
	said := binary.BigEndian.AppendUint32(nil, epoch)
	if err != nil || epoch == 0 || string(known) == string(said) {
		return 0, err
	}
	err = m.update(func(tx kv.Tx) error {
		tx.Put(bucketGames, keyEpoch, said)
		if len(known) == 0 {
			return nil
		}
		for name, value := range tx.Scan(bucketKept, nil, nil) {
			k, ok := keptOf(value)
			if ok && now.Sub(k.at) <= keptFor && !slices.Contains(k.epochs, epoch) && len(k.epochs) < maxEpochs {
				tx.Put(bucketOwed, name, []byte{1})
				owed++
			} else {
				tx.Delete(bucketOwed, name)
			}
		}
		return nil
	})
	return owed, err
}

// owed returns up to max statements that are owed, after that one, and the last of them.
func (m *memory) owed(after hash, max int) (records []record, last hash, err error) {
	err = m.file.View(func(r view.Reader) error {
		for name := range r.Scan(bucketOwed, nil, after[:]) {
			if string(name) == string(after[:]) {
				continue
			}
			k, ok := keptOf(r.Get(bucketKept, name))
			if !ok {
				continue
			}
			if len(records) == max {
				break
			}
			records, last = append(records, record{signed: k.signed}), hash(name)
		}
		return nil
	})
	return records, last, err
}

// refusals returns of each record how it was refused for now, if it was.
func (m *memory) refusals(records []record) ([]refusal, error) {
	list := make([]refusal, len(records))
	err := m.file.View(func(r view.Reader) error {
		for i := range records {
			name := hashOf(records[i].signed)
			if value := r.Get(bucketRefused, name[:]); len(value) == 4+8 {
				list[i] = refusal{name, gatewayv1.Reason(binary.BigEndian.Uint32(value)), timeOf(value[4:])}
			}
		}
		return nil
	})
	return list, err
}

// anyRefusal reports whether a statement was refused for now.
func (m *memory) anyRefusal() (any bool, err error) {
	err = m.file.View(func(r view.Reader) error {
		for range r.Scan(bucketRefused, nil, nil) {
			any = true
			break
		}
		return nil
	})
	return any, err
}

// settle remembers what became of statements, in the log whose epoch was heard last.
func (m *memory) settle(v verdict) error {
	if len(v.stored)+len(v.dropped)+len(v.refused) == 0 {
		return nil
	}
	return m.update(func(tx kv.Tx) error {
		for _, r := range v.stored {
			keep(tx, r, v.now)
		}
		for _, s := range v.dropped {
			name := hashOf(s)
			for _, bucket := range []string{bucketRefused, bucketOwed, bucketKept} {
				tx.Delete(bucket, name[:])
			}
		}
		for _, r := range v.refused {
			tx.Put(bucketRefused, r.hash[:], appendTime(binary.BigEndian.AppendUint32(nil, uint32(r.reason)), r.end))
		}
		return nil
	})
}

// keep keeps a statement that was accepted now.
func keep(tx kv.Tx, r record, now time.Time) {
	name := hashOf(r.signed)
	before, _ := keptOf(tx.Get(bucketKept, name[:]))
	k := kept{at: now, epochs: before.epochs, signed: r.signed}
	again := r.number == 0
	if said := tx.Get(bucketGames, keyEpoch); len(said) == 4 {
		if epoch := binary.BigEndian.Uint32(said); (again || !slices.Contains(k.epochs, epoch)) && len(k.epochs) < maxEpochs {
			k.epochs = append(k.epochs, epoch)
		}
	}
	tx.Put(bucketKept, name[:], k.encode())
	tx.Delete(bucketRefused, name[:])
	tx.Delete(bucketOwed, name[:])
}

// forgetOld forgets, once an hour, what is of no use any more: what was kept for long enough, and refusals of what the pin
// does not hold and no log is owed.
func (m *memory) forgetOld(now time.Time, held map[hash]bool) error {
	if now.Sub(m.pruned).Abs() < pruneEvery {
		return nil
	}
	m.pruned = now
	return m.update(func(tx kv.Tx) error {
		old := map[string][][]byte{}
		var early [][]byte // said to be accepted later than now: by a gateway whose time was wrong
		for name, value := range tx.Scan(bucketKept, nil, nil) {
			name = slices.Clone(name)
			switch k, ok := keptOf(value); {
			case !ok || now.Sub(k.at) > keptFor:
				old[bucketKept], old[bucketOwed] = append(old[bucketKept], name), append(old[bucketOwed], name)
			case k.at.After(now):
				early = append(early, name)
			}
		}
		for name := range tx.Scan(bucketRefused, nil, nil) {
			if len(name) != len(hash{}) || !held[hash(name)] && tx.Get(bucketOwed, name) == nil {
				old[bucketRefused] = append(old[bucketRefused], slices.Clone(name))
			}
		}
		for bucket, names := range old {
			for _, name := range names {
				tx.Delete(bucket, name)
			}
		}
		for _, name := range early {
			k, _ := keptOf(tx.Get(bucketKept, name))
			k.at = now
			tx.Put(bucketKept, name, k.encode())
		}
		return nil
	})
}

func appendTime(dst []byte, t time.Time) []byte {
	return binary.BigEndian.AppendUint64(dst, uint64(t.UnixMilli()))
}

func timeOf(value []byte) time.Time { return time.UnixMilli(int64(binary.BigEndian.Uint64(value))) }

package phone

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	bbolterrors "go.etcd.io/bbolt/errors"
	"pgregory.net/rapid"

	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

var (
	somePin = newKey(1).ID()
	someDay = newTestClock().now()
)

// tester is a test, be it one of rapid's.
type tester interface {
	Helper()
	Fatal(...any)
	Errorf(string, ...any)
}

// remember opens a memory. It is to be closed.
func remember(t tester, folder string) *memory {
	t.Helper()
	m, err := openMemory(folder, somePin, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// do fails the test where there is an error.
func do(t tester, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// signedBytes returns so many different statements, which no gateway would take.
func signedBytes(n int) (all []client.Signed) {
	for i := range n {
		all = append(all, client.Signed{Statement: fmt.Appendf(nil, "statement %d", i), Signature: client.Signature{byte(i), 1}})
	}
	return all
}

func recordsOf(signed ...client.Signed) (records []record) {
	for _, s := range signed {
		records = append(records, record{signed: s})
	}
	return records
}

// owes returns all that the memory owes to the log, in the order of their names.
func owes(t tester, m *memory, atOnce int) (all []client.Signed) {
	t.Helper()
	for after := (hash{}); ; {
		records, last, err := m.owed(after, atOnce)
		do(t, err)
		if len(records) == 0 {
			return all
		}
		for _, r := range records {
			all = append(all, r.signed)
		}
		after = last
	}
}

// sameStatements compares them whatever their order.
func sameStatements(a, b []client.Signed) bool {
	text := func(all []client.Signed) (texts []string) {
		for _, s := range all {
			texts = append(texts, fmt.Sprintf("%x %x", s.Statement, s.Signature))
		}
		slices.Sort(texts)
		return texts
	}
	return slices.Equal(text(a), text(b))
}

// TestMemoryLasts: what is remembered is there again when the file was closed and opened.
func TestMemoryLasts(t *testing.T) {
	t.Parallel()
	folder := filepath.Join(t.TempDir(), "a", "b") // it makes it
	session := client.Kept{Session: client.SessionID{5}, Wearer: client.WearerID{6}, Pin: somePin, Games: "test", Epoch: 7}
	begun := client.Begun{Challenge: client.Challenge{3}, Lasts: time.Minute, Ticket: []byte("ticket"), Games: "test", Pairs: true}
	zone := stepsv1.Zone_builder{OffsetQuarters: -20, NextSlot: 1_800_000, NextOffsetQuarters: -16}.Build()
	m := remember(t, folder)
	if z, err := m.zone(); z != nil || err != nil {
		t.Errorf("a new memory knows the zone %v, %v", z, err)
	}
	app, kept, err := m.session()
	if kept != nil || err != nil || app == [32]byte{} {
		t.Errorf("a new memory: the app %x and the session %+v, %v, want one and none", app, kept, err)
	}
	checkSession := func(want *client.Kept) {
		t.Helper()
		if again, kept, err := m.session(); again != app || err != nil || !reflect.DeepEqual(kept, want) {
			t.Errorf("got the app %x and the session %+v, %v, want %x and %+v", again, kept, err, app, want)
		}
	}
	checkBegun := func(name string, after time.Duration, want *client.Begun) {
		t.Helper()
		if got, err := m.begun(someDay.Add(after)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got the opening %+v, %v, want %+v", name, got, err, want)
		}
	}
	do(t, m.opened(session), m.inZone(zone), m.begin(begun, someDay.Add(time.Minute)))
	m.close()
	m = remember(t, folder)
	checkSession(&session)
	if z, err := m.zone(); !sameZone(z, zone) || err != nil {
		t.Errorf("the zone is %v, %v, want %v", z, err, zone)
	}
	checkBegun("at once", 0, &begun)
	checkBegun("just long enough", time.Minute-worthAsking, &begun)
	checkBegun("nearly over", time.Minute-worthAsking+time.Millisecond, nil)
	checkBegun("long over", time.Hour, nil)
	do(t, m.forgetBegun())
	checkBegun("forgotten", 0, nil)
	do(t, m.begin(begun, someDay.Add(time.Minute)), m.opened(session))
	checkBegun("opened", 0, nil)
	do(t, m.forgetSession())
	checkSession(nil)
	m.close()
}

// TestMemoryDamaged: a file that is damaged is set aside, and the phone says so and asks for another press.
func TestMemoryDamaged(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func([]byte) []byte{
		"a flipped bit": func(b []byte) []byte {
			b[len(b)/2+16] ^= 1
			for i := range b { // wherever there is something
				if b[i] != 0 && i > 2*os.Getpagesize() {
					b[i] ^= 4
				}
			}
			return b
		},
		"cut":              func(b []byte) []byte { return b[:len(b)/3] },
		"empty":            func([]byte) []byte { return nil },
		"something else":   func(b []byte) []byte { return slices.Repeat([]byte("no bbolt"), len(b)/8) },
		"the meta page":    func(b []byte) []byte { return append(make([]byte, 2*os.Getpagesize()), b[2*os.Getpagesize():]...) },
		"a word of it all": func([]byte) []byte { return []byte("pinfold") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			alice, bob := newKey(1), newKey(2)
			g, pin := newGateway(t), linktest.NewPin(t, alice)
			c := configure(t, pin, g)
			r := start(t, c)
			pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
			r.stop(t)
			path := filepath.Join(c.Memory, alice.ID().String()+".db")
			content, err := os.ReadFile(path)
			do(t, err)
			damaged := damage(content)
			do(t, os.WriteFile(path, damaged, 0o600))

			half, _ := tap(t, alice, bob)
			r = start(t, c)
			pin.Take(half)
			pin.AwaitEmpty(t)
			pin.Check(t, 2, 2)
			r.said.Await(t, 1, "the phone lost its stored state for the pin: press the pin's button to reconnect")
			if aside, err := os.ReadFile(path + ".damaged"); err != nil || string(aside) != string(damaged) {
				t.Errorf("aside are %d bytes, %v, want the %d damaged ones", len(aside), err, len(damaged))
			}
			r.stop(t)
			start(t, c)
			pin.Await(t, "the phone is there again", func() bool { return pin.Hellos == 3 && len(pin.Fetches) > 2 })
			pin.Check(t, 2, 3)
		})
	}
}

// TestMemoryOfOthers: a file or folder that others can write, or that is somebody else's, ends the phone.
func TestMemoryOfOthers(t *testing.T) {
	t.Parallel()
	file := func(folder string) string { return filepath.Join(folder, somePin.String()+".db") }
	for name, spoil := range map[string]func(folder string) error{
		"a folder that others write": func(folder string) error { return os.Chmod(folder, 0o777) },
		"a file that others write":   func(folder string) error { return os.Chmod(file(folder), 0o666) },
		"a file that others read":    func(folder string) error { return os.Chmod(file(folder), 0o644) },
		"somebody else's file": func(folder string) error {
			if os.Geteuid() != 0 {
				t.Skip("only root can give files away")
			}
			return os.Chown(file(folder), 1, -1)
		},
		"a link": func(folder string) error {
			return errors.Join(os.Rename(file(folder), file(folder)+".elsewhere"), os.Symlink(file(folder)+".elsewhere", file(folder)))
		},
		"a folder": func(folder string) error { return errors.Join(os.Remove(file(folder)), os.Mkdir(file(folder), 0o700)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := privateFolder(t)
			remember(t, folder).close()
			do(t, spoil(folder))
			m, err := openMemory(folder, somePin, slog.New(slog.DiscardHandler))
			if !errors.Is(err, ErrNoUse) || !strings.Contains(err.Error(), folder) {
				t.Errorf("got %v and the error %v, want one of no use that names %s", m, err, folder)
			}
		})
	}
}

// TestMemoryOfTwo: two phones with one memory do not speak to one pin at a time. The second waits until the first has ended.
func TestMemoryOfTwo(t *testing.T) {
	t.Parallel()
	g, pin, twin := newGateway(t), linktest.NewPin(t, newKey(1)), linktest.NewPin(t, newKey(1))
	c := configure(t, pin, g)
	one := start(t, c)
	pin.Await(t, "the pin is paired", func() bool { return len(pin.Fetches) > 0 })
	second := configure(t, twin, g)
	second.Memory = c.Memory
	two := start(t, second)
	two.said.Await(t, 1, "another phone is using the same state file for this pin")
	twin.Check(t, 0, 1)
	one.stop(t)
	twin.Await(t, "the second has its turn", func() bool { return len(twin.Fetches) > 0 })
	twin.Look(func() {
		if twin.Asked != 0 {
			t.Error("it asks for a press, though the first had paired the pin")
		}
	})
	two.stop(t)
	m, err := openMemory(c.Memory, newKey(1).ID(), slog.New(slog.DiscardHandler))
	do(t, err)
	defer m.close()
	if _, err := openMemory(c.Memory, newKey(1).ID(), slog.New(slog.DiscardHandler)); !errors.Is(err, bbolterrors.ErrTimeout) || errors.Is(err, ErrNoUse) {
		t.Errorf("opened twice: the error is %v, want one that passes", err)
	}
}

// TestMemoryFirstFormat: what a file of the views' first format says is taken over.
func TestMemoryFirstFormat(t *testing.T) {
	t.Parallel()
	folder := privateFolder(t)
	app := [32]byte{1, 2, 3}
	old, err := bbolt.Open(filepath.Join(folder, somePin.String()+".db"), 0o600, nil)
	do(t, err)
	do(t, old.Update(func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte(bucketPin))
		if err != nil {
			return err
		}
		return bucket.Put(keyApp, app[:])
	}), old.Close())
	m := remember(t, folder)
	defer m.close()
	if got, _, err := m.session(); got != app || err != nil {
		t.Errorf("got the app %x, %v, want %x", got, err, app)
	}
}

// TestMemoryStrange: values that no phone has written are passed over.
func TestMemoryStrange(t *testing.T) {
	t.Parallel()
	m := remember(t, privateFolder(t))
	defer m.close()
	s := signedBytes(1)[0]
	name := hashOf(s)
	for n := range 200 {
		value := make([]byte, n+1)
		if len(value) > 8 {
			value[8] = byte(n)
		}
		do(t, m.update(func(tx kv.Tx) error {
			tx.Put(bucketPin, keyApp, value)
			tx.Put(bucketPin, keySession, value)
			tx.Put(bucketPin, keyBegun, value)
			tx.Put(bucketGames, keyZone, value)
			tx.Put(bucketGames, keyEpoch, value)
			tx.Put(bucketRefused, name[:], value)
			tx.Put(bucketRefused, value, value)
			tx.Put(bucketKept, name[:], value)
			tx.Put(bucketOwed, name[:], []byte{1})
			return nil
		}))
		_, err1 := m.zone()
		_, err2 := m.begun(time.Time{})
		_, kept, err5 := m.session()
		if kept != nil {
			t.Errorf("%x is read as the session %+v", value, kept)
		}
		_, err3 := m.refusals(recordsOf(s))
		_, err4 := m.inEpoch(7, someDay)
		do(t, err1, err2, err3, err4, err5, m.settle(verdict{now: someDay, stored: recordsOf(s)}))
		m.pruned = time.Time{}
		do(t, m.forgetOld(someDay, nil))
		owes(t, m, 1)
	}
}

// memoryModel is what a memory says, in the simplest way: everything that ever happened, looked through for each question.
type memoryModel struct {
	epoch   uint32
	pruned  time.Time
	kept    map[int]modelKept
	owed    map[int]bool
	refused map[int]refusal
}

type modelKept struct {
	at     time.Time
	epochs []uint32
}

func (m *memoryModel) hear(epoch uint32, now time.Time) {
	if epoch == 0 || epoch == m.epoch {
		return
	}
	before := m.epoch
	m.epoch = epoch
	if before == 0 {
		return
	}
	m.owed = map[int]bool{}
	for i, k := range m.kept {
		if !now.After(k.at.Add(keptFor)) && !slices.Contains(k.epochs, epoch) && len(k.epochs) < maxEpochs {
			m.owed[i] = true
		}
	}
}

func (m *memoryModel) store(i int, now time.Time, again bool) {
	k := modelKept{at: now, epochs: m.kept[i].epochs}
	if m.epoch != 0 && (again || !slices.Contains(k.epochs, m.epoch)) && len(k.epochs) < maxEpochs {
		k.epochs = append(slices.Clone(k.epochs), m.epoch)
	}
	m.kept[i] = k
	delete(m.owed, i)
	delete(m.refused, i)
}

func (m *memoryModel) drop(i int) {
	delete(m.kept, i)
	delete(m.owed, i)
	delete(m.refused, i)
}

func (m *memoryModel) forget(now time.Time, held map[int]bool) {
	if now.Sub(m.pruned).Abs() < pruneEvery {
		return
	}
	m.pruned = now
	for i := range m.refused {
		if !held[i] && !m.owed[i] {
			delete(m.refused, i)
		}
	}
	for i, k := range m.kept {
		if now.After(k.at.Add(keptFor)) {
			delete(m.kept, i)
			delete(m.owed, i)
		} else if k.at.After(now) {
			m.kept[i] = modelKept{now, k.epochs}
		}
	}
}

// TestMemoryModel: whatever happens in whatever order, also with times that jump, a memory says what the model says.
func TestMemoryModel(t *testing.T) {
	t.Parallel()
	all := signedBytes(6)
	rapid.Check(t, func(t *rapid.T) {
		folder, err := os.MkdirTemp("", "memory")
		do(t, err)
		defer os.RemoveAll(folder)
		m := remember(t, folder)
		defer func() { m.close() }()
		now := someDay
		model := &memoryModel{kept: map[int]modelKept{}, owed: map[int]bool{}, refused: map[int]refusal{}}
		some := rapid.SliceOfDistinct(rapid.IntRange(0, len(all)-1), rapid.ID[int])
		t.Repeat(map[string]func(*rapid.T){
			"": func(t *rapid.T) { checkModel(t, m, model, all) },
			"time": func(t *rapid.T) {
				now = now.Add(time.Duration(rapid.SampledFrom([]int{1, 59, 60, 24 * 60, 48 * 60, 48*60 + 1, -90, -3 * 24 * 60}).Draw(t, "minutes")) * time.Minute)
			},
			"epoch": func(t *rapid.T) {
				epoch := rapid.Uint32Range(0, 12).Draw(t, "epoch")
				model.hear(epoch, now)
				owed, err := m.inEpoch(epoch, now)
				do(t, err)
				if owed > len(model.owed) {
					t.Errorf("%d statements are owed, want %d", owed, len(model.owed))
				}
			},
			"settle": func(t *rapid.T) {
				v := verdict{now: now}
				for _, i := range some.Draw(t, "which") {
					switch rapid.IntRange(0, 2).Draw(t, "what") {
					case 0:
						r := record{number: rapid.Uint32Range(0, 1).Draw(t, "record"), signed: all[i]}
						v.stored = append(v.stored, r)
						model.store(i, now, r.number == 0)
					case 1:
						v.dropped = append(v.dropped, all[i])
						model.drop(i)
					default:
						r := refusal{hashOf(all[i]), gatewayv1.Reason(rapid.IntRange(1, 5).Draw(t, "reason")), now.Add(time.Hour)}
						v.refused = append(v.refused, r)
						model.refused[i] = r
					}
				}
				do(t, m.settle(v))
			},
			"forget": func(t *rapid.T) {
				held, names := map[int]bool{}, map[hash]bool{}
				for _, i := range some.Draw(t, "held") {
					held[i], names[hashOf(all[i])] = true, true
				}
				model.forget(now, held)
				do(t, m.forgetOld(now, names))
			},
			"open again": func(t *rapid.T) {
				m.close()
				m = remember(t, folder)
				model.pruned = time.Time{}
			},
		})
	})
}

func checkModel(t *rapid.T, m *memory, model *memoryModel, all []client.Signed) {
	t.Helper()
	var owed []client.Signed
	for i := range model.owed {
		owed = append(owed, all[i])
	}
	if got := owes(t, m, 2); !sameStatements(got, owed) {
		t.Errorf("owed are %q, want %q", got, owed)
	}
	refused, err := m.refusals(recordsOf(all...))
	do(t, err)
	for i, got := range refused {
		if want := model.refused[i]; got.hash != want.hash || got.reason != want.reason || !got.end.Equal(want.end) && want.reason != 0 {
			t.Errorf("statement %d was refused as %v, want %v", i, got, want)
		}
	}
	if any, err := m.anyRefusal(); any != (len(model.refused) > 0) || err != nil {
		t.Errorf("any refusal: %v, %v, want %d", any, err, len(model.refused))
	}
	count := 0
	do(t, m.file.View(func(r view.Reader) error {
		for range r.Scan(bucketKept, nil, nil) {
			count++
		}
		return nil
	}))
	if count != len(model.kept) {
		t.Errorf("%d statements are kept, want %d", count, len(model.kept))
	}
}

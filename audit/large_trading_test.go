//go:build long

package audit_test

import (
	"encoding/binary"
	"iter"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
)

// manyPacks yields a log in which each wearer opens one pack of nine.
func manyPacks(wearers uint64) iter.Seq2[eventlog.Message, error] {
	return func(yield func(eventlog.Message, error) bool) {
		const now = 1_600_000_000_000
		today := rules.DayAt(verifyRules().Zone, now)
		var seq fact.Seq
		emit := func(r fact.Record) bool {
			seq++
			payload, err := eventlog.Encode(r)
			return yield(eventlog.Message{Seq: seq, Stored: now, Family: r.Fact.Family(), Payload: payload}, err)
		}
		_ = view.NewMemory().Update(func(tx kv.Tx) error {
			add := func(f fact.Fact) bool {
				more, cause := emit(fact.Record{Fact: f}), seq
				derived := rewards.Core{}.Step(tx, fact.Entry{Seq: cause, Record: fact.Record{Fact: f}})
				for i, d := range derived {
					more = more && emit(fact.Record{Fact: d, Derivation: fact.Derivation{Cause: cause, Index: uint32(i), Count: uint32(len(derived))}})
				}
				return more
			}
			editions := rules.DefaultEditions(verifyRules(), uint32(wearers))
			editions.Packs.Size = rules.MaxPackSize
			more := add(fact.RulesAdopted{Rules: verifyRules()}) && add(fact.TimePassed{Time: now}) && add(fact.EditionsAdopted{Editions: editions})
			for i := uint64(0); more && i < wearers; i++ {
				var id [16]byte
				binary.LittleEndian.PutUint64(id[:], i+1)
				more = add(fact.PackOpened{Wearer: id, Pack: 1, Day: today, Random: id})
			}
			return nil
		})
	}
}

// TestLargeLogOfCopies verifies three million copies within the memory limit of any other log.
func TestLargeLogOfCopies(t *testing.T) {
	const wearers = 333_334
	file, err := os.Create(filepath.Join(t.TempDir(), "copies.pinfold"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if err := audit.WriteAll(file, compareHeader(), manyPacks(wearers)); err != nil {
		t.Fatal(err)
	}
	if _, err := file.Seek(0, 0); err != nil {
		t.Fatal(err)
	}
	archive, err := audit.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	runtime.GC()
	peak := watchHeap()
	got, err := audit.Verify(t.Context(), verifyGames, archive.Messages(), audit.Options{Scratch: t.TempDir()})
	heap := peak()
	if err != nil || got.Verdict != audit.Clean || got.Trading.Copies != wearers*rules.MaxPackSize {
		t.Fatalf("got %s with %+v, %v", got.Verdict, got.Trading, err)
	}
	if t.Logf("at most %d MiB of heap and stacks", heap>>20); heap > largeHeap() {
		t.Errorf("want at most %d MiB", largeHeap()>>20)
	}
}

package view_test

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

// counted reads how often mark was written, and fails where a state holds a part of it.
func counted(t *testing.T, r view.Reader) (n int) {
	t.Helper()
	for key, value := range r.Scan("x", nil, nil) {
		var at int
		if _, err := fmt.Sscan(string(value), &at); err != nil {
			t.Fatal(err)
		}
		if n != 0 && at != n {
			t.Fatalf("key %s is of transaction %d, those before it are of %d", key, at, n)
		}
		n = at
	}
	return n
}

// mark writes the number of a transaction to many keys, and takes others away or back.
func mark(tx kv.Tx, n int) {
	for i := range 200 {
		if key := fmt.Appendf(nil, "%03d", i); (n+i)%3 == 0 {
			tx.Delete("x", key)
		} else {
			tx.Put("x", key, fmt.Append(nil, n))
		}
	}
}

// TestLazyFile: what a crash would leave, the file, is at each moment the state behind some whole transaction, and readers are never
// taken back, while changes are on their way from memory to the file.
func TestLazyFile(t *testing.T) {
	file := view.WithoutSync(openBolt(t))
	lazy := view.NewLazyBy(file, time.Microsecond)
	const last = 1000
	var readers sync.WaitGroup
	for name, s := range map[string]view.Store{"the file": file, "the store": lazy} {
		readers.Go(func() {
			for at := 0; at < last; {
				mustView(t, s, func(r view.Reader) {
					now := counted(t, r)
					if now < at {
						t.Errorf("%s went back from %d to %d", name, at, now)
					}
					at = now
				})
			}
		})
	}
	for n := range last {
		mustUpdate(t, lazy, func(tx kv.Tx) {
			if at := counted(t, reader{tx}); at != n {
				t.Errorf("transaction %d sees the state behind %d", n+1, at)
			}
			mark(tx, n+1)
		})
	}
	readers.Wait()
	if err := lazy.Close(); err != nil {
		t.Error(err)
	}
}

// reader is a transaction as a Reader.
type reader struct{ kv.Tx }

func (reader) Buckets() []string { return nil }

// TestLazyClose: a store that is closed has written everything.
func TestLazyClose(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tap.db")
	lazy := view.NewLazyBy(openBoltAt(t, path), time.Hour)
	had := contents{"x": {"a": "1"}}
	had.write(t, lazy, false)
	if err := lazy.Close(); err != nil {
		t.Fatal(err)
	}
	file := openBoltAt(t, path)
	defer closeBolt(t, file)
	wantContents(t, file, had)
}

// TestLazyFails: a file that takes nothing more is told to the next who writes, and reads go on as before.
func TestLazyFails(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tap.db")
	closeBolt(t, openBoltAt(t, path))
	file, err := view.OpenReadOnly(path)
	if err != nil {
		t.Fatal(err)
	}
	lazy := view.NewLazyBy(file, time.Hour)
	had := contents{"x": {"a": "1"}}
	had.write(t, lazy, false)
	failed := view.Write(lazy)
	if failed == nil {
		t.Fatal("a file that is open for reading only was written")
	}
	err = lazy.Update(func(tx kv.Tx) error { tx.Put("x", []byte("a"), []byte("2")); return nil })
	if err == nil || err.Error() != failed.Error() {
		t.Errorf("the next transaction got %v, want %v", err, failed)
	}
	wantContents(t, lazy, had)
	if lazy.Close() == nil {
		t.Error("closing says nothing of what was not written")
	}
}

// TestLazyRollsBack: a transaction that fails leaves nothing, for the next one, which has its number, nor for the file.
func TestLazyRollsBack(t *testing.T) {
	file := view.WithoutSync(openBolt(t))
	contents{"x": {"written": "1"}}.write(t, file, false)
	lazy := view.NewLazyBy(file, time.Hour)
	defer lazy.Close()
	contents{"x": {"unwritten": "2"}}.write(t, lazy, false)
	if err := lazy.Update(func(tx kv.Tx) error {
		tx.Delete("x", []byte("written"))
		tx.Put("x", []byte("unwritten"), []byte("no"))
		tx.Put("y", []byte("new"), []byte("no"))
		return io.EOF
	}); !errors.Is(err, io.EOF) {
		t.Fatalf("got %v, want the transaction's error", err)
	}
	contents{"x": {"next": "3"}}.write(t, lazy, false)
	want := contents{"x": {"written": "1", "unwritten": "2", "next": "3"}}
	wantContents(t, lazy, want)
	if err := view.Write(lazy); err != nil {
		t.Fatal(err)
	}
	wantContents(t, file, want)
}

// TestAscendingKeys: keys that come in their order fill their pages, of which bbolt by itself leaves half free.
func TestAscendingKeys(t *testing.T) {
	const commits, each, pair = 50, 1000, 16 + 8 + 68 + 8 // bbolt's own bytes, key, value and checksum
	file := view.WithoutSync(openBolt(t))
	defer closeBolt(t, file)
	for commit := range commits {
		mustUpdate(t, file, func(tx kv.Tx) {
			for i := range each {
				tx.Put("x", fmt.Appendf(nil, "%08d", commit*each+i), make([]byte, 68))
			}
		})
	}
	if got := view.Used(file) / (commits * each); got > pair*5/4 {
		t.Errorf("a pair of %d bytes takes %d of the file", pair, got)
	}
}

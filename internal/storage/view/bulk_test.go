package view_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"sync"
	"testing"
	"time"

	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

// crashImages writes a journaled batch of several parts. It returns a copy of the view's files after each part, and the contents
// after the whole batch.
func crashImages(t *testing.T) (paths []string, want contents) {
	t.Helper()
	dir := t.TempDir()
	file := view.WithoutSync(openBoltAt(t, filepath.Join(dir, "tap.db")))
	defer closeBolt(t, file)
	contents{"a": {"changed": "1", "kept": "1"}, "z": {"deleted": "1"}}.write(t, file, false)
	want = contents{"a": {"changed": "2", "kept": "1"}}
	err := view.WriteJournaled(file, func(tx kv.Tx) {
		tx.Put("a", []byte("changed"), []byte("2"))
		tx.Delete("z", []byte("deleted"))
		for i := range 5000 {
			want.put("many", fmt.Sprint(i), "3")
			tx.Put("many", fmt.Append(nil, i), []byte("3"))
		}
	}, func() error {
		if format, err := view.StoredFormat(file); err != nil || format == view.Format {
			t.Errorf("a version without journals would read half a batch: format %d, error %v", format, err)
		}
		image := t.TempDir()
		paths = append(paths, filepath.Join(image, "tap.db"))
		return errors.Join(view.Check(file), os.CopyFS(image, os.DirFS(dir)))
	})
	if err != nil || len(paths) != 4 {
		t.Fatalf("wrote %d parts, want 4: %v", len(paths), err)
	}
	wantFinished(t, file, filepath.Join(dir, "tap.db"), want)
	return paths, want
}

// wantFinished checks that the file has the contents in the released format, and that no journal is left.
func wantFinished(t *testing.T, file *view.Bolt, path string, want contents) {
	t.Helper()
	wantContents(t, file, want)
	if format, err := view.StoredFormat(file); err != nil || format != view.Format {
		t.Errorf("got format %d and error %v, want format %d", format, err, view.Format)
	}
	if left, _ := filepath.Glob(path + ".journal*"); len(left) > 0 {
		t.Errorf("journals are left: %v", left)
	}
	if err := view.Check(file); err != nil {
		t.Error(err)
	}
}

func TestJournalCompletesBatchAfterCrash(t *testing.T) {
	paths, want := crashImages(t)
	for _, path := range paths {
		if _, err := view.OpenReadOnly(path); err == nil || !strings.Contains(err.Error(), "start the service") {
			t.Errorf("opening half a batch read-only: got %v, want an error with the remedy", err)
		}
		file := openBoltAt(t, path)
		if err := file.Remade(); err != nil {
			t.Errorf("the view was discarded: %v", err)
		}
		wantFinished(t, file, path, want)
		closeBolt(t, file)
	}
}

func TestUnusableJournalDiscardsView(t *testing.T) {
	paths, _ := crashImages(t)
	for i, spoil := range []func(journal string) error{
		os.Remove,
		func(journal string) error { return os.Truncate(journal, 100) },
		func(journal string) error { return os.WriteFile(journal, nil, 0o600) },
	} {
		if err := spoil(paths[i] + ".journal"); err != nil {
			t.Fatal(err)
		}
		file := openBoltAt(t, paths[i])
		if damaged, ok := errors.AsType[*view.DamagedError](file.Remade()); !ok || damaged.Aside == "" {
			t.Errorf("case %d: got %v, want a corrupt view that was moved aside", i, file.Remade())
		}
		wantFinished(t, file, paths[i], contents{})
		closeBolt(t, file)
	}
}

// TestUnstartedJournalIsIgnored covers a crash before the first part was committed.
func TestUnstartedJournalIsIgnored(t *testing.T) {
	paths, _ := crashImages(t)
	path := filepath.Join(t.TempDir(), "tap.db")
	file := openBoltAt(t, path)
	had := contents{"x": {"a": "1"}}
	had.write(t, file, false)
	closeBolt(t, file)
	if err := errors.Join(os.Rename(paths[0]+".journal", path+".journal"), os.WriteFile(path+".journal.tmp", []byte("x"), 0o600)); err != nil {
		t.Fatal(err)
	}
	file = openBoltAt(t, path)
	defer closeBolt(t, file)
	wantFinished(t, file, path, had)
}

// TestBulkReadersSeeWholeTransactions reads while the file holds only some buckets of a batch.
func TestBulkReadersSeeWholeTransactions(t *testing.T) {
	file := view.WithoutSync(openBolt(t))
	lazy := view.NewLazyBy(file, time.Hour)
	defer lazy.Close()
	view.SetBulkLimits(lazy, 0)
	const last = 30
	var reading sync.WaitGroup
	reading.Go(func() {
		for at := 0; at < last; {
			mustView(t, lazy, func(r view.Reader) {
				now := counted(t, r)
				if first := string(r.Get("a", []byte("n"))); now < at || now > 0 && first != fmt.Sprint(now) {
					t.Errorf("after transaction %d, one bucket is at %q and the other at %d", at, first, now)
				}
				at = now
			})
		}
	})
	if err := lazy.Bulk(t.Context(), func() error {
		for n := 1; n <= last; n++ {
			mustUpdate(t, lazy, func(tx kv.Tx) { tx.Put("a", []byte("n"), fmt.Append(nil, n)); mark(tx, n) })
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	reading.Wait()
	mustView(t, file, func(r view.Reader) {
		if got := counted(t, r); got != last {
			t.Errorf("after bulk mode the file is at transaction %d, want %d", got, last)
		}
	})
}

// TestInterruptedBulk checks that Close still writes the batch if the catch-up fails or is cancelled.
func TestInterruptedBulk(t *testing.T) {
	for _, failure := range []error{io.EOF, nil} {
		path := filepath.Join(t.TempDir(), "tap.db")
		lazy := view.NewLazyBy(openBoltAt(t, path), time.Hour)
		view.SetBulkLimits(lazy, math.MaxInt64)
		had := contents{"x": {"a": "1"}}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		err := lazy.Bulk(ctx, func() error { had.write(t, lazy, false); return failure })
		if failure == nil {
			failure = context.Canceled
		}
		if !errors.Is(err, failure) {
			t.Errorf("got %v, want %v", err, failure)
		}
		if err := lazy.Close(); err != nil {
			t.Fatal(err)
		}
		file := openBoltAt(t, path)
		wantFinished(t, file, path, had)
		closeBolt(t, file)
	}
}

func TestMemoryLimit(t *testing.T) {
	const goLimit = 1 << 40
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(goLimit))
	for _, tt := range []struct {
		files map[string]string
		want  int64
	}{
		{nil, goLimit},
		{map[string]string{"memory.max": "max\n", "meminfo": "MemTotal:        1000 kB\nMemFree: 1 kB\n"}, 1000 << 10},
		{map[string]string{"memory.max": "536870912\n", "meminfo": "MemTotal: 8000000 kB\n"}, 512 << 20},
		{map[string]string{"memory.limit_in_bytes": "268435456\n"}, 256 << 20},
		{map[string]string{"memory.limit_in_bytes": "9223372036854771712\n"}, goLimit},
	} {
		if got := view.MemoryLimit(func(path string) ([]byte, error) {
			if text, ok := tt.files[filepath.Base(path)]; ok {
				return []byte(text), nil
			}
			return nil, fs.ErrNotExist
		}); got != tt.want {
			t.Errorf("%v: got %d, want %d", tt.files, got, tt.want)
		}
	}
}

// TestBulkRestoresGCPercent overlaps the bulk modes of two views, as `pinfold up` does.
func TestBulkRestoresGCPercent(t *testing.T) {
	const configured = 150
	defer debug.SetGCPercent(debug.SetGCPercent(configured))
	percent := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	inBulk := func(meanwhile func()) {
		lazy := view.NewLazyBy(view.WithoutSync(openBolt(t)), time.Hour)
		defer lazy.Close()
		view.SetBulkLimits(lazy, math.MaxInt64)
		if err := lazy.Bulk(t.Context(), func() error {
			contents{"x": {"a": "1"}}.write(t, lazy, false)
			meanwhile()
			if got := percent(); got >= configured {
				t.Errorf("GOGC is %d in bulk mode, want less than %d", got, configured)
			}
			return nil
		}); err != nil {
			t.Error(err)
		}
	}
	inBulk(func() { inBulk(func() {}) })
	if got := percent(); got != configured {
		t.Errorf("GOGC is %d after bulk mode, want %d", got, configured)
	}
}

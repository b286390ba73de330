package destination

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pinfold/internal/platform/retry"
)

// A system call on a disk that hangs cannot be cancelled. The functions here stop waiting for it, and leave its goroutine behind.

// Timeout is how long a destination may take to respond. Only tests change it.
var Timeout = 30 * time.Second

const (
	// resolveTimeout is short because it delays the server's start.
	resolveTimeout = 3 * time.Second
	// longBackup is how long a backup may run before it counts as failing, even though its disk responds.
	longBackup = time.Hour
)

// ErrHung means that a destination did not respond within [Timeout].
var ErrHung = errors.New("does not respond: reconnect its disk")

// calls maps the path of a destination to its running *call.
var calls sync.Map

type call struct {
	deadline time.Time
	done     chan struct{}
	err      error // set before done is closed
}

// Call runs a short piece of work in the destination at path. It returns early if the context ends, or with [ErrHung] after [Timeout].
// The work's context then ends, and the caller must not read what the work writes.
//
// Calls for one path run one at a time. While one is overdue, the others fail immediately, so a hanging disk occupies only one thread.
func Call(ctx context.Context, path string, work func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for ctx.Err() == nil {
		entry, busy := calls.LoadOrStore(path, &call{deadline: time.Now().Add(Timeout), done: make(chan struct{})})
		running := entry.(*call)
		if !busy {
			go func() {
				running.err = work(ctx)
				calls.Delete(path)
				close(running.done)
			}()
		}
		select {
		case <-running.done:
			if !busy {
				return running.err
			}
		case <-time.After(time.Until(running.deadline)):
			return fmt.Errorf("%s %w", path, ErrHung)
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// WatchBackup records a running backup as failing if it hangs, until stop is called. It does not interrupt the backup, which may only
// be slow, and which records its own outcome after stop.
func WatchBackup(keys, path string) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for began := time.Now(); retry.Sleep(ctx, Timeout/10); {
			err := CheckBackup(ctx, keys, path)
			if !errors.Is(err, ErrHung) {
				if time.Since(began) < longBackup {
					continue
				}
				err = fmt.Errorf("still unfinished after %v: check the disk of %s, and stop other commands that use it", longBackup, path)
			}
			_ = BackupJob.Report(keys, fmt.Errorf("backup: %w", err)) // the next round tries again
		}
	})
	return func() { cancel(); watcher.Wait() }
}

// FirstContaining returns the index of the first directory that path is [Inside], or -1. It skips empty names. If a disk hangs, it
// compares the paths without resolving symbolic links.
func FirstContaining(path string, dirs []string) int { return firstContaining(path, dirs, resolve) }

func firstContaining(path string, dirs []string, resolve func(string) string) int {
	search := func(normalise func(string) string) int {
		return slices.IndexFunc(dirs, func(dir string) bool { return dir != "" && below(normalise(path), normalise(dir)) })
	}
	found := make(chan int, 1)
	go func() { found <- search(resolve) }()
	select {
	case i := <-found:
		return i
	case <-time.After(resolveTimeout):
		return search(filepath.Clean)
	}
}

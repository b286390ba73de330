package destination

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestCallsOnAHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume, started, began := make(chan struct{}), make(chan bool, 100), time.Now()
		work := func(context.Context) error { started <- true; <-resume; return nil }
		stopping, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := Call(stopping, "share", work); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the context's error", err)
		}
		for range 50 {
			if err := Call(t.Context(), "share", work); !errors.Is(err, ErrHung) {
				t.Fatalf("got %v, want ErrHung", err)
			}
		}
		if len(started) != 1 || time.Since(began) != Timeout {
			t.Errorf("%d calls reached the disk in %v, want one call and one timeout", len(started), time.Since(began))
		}
		check(t, Call(t.Context(), "another disk", func(context.Context) error { return nil }))
		close(resume)
		synctest.Wait()
		check(t, Call(t.Context(), "share", work))
	})
}

func TestBackupThatHangsHalfway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys, path, resume := t.TempDir(), t.TempDir(), make(chan struct{})
		defer WatchBackup(keys, path)()
		after := func(d time.Duration, want string) {
			t.Helper()
			<-time.After(d)
			synctest.Wait()
			if got := BackupJob.Status(keys).Error; !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		after(longBackup/2, "")
		_ = Call(t.Context(), path, func(context.Context) error { <-resume; return nil })
		after(0, "does not respond")
		close(resume)
		after(longBackup/2, "still unfinished")
	})
}

func TestPathsOnAHangingDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hang := func(path string) string { <-t.Context().Done(); return path }
		for path, want := range map[string]int{"/spare/keys": -1, "/share/backups/keys": 2} {
			if got := firstContaining(path, []string{"", "/data", "/share/backups"}, hang); got != want {
				t.Errorf("%s: got %d, want %d", path, got, want)
			}
		}
	})
}

package file

import (
	"context"
	"errors"
	"os"
	"time"

	"pinfold/internal/platform/retry"
)

const lockPoll = 50 * time.Millisecond

// AwaitPart is OpenPart, but waits while the file is locked. If it has to wait, it first calls waiting, which may be nil.
func AwaitPart(ctx context.Context, path string, waiting func()) (f *os.File, err error) {
	err = awaitUnlocked(ctx, waiting, func() (err error) {
		f, err = OpenPart(path)
		return err
	})
	return f, err
}

// AwaitShared takes a shared lock on an open file, and waits while another process holds an exclusive one. See [AwaitPart] for waiting.
func AwaitShared(ctx context.Context, f *os.File, waiting func()) error {
	return awaitUnlocked(ctx, waiting, func() error { return Lock(f, true) })
}

func awaitUnlocked(ctx context.Context, waiting func(), lock func() error) error {
	for first := true; ; first = false {
		if err := lock(); !errors.Is(err, ErrLocked) {
			return err
		}
		if first && waiting != nil {
			waiting()
		}
		if !retry.Sleep(ctx, lockPoll) {
			return ctx.Err()
		}
	}
}

package servecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/platform/file"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/storage/natsd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// fullBelow is the free space, in bytes, below which a disk counts as full.
	fullBelow = 256 << 10
	// roomToStart is the free space that a start needs, in bytes. At startup, NATS completes a batch that was interrupted, and discards
	// the rest of the batch if that fails.
	roomToStart = 2 << 20
	// diskPoll is how often the free space is checked.
	diskPoll = 250 * time.Millisecond
)

// restartBackoff spaces probes that fail, and restarts that fail again soon.
var restartBackoff = retry.Backoff{First: diskPoll, Max: 20 * time.Second}

// errRestart ends a run of the services because the disk works again after a failure.
var errRestart = errors.New("the disk accepts writes again")

// storage watches the disk of "pinfold up", and decides when its services restart.
//
// After a failed write, a NATS stream refuses all writes until its server restarts, and so does a view. Restarting everything uses the
// same recovery as a restart by hand, so no component needs one of its own.
type storage struct {
	dirs   []string // each may be on its own disk
	logger *slog.Logger
	fault  atomic.Pointer[fault] // nil while the services work
}

// fault is why writes have stopped.
type fault struct {
	problem string // for operators; may contain paths
	refusal error  // for callers
}

func newStorage(data string, logger *slog.Logger) *storage {
	return &storage{dirs: StoreFlags{Data: data}.dirs(), logger: logger}
}

// dirs returns the directories that a server writes to. Only "pinfold up" has the log's.
func (f StoreFlags) dirs() []string {
	return []string{filepath.Join(f.Data, "log"), filepath.Join(f.Data, "views"), f.keys()}
}

// lowSpace reports whether one of the server's disks is nearly full, and that disk's free bytes.
func (f StoreFlags) lowSpace() (free uint64, low bool) {
	for _, dir := range f.dirs() {
		if free, size, known := file.Space(dir); known && nearlyFull(free, size) {
			return free, true
		}
	}
	return 0, false
}

// nearlyFull reports whether less than a tenth of a disk is free. The threshold is at least 256 MiB and at most 5 GiB.
func nearlyFull(free, size uint64) bool { return free < min(max(size/10, 256<<20), 5<<30) }

// Problems returns why writes have stopped, or nil.
func (s *storage) Problems() []string {
	if f := s.fault.Load(); f != nil {
		return []string{f.problem}
	}
	return nil
}

// Refusal returns the error for callers while writes have stopped, or nil.
func (s *storage) Refusal() error {
	if f := s.fault.Load(); f != nil {
		return f.refusal
	}
	return nil
}

// fail records why writes have stopped.
func (s *storage) fail(cause error) {
	reason, text := gatewayv1.Reason_REASON_LOG_UNAVAILABLE, "the server cannot write to its disk, and resumes automatically once it can"
	if errors.As(cause, new(*fullError)) || file.IsNoSpace(cause) {
		reason, text = gatewayv1.Reason_REASON_LOG_FULL, "the server's disk is full, and writes resume automatically once space is freed"
	}
	f := &fault{problem: text + ": " + cause.Error(), refusal: serve.Errorf(codes.Unavailable, reason, "%s", text)}
	if last := s.fault.Swap(f); last == nil || last.refusal.Error() != f.refusal.Error() {
		s.logger.Error(text, "error", cause)
	}
}

// fullError reports too little free space.
type fullError struct {
	dir  string
	free uint64
}

func (e *fullError) Error() string {
	return fmt.Sprintf("the disk of %s has %d KiB free, and needs at least %d MiB", e.dir, e.free>>10, roomToStart>>20)
}

// checkSpace returns a *fullError if a disk has fewer bytes free. It writes nothing.
func (s *storage) checkSpace(want uint64) error {
	for _, dir := range s.dirs {
		if free, _, known := file.Space(dir); known && free < want {
			return &fullError{dir: dir, free: free}
		}
	}
	return nil
}

// probe checks that there is room for a start, by writing.
func (s *storage) probe() error {
	for _, dir := range s.dirs {
		if err := file.Probe(dir, roomToStart); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// awaitRoom waits until a start can succeed. It returns false if the context ends first.
func (s *storage) awaitRoom(ctx context.Context) bool {
	for failures := 0; ; {
		err, delay := s.checkSpace(roomToStart), diskPoll
		if err == nil {
			if err = s.probe(); err == nil {
				return ctx.Err() == nil
			}
			delay = restartBackoff.Delay(failures)
			failures++
		}
		s.fail(err)
		if !retry.Sleep(ctx, delay) {
			return false
		}
	}
}

// watch returns errRestart once the disk has failed and works again. Until then the services keep answering reads. started is closed
// when all services are serving, which ends the previous fault.
func (s *storage) watch(ctx context.Context, nats *natsd.Embedded, started <-chan struct{}) error {
	poll := time.NewTicker(diskPoll)
	defer poll.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-started:
			started = nil
			if s.fault.Swap(nil) != nil {
				s.logger.Info("the services have restarted, and writes have resumed")
			}
		case <-poll.C:
		}
		err := s.checkSpace(fullBelow)
		if err == nil {
			err = nats.WriteError()
		}
		if err == nil {
			continue
		}
		s.fail(err)
		if !s.awaitRoom(ctx) {
			return nil
		}
		s.logger.Info("the disk accepts writes again: restarting the services")
		return errRestart
	}
}

// keepRunning calls run, and again after each failure of the disk. While run cannot be called, standIn answers callers with an error.
// It returns when the context ends, or when run fails for another reason.
func (s *storage) keepRunning(ctx context.Context, run func(context.Context) error, standIn func(context.Context, error) error) error {
	if err := s.checkSpace(roomToStart); err != nil {
		s.fail(err)
	}
	for restarts := 0; ; restarts++ {
		if f := s.fault.Load(); f != nil {
			if err := s.pause(ctx, restarts, func(ctx context.Context) error { return standIn(ctx, f.refusal) }); err != nil || ctx.Err() != nil {
				return err
			}
		}
		began := time.Now()
		err := run(ctx)
		full := s.checkSpace(fullBelow)
		switch {
		case errors.Is(err, errRestart):
		case file.IsNoSpace(err):
			s.fail(err)
		case err != nil && full != nil: // an error with another cause recurs after the restart
			s.logger.Warn("the services stopped while the disk was full", "error", err)
			s.fail(full)
		default:
			return err
		}
		if time.Since(began) > restartBackoff.Max {
			restarts = 0
		}
	}
}

// pause runs standIn until the next start is due.
func (s *storage) pause(ctx context.Context, restarts int, standIn func(context.Context) error) error {
	ctx, resume := context.WithCancel(ctx)
	defer resume()
	ended := make(chan error, 1)
	go func() { defer resume(); ended <- standIn(ctx) }()
	if retry.Sleep(ctx, restartBackoff.Delay(max(0, restarts-1))) {
		s.awaitRoom(ctx)
	}
	resume()
	return <-ended
}

package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
)

// stopTimeout is how long a command may take to stop after a signal. The packaged service is killed after a minute.
const stopTimeout = 45 * time.Second

// runUntilStopped returns the exit code of run. It gives up stopTimeout after the context ends, because a system call on a hanging disk
// cannot be cancelled.
func runUntilStopped(ctx context.Context, stderr io.Writer, run func() int) int {
	exited := make(chan int, 1)
	go func() { exited <- run() }()
	select {
	case code := <-exited:
		return code
	case <-ctx.Done():
	}
	select {
	case code := <-exited:
		return code
	case <-time.After(stopTimeout):
		fmt.Fprintf(stderr, "pinfold: could not stop cleanly within %v: check for a disk that does not respond\n", stopTimeout)
		return cmdutil.ExitFailed
	}
}

package cmdutil

import (
	"fmt"
	"io"
	"time"

	"pinfold/internal/input/typed"
	"pinfold/internal/platform/retry"
)

// EveryFlag is the --every flag, which repeats a daily command on machines without cron, such as a container.
type EveryFlag struct {
	Every interval `help:"Run the command now and then repeatedly at this interval (1m to 720h). A failed run is retried after a minute. By default, the command runs once." placeholder:"24h"`
}

// interval is the time from one to the next; 0 = there is no next.
type interval time.Duration

// UnmarshalText reads a duration, which may be in days.
func (d *interval) UnmarshalText(text []byte) error {
	value, err := typed.Duration(string(text))
	if err != nil || value < time.Minute || value > 720*time.Hour {
		return fmt.Errorf("%.80q: want a duration from 1m to 720h", text)
	}
	*d = interval(value)
	return nil
}

// String implements fmt.Stringer.
func (d interval) String() string { return time.Duration(d).String() }

// afterError is how long what failed rests.
const afterError = time.Minute

// Repeat runs the work once, or at the flag's interval. With JSON output, only the first run prints an object.
func (f EveryFlag) Repeat(s *Env, do func() error) error {
	if f.Every == 0 {
		return do()
	}
	for {
		wait := time.Duration(f.Every)
		if err := do(); err != nil {
			s.Logger.Warn("the command failed, retrying", "in", afterError, "error", err)
			wait = afterError
		}
		if s.PrintedJSON {
			s.Stdout = io.Discard
		}
		if !retry.Sleep(s.Ctx, wait) {
			return nil
		}
	}
}

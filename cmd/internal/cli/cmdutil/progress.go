package cmdutil

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"pinfold/internal/domain/fact"
)

// IsTerminal reports whether standard error is a terminal.
func (s *Env) IsTerminal() bool {
	f, ok := s.Screen.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// TerminalSize returns the columns and rows of standard error, or 0 if they are unknown.
func (s *Env) TerminalSize() (columns, rows int) {
	f, ok := s.Screen.(*os.File)
	if !ok {
		return 0, 0
	}
	columns, rows, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0, 0
	}
	return columns, rows
}

// ProgressBar returns a function that updates a progress bar, or nil if there is no terminal.
func (s *Env) ProgressBar(of string) func(answered, total int) {
	if !s.IsTerminal() {
		return nil
	}
	bar := progressbar.NewOptions(-1, progressbar.OptionSetWriter(s.Screen), progressbar.OptionShowCount(),
		progressbar.OptionSetDescription(of), progressbar.OptionShowIts(), progressbar.OptionSetItsString(of),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	var once sync.Once
	return func(answered, total int) {
		once.Do(func() { bar.ChangeMax(total) })
		_ = bar.Set(answered)
	}
}

// FactsProgress returns a function that shows the progress of a pass over the log, and the time left. On a terminal it draws a bar.
// Otherwise it prints a line every progressInterval. A total of 0 means that the number of facts is unknown.
func (s *Env) FactsProgress(verb string, total fact.Seq) func(done int) {
	if !s.IsTerminal() {
		return progressLines(s.Stderr, verb, int(total))
	}
	bar := progressbar.NewOptions64(int64(total), progressbar.OptionSetWriter(s.Screen), progressbar.OptionShowCount(),
		progressbar.OptionSetDescription(verb), progressbar.OptionShowIts(), progressbar.OptionSetItsString("facts"),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionClearOnFinish())
	return func(done int) { _ = bar.Set(done) }
}

const progressInterval = 15 * time.Second

func progressLines(out io.Writer, verb string, total int) func(done int) {
	began := time.Now()
	printed := began
	return func(done int) {
		if done == 0 || done >= total || time.Since(printed) < progressInterval {
			return
		}
		printed = time.Now()
		left := time.Duration(float64(time.Since(began)) / float64(done) * float64(total-done))
		fmt.Fprintf(out, "%s %d of %d facts, about %v left\n", verb, done, total, max(left.Round(time.Second), time.Second))
	}
}

// RetryNotice tells the user that a gateway is not responding, at most once per sayAgain.
type RetryNotice struct {
	Out     io.Writer
	Gateway string

	mu   sync.Mutex
	said time.Time
}

const sayAgain = 10 * time.Second

// Report prints the notice, unless it was printed recently.
func (w *RetryNotice) Report(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.said) < sayAgain {
		return
	}
	w.said = time.Now()
	fmt.Fprintf(w.Out, "Waiting for the gateway at %s, which is not responding: %v\n", w.Gateway, err)
}

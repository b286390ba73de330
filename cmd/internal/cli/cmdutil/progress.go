package cmdutil

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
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

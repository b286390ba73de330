package cmdutil

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// YesFlag is the --yes flag of commands that cannot be undone.
type YesFlag struct {
	Yes bool `help:"Do not ask for confirmation, even though the command cannot be undone." env:"-"`
}

// Confirm describes the action and asks the user to type a word. It returns nil if they do, or if --yes was given.
func (f YesFlag) Confirm(s *Env, what, word string) error {
	if f.Yes {
		return nil
	}
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return fmt.Errorf("%s Nothing was done: pass --yes to confirm", what)
	}
	fmt.Fprintf(s.Stderr, "%s Type %s to confirm: ", what, word)
	return readAnswer(s.Ctx, os.Stdin, word)
}

// readAnswer returns nil if the next line is the word.
func readAnswer(ctx context.Context, from io.Reader, word string) error {
	line := make(chan string, 1)
	go func() {
		text, _ := bufio.NewReader(from).ReadString('\n') // an end is no word
		line <- strings.TrimSpace(text)
	}()
	select {
	case <-ctx.Done():
		return errors.New("interrupted: nothing was done")
	case text := <-line:
		if text != word {
			return fmt.Errorf("you typed %.80q instead of %s: nothing was done", text, word)
		}
		return nil
	}
}

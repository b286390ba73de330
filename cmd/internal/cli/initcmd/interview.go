package initcmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/term"

	"pinfold/cmd/internal/cli/cmdutil"
)

const defaultSize = "200"

// question is one fact about the event, which comes from a flag, an answer or a default.
type question struct {
	flag     string
	prompt   string
	fallback string
	answer   *string
	accept   func(string) error // parses an answer into the event
}

func (c *Command) questions(e *event, now time.Time) []question {
	return []question{
		{"name", "Name of the event", filepath.Base(c.Dir), &c.Name, func(s string) (err error) {
			e.Name, err = parseName(s)
			return err
		}},
		{"dates", "Dates, such as 1-3 June or 2027-06-01 to 2027-06-03", noLimit, &c.Dates, func(s string) (err error) {
			if zone, err := parseZone(c.TimeZone); err == nil {
				now = now.In(zone)
			}
			e.Days, err = parseDays(s, today(now))
			return err
		}},
		{"time-zone", "Time zone of the venue", localZone(), &c.TimeZone, func(s string) (err error) {
			e.Zone, err = parseZone(s)
			return err
		}},
		{"size", "Number of attendees", defaultSize, &c.Size, func(s string) (err error) {
			e.Size, err = parseSize(s)
			return err
		}},
		{"address", "Address that attendees open, such as pins.example.org", "localhost", &c.Address, func(s string) (err error) {
			e.Address, err = parseAddress(s, c.Proxy)
			return err
		}},
	}
}

// interactive reports whether someone can answer questions.
func (c *Command) interactive() bool {
	return !c.NoInput && term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stderr.Fd()))
}

// interview returns the event. On a terminal, it first asks for whatever the flags leave out.
func (c *Command) interview(s *cmdutil.Env) (e event, err error) {
	questions := c.questions(&e, time.Now())
	if c.interactive() && s.IsTerminal() {
		t := terminal{Env: s, input: bufio.NewReader(os.Stdin)}
		for _, q := range questions {
			if *q.answer != "" {
				continue
			}
			if q.flag == "address" {
				q.accept = func(address string) error { return c.askProxy(t, address) }
			}
			if *q.answer, err = t.ask(q.prompt, q.fallback, q.accept); err != nil {
				return e, err
			}
		}
	}
	// The dates are parsed again here, because "today" depends on the time zone, which is asked for after them.
	for _, q := range questions {
		if err := q.accept(cmp.Or(*q.answer, q.fallback)); err != nil {
			return e, fmt.Errorf("--%s: %w", q.flag, err)
		}
	}
	return e, nil
}

// askProxy checks an address and, unless it is local, asks who serves HTTPS for it.
func (c *Command) askProxy(t terminal, typed string) error {
	if a, err := parseAddress(typed, false); c.Proxy || err == nil && a.Domain == "" {
		_, err = parseAddress(typed, c.Proxy)
		return err
	}
	if _, err := parseAddress(typed, true); err != nil {
		return err
	}
	fmt.Fprintln(t.Stderr, "Unless a proxy serves HTTPS, Pinfold obtains a certificate from Let's Encrypt, whose terms of service you then accept.")
	if _, err := t.ask("Does a reverse proxy or tunnel serve HTTPS for this address?", "no", func(s string) (err error) {
		c.Proxy, err = parseYesNo(s)
		return err
	}); err != nil {
		return err
	}
	_, err := parseAddress(typed, c.Proxy)
	return err
}

// terminal asks questions on standard error and reads the answers.
type terminal struct {
	*cmdutil.Env
	input *bufio.Reader
}

var errNoAnswer = errors.New("interrupted: nothing was created")

// ask repeats a question until accept takes the answer. An empty answer selects the fallback.
func (t terminal) ask(prompt, fallback string, accept func(string) error) (string, error) {
	for {
		fmt.Fprintf(t.Stderr, "%s [%s]: ", prompt, fallback)
		line, err := t.readLine()
		if err != nil {
			fmt.Fprintln(t.Stderr)
			return "", err
		}
		answer := cmp.Or(strings.TrimSpace(line), fallback)
		if err = accept(answer); err == nil || errors.Is(err, errNoAnswer) {
			return answer, err
		}
		fmt.Fprintf(t.Stderr, "  %v\n", err)
	}
}

func (t terminal) readLine() (string, error) {
	lines := make(chan string, 1)
	go func() { // a read from a terminal cannot be cancelled, but the process exits soon after an interrupt
		defer close(lines)
		if line, err := t.input.ReadString('\n'); err == nil {
			lines <- line
		}
	}()
	select {
	case line, ok := <-lines:
		if ok {
			return line, nil
		}
	case <-t.Ctx.Done():
	}
	return "", errNoAnswer
}

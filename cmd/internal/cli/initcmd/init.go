// Package initcmd implements "pinfold init", which creates an event directory.
package initcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"text/tabwriter"
	"time"

	"pinfold/cmd/internal/cli/backupcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/rulesfile"
	"pinfold/internal/storage/eventlog"
)

// Command is "pinfold init".
type Command struct {
	Dir      string `arg:"" help:"Directory for the event's settings and data. It is created if necessary. An existing event is never overwritten." type:"path" placeholder:"DIR"`
	Name     string `help:"Name of the event, as attendees see it. The default is the name of the directory." env:"-" placeholder:"TEXT"`
	Dates    string `help:"Days on which taps count, such as '2027-06-01 to 2027-06-03' or '1-3 June 2027'. By default, there is no limit." env:"-" placeholder:"DAYS"`
	TimeZone string `help:"Time zone of the venue, such as Europe/Lisbon, or a large city near it. The default is this machine's time zone." env:"-" placeholder:"ZONE"`
	Size     string `help:"Expected number of attendees, which scales the medals and the number of rare pins. The default is 200." env:"-" placeholder:"N"`
	Address  string `help:"Address that attendees open, such as pins.example.org. Unless you pass --proxy, Pinfold obtains a certificate for it, and you accept the certificate authority's terms of service. The default, localhost, is for a trial on this machine." env:"-" placeholder:"HOST"`
	Proxy    bool   `help:"A reverse proxy or tunnel on this machine serves HTTPS for --address." env:"-"`
	Games    string `help:"ID of the Games. Use 1 to 32 lowercase letters, digits or hyphens. The default is derived from the name." env:"-" placeholder:"ID"`
	Backup   string `help:"Make hourly backups in this directory, which should be on another disk." env:"-" type:"path" placeholder:"DIR"`
	KeyCopy  string `help:"Keep a copy of the vault key in this directory. Without the key, a backup restores no contact cards or invitations." env:"-" type:"path" placeholder:"DIR"`
	NoInput  bool   `help:"Ask no questions, even on a terminal." env:"-"`

	NoTrading bool `help:"Leave trading pins off. An organiser can turn them on later from the board." env:"-"`
}

// Validate implements kong.Validatable. It refuses bad flags before the first question.
func (c *Command) Validate() error {
	var e event
	for _, q := range c.questions(&e, time.Now()) {
		if *q.answer == "" || q.flag == "address" && !c.Proxy && c.interactive() { // a later question may settle it
			continue
		}
		if err := q.accept(*q.answer); err != nil {
			return fmt.Errorf("--%s: %w", q.flag, err)
		}
	}
	if c.Games != "" {
		return eventlog.CheckGames(c.Games)
	}
	return nil
}

func (c *Command) Run(s *cmdutil.Env) error {
	if err := errors.Join(checkFree(c.Dir), backupcmd.CheckKeyCopy(c.KeyCopy, filepath.Join(c.Dir, "keys"), c.Dir, c.Backup)); err != nil {
		return err
	}
	e, err := c.interview(s)
	if err != nil {
		return err
	}
	e.ID, e.Backup, e.KeyCopy = cmp.Or(c.Games, deriveID(e.Name, filepath.Base(c.Dir))), c.Backup, c.KeyCopy
	e.Trading = !c.NoTrading
	if err := create(c.Dir, e); err != nil {
		return err
	}
	return c.print(s, e)
}

const (
	rulesName    = "rules.json"
	brandingName = "branding"
)

func checkFree(dir string) error {
	for _, name := range []string{eventdir.SettingsFile, "log", "keys", rulesName} {
		_, err := os.Lstat(filepath.Join(dir, name))
		if err == nil {
			return fmt.Errorf("%s already contains %s, and nothing was changed: edit the files of that event, or choose another directory", dir, name)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// create writes the event's files. The settings come last, because they make the directory an event.
func create(dir string, e event) error {
	rules, settings, err := e.render()
	if err != nil {
		return err
	}
	if problems := rulesfile.Parse(rules).Problems; len(problems) > 0 {
		return errors.Join(problems...)
	}
	if err := eventdir.CreateFile(filepath.Join(dir, rulesName), rules); err != nil {
		return err
	}
	if err = brand.WriteExample(filepath.Join(dir, brandingName)); err == nil {
		err = eventdir.CreateFile(filepath.Join(dir, eventdir.SettingsFile), settings)
	}
	if err != nil {
		return errors.Join(err, os.Remove(filepath.Join(dir, rulesName))) // so that the command can be repeated
	}
	return nil
}

func (c *Command) print(s *cmdutil.Env, e event) error {
	medals := e.Medals()
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{
			"dir": c.Dir, "games": e.ID, "name": e.Name, "first_day": e.FirstDay(), "last_day": e.LastDay(), "time_zone": e.Zone.String(),
			"size": e.Size, "url": e.Address.URL(), "medals": map[string]int{"bronze": medals.Bronze, "silver": medals.Silver, "gold": medals.Gold},
			"trading": e.Trading,
		})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "name\t%s\n", e.Name)
	fmt.Fprintf(w, "id\t%s\n", e.ID)
	fmt.Fprintf(w, "dates\t%v\n", e.Days)
	fmt.Fprintf(w, "time zone\t%v\n", e.Zone)
	fmt.Fprintf(w, "medals\tbronze from %d friends, silver from %d, gold from %d\n", medals.Bronze, medals.Silver, medals.Gold)
	if e.Trading {
		fmt.Fprintf(w, "trading\ton, with each rare pin limited to %d\n", e.rareCopies())
	} else {
		fmt.Fprintln(w, "trading\toff")
	}
	fmt.Fprintf(w, "address\t%s\n", cmp.Or(e.Address.URL(), "localhost, on a port that pinfold up chooses"))
	if err := w.Flush(); err != nil {
		return err
	}
	fmt.Fprintf(s.Stderr, nextSteps, shellWord(c.Dir), eventdir.SettingsFile)
	switch {
	case e.Address.Domain != "":
		fmt.Fprintf(s.Stderr, domainAdvice, e.Address.Domain)
	case e.Address.PublicURL != "":
		fmt.Fprintf(s.Stderr, proxyAdvice, e.Address.PublicURL)
	default:
		fmt.Fprintf(s.Stderr, localAdvice, eventdir.SettingsFile)
	}
	if e.Trading && cmp.Or(c.Size, defaultSize) == defaultSize {
		fmt.Fprintf(s.Stderr, sizeAdvice, e.Size, eventdir.SettingsFile)
	}
	if e.Days.first.After(today(time.Now().In(e.Zone))) {
		fmt.Fprintf(s.Stderr, rehearsalAdvice, e.FirstDay())
	}
	return nil
}

const (
	nextSteps = `
The server's settings are in %[2]s. Next, start the server and leave it running:

  cd %[1]s
  pinfold up

Pass the "board" link that it prints on to the organiser, who does everything else in the browser.

`
	domainAdvice    = "Before you start, point the DNS name %s at this machine, and open ports 80 and 443 (docs/operations/tls.md).\n"
	proxyAdvice     = "Have your proxy forward %s to http://127.0.0.1:7480 (docs/operations/proxy.md).\n"
	localAdvice     = "Only this machine can open localhost. Set your real address in %s before you print invitations.\n"
	sizeAdvice      = "If you expect more than %d attendees, import the guest list or raise PINFOLD_TRADING in %s. The first rare pin fixes the limits.\n"
	rehearsalAdvice = "Taps count only from %s. To rehearse today, create a second event with: pinfold init rehearsal --no-input\n"
)

var plainWord = regexp.MustCompile(`^[\pL\pN_./:\\-]+$`)

// shellWord quotes a path for a command that the user will paste.
func shellWord(path string) string {
	if plainWord.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}

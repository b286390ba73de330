package cli

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/security/access"
)

// withoutEvent lists the commands whose --data is not an event directory. The demo in particular must never write to a real event.
var withoutEvent = []string{"gateway", "tap", "rewards", "steps", "demo"}

// defaultData is where "pinfold up" stores its data outside an event directory.
const defaultData = "pinfold-data"

// eventResolver is a kong.Resolver that fills in flags from the event directory. Flags and environment variables override it.
type eventResolver struct {
	command *kong.Context     // nil until kong has asked for the first flag
	event   *eventdir.Dir     // chosen by --data or by the working directory; nil if there is none
	nearby  *eventdir.Dir     // without an event, the data directory that the defaults point to; it supplies only the id and the URL
	values  map[string]string // by flag name
	origins map[string]string // by flag name, for --print-config

	searched string // the working directory, if it has neither an event nor a data directory

	warnings []string
	err      error // reported after parsing, because kong would blame an arbitrary flag
}

// Validate implements kong.Resolver.
func (*eventResolver) Validate(*kong.Application) error { return nil }

// Resolve implements kong.Resolver.
func (r *eventResolver) Resolve(command *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	if r.command == nil {
		r.command, r.values, r.origins = command, map[string]string{}, map[string]string{}
		if r.err = r.find(); r.event != nil {
			r.applySettings()
			r.applyEvent()
			r.err = r.checkID()
		} else if r.nearby != nil {
			r.applyNearby()
		}
	}
	if value, ok := r.values[flag.Name]; ok {
		return value, nil
	}
	return nil, nil //nolint:nilnil // kong's way to say that the flag is not resolved
}

// find selects the event directory.
func (r *eventResolver) find() (err error) {
	data := r.flag("data")
	if data == nil || r.command.Selected() == nil || slices.Contains(withoutEvent, r.command.Command()) || r.value("nats") != "" {
		return nil
	}
	if r.given("data") && r.value("data") != "" {
		if r.event, err = eventdir.Open(r.value("data")); !errors.Is(err, eventdir.ErrNotFound) {
			return err
		}
		if data.HasDefault || cmdutil.FlagSource(r.command, data) != "flag" {
			return nil // the command creates the directory or reports what it lacks
		}
		return fmt.Errorf("--data %s: no event found: give a directory of pinfold init or pinfold up that you may read", r.value("data"))
	}
	here, err := os.Getwd()
	if err != nil {
		return nil //nolint:nilerr // a deleted working directory contains no event
	}
	r.event, err = eventdir.Find(here)
	if _, untrusted := errors.AsType[*eventdir.UntrustedError](err); untrusted {
		r.warnings = append(r.warnings, err.Error())
	} else if !errors.Is(err, eventdir.ErrNotFound) {
		return err
	}
	return r.findNearby(here)
}

// findNearby looks at the data directory that --key or the defaults point to.
func (r *eventResolver) findNearby(here string) error {
	if r.given("key") {
		if dir := eventdir.OfOperatorKey(r.value("key")); dir != "" {
			r.nearby, _ = eventdir.Open(dir) // without it, the defaults apply
		}
		return nil
	}
	dir, err := eventdir.OpenTrusted(filepath.Join(here, defaultData))
	_, untrusted := errors.AsType[*eventdir.UntrustedError](err)
	switch {
	case untrusted:
	case errors.Is(err, eventdir.ErrNotFound):
		if r.command.Command() == "up" {
			r.warnOfEventsIn(here)
		} else if r.event == nil && r.command.Selected().Name != "restore" { // like up, it creates the directory
			r.searched = here
		}
	case err != nil:
		return err
	case dir.Settings != nil: // after "pinfold init pinfold-data"
		r.event = dir
	default:
		r.nearby = dir
	}
	return nil
}

// warnOfEventsIn helps someone who runs "pinfold up" right after "pinfold init DIR", without entering DIR.
func (r *eventResolver) warnOfEventsIn(here string) {
	for _, name := range eventsIn(here) {
		r.warnings = append(r.warnings, fmt.Sprintf("this starts new Games in %s; to start the event in %[2]s, pass --data %[2]s", defaultData, name))
	}
}

// eventsIn returns the names of the event directories directly below dir.
func eventsIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // only for a hint
	for _, entry := range entries {
		if entry.IsDir() && eventdir.HasSettings(filepath.Join(dir, entry.Name())) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// noEventHint returns a line with the remedy if a command failed because it ran outside an event directory, and otherwise "".
func (r *eventResolver) noEventHint(err error) string {
	if r.searched == "" {
		return ""
	}
	below := eventsIn(r.searched)
	usedDefault := strings.Contains(err.Error(), filepath.Join(r.searched, defaultData))
	lacksSetting := len(below) > 0 && r.command.Command() == "backup" && !r.given("out")
	if !usedDefault && !lacksSetting {
		return ""
	}
	dir, list := "DIR", ""
	if len(below) == 1 && !strings.Contains(below[0], " ") {
		dir = below[0]
	} else if len(below) > 0 {
		list = " (event directories here: " + strings.Join(below, ", ") + ")"
	}
	return fmt.Sprintf("This is not an event directory: cd %s, or pass --data %s%s\n", dir, dir, list)
}

// applySettings fills in the flags whose variables the settings file sets.
func (r *eventResolver) applySettings() {
	r.set("data", r.event.Path, "event directory") // first, so that no setting can change it
	for _, flag := range r.command.Flags() {
		for _, variable := range flag.Envs {
			value, ok := r.event.Settings[variable]
			if !ok || r.ignoresSetting(flag.Name) {
				continue
			}
			switch {
			case value == "" && !slices.Contains([]string{"http", "http-redirect", "admin"}, flag.Name): // only listeners are disabled that way
				continue
			case flag.Tag.Type == "path" || flag.PlaceHolder == "FILE" || flag.PlaceHolder == "DIR":
				value = r.event.Locate(value)
			}
			r.set(flag.Name, value, "file "+r.event.SettingsPath())
		}
	}
}

// ignoresSetting reports whether a setting of the server does not apply to the command's flag of the same name.
func (r *eventResolver) ignoresSetting(flag string) bool {
	switch r.command.Selected().Name {
	case "status":
		return flag == "admin" && r.event.Running // the server's record has the actual port
	case "restore":
		return flag == "key-copy" // a restore must work while that disk is missing
	}
	return false
}

// applyEvent fills in what follows from the directory's contents and its running server.
func (r *eventResolver) applyEvent() {
	event := r.event
	derive := func(name, value string) {
		if value != "" {
			r.set(name, value, "event directory")
		}
	}
	switch command := r.command.Command(); {
	case command == "status":
		derive("admin", event.Server.Admin)
	case command == "backup" && event.Settings["PINFOLD_BACKUP"] != "":
		derive("out", event.Locate(event.Settings["PINFOLD_BACKUP"]))
	case command == "vault turn", strings.HasPrefix(command, "admin deny"):
		derive("secrets", event.Keys())
	case r.flag("key") != nil:
		derive("key", event.OperatorKey())
		derive("public-url", event.Server.URL)
	}
	if !r.callsOwnGateway() {
		derive("token", filepath.Join(event.Keys(), access.OperatorTokenFile))
		return
	}
	derive("games", event.Games)
	derive("token", event.OperatorKey())
	if gateway := r.flag("gateway"); gateway != nil && gateway.HasDefault { // otherwise the flag selects another mode
		derive("gateway", event.Server.Gateway)
	}
	if r.value("gateway") == event.Server.Gateway {
		derive("ca", event.Server.TLSCert)
	}
}

// checkID keeps an event whose settings have lost their id from starting under the default id, which could not be changed afterwards.
func (r *eventResolver) checkID() error {
	if r.command.Command() == "up" && !r.given("games") {
		return fmt.Errorf("%s does not set the event's id: add a line such as PINFOLD_GAMES=my-event", r.event.SettingsPath())
	}
	return nil
}

// checkServer fails a command that needs the event's server while that is stopped. The default port may belong to another event.
func (r *eventResolver) checkServer() error {
	ownToken := r.flag("token") == nil || r.origins["token"] != ""
	waits := r.command.Command() == "bridge" // like a phone
	worksOffline := strings.HasPrefix(r.command.Command(), "admin deny")
	if r.event == nil || !ownToken || waits || worksOffline || r.given("gateway") || r.value("gateway") == "" || r.value("archive") != "" {
		return nil
	}
	return r.event.CheckRunning()
}

// callsOwnGateway reports whether the command calls no gateway but the event's own. No other may receive a token with every role.
func (r *eventResolver) callsOwnGateway() bool {
	if !r.given("gateway") {
		return true
	}
	own := []string{"", r.event.Server.Gateway, strings.Replace(r.event.Server.Gateway, "127.0.0.1:", "localhost:", 1)}
	if public, err := url.Parse(r.event.Server.URL); err == nil && public.Scheme == "https" {
		own = append(own, public.Host, net.JoinHostPort(public.Host, "443"))
	}
	return slices.Contains(own, r.value("gateway"))
}

func (r *eventResolver) applyNearby() {
	origin := "data directory " + r.nearby.Path
	if r.nearby.Games != "" && r.value("gateway") == "" { // a gateway reports its own id
		r.set("games", r.nearby.Games, origin)
	}
	if r.nearby.Server.URL != "" && r.flag("key") != nil {
		r.set("public-url", r.nearby.Server.URL, origin)
	}
}

// set gives a flag a value, unless the command lacks the flag or it already has one.
func (r *eventResolver) set(name, value, origin string) {
	if r.flag(name) != nil && !r.given(name) {
		r.values[name], r.origins[name] = value, origin
	}
}

func (r *eventResolver) flag(name string) *kong.Flag {
	flags := r.command.Flags()
	if i := slices.IndexFunc(flags, func(f *kong.Flag) bool { return f.Name == name }); i >= 0 {
		return flags[i]
	}
	return nil
}

// given reports whether a flag has a value other than its default.
func (r *eventResolver) given(name string) bool {
	_, resolved := r.values[name]
	flag := r.flag(name)
	return resolved || flag != nil && cmdutil.FlagSource(r.command, flag) != "default"
}

// value returns the value of a flag so far, or "" if the command lacks the flag.
func (r *eventResolver) value(name string) string {
	if value, resolved := r.values[name]; resolved {
		return value
	}
	if flag := r.flag(name); flag != nil {
		return fmt.Sprint(r.command.FlagValue(flag))
	}
	return ""
}

// explain returns the error of parsing the command line. If it concerns a flag that the user never typed, it adds the flag's source.
func (r *eventResolver) explain(err error) error {
	if r.err != nil || err == nil {
		return r.err
	}
	for name, origin := range r.origins {
		if path, fromFile := strings.CutPrefix(origin, "file "); fromFile && slices.Contains(strings.FieldsFunc(err.Error(), isSeparator), "--"+name) {
			err = fmt.Errorf("%w (%s is set in %s)", err, r.flag(name).Envs[0], path)
		}
	}
	return err
}

func isSeparator(r rune) bool { return strings.ContainsRune(" :=,", r) }

package cmdutil

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"
)

// ConfigReport is the output of --print-config.
type ConfigReport struct {
	Command string        `json:"command"`
	Flags   []ConfigValue `json:"flags"`
}

// ConfigValue is a flag with its value and the value's source: "flag", "environment NAME", "file PATH", "event directory",
// "data directory PATH" or "default".
type ConfigValue struct {
	Flag   string `json:"flag"`
	Value  string `json:"value"`
	Origin string `json:"origin"`
}

// PrintConfig prints the configuration that the command would run with.
func (s *Env) PrintConfig() error {
	command := s.Command
	report := ConfigReport{Command: command.Command()}
	for _, f := range command.Flags() {
		if f.Name != "help" && f.Name != "print-config" {
			value := RedactURLs(fmt.Sprint(command.FlagValue(f)))
			report.Flags = append(report.Flags, ConfigValue{Flag: "--" + f.Name, Value: value, Origin: s.Source(f.Name)})
		}
	}
	if s.Output == "json" {
		return s.PrintJSON(report)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "flag\tvalue\torigin")
	for _, v := range report.Flags {
		fmt.Fprintf(w, "%s\t%s\t%s\n", v.Flag, v.Value, v.Origin)
	}
	return w.Flush()
}

// Source returns where the value of the command's flag came from, as in ConfigValue.
func (s *Env) Source(flag string) string {
	for _, f := range s.Command.Flags() {
		if f.Name == flag {
			return cmp.Or(s.Origins[flag], FlagSource(s.Command, f))
		}
	}
	return "default"
}

// FlagSource returns where a flag's value came from. The order of precedence is the command line, the environment (even an empty
// variable), the event directory and the default.
func FlagSource(command *kong.Context, f *kong.Flag) string {
	for _, p := range command.Path {
		if p.Flag == f && p.Resolved {
			return "event directory"
		}
		if p.Flag == f {
			return "flag"
		}
	}
	for _, name := range f.Envs {
		if _, ok := os.LookupEnv(name); ok {
			return "environment " + name
		}
	}
	return "default"
}

// RedactURLs hides the credentials in a comma-separated list of URLs. It returns other text unchanged.
func RedactURLs(urls string) string {
	list := strings.Split(urls, ",")
	for i, u := range list {
		scheme, rest, isURL := strings.Cut(u, "://")
		if at := strings.LastIndex(rest, "@"); isURL && at >= 0 {
			list[i] = scheme + "://xxxxx" + rest[at:]
		}
	}
	return strings.Join(list, ",")
}

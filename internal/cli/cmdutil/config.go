package cmdutil

import (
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

// ConfigValue is a flag with its value and the value's source: "flag", "environment NAME" or "default".
type ConfigValue struct {
	Flag   string `json:"flag"`
	Value  string `json:"value"`
	Origin string `json:"origin"`
}

// PrintConfig prints the configuration that the command would run with.
func (s *Env) PrintConfig(command *kong.Context) error {
	report := ConfigReport{Command: command.Command()}
	for _, f := range command.Flags() {
		if f.Name != "help" && f.Name != "print-config" {
			value := RedactURLs(fmt.Sprint(command.FlagValue(f)))
			report.Flags = append(report.Flags, ConfigValue{Flag: "--" + f.Name, Value: value, Origin: FlagSource(command, f)})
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

// FlagSource returns where a flag's value came from. The command line overrides the environment, and the environment overrides the default,
// even if the variable is empty.
func FlagSource(command *kong.Context, f *kong.Flag) string {
	for _, p := range command.Path {
		if p.Flag == f && !p.Resolved {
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

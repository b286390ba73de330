package cli_test

import (
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/harness"
)

var recordCLI = flag.Bool("record-cli", false, "add the current commands and flags to "+releasedCLI)

const releasedCLI = "testdata/released-cli.txt"

// TestReleasedCLI checks that every released command line still parses and has the same defaults.
func TestReleasedCLI(t *testing.T) {
	parser, err := cli.NewParser(&cli.CLI{}, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	var offered, required []string
	for _, command := range parser.Model.Leaves(false) {
		o, r := describeCommand(command)
		offered, required = append(offered, o...), append(required, r...)
	}
	released := strings.Split(strings.TrimSpace(harness.ReadText(t, releasedCLI)), "\n")
	for _, line := range released {
		if !strings.HasSuffix(line, " required") && !slices.Contains(offered, line) {
			t.Errorf("removed or changed since the release: %s", line)
		}
	}
	for _, line := range required {
		command, _, _ := strings.Cut(line, ":")
		if slices.Contains(released, command) && !slices.Contains(released, line) {
			t.Errorf("not required in the release: %s", line)
		}
	}
	if *recordCLI && !t.Failed() {
		lines := slices.Concat(offered, required)
		slices.Sort(lines)
		if err := os.WriteFile(releasedCLI, []byte(strings.Join(slices.Compact(lines), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// describeCommand returns a line for each thing that a command accepts, and one for each flag or argument that it requires.
func describeCommand(command *kong.Node) (offered, required []string) {
	offered = []string{command.FullPath()}
	describe := func(owner *kong.Node, name string, v *kong.Value) {
		add := func(property string) { offered = append(offered, owner.FullPath()+": "+name+" "+property) }
		if v.IsBool() {
			add("switch")
		} else {
			add("value")
		}
		if v.IsCumulative() {
			add("repeatable")
		}
		if v.HasDefault {
			add("default=" + v.Default)
		}
		if v.Enum != "" {
			for _, choice := range v.EnumSlice() {
				add("choice=" + choice)
			}
		}
		if v.Flag != nil {
			for _, variable := range v.Flag.Envs {
				if variable != "-" {
					add("env=" + variable)
				}
			}
			if v.Flag.Short != 0 {
				add("short=-" + string(v.Flag.Short))
			}
		}
		if v.Required {
			required = append(required, command.FullPath()+": "+name+" required")
		}
	}
	for node := command; node != nil; node = node.Parent {
		for _, f := range node.Flags {
			describe(node, "--"+f.Name, f.Value)
		}
	}
	for i, argument := range command.Positional {
		describe(command, fmt.Sprint("argument ", i+1), argument)
	}
	return offered, required
}

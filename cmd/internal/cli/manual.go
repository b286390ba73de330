package cli

import (
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"strings"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli/cmdutil"
)

// manualCommand prints the manual page, which packages install.
type manualCommand struct{}

// Help implements kong.HelpProvider.
func (c *manualCommand) Help() string { return `To read the page, run 'pinfold manual | man -l -'.` }

func (c *manualCommand) Run(s *cmdutil.Env, parser *kong.Kong) error {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return errors.New("this program was built without build information")
	}
	var page strings.Builder
	writeManual(&page, parser.Model.Node, buildOf(info))
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"manual": page.String()})
	}
	_, err := io.WriteString(s.Stdout, page.String())
	return err
}

// writeManual writes the page in the man macros, from what --help is made of.
func writeManual(w io.Writer, program *kong.Node, b build) {
	day, _, _ := strings.Cut(b.Time, "T")
	fmt.Fprintf(w, ".TH PINFOLD 1 \"%s\" \"pinfold %s\" Pinfold\n", day, b.Version)
	fmt.Fprint(w, ".nh\n.ad l\n") // what is looked for stands in one line, and as it is typed
	about, more, _ := strings.Cut(program.Help, "\n\n")
	fmt.Fprintf(w, ".SH NAME\npinfold \\- %s\n", roff(strings.ToLower(about[:1])+strings.TrimSuffix(about[1:], ".")))
	fmt.Fprintf(w, ".SH SYNOPSIS\n.B pinfold\n.I command\n[\\fIflags\\fR]\n.SH DESCRIPTION\n%s", paragraphs(more))
	fmt.Fprint(w, ".SH OPTIONS\nAll commands accept these flags.\n")
	writeFlags(w, program.Flags)
	fmt.Fprint(w, ".SH COMMANDS\n")
	for _, command := range program.Leaves(true) {
		fmt.Fprintf(w, ".SS \"%s\"\n%s", roff(command.Summary()), paragraphs(command.Help))
		if command.Detail != "" {
			fmt.Fprintf(w, ".PP\n%s", paragraphs(command.Detail))
		}
		for _, argument := range command.Positional {
			fmt.Fprintf(w, ".TP\n.I %s\n%s", roff(argument.Summary()), paragraphs(argument.Help))
		}
		for n := command; n != program; n = n.Parent {
			writeFlags(w, n.Flags)
		}
	}
}

func writeFlags(w io.Writer, flags []*kong.Flag) {
	for _, flag := range flags {
		if !flag.Hidden {
			fmt.Fprintf(w, ".TP\n.B %s\n%s", roff(flag.String()), paragraphs(kong.DefaultHelpValueFormatter(flag.Value)))
		}
	}
}

// paragraphs sets text: what is indented stays as it is, the rest flows.
func paragraphs(text string) string {
	var page strings.Builder
	example := false
	for line := range strings.SplitSeq(text, "\n") {
		if indented := strings.HasPrefix(line, "  "); indented != example {
			example = indented
			page.WriteString(map[bool]string{true: ".PP\n.EX\n", false: ".EE\n"}[example])
		}
		if line == "" {
			line = ".PP"
		} else {
			line = roff(line)
		}
		page.WriteString(line + "\n")
	}
	if example {
		page.WriteString(".EE\n")
	}
	return page.String()
}

// roff keeps text from being read as a request, and hyphens, quotes and such as what can be copied into a shell.
func roff(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, `"`, `\(dq`, "`", "\\(ga", "^", `\(ha`, "~", `\(ti`).Replace(text)
	if strings.HasPrefix(text, ".") {
		text = `\&` + text
	}
	return text
}

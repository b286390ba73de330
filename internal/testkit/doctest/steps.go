// Package doctest runs the commands in a Markdown document, as a reader would, and compares their output with the document.
//
// Commands are in code blocks marked `sh`, one on each line. If a `text` block directly follows an `sh` block, it holds the expected output
// of the last command. In expected output, `...` matches any text. On a line of its own, it matches any number of lines.
//
// A command must exit with code 0, or with the code in a comment such as `# exit code 4`. A command that ends with & keeps running in the
// background, and the test waits until its expected output appears.
package doctest

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// Block is a fenced block of a document.
type Block struct {
	Line    int    // of its first line of text
	Heading string // the nearest heading above it, without the # signs
	Mark    string // the word after the opening fence
	Text    string
}

// Blocks returns the fenced blocks of a document.
func Blocks(t *testing.T, document string) (all []Block) {
	t.Helper()
	var open *Block
	var heading string
	for i, line := range strings.Split(document, "\n") {
		mark, fence := strings.CutPrefix(line, "```")
		switch {
		case fence && open == nil:
			open = &Block{Line: i + 2, Heading: heading, Mark: mark}
		case fence:
			all, open = append(all, *open), nil
		case open != nil:
			open.Text += line + "\n"
		case strings.HasPrefix(line, "#"):
			heading = strings.TrimLeft(line, "# ")
		}
	}
	if open != nil {
		t.Fatalf("line %d: the block has no closing fence", open.Line)
	}
	return all
}

// Step is one command of a document.
type Step struct {
	Line    int
	Command string
	Block   Block // that contains the command

	output string // the expected output; "" if the document shows none
	code   int
}

var exitCodeComment = regexp.MustCompile(`# .*\bexit code (\d+)\b`)

// Steps returns the commands of a document.
func Steps(t *testing.T, document string) (all []Step) {
	t.Helper()
	afterCommand := false
	for _, b := range Blocks(t, document) {
		if b.Mark == "text" && afterCommand {
			all[len(all)-1].output = b.Text
		}
		if afterCommand = false; b.Mark != "sh" {
			continue
		}
		line := b.Line
		for command := range strings.Lines(strings.ReplaceAll(b.Text, "\\\n", "\\\x00")) {
			s := Step{Line: line, Command: strings.TrimSpace(strings.ReplaceAll(command, "\x00", "\n")), Block: b}
			line += 1 + strings.Count(command, "\x00")
			if s.Command == "" || strings.HasPrefix(s.Command, "#") {
				continue
			}
			if code := exitCodeComment.FindStringSubmatch(s.Command); code != nil {
				s.code, _ = strconv.Atoi(code[1])
			}
			all, afterCommand = append(all, s), true
		}
	}
	return all
}

// background reports whether the command keeps running while later ones run.
func (s Step) background() bool {
	command, _, _ := strings.Cut(s.Command, " #")
	return strings.HasSuffix(strings.TrimSpace(command), "&")
}

var (
	anyLines = regexp.MustCompile(`(?m)^\\\.\\\.\\\.\n?`)
	gap      = regexp.MustCompile(` {2,}`)
)

// matches reports whether the output is the expected one. For a background command, it only has to start that way.
func (s Step) matches(got string) bool {
	if s.output == "" {
		return true
	}
	pattern := anyLines.ReplaceAllString(regexp.QuoteMeta(strings.TrimSpace(s.output)), `(?s:.*)`)
	pattern = strings.ReplaceAll(pattern, `\.\.\.`, `.*`)
	pattern = gap.ReplaceAllString(pattern, ` +`) // the width of a column depends on its contents
	if !s.background() {
		pattern += `\s*\z`
	}
	return regexp.MustCompile(`\A\s*` + pattern).MatchString(got)
}

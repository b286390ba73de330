// Package notice describes warnings and errors for an organiser. A notice keeps its remedies apart from its text, so that a command can
// name a flag and a web page can name a control.
package notice

import (
	"errors"
	"strconv"
	"strings"
	"unicode"

	"pinfold/internal/input/text"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Notice is one warning or error.
type Notice struct {
	// Code identifies the kind of problem, in snake_case. It never changes.
	Code string `json:"code"`
	// Text describes the problem, and any remedy that needs no setting. It names no flag or command.
	Text string `json:"text"`
	// Count is the number of affected rows or people, Line is the first affected line, and Column is the affected column. Each is 0 if
	// it does not apply.
	Count  int `json:"count,omitempty"`
	Line   int `json:"line,omitempty"`
	Column int `json:"column,omitempty"`
	// Fixes are alternatives.
	Fixes []Fix `json:"fixes,omitempty"`
	// Values are the values that Text names, with which the board translates the notice.
	Values map[string]string `json:"-"`
	// Answers make the notice a question for the board. Each is complete, and the first keeps the reading as it is.
	Answers []Fix `json:"-"`
}

// Fix is a way to resolve a notice by changing a setting.
type Fix struct {
	// Purpose is a phrase such as "To skip these rows".
	Purpose string `json:"purpose"`
	// Setting is the name of the command's flag, without the dashes.
	Setting string `json:"setting"`
	// Values are the values to add. A word in capitals, such as HEADER, stands for the organiser's choice. A switch has no values.
	Values []string `json:"values,omitempty"`
}

// Error returns the notice as a command prints it, with the flags of its fixes.
func (n Notice) Error() string {
	if len(n.Fixes) == 0 {
		return n.Text
	}
	text := strings.TrimSuffix(n.Text, ".") + "."
	for _, f := range n.Fixes {
		text += " " + f.Purpose + ", use " + f.Flags() + "."
	}
	return text
}

// Flags returns the fix as command-line arguments, quoted for a shell if necessary.
func (f Fix) Flags() string {
	if len(f.Values) == 0 {
		return "--" + f.Setting
	}
	flags := make([]string, len(f.Values))
	for i, value := range f.Values {
		flags[i] = "--" + f.Setting + " " + quote(value)
	}
	return strings.Join(flags, " ")
}

func quote(value string) string {
	special := func(r rune) bool { return !unicode.In(r, unicode.L, unicode.N) && !strings.ContainsRune("=-_.:/@", r) }
	switch {
	case !strings.ContainsFunc(value, special):
		return value
	case !strings.ContainsAny(value, "\"$`\\!"): // Windows has no single quotes
		return `"` + value + `"`
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}

// Strings returns the notices as a command prints them. The result is not nil.
func Strings(notices []Notice) []string {
	texts := make([]string, len(notices))
	for i, n := range notices {
		texts[i] = n.Error()
	}
	return texts
}

// Of returns the notice that an error wraps, with the wrapping text. An error without one becomes a notice with the given code. Its
// values are the error's "cause" and "line", if package text knows them.
func Of(err error, code string) Notice {
	n, ok := errors.AsType[Notice](err)
	if !ok {
		n = Notice{Code: code, Text: err.Error()}
		if cause, ok := errors.AsType[text.Cause](err); ok {
			n.Values = map[string]string{"cause": cause.Kind}
			if line := text.LineOf(err); line > 0 {
				n.Values["line"] = strconv.Itoa(line)
			}
		}
		return n
	}
	n.Text = strings.Replace(err.Error(), n.Error(), n.Text, 1)
	return n
}

// Proto returns the gateway's form of the notice.
func (n Notice) Proto() *gatewayv1.Notice {
	b := gatewayv1.Notice_builder{Code: n.Code, Text: strings.ToValidUTF8(n.Text, "?"), Count: uint32(n.Count), Line: uint32(n.Line), Column: uint32(n.Column)}
	b.Values = make(map[string]string, len(n.Values))
	for name, value := range n.Values {
		b.Values[name] = strings.ToValidUTF8(value, "?")
	}
	b.Fixes, b.Answers = fixProtos(n.Fixes), fixProtos(n.Answers)
	return b.Build()
}

func fixProtos(fixes []Fix) (all []*gatewayv1.Fix) {
	for _, f := range fixes {
		all = append(all, gatewayv1.Fix_builder{Purpose: f.Purpose, Setting: f.Setting, Values: f.Values}.Build())
	}
	return all
}

// Protos returns the gateway's form of the notices.
func Protos(notices []Notice) (all []*gatewayv1.Notice) {
	for _, n := range notices {
		all = append(all, n.Proto())
	}
	return all
}

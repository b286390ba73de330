package attendees

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/organiser/notice"
)

// The answers to a question.
const (
	keepAnswer = "keep" // the reading is right, so the notice is not repeated
	skipAnswer = "skip" // the rows that the question is about get no invitation
)

// maxAnswers limits the answers in one import.
const maxAnswers = 200

// answers has the organiser's answer to each question, by the question's key.
type answers struct {
	given  map[string]string // what follows the key in a choice
	labels []string
	// skipping has the codes of the questions that were answered with "skip" for the rows that this file has.
	skipping map[string]bool
}

// rowsValue names the digest of a notice's rows among its values, until settle removes it.
const rowsValue = "rows"

// answerEnd matches what follows a question's key: the digest of its rows, if the answer holds only for those, and the answer.
var answerEnd = regexp.MustCompile(`(@[0-9a-f]{8})?=\w+$`)

// checkAnswers checks the syntax of values of the form QUESTION=keep and QUESTION=skip.
func checkAnswers(values []string) error {
	if len(values) > maxAnswers {
		return fmt.Errorf("more than %d answers: correct the file instead", maxAnswers)
	}
	for _, value := range values {
		if !strings.HasSuffix(value, "="+keepAnswer) && !strings.HasSuffix(value, "="+skipAnswer) {
			return fmt.Errorf("answer %.80q: want one of a notice's answers", value)
		}
	}
	return nil
}

func newAnswers(opts Options, labels []string) answers {
	a := answers{map[string]string{}, labels, map[string]bool{}}
	for _, value := range slices.Concat(opts.Remembered.Answer, opts.Answers) {
		if end := answerEnd.FindString(value); end != "" {
			a.given[strings.TrimSuffix(value, end)] = end
		}
	}
	return a
}

func (a answers) choices() (all []string) {
	for _, key := range slices.Sorted(maps.Keys(a.given)) {
		all = append(all, key+a.given[key])
	}
	return all
}

// label returns the header of the column with this number, or "".
func (a answers) label(column int) string {
	if column < 1 || column > len(a.labels) {
		return ""
	}
	return abbreviate(a.labels[column-1])
}

// key identifies a question in later exports too. Lists store it, so a change makes the board ask again.
func (a answers) key(code string, column int, value string) string {
	if column > 0 {
		code += ":" + cmp.Or(a.label(column), strconv.Itoa(column))
	}
	if value != "" {
		code += ":" + abbreviate(value)
	}
	return code
}

func (a answers) keeps(code string, column int, value string) bool {
	return a.given[a.key(code, column, value)] == "="+keepAnswer
}

func (a answers) skips(code string) bool { return a.skipping[code] }

// startSkipping applies the "skip" answers that were given for exactly the rows of these notices. It reports whether any was not applied yet.
func (a answers) startSkipping(notices []notice.Notice) (started bool) {
	for _, n := range notices {
		if !a.skipping[n.Code] && a.given[n.Code] == n.Values[rowsValue]+"="+skipAnswer {
			a.skipping[n.Code], started = true, true
		}
	}
	return started
}

// settle drops the notices that were answered with "keep", and forgets the answers that were about other rows. It completes the values of
// the open notices, and the answers of the questions.
func (a answers) settle(notices []notice.Notice) (open []notice.Notice) {
	for _, n := range notices {
		value := ""
		if n.Code == "unclear_status" || n.Code == "other_sheet" { // each value is another question
			value = n.Values["value"]
		}
		key, rows := a.key(n.Code, n.Column, value), n.Values[rowsValue]
		if a.given[key] == rows+"="+keepAnswer {
			continue
		}
		if delete(n.Values, rowsValue); !a.skipping[n.Code] {
			delete(a.given, key)
		}
		if len(n.Answers) > 0 {
			n.Answers = slices.Insert(n.Answers, 0, answerFix("To keep it", key+rows+"="+keepAnswer))
		}
		if label := a.label(n.Column); label != "" {
			n = naming(n, "column", label)
		}
		open = append(open, n)
	}
	return open
}

// askingToSkip makes the result of tally.notices a question, with the answer that skips all of its rows.
func askingToSkip(notices []notice.Notice) []notice.Notice {
	for i, n := range notices {
		notices[i] = asking(n, answerFix("To skip these rows", n.Code+n.Values[rowsValue]+"="+skipAnswer))
	}
	return notices
}

// naming adds one of the values that a notice's text names.
func naming(n notice.Notice, name, value string) notice.Notice {
	if n.Values == nil {
		n.Values = map[string]string{}
	}
	n.Values[name] = abbreviate(value)
	return n
}

// asking makes a notice a question, with the answers that change the reading.
func asking(n notice.Notice, changes ...notice.Fix) notice.Notice {
	n.Answers = changes
	return n
}

// askingEach is asking, for the result of tally.notices.
func askingEach(notices []notice.Notice, changes ...notice.Fix) []notice.Notice {
	for i := range notices {
		notices[i].Answers = changes
	}
	return notices
}

package attendees

import (
	"cmp"
	"fmt"
	"maps"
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
	given  map[string]string
	labels []string
}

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
	a := answers{map[string]string{}, labels}
	for _, value := range slices.Concat(opts.Remembered.Answer, opts.Answers) {
		if i := strings.LastIndex(value, "="); i > 0 {
			a.given[value[:i]] = value[i+1:]
		}
	}
	return a
}

func (a answers) choices() (all []string) {
	for _, key := range slices.Sorted(maps.Keys(a.given)) {
		all = append(all, key+"="+a.given[key])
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
	return a.given[a.key(code, column, value)] == keepAnswer
}

func (a answers) skips(code string) bool { return a.given[code] == skipAnswer }

// settle drops the notices that were answered with "keep". It completes the values of the others, and the answers of the questions.
func (a answers) settle(notices []notice.Notice) (open []notice.Notice) {
	for _, n := range notices {
		value := ""
		if n.Code == "unclear_status" || n.Code == "other_sheet" { // each value is another question
			value = n.Values["value"]
		}
		if a.keeps(n.Code, n.Column, value) {
			continue
		}
		if len(n.Answers) > 0 {
			n.Answers = slices.Insert(n.Answers, 0, answerFix("To keep it", a.key(n.Code, n.Column, value)+"="+keepAnswer))
		}
		if label := a.label(n.Column); label != "" {
			n = naming(n, "column", label)
		}
		open = append(open, n)
	}
	return open
}

// skipAll is the answer that skips all rows that a notice is about.
func skipAll(code string) notice.Fix { return answerFix("To skip these rows", code+"="+skipAnswer) }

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

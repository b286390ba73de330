package attendees

import (
	"cmp"
	"fmt"

	"pinfold/internal/organiser/notice"
)

// tally counts the rows that have some problem.
type tally struct{ rows, firstLine int }

func (t *tally) add(line int) {
	t.rows++
	t.firstLine = cmp.Or(t.firstLine, line)
}

// notices returns a notice about the rows, or none if there are no rows. Its text is the subject, the tally and the advice.
func (t tally) notices(code string, column int, subject, advice string, fixes ...notice.Fix) []notice.Notice {
	if t.rows == 0 {
		return nil
	}
	return []notice.Notice{{
		Code: code, Text: fmt.Sprintf("%s: %d, the first on line %d. %s", subject, t.rows, t.firstLine, advice),
		Count: t.rows, Line: t.firstLine, Column: column, Fixes: fixes,
	}}
}

func columnNotice(code string, column int, text string, fixes ...notice.Fix) notice.Notice {
	return notice.Notice{Code: code, Text: text, Column: column, Fixes: fixes}
}

func fixer(setting string) func(purpose string, values ...string) notice.Fix {
	return func(purpose string, values ...string) notice.Fix {
		return notice.Fix{Purpose: purpose, Setting: setting, Values: values}
	}
}

// Each of these makes a fix that changes one of the Choices.
var columnFix, statusFix, skipFix, sheetFix, answerFix = fixer("column"), fixer("status"), fixer("skip"), fixer("sheet"), fixer("answer")

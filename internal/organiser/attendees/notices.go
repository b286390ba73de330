package attendees

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"pinfold/internal/organiser/notice"
)

// tally counts the rows that have some problem.
type tally struct {
	rows, firstLine int
	digest          uint32 // of the people given to addPerson, in any order
}

func (t *tally) add(line int) {
	t.rows++
	t.firstLine = cmp.Or(t.firstLine, line)
}

// addPerson is add for a question whose answer holds only for these people, and for the cell that raised it, if one did.
func (t *tally) addPerson(a Attendee, cell string) {
	t.add(a.Line)
	sum := sha256.Sum256([]byte(Fold(a.Name) + "\x00" + Fold(a.Email) + "\x00" + Fold(a.Ticket) + "\x00" + Fold(cell)))
	t.digest += binary.BigEndian.Uint32(sum[:])
}

// notices returns a notice about the rows, or none if there are no rows. Its text is the subject, the tally and the advice.
func (t tally) notices(code string, column int, subject, advice string, fixes ...notice.Fix) []notice.Notice {
	if t.rows == 0 {
		return nil
	}
	n := notice.Notice{
		Code: code, Text: fmt.Sprintf("%s: %d, the first on line %d. %s", subject, t.rows, t.firstLine, advice),
		Count: t.rows, Line: t.firstLine, Column: column, Fixes: fixes,
	}
	if t.digest != 0 {
		n = naming(n, rowsValue, fmt.Sprintf("@%08x", t.digest))
	}
	return []notice.Notice{n}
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

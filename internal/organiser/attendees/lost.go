package attendees

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// A spreadsheet that saves a list in a legacy encoding writes a question mark for each character that the encoding lacks.
var (
	// lostWords matches "?? ??" and "Wa??sa", which nobody types.
	lostWords = regexp.MustCompile(`\?\?[ ,]+\?|^\? \?\?|\?\?\p{Ll}|\?\p{Ll}.*\?|\?.*\?\p{Ll}`)
	// lostLetters matches "???", which may be typed for an unknown name, and "Dvo?ak", which may be a slip. "Ana?" is a real question.
	lostLetters = regexp.MustCompile(`(^|\s)\?\?+$|^\?\?|\?\pL|\x{fffd}`)
	webAddress  = regexp.MustCompile(`https?://\S+`) // its question mark starts a query
	onlyMarks   = regexp.MustCompile(`^\?[? ]*\?$`)
)

const saveAgain = `Save the original list again as UTF-8 ("CSV UTF-8" in Excel) or as xlsx.`

// lostCharacters finds the rows in which question marks seem to have replaced characters. Such names would be taken for other people.
type lostCharacters struct {
	rows, names tally // the rows with a suspicious value, and those in which it is the name
	certain     bool
	beyond1252  bool // a value shows that the file can hold other scripts
}

func (c *lostCharacters) check(line int, r row) {
	join := func(fields ...Field) string {
		var cells []string
		for _, field := range fields {
			for _, column := range r.layout[field] {
				if cell := (table.Row{Cells: r.cells}).Cell(column.Number - 1); cell != "" {
					cells = append(cells, webAddress.ReplaceAllString(cell, ""))
				}
			}
		}
		return strings.Join(cells, " ")
	}
	c.beyond1252 = c.beyond1252 || slices.ContainsFunc(r.cells, beyond1252)
	if !slices.ContainsFunc(r.cells, func(cell string) bool { return strings.ContainsAny(cell, "?\ufffd") }) {
		return
	}
	name := join(nameFields...)
	if !r.layout.has(nameFields...) { // question marks keep a column from being recognised as names
		name = strings.Join(slices.DeleteFunc(slices.Clone(r.cells), func(cell string) bool { return !onlyMarks.MatchString(cell) }), " ")
	}
	if certain := lostWords.MatchString(name); certain || lostLetters.MatchString(name) {
		c.certain = c.certain || certain
		c.names.add(line)
		c.rows.add(line)
	} else if lostLetters.MatchString(join(Organisation, Status, cancelled, validity)) {
		c.rows.add(line)
	}
}

func beyond1252(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool {
		if r <= 0xff || r == '\ufffd' {
			return false
		}
		_, ok := charmap.Windows1252.EncodeRune(r)
		return !ok
	})
}

// err refuses a list in which one name has certainly lost characters, or several probably have.
func (c *lostCharacters) err() error {
	if c.certain || c.names.rows > 1 && !c.beyond1252 {
		return lostError(c.names, "names")
	}
	return nil
}

func lostError(t tally, what string) error {
	return notice.Notice{
		Code: "lost_characters", Count: t.rows, Line: t.firstLine,
		Text: fmt.Sprintf("line %d: question marks have replaced characters in the %s, probably because the file was saved in an encoding that "+
			"lacks them, such as Windows-1252. %s If the marks were typed, delete them.", t.firstLine, what, saveAgain),
	}
}

func (c *lostCharacters) notices() []notice.Notice {
	return c.rows.notices("question_marks", 0, "Rows in which question marks may have replaced characters", "If so, the file's encoding lacks them. "+saveAgain)
}

// checkHeaderCharacters refuses a list whose header is not recognised because it has become question marks.
func checkHeaderCharacters(t *table.Table) error {
	if t.Header.Line != 0 {
		return nil
	}
	for first, err := range t.Rows() {
		if err != nil {
			return err
		}
		if lost := slices.DeleteFunc(slices.Clone(first.Cells), func(cell string) bool { return !onlyMarks.MatchString(cell) }); 2*len(lost) > len(first.Cells) {
			return lostError(tally{rows: 1, firstLine: first.Line}, "first row")
		}
		break
	}
	return nil
}

package card

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// byteOrderMark is what Excel needs at the beginning of a file to take it for UTF-8.
const byteOrderMark = "\ufeff"

// CSVHeader writes what a file of friends for spreadsheets begins with: the names of the columns, followed by any extra ones.
func CSVHeader(w io.Writer, extra ...string) error {
	if _, err := io.WriteString(w, byteOrderMark); err != nil {
		return err
	}
	return writeRow(w, append([]string{"wearer", "name", "organisation", "note", "handles"}, extra...))
}

// CSVFriend writes what a friend shows, of a card that Clean returned, as a row of that file; nil is a friend who shows
// nothing. All handles stand in one cell, each on a line of its own. Extra cells follow.
func CSVFriend(w io.Writer, s *cardv1.Shown, wearer string, extra ...string) error {
	handles := make([]string, len(s.GetHandles()))
	for i, h := range s.GetHandles() {
		handles[i] = line(h)
	}
	return writeRow(w, append([]string{wearer, s.GetName(), s.GetOrganisation(), s.GetNote(), strings.Join(handles, "\n")}, extra...))
}

func writeRow(w io.Writer, cells []string) error {
	for i, cell := range cells {
		cells[i] = inert(cell)
	}
	rows := csv.NewWriter(w)
	if err := rows.Write(cells); err != nil {
		return err
	}
	rows.Flush()
	return rows.Error()
}

// formulaStart matches a character that starts a formula, or its full-width form, wherever a spreadsheet may start a cell. One that
// expects semicolons or tabs ignores the quotes around a comma-separated field, so it also starts cells after those and after line
// breaks. It may then drop leading spaces and quotes.
var formulaStart = regexp.MustCompile(`(^[\s\pZ]*|[;\t\r\n][\s\pZ"]*)([=+\-@＝＋－＠])`)

// inert inserts an apostrophe wherever a spreadsheet could read a formula.
func inert(cell string) string { return formulaStart.ReplaceAllString(cell, "$1'$2") }

package table

import (
	"encoding/csv"
	"io"
	"regexp"
	"strings"

	"pinfold/internal/input/text"
)

// Writer writes comma-separated rows in which a spreadsheet finds no formula, whichever separator it assumes. It puts an apostrophe
// before anything that could start one. Parse removes those apostrophes again.
type Writer struct{ csv *csv.Writer }

// NewWriter returns a Writer that writes no byte order mark: for standard output, or to continue a file.
func NewWriter(w io.Writer) *Writer { return &Writer{csv.NewWriter(w)} }

// NewFile starts a file for spreadsheets: it writes the byte order mark that Excel needs, and the header.
func NewFile(w io.Writer, header ...string) (*Writer, error) {
	if _, err := io.WriteString(w, text.BOM); err != nil {
		return nil, err
	}
	rows := NewWriter(w)
	return rows, rows.Write(header...)
}

// Write writes one row. Call Flush after the last.
func (w *Writer) Write(cells ...string) error {
	guarded := make([]string, len(cells))
	for i, cell := range cells {
		guarded[i] = guard(cell)
	}
	return w.csv.Write(guarded)
}

// Flush writes the buffered rows, and returns the first error of any write.
func (w *Writer) Flush() error {
	w.csv.Flush()
	return w.csv.Error()
}

const (
	// cellStart matches wherever a spreadsheet may start a cell. One that expects semicolons or tabs ignores the quotes around a
	// comma-separated field, so it also starts cells after those and after line breaks. It may then drop leading spaces and quotes.
	cellStart = `(^[\s\pZ]*|[;\t\r\n][\s\pZ"]*)`
	// formulaSigns start a formula.
	formulaSigns = "=+@＝＋－＠-"
	// formula includes apostrophes that are already there, so that unguard can restore every value.
	formula = `('*[` + formulaSigns + `])`
)

var (
	unguarded = regexp.MustCompile(cellStart + formula)
	guarded   = regexp.MustCompile(cellStart + `'` + formula)
)

func guard(cell string) string {
	if !strings.ContainsAny(cell, formulaSigns) {
		return cell
	}
	return unguarded.ReplaceAllString(cell, "$1'$2")
}

func unguard(cell string) string {
	if !strings.Contains(cell, "'") {
		return cell
	}
	return guarded.ReplaceAllString(cell, "$1$2")
}

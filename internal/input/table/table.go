// Package table reads tables from CSV, TSV and xlsx files, and writes CSV that is safe to open in a spreadsheet. Read a [Table] with [Open]
// or [Parse], and write CSV with a [Writer]. The package never creates temporary files.
package table

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"iter"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

// The limits of a table. Options can change the first two.
const (
	MaxBytes   = 256 << 20 // size of the file
	MaxRows    = 1 << 20   // rows that are not empty
	MaxColumns = 1024
)

const (
	// maxRowBytes limits the text of one row. In a workbook it also limits the XML of a row or a shared string.
	maxRowBytes = 1 << 20
	// maxHeaderBytes limits the text of a row that may be the header. Callers do far more work for a header than for another row.
	maxHeaderBytes = 128 << 10
)

// sampleRows is how many rows, not counting empty ones, are searched for the header.
const sampleRows = 50

// The first bytes of xlsx, and of xls and encrypted workbooks.
const (
	zipMark       = "PK\x03\x04"
	oldOfficeMark = "\xd0\xcf\x11\xe0"
)

var (
	errFormat  = text.Because("format", errors.New("this file format is not supported: save the table as CSV or xlsx"))
	errColumns = text.Because("too_large", fmt.Errorf("more than %d columns: delete the columns that are not needed", MaxColumns))
	errRow     = text.Because("too_large", fmt.Errorf("a row is larger than %d MiB: delete its long texts", maxRowBytes>>20))
)

// Row is one row of a table.
type Row struct {
	Line  int      // the line on which the row starts, or its row number in a workbook, counted from 1
	Cells []string // the values, without empty cells at the end
	// Hidden is true if the workbook does not show the row, for example because of a filter.
	Hidden bool
	// AfterHeader is true if a repetition of the header comes directly before the row.
	AfterHeader bool
}

// Cell returns the value in column i without surrounding spaces. It returns "" if the row has no such column or i is negative.
func (r Row) Cell(i int) string {
	if i < 0 || i >= len(r.Cells) {
		return ""
	}
	return trim(r.Cells[i])
}

// size returns the length that the cells would have as a line of CSV without quotes.
func size(cells []string) int {
	n := len(cells)
	for _, cell := range cells {
		n += len(cell)
	}
	return n
}

func trim(s string) string {
	if printable := func(b byte) bool { return b > ' ' && b <= '~' }; s == "" || printable(s[0]) && printable(s[len(s)-1]) {
		return s
	}
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
}

// cellError matches what a spreadsheet writes for a failed formula or a column that is too narrow.
var cellError = regexp.MustCompile(`^#(N/A|[A-Z/0]+[!?]|#+[,;\t])`)

func isComment(s string) bool { return strings.HasPrefix(s, "#") && !cellError.MatchString(s) }

// Options says how to find the table in a file.
type Options struct {
	// Header rates a row as the header, for example by counting the column names that it knows. It returns 0 for any other row.
	// The highest rating among the first 50 rows decides the header, the separator and the sheet. The earliest row wins a tie.
	// If Header is nil or rates no row, the table has no header.
	Header func(Row) int
	// Sheet names the sheet of a workbook. The default is the visible sheet with the best header, or else the first one with data.
	Sheet string
	// PreferredSheet applies if Sheet is empty and the workbook has a sheet with this name.
	PreferredSheet string
	// RateSheet rates a sheet by its name. Among the sheets that have a header, it counts before the header's rating. It may be nil.
	RateSheet func(name string) int
	// Comments skips the rows that start with #.
	Comments bool
	// MaxBytes and MaxRows replace the default limits, unless they are 0. MaxBytes also sets how far a workbook may expand.
	MaxBytes, MaxRows int
	// Stop, if not nil, is called often while the table is read. Once it returns an error, so does the reading. Use a context's Err method.
	Stop func() error
}

// Table is an open table. It needs no closing.
type Table struct {
	Header Row    // its Line is 0 if no header was found
	Above  []Row  // the rows above the header, usually a title
	Sheet  string // the name of the chosen sheet, or "" for a text file
	// Others are the other visible sheets of a workbook, unless the options named one.
	Others []*Table
	// Sheets has the names of all visible sheets of a workbook.
	Sheets []string

	source  source
	maxRows int
}

// A source is one way to read a file: with one separator, or from one sheet. Each call starts at the first row.
type source struct {
	sheet    string
	sheets   []string // the workbook's visible sheets
	comments bool
	stop     func() error
	tooLong  bool // the sheet is known to exceed the row limit
	rows     func(yield func(Row) bool) error
}

// Open opens the table in a file. Its errors name the file. The errors of Rows do not.
func Open(path string, opts Options) (*Table, error) {
	maxBytes, maxRows := int64(cmp.Or(opts.MaxBytes, MaxBytes)), cmp.Or(opts.MaxRows, MaxRows)
	switch info, err := os.Stat(path); {
	case err != nil: // reading reports it
	case info.Mode()&os.ModeDevice != 0 && path != os.DevNull: // it may never end
		return nil, fmt.Errorf("%s is a device: give a file or a pipe", path)
	case info.Mode().IsRegular() && info.Size() <= maxBytes && fileExceeds(path, maxRows, opts.Comments):
		return nil, fmt.Errorf("%s: %w", path, tooManyRows(maxRows))
	}
	data, err := file.Read(path, maxBytes)
	if err != nil {
		return nil, err
	}
	t, err := Parse(data, opts)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return t, nil
}

// Parse opens the table in data. The content decides the format. An empty file gives a table without rows.
func Parse(data []byte, opts Options) (*Table, error) {
	var sources []source
	var err error
	opts.MaxBytes, opts.MaxRows = cmp.Or(opts.MaxBytes, MaxBytes), cmp.Or(opts.MaxRows, MaxRows)
	if opts.Stop == nil {
		opts.Stop = func() error { return nil }
	}
	maxRows := opts.MaxRows
	switch {
	case len(data) > opts.MaxBytes:
		err = text.Because("too_large", fmt.Errorf("the file is larger than %d MiB: split it", opts.MaxBytes>>20))
	case bytes.HasPrefix(data, []byte(zipMark)):
		sources, err = sheets(data, opts)
	case bytes.HasPrefix(data, []byte(oldOfficeMark)):
		err = text.Because("old_workbook", errors.New("this is an old .xls workbook or has a password: save it as CSV or xlsx, without a password"))
	case textExceeds(bytes.NewReader(data), maxRows, opts.Comments):
		err = tooManyRows(maxRows)
	default:
		sources, err = separated(data, opts.Comments)
	}
	if err != nil {
		return nil, cmp.Or(opts.Stop(), err)
	}
	for i := range sources {
		sources[i].stop = opts.Stop
	}
	var best *Table
	var bestRank []int
	var all []*Table
	for _, s := range sources {
		s.comments = opts.Comments
		t, rank := sample(s, opts)
		t.maxRows, all = maxRows, append(all, t)
		if slices.Compare(rank, bestRank) > 0 {
			best, bestRank = t, rank
		}
	}
	if err := opts.Stop(); err != nil {
		return nil, err
	}
	if best.source.tooLong {
		return nil, tooManyRows(maxRows)
	}
	best.Others = slices.DeleteFunc(all, func(t *Table) bool { return t.Sheet == best.Sheet })
	// A problem above the header would otherwise be reported as a missing header.
	if best.Header.Line == 0 {
		if err := unreadable(best.source, sources); err != nil {
			return nil, err
		}
	}
	return best, nil
}

// unreadable returns the error in the first rows of the best source. If the right separator gives too many columns, the best source is a
// wrong separator, which leaves the widest rows in one piece.
func unreadable(best source, all []source) error {
	rows, err := best.first()
	if err != nil || best.sheet != "" {
		return err
	}
	for _, s := range all {
		if before, err := s.first(); errors.Is(err, errColumns) && len(before) < len(rows) && len(rows[len(before)].Cells) == 1 {
			return err
		}
	}
	return nil
}

// Rows yields the rows below the header, without empty rows and repetitions of the header. It stops after an error, which names the line.
// A caller that must not act on half a file reads all rows first. Rows may be called again.
func (t *Table) Rows() iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		count, more, repeated := 0, true, false
		err := t.source.filled(func(row Row) bool {
			if row.Line <= t.Header.Line || slices.Equal(row.Cells, t.Header.Cells) {
				repeated = row.Line > t.Header.Line
				return true
			}
			row.AfterHeader, repeated = repeated, false
			if count++; count > t.maxRows {
				return false
			}
			more = yield(row, nil)
			return more
		})
		if count > t.maxRows {
			err = tooManyRows(t.maxRows)
		}
		if err != nil && more {
			yield(Row{}, err)
		}
	}
}

// filled yields the rows that are not empty.
func (s source) filled(yield func(Row) bool) error {
	err := s.rows(func(row Row) bool {
		if s.stop() != nil {
			return false
		}
		for len(row.Cells) > 0 && row.Cell(len(row.Cells)-1) == "" {
			row.Cells = row.Cells[:len(row.Cells)-1]
		}
		return len(row.Cells) == 0 || s.comments && isComment(row.Cell(0)) || yield(row)
	})
	return cmp.Or(s.stop(), err)
}

// first returns the rows in which the header may be.
func (s source) first() ([]Row, error) {
	var rows []Row
	err := s.filled(func(row Row) bool {
		rows = append(rows, row)
		return len(rows) < sampleRows
	})
	return rows, err
}

// sample looks for the header in a source, and ranks the source. Ranks are compared element by element.
func sample(s source, opts Options) (*Table, []int) {
	rows, err := s.first()
	t, rating := &Table{Sheet: s.sheet, Sheets: s.sheets, source: s}, 0
	for i := 0; opts.Header != nil && i < len(rows) && s.stop() == nil; i++ {
		if size(rows[i].Cells) > maxHeaderBytes {
			continue
		}
		if r := opts.Header(rows[i]); r > rating {
			t.Header, t.Above, rating = rows[i], rows[:i], r
		}
	}
	switch {
	case s.sheet != "" && rating > 0 && opts.RateSheet != nil:
		return t, []int{1, opts.RateSheet(s.sheet), rating}
	case s.sheet != "" && rating > 0:
		return t, []int{1, 0, rating}
	case s.sheet != "" && err != nil:
		return t, []int{0, 1}
	case s.sheet != "":
		return t, []int{0, min(len(rows), 1)}
	case len(t.Header.Cells) == 1:
		return t, []int{rating, 0} // in a list with one column, "Silva, Maria" is one value
	}
	split := 0
	for _, row := range rows {
		if len(row.Cells) > 1 {
			split++
		}
	}
	return t, []int{rating, len(t.Header.Cells), split}
}

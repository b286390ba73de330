package attendees

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// place says which part of a sheet or file a row belongs to. Some exports put a table of products or totals below the attendees.
type place int

const (
	mainTable  place = iota
	title            // above a repetition of the main table's header
	otherTable       // including its title and header
	subheader        // a further header, directly below the first
)

type listRow struct {
	table.Row
	place place
}

// listRows yields the rows below the header, each with its place. Another table ends if the main table's header is repeated.
func listRows(t *table.Table) iter.Seq2[listRow, error] {
	return func(yield func(listRow, error) bool) {
		h, current, previous := newHeaderTest(t.Header), mainTable, t.Header.Line
		var held table.Row // a single value after an empty line, which the next row may show to be a title
		subheaders := 2    // how many may still follow
		for r, err := range t.Rows() {
			if err != nil {
				yield(listRow{}, err)
				return
			}
			if subheaders > 0 && t.Header.Line != 0 && isSubheader(t.Header, r) {
				if subheaders, previous = subheaders-1, r.Line; !yield(listRow{r, subheader}, nil) {
					return
				}
				continue
			}
			subheaders = 0
			apart := r.Line > previous+1
			isHeader := h.matches(r, apart || held.Line != 0)
			repeats := isHeader && slices.EqualFunc(r.Cells, t.Header.Cells, func(a, b string) bool { return headerKey(a) == headerKey(b) })
			heldPlace := current
			if previous = r.Line; r.AfterHeader || repeats {
				current, heldPlace = mainTable, title
			} else if isHeader {
				current, heldPlace = otherTable, otherTable
			}
			if held.Line != 0 && !yield(listRow{held, heldPlace}, nil) {
				return
			}
			if held = (table.Row{}); apart && len(r.Cells) == 1 && len(t.Header.Cells) > 1 && !isEmail(r.Cells[0]) {
				held = r
			} else if !repeats && !yield(listRow{r, current}, nil) {
				return
			}
		}
		if held.Line != 0 {
			yield(listRow{held, current}, nil)
		}
	}
}

// A headerTest recognises the header of another table. It has the main header's cells in lower case, and remembers what other cells mean.
type headerTest struct {
	main map[string]bool
	seen map[string]reading
}

func newHeaderTest(header table.Row) headerTest {
	h := headerTest{map[string]bool{}, map[string]reading{}}
	for i := range header.Cells {
		h.main[strings.ToLower(header.Cell(i))] = true
	}
	delete(h.main, "")
	return h
}

func (h headerTest) interpret(cell string) reading {
	r, ok := h.seen[cell]
	if !ok {
		r = interpret(cell)
		if m, known := lookUpHeader(cell); known && m.owner != doubtful { // "Guest" may stand for a name
			r.meaning, r.sure = m, true
		}
		if len(h.seen) < table.MaxColumns {
			h.seen[cell] = r
		}
	}
	return r
}

// matches reports whether a row is a header about people. A row that no empty line sets apart must repeat two of the main headers.
// Values such as "Email", "Ticket" and "Cancelled" are also headers, so without a header for names every cell must be one.
func (h headerTest) matches(r table.Row, apart bool) bool {
	if len(h.main) == 0 || slices.ContainsFunc(r.Cells, func(cell string) bool { return strings.Contains(cell, "@") }) {
		return false
	}
	var filled, repeated, headers int
	for i := range r.Cells {
		if h.main[strings.ToLower(r.Cell(i))] {
			repeated++
		}
	}
	if !apart && repeated < 2 {
		return false
	}
	var names, addresses bool
	for i := range r.Cells {
		cell := r.Cell(i)
		if cell == "" {
			continue
		}
		about := h.interpret(cell)
		if filled++; about.sure || h.main[strings.ToLower(cell)] {
			headers++
		}
		names = names || about.sure && slices.Contains(nameFields, about.field)
		addresses = addresses || about.sure && about.field == Email
	}
	return headers > 1 && (names && (repeated > 1 || 2*headers >= filled) || (addresses || repeated > 0) && headers == filled)
}

// tableNotices warns of the titles and other tables below the header, and of a table above it.
func tableNotices(t *table.Table, titles, otherRows tally) []notice.Notice {
	const advice = "If it has attendees, move them into the main table."
	notices := slices.Concat(
		titles.notices("sections", 0, "Titles above a repetition of the header", "The rows below them are invited too. Delete any section whose people are not coming."),
		otherRows.notices("other_table", 0, "Rows that are skipped, because they belong to a table with another header", advice))
	h := newHeaderTest(t.Header)
	if i := slices.IndexFunc(t.Above, func(r table.Row) bool { return h.matches(r, true) }); i >= 0 && i < len(t.Above)-1 {
		above := tally{rows: len(t.Above) - i, firstLine: t.Above[i].Line}
		notices = append(notices, above.notices("other_table", 0,
			fmt.Sprintf("Rows that are not read, because they belong to a table above the header on line %d", t.Header.Line), advice)...)
	}
	return notices
}

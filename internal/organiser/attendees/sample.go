package attendees

import (
	"slices"
	"strings"

	"pinfold/internal/input/table"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The limits of a Sample.
const (
	firstSampled = 6 // rows from the start
	laterSampled = 3 // skipped rows after those
	// maxSampleBytes is the size after which no further row is added.
	maxSampleBytes = 128 << 10
)

// Masked replaces a value that may be a ticket's secret.
const Masked = "•••"

// Sample is the beginning of a file, for an organiser to check how it is read.
type Sample struct {
	Headers []string // one for each column; all are empty if no header was recognised
	Rows    []table.Row
	Sheet   string
	Sheets  []string
	// Statuses has the distinct values of the status columns, by number.
	Statuses map[int][]ColumnValue
}

// SampleOf returns the sample of a file that Parse refuses with these options, or nil if the file is not a table.
func SampleOf(data []byte, opts Options) *Sample {
	t, err := table.Parse(data, opts.table())
	if err != nil {
		return nil
	}
	s := &Sample{}
	s.fill(t, firstRows(t), layout{}, &List{})
	return s
}

// fill takes the first rows and, from the other surveyed rows, a few skipped ones and those that the questions are about.
func (s *Sample) fill(t *table.Table, surveyed [][]string, l layout, list *List) {
	s.Headers, s.Sheet, s.Sheets = paddedHeader(t, surveyed), t.Sheet, t.Sheets
	wanted, asked, read := map[int]bool{}, map[int]bool{}, map[int]bool{}
	for _, n := range list.Notices {
		if len(n.Answers) > 0 {
			wanted[n.Line], asked[n.Column] = true, true
		}
	}
	secret := make([]bool, len(s.Headers))
	for i, header := range s.Headers {
		secret[i] = !l.uses(i+1, statusFields...) && isSecretColumn(t, header, surveyed, i, asked[i+1] && header != "")
		s.Headers[i] = abbreviate(header)
	}
	for _, c := range l.columns() {
		read[c.Number] = true
	}
	seen, later, size := 0, 0, 0
	for r, err := range listRows(t) {
		if seen++; err != nil || seen > surveyRows || size > maxSampleBytes || r.place == otherTable {
			break
		}
		_, skipped := slices.BinarySearchFunc(list.Skipped, r.Line, func(s Skipped, line int) int { return s.Line - line })
		switch {
		case t.Sheet == "" && t.Header.Line != 0 && len(r.Cells) > len(t.Header.Cells): // a secret may have moved into another column
			continue
		case len(s.Rows) < firstSampled, wanted[r.Line]:
		case skipped && later < laterSampled:
			later++
		default:
			continue
		}
		cells, stored := make([]string, min(len(r.Cells), len(secret))), row{l, r.Cells}.storedText()
		for i := range cells {
			cell := withoutLinks(clean(r.Cells[i]))
			if cell != "" && (!read[i+1] || !strings.Contains(stored, cell)) && (secret[i] || looksSecret(cell)) {
				cell = Masked
			}
			cells[i] = abbreviate(cell)
			size += len(cells[i])
		}
		s.Rows = append(s.Rows, table.Row{Line: r.Line, Cells: cells})
	}
}

// isSecretColumn is hasSecrets for the column with index i, except that it allows upper-case words. If no header was recognised, one of
// the first rows may still be one.
func isSecretColumn(t *table.Table, header string, rows [][]string, i int, asked bool) bool {
	secret := func(label string, values []string) bool {
		return hasSecrets(label, nil) || hasSecrets(label, values) && !areWords(values, asked)
	}
	values := make([]string, len(rows))
	for j, cells := range rows {
		values[j] = table.Row{Cells: cells}.Cell(i)
	}
	if t.Header.Line == 0 {
		const mostTitles = 3
		for j := range min(len(rows), mostTitles+1) {
			// The header is the first row that is as wide as the next.
			if j+1 < len(rows) && len(rows[j]) >= len(rows[j+1]) && len(rows[j]) > 1 && secret(values[j], values[j+1:]) || hasSecrets(values[j], nil) {
				return true
			}
		}
	}
	return secret(header, values)
}

// storedText returns the row's details as one text. An import stores and shows them, so they are no secret.
func (r row) storedText() string {
	who := r.person()
	order, _ := reference(r.value(Ticket)) // reading the row has reported a rounded number
	id, _ := reference(r.id())
	return strings.Join([]string{withoutLinks(who.name), who.email, withoutLinks(r.value(Organisation)), r.ticketLabel(order, id)}, "\n")
}

// Proto returns the gateway's form of the sample, or nil if there is none.
func (s *Sample) Proto() *gatewayv1.FileSample {
	if s == nil {
		return nil
	}
	b := gatewayv1.FileSample_builder{Headers: s.Headers, Sheet: s.Sheet, Sheets: s.Sheets}
	for _, r := range s.Rows {
		b.Rows = append(b.Rows, gatewayv1.SampleRow_builder{Line: uint32(r.Line), Cells: r.Cells}.Build())
	}
	return b.Build()
}

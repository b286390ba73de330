package table

import (
	"errors"
	"regexp"
	"strings"

	"pinfold/internal/input/text"
)

// separatorLine matches the first line with which a file tells Excel its separator.
var separatorLine = regexp.MustCompile(`^"?(?i:sep)=([,;\t|])"?[,;\t ]*(\n|$)`)

// markup matches the start of the HTML and XML that some systems export under the name .xls.
var markup = regexp.MustCompile(`^\s*<(?i:\?xml|!doctype|html|table)`)

// separated returns a source for each separator that a text file may use. Commas come last because values often contain them.
func separated(data []byte, comments bool) ([]source, error) {
	s, err := text.Decode(data)
	if errors.Is(err, text.ErrBinary) || markup.MatchString(s) {
		return nil, errFormat
	} else if err != nil {
		return nil, err
	}
	separators, line := "\t;,", 1
	if m := separatorLine.FindStringSubmatch(s); m != nil {
		s, separators, line = s[len(m[0]):], m[1], 2
	}
	var sources []source
	for _, separator := range []byte(separators) {
		sources = append(sources, source{rows: splitter{s, separator, line, comments}.rows})
	}
	return sources, nil
}

// splitter splits text into rows and cells. encoding/csv does not fit: it either refuses the quotes in `="007"` and `5" nails`, or
// lets an unclosed quote swallow the following rows without an error.
type splitter struct {
	rest      string
	separator byte
	line      int
	comments  bool
}

func (p splitter) rows(yield func(Row) bool) error {
	for width := 0; p.rest != ""; p.line++ {
		if p.rest[0] == '\n' || p.comments && isComment(p.rest) { // a comment may have unbalanced quotes
			_, p.rest, _ = strings.Cut(p.rest, "\n")
			continue
		}
		line := p.line
		cells, err := p.row(width)
		if size(cells) > maxRowBytes {
			err = errRow
		}
		if err != nil {
			return text.AtLine(p.line, err)
		}
		if width = len(cells); !yield(Row{Line: line, Cells: cells}) {
			break
		}
	}
	return nil
}

// row consumes one row, which is expected to have about width cells.
func (p *splitter) row(width int) ([]string, error) {
	cells := make([]string, 0, width)
	for more := true; more; {
		cell, err := p.cell()
		switch {
		case err != nil:
			return nil, err
		case len(cells) < MaxColumns:
			cells = append(cells, unguard(unwrap(cell)))
		case cell != "":
			return nil, errColumns
		}
		more = p.rest != "" && p.rest[0] == p.separator
		p.rest = p.rest[min(1, len(p.rest)):]
	}
	return cells, nil
}

// cell consumes one cell, up to the separator or line break after it.
func (p *splitter) cell() (string, error) {
	end := 0
	for end < len(p.rest) && p.rest[end] != p.separator && p.rest[end] != '\n' {
		end++
	}
	plain := p.rest[:end]
	if start := strings.TrimPrefix(strings.TrimLeft(plain, " "), "="); strings.HasPrefix(start, `"`) {
		inside := p.rest[end-len(start)+1:]
		length := closingQuote(inside)
		if length >= 0 {
			if after := strings.TrimLeft(inside[length+1:], " "); after == "" || after[0] == p.separator || after[0] == '\n' {
				p.rest = after
				p.line += strings.Count(inside[:length], "\n")
				return strings.ReplaceAll(inside[:length], `""`, `"`), nil
			}
		}
		// Quotes that close before the separator are part of the value, as in `"Bob" Smith`.
		if length < 0 || length >= len(start)-1 {
			return "", text.Because("quote", errors.New(`a quoted value does not end properly: add the closing quote, and write "" for a quote inside it`))
		}
	}
	p.rest = p.rest[end:]
	return plain, nil
}

// closingQuote returns the index of the first quote that is not doubled, or -1.
func closingQuote(s string) int {
	for i := 0; i < len(s); i++ {
		if s[i] != '"' {
			continue
		}
		if !strings.HasPrefix(s[i+1:], `"`) {
			return i
		}
		i++
	}
	return -1
}

// unwrap returns the value of a cell such as ="007", with which exports stop Excel from reading text as a number.
func unwrap(cell string) string {
	if inside, ok := strings.CutPrefix(cell, `="`); ok && inside != "" && closingQuote(inside) == len(inside)-1 {
		return strings.ReplaceAll(inside[:len(inside)-1], `""`, `"`)
	}
	return cell
}

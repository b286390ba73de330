package table

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"strings"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

// Lines is for measurements, which have one row per line and may be too many to hold in memory. It returns the text of a file that may be
// compressed with gzip, as text.NewReader does. Split splits its lines. A workbook gives its first sheet with data, separated by tabs.
func Lines(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	head, err := in.Peek(4)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		unzipped, err := gzip.NewReader(in)
		if err != nil {
			return nil, err
		}
		return text.NewReader(unzipped)
	case string(head) == zipMark || string(head) == oldOfficeMark:
		return workbookLines(in)
	}
	return text.NewReader(in)
}

func workbookLines(r io.Reader) (io.Reader, error) {
	data, err := io.ReadAll(file.Limit(r, "workbook", MaxBytes))
	if err != nil {
		return nil, err
	}
	t, err := Parse(data, Options{})
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	line, oneLine := 1, strings.NewReplacer("\n", " ", "\t", " ")
	for row, err := range t.Rows() {
		if err != nil {
			return nil, err
		}
		for ; line < row.Line; line++ {
			out.WriteByte('\n')
		}
		for i, cell := range row.Cells {
			row.Cells[i] = oneLine.Replace(cell)
		}
		if out.WriteString(strings.Join(row.Cells, "\t")); out.Len() > MaxBytes {
			return nil, tooLarge("values", MaxBytes>>20, " MiB of")
		}
	}
	return &out, nil
}

// Split returns the trimmed cells of a line, and its separator. A line without values gives no cells,
// and so do comments, which start with #, and a sep= line.
func Split(line string) (cells []string, separator byte, err error) {
	line = strings.TrimPrefix(strings.TrimSuffix(line, "\n"), text.BOM)
	if content := trim(line); isComment(content) || len(content) < 16 && strings.Contains(content, "=") && separatorLine.MatchString(line) {
		return nil, 0, nil
	}
	p := splitter{rest: line, separator: separatorOf(strings.TrimSpace(line))}
	if cells, err = p.row(strings.Count(line, string(rune(p.separator))) + 1); err != nil {
		return nil, 0, err
	}
	empty := true
	for i := range cells {
		cells[i] = trim(cells[i])
		empty = empty && cells[i] == ""
	}
	if empty {
		return nil, 0, nil
	}
	return cells, p.separator, nil
}

// separatorOf returns the first tab, semicolon or comma in a line. A single comma before one of the others is a decimal mark.
func separatorOf(line string) byte {
	commas := 0
	for i := 0; i < len(line) && commas < 2; i++ {
		switch c := line[i]; {
		case c == ',':
			commas++
		case (c == ';' || c == '\t') && (commas == 0 || line[i-1] != ','):
			return c
		}
	}
	if commas == 0 {
		return '\t'
	}
	return ','
}

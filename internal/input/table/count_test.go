package table_test

import (
	"encoding/csv"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/input/table"
)

// TestRowLimit checks that opening a table refuses it, before any row is read.
func TestRowLimit(t *testing.T) {
	const limit = 100
	for name, tt := range map[string]struct {
		row      string
		workbook bool
	}{
		"plain":              {row: "Ana,1\r\n"},
		"line breaks":        {row: "\"A \"\"B\"\"\nC\nD\";\"1\n2\"\n"},
		"stray quote":        {row: "5\" disk,1\r"},
		"rows without value": {row: "Ana,1\n\n , ,\n\"\",\"\"\n# it's a \"comment\n"},
		"workbook":           {row: `<row><c t="s"><v>0</v></c></row>`, workbook: true},
		"prefixed workbook":  {row: `<x:row><x:c t="inlineStr"><x:is><x:t>Ana </x:t></x:is></x:c></x:row>`, workbook: true},
		"formulas and styles": {
			row: `<row><c><v>1</v></c></row><row><c s="1"/><c t="str"><f>A1</f><v></v></c></row><row r="0"/>`, workbook: true,
		},
	} {
		for _, rows := range []int{limit, limit + 1} {
			data := []byte(strings.Repeat(tt.row, 1+rows)) // the first is the header
			if tt.workbook {
				data = handmade(t, string(data), "<si><t>Ana</t></si>")
			}
			path := filepath.Join(t.TempDir(), "list")
			must(t, os.WriteFile(path, data, 0o600))
			opts := table.Options{MaxRows: limit, Comments: true}
			_, openErr := table.Open(path, opts)
			_, parseErr := table.Parse(data, opts)
			for _, err := range []error{openErr, parseErr} {
				if rows == limit && err != nil || rows > limit && !errors.Is(err, table.ErrTooManyRows) {
					t.Errorf("%s, %d rows: got %v", name, rows, err)
				}
			}
		}
	}
}

// FuzzRowLimit checks that no value makes a table at its limit look too long.
func FuzzRowLimit(f *testing.F) {
	for _, seed := range []string{"a", "a\nb", `","` + "\n\n", `5" disk`, "a;\"b\nc"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if strings.Contains(value, "\x00") {
			return // it could look like UTF-16
		}
		var out strings.Builder
		must(t, csv.NewWriter(&out).WriteAll([][]string{{"name", "ticket"}, {value, value}, {"x", value}}))
		if _, err := table.Parse([]byte(out.String()), table.Options{Header: known, MaxRows: 2}); errors.Is(err, table.ErrTooManyRows) {
			t.Errorf("%q: %v", out.String(), err)
		}
	})
}

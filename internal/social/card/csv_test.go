package card_test

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"pinfold/internal/social/card"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// csvRow exports the text as the friend's note and as an extra cell, and returns the line and its cells.
func csvRow(t *testing.T, text string) (line string, cells []string) {
	t.Helper()
	var b bytes.Buffer
	if err := card.CSVFriend(&b, cardv1.Shown_builder{Note: text}.Build(), "id", text); err != nil {
		t.Fatal(err)
	}
	line = b.String()
	rows, err := csv.NewReader(&b).ReadAll()
	if err != nil || len(rows) != 1 {
		t.Fatalf("got %q, %v, want one row", rows, err)
	}
	return line, rows[0]
}

func TestCSVEscapesFormulas(t *testing.T) {
	for text, want := range map[string]string{
		"x;=1+1;":                          "x;'=1+1;",
		"x\t@SUM(1)":                       "x\t'@SUM(1)",
		`x; "=1+1"`:                        `x; "'=1+1"`,
		"x;＝1;-2":                          "x;'＝1;'-2",
		"+81 3 1234 5678\n+1 202-555-0143": "'+81 3 1234 5678\n'+1 202-555-0143",
		"Phone: +81 3-1234; a@example.org": "Phone: +81 3-1234; a@example.org",
	} {
		if _, cells := csvRow(t, text); !slices.Equal(cells, []string{"id", "", "", want, "", want}) {
			t.Errorf("%q: got %q, want %q as the note and the last cell", text, cells, want)
		}
	}
}

// FuzzCSVFormulas reads a row as comma-separated, and as a spreadsheet that expects another separator and so ignores the quotes.
func FuzzCSVFormulas(f *testing.F) {
	for _, text := range []string{"x;=1+1;", "=1", " =1", "a\n\"\"+1", "a\r-1", ";;@a\t\t=b", "a;\u00a0\u3000=1", "a,=1", ";"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		line, cells := csvRow(t, text)
		if !strings.Contains(text, "\r\n") && strings.ReplaceAll(cells[3], "'", "") != strings.ReplaceAll(text, "'", "") {
			t.Errorf("%q became %q", text, cells[3])
		}
		for _, separators := range []string{";\r\n", "\t\r\n"} {
			for cell := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
				cells = append(cells, strings.TrimLeftFunc(cell, func(r rune) bool { return r == '"' || unicode.Is(unicode.Zs, r) }))
			}
		}
		for _, cell := range cells {
			if first, _ := utf8.DecodeRuneInString(cell); strings.ContainsRune("=+-@＝＋－＠", first) {
				t.Errorf("the line %q has the formula %q", line, cell)
			}
		}
	})
}

package table_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func zipped(t testing.TB, parts map[string]string) []byte {
	t.Helper()
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for name, content := range parts {
		w, err := archive.Create(name)
		must(t, err)
		_, err = io.WriteString(w, content)
		must(t, err)
	}
	must(t, archive.Close())
	return out.Bytes()
}

// handmade returns a workbook with the given XML for its rows and shared strings.
func handmade(t testing.TB, rows, shared string) []byte {
	t.Helper()
	const main, links = "http://schemas.openxmlformats.org/spreadsheetml/2006/main", "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	return zipped(t, map[string]string{
		"_rels/.rels": `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="w" Type="` + links + `/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/workbook.xml": `<workbook xmlns="` + main + `" xmlns:r="` + links + `"><sheets><sheet name="A" sheetId="1" r:id="a"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels": `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">` +
			`<Relationship Id="a" Type="` + links + `/worksheet" Target="/xl/a.xml"/></Relationships>`,
		"xl/a.xml":             `<worksheet><dimension ref="A1:XFD1048576"/><sheetData>` + rows + `</sheetData></worksheet>`,
		"xl/sharedStrings.xml": `<sst uniqueCount="2000000000">` + shared + `</sst>`,
	})
}

func TestWorkbookSheetsAndValues(t *testing.T) {
	f := excelize.NewFile()
	defer f.Close()
	for _, name := range []string{"Hidden", "Guests"} {
		_, err := f.NewSheet(name)
		must(t, err)
		must(t, f.SetSheetRow(name, "A3", &[]any{"name", "ticket"}))
	}
	must(t, f.SetSheetVisible("Hidden", false))
	must(t, f.SetSheetRow("Sheet1", "A1", &[]any{"name", "total"}))
	must(t, f.SetSheetRow("Guests", "A1", &[]any{"Our guests"}))
	must(t, f.SetSheetRow("Guests", "A5", &[]any{
		"José", int64(12345678901234567), 7, time.Date(2026, 12, 25, 0, 0, 0, 0, time.UTC), time.Date(2026, 1, 2, 9, 30, 0, 0, time.UTC), nil, true, 1234.5,
	}))
	for cell, code := range map[string]string{"B5": "0.00E+00", "C5": "000", "H5": `[Red]#,##0.00 "days"`} {
		style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
		must(t, err)
		must(t, f.SetCellStyle("Guests", cell, cell, style))
	}
	data, err := f.WriteToBuffer()
	must(t, err)
	for sheet, want := range map[string]string{
		"":       "3:name|ticket 5:José|12345678901234567|007|2026-12-25|2026-01-02 09:30:00||TRUE|1234.5",
		"sheet1": "1:name|total",
	} {
		if got, err := read(data.Bytes(), sheet); got != want {
			t.Errorf("sheet %q: got %q, %v, want %q", sheet, got, err, want)
		}
	}
	if _, err := read(data.Bytes(), "Staff"); err == nil || !strings.Contains(err.Error(), `"Guests"`) {
		t.Errorf("got %v, want a list of the sheets", err)
	}
}

func TestWorkbookCellForms(t *testing.T) {
	data := handmade(t, `<row><c t="s"><v>0</v></c><c t="inlineStr"><is><r><t>a_x000D_</t></r><r><t>b</t></r></is></c>`+
		`<c><f>1+1</f><v>1.2345678901E+10</v></c><c><v>0.30000000000000004</v></c><c r="XFD1" s="1"/></row>`+
		`<row r="1048576"><c r="B1048576"><v>1</v></c></row>`,
		`<si><t>山田</t><rPh><t>ヤマダ</t></rPh></si>`)
	want := "0: 1:山田|a\nb|12345678901|0.3 1048576:|1"
	if got, err := read(data, ""); got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

func TestWorkbookPartsAnywhere(t *testing.T) {
	const kinds = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	link := func(kind, target string) string {
		return fmt.Sprintf(`<Relationship Id="%s" Type="%s/%s" Target="%s"/>`, kind, kinds, kind, target)
	}
	for _, dir := range []string{"", "Book/Parts/"} {
		const main = `xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"`
		data := zipped(t, map[string]string{
			"_rels/.rels":    "<Relationships>" + link("officeDocument", "/"+dir+"Main.xml") + "</Relationships>",
			dir + "Main.xml": `<workbook ` + main + ` xmlns:r="` + kinds + `"><sheets><sheet name="A" sheetId="1" r:id="worksheet"/></sheets></workbook>`,
			dir + "_rels/Main.xml.rels": "<Relationships>" + link("worksheet", "a.xml") + link("sharedStrings", "text/b.xml") +
				link("styles", "/c.xml") + "</Relationships>",
			dir + "a.xml":      `<worksheet><sheetData><row><c t="s"><v>0</v></c><c s="0"><v>46381</v></c></row></sheetData></worksheet>`,
			dir + "text/b.xml": "<sst><si><t>Ana</t></si></sst>",
			"c.xml":            `<styleSheet ` + main + `><cellXfs><xf numFmtId="14"/></cellXfs></styleSheet>`,
		})
		if got, err := read(data, ""); got != "0: 1:Ana|2026-12-25" {
			t.Errorf("in %q: got %q, %v", dir, got, err)
		}
	}
	document := zipped(t, map[string]string{
		"_rels/.rels": "<Relationships>" + link("officeDocument", "word/document.xml") + "</Relationships>", "word/document.xml": "<document/>",
	})
	if _, err := read(document, ""); err == nil || !strings.Contains(err.Error(), "format is not supported") {
		t.Errorf("a text document: got %v", err)
	}
}

func TestRefusedWorkbooks(t *testing.T) {
	const row = `<row><c><v>1</v></c></row>`
	for _, tt := range []struct{ rows, shared, want string }{
		{strings.Repeat(row, 200_000), "", "expands to more than 100 times"},
		{row, strings.Repeat("<si/>", 1<<20), "expands to more than 100 times"},
		{row, "<si><t>" + strings.Repeat("x", 2<<20) + "</t></si>", "larger than 1 MiB"},
		{"<row>" + strings.Repeat(`<c t="s"><v>0</v></c>`, 20) + "</row>", "<si><t>" + strings.Repeat("x", 1<<16) + "</t></si>", "larger than 1 MiB"},
		{`<row r="7"><c r="XFD7"><v>1</v></c></row>`, "", "line 7: more than 1024 columns"},
		{`<row r="2000000000"/>`, "", "corrupt"},
		{row + `<row><c><v>a & b</v></c></row>` + row, "", "line 2: the workbook is corrupt"},
		{`<row><c t="s"><v>5</v></c></row>`, "", "no shared string"},
	} {
		if got, err := read(handmade(t, tt.rows, tt.shared), ""); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%.40q: got %.40q, %v, want %q", tt.rows, got, err, tt.want)
		}
	}
	many := map[string]string{}
	for i := range 10_001 {
		many[fmt.Sprint(i, "/")] = ""
	}
	if _, err := read(zipped(t, many), ""); err == nil || !strings.Contains(err.Error(), "more than 10000 parts") {
		t.Errorf("got %v", err)
	}
}

func FuzzSheet(f *testing.F) {
	f.Add(`<row r="2"><c r="B2" t="s"><v>0</v></c><c s="0"><v>1e3</v></c></row>`, `<si><r><t>a_x000A_</t></r></si>`)
	f.Fuzz(func(t *testing.T, rows, shared string) { _, _ = read(handmade(t, rows, shared), "") })
}

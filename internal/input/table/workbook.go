package table

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/klauspost/compress/flate"
	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html/charset"

	"pinfold/internal/input/text"
)

// The limits of a workbook, besides those of its budget.
const (
	maxParts      = 10_000
	maxSheets     = 64
	maxStrings    = 8 << 20
	maxIndexBytes = 4 << 20 // each of the parts that list the sheets and styles, uncompressed
)

// The usual names of the parts. A workbook's relationships may give others.
const (
	workbookPart = "xl/workbook.xml"
	stringsPart  = "xl/sharedstrings.xml"
	stylesPart   = "xl/styles.xml"
)

// workbook is what the sheets of an xlsx file share.
//
// excelize does not read the file. Its styles take up to 70 times the size of their XML. Its row iterator unpacks whole sheets into memory
// or temporary files, ends without an error at malformed XML, and either rounds long numbers or leaves dates as serial numbers.
type workbook struct {
	budget
	parts    map[string]*zip.File
	strings  sharedStrings
	formats  []numberFormat // by style
	date1904 bool
}

// sheets returns a source for the named sheet, or else for the preferred sheet if it exists, or else for each visible sheet.
func sheets(data []byte, opts Options) ([]source, error) {
	name, preferred, maxRows := opts.Sheet, opts.PreferredSheet, opts.MaxRows
	// Each part has one such record. Counting them first keeps archive/zip from allocating millions of entries.
	if bytes.Count(data, []byte("PK\x01\x02")) > maxParts {
		return nil, tooLarge("parts", maxParts, "")
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, corrupt(err)
	}
	archive.RegisterDecompressor(zip.Deflate, flate.NewReader) // faster than the standard library's
	w := &workbook{parts: map[string]*zip.File{}, budget: budget{size: uint64(len(data)), maxBytes: uint64(opts.MaxBytes), stop: opts.Stop}}
	for _, part := range archive.File {
		w.parts[strings.ToLower(strings.ReplaceAll(part.Name, `\`, "/"))] = part
	}
	found, err := w.locate()
	if err != nil {
		return nil, err
	}
	listed, err := w.index(found)
	if err != nil {
		return nil, err
	}
	if len(listed) > maxSheets {
		return nil, tooLarge("sheets", maxSheets, "")
	}
	for _, sheet := range listed {
		if name == "" && strings.EqualFold(preferred, sheet.Name) && found.sheets[sheet.ID] != nil {
			name = preferred
		}
	}
	var sources []source
	var names, shown []string
	var chosen []*zip.File
	for _, sheet := range listed {
		names = append(names, sheet.Name)
		visible := sheet.State == "" || sheet.State == "visible"
		if visible && found.sheets[sheet.ID] != nil {
			shown = append(shown, sheet.Name)
		}
		if part := found.sheets[sheet.ID]; part != nil && (name == "" && visible || strings.EqualFold(name, sheet.Name)) {
			chosen = append(chosen, part)
			sources = append(sources, source{sheet: sheet.Name, rows: (&sheetReader{workbook: w, part: part}).rows})
		}
	}
	switch {
	case len(sources) == 0 && name != "":
		return nil, text.Because("sheet", fmt.Errorf("the workbook has no sheet %q: choose one of %q", name, names))
	case len(sources) == 0 || slices.Contains(names, ""):
		return nil, corrupt(errors.New("no visible sheet with a name"))
	}
	for i := range sources {
		sources[i].sheets = shown
	}
	if err := w.sheetsFit(chosen...); err != nil {
		return nil, err
	}
	for i, part := range chosen {
		sources[i].tooLong = w.sheetExceeds(part, min(maxRows+1, excelize.TotalRows)) // one row is the header
		// Reading the shared strings is slow. It is needed only to choose between sheets that a spreadsheet could have saved.
		if sources[i].tooLong && (len(chosen) == 1 || maxRows >= excelize.TotalRows) {
			return nil, tooManyRows(min(maxRows, excelize.TotalRows))
		}
	}
	if found.strings != nil {
		if err := w.stringsFit(found.strings); err != nil {
			return nil, err
		}
		if err := w.readStrings(found.strings); err != nil {
			return nil, err
		}
	}
	return sources, nil
}

// listedSheet is an entry in a workbook's list of sheets.
type listedSheet struct {
	Name  string `xml:"name,attr"`
	State string `xml:"state,attr"`
	ID    string `xml:"id,attr"` // of its relationship
}

// index reads the list of sheets and the number formats.
func (w *workbook) index(found *contents) ([]listedSheet, error) {
	var index struct {
		Properties struct {
			Date1904 bool `xml:"date1904,attr"`
		} `xml:"workbookPr"`
		Sheets []listedSheet `xml:"sheets>sheet"`
	}
	if err := w.decode(found.workbook, &index); err != nil {
		return nil, err
	}
	var styles styleSheet
	if found.styles != nil {
		if err := w.decode(found.styles, &styles); err != nil {
			return nil, err
		}
	}
	w.date1904, w.formats = index.Properties.Date1904, styles.numberFormats()
	return index.Sheets, nil
}

// decode reads one of the small parts. An empty part leaves the value unchanged.
func (w *workbook) decode(part *zip.File, into any) error {
	if err := w.fits("styles and names", maxIndexBytes, part); err != nil {
		return err
	}
	in, err := w.open(part)
	if err != nil {
		return corrupt(err)
	}
	defer in.Close()
	data, err := io.ReadAll(in) // to the end, which verifies the checksum
	if err == nil {
		decoder := xml.NewDecoder(stoppable{io.NopCloser(bytes.NewReader(data)), w.stop})
		decoder.CharsetReader = charset.NewReaderLabel
		err = decoder.Decode(into)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return corrupt(err)
	}
	return nil
}

func tooLarge(what string, limit uint64, unit string) error {
	return text.Because("too_large", fmt.Errorf("the workbook has more than %d%s %s: save the sheet as CSV", limit, unit, what))
}

func corrupt(err error) error {
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return text.Because("corrupt", fmt.Errorf("the workbook is corrupt or truncated (%w): export it again, or save it as CSV", err))
}

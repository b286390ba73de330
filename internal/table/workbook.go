package table

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// The limits of a workbook. Sizes are uncompressed, and are checked before anything is unpacked: archive/zip fails on a part that is larger
// than it declares.
const (
	maxParts       = 10_000
	maxSheets      = 64
	maxSheetBytes  = 1 << 30   // all sheets together
	maxStringBytes = 256 << 20 // the shared strings
	maxStrings     = 8 << 20
	maxIndexBytes  = 4 << 20 // each of the parts that list the sheets and styles
	maxExpansion   = 100     // uncompressed size per byte of the file, for parts above maxIndexBytes
)

const (
	workbookPart = "xl/workbook.xml"
	linksPart    = "xl/_rels/workbook.xml.rels"
	stylesPart   = "xl/styles.xml"
)

// workbook is what the sheets of an xlsx file share.
//
// excelize reads the list of sheets and the styles. The cells are streamed in sheet.go, because excelize's row iterator unpacks whole sheets
// into memory or temporary files, ends without an error at malformed XML, and either rounds long numbers or leaves dates as serial numbers.
type workbook struct {
	parts    map[string]*zip.File
	size     uint64 // of the file
	strings  sharedStrings
	formats  []numberFormat // by style
	date1904 bool
}

// sheets returns a source for the named sheet, or for each visible sheet if name is "".
func sheets(data []byte, name string) ([]source, error) {
	// Each part has one such record. Counting them first keeps archive/zip from allocating millions of entries.
	if bytes.Count(data, []byte("PK\x01\x02")) > maxParts {
		return nil, tooLarge("parts", maxParts, "")
	}
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, corrupt(err)
	}
	w := &workbook{parts: map[string]*zip.File{}, size: uint64(len(data))}
	for _, part := range archive.File {
		w.parts[strings.ToLower(strings.ReplaceAll(part.Name, `\`, "/"))] = part
	}
	if w.parts[workbookPart] == nil || w.parts[linksPart] == nil {
		return nil, errFormat
	}
	index, err := w.index()
	if err != nil {
		return nil, err
	}
	defer index.Close()
	targets, stringsPart, err := w.links()
	if err != nil {
		return nil, err
	}
	var sources []source
	var names []string
	var chosen []*zip.File
	for _, sheet := range index.WorkBook.Sheets.Sheet {
		names = append(names, sheet.Name)
		visible := sheet.State == "" || sheet.State == "visible"
		if part := targets[sheet.ID]; part != nil && (name == "" && visible || strings.EqualFold(name, sheet.Name)) {
			chosen = append(chosen, part)
			sources = append(sources, source{sheet: sheet.Name, rows: func(yield func(Row) bool) error { return w.rows(part, yield) }})
		}
	}
	switch {
	case len(names) > maxSheets:
		return nil, tooLarge("sheets", maxSheets, "")
	case len(sources) == 0 && name != "":
		return nil, fmt.Errorf("the workbook has no sheet %q: choose one of %q", name, names)
	case len(sources) == 0 || slices.Contains(names, ""):
		return nil, corrupt(errors.New("no visible sheet with a name"))
	}
	if err := w.fits("sheets", maxSheetBytes, chosen...); err != nil {
		return nil, err
	}
	if stringsPart != nil {
		if err := w.fits("text", maxStringBytes, stringsPart); err != nil {
			return nil, err
		}
		if err := w.strings.read(stringsPart); err != nil {
			return nil, err
		}
	}
	return sources, nil
}

// fits checks the uncompressed size of some parts.
func (w *workbook) fits(what string, limit uint64, parts ...*zip.File) error {
	var total uint64
	for _, part := range parts {
		total += min(part.UncompressedSize64, limit+1)
	}
	if total > limit {
		return tooLarge(what, limit>>20, " MiB of uncompressed")
	}
	if total > maxIndexBytes && total > maxExpansion*w.size {
		return fmt.Errorf("the workbook expands to more than %d times its size: save the sheet as CSV", maxExpansion)
	}
	return nil
}

// index opens a copy of the workbook that has no cells, and reads the number formats from it.
func (w *workbook) index() (*excelize.File, error) {
	var small bytes.Buffer
	out := zip.NewWriter(&small)
	for _, name := range []string{"_rels/.rels", workbookPart, linksPart, stylesPart} {
		part := w.parts[name]
		if part == nil {
			continue
		}
		if err := w.fits("styles and names", maxIndexBytes, part); err != nil {
			return nil, err
		}
		part.Name = name
		if err := out.Copy(part); err != nil {
			return nil, corrupt(err)
		}
	}
	if err := out.Close(); err != nil {
		return nil, corrupt(err)
	}
	index, err := excelize.OpenReader(&small)
	if err != nil {
		return nil, corrupt(err)
	}
	properties, err := index.GetWorkbookProps()
	if err != nil {
		return nil, corrupt(err)
	}
	w.date1904 = properties.Date1904 != nil && *properties.Date1904
	w.formats = numberFormats(index)
	return index, nil
}

// links returns the worksheets by relationship id, and the shared strings if there are any.
func (w *workbook) links() (worksheets map[string]*zip.File, shared *zip.File, err error) {
	in, err := w.parts[linksPart].Open()
	if err != nil {
		return nil, nil, corrupt(err)
	}
	defer in.Close()
	var links struct {
		Relationship []struct {
			ID     string `xml:"Id,attr"`
			Type   string `xml:",attr"`
			Target string `xml:",attr"`
		}
	}
	if err := xml.NewDecoder(in).Decode(&links); err != nil {
		return nil, nil, corrupt(err)
	}
	worksheets, shared = map[string]*zip.File{}, w.parts["xl/sharedstrings.xml"]
	for _, link := range links.Relationship {
		name, absolute := strings.CutPrefix(link.Target, "/")
		if !absolute {
			name = path.Join("xl", name)
		}
		switch part := w.parts[strings.ToLower(name)]; path.Base(link.Type) {
		case "worksheet":
			if worksheets[link.ID] = part; part == nil {
				return nil, nil, corrupt(fmt.Errorf("%.80q is missing", name))
			}
		case "sharedStrings":
			shared = part
		}
	}
	return worksheets, shared, nil
}

func tooLarge(what string, limit uint64, unit string) error {
	return fmt.Errorf("the workbook has more than %d%s %s: save the sheet as CSV", limit, unit, what)
}

func corrupt(err error) error {
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return fmt.Errorf("the workbook is corrupt or truncated (%w): export it again, or save it as CSV", err)
}

package table

import (
	"archive/zip"
	"fmt"
	"io"

	"pinfold/internal/input/text"
)

// A workbook may expand in proportion to its size, and to the largest file that the caller accepts.
const (
	maxExpansion = 100     // bytes per byte of the file, for each of: the sheets, the shared strings and the text of the cells
	smallBytes   = 4 << 20 // any workbook may expand to this

	// These are multiples of Options.MaxBytes.
	sheetFactor, stringFactor, textFactor = 16, 4, 2
	// These apply whatever Options.MaxBytes is.
	maxSheetBytes, maxStringBytes = 1 << 30, 256 << 20
)

// budget bounds the work of reading one workbook.
type budget struct {
	size, maxBytes uint64 // of the file, and of the largest file
	text           uint64 // the text of the cells that have been read, in all sheets
	stop           func() error
}

func (b *budget) sheetsFit(parts ...*zip.File) error {
	return b.fits("sheets", min(sheetFactor*b.maxBytes, maxSheetBytes), parts...)
}

func (b *budget) stringsFit(part *zip.File) error {
	return b.fits("text", min(stringFactor*b.maxBytes, maxStringBytes), part)
}

// fits checks the uncompressed size of some parts before they are unpacked. archive/zip fails on a part that is larger than it declares.
func (b *budget) fits(what string, limit uint64, parts ...*zip.File) error {
	limit = max(limit, smallBytes)
	var total uint64
	for _, part := range parts {
		total += min(part.UncompressedSize64, limit+1)
	}
	if total > limit {
		return tooLarge(what, limit>>20, " MiB of uncompressed")
	}
	if total > max(smallBytes, maxExpansion*b.size) {
		return text.Because("too_large", fmt.Errorf("the workbook expands to more than %d times its size: save the sheet as CSV", maxExpansion))
	}
	return nil
}

// addText counts the text of a row. The size of the parts does not bound it, because any number of cells can refer to one shared string.
func (b *budget) addText(n uint64) error {
	if limit := max(smallBytes, min(textFactor*b.maxBytes, maxExpansion*b.size)); b.text+n > limit {
		return text.Because("too_large", fmt.Errorf("the workbook's cells have more than %d MiB of text: delete the long texts, and the columns and sheets that are not needed",
			limit>>20))
	}
	b.text += n
	return nil
}

// open unpacks a part. Reading fails once the caller has stopped.
func (b *budget) open(part *zip.File) (io.ReadCloser, error) {
	in, err := part.Open()
	return stoppable{in, b.stop}, err
}

type stoppable struct {
	io.ReadCloser
	stop func() error
}

// Read implements io.Reader.
func (s stoppable) Read(p []byte) (int, error) {
	if err := s.stop(); err != nil {
		return 0, err
	}
	return s.ReadCloser.Read(p)
}

//go:build browser || firmware

package browsertest

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/chromedp/chromedp"
)

// PrintFile opens an HTML file and prints it to PDF, on the paper that the file asks for and without background graphics. It needs
// Chromium.
func (b *Browser) PrintFile(path string) (pdf []byte) {
	b.t.Helper()
	b.do("print "+path, func(ctx context.Context) error {
		c, ok := b.driver.(chromium)
		if !ok {
			return fmt.Errorf("only %s can print", Chromium)
		}
		absolute, err := filepath.Abs(path)
		if err != nil {
			return err
		}
		if err := c.navigate(ctx, (&url.URL{Scheme: "file", Path: absolute}).String()); err != nil {
			return err
		}
		pdf, err = run(ctx, c, chromedp.PrintToPDF(chromedp.PDFPreferCSSPageSize(), chromedp.PDFStream()))
		return err
	})
	return pdf
}

// Rasterise returns up to the first n pages of a PDF as greyscale PNG images at 150 dpi. It needs the Debian package poppler-utils.
func Rasterise(t testing.TB, pdf []byte, n int) [][]byte {
	t.Helper()
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "pdftoppm", "-png", "-gray", "-r", "150", "-l", strconv.Itoa(n), "-", filepath.Join(dir, "page"))
	cmd.Stdin = bytes.NewReader(pdf)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("pdftoppm, from the package poppler-utils: %v\n%s", err, output)
	}
	files, err := os.ReadDir(dir) // page numbers are padded, so they sort in order
	if err != nil {
		t.Fatal(err)
	}
	pages := make([][]byte, len(files))
	for i, file := range files {
		if pages[i], err = os.ReadFile(filepath.Join(dir, file.Name())); err != nil {
			t.Fatal(err)
		}
	}
	return pages
}

// InkedSize returns the width and height of everything that is printed on a page from [Rasterise], in millimetres.
func InkedSize(t testing.TB, page []byte) (width, height float64) {
	t.Helper()
	img, err := png.Decode(bytes.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	var ink image.Rectangle
	for y := range img.Bounds().Dy() {
		for x := range img.Bounds().Dx() {
			if grey, _ := color.GrayModel.Convert(img.At(x, y)).(color.Gray); grey.Y < 235 {
				ink = ink.Union(image.Rect(x, y, x+1, y+1))
			}
		}
	}
	const pixel = 25.4 / 150
	return float64(ink.Dx()) * pixel, float64(ink.Dy()) * pixel
}

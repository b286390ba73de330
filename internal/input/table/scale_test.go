//go:build long

package table_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"pinfold/internal/input/table"
)

// TestLargestExport checks that 200,000 rows of 30 columns fit the limits.
func TestLargestExport(t *testing.T) {
	const rows, columns = 200_000, 30
	book := excelize.NewFile()
	defer book.Close()
	sheet, err := book.NewStreamWriter("Sheet1")
	must(t, err)
	var csv, xlsx bytes.Buffer
	w := table.NewWriter(&csv)
	for i := range rows {
		cells, values := make([]string, columns), make([]any, columns)
		for j := range cells {
			cells[j] = fmt.Sprintf("the same answer %d", j)
			if j < 3 {
				cells[j] = fmt.Sprintf("guest %d", i)
			}
			values[j] = cells[j]
		}
		must(t, w.Write(cells...))
		must(t, sheet.SetRow(fmt.Sprint("A", i+1), values))
	}
	must(t, w.Flush())
	must(t, sheet.Flush())
	must(t, book.Write(&xlsx))
	for name, data := range map[string][]byte{"CSV": csv.Bytes(), "xlsx": xlsx.Bytes()} {
		parsed, err := table.Parse(data, table.Options{})
		must(t, err)
		n := 0
		for row, err := range parsed.Rows() {
			if err != nil || len(row.Cells) != columns || row.Cell(0) != fmt.Sprintf("guest %d", n) {
				t.Fatalf("%s: row %d is %v, %v", name, n, row, err)
			}
			n++
		}
		if n != rows {
			t.Errorf("%s: got %d rows", name, n)
		}
	}
}

// TestRefusalIsCheap checks that a file with one row too many is refused in little memory, and prints how long that takes.
func TestRefusalIsCheap(t *testing.T) {
	const rows = 1 + table.MaxRows + 1 // with a header
	var sheet, shared strings.Builder
	for i := range rows {
		fmt.Fprintf(&sheet, `<row r="%d"><c t="s"><v>%d</v></c><c><v>7</v></c></row>`, i+1, i)
		fmt.Fprintf(&shared, `<si><t>guest%d@example.org</t></si>`, i)
	}
	for name, data := range map[string][]byte{
		"list.csv":  bytes.Repeat([]byte("José,jose@example.org"+strings.Repeat(`,"the same, answer"`, 10)+"\r\n"), rows),
		"list.xlsx": handmade(t, sheet.String(), shared.String()),
	} {
		path := filepath.Join(t.TempDir(), name)
		must(t, os.WriteFile(path, data, 0o600))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := time.Now()
		_, err := table.Open(path, table.Options{})
		runtime.ReadMemStats(&after)
		allocated := (after.TotalAlloc - before.TotalAlloc) >> 20
		t.Logf("%s, %d MiB: %v, %d MiB allocated", name, len(data)>>20, time.Since(start), allocated)
		if !errors.Is(err, table.ErrTooManyRows) || allocated > 100 {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

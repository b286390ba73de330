//go:build long

package table_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/xuri/excelize/v2"

	"pinfold/internal/table"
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

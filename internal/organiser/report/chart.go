package report

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// The vertical layout of a column chart, in pixels. Horizontal positions are percentages, so a chart fits any width and its text
// keeps its size.
const (
	valueSpace = 18 // above the tallest column
	axisSpace  = 20 // below the columns
	minColumn  = 2  // the height of the smallest column that is not 0
)

const (
	// crowdedColumns is the number of columns above which a narrow screen shows fewer labels.
	crowdedColumns = 7
	// lineCapacity is how many characters fit across a chart on paper. If the values need more, only the highest is shown.
	lineCapacity = 80
)

// datum is one value of a chart.
type datum struct {
	label string // on the axis
	name  string // for screen readers and tooltips
	value uint64
}

// columnChart is the geometry of an SVG column chart.
type columnChart struct {
	Description      string // the title and all values that are not 0
	Height, Baseline int
	AxisY            int
	Crowded          bool
	Columns          []column
}

type column struct {
	Label, Value, Tooltip string // Value is empty if it is 0 or does not fit
	X, Centre, Width      string // percentages
	Y, Height, ValueY     int
	Peak                  bool // the first of the tallest columns
}

// newColumnChart lays out the data on a scale at which the value top is height pixels tall.
func newColumnChart(w words, title string, data []datum, top uint64, height int) columnChart {
	pixels := func(value uint64) int { return max(int(value*uint64(height)/top), minColumn) }
	peak := highest(data)
	c := columnChart{Baseline: valueSpace + pixels(data[peak].value), Crowded: len(data) > crowdedColumns}
	c.Height, c.AxisY = c.Baseline+axisSpace, c.Baseline+axisSpace-4
	valuesFit := len(data)*utf8.RuneCountInString(w.Number(top)) <= lineCapacity
	description := []string{title}
	step := 100 / float64(len(data))
	width := 0.8 * step
	for i, d := range data {
		centre := (float64(i) + 0.5) * step
		col := column{
			Label: d.label, Tooltip: w.Say("pair", "label", d.name, "n", d.value), Peak: i == peak,
			X: css(centre - width/2), Centre: css(centre), Width: css(width),
		}
		if d.value > 0 {
			col.Height = pixels(d.value)
			description = append(description, col.Tooltip)
			if valuesFit || col.Peak {
				col.Value = w.Number(d.value)
			}
		}
		col.Y = c.Baseline - col.Height
		col.ValueY = col.Y - 5
		c.Columns = append(c.Columns, col)
	}
	c.Description = strings.Join(description, "; ")
	return c
}

// highest returns the index of the first of the highest values.
func highest(data []datum) (peak int) {
	for i, d := range data {
		if d.value > data[peak].value {
			peak = i
		}
	}
	return peak
}

// barRow is a table row with a horizontal bar.
type barRow struct {
	Label, Note, Value string
	Width              string // a percentage
}

func newBarRow(w words, label string, value, top uint64, note string) barRow {
	return barRow{Label: label, Value: w.Number(value), Note: note, Width: css(100 * float64(value) / float64(max(top, 1)))}
}

func css(percent float64) string { return fmt.Sprintf("%.2f%%", percent) }

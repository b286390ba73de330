package attendees

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// The limits of an UnusedColumn. A column with more or longer values is not a status.
const (
	mostSamples     = 3
	mostValues      = 12 // besides the empty value
	mostValueLength = 80 // in characters
)

// A census counts the values in the columns that are not read, and in the status columns. It sees every row that is a ticket, and its size
// does not depend on their number.
type census struct {
	labels        []string
	columns       []*columnCensus // by index; nil for a column that is not counted
	rows, invited int
}

type columnCensus struct {
	secret  bool
	status  bool
	varied  bool // it cannot be a status, so its values are no longer counted
	samples []string
	values  []*valueCount // without the empty value
}

type valueCount struct {
	text, key string // its first spelling, and the folded form
	rows      int
	invited   tally
}

func newCensus(p *plan) *census {
	c := &census{labels: p.labels, columns: make([]*columnCensus, len(p.labels))}
	for i, label := range p.labels {
		var values []string
		if i < len(p.survey) {
			values = p.survey[i].values
		}
		c.columns[i] = &columnCensus{secret: hasSecrets(label, values)}
	}
	for _, used := range p.layout.columns() {
		for len(c.columns) < used.Number {
			c.columns = append(c.columns, &columnCensus{})
		}
		if c.columns[used.Number-1] = nil; p.layout.uses(used.Number, statusFields...) {
			c.columns[used.Number-1] = &columnCensus{status: true}
		}
	}
	return c
}

// add counts one row.
func (c *census) add(line int, cells []string, invited bool) {
	if c.rows++; invited {
		c.invited++
	}
	for i, cell := range cells {
		if i == len(c.columns) {
			c.columns = append(c.columns, &columnCensus{})
		}
		if column := c.columns[i]; column != nil && cell != "" && !column.secret && (!column.varied || c.wantsSample(column)) {
			if v := column.find(cell); v != nil {
				if v.rows++; invited {
					v.invited.add(line)
				}
			}
		}
	}
}

// wantsSample limits the search for samples in a column whose values cannot be shown.
func (c *census) wantsSample(column *columnCensus) bool {
	return len(column.samples) < mostSamples && c.rows <= surveyRows
}

// find returns the count for a cell, or nil if it is not counted. It also collects the samples.
func (c *columnCensus) find(cell string) *valueCount {
	if i := slices.IndexFunc(c.values, func(v *valueCount) bool { return v.text == cell }); i >= 0 {
		return c.values[i]
	}
	text := clean(cell)
	key := Fold(text)
	if i := slices.IndexFunc(c.values, func(v *valueCount) bool { return v.key == key }); i >= 0 {
		return c.values[i]
	}
	if key == "" {
		return nil
	}
	sample, hidden := abbreviate(text), looksSecret(text)
	if !hidden && len(c.samples) < mostSamples && !slices.Contains(c.samples, sample) {
		c.samples = append(c.samples, sample)
	}
	if c.varied || hidden || sample != text || len(c.values) == mostValues || isEmail(text) || date.MatchString(text) {
		c.varied, c.values = true, nil
		return nil
	}
	c.values = append(c.values, &valueCount{text: sample, key: key})
	return c.values[len(c.values)-1]
}

// abbreviate returns a copy of at most mostValueLength characters, so that a List does not keep the whole file in memory.
func abbreviate(text string) string {
	if utf8.RuneCountInString(text) <= mostValueLength {
		return strings.Clone(text)
	}
	return string([]rune(text)[:mostValueLength-1]) + "…"
}

// unused returns the columns that have a label or a value.
func (c *census) unused() (all []UnusedColumn) {
	for i, column := range c.columns {
		u := UnusedColumn{Number: i + 1}
		if i < len(c.labels) {
			u.Header = strings.Clone(shorten(c.labels[i]))
		}
		if column == nil || column.status || u.Header == "" && !column.secret && !column.varied && len(column.values) == 0 {
			continue
		}
		u.Samples, u.Values = column.samples, column.distinct(c.rows)
		all = append(all, u)
	}
	return all
}

// statuses returns the values of the status columns, by number.
func (c *census) statuses() map[int][]ColumnValue {
	all := map[int][]ColumnValue{}
	for i, column := range c.columns {
		if column != nil && column.status {
			all[i+1] = column.distinct(c.rows)
		}
	}
	return all
}

// distinct returns the values of a column with this many rows, the most frequent first.
func (c *columnCensus) distinct(rows int) (values []ColumnValue) {
	for _, v := range c.values {
		values, rows = append(values, ColumnValue{v.text, v.rows}), rows-v.rows
	}
	if len(values) > 0 && rows > 0 {
		values = append(values, ColumnValue{Rows: rows})
	}
	slices.SortStableFunc(values, func(a, b ColumnValue) int { return b.Rows - a.Rows })
	return values
}

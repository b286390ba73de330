package attendees

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// maxChoiceBytes limits the total length of the values in List.Choices.
const maxChoiceBytes = 4 << 10

// decisions are the options for one file, together with the remembered choices that fit it.
type decisions struct {
	opts     Options
	columns  Overrides
	statuses Statuses
	skips    skipRules
	answers  answers
	unfit    Choices // remembered, and not replaced, but not applied to this file
	notices  []notice.Notice
}

// rememberedColumns returns the remembered columns that no explicit one replaces. A whole name and its two halves replace each other.
func (o Options) rememberedColumns() Overrides {
	columns := Overrides{}
	for _, choice := range o.Remembered.Column {
		one, _ := ParseOverrides([]string{choice}) // decide reports a malformed choice
		maps.Copy(columns, one)
	}
	maps.DeleteFunc(columns, func(f Field, _ string) bool {
		return o.Columns.choose(f) || (f == FirstName || f == LastName) && o.Columns[Name] != "" ||
			f == Name && o.Columns[FirstName] != "" && o.Columns[LastName] != ""
	})
	return columns
}

// decide settles the sheet and the columns. The choices about values have to wait for the plan: see fitValues.
func decide(t *table.Table, header []string, opts Options) *decisions {
	d := &decisions{opts: opts, columns: Overrides{}, statuses: Statuses{}}
	if sheet := opts.Remembered.Sheet; sheet != "" && (opts.Sheet == "" || t.Sheet == "") && !strings.EqualFold(sheet, t.Sheet) {
		d.unfit.Sheet = sheet
		d.notApplied(sheet, "this file has no such sheet", sheetFix("To choose another sheet", "NAME"))
	}
	for _, choice := range opts.Remembered.Column {
		if _, err := ParseOverrides([]string{choice}); err != nil {
			d.notApplied(choice, "it is malformed")
		}
	}
	remembered := opts.rememberedColumns()
	for _, field := range slices.Sorted(maps.Keys(remembered)) {
		wanted := remembered[field]
		if _, err := chosenColumn(header, field, wanted); err == nil || wanted == "" {
			d.columns[field] = wanted
			continue
		}
		choice := string(field) + "=" + wanted
		d.unfit.Column = append(d.unfit.Column, choice)
		d.notApplied(choice, noSuchColumn, columnFix("To choose another column", string(field)+"=HEADER"))
	}
	maps.Copy(d.columns, opts.Columns)
	return d
}

const noSuchColumn = "this file has no such column that may be read"

func (d *decisions) notApplied(choice, why string, fixes ...notice.Fix) {
	d.notices = append(d.notices, notice.Notice{
		Code: "choice_not_applied", Text: fmt.Sprintf("The earlier choice %.100q was not applied, because %s.", choice, why), Fixes: fixes,
		Values: map[string]string{"choice": choice},
	})
}

// fitValues settles the statuses and the skipped values.
func (d *decisions) fitValues(p *plan, headerLine int) error {
	for _, choice := range d.opts.Skip {
		if err := d.opts.stopped(); err != nil {
			return err
		}
		rule, err := parseSkip(choice, p.labels)
		if err != nil {
			return columnError("bad_column", headerLine, err, p.labels)
		}
		rule.explicit = true
		d.skips = append(d.skips, rule)
	}
	for _, choice := range d.opts.Remembered.Skip {
		if err := d.opts.stopped(); err != nil {
			return err
		}
		rule, err := parseSkip(choice, p.labels)
		if err != nil {
			d.unfit.Skip = append(d.unfit.Skip, choice)
			d.notApplied(choice, noSuchColumn, skipFix("To skip rows by another column", "HEADER=VALUE"))
		} else if !slices.ContainsFunc(d.skips, func(r *skipRule) bool { return r.explicit && r.column == rule.column }) {
			d.skips = append(d.skips, rule)
		}
	}
	slices.SortStableFunc(d.skips, func(a, b *skipRule) int { return cmp.Or(a.column.Number-b.column.Number, cmp.Compare(a.key, b.key)) })
	d.skips = slices.CompactFunc(d.skips, func(a, b *skipRule) bool { return a.column == b.column && a.key == b.key })

	for _, choice := range d.opts.Remembered.Status {
		one, err := ParseStatuses([]string{choice})
		if err != nil {
			d.notApplied(choice, "it is malformed")
		}
		maps.Copy(d.statuses, one)
	}
	maps.Copy(d.statuses, d.opts.Statuses)
	if len(d.statuses) > 0 && !p.layout.has(statusFields...) && !d.columns.choose(Status) {
		d.notices = append(d.notices, columnNotice("no_status_column", 0, "The choices about statuses were not applied, because no column is read as a status.",
			columnFix("To choose that column", "status=HEADER"), columnFix("If the list has none", "status=")))
	}
	return nil
}

// explain adds the choices that were not applied to an error about the columns, which they may have caused.
func (d *decisions) explain(err error) error {
	n, ok := errors.AsType[notice.Notice](err)
	if !ok || len(d.unfit.Column) == 0 {
		return err
	}
	n.Text += fmt.Sprintf("; the earlier choices %.100q do not match this file", d.unfit.Column)
	return n
}

// uniqueLabel returns the label of the column with index i, or "" if it cannot stand for that column in another export.
func uniqueLabel(labels []string, i int) string {
	key := headerKey(labels[i])
	for j, other := range labels {
		if j != i && headerKey(other) == key {
			return ""
		}
	}
	if !isHeaderName(labels[i]) || len(labels[i]) > MaxDetail {
		return ""
	}
	return labels[i]
}

// columnChoices returns the columns in force, by header if that leaves the identities as they are.
func (d *decisions) columnChoices(t *table.Table, p *plan) []string {
	var typed, named []string
	complete := true
	for _, field := range Fields() {
		wanted, chosen := d.columns[field]
		if !chosen {
			continue
		}
		label := ""
		if i := findColumn(p.labels, wanted); i >= 0 {
			label = uniqueLabel(p.labels, i)
		}
		complete = complete && (label != "" || wanted == "")
		typed, named = append(typed, string(field)+"="+wanted), append(named, string(field)+"="+cmp.Or(label, wanted))
	}
	if p.byNumber || t.Header.Line == 0 && !complete {
		return typed
	}
	return named
}

// remember returns the choices for the next import. If they are too long, those that did not fit this file are the first to be dropped.
func (d *decisions) remember(t *table.Table, p *plan) Choices {
	c := Choices{Sheet: shorten(d.unfit.Sheet)}
	if d.opts.Sheet != "" || strings.EqualFold(d.opts.Remembered.Sheet, t.Sheet) {
		c.Sheet = cmp.Or(shorten(t.Sheet), c.Sheet)
	}
	room := maxChoiceBytes - len(c.Sheet)
	var dropped []string
	keep := func(list *[]string, choices ...string) {
		for _, choice := range choices {
			if len(choice) > room {
				dropped = append(dropped, choice)
			} else {
				*list, room = append(*list, choice), room-len(choice)
			}
		}
	}
	keep(&c.Column, d.columnChoices(t, p)...)
	for _, key := range slices.Sorted(maps.Keys(d.statuses)) {
		keep(&c.Status, d.statuses[key].String())
	}
	for _, rule := range d.skips {
		if d.opts.stopped() == nil {
			keep(&c.Skip, skipChoice(p.labels, rule.column.Number, rule.value))
		}
	}
	keep(&c.Answer, d.answers.choices()...)
	keep(&c.Column, d.unfit.Column...)
	keep(&c.Skip, d.unfit.Skip...)
	if len(dropped) > 0 {
		d.notices = append(d.notices, notice.Notice{
			Code: "choices_not_remembered", Text: fmt.Sprintf("Choices that are not remembered, because together they exceed %d bytes: %d, such as %.100q. "+
				"Repeat them at the next import.", maxChoiceBytes, len(dropped), dropped[0]),
		})
	}
	return c
}

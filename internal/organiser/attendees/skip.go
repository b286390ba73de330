package attendees

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// A skipRule skips the rows that have a value in a column.
type skipRule struct {
	column     Column
	value, key string // as it was typed, and folded
	explicit   bool   // it is not merely remembered
	matched    bool
}

type skipRules []*skipRule

// maxSkips limits the values to skip in one import. Each is compared with every header and every row.
const maxSkips = 200

// checkSkips checks the syntax of values of the form HEADER=VALUE. Only the file shows which "=" ends the header.
func checkSkips(values []string) error {
	if len(values) > maxSkips {
		return fmt.Errorf("more than %d values to skip: delete those rows from the file instead", maxSkips)
	}
	for _, value := range values {
		if strings.LastIndex(strings.TrimSpace(value), "=") < 1 {
			return fmt.Errorf("skip %.80q: want HEADER=VALUE", value)
		}
	}
	return nil
}

// parseSkip finds the column of a value of the form HEADER=VALUE. The longest header that matches exactly wins.
func parseSkip(text string, labels []string) (*skipRule, error) {
	if err := checkSkips([]string{text}); err != nil {
		return nil, err
	}
	const mostSigns = 16 // in a header
	parts := strings.SplitN(clean(text), "=", mostSigns+2)
	column, end := -1, 0
	for n := 1; n < len(parts); n++ {
		header := strings.TrimSpace(strings.Join(parts[:n], "="))
		i := slices.Index(labels, header)
		if key := Fold(header); i < 0 {
			i = slices.IndexFunc(labels, func(label string) bool { return Fold(label) == key })
		}
		if i < 0 && column < 0 {
			i = findColumn(labels, header)
		}
		if i >= 0 && header != "" {
			column, end = i, n
		}
	}
	if column < 0 {
		return nil, fmt.Errorf("no column %.80q to skip rows by", parts[0])
	}
	label, value := labels[column], strings.TrimSpace(strings.Join(parts[end:], "="))
	if value != "" && (isSecret(label) || isBarcode(label)) {
		return nil, fmt.Errorf("column %.80q admits its holder to the event, so it is never read: skip rows by another column", label)
	}
	return &skipRule{column: Column{Header: shorten(label), Number: column + 1}, value: value, key: Fold(value)}, nil
}

// skipChoice returns the choice that skips a value of a column. It names the column by its label if that is unambiguous.
func skipChoice(labels []string, number int, value string) string {
	if label := uniqueLabel(labels, number-1); label != "" {
		if rule, err := parseSkip(label+"="+value, labels); err == nil && rule.column.Number == number {
			return label + "=" + value
		}
	}
	header := strconv.Itoa(number)
	for findColumn(labels, header) != number-1 { // another column has the number as its header
		header = "0" + header
	}
	return header + "=" + value
}

// reason returns why a row is skipped. The result has no code if it is not.
func (rules skipRules) reason(cells []string) (reason Skipped) {
	number, value, key := 0, "", ""
	for _, rule := range rules {
		if rule.column.Number != number {
			number = rule.column.Number
			value = clean(table.Row{Cells: cells}.Cell(number - 1))
			key = Fold(value)
		}
		if key == rule.key {
			if rule.matched = true; reason.Code == "" {
				reason = rule.column.reason("chosen", value)
			}
		}
	}
	return reason
}

// matched reports whether a row was skipped because of the column with this number.
func (rules skipRules) matched(number int) bool {
	return slices.ContainsFunc(rules, func(r *skipRule) bool { return r.matched && r.column.Number == number })
}

// notices warns of the values that no row has, because they may be mistyped. A remembered value is often absent for a while.
func (rules skipRules) notices() (notices []notice.Notice) {
	for _, r := range rules {
		if r.explicit && !r.matched {
			notices = append(notices, naming(columnNotice("skip_unmatched", r.column.Number,
				fmt.Sprintf("No row has the value %.40q in %s, so it skips nobody. Check its spelling.", r.value, r.column.label())), "value", r.value))
		}
	}
	return notices
}

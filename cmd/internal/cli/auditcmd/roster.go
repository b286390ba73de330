package auditcmd

import (
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/input/table"
	"pinfold/internal/input/typed"
)

// The limits of a roster.
const (
	maxRosterPins  = 5_000_000
	maxRosterBytes = 512 << 20
)

// The lengths of a pin's id and public key, in hex digits.
const (
	idDigits  = 2 * len(fact.PinID{})
	keyDigits = 2 * len(fact.PublicKey{})
)

var (
	idHeading     = regexp.MustCompile(`^(?i)(pin|(pin[ _-]?)?id)$`)
	keyHeading    = regexp.MustCompile(`^(?i)(pin[ _-]?)?(pub(lic)?[ _-]?)?key([ _-]?\(?hex\)?)?$`)
	secretHeading = regexp.MustCompile(`^(?i)(private|secret)[ _-]?key$`)
	// hexRun tells a mistyped pin, which is an error, from a title, which is skipped.
	hexRun = regexp.MustCompile(`[0-9a-f]{15}`)
)

// ReadRoster reads a table of manufactured pins, each with a public key and optionally its id, in hex. It skips a title, a header and rows
// that start with #. An error names the line.
func ReadRoster(path string) (map[fact.PinID]fact.PublicKey, error) {
	t, err := table.Open(path, table.Options{Header: rosterHeader, Comments: true, MaxBytes: maxRosterBytes, MaxRows: maxRosterPins})
	if err != nil {
		return nil, err
	}
	pins, err := rosterPins(t)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return pins, nil
}

func rosterHeader(row table.Row) int {
	if heading(row, keyHeading) < 0 {
		return 0
	}
	return 1
}

func heading(row table.Row, name *regexp.Regexp) int {
	for i := range row.Cells {
		if name.MatchString(row.Cell(i)) {
			return i
		}
	}
	return -1
}

func rosterPins(t *table.Table) (map[fact.PinID]fact.PublicKey, error) {
	if i := slices.IndexFunc(t.Above, mentionsPin); i >= 0 {
		return nil, fmt.Errorf("line %d: a pin is above the header in line %d: move the header to the top", t.Above[i].Line, t.Header.Line)
	}
	pins := map[fact.PinID]fact.PublicKey{}
	columns := rosterColumns{id: heading(t.Header, idHeading), key: heading(t.Header, keyHeading)}
	var title table.Row
	for row, err := range t.Rows() {
		if err != nil {
			return nil, err
		}
		if fields := strings.Fields(row.Cell(0)); len(row.Cells) == 1 && len(fields) == 2 && isHex(fields[1], keyDigits) {
			row.Cells = fields
		}
		if columns.key < 0 && !mentionsPin(row) {
			if heading(row, secretHeading) >= 0 {
				return nil, fmt.Errorf("line %d: the header names a private key but no public key: name that column public_key", row.Line)
			}
			title = row
			continue
		}
		if columns.key < 0 {
			columns, err = columnsOf(row)
		}
		var key fact.PublicKey
		if err == nil {
			key, err = columns.pin(row)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", row.Line, err)
		}
		pins[key.PinID()] = key
	}
	if len(pins) == 0 && title.Line > 0 {
		return nil, fmt.Errorf("line %d: %.80q: want a pin ID and a public key of %d hex digits", title.Line, title.Cell(0), keyDigits)
	}
	return pins, nil
}

func mentionsPin(row table.Row) bool {
	return slices.ContainsFunc(row.Cells, func(cell string) bool { return hexRun.MatchString(hexDigits(cell)) })
}

func hexDigits(cell string) string { return strings.TrimPrefix(typed.ID(cell), "0x") }

func isHex(cell string, digits int) bool {
	raw, err := hex.DecodeString(hexDigits(cell))
	return err == nil && 2*len(raw) == digits
}

// rosterColumns are the columns of a roster. id is -1 if it has only keys.
type rosterColumns struct{ id, key int }

// columnsOf finds the columns of a roster without a known header, from its first pin.
func columnsOf(row table.Row) (rosterColumns, error) {
	c := rosterColumns{id: -1, key: -1}
	for i, cell := range row.Cells {
		switch {
		case isHex(cell, idDigits) && c.id < 0:
			c.id = i
		case isHex(cell, keyDigits) && c.key < 0:
			c.key = i
		case isHex(cell, keyDigits):
			return c, errors.New("two columns could be the public key: add a header that names one of them public_key")
		}
	}
	switch {
	case c.key < 0 && c.id >= 0:
		c.key = c.id + 1 // the error then shows the value that should be the key
	case c.key < 0:
		c.key = len(row.Cells) - 1
	case c.id < 0:
		c.id = slices.IndexFunc(row.Cells[:c.key], func(cell string) bool { return hexRun.MatchString(hexDigits(cell)) })
	}
	return c, nil
}

// pin returns the key in a row. The id is the hash of the key, so it serves to detect a mistake in either.
func (c rosterColumns) pin(row table.Row) (fact.PublicKey, error) {
	raw, err := hex.DecodeString(hexDigits(row.Cell(c.key)))
	if err != nil || 2*len(raw) != keyDigits {
		return fact.PublicKey{}, fmt.Errorf("public key %.80q: want %d hex digits", row.Cell(c.key), keyDigits)
	}
	key := fact.PublicKey(raw)
	if id := row.Cell(c.id); id != "" && hexDigits(id) != key.PinID().String() {
		return key, fmt.Errorf("pin %.80q does not match its public key, whose pin ID is %v: correct the row, and keep the column as text in a spreadsheet", id, key.PinID())
	}
	return key, nil
}

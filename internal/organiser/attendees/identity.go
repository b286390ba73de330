package attendees

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// identity hashes folded values. Gateways and output directories store the result, so its definition must not change.
func identity(kind string, values ...string) string {
	sum := sha256.Sum256([]byte(kind + "\x00" + strings.Join(values, "\x00")))
	return hex.EncodeToString(sum[:16])
}

var (
	grouped     = regexp.MustCompile(`^[1-9]\d{0,2}([ .,'’]\d{3})+$`)
	wholeNumber = regexp.MustCompile(`^(\d+)(?:[.,]0+)?$`)
	scientific  = regexp.MustCompile(`^(\d)[.,](\d+)[eE]\+(\d{1,2})$`)
)

// reference undoes a spreadsheet's formatting of an order number or ticket id. It fails if digits were lost, because different tickets
// would then look the same.
func reference(value string) (string, error) {
	if grouped.MatchString(value) {
		return headerKey(value), nil
	}
	if m := wholeNumber.FindStringSubmatch(value); m != nil {
		return m[1], nil
	}
	m := scientific.FindStringSubmatch(value)
	if m == nil {
		return value, nil
	}
	if exponent, _ := strconv.Atoi(m[3]); exponent != len(m[2]) {
		return "", fmt.Errorf("a spreadsheet has rounded the number %.40q: import the original export, or format the column as text", value)
	}
	return m[1] + m[2], nil
}

// referenceKey also ignores leading zeros, which spreadsheets drop.
func referenceKey(value string) string {
	if key := strings.TrimLeft(Fold(value), "0"); key != "" || value == "" {
		return key
	}
	return "0"
}

// Misread reports whether an earlier release read a row with this name as having the earlier one: its order number, or its name with a link.
func Misread(earlier, name string) bool {
	bare := withoutLinks(earlier)
	return orderNumber.MatchString(earlier) || bare != earlier && Fold(bare) == Fold(name)
}

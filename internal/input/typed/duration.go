package typed

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

// durationPart matches a number with its unit. The groups after the number are in the order of durationUnits. A capital M is not a unit,
// because it could mean months.
var (
	durationPart  = regexp.MustCompile(`^(\d*\.?\d+) ?(?i:(weeks?|w)|(days?|d)|(hours?|hrs?|h)|(minutes?|mins?|(?-i:m))|(seconds?|secs?|s)),? ?`)
	durationUnits = []time.Duration{7 * 24 * 3600, 24 * 3600, 3600, 60, 1} // in seconds
)

// Duration parses what time.ParseDuration does, and also days, weeks and units written as words: "14d", "1d12h", "2 days".
// A day has 24 hours.
func Duration(s string) (time.Duration, error) {
	rest := clean(s)
	if d, err := time.ParseDuration(rest); err == nil {
		return d, nil
	}
	var total time.Duration
	for {
		m := durationPart.FindStringSubmatch(rest)
		if m == nil {
			return 0, fmt.Errorf("%.80q: want a duration with a unit, such as 90m, 12h or 14d", s)
		}
		part, err := time.ParseDuration(m[1] + "s")
		for i, unit := range durationUnits {
			if m[2+i] == "" {
				continue
			}
			if err != nil || part > (math.MaxInt64-total)/unit {
				return 0, fmt.Errorf("%.80q: the duration is too long", s)
			}
			total += part * unit
		}
		if rest = strings.TrimPrefix(rest, m[0]); rest == "" {
			return total, nil
		}
	}
}

package typed

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// zoneAliases maps common abbreviations to a place, because people who type them expect daylight saving time to apply.
var zoneAliases = map[string]string{
	"et": "America/New_York", "est": "America/New_York", "edt": "America/New_York", "eastern": "America/New_York",
	"cdt": "America/Chicago", "central": "America/Chicago", "mdt": "America/Denver", "mountain": "America/Denver",
	"pt": "America/Los_Angeles", "pst": "America/Los_Angeles", "pdt": "America/Los_Angeles", "pacific": "America/Los_Angeles",
	"bst": "Europe/London", "uk": "Europe/London", "cest": "CET", "eest": "EET", "jst": "Asia/Tokyo", "kst": "Asia/Seoul", "india": "Asia/Kolkata",
}

var (
	zoneRegions = []string{"", "Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/"}
	zoneOffset  = regexp.MustCompile(`^(?:utc|gmt)? ?([+-]) ?0?(\d\d?)(?::?00)?$`)
)

// Place is like [Zone], but accepts an IANA name, a large city, a common abbreviation, or an offset in whole hours. If several cities have
// the name, it returns an [AmbiguousCityError].
func Place(s string) (*time.Location, error) {
	name := strings.ReplaceAll(clean(Fold(s)), "−", "-")
	if m := zoneOffset.FindStringSubmatch(name); m != nil {
		name = "Etc/GMT" + map[string]string{"+": "-", "-": "+"}[m[1]] + m[2] // these names have the sign reversed
	} else if alias, ok := zoneAliases[name]; ok {
		name = alias
	}
	for _, region := range zoneRegions {
		if zone, err := Zone(region + name); err == nil {
			return zone, nil
		}
	}
	switch zones := cityZones(name); {
	case len(zones) == 1:
		return time.LoadLocation(zones[0])
	case len(zones) > 1:
		return nil, AmbiguousCityError{s, zones}
	}
	return nil, fmt.Errorf("%.80q: want a time zone such as Europe/Lisbon, or a large city near the venue", s)
}

package rulesform

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/vault/settingstore"
)

// zoneSetting holds the latest two names that organisers chose for the time zone. The log stores only UTC offsets.
const zoneSetting = "time-zone"

func savedZones(s settingstore.Setting) []string { return strings.Fields(string(s.Value)) }

// commonZones has a well-known name for each common pattern of offsets.
var commonZones = strings.Fields(`UTC Europe/London Europe/Paris Europe/Athens Europe/Moscow Atlantic/Azores
	Africa/Lagos Africa/Johannesburg Africa/Cairo Africa/Casablanca
	Asia/Jerusalem Asia/Beirut Asia/Tehran Asia/Dubai Asia/Kabul Asia/Karachi Asia/Kolkata Asia/Kathmandu Asia/Dhaka Asia/Yangon Asia/Bangkok
	Asia/Shanghai Asia/Tokyo Australia/Darwin Australia/Adelaide Australia/Brisbane Australia/Sydney Pacific/Auckland Pacific/Honolulu
	America/Anchorage America/Los_Angeles America/Phoenix America/Denver America/Mexico_City America/Chicago America/Bogota America/New_York
	America/Havana America/Halifax America/Santiago America/St_Johns America/Sao_Paulo`)

// guessZone returns a name for offsets that have no saved name, or "". It prefers the name in the rules file.
func guessZone(inFile string, zone []fact.ZoneOffset, now fact.UnixMilli) string {
	_, offset := rules.LocalTime(zone, now).Zone()
	fixed := fmt.Sprintf("Etc/GMT%+d", -offset/3600) // these names have the sign reversed
	return firstMatch(slices.Concat([]string{inFile}, commonZones, []string{fixed}), zone, now)
}

// firstMatch returns the first name whose offsets are the zone's for a year before and after now, or "". Versions of the time zone
// database can disagree about later years.
func firstMatch(names []string, zone []fact.ZoneOffset, now fact.UnixMilli) string {
	for _, name := range names {
		if location, err := time.LoadLocation(name); name != "" && err == nil && matches(location, zone, now) {
			return name
		}
	}
	return ""
}

func matches(location *time.Location, zone []fact.ZoneOffset, now fact.UnixMilli) bool {
	const day = 24 * time.Hour
	for d := -366 * day; d <= 366*day; d += day {
		local := rules.LocalTime(zone, now.Add(d))
		_, want := local.Zone()
		if _, got := local.In(location).Zone(); got != want {
			return false
		}
	}
	return true
}

package report

import (
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

const slotsPerDay = int64(24 * time.Hour / fact.SlotLength)

// hoursOf sums the slots of a local day by hour. If the clocks go back, the repeated hour appears twice, with different offsets.
func hoursOf(zone []fact.ZoneOffset, date fact.Day, formed map[fact.Slot]uint64) []Hour {
	var hours []Hour
	// No zone is a whole day away from UTC.
	for s := max(int64(date)-1, 0) * slotsPerDay; s < (int64(date)+2)*slotsPerDay; s++ {
		slot := fact.Slot(s)
		if rules.LocalDay(zone, slot) != date {
			continue
		}
		start := rules.LocalTime(zone, slot.Start())
		if len(hours) == 0 || start.Minute() == 0 || utcOffset(start) != utcOffset(hours[len(hours)-1].Start) {
			hours = append(hours, Hour{Start: start})
		}
		hours[len(hours)-1].Formed += formed[slot]
	}
	return hours
}

// utcOffset formats a time's offset, such as UTC+02:00.
func utcOffset(t time.Time) string { return "UTC" + t.Format("-07:00") }

// midnight returns a time with the day's date.
func midnight(date fact.Day) time.Time { return time.Unix(0, 0).UTC().AddDate(0, 0, int(date)) }

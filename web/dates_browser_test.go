//go:build browser

package web_test

import (
	"context"
	"testing"
	"time"

	"pinfold/internal/domain/rules"
)

// TestBoardDays compares the board's days with Go's, in zones whose clocks skip midnight, repeat it or change by half an hour.
func TestBoardDays(t *testing.T) {
	ctx, cancel := context.WithTimeout(startBrowser(t), time.Minute)
	defer cancel()
	open(ctx, t, startPages(t, nil)+"/web/style.css")
	for _, name := range []string{"America/Los_Angeles", "America/Santiago", "America/Havana", "Australia/Lord_Howe", "Asia/Kathmandu", "Pacific/Kiritimati", "Etc/GMT+12"} {
		zone, err := rules.ZoneNamed(name)
		location, locationErr := time.LoadLocation(name)
		if err != nil || locationErr != nil {
			t.Fatal(err, locationErr)
		}
		var offsets []map[string]int
		for _, z := range zone {
			offsets = append(offsets, map[string]int{"fromSlot": int(z.From), "quarters": int(z.Quarters)})
		}
		ends := evaluate[map[string]int64](ctx, t, script(t, "dates.js", "endsOfDays", map[string]any{"zoneOffsets": offsets}))
		if len(ends) != 365 {
			t.Fatalf("%s: got %d days", name, len(ends))
		}
		for day, ms := range ends {
			if end, next := time.UnixMilli(ms).In(location), time.UnixMilli(ms+1).In(location); end.Format(time.DateOnly) != day || next.Format(time.DateOnly) == day {
				t.Errorf("%s: %s ends at %v", name, day, end)
			}
		}
	}
}

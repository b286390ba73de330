package crowd

import (
	"testing"
	"time"
)

func TestRecentStart(t *testing.T) {
	for now, want := range map[string]string{
		"2027-01-01T09:00:00+01:00": "2026-12-30T00:00:00+01:00",
		"2027-01-01T23:59:00-08:00": "2026-12-30T00:00:00-08:00",
		"2027-01-01T00:30:00+09:00": "2026-12-29T00:00:00+09:00", // a clock that is ahead could still show a later time
	} {
		at, err := time.Parse(time.RFC3339, now)
		if err != nil {
			t.Fatal(err)
		}
		if got := time.UnixMilli(int64(RecentStart(at, 2))).In(at.Location()).Format(time.RFC3339); got != want {
			t.Errorf("at %s, two days start at %s, want %s", now, got, want)
		}
	}
}

// A pin that signed other times with the same counters would count as a copy.
func TestAnotherStartHasOtherPins(t *testing.T) {
	contacts := Synthetic(4, 1, 1)
	today, tomorrow := New(Config{Contacts: contacts, Start: Midnight}), New(Config{Contacts: contacts, Start: Midnight.Add(24 * time.Hour)})
	if today.Pins()[0] == tomorrow.Pins()[0] {
		t.Error("both crowds have the same pins")
	}
}

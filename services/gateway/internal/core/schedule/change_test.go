package schedule

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

func TestNewTime(t *testing.T) {
	at := func(text string) fact.UnixMilli {
		if text == "" {
			return 0
		}
		parsed, err := time.Parse("2006-01-02 15:04-07", "2027-"+text)
		if err != nil {
			t.Fatal(err)
		}
		return fact.UnixMilli(parsed.UnixMilli())
	}
	event := func(name, opens, closes string) fact.Rules {
		zone, err := rules.ZoneNamed(name)
		if err != nil {
			t.Fatal(err)
		}
		return fact.Rules{Zone: zone, Opens: at(opens), Closes: at(closes)}
	}
	paris := func(opens string) fact.Rules { return event("Europe/Paris", opens, "") }
	for _, c := range []struct {
		name      string
		after     fact.Rules
		due, want string
		past      bool
	}{
		{"into summer time", paris("04-03 09:00+02"), "03-21 10:00+01", "04-04 10:00+02", false},
		{"into the skipped hour", paris("03-27 09:00+01"), "03-21 02:30+01", "03-28 03:30+02", false},
		{"just after the skipped hour", paris("03-27 09:00+01"), "03-21 03:00+01", "03-28 03:00+02", false},
		{"into the repeated hour", paris("10-30 09:00+02"), "03-21 02:30+01", "10-31 02:30+02", false},
		{"only the opening's hour", paris("03-20 00:00+01"), "10-31 02:30+01", "10-31 02:30+01", false},
		{"only the zone", event("Pacific/Auckland", "03-20 09:00+13", ""), "03-21 10:00+01", "03-21 10:00+13", false},
		{"no opening", paris(""), "03-21 10:00+01", "03-21 10:00+01", false},
		{"earlier", paris("03-02 09:00+01"), "03-21 10:00+01", "03-03 10:00+01", false},
		{"into the past", paris("03-02 09:00+01"), "03-19 10:00+01", "03-19 10:00+01", true},
		{"cancelled", event("Europe/Paris", "03-01 11:59+01", "03-01 12:00+01"), "03-20 13:00+01", "03-20 13:00+01", false},
	} {
		change := Change{Before: paris("03-20 09:00+01"), After: c.after}
		if got, past := change.newTime(at(c.due), at("03-01 12:00+01")); got != at(c.want) || past != c.past {
			t.Errorf("%s: got %v, past %v, want %v, past %v", c.name, got, past, at(c.want), c.past)
		}
	}
}

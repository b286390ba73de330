package typed

import (
	"strings"
	"testing"
	"time"
)

func TestCityTable(t *testing.T) {
	for line := range strings.Lines(cities) {
		words := strings.Fields(line)
		if _, err := time.LoadLocation(words[0]); err != nil {
			t.Error(err)
		}
		for _, key := range words[1:] {
			if CityKey(key) != key {
				t.Errorf("nobody can type %q: generate the table again", key)
			}
		}
	}
	for name, want := range map[string]string{
		"St. Paul": "America/Chicago", "Saint-Étienne": "Europe/Paris", "Geneva": "Europe/Zurich", "Barcelona": "Europe/Madrid",
		"Frisco": "America/Chicago", "San José": "America/Costa_Rica America/Los_Angeles", "": "", "-": "",
	} {
		if got := strings.Join(cityZones(name), " "); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

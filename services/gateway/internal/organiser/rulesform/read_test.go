package rulesform

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type form = gatewayv1.RulesForm

func at(text string) fact.UnixMilli {
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return fact.UnixMilli(t.UnixMilli())
}

func zoneOf(t testing.TB, name string) []fact.ZoneOffset {
	t.Helper()
	zone, err := rules.ZoneNamed(name)
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

// harbour has values that the form cannot show exactly. It closes in the hour that occurs twice.
func harbour(t testing.TB) named {
	t.Helper()
	r := rules.Tokyo2020()
	r.Name, r.Sports, r.Zone, r.UploadGrace = "Harbour  Days", rules.Collectibles()[:3], zoneOf(t, "Europe/Paris"), 100*time.Minute+time.Millisecond
	r.Opens, r.Closes = at("2027-06-01T00:00:00+02:00"), at("2027-10-31T02:30:17.123+01:00")
	return named{r, "Europe/Paris"}
}

func TestReadForm(t *testing.T) {
	old := harbour(t)
	if same, p := readForm(old.form(), old); len(p) > 0 || !reflect.DeepEqual(same, old) {
		t.Fatalf("an unchanged form: got %+v and %v", same, p)
	}
	for want, edit := range map[string]func(*form){
		"name=Café Days":                func(f *form) { f.SetName(" Cafe\u0301\u00a0Days\n") },
		"gold=1000":                     func(f *form) { f.SetGold("１,000 ") },
		"graceHours=1.5":                func(f *form) { f.SetGraceHours("1,5") },
		"graceHours=48":                 func(f *form) { f.SetGraceHours("2 days") },
		"timeZone=Europe/Berlin":        func(f *form) { f.SetTimeZone("berlin") },
		"opens=2027-06-01 09:00":        func(f *form) { f.SetOpeningTime("09:00") },
		"closes=2027-10-31":             func(f *form) { f.SetClosingTime("00:00") },
		"opens=":                        func(f *form) { f.SetFirstDay("") },
		"order=Leaf, Spark, Wave":       func(f *form) { c := f.GetCollectibles(); c[0], c[1] = c[1], c[0] },
		"collectible=Acme / 火花 / Acme":  func(f *form) { f.GetCollectibles()[0].SetName("Acme"); f.GetCollectibles()[0].SetFrench(" ") },
		"name:missing gold:medal_order": func(f *form) { f.SetName(" \u200b"); f.SetGold("100") },
		"name:too_long":                 func(f *form) { f.SetName(strings.Repeat("祭", 22)) },
		"bronze:bad_number":             func(f *form) { f.SetBronze("ten") },
		"graceHours:bad_hours":          func(f *form) { f.SetGraceHours("NaN") },
		"timeZone:bad_zone":             func(f *form) { f.SetTimeZone("Atlantis") },
		"firstDay:bad_day":              func(f *form) { f.SetFirstDay("0027-06-01") },
		"closingTime:bad_time":          func(f *form) { f.SetClosingTime("02:15") },
		"lastDay:time_without_day":      func(f *form) { f.SetLastDay("") },
		"lastDay:before_opening":        func(f *form) { f.SetLastDay("2027-05-31") },
		"collectibles:bad_count":        func(f *form) { f.SetCollectibles(nil) },
		"name:bad_id":                   func(f *form) { f.GetCollectibles()[1].SetId("spark") },
	} {
		f := old.form()
		edit(f)
		next, p := readForm(f, old)
		var got []string
		for _, problem := range p {
			got = append(got, problem.GetField()+":"+problem.GetCode())
		}
		if len(p) == 0 {
			for _, d := range differences(old, next) {
				got = append(got, d.GetField()+"="+d.GetAfter())
			}
			if next.PendingFor != old.PendingFor || !strings.HasPrefix(want, "closes") && next.Closes != old.Closes {
				t.Errorf("%s: an untouched value changed: %v", want, rules.Differences(old.Rules, next.Rules, 0))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestNewZoneKeepsLocalTimes(t *testing.T) {
	old := harbour(t)
	f := old.form()
	f.SetTimeZone("Tokyo")
	if next, p := readForm(f, old); len(p) > 0 || next.Opens != at("2027-06-01T00:00:00+09:00") || next.Closes != at("2027-10-31T02:30:00+09:00") {
		t.Errorf("got %v to %v, and %v", next.Opens, next.Closes, p)
	}
}

func TestDeriveID(t *testing.T) {
	taken := map[string]bool{"spark": true}
	for name, want := range map[string]string{"Café & Crème": "cafe-creme", "Table Tennis": "table-tennis", "Spark": "spark-2"} {
		if got := deriveID(name, taken); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
	for _, pair := range [][2]string{{"桜", "梅"}, {"A棟", "A館"}, {"The Very Long Sponsor One", "The Very Long Sponsor Two"}} {
		if a, b := deriveID(pair[0], nil), deriveID(pair[1], nil); a == b || !rules.IsID(a) {
			t.Errorf("%q: got %s and %s, want two valid ids", pair, a, b)
		}
	}
}

func TestGuessZone(t *testing.T) {
	now := at("2027-06-01T00:00:00Z")
	for _, name := range commonZones {
		if got := guessZone("", zoneOf(t, name), now); got == "" {
			t.Errorf("%s is not recognised", name)
		}
	}
	for _, tt := range [][3]string{ // the zone, the rules file's name and the guess
		{"Europe/Lisbon", "Europe/Lisbon", "Europe/Lisbon"},
		{"Europe/Lisbon", "Asia/Tokyo", "Europe/London"},
		{"Pacific/Kiritimati", "", "Etc/GMT-14"},
		{"Pacific/Chatham", "", ""},
	} {
		if got := guessZone(tt[1], zoneOf(t, tt[0]), now); got != tt[2] {
			t.Errorf("%q: got %q", tt, got)
		}
	}
}

// BenchmarkGuessedForm measures the work of one poll if the zone has no saved name and is the last to be tried.
func BenchmarkGuessedForm(b *testing.B) {
	r := harbour(b)
	r.Zone = zoneOf(b, commonZones[len(commonZones)-1])
	for b.Loop() {
		r.zone = guessZone("", r.Zone, r.Opens)
		r.form()
	}
}

// FuzzReadForm checks that a form without problems gives valid rules, whose own form changes nothing.
func FuzzReadForm(f *testing.F) {
	f.Add("Harbour", "2027-06-03", "18:00", "Europe/Paris", "7", "24")
	f.Add("桜", "3 June 2027", "6 PM", "santiago", "０", "90m")
	f.Add("\xff", "2098-12-31", "23:59 -12:00", "", "-1", "1e3")
	old := harbour(f)
	f.Fuzz(func(t *testing.T, name, day, clock, zone, number, grace string) {
		typed := old.form()
		typed.SetCollectibles(append(typed.GetCollectibles(), gatewayv1.RulesCollectible_builder{Name: name, French: name}.Build()))
		typed.SetName(name)
		typed.SetLastDay(day)
		typed.SetClosingTime(clock)
		typed.SetTimeZone(zone)
		typed.SetBronze(number)
		typed.SetGraceHours(grace)
		next, p := readForm(typed, old)
		if len(p) > 0 {
			return
		}
		if err := rules.Check(next.Rules); err != nil {
			t.Fatal(err)
		}
		if again, p := readForm(next.form(), next); len(p) > 0 || !reflect.DeepEqual(again, next) {
			t.Fatal(p, rules.Differences(next.Rules, again.Rules, 0))
		}
	})
}

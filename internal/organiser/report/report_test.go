package report

import (
	"encoding/binary"
	"errors"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/input/table"
	"pinfold/internal/organiser/brand"
)

// event feeds a Fold with a synthetic log.
type event struct {
	*testing.T
	fold *Fold
	seq  fact.Seq
}

func newEvent(t *testing.T, zone string) *event {
	t.Helper()
	r, err := rules.Parse([]byte(strings.Replace(string(rules.Default()), "Asia/Tokyo", zone, 1)))
	if err != nil {
		t.Fatal(err)
	}
	e := &event{T: t, fold: NewFold(10_000)}
	e.add(0, fact.Record{Fact: fact.RulesAdopted{Rules: r}})
	return e
}

func (e *event) add(stored fact.UnixMilli, r fact.Record) fact.Seq {
	e.seq++
	e.fold.Step(fact.Entry{Seq: e.seq, Stored: stored, Record: r})
	return e.seq
}

func wearerID(n int) (id fact.WearerID) {
	binary.BigEndian.PutUint64(id[:], uint64(n))
	return id
}

// befriend records a tap that is uploaded three days later.
func (e *event) befriend(a, b int, at time.Time) {
	signed := fact.UnixMilli(at.UnixMilli())
	stored, half := signed.Add(72*time.Hour), fact.Record{Fact: fact.HalfReported{Half: fact.Half{Time: signed}}}
	mate, cause := e.add(stored, half), e.add(stored, half)
	e.add(stored, fact.Record{Fact: fact.FriendshipFormed{Lo: wearerID(a), Hi: wearerID(b), Mate: mate}, Derivation: fact.Derivation{Cause: cause}})
}

func (e *event) report(names NameFunc) *Report {
	e.Helper()
	r, err := e.fold.Report(fact.UnixMilli(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC).UnixMilli()), names)
	if err != nil {
		e.Fatal(err)
	}
	return r
}

func (e *event) files(look brand.Look, language Language, names NameFunc) map[string]string {
	e.Helper()
	files, err := e.report(names).Files(look, language)
	if err != nil {
		e.Fatal(err)
	}
	byName := map[string]string{}
	for _, f := range files {
		byName[f.Name] = string(f.Content)
	}
	return byName
}

// TestHours compares the days and hours with the standard library's, for a tap every 15 minutes around each change of the clocks.
func TestHours(t *testing.T) {
	for _, c := range []struct {
		zone, date string
		hours      int
	}{
		{"Europe/Paris", "2026-10-25", 25},
		{"Europe/Paris", "2026-03-29", 23},
		{"America/Santiago", "2026-04-04", 25}, // the clocks go back at midnight
		{"America/Santiago", "2026-09-06", 23}, // the day begins at 01:00
		{"Australia/Lord_Howe", "2026-04-05", 25},
		{"Asia/Kathmandu", "2026-05-01", 24},
		{"Pacific/Kiritimati", "2026-05-01", 24},
		{"Etc/GMT+12", "2026-05-01", 24},
	} {
		t.Run(c.zone+" "+c.date, func(t *testing.T) {
			location, err := time.LoadLocation(c.zone)
			day, dateErr := time.Parse(time.DateOnly, c.date)
			if err := errors.Join(err, dateErr); err != nil {
				t.Fatal(err)
			}
			const key = "2006-01-02 15 -07:00"
			e, want := newEvent(t, c.zone), map[string]uint64{}
			for at := day.Add(-24*time.Hour + time.Minute); at.Before(day.Add(48 * time.Hour)); at = at.Add(fact.SlotLength) {
				e.befriend(0, int(e.seq), at)
				want[at.In(location).Format(key)]++
			}
			for _, d := range e.report(nil).Days {
				if d.Date.String() == c.date && len(d.Hours) != c.hours {
					t.Errorf("the day has %d hours, want %d", len(d.Hours), c.hours)
				}
				for _, h := range d.Hours {
					if k := h.Start.Format(key); h.Formed != want[k] || !strings.HasPrefix(k, d.Date.String()) {
						t.Errorf("%v, hour %s: got %d, want %d", d.Date, k, h.Formed, want[k])
					}
					delete(want, h.Start.Format(key))
				}
			}
			if len(want) > 0 {
				t.Errorf("missing hours: %v", want)
			}
		})
	}
}

func TestTapTime(t *testing.T) {
	const uploaded, hour, year seconds = 1_800_000_000, 3600, 365 * 24 * 3600
	for name, c := range map[string]struct{ first, second, want seconds }{
		"uploaded late":                {uploaded - 50*hour, uploaded - 50*hour + 3, uploaded - 50*hour},
		"request accepted later":       {uploaded - 1, uploaded + hour, uploaded - 1},
		"first clock not set":          {0, uploaded - hour, uploaded - hour},
		"first clock fast":             {uploaded + year, uploaded - hour, uploaded - hour},
		"first clock a year slow":      {uploaded - year, uploaded - hour, uploaded - hour},
		"neither clock set":            {0, 0, uploaded},
		"both clocks fast":             {uploaded + hour, uploaded + hour, uploaded},
		"old times that disagree":      {uploaded - year, uploaded - 2*year, uploaded},
		"old times that confirm it":    {uploaded - year, uploaded - year + 5, uploaded - year},
		"one clock unset and one 1970": {0, 5, uploaded},
	} {
		if got := tapTime(halfTimes{c.first, uploaded}, halfTimes{c.second, uploaded + 2*hour}); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestDistribution(t *testing.T) {
	for most := 1; most < 600; most++ {
		people := make([]uint64, most+1)
		var counts []int
		for friends := range people {
			people[friends] = uint64(friends*7+most) % 3
			if friends == most {
				people[friends]++
			}
			counts = append(counts, slices.Repeat([]int{friends}, int(people[friends]))...)
		}
		bins, sum := histogram(people), uint64(0)
		for _, b := range bins {
			sum += b.value
		}
		if sum != uint64(len(counts)) || len(bins) > maxBins+1 {
			t.Fatalf("up to %d friends: %d bins hold %d of %d people", most, len(bins), sum, len(counts))
		}
		want := float64(counts[(len(counts)-1)/2]+counts[len(counts)/2]) / 2
		if got := median(people, sum); got != want {
			t.Fatalf("up to %d friends: median %v, want %v", most, got, want)
		}
	}
}

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		part, whole uint64
		want        string
	}{{0, 5, "0%"}, {1, 1000, "<1%"}, {2, 3, "67%"}, {999, 1000, ">99%"}, {7, 7, "100%"}} {
		if got := newWords("en").percent(c.part, c.whole); got != c.want {
			t.Errorf("%d of %d: got %s, want %s", c.part, c.whole, got, c.want)
		}
	}
}

// fullEvent has something in every section of the page, over more days than the page charts by hour.
func fullEvent(t *testing.T) *event {
	e := newEvent(t, "Europe/Paris")
	for day := range maxHourCharts + 5 {
		e.befriend(0, day+1, time.Date(2026, 10, 1+day, 0, 30, 0, 0, time.UTC))
	}
	e.befriend(1, 2, time.Date(2026, 10, 25, 1, 30, 0, 0, time.UTC))
	e.add(0, fact.Record{Fact: fact.MedalAwarded{Wearer: wearerID(0), Medal: fact.Bronze}, Derivation: fact.Derivation{Cause: 4}})
	e.add(0, fact.Record{Fact: fact.AwardRevoked{Cause: 4}})
	e.add(0, fact.Record{Fact: fact.AwardRevoked{Cause: 4}})
	e.fold.AddSteps([]StepDay{{Date: 20_730, Steps: 12_345, GoalReached: true}})
	e.fold.SetInvitations(40, 20)
	return e
}

func TestPageInEveryLanguage(t *testing.T) {
	// The mistakes are an unfilled placeholder, a value that html/template rejected, a division by 0 and a missing phrase.
	mistake := regexp.MustCompile(`\{\w+\}|ZgotmplZ|NaN|Inf|<(h\d|p|dt|small|figcaption)></`)
	for language, steps := range map[Language]string{"en": "12,345", "ja": "12,345", "fr": "12\u00a0345"} {
		full := fullEvent(t).files(brand.Look{}, language, func(fact.WearerID) (string, string, error) { return "Ana", "", nil })[PageName]
		empty := newEvent(t, "UTC").files(brand.Look{}, language, nil)[PageName]
		if found := mistake.FindString(full + empty); found != "" {
			t.Errorf("%v: the page contains %q", language, found)
		}
		for _, want := range []string{steps, "02:00 UTC+01:00", "02:00 UTC+02:00", "<h1><bdi>Tokyo 2020", newWords(language).Say("medalsRevoked", "n", 1)} {
			if !strings.Contains(html.UnescapeString(full), want) {
				t.Errorf("%v: the page lacks %q", language, want)
			}
		}
		if got := strings.Count(full, `class="day"`); got != maxHourCharts {
			t.Errorf("%v: %d charts by hour, want %d", language, got, maxHourCharts)
		}
		if strings.Contains(empty, newWords(language).Say("invited")) {
			t.Errorf("%v: the page counts invitations for an event without any", language)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	const name, organisation = `<script src="https://example.org/x.js"></script>`, `=1+1;@SUM(A1) "R&D" 山田`
	look := brand.Look{Name: `</title><img src=x>`, Accent: "#ffd400", Logo: []byte("\x89PNG")}
	files := fullEvent(t).files(look, "en", func(fact.WearerID) (string, string, error) { return name, organisation, nil })
	page := files[PageName]
	for _, want := range []string{name, organisation, look.Name, look.LogoURI(), look.Fill(), look.OnLight()} {
		if !strings.Contains(html.UnescapeString(page), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if found := regexp.MustCompile(`<script|url\(|@import|<[^>]* (src|href)=([^"]|"[^d])`).FindString(page); found != "" {
		t.Errorf("the page is not self-contained: %s", found)
	}
	people := files["report-people.csv"]
	if strings.Contains(people, `"=`) || strings.Contains(people, ";@") {
		t.Errorf("a spreadsheet would find a formula in %s", people)
	}
	parsed, err := table.Parse([]byte(people), table.Options{})
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for row, err := range parsed.Rows() {
		if err == nil && row.Cell(0) == name && row.Cell(1) == organisation {
			found++
		}
	}
	if want := len(fullEvent(t).fold.wearers); found != want {
		t.Errorf("%d rows read back unchanged, want %d", found, want)
	}
}

func TestErasedWearerIsNeverNamed(t *testing.T) {
	e := newEvent(t, "UTC")
	e.befriend(1, 2, time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC))
	e.add(0, fact.Record{Fact: fact.WearerErased{Wearer: wearerID(1)}})
	r := e.report(func(id fact.WearerID) (string, string, error) { return fmt.Sprint(id), "", nil })
	if len(r.People) != 1 || r.People[0].Name != wearerID(2).String() || r.Totals.GetJoined() != 2 {
		t.Errorf("got %v of %d people, want only the second of two", r.People, r.Totals.GetJoined())
	}
}

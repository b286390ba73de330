package initcmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/organiser/rulesfile"
	"pinfold/internal/storage/eventlog"
)

var march10 = time.Date(2027, 3, 10, 0, 0, 0, 0, time.UTC)

// checkAnswers parses each typed answer. A wanted value that starts with "!" is part of the error.
func checkAnswers(t *testing.T, parse func(string) (any, error), cases map[string][]string) {
	t.Helper()
	for want, answers := range cases {
		for _, typed := range answers {
			got, err := parse(typed)
			if message, refused := strings.CutPrefix(want, "!"); refused && (err == nil || !strings.Contains(err.Error(), message)) ||
				!refused && (err != nil || fmt.Sprint(got) != want) {
				t.Errorf("%q: got %v, %v, want %s", typed, got, err, want)
			}
		}
	}
}

func TestDays(t *testing.T) {
	checkAnswers(t, func(s string) (any, error) {
		d, err := parseDays(s, march10)
		return formatDay(d.first) + " " + formatDay(d.last), err
	}, map[string][]string{
		"2027-06-01 2027-06-03": {
			"2027-06-01 to 2027-06-03", "2027-06-01..2027-06-03", "2027-06-01 - 2027-06-03", "2027-06-01-2027-06-03", "2027-06-01/2027-06-03",
			"2027/6/1 – 2027/6/3", "2027-06-01 to 03", "1-3 June 2027", "1–3 jun", "June 1-3, 2027", "June 1st to 3rd", " '1 - 3 JUNE' ",
			"from Tuesday, 1 June until Thu 3 June 2027", "1.6.2027 - 3.6.2027", "du 1er au 3 juin 2027", "2027年6月1日〜3日", "２０２７年６月１日から６月３日",
		},
		"2027-06-13 2027-06-13": {"2027-06-13", "13/06/2027", "6/13/2027", "13 June", "Jun 13, 2027", "13-Jun-2027", "13-06-2027"},
		"2027-06-01 2027-06-13": {"1-13 June", "1-13.6.2027"},
		"2027-03-10 2027-03-11": {"today to tomorrow", "Today - 11 March"},
		"2027-03-09 2027-03-12": {"9-12 March"},
		"2028-02-01 2028-02-02": {"1-2 Feb"},
		"2027-12-30 2028-01-02": {"30 Dec - 2 Jan", "30 Dec - 2 Jan 2028", "Dec 30, 2027 to Jan 2"},
		" ":                     {"no limit", "None"},
		"!could be swapped":     {"01/06/2027", "01/06/2027 - 03/06/2027", "01-06-2027"},
		"!in the past":          {"2026-06-01", "1-3 March 2027"},
		"!before the first":     {"2027-06-03 to 2027-06-01", "3-1 June"},
		"!want a day":           {"June", "June 2027", "2027-06", "2027-02-30", "1-Jun-27", "1 June 27", "1/6/27", "3", "1-3", "2027-06-01 09:00", "soon", "2100-01-01"},
	})
}

func TestSize(t *testing.T) {
	checkAnswers(t, func(s string) (any, error) { return parseSize(s) }, map[string][]string{
		"600":   {"600", "0600", " 600 ", "６００", "about 600", "~600", "600 people", "500-600", "600+", "約600人", "ca. 600"},
		"1200":  {"1,200", "1.200", "1 200", "1\u202f200", "1'200", "1.2k", "1,2 K"},
		"!want": {"1", "0", "-5", "many", "1.5", "2 million", "1000001", "99999999999999999999"},
	})
}

func TestZone(t *testing.T) {
	checkAnswers(t, func(s string) (any, error) { return parseZone(s) }, map[string][]string{
		"Europe/Lisbon":                     {"Europe/Lisbon", "europe/lisbon", "Lisbon", `"Europe/Lisbon"`},
		"America/New_York":                  {"new york", "EST", "America/New York"},
		"America/Sao_Paulo":                 {"São Paulo"},
		"Asia/Tokyo":                        {"JST", "TOKYO", "Osaka", "大阪", "東京"},
		"America/Los_Angeles":               {"San Francisco", "seattle", "Portland"},
		"Europe/Berlin":                     {"Munich", "München", "Cologne", "ミュンヘン"},
		"!America/Caracas or Europe/Madrid": {"Valencia"},
		"UTC":                               {"utc"},
		"Etc/GMT-2":                         {"UTC+2", "+02:00", "GMT +2"},
		"!want a time zone":                 {"Atlantis", "Local", "Europe", "../../etc/passwd", "+5:30"},
	})
}

func TestAddress(t *testing.T) {
	for proxy, cases := range map[bool]map[string][]string{
		false: {
			"{7480  }":             {"localhost", "http://localhost/", "127.0.0.1", "LOCALHOST:7480"},
			"{8080  }":             {"localhost:8080", "http://[::1]:8080"},
			"{ pins.example.org }": {"pins.example.org", "https://Pins.Example.org/", "http://pins.example.org", "pins.example.org:443"},
			"!phones need HTTPS":   {"192.168.1.20", "pins.example.org:8443", "laptop", "laptop.local"},
			"!a path":              {"example.org/pins"},
			"!want a port":         {"localhost:99999"},
		},
		true: {"{  https://pins.example.org:8443}": {"pins.example.org:8443"}},
	} {
		checkAnswers(t, func(s string) (any, error) { return parseAddress(s, proxy) }, cases)
	}
}

func TestID(t *testing.T) {
	checkAnswers(t, func(s string) (any, error) {
		name, dir, _ := strings.Cut(s, "|")
		return deriveID(name, dir), nil
	}, map[string][]string{
		"fete-de-l-ete-2027":              {"Fête de l été 2027!"},
		"grosse-strassenfest":             {"Große Straßenfest"},
		"tgs":                             {"東京ゲームショウ2027|tgs"},
		"event-2027":                      {"東京ゲームショウ2027|東京"},
		"the-international-conference-on": {"The International Conference on Pins"},
	})
}

// TestEverySize checks that each size gives valid rules, in which the gold medal is within reach and unlocks every collectible.
func TestEverySize(t *testing.T) {
	for size := 2; size <= maxSize; size += 1 + size/3 {
		rules, _, err := event{ID: "x", Name: "X", Zone: time.UTC, Size: size}.render()
		f := rulesfile.Parse(rules)
		if err != nil || len(f.Problems) > 0 {
			t.Fatalf("size %d: %v, %v", size, err, f.Problems)
		}
		r := f.Rules
		if !r.QRTaps || size > 3 && int(r.Medals.Gold) >= size || uint32(len(r.Sports)-1)*r.FriendsPerBackground > r.Medals.Gold {
			t.Errorf("size %d: %+v, with %d collectibles, one every %d friends", size, r.Medals, len(r.Sports), r.FriendsPerBackground)
		}
	}
}

// FuzzAnswers checks that whatever the parsers accept ends up unchanged in valid files.
func FuzzAnswers(f *testing.F) {
	for _, seed := range []string{`Bob's "Fair" // #1 $HOME`, "1-3 June", "Lisbon", "1.2k", "pins.example.org", "localhost:0", "/mnt/a #b/$X"} {
		f.Add(seed, false)
	}
	f.Fuzz(func(t *testing.T, typed string, proxy bool) {
		e := event{ID: deriveID(typed, typed), Name: "X", Zone: time.UTC, Size: 10}
		if name, err := parseName(typed); err == nil {
			e.Name = name
		}
		if size, err := parseSize(typed); err == nil {
			e.Size = size
		}
		if zone, err := parseZone(typed); err == nil {
			e.Zone = zone
		}
		if _, err := quoteSetting(typed); err == nil {
			e.Backup = typed
		}
		e.Days, _ = parseDays(typed, march10)
		e.Address, _ = parseAddress(typed, proxy)
		rules, text, err := e.render()
		if err != nil {
			t.Fatal(err)
		}
		if parsed := rulesfile.Parse(rules); len(parsed.Problems) > 0 || parsed.Rules.Name != e.Name {
			t.Errorf("the rules have the name %q and the problems %v", parsed.Rules.Name, parsed.Problems)
		}
		settings, err := eventdir.ParseSettings(string(text))
		if err != nil || eventlog.CheckGames(settings["PINFOLD_GAMES"]) != nil || settings["PINFOLD_BACKUP"] != e.Backup ||
			settings["PINFOLD_DOMAIN"] != e.Address.Domain || settings["PINFOLD_PUBLIC_URL"] != e.Address.PublicURL {
			t.Errorf("the settings are %q, %v", settings, err)
		}
	})
}

package rulesfile_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/rulesfile"
)

const strict = `{
  "name": "Pin Days // 2027",
  "sports": [{"id": "tram", "english": "Elétrico"}],
  "friends_per_background": 1,
  "starter_backgrounds": 1,
  "medals": {"bronze": 10, "silver": 20, "gold": 40},
  "time_zone": "Europe/Lisbon",
  "step_goal": 8000,
  "pending_for": "48h",
  "opens": "2027-06-25T09:00:00+01:00",
  "closes": "2027-06-28T00:00:00+01:00",
  "upload_grace": "24h"
}
`

func TestWrittenFormsGiveTheStrictRules(t *testing.T) {
	want, err := rules.Parse([]byte(strict))
	if err != nil {
		t.Fatal(err)
	}
	for name, edits := range map[string][]string{
		"BOM and CRLF": {"{\n", "\ufeff{\r\n", "\n", "\r\n"},
		"Windows-1252": {"é", "\xe9"},
		"comments":     {"{\n", "// Rules\n{ /* first */\n", "\"24h\"\n}\n", "\"24h\", // late\n} // end"},
		"local values": {"Europe/Lisbon", "europe/lisbon", "48h", "2d", "T09:00:00+01:00", " 09:00", "28T00:00:00+01:00", "27"},
	} {
		got := rulesfile.Parse([]byte(strings.NewReplacer(edits...).Replace(strict)))
		if got.Problems != nil || !reflect.DeepEqual(got.Rules, want) || rules.ZoneName(got.JSON) != "Europe/Lisbon" {
			t.Errorf("%s: got %s, %v", name, got.JSON, got.Problems)
		}
	}
	if got := rulesfile.Parse(rules.Default()); string(got.JSON) != string(rules.Default()) {
		t.Errorf("the default rules changed: %s", got.JSON)
	}
}

func TestProblems(t *testing.T) {
	for _, tt := range []struct{ old, new, want string }{
		{"2027-06-25T09:00:00+01:00", "01/02/2027", `opens "01/02/2027": want a time with the year first`},
		{"2027-06-28T00:00:00+01:00", "2027-10-31 01:30", `closes "2027-10-31 01:30": the clocks change`},
		{"48h", "48", `pending_for "48": want a duration with a unit`},
		{"Europe/Lisbon", "Lisbon", `time_zone "Lisbon": must be an IANA time zone`},
		{"8000,", "8000", "rules: line 9, column 3"},
		{`"48h"`, "“48h”", "use straight quotes"},
		{"8000,", `8000, "pending_for": "2d",`, "pending_for: must appear only once"},
		{"8000", strings.Repeat("[", 500_000), "must be JSON"},
	} {
		err := errors.Join(rulesfile.Parse([]byte(strings.Replace(strict, tt.old, tt.new, 1))).Problems...)
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%.40s: got %v, want %q", tt.new, err, tt.want)
		}
	}
}

// FuzzParse checks that every strict file keeps its meaning.
func FuzzParse(f *testing.F) {
	f.Add([]byte(strict))
	f.Add([]byte(`["time_zone", /* */]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		got := rulesfile.Parse(data)
		if want, err := rules.Parse(data); err == nil && !reflect.DeepEqual(got.Rules, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

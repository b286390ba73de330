package film_test

import (
	"bytes"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/audit/film"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
)

const begin = fact.UnixMilli(1_626_998_400_000) // 23 July 2021, midnight UTC

// log returns a log in which two people get a pin, and become friends after so long each time, with somebody new.
func log(t *testing.T, after ...time.Duration) iter.Seq2[eventlog.Message, error] {
	t.Helper()
	var list []eventlog.Message
	add := func(at time.Duration, f fact.Fact, d fact.Derivation) {
		payload, err := eventlog.Encode(fact.Record{Fact: f, Derivation: d})
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, eventlog.Message{Seq: fact.Seq(len(list) + 1), Stored: begin.Add(at), Family: f.Family(), Payload: payload})
	}
	add(0, fact.RulesAdopted{Rules: rules.Tokyo2020()}, fact.Derivation{})
	add(0, fact.PinPaired{Wearer: fact.WearerID{1}, Proof: fact.Proof{Pin: fact.PinID{1}}}, fact.Derivation{})
	for i, at := range after {
		add(at, fact.PinPaired{Wearer: fact.WearerID{byte(i + 2)}, Proof: fact.Proof{Pin: fact.PinID{byte(i + 2)}}}, fact.Derivation{})
		add(at, fact.FriendshipFormed{Lo: fact.WearerID{1}, Hi: fact.WearerID{byte(i + 2)}, Mate: 1}, fact.Derivation{Cause: fact.Seq(len(list)), Count: 1})
	}
	return func(yield func(eventlog.Message, error) bool) {
		for _, m := range list {
			if !yield(m, nil) {
				return
			}
		}
	}
}

// TestStretch makes films of a morning and an evening: each holds its stretch, begins with what was there, and tells nothing of the night.
func TestStretch(t *testing.T) {
	const night = 12 * time.Hour
	messages := log(t, time.Minute, 2*time.Minute, night, night+time.Minute)
	consents := film.Consents{People: []film.Consent{{Wearer: fact.WearerID{1}, Name: "Ann"}, {Wearer: fact.WearerID{2}}, {Wearer: fact.WearerID{4}}}}
	at := func(d time.Duration) fact.UnixMilli { return begin.Add(d) }
	for _, tt := range []struct {
		what         string
		film         film.Film
		from, to     fact.UnixMilli
		people, pace int
	}{
		{"all", film.Film{Consents: consents, Pace: 60}, at(0), at(night + 150*time.Second), 3, 60},
		{"the morning", film.Film{Consents: consents, Pace: 60, To: at(time.Hour)}, at(0), at(210 * time.Second), 2, 60},
		{"the evening", film.Film{Consents: consents, From: at(time.Hour)}, at(night), at(night + 150*time.Second), 3, 1},
		{"nobody", film.Film{Pace: 60}, at(0), at(night + 150*time.Second), 0, 60},
	} {
		var page bytes.Buffer
		made, err := tt.film.Make(t.Context(), &page, messages)
		if err != nil || made.From != tt.from || made.To < tt.to || made.To > tt.to.Add(20*time.Second) || made.People != tt.people || made.Pace != float64(tt.pace) {
			t.Errorf("%s: got %+v, %v, want %+v", tt.what, made, err, tt)
		}
		if made.Changes < 2 || made.Changes > 20 { // some for each tap
			t.Errorf("%s: %d changes", tt.what, made.Changes)
		}
	}
	if _, err := (film.Film{From: at(2 * night)}).Make(t.Context(), &bytes.Buffer{}, messages); err == nil {
		t.Error("a film of nothing was made")
	}
}

// TestTeamsAndPins reads a consents file with a pin. The film has only the teams of the people in it.
func TestTeamsAndPins(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "teams.csv"), []byte("Atlantis\nLilliput\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const design = `{"shape":"arch","metal":"gold","palette":"ruby","pattern":"rays","motif":"fox"}`
	consents, err := film.ReadConsents(fmt.Appendf(nil, `{"games":"tokyo2020","people":[{"wearer":%q,"design":%s,"team":"atlantis"}]}`, fact.WearerID{1}, design))
	if err != nil || consents.People[0].Design.Motif != "fox" {
		t.Fatalf("got %+v, %v", consents, err)
	}
	var page strings.Builder
	if _, err := (film.Film{Consents: consents, Branding: dir}).Make(t.Context(), &page, log(t, time.Minute)); err != nil {
		t.Fatal(err)
	}
	if own, other := strings.Contains(page.String(), `"Atlantis"`), strings.Contains(page.String(), `"Lilliput"`); !own || other {
		t.Errorf("the film has the member's team: %v, and the other team: %v", own, other)
	}
}

func TestConsents(t *testing.T) {
	wearer := fact.WearerID{1}.String()
	now := time.UnixMilli(int64(begin))
	good := fmt.Sprintf(`{"games":"tokyo2020","made_ms":%d,"people":[{"wearer":%q,"name":"Ann"}]}`, begin, wearer)
	c, err := film.ReadConsents([]byte(good))
	if err != nil || len(c.People) != 1 || c.Check("tokyo2020", now.Add(time.Hour)) != nil {
		t.Errorf("got %+v, %v", c, err)
	}
	for rule, err := range map[string]error{
		"but the log is for paris2024": c.Check("paris2024", now), "needs today's": c.Check("tokyo2020", now.Add(25*time.Hour)),
	} {
		if err == nil || !strings.Contains(err.Error(), rule) {
			t.Errorf("got %v, want that %s", err, rule)
		}
	}
	for _, change := range [][2]string{
		{`"Ann"`, `"A\u202enn"`}, {`"Ann"`, `"` + strings.Repeat("n", 81) + `"`}, {`"name"`, `"title"`}, {wearer, "ann"}, {"tokyo2020", "TOKYO"}, {"}]}", "}]}{}"},
	} {
		if _, err := film.ReadConsents([]byte(strings.Replace(good, change[0], change[1], 1))); err == nil {
			t.Errorf("%s in place of %s: it is read", change[1], change[0])
		}
	}
}

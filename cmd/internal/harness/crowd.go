package harness

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"testing"

	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/testkit/testseed"
)

// ConferenceFile is the default path of the SFHH conference data. PINFOLD_TEST_CONTACTS overrides it.
const ConferenceFile = "../../../../shared/data/contacts/SFHH_tij.dat.gz"

// noConference says what is missing, and where it is had.
const noConference = "no real contacts: %v. Get SFHH_tij.dat.gz, the conference SFHH of 2009, from http://www.sociopatterns.org/datasets/ " +
	"(CC0), and name it in PINFOLD_TEST_CONTACTS. MADE UP contacts are played instead"

// sfhhSummary is what that conference must give, of people, taps and awards.
var sfhhSummary = crowd.Summary{
	People: 403, Taps: 26040, Friendships: 9565, Medals: crowd.Medals{Bronze: 158, Silver: 26, Gold: 5},
	Backgrounds: 3670, CompleteCollections: 2, Halves: 52080,
}

// Conference returns the contacts of the SFHH conference and their expected results. If the data is missing, it logs that and returns a
// synthetic crowd.
func Conference(t testing.TB) (crowd.Contacts, crowd.Summary) {
	t.Helper()
	path := cmp.Or(os.Getenv("PINFOLD_TEST_CONTACTS"), ConferenceFile)
	if _, err := os.Stat(path); err != nil {
		t.Logf(noConference, err)
		c := crowd.Synthetic(200, 2, 1)
		return c, Expect(c)
	}
	c, err := crowd.ReadContacts(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := Expect(c); got != sfhhSummary {
		t.Fatalf("the dumb model says %+v, the data %+v", got, sfhhSummary)
	}
	return c, sfhhSummary
}

// Expect computes the expected results of a crowd with a simple reference model.
func Expect(c crowd.Contacts) crowd.Summary {
	friends := make([]map[int]bool, c.People)
	for i := range friends {
		friends[i] = map[int]bool{}
	}
	for _, e := range c.Encounters {
		friends[e.A][e.B], friends[e.B][e.A] = true, true
	}
	s := crowd.Summary{People: c.People, Taps: len(c.Encounters), Halves: uint64(2 * len(c.Encounters))}
	for _, of := range friends {
		n := len(of)
		s.Friendships += uint64(n)
		s.Backgrounds += uint64(min(n/5, 33))
		s.CompleteCollections += Count(n >= 165)
		s.Medals.Bronze += Count(n >= 50)
		s.Medals.Silver += Count(n >= 100)
		s.Medals.Gold += Count(n >= 151)
	}
	s.Friendships /= 2
	return s
}

// Count returns 1 for true and 0 for false.
func Count(yes bool) uint64 {
	if yes {
		return 1
	}
	return 0
}

// WithoutTimings clears the fields of a summary that differ between runs.
func WithoutTimings(s crowd.Summary) crowd.Summary {
	s.Seconds, s.HalvesPerSecond, s.Answer = 0, 0, crowd.Waited{}
	return s
}

// WantSummary compares a crowd's results with the expected ones. It allows for halves that were delivered again after a lost response.
func WantSummary(t *testing.T, got, want crowd.Summary) {
	t.Helper()
	t.Logf("%d halves in the log, %d of them duplicates; %.1f s", got.Halves, got.Duplicates, got.Seconds)
	got = WithoutTimings(got)
	want.Duplicates = got.Duplicates
	want.Halves += got.Duplicates
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// ParseSummary decodes the JSON output of "pinfold crowd".
func ParseSummary(t testing.TB, text string) crowd.Summary {
	t.Helper()
	var s crowd.Summary
	d := json.NewDecoder(bytes.NewReader([]byte(text)))
	d.DisallowUnknownFields()
	if err := d.Decode(&s); err != nil {
		t.Fatalf("%v in %q", err, text)
	}
	if d.More() {
		t.Fatalf("more than one object in %q", text)
	}
	return s
}

// Seeds returns three fixed seeds and a fourth that depends on SEED, which it prints.
func Seeds(t *testing.T) []uint64 {
	t.Helper()
	chosen := 3 + testseed.Default()
	t.Logf("seeds 1, 2, 3 and %d", chosen)
	return []uint64{1, 2, 3, chosen}
}

// CheckPhones plays a crowd with the given phone behaviour, and checks the results and the whole log.
func CheckPhones(t *testing.T, contacts crowd.Contacts, want crowd.Summary, c crowd.Config) {
	t.Helper()
	data := t.TempDir()
	w := StartUp(t, data)
	r := NewReceipts()
	c.Gateway, c.Operator, c.Contacts, c.Answered = w.GRPC, client.TokenFile(w.At.Token), contacts, r.Answered
	got, err := crowd.New(c).Play(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := WithoutTimings(got); got != want {
		t.Errorf("%s phones, seed %d, %d times: got %+v, want %+v", c.Phones, c.Seed, c.Times, got, want)
	}
	w.Stop()
	VerifyStopped(t, data, r)
}

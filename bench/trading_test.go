package main

import "testing"

// TestCheckSign checks that a duplicated, missing or extra copy, or a wrong count, fails the measurement.
func TestCheckSign(t *testing.T) {
	for name, tt := range map[string]struct {
		numbers        []uint32
		issued, visits int
		valid          bool
	}{
		"right":      {[]uint32{2, 0, 1}, 2, 3, true},
		"duplicated": {[]uint32{1, 0, 1}, 2, 3, false},
		"missing":    {[]uint32{1, 0, 0}, 2, 3, false},
		"extra":      {[]uint32{1, 2, 3}, 2, 3, false},
		"miscounted": {[]uint32{2, 0, 1}, 3, 3, false},
		"lost visit": {[]uint32{2, 0, 1}, 2, 2, false},
	} {
		if err := checkSign(tt.numbers, 2, tt.issued, tt.visits); (err == nil) != tt.valid {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestAlbum checks that an open offer does not count as a trade, and that a trade keeps the time of its first update.
func TestAlbum(t *testing.T) {
	c := appAfter(t, newStreamingPage)
	c.album = &album{}
	offered, traded := sighting{7, false}, sighting{7, true}
	c.receive(t.Context(), []byte(`{"epoch":1,"holdings":{"offers":[{"id":"7"}],"trades":[{"id":"5"}]}}`))
	if offered.at(c).IsZero() || !traded.at(c).IsZero() {
		t.Fatalf("after the offer: got %v", c.album.seen)
	}
	const accepted = `{"epoch":1,"holdings":{"trades":[{"id":"5"},{"id":"7"}]}}`
	c.receive(t.Context(), []byte(accepted))
	first := traded.at(c)
	if c.receive(t.Context(), []byte(accepted)); first.IsZero() || !traded.at(c).Equal(first) {
		t.Errorf("the trade was shown at %v, and then at %v", first, traded.at(c))
	}
}

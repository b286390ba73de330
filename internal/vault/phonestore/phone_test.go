package phonestore

import (
	"slices"
	"testing"
)

// FuzzRecord checks that the pins that can be read from a record survive being written again.
func FuzzRecord(f *testing.F) {
	f.Add([]byte("\n\x0812345678\n\x011"))
	f.Fuzz(func(t *testing.T, value []byte) {
		pins, r := decodePhones(value)
		written, err := encodePhones(pins, r)
		if again, _ := decodePhones(written); err != nil || !slices.Equal(again, pins[:min(len(pins), maxPhones)]) {
			t.Errorf("got %v, %v, want %v", again, err, pins)
		}
	})
}

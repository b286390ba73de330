package vault

import "testing"

// FuzzSlotOf checks that each slot has exactly one key.
func FuzzSlotOf(f *testing.F) {
	for _, key := range []string{
		cardKey(person(1)), slot{wearer: person(1), about: person(2)}.key(), notePrefix + idText(person(1)), notePrefix + idText(person(1)) + "." + idText([16]byte{}),
		idText(person(1)), "note..", keysKey, designSlot(person(1)).key(), designPrefix,
	} {
		f.Add(key)
	}
	f.Fuzz(func(t *testing.T, key string) {
		if at, err := slotOf(key); err == nil && at.key() != key {
			t.Errorf("%q parses as the slot of %q", key, at.key())
		}
	})
}

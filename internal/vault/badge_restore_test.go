package vault

import (
	"slices"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
)

// TestRestoreListedBadges applies withdrawals in both orders, because the gateways' clocks may differ. The backup has the badge as a
// blank, or lacks it.
func TestRestoreListedBadges(t *testing.T) {
	blank := newBadge(badge.NewID(), InvitationID{}, fact.WearerID{}, 1)
	key := badgeKey(blank.ID)
	value, err := blank.encode()
	if err != nil {
		t.Fatal(err)
	}
	line := func(kind WithdrawalKind, w fact.WearerID) Withdrawal {
		return Withdrawal{At: 2, Epoch: 1, Kind: kind, Badge: ListedBadge(blank.ID), Wearer: w}
	}
	var none fact.WearerID
	claim := line(BadgeAssigned, person(1))
	for name, tt := range map[string]struct {
		other Withdrawal
		want  string
	}{
		"issued as a blank": {line(BadgeAssigned, none), "claimed"},
		"claimed again":     {claim, "claimed"},
		"claimed by two":    {line(BadgeAssigned, person(2)), "disabled"},
		"disabled":          {line(BadgeDisabled, none), "disabled"},
		"Games finished":    {line(BadgeRemoved, none), "removed"},
	} {
		for _, list := range [][]Withdrawal{{claim, tt.other}, {tt.other, claim}} {
			for _, backup := range [][]Record{nil, {{key, value}}} {
				r := restoring{roster: newLogRoster(), since: Since{Withdrawals: list}, ended: map[string]bool{}}
				updates, err := r.badges(backup, nil)
				if err != nil || r.ended[key] != (tt.want == "removed") || r.ended[key] != (len(updates) == 0) {
					t.Fatalf("%s: got %d records, %v, want the badge %s", name, len(updates), err, tt.want)
				}
				for _, u := range updates {
					b, err := decodeBadge(u.key, u.value)
					if err != nil || b.disabled != (tt.want == "disabled") || !b.disabled && b.Wearer != person(1) {
						t.Errorf("%s: got %+v, %v, want it %s", name, b, err, tt.want)
					}
					if backup != nil && b.Nonce(person(3)) != blank.Nonce(person(3)) {
						t.Errorf("%s: the nonce changed", name)
					}
				}
			}
		}
	}
}

// FuzzBadgeRecords checks that what can be read as a badge or a list of phones survives being written again.
func FuzzBadgeRecords(f *testing.F) {
	b := newBadge(badge.ID{1}, InvitationID{2}, person(3), 4)
	value, err := b.encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(badgeKey(b.ID), value)
	f.Add(phonesKey(person(1)), []byte("\n\x0812345678\n\x011"))
	f.Fuzz(func(t *testing.T, key string, value []byte) {
		if b, err := decodeBadge(key, value); err == nil {
			written, _ := b.encode()
			if again, err := decodeBadge(badgeKey(b.ID), written); err != nil || again.Badge != b.Badge || again.disabled != b.disabled {
				t.Errorf("got %+v, %v, want %+v", again, err, b)
			}
		}
		pins, r := decodePhones(value)
		written, err := encodePhones(pins, r)
		if again, _ := decodePhones(written); err != nil || !slices.Equal(again, pins[:min(len(pins), maxPhones)]) {
			t.Errorf("got %v, %v, want %v", again, err, pins)
		}
	})
}

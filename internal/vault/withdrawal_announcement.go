package vault

import "errors"

// AnnouncementID identifies an announcement in the withdrawals list.
type AnnouncementID [16]byte

// MarshalText encodes the id as 32 lower-case hex digits.
func (id AnnouncementID) MarshalText() ([]byte, error) { return []byte(Hex(id)), nil }

// UnmarshalText parses an id of 32 lower-case hex digits, which must not all be zero.
func (id *AnnouncementID) UnmarshalText(text []byte) error {
	if ParseKey(id[:], string(text), "") != nil || *id == (AnnouncementID{}) {
		return errors.New("want an announcement id of 32 lower-case hex digits, not all zero")
	}
	return nil
}

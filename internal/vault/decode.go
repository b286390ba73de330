package vault

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// Unreadable returns an error that reports a corrupt record and wraps err as the reason. The reason should name the invalid field and say
// what is wrong with it. It should never include the stored value.
func Unreadable(err error) error { return fmt.Errorf("the record cannot be read: %w", err) }

// CopyField copies one field of a decoded record into a fixed-size destination. If the slices to and from differ in length, it returns an
// error. The argument field is the field's name, for the error message.
func CopyField(to, from []byte, field string) error {
	if len(from) != len(to) {
		return Unreadable(fmt.Errorf("%s: %d bytes: want %d", field, len(from), len(to)))
	}
	copy(to, from)
	return nil
}

// CopyOptionalField is like [CopyField], but accepts an empty field and then leaves the destination unchanged.
func CopyOptionalField(to, from []byte, field string) error {
	if len(from) == 0 {
		return nil
	}
	return CopyField(to, from, field)
}

// ParseKey decodes the hex id at the end of a record key into the slice id. It fails unless key consists of prefix followed by exactly
// 2*len(id) lower-case hex digits.
func ParseKey(id []byte, key, prefix string) error {
	decoded, err := hex.DecodeString(strings.TrimPrefix(key, prefix))
	if err != nil || len(decoded) != len(id) || key != prefix+hex.EncodeToString(decoded) {
		return Unreadable(fmt.Errorf("key %.80q: want %s and %d lower-case hex digits", key, prefix, 2*len(id)))
	}
	copy(id, decoded)
	return nil
}

// Hex returns a 16-byte id in lower-case hex. Ids have that form in record keys.
func Hex[T ~[16]byte](id T) string { return hex.EncodeToString(id[:]) }

package vault

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// Unreadable returns an error that reports a corrupt record and wraps err as the reason. The reason should name the field and the rule that
// it breaks, but never the stored value.
func Unreadable(err error) error { return fmt.Errorf("the record cannot be read: %w", err) }

// CopyField copies the bytes of a record's field into a fixed-size destination. If the lengths differ, it returns an error that includes
// the field's name.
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

// ParseKey decodes the hex id in a record's key into id. It fails unless the key is the prefix followed by exactly len(id) bytes in
// lower-case hex.
func ParseKey(id []byte, key, prefix string) error {
	decoded, err := hex.DecodeString(strings.TrimPrefix(key, prefix))
	if err != nil || len(decoded) != len(id) || key != prefix+hex.EncodeToString(decoded) {
		return Unreadable(fmt.Errorf("key %.80q: want %s and %d lower-case hex digits", key, prefix, 2*len(id)))
	}
	copy(id, decoded)
	return nil
}

// Hex returns a 16-byte id in lower-case hex, which is how record keys spell ids.
func Hex[T ~[16]byte](id T) string { return hex.EncodeToString(id[:]) }

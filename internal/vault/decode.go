package vault

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// Unreadable wraps the reason why a record is corrupt. The reason should name the field and the rule, but never the stored value.
func Unreadable(err error) error { return fmt.Errorf("the record cannot be read: %w", err) }

// CopyField copies a record's field into a fixed-size value. It fails, naming the field, if the lengths differ.
func CopyField(to, from []byte, field string) error {
	if len(from) != len(to) {
		return Unreadable(fmt.Errorf("%s: %d bytes: want %d", field, len(from), len(to)))
	}
	copy(to, from)
	return nil
}

// CopyOptionalField is [CopyField] for a field that may be empty.
func CopyOptionalField(to, from []byte, field string) error {
	if len(from) == 0 {
		return nil
	}
	return CopyField(to, from, field)
}

// ParseKey decodes the id in a key. It fails unless the key is the prefix followed by exactly len(id) bytes in lower-case hex.
func ParseKey(id []byte, key, prefix string) error {
	decoded, err := hex.DecodeString(strings.TrimPrefix(key, prefix))
	if err != nil || len(decoded) != len(id) || key != prefix+hex.EncodeToString(decoded) {
		return Unreadable(fmt.Errorf("key %.80q: want %s and %d lower-case hex digits", key, prefix, 2*len(id)))
	}
	copy(id, decoded)
	return nil
}

// Hex returns an id as it appears in keys.
func Hex[T ~[16]byte](id T) string { return hex.EncodeToString(id[:]) }

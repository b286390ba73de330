package access

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// settle is how long a new key rests before it is used, so that every gateway knows it by then.
	settle = 5 * time.Minute
	// keptFor is how long a key stays behind the making of the next one: all that it made has ended by then.
	keptFor = settle + TokenLife + 10*time.Minute
	// maxKeys bounds the keys of one file.
	maxKeys = 16
)

// key is one line of a file of keys: when it was made, in RFC 3339 with seconds, UTC, a space, and its 32 bytes in base64url
// without padding. They are the key of an AEAD, the seed of an Ed25519 key, or a public one.
type key struct {
	made  time.Time
	bytes [32]byte
}

// keys are those of one file, in the order in which they were made. There is at least one.
type keys []key

// newKey makes one of random bytes.
func newKey(now time.Time) key {
	k := key{made: now.UTC().Truncate(time.Second)}
	_, _ = rand.Read(k.bytes[:]) // never fails
	return k
}

func (k key) line() string {
	return k.made.Format(time.RFC3339) + " " + base64.RawURLEncoding.EncodeToString(k.bytes[:]) + "\n"
}

func (ks keys) text() string {
	var b strings.Builder
	for _, k := range ks {
		b.WriteString(k.line())
	}
	return b.String()
}

// parseKeys reads a file of keys. It takes only what text writes, and its errors hold nothing of a key.
func parseKeys(text string) (keys, error) {
	var ks keys
	for line := range strings.Lines(text) {
		made, secret, _ := strings.Cut(line, " ")
		at, err := time.Parse(time.RFC3339, made)
		raw, notBase64 := base64.RawURLEncoding.DecodeString(strings.TrimSuffix(secret, "\n"))
		if err != nil || notBase64 != nil || len(raw) != 32 {
			return nil, fmt.Errorf("line %d: want the key's creation time (such as 2021-07-23T00:00:00Z), a space, and 32 bytes in base64url", len(ks)+1)
		}
		k := key{at.UTC(), [32]byte(raw)}
		switch {
		case k.line() != line:
			return nil, fmt.Errorf("line %d: want UTC, whole seconds, and base64url without padding", len(ks)+1)
		case len(ks) > 0 && k.made.Before(ks[len(ks)-1].made):
			return nil, fmt.Errorf("line %d: key is older than the previous line's key: want oldest first", len(ks)+1)
		case slices.ContainsFunc(ks, func(other key) bool { return other.bytes == k.bytes }):
			return nil, fmt.Errorf("line %d: duplicate key: want each key once", len(ks)+1)
		case len(ks) == maxKeys:
			return nil, fmt.Errorf("line %d: want at most %d keys", len(ks)+1, maxKeys)
		}
		ks = append(ks, k)
	}
	if len(ks) == 0 {
		return nil, fmt.Errorf("no keys: want at least one")
	}
	return ks, nil
}

// current returns the key to use: the newest that has settled, or where none has, the first.
func (ks keys) current(now time.Time) int {
	for i, k := range slices.Backward(ks) {
		if !now.Before(k.made.Add(settle)) {
			return i
		}
	}
	return 0
}

// turn returns the keys with a new one, and without those that nothing needs any more. Where the newest has not settled yet,
// nothing changes. If a wrong clock dated the newest over a day ahead, it only corrects the dates, so that later calls rotate again.
func (ks keys) turn(now time.Time) (turned keys, changed bool) {
	if ks[len(ks)-1].made.Sub(now) > 24*time.Hour {
		for _, k := range ks {
			if k.made.After(now) {
				k.made = now.UTC().Truncate(time.Second)
			}
			turned = append(turned, k)
		}
		return turned, true
	}
	if now.Before(ks[len(ks)-1].made.Add(settle)) {
		return ks, false
	}
	for i, k := range ks {
		if i == len(ks)-1 || now.Before(ks[i+1].made.Add(keptFor)) {
			turned = append(turned, k)
		}
	}
	return append(turned, newKey(now)), true
}

package notify

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

func TestNextNotice(t *testing.T) {
	at := func(hours time.Duration) int64 { return (hours * time.Hour).Milliseconds() }
	for name, c := range map[string]struct {
		times []int64
		shown uint64
		want  int64
	}{
		"none yet":           {nil, 0, 0},
		"one, read":          {[]int64{at(1)}, 5, 0},
		"one, unread":        {[]int64{at(1)}, 4, at(7)},
		"two, read":          {[]int64{at(1), at(23)}, 5, at(25)},
		"two, the last late": {[]int64{at(1), at(23)}, 4, at(29)},
	} {
		m := vaultv1.Mailed_builder{NoticeTimes: c.times, RequestMailed: 5, RequestShown: c.shown}.Build()
		if got := nextNotice(m); got != fact.UnixMilli(c.want) {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func FuzzParseToken(f *testing.F) {
	f.Add(strings.Repeat("a7", 32))
	f.Add(strings.Repeat("a7", 16))
	f.Fuzz(func(t *testing.T, token string) {
		if w, grant, ok := parseToken(token); ok && (len(grant) == 0 || !strings.EqualFold(fmt.Sprintf("%x%x", w[:], grant), token)) {
			t.Errorf("got %v and %x", w, grant)
		}
	})
}

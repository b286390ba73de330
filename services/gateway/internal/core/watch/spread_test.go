package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/security/access"
)

func TestSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		u := newSubscriptions()
		streams := make([]*Subscription, 10_000)
		for i := range streams {
			streams[i] = u.Add(&access.Token{}, Face|Announcements)
			streams[i].Take(0)
		}
		marked := func() (n int) {
			synctest.Wait()
			for _, s := range streams {
				if changed, urgent := s.Pending(); changed == Announcements && urgent == Announcements {
					n++
				}
			}
			return n
		}
		go u.Spread(t.Context(), Announcements)
		if n := marked(); n == 0 || n > len(streams)/20 {
			t.Errorf("%d streams were marked at once, want a small batch", n)
		}
		<-time.After(1500 * time.Millisecond) // in the bubble's virtual time
		if n := marked(); n != len(streams) {
			t.Errorf("%d of %d streams were marked after 1.5 seconds", n, len(streams))
		}
	})
}

package brand

import (
	"context"
	"testing"
	"testing/synctest"

	"pinfold/internal/platform/destination"
)

func TestHangingDirectory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t, map[string][]byte{"accent.txt": []byte("#0a7d6b")})
		resumed := make(chan struct{})
		_ = destination.Call(t.Context(), f.dir, func(context.Context) error { <-resumed; return nil }) // times out, like a read of a hung disk
		if err := f.Load(); err != nil || f.Event().Name != lisbon.Name || len(f.Reasons()) != 1 {
			t.Errorf("got %v, the name %q and the warnings %q, want a start with one warning", err, f.Event().Name, f.Reasons())
		}
		close(resumed)
		synctest.Wait()
		if got := f.load().Accent; got != "#0a7d6b" || len(f.Reasons()) != 0 {
			t.Errorf("after the disk returned: got the colour %q and the warnings %q", got, f.Reasons())
		}
	})
}

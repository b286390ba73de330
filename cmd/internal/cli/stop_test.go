package cli

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
)

func TestASignalStopsACommandThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signalled, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		var stderr strings.Builder
		if code := runUntilStopped(signalled, &stderr, func() int { <-time.After(time.Hour + stopTimeout/2); return 0 }); code != 0 {
			t.Errorf("a slow stop: got exit code %d", code)
		}
		code := runUntilStopped(signalled, &stderr, func() int { <-t.Context().Done(); return 0 })
		if code != cmdutil.ExitFailed || !strings.Contains(stderr.String(), "does not respond") {
			t.Errorf("got exit code %d and %q", code, stderr.String())
		}
	})
}

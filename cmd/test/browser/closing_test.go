//go:build browser

package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

// TestCompanionClosing checks that an open page offers every contact on the last day, and after the organiser closes the event.
func TestCompanionClosing(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at, closes := harness.FreeAddress(t), time.Now().Add(5*time.Hour)
	rules := qrRules(t, fmt.Sprintf(`, "closes": %q`, closes.UTC().Format(time.RFC3339)))
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Rules = at, cmdutil.RulesFile(rules) })
	me, cardless := star(t, w, 2), harness.NewPerson(100)
	w.Enrol(t, cardless)
	w.Befriend(t, me, cardless)
	v := guest{visitor: wear(startBrowser(ctx, t), t, at, me)}
	v.hasFriends(3)
	offersContacts := func() {
		t.Helper()
		games, err := w.API.GetGames(ctx, nil)
		if err != nil {
			t.Fatal(err)
		}
		v.sees(fmt.Sprintf(`deletedFrom({ date: new Date(%d).toLocaleString("en", { dateStyle: "medium", timeStyle: "short" }) })`, games.GetCardsKeptUntilMs()))
		if file := v.download("exportVCard"); strings.Count(file, "BEGIN:VCARD") != 3 || !strings.Contains(file, "URL:https://example.org/noah") {
			t.Errorf("want all three friends in:\n%s", file)
		}
	}
	offersContacts()

	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte(w.OperatorToken(t, "direct")), 0o600); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "admin", "wind-down", "--yes", "--gateway", w.At.Gateway, "--token", token)
	v.sees("closed")
	v.until(`!document.querySelector(".reminder a")`)
	v.picture("closed")
	offersContacts()
}

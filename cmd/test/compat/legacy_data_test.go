package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"pinfold/client"
)

// serveLegacy starts a server on a fixture of the first version, and checks that it reports the recorded steps.
// Read number n is about the wearer of seededPin(n).
func serveLegacy(t *testing.T, dir string, want legacyResults) *server {
	t.Helper()
	s := up(t, dir, "--rules rules.json")
	for i, e := range want.Reads {
		token := must(s.enter(t, "reader", seededPin(byte(i+1))).AccessToken(t.Context()))(t)
		compare(t, e.Method, s.call(t, token, e.Method, e.Request), e.Response)
	}
	return s
}

// verifyLegacy audits a stopped data directory, including its four views.
func verifyLegacy(t *testing.T, dir string) {
	t.Helper()
	report := decode[any](t, run(t, dir, "audit verify --data data --output json"))
	compare(t, "audit verify", report, object{"verdict": "clean", "legacy_steps": true, "views_equal": 4})
}

// TestLegacyClosedEvent opens a finished event of the first version, and converts it to log format 3 and back. Its facts and its
// step rule must not change.
func TestLegacyClosedEvent(t *testing.T) {
	t.Parallel()
	dir, want := unpackLegacy(t, "closes")
	serveLegacy(t, dir, want).stop()
	verifyLegacy(t, dir)

	for _, format := range []int{3, 2} {
		run(t, dir, "backup --data data --out backup")
		run(t, dir, "backup --data data --out backup --verify")
		before := decode[object](t, run(t, dir, "audit export --data data --out before.pinfold --force --output json"))
		check(t, os.RemoveAll(filepath.Join(dir, "data", "log")))
		restored := run(t, dir, fmt.Sprintf("restore backup --data data --log-format %d --output json", format))
		compare(t, "restore", decode[any](t, restored), object{"log_format": format})
		serveLegacy(t, dir, want).stop()
		verifyLegacy(t, dir)

		run(t, dir, "audit export --data data --out restored.pinfold --force")
		compared := run(t, dir, "audit compare before.pinfold restored.pinfold --output json")
		compare(t, "audit compare", decode[any](t, compared), object{"agree": before["facts"]})
		fails(t, dir, "audit verify restored.pinfold", 4, "again with --legacy-steps")
		run(t, dir, "audit verify restored.pinfold --legacy-steps")
	}
}

// TestLegacyOpenEvent continues an event of the first version. Steps from before the opening count until new rules are adopted.
func TestLegacyOpenEvent(t *testing.T) {
	t.Parallel()
	t.Run("in place", func(t *testing.T) {
		t.Parallel()
		dir, want := unpackLegacy(t, "opens")
		continueLegacy(t, dir, want)
	})
	t.Run("in log format 3", func(t *testing.T) {
		t.Parallel()
		dir, want := unpackLegacy(t, "opens")
		serveLegacy(t, dir, want).stop() // creates the vault, which a backup needs
		run(t, dir, "backup --data data --out backup")
		restore(t, dir, "data", "--log-format", "3")
		continueLegacy(t, dir, want)
	})
}

func continueLegacy(t *testing.T, dir string, want legacyResults) {
	s := serveLegacy(t, dir, want)
	pin := seededPin(byte(len(want.Reads) + 1))
	check(t, s.operator.Register(t.Context(), pin.Key()))
	session := s.enter(t, "newcomer", pin)
	walk := func(day int) {
		slot := time.Date(2026, time.January, day, 3, 0, 0, 0, time.UTC).Unix() / (15 * 60)
		for _, answer := range must(session.Deliver(t.Context(), pin.Count(client.Slot(slot), []uint16{2500})))(t).GetAnswers() {
			check(t, client.Refusal(answer))
		}
		s.settle(t)
	}
	walk(1)
	check(t, os.WriteFile(filepath.Join(dir, "token"), []byte(s.token), 0o600))
	run(t, dir, "admin wind-down --yes --token token --gateway "+s.address)
	walk(2)
	want.Reads = append(want.Reads, exchange{
		Method: "ListDays", Request: object{"wearer": session.Kept().Wearer.String()},
		Response: object{"days": []object{{"day": "2026-01-01", "steps": 2500, "goalReached": true}}},
	})
	s.stop()

	serveLegacy(t, dir, want).stop() // with the views that this build stored
	verifyLegacy(t, dir)
}

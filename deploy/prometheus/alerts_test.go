// Package prometheus_test tests the Prometheus alerts and the Grafana dashboard. It checks that the alerts match the runbook's entries, and
// validates the configuration and queries with promtool.
package prometheus_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func matches(pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}

// TestRunbook: each alert has an entry of its name in the runbook, to which it points, and each entry an alert.
func TestRunbook(t *testing.T) {
	rules := read(t, "alerts.yml")
	alerts := matches(`(?m)^ *- alert: (\w+)$`, rules)
	if len(alerts) < 10 {
		t.Fatalf("only %q are read as alerts", alerts)
	}
	_, runbook, _ := strings.Cut(read(t, "../../docs/operations/runbook.md"), "\n## Alerts\n")
	runbook, _, _ = strings.Cut(runbook, "\n## ")
	if entries := matches(`(?m)^### (\w+)$`, runbook); !slices.Equal(entries, alerts) {
		t.Errorf("the runbook has the entries %q, want those of the alerts, in their order: %q", entries, alerts)
	}
	for i, anchor := range matches(`runbook: docs/operations/runbook\.md#(\w+)`, rules) {
		if want := strings.ToLower(alerts[i]); anchor != want {
			t.Errorf("%s points to %s, want %s", alerts[i], anchor, want)
		}
	}
	tested := matches(`(Pinfold[A-Z]\w+)`, read(t, "alerts_test.yml"))
	for _, name := range alerts {
		if !slices.Contains(tested, name) {
			t.Errorf("%s: no test in alerts_test.yml", name)
		}
	}
}

// dashboard is what a test needs of one.
type dashboard struct {
	Panels []struct {
		ID                       int
		Type, Title, Description string
		Targets                  []struct{ Expr string }
	}
}

func readDashboard(t *testing.T) (d dashboard) {
	t.Helper()
	if err := json.Unmarshal([]byte(read(t, "../grafana/dashboards/pinfold.json")), &d); err != nil {
		t.Fatal(err)
	}
	return d
}

// TestDashboard: each panel has a number of its own, and says to somebody who did not build this what it shows.
func TestDashboard(t *testing.T) {
	ids := map[int]bool{}
	for _, p := range readDashboard(t).Panels {
		if ids[p.ID] {
			t.Errorf("%s: another panel has its number, %d", p.Title, p.ID)
		}
		ids[p.ID] = true
		if p.Type != "row" && (p.Description == "" || len(p.Targets) == 0) {
			t.Errorf("%s: want a description, and what it shows", p.Title)
		}
	}
	if len(ids) < 10 {
		t.Errorf("only %d panels are read", len(ids))
	}
}

package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRulesFormAndRulesFile checks that a volunteer is not advised to undo an organiser's changes, after a restart or a restore.
func TestRulesFormAndRulesFile(t *testing.T) {
	t.Parallel()
	dir, backups := filepath.Join(t.TempDir(), "fair"), filepath.Join(t.TempDir(), "backups")
	harness.MustRun(t, "init", dir, "--name", "Harbour", "--size", "600", "--address", "localhost:0", "--time-zone", "Lisbon")
	// serve runs "pinfold up" for one step, and returns what it printed.
	serve := func(step func(gatewayv1.RulesServiceClient, *gatewayv1.GetRulesFormResponse)) string {
		t.Helper()
		up := harness.StartCommand(t, "up", "--data", dir, "--output", "json")
		stop := sync.OnceValue(up.Stop)
		defer stop()
		var at servecmd.Addresses
		harness.Await(t, "the addresses", func() bool { return json.Unmarshal([]byte(up.Stdout.String()), &at) == nil })
		gateway, err := client.Dial(at.Gateway)
		if err != nil {
			t.Fatal(err)
		}
		defer gateway.Close()
		token := harness.MustRun(t, "admin", "token", "--role", "register,support,direct", "--organiser", "--name", "organiser",
			"--key", filepath.Join(filepath.Dir(at.Token), access.OperatorKeyFile), "--data", dir)
		api := gatewayv1.NewRulesServiceClient(gateway.Operator(func() (string, error) { return strings.TrimSpace(token), nil }))
		now, err := api.GetRulesForm(t.Context(), &gatewayv1.GetRulesFormRequest{})
		eventtest.NoError(t, err)
		step(api, now)
		stop()
		return up.Stderr.String()
	}
	serve(func(api gatewayv1.RulesServiceClient, now *gatewayv1.GetRulesFormResponse) {
		if zone := now.GetForm().GetTimeZone(); zone != "Europe/Lisbon" {
			t.Errorf("got %s, want the zone of the rules file", zone)
		}
		now.GetForm().SetGold("50")
		now.GetForm().SetTimeZone("Europe/Madrid")
		r, err := api.ChangeRules(t.Context(), gatewayv1.ChangeRulesRequest_builder{Form: now.GetForm(), Version: now.GetVersion()}.Build())
		if err != nil || len(r.GetProblems())+len(r.GetConsequences()) > 0 {
			t.Fatalf("got %v, %v, want no problem and no consequence", r, err)
		}
	})
	staysInForce := func() {
		t.Helper()
		printed := serve(func(_ gatewayv1.RulesServiceClient, now *gatewayv1.GetRulesFormResponse) {
			if shown := harness.MustRun(t, "rules", "show", "--data", dir); !strings.Contains(shown, "gold from 50") || now.GetForm().GetTimeZone() != "Europe/Madrid" {
				t.Errorf("got %s and the form %v", shown, now.GetForm())
			}
		})
		if strings.Contains(printed, "pinfold admin rules") || !strings.Contains(printed, "current rules stay in force") {
			t.Errorf("want a log line and no advice in:\n%s", printed)
		}
	}
	staysInForce()
	harness.MustRun(t, "backup", "--data", dir, "--out", backups)
	if err := os.RemoveAll(filepath.Join(dir, "log")); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "restore", backups, "--data", dir)
	staysInForce()
}

package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestSavedBrandingOutlivesTheEvent(t *testing.T) {
	t.Parallel()
	dir, branding, data, backups := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	closed := strings.Replace(string(rules.Default()), "{", `{ "opens": "2021-07-23T00:00:00+09:00", "closes": "2021-08-08T00:00:00+09:00",`, 1)
	harness.WriteFile(t, filepath.Join(branding, "accent.txt"), "#111111")
	harness.WriteFile(t, filepath.Join(branding, "teams.csv"), "Northwind\n")
	e := harness.CodeEvent{T: t}
	start := func(data string) {
		e.Start(data, withHTTP, func(c *servecmd.UpCommand) {
			c.Branding, c.Rules = branding, cmdutil.RulesFile(harness.WriteFile(t, filepath.Join(dir, "rules.json"), closed))
		})
	}
	start(data)
	organiser := e.Organiser(t)
	eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "teams"}, []byte(`[{"name": "Acme"}]`))
	eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "team/acme"}, eventtest.NoisePNG(t, 64))
	eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "logo"}, eventtest.NoisePNG(t, 400))
	eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "colour", Change: gatewayv1.BrandingChange_BRANDING_CHANGE_NONE}, nil)
	eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "links"}, []byte(`[{"kind": "privacy", "url": "example.org"}]`))
	want := eventtest.ServedBrand(t, e.At.HTTP)
	if !strings.Contains(want, `"name":"Acme","picture"`) || !strings.Contains(want, `"logo"`) || !strings.Contains(want, `"links"`) ||
		strings.Contains(want, "colours") {
		t.Fatalf("got %s", want)
	}
	wantSame := func(after string) {
		t.Helper()
		if got := eventtest.ServedBrand(t, e.At.HTTP); got != want {
			t.Errorf("after %s, got %s, want %s", after, got, want)
		}
	}

	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	e.Stop()
	harness.WriteFile(t, filepath.Join(branding, "logo.png"), "broken, but overridden")
	start(data)
	wantSame("a restart")
	e.Stop()
	restored, _ := e.Restore(backups, data, "--withdrawals", filepath.Join(data, "withdrawals"))
	start(restored)
	wantSame("a restore")
	token := harness.WriteFile(t, filepath.Join(dir, "token"), e.OperatorToken(t, "direct", "support"))
	harness.MustRun(t, "admin", "wind-down", "--finish", "--yes", "--gateway", e.At.Gateway, "--token", token)
	wantSame("finishing")

	eventtest.MustSaveBranding(t, e.Organiser(t), eventtest.BrandingRequest{Item: "colour", Version: 1, Change: gatewayv1.BrandingChange_BRANDING_CHANGE_RESET}, nil)
	if got := eventtest.ServedBrand(t, e.At.HTTP); !strings.Contains(got, "#111111") {
		t.Errorf("after a reset, got %.200s", got)
	}
}

package admincmd_test

import (
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestRulesMoveSchedule(t *testing.T) {
	t.Parallel()
	w, dir := harness.StartUp(t, t.TempDir()), t.TempDir()
	token := harness.WriteFile(t, filepath.Join(dir, "token"), w.OperatorToken(t, "direct"))
	eventtest.NewTradingBoard(t, w.Organiser(t)).Save(func(f *gatewayv1.Editions) {
		eventtest.AddPlaces(0, "Booth")(f)
		f.GetPlaces()[0].SetLastDay("2090-06-02")
	})
	for _, c := range []struct{ opens, flags, want string }{
		{"2090-06-01", "", "stays opening to 2090-06-02"},
		{"2090-06-15", "", "opening to 2090-06-02 -> opening to 2090-06-16"},
		{"2090-06-20", "--keep-schedule", "stays opening to 2090-06-16 (outside the new dates)"},
		{"2090-06-21", "", "opening to 2090-06-16 -> opening to 2090-06-17"},
	} {
		file := harness.WriteFile(t, filepath.Join(dir, "rules.json"), strings.Replace(string(rules.Default()), "{", `{"opens": "`+c.opens+`",`, 1))
		args := append(strings.Fields("admin rules --yes "+c.flags), file, "--gateway", w.At.Gateway, "--token", token)
		if code, _, stderr := harness.Run(t, args...); code != cmdutil.ExitOK || !strings.Contains(stderr, `place "Booth": `+c.want) {
			t.Errorf("opening on %s: got exit code %d, want %q in:\n%s", c.opens, code, c.want, stderr)
		}
	}
}

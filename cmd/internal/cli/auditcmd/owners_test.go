package auditcmd_test

import (
	"regexp"
	"strings"
	"testing"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestAuditTrading reads the golden log, in which copy 900/1 has three owners, and the last one is erased.
func TestAuditTrading(t *testing.T) {
	t.Parallel()
	const archive, older = "../../../../audit/testdata/golden-log-4.pinfold", "../../../../audit/testdata/golden-log-3.pinfold"
	explain := func(args ...string) []audit.CopyHistory {
		var result struct{ Copies []audit.CopyHistory }
		harness.RunJSON(t, &result, append([]string{"audit", "explain", archive}, args...)...)
		return result.Copies
	}
	for _, typed := range []string{"900/1", " 900 / 01 ", "900-1", "900 #1", "Edition 900, No. 1 of 2", "900/1/2", "９００／１"} {
		if got := explain("--copy", typed); len(got) != 1 || got[0].Edition != 900 || got[0].Number != 1 || len(got[0].Owners) != 3 {
			t.Errorf("%q: got %+v", typed, got)
		}
	}
	edition := explain("--copy", "900")
	ana := edition[0].Owners[0].Wearer
	if all := explain("--copy", "all", "--wearer", ana); len(edition) != 2 || len(all) != 5 {
		t.Errorf("got the edition %+v, and the wearer's copies %+v", edition, all)
	}
	text := harness.MustRun(t, "audit", "explain", archive, "--copy", "900")
	if !regexp.MustCompile(`(?s)900/1 +No. 1 of 2 .* place +` + ana + `\n.* swap .* gift .*retired.*900/2 .*\(current\)`).MatchString(text) {
		t.Errorf("got\n%s", text)
	}
	for _, tt := range []struct {
		args []string
		code int
		want string
	}{
		{nil, cmdutil.ExitUsage, "or --copy"},
		{[]string{"--copy", "No. 17 of 40"}, cmdutil.ExitUsage, "--wearer WEARER --copy all"},
		{[]string{"--copy", "all"}, cmdutil.ExitUsage, "--wearer WEARER --copy all"},
		{[]string{"--copy", "900/0"}, cmdutil.ExitUsage, "such as 110/17"},
		{[]string{"--copy", "4294967296"}, cmdutil.ExitUsage, "such as 110/17"},
		{[]string{"--copy", "900", "--medal", "gold"}, cmdutil.ExitUsage, "give one of them"},
		{[]string{"--copy", "17/40"}, cmdutil.ExitFailed, "no such copy of edition 17"},
		{[]string{"--copy", "900/2", "--wearer", ana}, cmdutil.ExitFailed, "has never owned"},
	} {
		if code, _, stderr := harness.Run(t, append([]string{"audit", "explain", archive}, tt.args...)...); code != tt.code || !strings.Contains(stderr, tt.want) {
			t.Errorf("%q: exit code %d, %s; want %d and %q", tt.args, code, stderr, tt.code, tt.want)
		}
	}
	if out := harness.MustRun(t, "audit", "verify", archive); !regexp.MustCompile(`copies +11\ntrades +2\n`).MatchString(out) {
		t.Errorf("got\n%s", out)
	}
	if out := harness.MustRun(t, "audit", "verify", older); strings.Contains(out, "copies") {
		t.Errorf("a log without editions: got\n%s", out)
	}
}

//go:build linux

package scripts

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// suite is a git repository with a script that uses .ci/runner.sh.
type suite struct {
	*testing.T
	dir string
}

func newSuite(t *testing.T, steps string) suite {
	t.Helper()
	t.Parallel()
	runner, err := filepath.Abs("../../../.ci/runner.sh")
	if err != nil {
		t.Fatal(err)
	}
	s := suite{t, t.TempDir()}
	script := "set -euo pipefail\nsource '" + runner + "'\n" + steps + "\nrun_plan \"$@\"\n"
	if err := os.WriteFile(filepath.Join(s.dir, "fake"), []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	s.run("git init -q; mkdir build; echo build >.gitignore; commit", 0, "")
	return s
}

var finishedStep = regexp.MustCompile(`(?m)^== (\S+): \w+ after \d+ s$`)

// run checks a script's exit code, the steps that it ran, and patterns in its output.
func (s suite) run(script string, code int, steps string, patterns ...string) {
	s.Helper()
	cmd := exec.Command("bash", "-ec", "commit() { git add .; git -c user.name=t -c user.email=t@example.org commit -qm t; }; "+script)
	cmd.Dir, cmd.Env = s.dir, []string{"PATH=" + os.Getenv("PATH")}
	out, err := cmd.CombinedOutput()
	var ran []string
	for _, match := range finishedStep.FindAllSubmatch(out, -1) {
		ran = append(ran, string(match[1]))
	}
	if cmd.ProcessState.ExitCode() != code || strings.Join(ran, " ") != steps {
		s.Fatalf("%s: got %v, want exit code %d and the steps %q:\n%s", script, err, code, steps, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).Match(out) {
			s.Errorf("%s: nothing matches %s:\n%s", script, pattern, out)
		}
	}
}

func TestRunnerResumes(t *testing.T) {
	s := newSuite(t, `plan a 1m 'echo "seed $SEED"'; plan b 1m 'cat fix; true'; plan c 1m true`)
	s.run("SEED=7 bash fake", 1, "a b c", `^cat: fix`, `^b +\d+:\d\d +FAILED +\w{8} +build/fake/7/b.log$`, `2 of 3 passed with SEED=7$`)
	s.run("cat build/fake/7/a.log", 0, "", "^seed 7$")
	s.run("SEED=7 bash fake", 1, "b")
	s.run("SEED=7 bash fake c", 0, "c", `2 of 3 passed`)
	s.run("SEED=8 bash fake", 1, "a b c")
	s.run("bash fake d", 2, "", "unknown step or option d")

	s.run("git tag old; touch fix; commit; bash fake --resume", 0, "b", `3 of 3 passed with SEED=8$`)
	s.run(`bash fake --table >build/table; grep "^a .*$(git rev-parse --short=8 old)" build/table
		grep "^b .*$(git rev-parse --short=8 HEAD)" build/table`, 0, "")
	s.run("SEED=8 bash fake", 0, "a c")
	s.run("touch uncommitted; SEED=8 bash fake; SEED=8 bash fake", 0, "a b c a b c", `^a .* passed +\w{8}\+$`)
}

// In the next two tests, a job in its own process group inherits descriptor 3. The output therefore ends only when that job does.

func TestRunnerTimesOut(t *testing.T) {
	s := newSuite(t, `plan hangs 0.3s 'set -m; sleep 1000 & wait'; plan signals 1m 'test -z "$(trap -p INT QUIT)"'`)
	s.run("bash fake 3>&1", 1, "hangs signals", `^hangs .* TIMEOUT `, `^signals .* passed `)
}

func TestRunnerInterrupted(t *testing.T) {
	s := newSuite(t, `plan hangs 1h 'set -m; sleep 1000 & echo >build/started; wait'; plan next 1m true`)
	s.run("mkfifo build/started; bash fake 3>&1 & read <build/started; kill $!; wait $!", 130, "", `^hangs .* INTERRUPTED `, `^next .* pending `)
}

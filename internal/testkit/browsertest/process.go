//go:build browser || firmware

package browsertest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
)

// newHome creates a home directory for a browser.
func newHome(t testing.TB) (string, error) {
	// Unlike t.TempDir, this tolerates a killed child process that is still finishing a write.
	home, err := os.MkdirTemp("", "browsertest")
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	return home, err
}

// A process is a started program, named by the file that holds its output.
type process string

// startProcess starts a program in its own process group, which the test's cleanup kills. It inherits only PATH.
func startProcess(t testing.TB, home string, env []string, program string, args ...string) (process, error) {
	output, err := os.Create(filepath.Join(home, program+".log"))
	if err != nil {
		return "", err
	}
	defer output.Close()
	cmd := exec.Command(program, args...)
	// Without a bus address, GTK starts a D-Bus daemon that outlives the test.
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "TMPDIR=" + home, "LANG=C.UTF-8", "DBUS_SESSION_BUS_ADDRESS=disabled:", "NO_AT_BRIDGE=1"}, env...)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return "", fmt.Errorf("%w: install the packages listed in docs/development.md", err)
	}
	p := process(output.Name())
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // fails only if the group has already exited
		_ = cmd.Wait()
		if text, _ := os.ReadFile(string(p)); t.Failed() && len(text) > 0 {
			t.Logf("output of %s:\n%s", program, text)
		}
	})
	return p, nil
}

// await waits until the output matches a pattern, and returns the first group.
func (p process) await(ctx context.Context, pattern string) (found string, err error) {
	expression := regexp.MustCompile(pattern)
	err = poll(ctx, func() error {
		text, err := os.ReadFile(string(p))
		if err != nil {
			return err
		}
		match := expression.FindSubmatch(text)
		if match == nil {
			return fmt.Errorf("%s has no match for %s", p, pattern)
		}
		found = string(match[1])
		return nil
	})
	return found, err
}

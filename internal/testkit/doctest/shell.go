//go:build unix

package doctest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// startTimeout limits the wait for a background command's output.
const startTimeout = time.Minute

// Shell is one bash session in an empty directory. Its processes end with the test.
type Shell struct {
	Dir string // the initial working directory

	bash     *exec.Cmd
	input    *os.File
	codes    *bufio.Reader // the exit code of each command, on a line of its own
	outputs  string        // a directory with a file for each command
	asInDocs *strings.Replacer
	count    int
}

// NewShell starts a shell with additional environment variables. asInDocs rewrites output before it is compared, for example to turn
// the ports of this test back into the documented ones.
func NewShell(t *testing.T, asInDocs *strings.Replacer, env ...string) *Shell {
	t.Helper()
	s := &Shell{Dir: t.TempDir(), outputs: t.TempDir(), asInDocs: asInDocs}
	s.bash = exec.Command("bash", "--norc") //nolint:noctx // stop ends the whole process group
	s.bash.Dir, s.bash.Env = s.Dir, append(os.Environ(), env...)
	s.bash.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, codes := pipe(t), pipe(t)
	s.bash.Stdin, s.bash.Stderr, s.bash.ExtraFiles = input[0], os.Stderr, []*os.File{codes[1]}
	if err := s.bash.Start(); err != nil {
		t.Fatal(err)
	}
	_, _ = input[0].Close(), codes[1].Close()
	s.input, s.codes = input[1], bufio.NewReader(codes[0])
	t.Cleanup(s.stop)
	return s
}

func (s *Shell) stop() {
	_ = s.input.Close()
	_ = syscall.Kill(-s.bash.Process.Pid, syscall.SIGTERM)
	_, _ = s.codes.ReadString(0) // returns once every process that inherited the pipe has exited
	_ = s.bash.Wait()
}

func pipe(t *testing.T) [2]*os.File {
	t.Helper()
	in, out, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = in.Close(), out.Close() })
	return [2]*os.File{in, out}
}

// Run runs one step and returns its standard output and error, unchanged. It fails if the result differs from the document.
func (s *Shell) Run(step Step) (output string, err error) {
	s.count++
	path := filepath.Join(s.outputs, strconv.Itoa(s.count))
	if _, err := fmt.Fprintf(s.input, "exec >%s 2>&1\n%s\necho $? >&3\n", path, step.Command); err != nil {
		return "", err
	}
	code, err := s.codes.ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("the shell exited: %w", err)
	}
	for deadline := time.Now().Add(startTimeout); ; <-time.After(10 * time.Millisecond) {
		raw, err := os.ReadFile(path)
		got := s.asInDocs.Replace(string(raw))
		switch code := strings.TrimSpace(code); {
		case err != nil:
			return "", err
		case code != strconv.Itoa(step.code):
			return "", fmt.Errorf("got exit code %s, want %d, with the output:\n%s", code, step.code, got)
		case step.matches(got):
			return string(raw), nil
		case !step.background() || time.Now().After(deadline):
			return "", fmt.Errorf("got the output:\n%s\nwant:\n%s", got, step.output)
		}
	}
}

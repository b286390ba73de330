//go:build long || servers

package harness

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// ProcessMemory returns a memory figure of a process in bytes: VmRSS (resident), RssAnon (resident without mapped files) or VmHWM (peak
// resident).
func ProcessMemory(t *testing.T, p *Process, name string) float64 {
	t.Helper()
	for line := range strings.Lines(ReadText(t, fmt.Sprintf("/proc/%d/status", p.Cmd.Process.Pid))) {
		var kilobytes float64
		if _, err := fmt.Sscanf(line, name+": %f kB", &kilobytes); err == nil {
			return kilobytes * 1024
		}
	}
	t.Fatalf("the kernel does not say %s", name)
	return 0
}

// BuildBinary builds pinfold as a user would.
func BuildBinary(t *testing.T) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "pinfold")
	if out, err := exec.Command("go", "build", "-o", binary, "pinfold/cmd/pinfold").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v: %s", err, out)
	}
	return binary
}

// Process is a child process that can be killed and restarted with the same arguments.
type Process struct {
	Binary string
	args   []string
	env    []string // nil = that of the test
	Log    *os.File // its standard error

	mu  sync.Mutex
	Cmd *exec.Cmd
}

// Start starts the process and returns its standard output.
func (p *Process) Start(t *testing.T) *bufio.Reader {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Cmd = exec.Command(p.Binary, p.args...)
	p.Cmd.Env = p.env
	p.Cmd.Stderr = p.Log
	// If the test is killed, so are its processes.
	p.Cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := p.Cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return bufio.NewReader(out)
}

// Kill kills the process without letting it clean up.
func (p *Process) Kill() {
	p.mu.Lock()
	defer p.mu.Unlock()
	_ = p.Cmd.Process.Kill()
	_ = p.Cmd.Wait()
}

// Stop asks the process to stop, and checks that it exits cleanly.
func (p *Process) Stop(t *testing.T) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Errorf("%v: %v", p.args, err)
	}
	if err := p.Cmd.Wait(); err != nil {
		t.Errorf("%v: %v", p.args, err)
	}
}

// NewProcess prepares a process without starting it.
func NewProcess(t *testing.T, binary string, args ...string) *Process {
	t.Helper()
	log, err := os.CreateTemp(t.TempDir(), "stderr")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			text, _ := os.ReadFile(log.Name())
			t.Logf("%v printed: %s", args, Tail(text, 4000))
		}
		_ = log.Close()
	})
	return &Process{Binary: binary, args: args, Log: log}
}

// Replica is one process of a service of a cluster.
type Replica struct {
	*Process
	Service, Address, Data string
}

// NewReplica prepares one process of a service, with its own data directory.
func NewReplica(t *testing.T, binary, nats, service string, args ...string) Replica {
	t.Helper()
	r := Replica{Service: service, Address: FreeAddress(t), Data: t.TempDir()}
	all := []string{service, "--nats", nats, "--data", r.Data, "--listen", r.Address, "--admin", "", "--secrets", SecretsOf(t)}
	if service == "gateway" {
		all = append(all, "--http", "")
	}
	r.Process = NewProcess(t, binary, append(all, args...)...)
	r.Start(t)
	return r
}

// Signal sends a signal to the process.
func (p *Process) Signal(t *testing.T, s syscall.Signal) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.Cmd.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
}

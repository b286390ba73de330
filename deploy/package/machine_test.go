//go:build packages

package package_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// machine is a second system on this machine: systemd as its first process, a network of its own, and the files of this machine
// under a layer in memory, into which all changes go. It ends with the test, and nothing is left of it.
type machine struct {
	t     *testing.T
	first int // process that holds its namespaces
}

// patience is how long a step may take there. It decides nothing but how soon a system that hangs is given up.
const patience = 5 * time.Minute

// boots sets the root up and becomes its systemd. Kernel settings are this machine's too, so they are read only there, and the clock
// cannot be set. What this machine has enabled stays off; what keeps packages from starting anything does not count; and no index
// of manuals is made, which would take longest of all.
const boots = `set -e
mount -t tmpfs tmpfs "$BASE"
mkdir "$BASE/upper" "$BASE/work" "$BASE/root"
cd "$BASE/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$BASE/upper,workdir=$BASE/work" .
cd "$BASE/root"
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=755 tmpfs dev
for device in full null random tty urandom zero; do
	touch "dev/$device"
	mount --bind "/dev/$device" "dev/$device"
done
ln -s /proc/self/fd dev/fd
ln -s pts/ptmx dev/ptmx
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
mount -t tmpfs tmpfs dev/shm
touch dev/console
mount --bind "$CONSOLE" dev/console
mkdir packages
mount --bind "$PACKAGES" packages
rm -rf etc/systemd/system/*.wants usr/sbin/policy-rc.d var/lib/man-db/auto-update
pivot_root . mnt
cd /
umount --lazy mnt
mount --make-rshared / # as systemd does outside a container
export container=pinfold-test
exec setpriv --bounding-set -sys_boot,-sys_module,-sys_rawio,-sys_time /lib/systemd/systemd --system --unit=basic.target
`

// boot starts a machine that has the folder as /packages.
func boot(t *testing.T, packages string) *machine {
	t.Helper()
	if os.Getuid() != 0 {
		t.Fatal("this test starts a system of its own, which only root may")
	}
	base, console := t.TempDir(), filepath.Join(t.TempDir(), "console")
	if err := os.WriteFile(console, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	runtime.LockOSThread() // the machine dies with the thread that started it
	t.Cleanup(runtime.UnlockOSThread)
	var said bytes.Buffer
	cmd := exec.Command("unshare", "--mount", "--pid", "--net", "--ipc", "--uts", "--cgroup", "--fork", "--kill-child", "sh", "-c", boots)
	cmd.Env = append(os.Environ(), "BASE="+base, "PACKAGES="+packages, "CONSOLE="+console)
	cmd.Stdout, cmd.Stderr = &said, &said
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	var end error
	go func() { defer close(ended); end = cmd.Wait() }()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-ended
	})
	m := &machine{t: t, first: cmd.Process.Pid}
	for deadline := time.After(patience); ; {
		if out, _ := m.try("systemctl", "is-system-running"); strings.HasPrefix(out, "running") || strings.HasPrefix(out, "degraded") {
			return m
		}
		select {
		case <-ended:
			t.Fatalf("no system started: %v: %s", end, said.String())
		case <-deadline:
			log, _ := os.ReadFile(console)
			t.Fatalf("systemd has not started after %v: %s", patience, log)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// try runs a command on the machine, as root, and returns what it prints.
func (m *machine) try(args ...string) (string, error) {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), patience)
	defer cancel()
	space := fmt.Sprintf("/proc/%d/ns/", m.first)
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{
		"--mount=" + space + "mnt", "--pid=" + space + "pid_for_children", "--net=" + space + "net", "--ipc=" + space + "ipc",
		"--uts=" + space + "uts", "--cgroup=" + space + "cgroup",
	}, args...)...)
	cmd.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "LANG=C.UTF-8", "DEBIAN_FRONTEND=noninteractive", "PAGER=cat"}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// run is try for what has to go well.
func (m *machine) run(args ...string) string {
	m.t.Helper()
	out, err := m.try(args...)
	if err != nil {
		m.t.Fatalf("%s: %v: %s", strings.Join(args, " "), err, out)
	}
	return out
}

// says runs a command, whatever it ends with, and holds what it prints against what it should.
func (m *machine) says(want string, args ...string) {
	m.t.Helper()
	if out, err := m.try(args...); strings.TrimSpace(out) != want {
		m.t.Errorf("%s: got %q, %v, want %q", strings.Join(args, " "), out, err, want)
	}
}

// await returns once the command ends with 0.
func (m *machine) await(args ...string) {
	m.t.Helper()
	for deadline := time.After(patience); ; {
		out, err := m.try(args...)
		if err == nil {
			return
		}
		select {
		case <-deadline:
			log, _ := m.try("journalctl", "--unit=pinfold", "--output=cat")
			m.t.Fatalf("%s: still %v after %v: %s\n%s", strings.Join(args, " "), err, patience, out, log)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

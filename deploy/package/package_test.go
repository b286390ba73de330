//go:build packages

// Package package_test tests the release files that tools/dist builds. It checks that the build is reproducible, and installs and runs the
// Linux package in an isolated system.
package package_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

const (
	here   = "../.."
	asUser = "setpriv --reuid=pinfold --regid=pinfold --init-groups "
	try    = asUser + "pinfold try --token /var/lib/pinfold/keys/operator.token"
)

// TestDist makes what is given out, again elsewhere, and lets a system live with the package.
func TestDist(t *testing.T) {
	platform := "linux/" + runtime.GOARCH
	old := dist(t, here, "1.0.0", platform, "windows/amd64")
	t.Run("the same bytes", func(t *testing.T) {
		again := dist(t, stranger(t), "1.0.0", platform, "windows/amd64")
		if got, want := sums(t, again), sums(t, old); got != want {
			t.Errorf("made elsewhere it is\n%swant\n%s", got, want)
		}
	})
	t.Run("package", func(t *testing.T) { live(t, old, dist(t, here, "1.1.0", platform)) })
}

// dist makes what is given out for the platforms, in a folder that it returns.
func dist(t *testing.T, source, version string, platforms ...string) string {
	t.Helper()
	out := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "tools/dist", platforms...)
	cmd.Dir, cmd.Env = source, append(os.Environ(), "OUT="+out, "VERSION="+version)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	return out
}

// stranger returns a copy of the sources in another folder, as one has it who lets nobody else read his files.
func stranger(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	script := `umask 077; cp -r .git "$0"; git ls-files -z --cached --others --exclude-standard | xargs -0 cp --parents --target-directory="$0"`
	cmd := exec.CommandContext(t.Context(), "bash", "-e", "-o", "pipefail", "-c", script, folder)
	cmd.Dir = here
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return folder
}

func sums(t *testing.T, folder string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(folder, "SHA256SUMS"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// live is the life of an installation: installed, named, started, used, upgraded, its log lost, removed, come back, purged. Each step
// goes on from what the one before left.
func live(t *testing.T, older, newer string) {
	packages := t.TempDir()
	for name, made := range map[string]string{"old": older, "new": newer} {
		for _, kind := range []string{"deb", "rpm"} {
			found, err := filepath.Glob(filepath.Join(made, "*."+kind))
			if err != nil || len(found) != 1 {
				t.Fatalf("%v, %v: want one .%s", found, err, kind)
			}
			if err := os.Rename(found[0], filepath.Join(packages, name+"."+kind)); err != nil {
				t.Fatal(err)
			}
		}
	}
	m := boot(t, packages)
	sh := func(script string) { m.t.Helper(); m.run("sh", "-ec", script) }
	step := func(name string, do func()) {
		if !t.Run(name, func(t *testing.T) { m.t = t; do() }) {
			t.FailNow()
		}
	}

	step("install", func() {
		said := m.run("apt-get", "install", "--yes", "/packages/old.deb")
		if !strings.Contains(said, "systemctl enable --now pinfold") {
			m.t.Errorf("it does not say how it is started: %s", said)
		}
		m.says("disabled", "systemctl", "is-enabled", "pinfold")
		m.says("inactive", "systemctl", "is-active", "pinfold")
		m.says("", "systemd-analyze", "verify", "pinfold.service")
		m.run("systemd-analyze", "security", "--threshold=12", "pinfold.service")
		m.says("", "sh", "-c", "man --warnings pinfold 2>&1 >/dev/null")
		m.says("complete -o default -F _pinfold pinfold", "bash", "-c", "source /usr/share/bash-completion/completions/pinfold; complete -p pinfold")
	})
	step("use", func() {
		sh("echo PINFOLD_GAMES=rehearsal >>/etc/pinfold/pinfold.env")
		m.run("systemctl", "enable", "--now", "pinfold")
		m.await("pinfold", "status", "--ready", "gateway")
		sh(try)
		m.says("700 pinfold pinfold", "stat", "--format=%a %U %G", "/var/lib/pinfold")
	})
	step("upgrade", func() {
		before := m.run("systemctl", "show", "--property=MainPID", "pinfold")
		m.run("apt-get", "install", "--yes", "/packages/new.deb")
		m.await("pinfold", "status", "--ready", "gateway")
		if after := m.run("systemctl", "show", "--property=MainPID", "pinfold"); after == before {
			m.t.Errorf("the old version still runs: %s", after)
		}
		sh("pinfold status | grep 'friendships 1'")
		sh(try)
		sh("pinfold status | grep 'friendships 2'")
	})
	step("a lost log", func() {
		m.run("systemctl", "stop", "pinfold")
		m.says("success", "systemctl", "show", "--property=Result", "--value", "pinfold")
		sh("mv /var/lib/pinfold/log /var/lib/pinfold/lost")
		m.run("systemctl", "start", "pinfold")
		m.await("systemctl", "is-failed", "pinfold")
		m.says("3", "systemctl", "show", "--property=ExecMainStatus", "--value", "pinfold")
		m.says("0", "systemctl", "show", "--property=NRestarts", "--value", "pinfold")
		sh("rm -r /var/lib/pinfold/log; mv /var/lib/pinfold/lost /var/lib/pinfold/log")
		m.run("systemctl", "start", "pinfold")
		m.await("pinfold", "status", "--ready", "gateway")
	})
	step("licences", func() { checkLicenses(m) })
	step("backup disk", func() { checkBackupDisk(m) })
	step("low ports", func() { checkLowPorts(m) })
	step("remove", func() {
		m.run("apt-get", "remove", "--yes", "pinfold")
		m.says("inactive", "systemctl", "is-active", "pinfold")
		sh("! command -v pinfold; test -d /var/lib/pinfold/log; grep rehearsal /etc/pinfold/pinfold.env")
		m.run("apt-get", "install", "--yes", "/packages/new.deb")
		m.run("systemctl", "start", "pinfold")
		m.await("pinfold", "status", "--ready", "gateway")
		sh("pinfold status | grep 'friendships 3'")
	})
	step("purge", func() {
		m.run("apt-get", "purge", "--yes", "pinfold")
		m.says("", "sh", "-c", "ls -d /var/lib/pinfold /etc/pinfold /etc/systemd/system/*.wants/pinfold.service 2>/dev/null; pgrep -x pinfold")
	})
	step("rpm", func() {
		m.run("rpm", "--install", "--nodeps", "/packages/old.rpm") // of this machine's packages it knows nothing
		sh("echo PINFOLD_GAMES=rehearsal >>/etc/pinfold/pinfold.env")
		m.run("systemctl", "enable", "--now", "pinfold")
		m.await("pinfold", "status", "--ready", "gateway")
		sh(try)
		m.run("rpm", "--upgrade", "--nodeps", "/packages/new.rpm")
		m.await("pinfold", "status", "--ready", "gateway")
		sh("pinfold status | grep 'friendships 1'")
		m.run("rpm", "--erase", "pinfold")
		sh("! pgrep -x pinfold; test -d /var/lib/pinfold/log; grep rehearsal /etc/pinfold/pinfold.env.rpmsave")
	})
}

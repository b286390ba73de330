//go:build packages

package package_test

import (
	"debug/buildinfo"
	"os"
	"path/filepath"
	"strings"
)

const dropIns = "/etc/systemd/system/pinfold.service.d"

// checkLicenses compares the installed notices with the modules that the installed program reports.
func checkLicenses(m *machine) {
	program := filepath.Join(m.t.TempDir(), "pinfold")
	if err := os.WriteFile(program, []byte(m.run("cat", "/usr/bin/pinfold")), 0o600); err != nil {
		m.t.Fatal(err)
	}
	info, err := buildinfo.ReadFile(program)
	if err != nil || len(info.Deps) == 0 {
		m.t.Fatalf("got %v, %v: want the program's modules", info, err)
	}
	components := []string{"Go runtime and standard library"}
	for _, module := range info.Deps {
		components = append(components, module.Path+" "+module.Version)
	}
	notices := m.run("cat", "/usr/share/doc/pinfold/copyright")
	if strings.Contains(notices, ": ../") {
		m.t.Error("the notices name a directory of the build machine")
	}
	for _, name := range components {
		if !strings.Contains(notices, "\n==== "+name+": ") {
			m.t.Errorf("no licence for %s", name)
		}
	}
}

// restartWith runs a script, restarts the service with the changed unit, and waits until it serves.
func restartWith(m *machine, script string) {
	m.t.Helper()
	m.run("sh", "-ec", script)
	m.run("sh", "-ec", "systemctl daemon-reload; systemctl restart pinfold")
	m.await("pinfold", "status", "--ready", "gateway")
}

// checkBackupDisk follows "Backing up to another disk" in docs/operations/deploy.md. The disk is a tmpfs, which is attached by a bind
// mount. The device in fstab never appears.
func checkBackupDisk(m *machine) {
	const (
		attach   = "mount --bind /srv/disk /mnt/backup"
		manifest = "ls /mnt/backup/pinfold/epoch-1/log-*.pinfold"
		failing  = "curl -s http://127.0.0.1:7490/readyz | grep 'ready, but:.*backup'"
		healthy  = "curl -fs http://127.0.0.1:7490/readyz >/run/readyz && ! grep backup /run/readyz"
	)
	sh := func(script string) { m.t.Helper(); m.run("sh", "-ec", script) }
	await := func(script string) { m.t.Helper(); m.await("sh", "-ec", script) }
	sh("mkdir -p /srv/disk /mnt/backup " + dropIns + "; mount -t tmpfs -o mode=755 tmpfs /srv/disk; " + attach)
	sh("install -d -o pinfold -g pinfold -m 0700 /mnt/backup/pinfold")

	// The setting alone is not enough.
	restartWith(m, `printf '[Service]\nEnvironment=PINFOLD_BACKUP=/mnt/backup/pinfold\n' >`+dropIns+"/backup-disk.conf")
	await("journalctl --unit=pinfold | grep '/mnt/backup.*read-only file system'")

	restartWith(m, "cp /usr/share/pinfold/backup-disk.conf "+dropIns)
	await(manifest)
	await(healthy)

	// The event outlives the disk, and starts without it.
	sh("umount /mnt/backup")
	sh(try)
	restartWith(m, "echo 'LABEL=backup /mnt/backup ext4 nofail,x-systemd.device-timeout=1s 0 2' >>/etc/fstab")
	await(failing)
	m.says("", "ls", "-A", "/mnt/backup")

	// A disk that is mounted later is used without a restart.
	before := m.run("systemctl", "show", "--property=MainPID", "--value", "pinfold")
	files := m.run("sh", "-ec", attach+"; "+manifest)
	await(healthy)
	if m.run("sh", "-ec", manifest) == files {
		m.t.Errorf("the last tap was not backed up: still %s", files)
	}
	m.says(strings.TrimSpace(before), "systemctl", "show", "--property=MainPID", "--value", "pinfold")

	sh(asUser + "pinfold backup --verify --data /var/lib/pinfold --out /mnt/backup/pinfold")
	sh(asUser + "pinfold audit export --data /var/lib/pinfold --games rehearsal --out /var/lib/pinfold/export.pinfold") // through the socket
	restartWith(m, "rm "+dropIns+"/backup-disk.conf")
}

// checkLowPorts checks that the drop-in lets the service listen on port 443.
func checkLowPorts(m *machine) {
	restartWith(m, "cp /usr/share/pinfold/low-ports.conf "+dropIns+`
		printf '[Service]\nEnvironment=PINFOLD_HTTP=127.0.0.1:443\n' >`+dropIns+"/test.conf")
	m.await("curl", "--fail", "--silent", "http://127.0.0.1:443/")
	restartWith(m, "rm -r "+dropIns)
}

//go:build unix

package file_test

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/platform/file"
)

// layout runs shell commands in a new directory that every user can enter, and returns the directory. The shell function
// "key FILE MODE" writes a secret.
func layout(t *testing.T, commands string) string {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "pinfold-secret") //nolint:usetesting // t.TempDir is inside a private directory
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	sh := exec.CommandContext(t.Context(), "sh", "-ec", `umask 022; chmod 755 .; key() { printf secret >"$1"; chmod "$2" "$1"; }; `+commands)
	sh.Dir = dir
	if out, err := sh.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", commands, err, out)
	}
	return dir
}

type secretCase struct {
	commands, path string
	refusal        string // part of the error; "" if the secret is accepted
}

func TestReadSecret(t *testing.T) {
	const (
		certbot = "mkdir -p live/site archive/site; ln -s ../../archive/site/privkey1.pem live/site/privkey.pem; "
		// kubelet mounts a tmpfs of mode 1777, and fsGroup adds the setgid bit and group read permission.
		kubelet = "mkdir -p tls/..2026_01; chmod 3777 tls; chmod 2755 tls/..2026_01; ln -s ..2026_01 tls/..data; ln -s ..data/tls.key tls/tls.key; "
	)
	cases := map[string]secretCase{
		"certbot":                         {certbot + "key archive/site/privkey1.pem 600", "live/site/privkey.pem", ""},
		"certbot with a group":            {certbot + "key archive/site/privkey1.pem 640", "live/site/privkey.pem", ""},
		"0644 in a private archive":       {certbot + "chmod 700 archive; key archive/site/privkey1.pem 644", "live/site/privkey.pem", ""},
		"ssl-cert group":                  {"mkdir -m 710 private; key private/k 640", "private/k", ""},
		"Kubernetes Secret":               {kubelet + "key tls/..data/tls.key 440", "tls/tls.key", ""},
		"Kubernetes volume with fsGroup":  {"mkdir -m 2775 v; key v/k 660", "v/k", ""},
		"Docker secret":                   {"mkdir secrets; key secrets/k 440", "secrets/k", ""},
		"systemd credential":              {"mkdir -m 750 unit; key unit/k 400", "unit/k", ""},
		"absolute link":                   {`key k 600; ln -s "/..$PWD/k" link`, "link", ""},
		"parent of a linked directory":    {"mkdir -p a/b; key a/k 600; key k 644; ln -s a/b link", "link/../k", ""},
		"open directory in a private one": {"mkdir -m 700 a; mkdir -m 777 a/b; key a/b/k 600", "a/b/k", ""},

		"world-readable":                  {"key k 644", "k", "k: mode 0644: this mode lets any user read it: run chmod o-rw"},
		"world-writable":                  {"key k 602", "k", "k: mode 0602: this mode lets any user write it"},
		"Kubernetes default mode":         {kubelet + "key tls/..data/tls.key 644", "tls/tls.key", "defaultMode: 0440"},
		"only the link is private":        {certbot + "chmod 700 live; key archive/site/privkey1.pem 644", "live/site/privkey.pem", "privkey1.pem: mode 0644"},
		"directory that cannot be listed": {"mkdir -m 711 a; key a/k 644", "a/k", "k: mode 0644"},
		"hard link outside":               {"mkdir -m 700 a; key a/k 644; ln a/k public", "a/k", "k: mode 0644"},
		"open directory":                  {"mkdir -m 777 a; key a/k 600", "a/k", "a: mode 0777: any user can replace the files in this directory: run chmod o-w"},
		"open ancestor":                   {"mkdir -m 777 a; mkdir -m 700 a/b; key a/b/k 600", "a/b/k", "a: mode 0777"},
		"open directory of the link":      {certbot + "chmod 777 live/site; key archive/site/privkey1.pem 600", "live/site/privkey.pem", "live/site: mode 0777"},
		"open directory of the target":    {certbot + "chmod 777 archive; key archive/site/privkey1.pem 600", "live/site/privkey.pem", "archive: mode 0777"},
		"open directory of a middle link": {"mkdir -m 777 a; key k 600; ln -s ../k a/middle; ln -s a/middle link", "link", "a: mode 0777"},
		"pipe":                            {"mkfifo -m 600 k", "k", "a pipe: a secret must be in a regular file"},
		"directory":                       {"mkdir k", "k", "a secret must be in a regular file"},
		"dangling link":                   {certbot, "live/site/privkey.pem", "privkey1.pem: no such file"},
		"link loop":                       {"ln -s k k", "k", "too many levels of symbolic links"},
		"too large":                       {"key k 600; echo more >>k", "k", "want at most 6"},
	}
	if os.Geteuid() == 0 { // only root can give files away
		cases["certificate manager's user"] = secretCase{"mkdir -m 750 acme; key acme/k 640; chown -R 1234 acme", "acme/k", ""}
		cases["planted file"] = secretCase{"mkdir -m 1777 a; key a/k 600; chown 1234 a/k", "a/k", "k: owned by uid 1234: any user can create files in"}
		cases["planted link"] = secretCase{"mkdir -m 1777 a; key k 600; ln -s ../k a/link; chown -h 1234 a/link", "a/link", "link: owned by uid 1234"}
	} else {
		cases["no permission"] = secretCase{"key k 200", "k", "for example through a group"}
	}
	for name, tt := range cases {
		t.Run(name, func(t *testing.T) {
			dir := layout(t, tt.commands)
			t.Chdir(dir)
			for _, path := range []string{tt.path, dir + "/" + tt.path} {
				text, err := file.ReadSecret(path, 6)
				if tt.refusal == "" && (err != nil || string(text) != "secret") {
					t.Errorf("%s: got %q, %v, want the secret", path, text, err)
				}
				if tt.refusal != "" && (err == nil || !strings.Contains(err.Error(), tt.refusal) || text != nil) {
					t.Errorf("%s: got %q, %v, want an error with %q", path, text, err, tt.refusal)
				}
			}
		})
	}
}

func TestReadSecretErrorTypes(t *testing.T) {
	dir := layout(t, "key k 644")
	_, err := file.ReadSecret(filepath.Join(dir, "k"), 6)
	if _, ok := errors.AsType[*file.NotPrivateError](err); !ok {
		t.Errorf("world-readable: got %v, want a NotPrivateError", err)
	}
	if _, err := file.ReadSecret(filepath.Join(dir, "missing"), 6); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("missing: got %v, want fs.ErrNotExist", err)
	}
}

package file

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

// maxLinks limits the symbolic links followed for one path, as Linux does.
const maxLinks = 40

// ReadSecret reads a secret that an operator supplies, such as a TLS key, up to the given size in bytes.
//
// Certificate managers and orchestrators install such files behind symbolic links and share them through a group. So, unlike
// ReadPrivate, it follows links and trusts the owner and the group of the file and of each directory. It returns a
// *NotPrivateError if every user could read the file, write it, or make the path lead to another file.
func ReadSecret(path string, most int64) ([]byte, error) {
	text, err := readSecret(path, most)
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w: let uid %d read the file and enter its directories, for example through a group", err, os.Geteuid())
	}
	return text, err
}

func readSecret(path string, most int64) ([]byte, error) {
	// Opening a pipe or a device can block or have side effects.
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, &NotPrivateError{Path: path, Found: kindOf(info.Mode()), Rule: "a secret must be in a regular file"}
	}
	if runtime.GOOS == "windows" { // access lists replace modes there
		return Read(path, most)
	}
	target, err := resolve(path)
	if err == nil {
		err = target.checkSecret()
	}
	var f *os.File
	if err == nil { // only trusted users can have changed the path since the checks
		f, err = os.OpenFile(target.path, os.O_RDONLY|noFollow|syscall.O_NONBLOCK, 0)
	}
	if err != nil {
		return nil, fmt.Errorf("read secret %s: %w", path, err)
	}
	defer f.Close()
	return readAll(f, most)
}

// entry is a file, link or directory whose path contains no symbolic link above it.
type entry struct {
	path   string
	info   fs.FileInfo
	parent *entry // nil for the root directory
}

// resolve follows a path as the kernel does, and checks every directory and link on the way.
func resolve(path string) (*entry, error) {
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return nil, err
		}
		path = dir + "/" + path // filepath.Join would remove "link/.." without following the link
	}
	info, err := os.Lstat("/")
	if err != nil {
		return nil, err
	}
	root := &entry{path: "/", info: info}
	at, links := root, 0
	for rest := path; rest != ""; {
		var name string
		switch name, rest, _ = strings.Cut(rest, "/"); {
		case name == "" || name == "." || name == ".." && at == root:
			continue
		case name == "..":
			at = at.parent
			continue
		}
		next, err := at.child(name)
		if err != nil {
			return nil, err
		}
		if next.info.Mode()&fs.ModeSymlink == 0 {
			at = next
			continue
		}
		if links++; links > maxLinks {
			return nil, syscall.ELOOP
		}
		target, err := os.Readlink(next.path)
		if err != nil {
			return nil, err
		}
		if rest = target + "/" + rest; filepath.IsAbs(target) {
			at = root
		}
	}
	return at, nil
}

// child looks up a name in a directory. It fails if any user could have put the entry there.
func (e *entry) child(name string) (*entry, error) {
	path := filepath.Join(e.path, name)
	info, err := os.Lstat(path)
	if err != nil {
		return nil, err
	}
	mode, owner := permissionsOf(e.info), ownerOf(info)
	switch {
	case mode&0o003 != 0o003 || !e.reachable(): // changing a directory takes write and search permission
	case e.info.Mode()&fs.ModeSticky == 0:
		return nil, &NotPrivateError{
			Path: e.path, Found: fmt.Sprintf("mode %#o", mode),
			Rule: "any user can replace the files in this directory: run chmod o-w on it, or move the secret",
		}
	case owner != 0 && owner != os.Geteuid() && owner != ownerOf(e.info):
		// The sticky bit protects an existing entry, but anyone may have been the first to create it.
		return nil, &NotPrivateError{
			Path: path, Found: fmt.Sprintf("owned by uid %d", owner),
			Rule: fmt.Sprintf("any user can create files in %s: chown it to root or uid %d, or move the secret", e.path, os.Geteuid()),
		}
	}
	return &entry{path: path, info: info, parent: e}, nil
}

// reachable reports whether every user may enter all directories above the entry.
func (e *entry) reachable() bool {
	for dir := e.parent; dir != nil; dir = dir.parent {
		if permissionsOf(dir.info)&0o001 == 0 {
			return false
		}
	}
	return true
}

// checkSecret checks the mode of the file itself. A private directory protects a world-readable file, unless a hard link gives the
// file a second name that may be outside it.
func (e *entry) checkSecret() error {
	mode := permissionsOf(e.info)
	var verb string
	switch {
	case mode&0o002 != 0:
		verb = "write"
	case mode&0o004 != 0 && (e.reachable() || linksOf(e.info) > 1):
		verb = "read"
	default:
		return nil
	}
	return &NotPrivateError{
		Path: e.path, Found: fmt.Sprintf("mode %#o", mode),
		Rule: "this mode lets any user " + verb + " it: run chmod o-rw on it (Kubernetes: set defaultMode: 0440 and fsGroup; Docker: set the secret's mode to 0440)",
	}
}

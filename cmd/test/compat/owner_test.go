package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
)

// ownerFiles identify a directory by its inode and path, from release 7c49fcf on.
var ownerFiles = []string{"data/keys/destinations.json", "data/pinfold-home.json", "backup/pinfold.owner", "key-copy/pinfold.owner"}

// relocateOwner makes the fixture in dir the original instead of a copy. It changes only inodes and paths, so the format stays the release's.
func relocateOwner(t *testing.T, from, dir string) {
	identity := regexp.MustCompile(`"inode":\d+,"path":"` + regexp.QuoteMeta(from) + `([^"]*)"`)
	for _, name := range ownerFiles {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			continue
		}
		check(t, err)
		text = identity.ReplaceAllFunc(text, func(match []byte) []byte {
			owner := dir + string(identity.FindSubmatch(match)[1])
			return fmt.Appendf(nil, `"inode":%d,"path":%q`, must(os.Stat(owner))(t).Sys().(*syscall.Stat_t).Ino, owner)
		})
		check(t, os.WriteFile(path, text, 0o600))
	}
}

// linkViews moves the views out of the data directory, and leaves a symbolic link.
func linkViews(t *testing.T, dir string) (undo func()) {
	inside, outside := filepath.Join(dir, "data", "views"), filepath.Join(dir, "views")
	check(t, os.Rename(inside, outside))
	check(t, os.Symlink(outside, inside))
	return func() {
		check(t, os.Remove(inside))
		check(t, os.Rename(outside, inside))
	}
}

// checkOwner checks that the release's records still refuse a copy of the data directory. Without them, the copy would become the owner.
func checkOwner(t *testing.T, dir string) {
	spare := shortTempDir(t)
	check(t, exec.Command("cp", "-Rp", filepath.Join(dir, "data"), spare).Run())
	fails(t, spare, "backup --data data", 1, "belongs to "+filepath.Join(dir, "data", "keys"))
	check(t, os.Remove(filepath.Join(spare, "data", "keys", "destinations.json")))
	fails(t, spare, "backup --data data", 1, "has newer data, which "+filepath.Join(dir, "data", "keys"))
	linkViews(t, spare)
	fails(t, spare, "up --data data --listen 127.0.0.1:0 --http 127.0.0.1:0 --admin=", 1, "which belongs to "+filepath.Join(dir, "data"))
}

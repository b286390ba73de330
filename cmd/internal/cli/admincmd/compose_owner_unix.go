//go:build unix

package admincmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// takeOver gives dir to the owner if it has no files yet, and switches this process to that user. Docker creates the missing source of
// a bind mount as root, so a new cluster's directory may already contain empty directories.
func (o fileOwner) takeOver(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var empty []string
	err = fs.WalkDir(root.FS(), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			empty = nil
			return fs.SkipAll
		}
		empty = append(empty, path)
		return err
	})
	if err != nil {
		return err
	}
	for _, path := range empty {
		if err := errors.Join(root.Chmod(path, 0o700), root.Lchown(path, o.uid, o.gid)); err != nil {
			return err
		}
	}
	info, err := root.Stat(".")
	if err != nil {
		return err
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) != o.uid {
		return fmt.Errorf("it contains files and belongs to %d:%d, not to %v: set OWNER to the value that created the cluster, or CLUSTER to an empty directory",
			stat.Uid, stat.Gid, o)
	}
	if os.Geteuid() == o.uid {
		return nil
	}
	if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(o.gid), syscall.Setuid(o.uid)); err != nil {
		return fmt.Errorf("switch to user %v: %w", o, err)
	}
	return nil
}

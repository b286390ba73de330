//go:build unix

package file

import (
	"io/fs"
	"os"
	"syscall"
)

// noFollow has the last name of a path not be a symbolic link.
const noFollow = syscall.O_NOFOLLOW

// noSpace lists the errors of a full disk or quota.
var noSpace = []error{syscall.ENOSPC, syscall.EDQUOT}

// ErrLocked says that another process has locked the file.
const ErrLocked = syscall.EWOULDBLOCK

// Lock locks an open file until it is closed, for itself alone or shared with others who do so. It does not wait: where another
// process has locked it, the error is ErrLocked.
func Lock(f *os.File, shared bool) error {
	how := syscall.LOCK_EX
	if shared {
		how = syscall.LOCK_SH
	}
	return syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)
}

func permissionsOf(info fs.FileInfo) fs.FileMode { return info.Mode().Perm() }

func ownerOf(info fs.FileInfo) int {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(s.Uid)
	}
	return -1
}

// linksOf returns the number of hard links to a file.
func linksOf(info fs.FileInfo) int {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(s.Nlink)
	}
	return 1
}

// syncFolder makes a new name in the folder durable.
func syncFolder(folder string) error {
	d, err := os.Open(folder)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}

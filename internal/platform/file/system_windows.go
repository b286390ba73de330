package file

import (
	"io/fs"
	"os"

	"golang.org/x/sys/windows"
)

// noFollow does nothing: who may not make files in a folder may make no links there either.
const noFollow = 0

// noSpace lists the errors of a full disk or quota.
var noSpace = []error{windows.ERROR_DISK_FULL, windows.ERROR_HANDLE_DISK_FULL, windows.ERROR_DISK_QUOTA_EXCEEDED}

// ErrLocked says that another process has locked the file.
const ErrLocked = windows.ERROR_LOCK_VIOLATION

// Lock locks an open file until it is closed, for itself alone or shared with others who do so. It does not wait: where another
// process has locked it, the error is ErrLocked.
func Lock(f *os.File, shared bool) error {
	how := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if !shared {
		how |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	// What is locked can be read by nobody else: so a byte far behind all that is written, and before the one that bbolt locks.
	return windows.LockFileEx(windows.Handle(f.Fd()), how, 0, 1, 0, &windows.Overlapped{OffsetHigh: 1<<32 - 2})
}

// permissionsOf and ownerOf say what passes: Windows has neither modes nor numbers of users, but lists of who may do what, which a
// file has from its folder. Those of a user's own folder let in that user, and administrators.
func permissionsOf(fs.FileInfo) fs.FileMode { return 0o600 }

func ownerOf(fs.FileInfo) int { return os.Geteuid() }

func linksOf(fs.FileInfo) int { return 1 }

// syncFolder does nothing: NTFS has a journal of names, and lets nobody write it down.
func syncFolder(string) error { return nil }

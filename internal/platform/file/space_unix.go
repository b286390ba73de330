//go:build linux || darwin

package file

import (
	"os"
	"syscall"
)

// minInodes is the number of free inodes below which a disk counts as having no space.
const minInodes = 16

// Space returns the bytes that this process may still write to the disk that holds the path, and the size of that disk.
func Space(path string) (free, size uint64, known bool) {
	var at syscall.Statfs_t
	if err := syscall.Statfs(path, &at); err != nil || at.Blocks == 0 { // some file systems report no size
		return 0, 0, false
	}
	block := uint64(at.Bsize)
	if at.Files > 0 && at.Ffree < minInodes {
		return 0, at.Blocks * block, true
	}
	if os.Geteuid() == 0 { // root may use the reserved blocks
		return at.Bfree * block, at.Blocks * block, true
	}
	return at.Bavail * block, at.Blocks * block, true
}

package destination

import (
	"os"
	"path/filepath"
	"strings"
)

// home identifies a directory in a way that distinguishes it from its copies. It leaves out the device number, which can change with a
// reboot or a remount.
type home struct {
	Inode uint64 `json:"inode"`
	Path  string `json:"path"`
	// Volume is the type and source of a mount whose inode numbers may change, or else stableVolume. It is empty if unknown.
	Volume string `json:"volume,omitempty"`
}

const stableVolume = "stable"

func homeOf(dir string) (home, error) {
	path, err := filepath.Abs(dir)
	if err != nil {
		return home{}, err
	}
	number, err := inode(path)
	return home{Inode: number, Path: path, Volume: volume(path)}, err
}

// is reports whether the current directory is the one that h recorded. Its path may differ, after a rename or in another container.
func (h home) is(current home) bool {
	recorded, recordedErr := os.Stat(h.Path)
	found, foundErr := os.Stat(current.Path)
	bothExist := recordedErr == nil && foundErr == nil
	if current.Volume != "" && current.Volume != stableVolume {
		sameVolume := h.Volume == "" || h.Volume == current.Volume
		if sameVolume && bothExist {
			return os.SameFile(recorded, found)
		}
		// sshfs counts inodes from 1, so they often match by chance. Other shares may have a different source on each machine.
		if !sameVolume && strings.HasPrefix(current.Volume, "fuse.sshfs ") {
			return false
		}
	}
	if h.Inode != current.Inode {
		return false
	}
	if number, err := inode(h.Path); err != nil || number != h.Inode {
		return true
	}
	// A clone of a whole file system keeps the inode numbers, but is then a second directory next to the recorded one.
	return !bothExist || os.SameFile(recorded, found)
}

package destination

import (
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// renumbering lists the types of file system that may assign new inode numbers at each mount.
var renumbering = []string{"fuse", "cifs", "smb3", "9p", "vboxsf"}

// volume returns the value of home.Volume for a directory.
func volume(path string) string {
	number, known := device(path)
	mounts, err := procfs.GetMounts()
	if !known || err != nil {
		return ""
	}
	id := fmt.Sprintf("%d:%d", unix.Major(number), unix.Minor(number))
	for _, m := range mounts {
		if kind, _, _ := strings.Cut(m.FSType, "."); m.MajorMinorVer == id && slices.Contains(renumbering, kind) {
			return m.FSType + " " + m.Source
		}
	}
	return stableVolume
}

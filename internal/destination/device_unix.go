//go:build unix

package destination

import "syscall"

// device returns the number of the device that holds the path.
func device(path string) (number uint64, known bool) {
	var info syscall.Stat_t
	err := syscall.Stat(path, &info)
	return uint64(info.Dev), err == nil //nolint:unconvert // the type of Dev differs between systems
}

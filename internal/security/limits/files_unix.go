//go:build unix

package limits

import "syscall"

// openFiles returns how many files this process may have open.
func openFiles() uint64 {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return 1024 // what it is where nobody changed it
	}
	return files.Cur
}

package file

import (
	"fmt"
	"os"
)

// CheckTrusted returns an error unless a file or directory belongs to the current user or root, and is not writable by every user.
// For a symbolic link, it checks the owner of the link as well as the target.
func CheckTrusted(path string) error {
	link, err := os.Lstat(path)
	if err != nil {
		return err
	}
	target, err := os.Stat(path)
	if err != nil {
		return err
	}
	for _, owner := range []int{ownerOf(link), ownerOf(target)} {
		if owner != os.Geteuid() && owner != 0 {
			return fmt.Errorf("%s belongs to another user (uid %d)", path, owner)
		}
	}
	if permissionsOf(target)&0o002 != 0 {
		return fmt.Errorf("%s is writable by every user", path)
	}
	return nil
}

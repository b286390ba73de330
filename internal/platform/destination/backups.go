package destination

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"pinfold/internal/platform/file"
)

const (
	backupsFile = "backup-targets.json"
	backupsLock = "backup-targets.lock"
	// maxBackups is how many backup directories a source remembers. Scripts may use a new one for every backup.
	maxBackups = 1000
)

// Backups returns the backup directories recorded in the key directory, the most recently used one last.
func Backups(keys string) (known []Dir, err error) {
	err = load(filepath.Join(keys, backupsFile), &known)
	return known, err
}

// CheckBackup returns an *UnavailableError, a *NotOwnerError or [ErrHung] if the path must not receive a backup. It changes nothing.
//
// A recorded path must still lead to the recorded directory. A new path is accepted, unless the disk or the parent directory that it
// shares with a recorded one is gone.
func CheckBackup(ctx context.Context, keys, path string) error {
	return Call(ctx, path, func(context.Context) error { return checkBackup(keys, path) })
}

func checkBackup(keys, path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	known, err := Backups(keys)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(known, func(d Dir) bool { return d.Path == path }); i >= 0 {
		if err := known[i].Check(); err != nil {
			return err
		}
		return known[i].CheckOwner(keys)
	}
	for _, d := range slices.Backward(known) {
		if reason := d.forbids(path); reason != "" {
			return &UnavailableError{Path: path, Reason: reason}
		}
	}
	dir, found, err := Find(path)
	if err != nil || !found {
		return err
	}
	return WithFlag(dir.CheckOwner(keys), "--backup")
}

// forbids explains why a new path next to d would be created on the wrong disk. It returns "" if there is no sign of that.
func (d Dir) forbids(path string) string {
	if d.Mount != "" && Inside(path, d.Mount) && mountPoint(d.Mount) != d.Mount {
		return fmt.Sprintf("is below %s, which held earlier backups and is not mounted", d.Mount)
	}
	if parent := filepath.Dir(path); parent == filepath.Dir(d.Path) && isMissing(parent) {
		return fmt.Sprintf("is in %s, which held earlier backups and is missing", parent)
	}
	return ""
}

// UseBackup runs CheckBackup, creates the directory on first use, and stamps and records it. With adopt, it accepts whatever the path
// leads to now, unless that has another owner. It reports whether the directory is new to this source.
func UseBackup(ctx context.Context, keys, path string, adopt bool) (isNew bool, err error) {
	if err := CheckBackup(ctx, keys, path); err != nil && (!adopt || errors.Is(err, ErrHung) || ctx.Err() != nil) {
		return false, err
	}
	// The lock is taken after this, so that a hanging mount cannot block backups to other disks.
	dir, err := Claim(path)
	if err != nil {
		return false, err
	}
	if err := dir.BeginWrite(ctx, keys); err != nil {
		return false, WithFlag(err, "--backup")
	}
	return recordBackup(ctx, keys, dir, adopt)
}

// RememberBackup records an existing backup directory without writing to it. It does nothing if the directory has no valid id.
func RememberBackup(ctx context.Context, keys, path string) error {
	dir, found, err := Find(path)
	if found {
		_, err = recordBackup(ctx, keys, dir, false)
	}
	return err
}

func recordBackup(ctx context.Context, keys string, dir Dir, adopt bool) (isNew bool, err error) {
	lock, err := file.AwaitPart(ctx, filepath.Join(keys, backupsLock), nil)
	if err != nil {
		return false, err
	}
	defer lock.Close()
	known, err := Backups(keys)
	if err != nil || len(known) > 0 && known[len(known)-1] == dir {
		return false, err
	}
	isNew = !slices.ContainsFunc(known, func(d Dir) bool { return d.ID == dir.ID })
	known = slices.DeleteFunc(known, func(d Dir) bool { return d.Path == dir.Path })
	for i, d := range known {
		if adopt && d.Mount != dir.Mount && d.Mount != "" && Inside(dir.Path, d.Mount) {
			known[i].Mount = "" // the operator has accepted that this is no longer a mount point
		}
	}
	known = append(known, dir)
	return isNew, store(filepath.Join(keys, backupsFile), known[max(0, len(known)-maxBackups):])
}

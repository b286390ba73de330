package backup

import (
	"context"
	"os"
	"path/filepath"

	"pinfold/internal/platform/file"
)

// Hold makes [Take] wait until release is called, so that it neither replaces the latest backup in the directory nor destroys that
// backup's key. Call it before [Open] if a server may still back up to the directory.
//
// If a backup is running, Hold calls waiting, which may be nil, with the path of the lock file, and waits. If the directory cannot be
// locked at all, Hold succeeds without effect, because that must not prevent a restore.
func Hold(ctx context.Context, folder string, waiting func(lock string)) (release func(), err error) {
	if folder, err = latest(folder); err != nil {
		return nil, err
	}
	lock, err := os.Open(filepath.Join(folder, lockFile))
	if err != nil {
		return func() {}, nil //nolint:nilerr // a copy of a backup may lack the file
	}
	release = func() { _ = lock.Close() } // it was only locked
	err = file.AwaitShared(ctx, lock, func() {
		if waiting != nil {
			waiting(lock.Name())
		}
	})
	if err != nil && ctx.Err() != nil {
		release()
		return nil, err
	}
	return release, nil
}

// replaced reports whether a newer backup has replaced this one since Open. Some shares do not pass locks between machines.
func (b *Backup) replaced() bool {
	m, err := readManifest(b.Folder)
	return err == nil && m.Run != b.Run
}

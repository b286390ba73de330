package keydir

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"

	"golang.org/x/crypto/chacha20poly1305"

	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/file"
)

// The key copy is an optional second directory that holds the same vault keys as the key directory. Its location is recorded in the key
// directory, so every rotation maintains it, whichever process runs the rotation.

// SyncCopy brings the key copy up to date. The argument keys is the path of the key directory. SyncCopy durably copies the current daily
// keys and destroys older ones in the copy. It saves its success or failure in the key directory as the key copy's status. It does nothing
// if no key copy is configured, and fails without a change if the key directory is not the key copy's owner.
func SyncCopy(ctx context.Context, keys string) error {
	dir, err := destination.KeyCopy(keys)
	if err == nil && dir.Path == "" {
		return nil
	}
	if err == nil {
		err = destination.Call(ctx, dir.Path, func(ctx context.Context) error {
			if err := dir.Check(); err != nil {
				return err
			}
			purging := PurgePending(keys) // first, because an update that began before the finish may keep an old key
			if err := updateCopy(ctx, keys, dir); err != nil || !purging {
				return err
			}
			return completePurge(keys, dir)
		})
	}
	return reportKeyCopy(ctx, keys, err)
}

// reportKeyCopy records a change of the key copy's status, and returns the failure with its remedy.
func reportKeyCopy(ctx context.Context, keys string, failure error) error {
	if ctx.Err() != nil || failure == nil && destination.KeyCopyJob.Status(keys).Error == "" {
		return failure
	}
	if _, unavailable := errors.AsType[*destination.UnavailableError](failure); unavailable {
		failure = fmt.Errorf(`%w: mount its disk, or adopt a new directory with "pinfold vault key-copy DIR"`, failure)
	}
	if failure != nil {
		failure = fmt.Errorf("copy the vault key: %w", failure)
	}
	return errors.Join(failure, destination.KeyCopyJob.Report(keys, failure))
}

// UseCopy configures the directory at path as the key copy if necessary, and brings the key copy up to date. The argument keys is the path
// of the key directory.
//
// If path is empty or is already the key copy, UseCopy is the same as [SyncCopy]. Otherwise it works like [AdoptCopy], except that it also
// saves any error in the key directory as the key copy's status.
func UseCopy(ctx context.Context, keys, path string, logger *slog.Logger) error {
	if dir, err := destination.KeyCopy(keys); path == "" || err != nil || dir.Path == path {
		return SyncCopy(ctx, keys)
	}
	return reportKeyCopy(ctx, keys, adoptKeyCopy(ctx, keys, path, logger))
}

// AdoptCopy configures the directory at path as the key copy. The argument keys is the path of the key directory. AdoptCopy copies the
// daily keys to the new directory, and destroys the keys in the previous key copy. The path may be the current key copy's path, for example
// to set the copy up again on a replacement disk.
//
// AdoptCopy fails if the new directory already holds daily keys and none of them belongs to this vault. If the new directory cannot be set
// up, the previous key copy stays in use.
func AdoptCopy(ctx context.Context, keys, path string, logger *slog.Logger) error {
	if err := adoptKeyCopy(ctx, keys, path, logger); err != nil {
		return fmt.Errorf("copy the vault key: %w", err)
	}
	return reportKeyCopy(ctx, keys, nil)
}

func adoptKeyCopy(ctx context.Context, keys, path string, logger *slog.Logger) error {
	previous, err := destination.KeyCopy(keys)
	if err != nil {
		return err
	}
	var dir destination.Dir
	var sameDisk bool
	if err := destination.Call(ctx, path, func(ctx context.Context) (err error) {
		if dir, err = destination.Claim(path); err != nil {
			return err
		}
		sameDisk = destination.SameFileSystem(dir.Path, keys)
		if dir.ID != previous.ID {
			if err := checkSameVault(keys, dir.Path); err != nil {
				return err
			}
		}
		return destination.WithFlag(updateCopy(ctx, keys, dir), "--key-copy")
	}); err != nil {
		return err
	}
	if err := destination.SetKeyCopy(keys, dir); err != nil {
		return err
	}
	if sameDisk {
		logger.Warn("the key copy is on the same file system as the key: check that the right disk is mounted", "dir", dir.Path)
	}
	if previous.Path != "" && previous.ID != dir.ID {
		emptyKeyCopy(ctx, keys, previous, logger)
	}
	return SyncCopy(ctx, keys) // a concurrent rotation may have read the previous record
}

// DropCopy stops maintaining the key copy and destroys the daily keys in the copy. The argument keys is the path of the key directory. If
// the copied keys cannot be destroyed, DropCopy only logs a warning.
func DropCopy(ctx context.Context, keys string, logger *slog.Logger) error {
	dir, err := destination.KeyCopy(keys)
	if err == nil {
		err = destination.ForgetKeyCopy(keys)
	}
	if err == nil && dir.Path != "" {
		emptyKeyCopy(ctx, keys, dir, logger)
	}
	return err
}

// emptyKeyCopy destroys the keys in a former key copy, unless it has another owner. Its disk may be gone for good, so a failure is only
// logged.
func emptyKeyCopy(ctx context.Context, keys string, dir destination.Dir, logger *slog.Logger) {
	err := destination.Call(ctx, dir.Path, func(context.Context) error {
		if err := dir.Check(); err != nil {
			return err
		}
		if err := cmp.Or(dir.CheckOwner(keys), checkUnstamped(keys, dir)); err != nil {
			return err
		}
		if err := errors.Join(DestroyBelow(dir.Path, allKeys), destroySuperseded(dir.Path, 0)); err != nil {
			return err
		}
		return dir.Release()
	})
	if e, ok := errors.AsType[*destination.NotOwnerError](err); ok {
		logger.Info("the previous key copy is unchanged, because it belongs to another directory", "dir", dir.Path, "owner", e.Owner)
	} else if err != nil {
		logger.Warn("the previous key copy was not destroyed: delete its vault-*.key files, which can decrypt erased cards", "error", err)
	}
}

// updateCopy runs mirrorKeys if the key directory owns the key copy. It writes nothing if the copy is up to date.
func updateCopy(ctx context.Context, keys string, dir destination.Dir) error {
	if err := checkUnstamped(keys, dir); err != nil {
		return err
	}
	own, ownErr := IDs(keys)
	copied, copiedErr := IDs(dir.Path)
	begin := dir.BeginWrite
	if ownErr == nil && copiedErr == nil && slices.Equal(own, copied) {
		begin = dir.Own
	}
	// If the disk hung, the operator may have moved the key copy meanwhile. A key that was copied here now would never be destroyed.
	if err := cmp.Or(begin(ctx, keys), ctx.Err()); err != nil {
		return err
	}
	return errors.Join(mirrorKeys(keys, dir.Path), destroySuperseded(dir.Path, KeyLife))
}

// checkSameVault refuses a directory that holds only unknown keys. They may be all that is left to restore a lost server with.
func checkSameVault(keys, dir string) error {
	numbers, err := Numbers(dir)
	if err != nil || len(numbers) == 0 {
		return err
	}
	for _, n := range numbers {
		own, ownErr := readSecret(keys, n)
		other, otherErr := readSecret(dir, n)
		if ownErr == nil && otherErr == nil && bytes.Equal(own, other) {
			return nil
		}
	}
	return fmt.Errorf(`%s is not a key of this vault: use it with "pinfold restore --key-copy", or delete it if no backup needs it`,
		Path(dir, numbers[len(numbers)-1]))
}

// mirrorKeys copies the keys in from to the directory to, and destroys older ones there.
func mirrorKeys(from, to string) error {
	if err := file.CheckPrivateFolder(to); err != nil {
		return err
	}
	numbers, err := Numbers(from)
	if err != nil {
		return err
	}
	var failures []error
	for _, n := range numbers {
		if err := copyKey(from, to, n); !errors.Is(err, fs.ErrNotExist) || fileExists(Path(from, n)) {
			failures = append(failures, err) // otherwise a concurrent rotation has destroyed the key
		}
	}
	// List the keys again, so that a key that was destroyed while it was being copied does not survive in the copy.
	if numbers, err = Numbers(from); err == nil && len(numbers) > 0 {
		err = DestroyBelow(to, numbers[0])
	}
	return errors.Join(append(failures, err)...)
}

func fileExists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// copyKey durably copies one key, unless an identical copy exists. The copy keeps the key's age, by which rotation is scheduled.
func copyKey(from, to string, number uint32) error {
	secret, err := readSecret(from, number)
	if err != nil {
		return err
	}
	path := Path(to, number)
	if existing, err := file.ReadPrivate(path, chacha20poly1305.KeySize); err == nil && bytes.Equal(existing, secret) {
		return nil
	}
	info, err := os.Stat(Path(from, number))
	if err != nil {
		return err
	}
	if err := file.Replace(path, 0o600, func(w io.Writer) error {
		_, err := w.Write(secret)
		return err
	}); err != nil {
		return err
	}
	if err := file.CheckPrivate(path); err != nil { // some file systems ignore the mode
		return errors.Join(err, destroyFile(path))
	}
	return os.Chtimes(path, info.ModTime(), info.ModTime())
}

// readSecret reads a key whatever its owner and mode, which differ once a copy has been carried to another machine.
func readSecret(dir string, number uint32) ([]byte, error) {
	path := Path(dir, number)
	secret, err := file.Read(path, chacha20poly1305.KeySize)
	if err == nil && len(secret) != chacha20poly1305.KeySize {
		err = fmt.Errorf("%s is corrupt: %d bytes: want %d", path, len(secret), chacha20poly1305.KeySize)
	}
	return secret, err
}

// Import copies the daily keys from a key copy into the key directory, for a restore. The argument "from" is the path of the key copy, and
// "keys" is the path of the key directory. Import does not change the source, and does not configure it as this vault's key copy.
//
// Import fails if the source has no keys, or if the two directories hold different keys with the same number. The returned undo function
// destroys the keys that Import added.
func Import(from, keys string) (undo func() error, err error) {
	numbers, err := Numbers(from)
	if err != nil {
		return nil, err
	}
	if len(numbers) == 0 {
		return nil, fmt.Errorf("key copy %s holds no vault-*.key: mount its disk, or check the path", from)
	}
	var added []uint32
	undo = func() (err error) {
		for _, n := range added {
			err = errors.Join(err, destroyFile(Path(keys, n)))
		}
		return err
	}
	for _, n := range numbers {
		secret, err := readSecret(from, n)
		if err == nil && !fileExists(Path(keys, n)) {
			added = append(added, n)
			err = copyKey(from, keys, n)
		} else if own, _ := readSecret(keys, n); err == nil && !bytes.Equal(own, secret) {
			err = fmt.Errorf("%s differs from %s: move the wrong one away", Path(from, n), Path(keys, n))
		}
		if err != nil {
			return nil, errors.Join(fmt.Errorf("read the key copy: %w", err), undo())
		}
	}
	return undo, nil
}

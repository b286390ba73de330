package keydir

import (
	"errors"
	"os"
	"slices"
	"time"
)

const (
	// KeyLife is the longest allowed time between two key rotations. A rotation makes erased data impossible to decrypt, so KeyLife also
	// limits how long erased data can be recovered.
	KeyLife = 24 * time.Hour
	// backupLead is how long before that deadline a backup takes over the rotation.
	backupLead = 30 * time.Minute
)

// RotationDue reports whether a key rotation is due. That is the case once the age of the directory's oldest daily key reaches [KeyLife]
// minus 30 minutes. A backup uses it to decide whether to rotate the key as well. RotationDue returns false if the key's age cannot be
// read.
func RotationDue(folder string) bool {
	age, err := Age(folder)
	return err == nil && age >= KeyLife-backupLead
}

// RotationOverdue reports whether the age of the oldest key in the directory has reached [KeyLife]. It returns false if the age cannot be
// read.
func RotationOverdue(folder string) bool {
	age, err := Age(folder)
	return err == nil && age >= KeyLife
}

// Age returns the age of the oldest daily key in the directory, by its file's modification time. It fails if the directory has no keys.
// A time in the future counts like one in the past, so that a key from a wrong clock is still rotated.
func Age(folder string) (time.Duration, error) {
	made, err := keyMade(folder, slices.Min[[]uint32])
	return time.Since(made).Abs(), err
}

// NewestCreated returns when the newest daily key in the directory was created, by its file's modification time. It fails if the directory
// has no keys.
func NewestCreated(folder string) (time.Time, error) { return keyMade(folder, slices.Max[[]uint32]) }

func keyMade(folder string, which func(numbers []uint32) uint32) (time.Time, error) {
	numbers, err := Numbers(folder)
	if err == nil && len(numbers) == 0 {
		err = errors.New("vault: no daily key-encryption key")
	}
	if err != nil {
		return time.Time{}, err
	}
	info, err := os.Stat(Path(folder, which(numbers)))
	if err != nil {
		return time.Time{}, err
	}
	return info.ModTime(), nil
}

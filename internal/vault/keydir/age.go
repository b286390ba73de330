package keydir

import (
	"errors"
	"os"
	"slices"
	"time"
)

const (
	// KeyLife is the longest time between key rotations, and therefore the deadline for erasure.
	KeyLife = 24 * time.Hour
	// backupLead is how long before that deadline a backup takes over the rotation.
	backupLead = 30 * time.Minute
)

// RotationDue reports whether the oldest key in the folder is so close to KeyLife that a backup should rotate it now.
func RotationDue(folder string) bool {
	age, err := Age(folder)
	return err == nil && age >= KeyLife-backupLead
}

// RotationOverdue reports whether the oldest key in the folder has reached KeyLife.
func RotationOverdue(folder string) bool {
	age, err := Age(folder)
	return err == nil && age >= KeyLife
}

// Age returns how long ago the oldest key was made.
func Age(folder string) (time.Duration, error) {
	made, err := keyMade(folder, slices.Min[[]uint32])
	return time.Since(made), err
}

// NewestCreated returns when the newest key of the day in the folder was made.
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

// Package keydir manages the files that hold the vault's daily keys. The files are in the key directory, and optionally also in a second
// directory on another disk, called the key copy.
//
// Each encrypted vault record has its own encryption key, and a daily key encrypts all of those keys. A daily key exists only in the two
// directories and in the memory of active gateways. Once a rotation has destroyed a daily key, nobody can decrypt the records that depend
// on it, even from a backup.
package keydir

import (
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"

	"pinfold/internal/platform/file"
)

const (
	keySuffix = ".key"
	// keyTag separates the hash of a key from every other hash in the system.
	keyTag = "PFV3"
)

// ErrSuperseded means that [Create] lost a race: a concurrent rotation has already moved on to a newer daily key, and destroyed the
// requested one.
var ErrSuperseded = errors.New("vault: another key rotation is further ahead")

// ID identifies a daily key by its number and a hash. The number alone is not enough, because it is not guaranteed to be unique over time.
type ID struct {
	// Number is the key's serial number. The first key has number 1, and each rotation adds 1.
	Number uint32
	// Hash is a truncated SHA-256 hash of the secret key.
	Hash [16]byte
}

// Key is a daily key that is loaded in memory. Each encrypted vault record has its own encryption key, and the daily key encrypts those
// keys.
type Key struct {
	// ID identifies the key.
	ID
	// AEAD encrypts and decrypts with the key, using XChaCha20-Poly1305.
	AEAD cipher.AEAD
}

func newDayKey(number uint32, secret []byte) (Key, error) {
	aead, err := chacha20poly1305.NewX(secret)
	if err != nil {
		return Key{}, fmt.Errorf("%d bytes: want %d", len(secret), chacha20poly1305.KeySize)
	}
	sum := sha256.Sum256(append([]byte(keyTag), secret...))
	return Key{ID{number, [16]byte(sum[:])}, aead}, nil
}

// Path returns the path of the file that holds the daily key with the given number, such as vault-000001.key in the directory.
func Path(folder string, number uint32) string {
	return filepath.Join(folder, fmt.Sprintf("vault-%06d%s", number, keySuffix))
}

// Init creates the first daily key in the directory, unless the directory already has a key.
func Init(folder string) error {
	numbers, err := Numbers(folder)
	if err == nil && len(numbers) == 0 {
		_, err = Create(folder, 1)
	}
	return err
}

// Create generates the daily key with the given number, stores it in the directory and returns it. If the key already exists, Create
// returns the existing key, so concurrent callers get the same one. It fails with [ErrSuperseded] if a concurrent rotation destroys the key
// during its creation.
func Create(folder string, number uint32) (Key, error) {
	err := file.New(Path(folder, number), 0o600, func(w io.Writer) error {
		_, err := io.CopyN(w, rand.Reader, chacha20poly1305.KeySize)
		return err
	})
	if _, linking := errors.AsType[*os.LinkError](err); linking && errors.Is(err, fs.ErrNotExist) {
		return Key{}, ErrSuperseded // another turn is already past this number, and has destroyed the temporary file
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		return Key{}, fmt.Errorf("vault: key %d: %w", number, err)
	}
	return Read(folder, number)
}

// Read loads the daily key with the given number from the directory. It fails if the key's file is missing, is corrupt or is not private to
// the current user.
func Read(folder string, number uint32) (Key, error) {
	path := Path(folder, number)
	secret, err := file.ReadPrivate(path, chacha20poly1305.KeySize+1)
	if err != nil {
		return Key{}, fmt.Errorf("vault: key %d: %w", number, err)
	}
	k, err := newDayKey(number, secret)
	if err != nil {
		err = fmt.Errorf("vault: %s: %w", path, err)
	}
	return k, err
}

// Numbers returns the numbers of all daily keys in the directory, in ascending order. A missing directory has no keys and is not an error.
func Numbers(folder string) ([]uint32, error) {
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("vault: keys: %w", err)
	}
	var numbers []uint32
	for _, e := range entries {
		if n, ok := keyNumber(e.Name()); ok {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, nil
}

// keyNumber parses the name of a key file.
func keyNumber(name string) (n uint32, ok bool) {
	_, err := fmt.Sscanf(name, "vault-%d"+keySuffix, &n)
	return n, err == nil && name == Path("", n)
}

// Has reports whether the directory has a file for the daily key with the given number.
func Has(folder string, number uint32) bool { return fileExists(Path(folder, number)) }

// CheckAccess checks that the current user can list the key directory, and that the newest key file, if any, is private to that user. Call
// it before creating keys. Key files are readable only by their owner, so the gateways could not read a key that a different user created.
func CheckAccess(folder string) error {
	numbers, err := Numbers(folder)
	if err == nil && len(numbers) > 0 {
		err = file.CheckPrivate(Path(folder, numbers[len(numbers)-1]))
	}
	if errors.Is(err, fs.ErrNotExist) { // it was rotated meanwhile
		return nil
	}
	return err
}

// DestroyBelow destroys the daily keys in the directory that have a lower number than the given one, including temporary key files from
// interrupted writes. It overwrites each file before deleting it, so that the key cannot be read through another hard link. The disk itself
// may still retain the old bytes.
func DestroyBelow(folder string, below uint32) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("vault: keys: %w", err)
	}
	for _, e := range entries {
		name := e.Name()
		if temporary, ok := strings.CutPrefix(name, "."); ok { // an interrupted write leaves .NAME.RANDOM, which holds the key too
			name = strings.TrimSuffix(temporary, filepath.Ext(temporary))
		}
		if n, ok := keyNumber(name); ok && n < below {
			if err := destroyFile(filepath.Join(folder, e.Name())); err != nil {
				return fmt.Errorf("vault: destroy key %d: %w", n, err)
			}
		}
	}
	return nil
}

// destroyFile overwrites and removes a key file. It is idempotent.
func destroyFile(path string) error {
	if err := errors.Join(overwrite(path), os.Remove(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func overwrite(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.Write(make([]byte, chacha20poly1305.KeySize))
	return errors.Join(err, f.Sync(), f.Close())
}

// CreateNext creates and returns a daily key whose number is one more than the highest in the directory, or 1 if the directory has no keys.
func CreateNext(folder string) (Key, error) {
	numbers, err := Numbers(folder)
	if err != nil {
		return Key{}, err
	}
	return Create(folder, slices.Max(append(numbers, 0))+1)
}

// IDs returns the ids of the daily keys in the directory, and skips corrupt key files. Unlike [Read], it does not require the files to be
// private to the current user.
func IDs(dir string) (ids []ID, err error) {
	numbers, err := Numbers(dir)
	if err != nil {
		return nil, err
	}
	for _, n := range numbers {
		secret, err := readSecret(dir, n)
		if errors.Is(err, fs.ErrPermission) {
			return nil, err
		}
		if k, err := newDayKey(n, secret); err == nil {
			ids = append(ids, k.ID)
		}
	}
	return ids, nil
}

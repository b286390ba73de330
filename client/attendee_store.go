package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinfold/internal/platform/file"
)

const (
	accountFile     = "account.json"
	accountLockFile = "account.lock"
	signInLockFile  = "sign-in.lock"
	accountVersion  = 1
	maxAccountBytes = 64 << 20
)

// accountStore is the directory of an [Attendee]. Each read and update locks it, and updates replace the file atomically, so goroutines
// and processes can share it.
type accountStore struct {
	dir string
	pin PinID // if set, an account with another pin is an error
}

// storedAccount is the content of accountFile. Later releases must be able to read it.
type storedAccount struct {
	Version int `json:"version"`
	// Invitation stays after joining, because a restore can require the pin to redeem it again.
	Invitation string `json:"invitation"`
	// Games is the id of the Games that the pin has joined. It is empty until then.
	Games     string  `json:"games"`
	PinSecret []byte  `json:"pin_secret"`
	AppSecret []byte  `json:"app_secret"`
	Counter   Counter `json:"counter"`
	Session   *Kept   `json:"session"`
	// Outbox has the halves that are undelivered, or that a restore could still lose.
	Outbox []storedHalf `json:"outbox"`
}

type storedHalf struct {
	Statement []byte `json:"statement"`
	Signature []byte `json:"signature"`
	// Expires ends the storage of an accepted half. Any other half stays at least until the server has responded to it.
	Expires UnixMilli `json:"expires_ms"`
	// Epoch is the epoch of the log that accepted the half, or 0 if none has.
	Epoch uint32 `json:"epoch"`
}

func (h storedHalf) signed() Signed {
	return Signed{Statement: h.Statement, Signature: Signature(h.Signature)}
}

func (a storedAccount) pin() *Pin { return RestorePin([32]byte(a.PinSecret), a.Counter) }

func (s accountStore) path() string { return filepath.Join(s.dir, accountFile) }

// isEmpty reports whether the directory is missing or has no account. It creates nothing.
func (s accountStore) isEmpty() bool {
	_, err := os.Lstat(s.path())
	return errors.Is(err, fs.ErrNotExist)
}

// create stores an account with new keys, unless the directory has one.
func (s accountStore) create(ctx context.Context) error {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	return s.locked(ctx, accountLockFile, func() error {
		if !s.isEmpty() {
			return nil
		}
		pin, app := NewPin().Secret(), NewApp().Secret()
		return s.save(storedAccount{Version: accountVersion, PinSecret: pin[:], AppSecret: app[:]})
	})
}

// read returns the stored account.
func (s accountStore) read(ctx context.Context) (account storedAccount, err error) {
	err = s.locked(ctx, accountLockFile, func() (err error) {
		account, err = s.load()
		return err
	})
	return account, err
}

// update changes the account durably. It stores nothing if change fails.
func (s accountStore) update(ctx context.Context, change func(*storedAccount) error) error {
	return s.locked(ctx, accountLockFile, func() error {
		account, err := s.load()
		if err != nil {
			return err
		}
		if err := change(&account); err != nil {
			return err
		}
		return s.save(account)
	})
}

// locked calls f while it holds one of the directory's lock files.
func (s accountStore) locked(ctx context.Context, name string, f func() error) error {
	if err := file.CheckPrivateFolder(s.dir); errors.Is(err, fs.ErrNotExist) {
		return s.errKeysGone()
	} else if err != nil {
		return err
	}
	lock, err := file.AwaitPart(ctx, filepath.Join(s.dir, name), nil)
	if err != nil {
		return err
	}
	defer lock.Close()
	return f()
}

func (s accountStore) errKeysGone() error {
	return fmt.Errorf("the keys in %s were deleted or replaced: join again", s.dir)
}

func (s accountStore) save(account storedAccount) error {
	return file.Replace(s.path(), 0o600, func(w io.Writer) error { return json.NewEncoder(w).Encode(account) })
}

// load returns the account without its expired halves. The caller holds the lock.
func (s accountStore) load() (storedAccount, error) {
	text, err := file.ReadPrivate(s.path(), maxAccountBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return storedAccount{}, s.errKeysGone()
	}
	if err != nil {
		return storedAccount{}, err
	}
	account, err := parseAccount(text)
	if err != nil {
		return storedAccount{}, fmt.Errorf("read %s: %w", s.path(), err)
	}
	if s.pin != (PinID{}) && s.pin != account.pin().ID() {
		return storedAccount{}, s.errKeysGone()
	}
	now := Now()
	account.Outbox = slices.DeleteFunc(account.Outbox, func(h storedHalf) bool { return h.Epoch != 0 && h.Expires < now })
	return account, nil
}

func parseAccount(text []byte) (storedAccount, error) {
	var a storedAccount
	err := json.Unmarshal(text, &a)
	if a.Version > accountVersion {
		return a, fmt.Errorf("unknown version %d: update this app", a.Version)
	}
	badHalf := slices.ContainsFunc(a.Outbox, func(h storedHalf) bool { return len(h.Signature) != len(Signature{}) })
	if err != nil || a.Version != accountVersion || len(a.PinSecret) != 32 || len(a.AppSecret) != 32 || badHalf {
		return a, errors.New("the file is corrupt: get a new link from the help desk, and join with a new directory")
	}
	return a, nil
}

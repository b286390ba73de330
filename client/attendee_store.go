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
	accountVersion  = 1
	maxAccountBytes = 64 << 20
)

// accountStore is the directory of an [Attendee]. Each update locks it, reads the account and replaces the file atomically, so
// goroutines and processes can share it.
type accountStore struct{ dir string }

// storedAccount is the content of accountFile. Later releases must be able to read it.
type storedAccount struct {
	Version int `json:"version"`
	// Invitation stays after joining, because a restore can require the pin to redeem it again.
	Invitation string  `json:"invitation"`
	Joined     bool    `json:"joined"`
	PinSecret  []byte  `json:"pin_secret"`
	AppSecret  []byte  `json:"app_secret"`
	Counter    Counter `json:"counter"`
	Session    *Kept   `json:"session"`
	// Outbox has the halves that are undelivered, or that a restore could still lose.
	Outbox []storedHalf `json:"outbox"`
}

type storedHalf struct {
	Statement []byte    `json:"statement"`
	Signature []byte    `json:"signature"`
	Expires   UnixMilli `json:"expires_ms"`
	// Epoch is the epoch of the log that accepted the half, or 0 if none has.
	Epoch uint32 `json:"epoch"`
}

func (a storedAccount) pin() *Pin { return RestorePin([32]byte(a.PinSecret), a.Counter) }

// read returns the stored account without its expired halves. If there is none, it returns a new account with unsaved keys.
func (s accountStore) read() (storedAccount, error) {
	if s.dir == "" {
		return storedAccount{}, errors.New("the directory name is empty: name a directory for the keys")
	}
	path := filepath.Join(s.dir, accountFile)
	text, err := file.ReadPrivate(path, maxAccountBytes)
	if errors.Is(err, fs.ErrNotExist) {
		pin, app := NewPin().Secret(), NewApp().Secret()
		return storedAccount{Version: accountVersion, PinSecret: pin[:], AppSecret: app[:]}, nil
	}
	if err != nil {
		return storedAccount{}, err
	}
	account, err := parseAccount(text)
	if err != nil {
		return storedAccount{}, fmt.Errorf("read %s: %w", path, err)
	}
	now := Now()
	account.Outbox = slices.DeleteFunc(account.Outbox, func(h storedHalf) bool { return h.Expires < now })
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

// update changes the account durably and returns the result. It stores nothing if change fails.
func (s accountStore) update(ctx context.Context, change func(*storedAccount) error) (storedAccount, error) {
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return storedAccount{}, err
	}
	if err := file.CheckPrivateFolder(s.dir); err != nil {
		return storedAccount{}, err
	}
	lock, err := file.AwaitPart(ctx, filepath.Join(s.dir, accountLockFile), nil)
	if err != nil {
		return storedAccount{}, err
	}
	defer lock.Close()
	account, err := s.read()
	if err != nil {
		return storedAccount{}, err
	}
	if err := change(&account); err != nil {
		return storedAccount{}, err
	}
	return account, file.Replace(filepath.Join(s.dir, accountFile), 0o600, func(w io.Writer) error {
		return json.NewEncoder(w).Encode(account)
	})
}

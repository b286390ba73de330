package client

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// firstAccountFormat is a file of version 1, which every release must read.
const firstAccountFormat = `{"version":1,"invitation":"http://localhost:1/#pin=kckq7pfnvouiu32c","games":"g",
"pin_secret":"AQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=","app_secret":"AgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=","counter":7,
"session":{"session":"3000000000000000000000000000003f","wearer":"aaaaaaaaaaaaaaaaaaaaaaaaae","pin":"2000000000000027",
"games":"g","epoch":1},"outbox":[]}`

func storeWith(t *testing.T, text string, mode os.FileMode) accountStore {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, accountFile)
	if err := errors.Join(os.Chmod(dir, 0o700), os.WriteFile(path, []byte(text), mode), os.Chmod(path, mode)); err != nil {
		t.Fatal(err)
	}
	return accountStore{dir: dir}
}

func storeWithOutbox(t *testing.T, halves ...storedHalf) accountStore {
	t.Helper()
	for i := range halves {
		halves[i].Signature = make([]byte, len(Signature{}))
	}
	store := storeWith(t, firstAccountFormat, 0o600)
	if err := store.update(t.Context(), func(a *storedAccount) error {
		a.Outbox = halves
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return store
}

func TestAttendeeResumesOffline(t *testing.T) {
	a, err := Join(t.Context(), storeWith(t, firstAccountFormat, 0o600).dir, "")
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if offer, err := ParseOffer(a.QRLink()); err != nil || offer.Pin != RestorePin([32]byte{1}, 0).ID() {
		t.Errorf("got %v, %v, want an offer of the stored pin", offer, err)
	}
}

func TestUnusableAccountIsLeftAlone(t *testing.T) {
	for _, c := range []struct {
		text string
		mode os.FileMode
		want string
	}{
		{"", 0o600, "corrupt"},
		{firstAccountFormat[:100], 0o600, "corrupt"},
		{`{"version":1}`, 0o600, "corrupt"},
		{`{"version":2}`, 0o600, "update this app"},
		{firstAccountFormat, 0o644, "0644"},
	} {
		store := storeWith(t, c.text, c.mode)
		err := store.update(t.Context(), func(*storedAccount) error { return nil })
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want an error with %q", c.text, err, c.want)
		}
		if text, err := os.ReadFile(filepath.Join(store.dir, accountFile)); err != nil || string(text) != c.text {
			t.Errorf("%q: the file now has %q, %v", c.text, text, err)
		}
	}
}

func TestAccountExpiresOnlyAcceptedHalves(t *testing.T) {
	valid := Now().Add(resendPeriod)
	store := storeWithOutbox(t, storedHalf{Epoch: 1}, storedHalf{Epoch: 1, Expires: valid}, storedHalf{})
	a, err := store.read(t.Context())
	if err != nil || len(a.Outbox) != 2 || a.Outbox[0].Expires != valid || a.Outbox[1].Epoch != 0 || a.Counter != 7 {
		t.Errorf("got the outbox %v and counter %d, %v, want the valid half, the undelivered half and 7", a.Outbox, a.Counter, err)
	}
}

func TestAccountReadWaitsForUpdate(t *testing.T) {
	store := storeWith(t, firstAccountFormat, 0o600)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := store.update(t.Context(), func(*storedAccount) error {
		_, err := store.read(ended)
		return err
	}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the read to wait until its context ends", err)
	}
}

func TestDeletedAccountIsNotRecreated(t *testing.T) {
	store := storeWith(t, firstAccountFormat, 0o600)
	other := accountStore{dir: store.dir, pin: NewPin().ID()}
	check := func(s accountStore) {
		t.Helper()
		if err := s.update(t.Context(), func(*storedAccount) error { return nil }); err == nil || !strings.Contains(err.Error(), "deleted") {
			t.Errorf("got %v, want an error about deleted or replaced keys", err)
		}
	}
	check(other)
	for _, path := range []string{store.path(), store.dir} {
		if err := os.RemoveAll(path); err != nil {
			t.Fatal(err)
		}
		if check(store); !store.isEmpty() {
			t.Errorf("new keys were stored after %s was removed", path)
		}
	}
}

func FuzzParseAccount(f *testing.F) {
	f.Add([]byte(firstAccountFormat))
	f.Fuzz(func(t *testing.T, text []byte) {
		account, err := parseAccount(text)
		if err != nil {
			return
		}
		stored, err := json.Marshal(account)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := parseAccount(stored); err != nil || again.pin().ID() != account.pin().ID() || again.Counter != account.Counter {
			t.Errorf("the account changed when it was stored: %v", err)
		}
	})
}

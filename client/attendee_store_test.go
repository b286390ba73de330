package client

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// firstAccountFormat is a file of version 1, which every release must read.
const firstAccountFormat = `{"version":1,"invitation":"http://localhost:1/#pin=kckq7pfnvouiu32c","joined":true,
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
	return accountStore{dir}
}

func TestJoinResumesOffline(t *testing.T) {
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
		_, err := store.update(t.Context(), func(*storedAccount) error { return nil })
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want an error with %q", c.text, err, c.want)
		}
		if text, err := os.ReadFile(filepath.Join(store.dir, accountFile)); err != nil || string(text) != c.text {
			t.Errorf("%q: the file now has %q, %v", c.text, text, err)
		}
	}
}

func TestExpiredHalvesAreDropped(t *testing.T) {
	store, valid := storeWith(t, firstAccountFormat, 0o600), Now().Add(resendPeriod)
	if _, err := store.update(t.Context(), func(a *storedAccount) error {
		a.Outbox = []storedHalf{{Signature: make([]byte, 64), Expires: Now() - 1}, {Signature: make([]byte, 64), Expires: valid}}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if a, err := store.read(); err != nil || len(a.Outbox) != 1 || a.Outbox[0].Expires != valid || a.Counter != 7 {
		t.Errorf("got the outbox %v and counter %d, %v, want the valid half and 7", a.Outbox, a.Counter, err)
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

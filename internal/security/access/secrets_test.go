package access_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/internal/platform/file"
	"pinfold/internal/security/access"
)

func read(t testing.TB, dir, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// TestMakeFolder: what is made serves, is nobody else's, and is not made twice.
func TestMakeFolder(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "keys")
	if err := access.MakeFolder(dir, now); err != nil {
		t.Fatal(err)
	}
	f, err := access.OpenFolder(dir)
	if err != nil {
		t.Fatal(err)
	}
	key, err := access.ReadOperatorKey(filepath.Join(dir, access.OperatorKeyFile))
	if err != nil {
		t.Fatal(err)
	}
	s := f.Secrets()
	token, err := key.Sign(access.Operator{ID: access.NewTokenID(), Name: "up", Roles: []access.Role{access.Register}, Ends: now.Add(time.Hour)}, games, now)
	if err != nil {
		t.Fatal(err)
	}
	if o, err := s.Operators.Verify(token, games, now); err != nil || o.Name != "up" {
		t.Errorf("got %+v, %v", o, err)
	}
	if token, err = s.Tokens.Sign(access.Token{Ends: now.Add(time.Minute)}, games, epoch, now); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Tokens.Verify(token, games, epoch, now); err != nil {
		t.Error(err)
	}
	if _, err := s.Tickets.Open(s.Tickets.Seal(ticket(access.Pairing), now), access.Pairing, games, epoch, now); err != nil {
		t.Error(err)
	}
	texts := map[string]string{}
	for _, name := range []string{"ticket.key", "token.key", "operator.key", "operator.pub", "operator.denied"} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm() != 0o600 {
			t.Errorf("%s has mode %v", name, info.Mode())
		}
		for other, text := range texts {
			if text == read(t, dir, name) {
				t.Errorf("%s is %s", name, other)
			}
		}
		texts[name] = read(t, dir, name)
	}
	if err := access.MakeFolder(dir, now.Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	for name, text := range texts {
		if read(t, dir, name) != text {
			t.Errorf("%s was made anew", name)
		}
	}
}

// TestMakeFolderOfWhatIsThere: a folder that lacks something gets that alone.
func TestMakeFolderOfWhatIsThere(t *testing.T) {
	for _, tt := range []struct {
		name    string
		missing []string
		private bool // an operator's private key is there in the end
	}{
		{"stopped before the public key", []string{"operator.pub"}, true},
		{"operators elsewhere", []string{"operator.key"}, false},
		{"no tokens yet", []string{"token.key", "operator.denied"}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := folder(t)
			pub := read(t, dir, "operator.pub")
			for _, name := range tt.missing {
				if err := os.Remove(filepath.Join(dir, name)); err != nil {
					t.Fatal(err)
				}
			}
			if err := access.MakeFolder(dir, now); err != nil {
				t.Fatal(err)
			}
			if _, err := access.OpenFolder(dir); err != nil {
				t.Error(err)
			}
			if got := read(t, dir, "operator.pub"); got != pub {
				t.Errorf("the public key is %s, want %s", got, pub)
			}
			if _, err := os.Stat(filepath.Join(dir, "operator.key")); (err == nil) != tt.private {
				t.Errorf("the private key: %v", err)
			}
		})
	}
}

func TestMakeFolderThatOthersWrite(t *testing.T) {
	dir := folder(t)
	if err := os.Chmod(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	if _, ok := errors.AsType[*file.NotPrivateError](access.MakeFolder(dir, now)); !ok {
		t.Error("secrets are made where others can write")
	}
}

// TestFolderRefused: the error names the file and the line, and nothing that is in it.
func TestFolderRefused(t *testing.T) {
	made := "2021-07-22T12:00:00Z"
	good := line(made, seed(oldTicketSeed).Seed())
	const form = "want the key's creation time (such as 2021-07-23T00:00:00Z), a space, and 32 bytes in base64url"
	const exact = "want UTC, whole seconds, and base64url without padding"
	var many strings.Builder
	for i := range byte(17) {
		many.WriteString(line(made, seed(i).Seed()))
	}
	for _, tt := range []struct{ name, text, want string }{
		{"ticket.key", "", "no keys: want at least one"},
		{"ticket.key", "\n", "no keys: want at least one"},
		{"ticket.key", made + "\n", "line 1: " + form},
		{"ticket.key", strings.TrimSpace(strings.Split(good, " ")[1]) + "\n", "line 1: " + form},
		{"ticket.key", line("2021-07-22", seed(1).Seed()), "line 1: " + form},
		{"ticket.key", line(made, seed(1).Seed()[:31]), "line 1: " + form},
		{"ticket.key", line(made, seed(1)), "line 1: " + form},
		{"ticket.key", line("2021-07-22T14:00:00+02:00", seed(1).Seed()), "line 1: " + exact},
		{"ticket.key", line("2021-07-22T12:00:00.5Z", seed(1).Seed()), "line 1: " + exact},
		{"ticket.key", good[:len(good)-2] + "9\n", "line 1: " + exact},
		{"ticket.key", good + line("2021-07-22T11:59:59Z", seed(9).Seed()), "line 2: key is older than the previous line's key: want oldest first"},
		{"ticket.key", good + good, "line 2: duplicate key: want each key once"},
		{"token.key", many.String(), "line 17: want at most 16 keys"},
		{"operator.pub", line(made, make([]byte, 32)), "line 1: weak key"},
		{"operator.pub", line(made, public(operatorSeed)) + line(made, append([]byte{1}, make([]byte, 31)...)), "line 2: weak key"},
		{"operator.denied", "# why\nde\n", `line 2: token id "de": want 32 lower-case hex digits`},
		{"operator.denied", denied.String()[:8], `line 1: token id "` + denied.String()[:8] + `": want 32 lower-case hex digits`},
		{"operator.denied", long + "\n", "line 1: token id " + longEcho + ": want 32 lower-case hex digits"},
	} {
		dir := folder(t)
		write(t, dir, tt.name, tt.text)
		want := fmt.Sprintf("%s: %s", filepath.Join(dir, tt.name), tt.want)
		f, err := access.OpenFolder(dir)
		if err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", tt.text, err, want)
		}
		if f != nil {
			t.Errorf("%q: a folder beside the error", tt.text)
		}
	}
	for _, name := range []string{"ticket.key", "token.key", "operator.pub", "operator.denied"} {
		dir := folder(t)
		if err := os.Chmod(filepath.Join(dir, name), 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := access.OpenFolder(dir); !isNotPrivate(err) {
			t.Errorf("%s of mode 0644: %v", name, err)
		}
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		if _, err := access.OpenFolder(dir); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("without %s: %v", name, err)
		}
	}
}

func isNotPrivate(err error) bool {
	_, ok := errors.AsType[*file.NotPrivateError](err)
	return ok
}

// TestFolderChanges: what is written counts from the next look on, and what makes no sense changes nothing.
func TestFolderChanges(t *testing.T) {
	dir := folder(t)
	f, err := access.OpenFolder(dir)
	if err != nil {
		t.Fatal(err)
	}
	token := jws(t, operatorHeader(), operatorClaims(), bySeed(operatorSeed))
	verify := func() error { _, err := f.Secrets().Operators.Verify(token, games, now); return err }
	refresh := func(wantChanged, wantErr bool) {
		t.Helper()
		if changed, err := f.Refresh(); changed != wantChanged || (err != nil) != wantErr {
			t.Errorf("got %t, %v", changed, err)
		}
	}
	refresh(false, false)
	list := read(t, dir, "operator.denied")
	write(t, dir, "operator.denied", list+strings.Repeat("0a", 16)+"\n")
	if err := verify(); err != nil {
		t.Errorf("before the folder is read again: %v", err)
	}
	refresh(true, false)
	refused(t, verify(), access.Denied, "operator token: jti is "+strings.Repeat("0a", 16)+", want a token that has not been revoked")
	write(t, dir, "operator.denied", list+strings.Repeat("0a", 15)) // half written
	refresh(false, true)
	refused(t, verify(), access.Denied, "operator token: jti is ...")
	write(t, dir, "operator.denied", list)
	refresh(true, false)
	if err := verify(); err != nil {
		t.Error(err)
	}
	if err := os.Remove(filepath.Join(dir, "ticket.key")); err != nil {
		t.Fatal(err)
	}
	refresh(false, true)
	if _, err := f.Secrets().Tickets.Open(f.Secrets().Tickets.Seal(ticket(access.Opening), now), access.Opening, games, epoch, now); err != nil {
		t.Error(err)
	}
}

// TestTurnFolder: keys come and go, and what one gateway made with the newest that it may use is good at one that read the
// folder up to 4 minutes before, until its end.
func TestTurnFolder(t *testing.T) {
	dir := folder(t)
	if err := access.TurnFolder(dir, now); err != nil { // the newest is half a minute old
		t.Fatal(err)
	}
	if got, want := read(t, dir, "token.key"), read(t, folder(t), "token.key"); got != want {
		t.Errorf("turned before the last key was in use: got\n%swant\n%s", got, want)
	}
	type made struct {
		token  string
		ticket []byte
		at     time.Time
	}
	var all []made
	var looks []*access.Folder // one a minute
	most := 0
	for minute := range 80 {
		at := now.Add(time.Duration(minute) * time.Minute)
		if minute%5 == 0 { // as often as a folder turns
			if err := access.TurnFolder(dir, at); err != nil {
				t.Fatal(err)
			}
		}
		f, err := access.OpenFolder(dir)
		if err != nil {
			t.Fatal(err)
		}
		token, err := f.Secrets().Tokens.Sign(access.Token{Ends: at.Add(access.TokenLife)}, games, epoch, at)
		if err != nil {
			t.Fatal(err)
		}
		ticket := access.NewTicket(access.Opening, games, epoch, pin, [16]byte{}, thumbprint(public(appSeed)), at)
		all = append(all, made{token, f.Secrets().Tickets.Seal(ticket, at), at})
		looks = append(looks, f)
		for _, gateway := range []*access.Folder{f, looks[max(0, len(looks)-5)]} {
			for _, m := range all {
				if at.Before(m.at.Add(access.TokenLife)) {
					if _, err := gateway.Secrets().Tokens.Verify(m.token, games, epoch, at); err != nil {
						t.Fatalf("a token of %v at %v: %v", m.at, at, err)
					}
				}
				if at.Before(m.at.Add(access.TicketLife)) {
					if _, err := gateway.Secrets().Tickets.Open(m.ticket, access.Opening, games, epoch, at); err != nil {
						t.Fatalf("a ticket of %v at %v: %v", m.at, at, err)
					}
				}
			}
		}
		most = max(most, strings.Count(read(t, dir, "token.key"), "\n"))
	}
	if most < 3 || most > 8 {
		t.Errorf("up to %d keys at a time: want old ones to go, and not at once", most)
	}
	if strings.Contains(read(t, dir, "token.key"), base64url(seed(newTokenSeed).Seed())) {
		t.Error("a key of hours ago is still there")
	}
	if info, err := os.Stat(filepath.Join(dir, "token.key")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v", info, err)
	}
}

func TestReadOperatorKeyRefused(t *testing.T) {
	dir := folder(t)
	path := filepath.Join(dir, "operator.key")
	if err := os.Chmod(path, 0o640); err != nil {
		t.Fatal(err)
	}
	if _, err := access.ReadOperatorKey(path); !isNotPrivate(err) {
		t.Error(err)
	}
	if err := os.Chmod(path, 0o600); err != nil {
		t.Fatal(err)
	}
	write(t, dir, "operator.key", "x\n")
	if _, err := access.ReadOperatorKey(path); err == nil || !strings.HasPrefix(err.Error(), path+": line 1: want the key's creation time") {
		t.Error(err)
	}
	if _, err := access.ReadOperatorKey(path + "s"); !errors.Is(err, fs.ErrNotExist) {
		t.Error(err)
	}
}

func TestSecretsPrintNoKey(t *testing.T) {
	key, err := access.ReadOperatorKey(folder(t) + "/operator.key")
	if err != nil {
		t.Fatal(err)
	}
	s := secrets(t)
	text := fmt.Sprintf("%v %+v %v %v %v", s, &s, s.Tickets, s.Tokens, key)
	for _, from := range []byte{oldTicketSeed, newTicketSeed, oldTokenSeed, newTokenSeed, operatorSeed} {
		if secret := strings.Trim(fmt.Sprintf("%d", seed(from).Seed()), "[]"); strings.Contains(text, secret) {
			t.Errorf("%s is in %s", secret, text)
		}
	}
}

func TestCauseText(t *testing.T) {
	for c, want := range map[access.Cause]string{
		0: "Cause(0)", access.Malformed: "malformed", access.ClockWrong: "clock wrong", access.Denied: "denied", access.Denied + 1: "Cause(7)",
	} {
		if got := c.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

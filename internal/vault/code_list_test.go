package vault_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

func spender(n byte) codestore.Spender { return codestore.Spender{Use: codestore.Use{n}, Pin: pin(n)} }

func readList(t *testing.T, g *gateway) []vault.Withdrawal {
	t.Helper()
	list, err := vault.ReadWithdrawals(g.list)
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// TestCodesListed checks that a spend or revocation fails while the list cannot be written, and that the list names only the winner
// of a code, once, and never the code's text.
func TestCodesListed(t *testing.T) {
	t.Parallel()
	g, ctx := start(t, embedded(t)), t.Context()
	recovery := codestore.Code{Kind: codestore.CodeRecovery, Wearer: wearer(1), Issuer: pin(9), Made: now, Ends: now + minute}
	link, err := codestore.Create(ctx, g.Vault, recovery)
	want(t, "make a recovery code", err, nil)
	desk, err := codestore.Create(ctx, g.Vault, code())
	want(t, "make a desk code", err, nil)
	use := func(n byte) error {
		_, err := codestore.Spend(ctx, g.Vault, desk, codestore.CodePair, spender(n), now)
		return err
	}

	want(t, "take the list away", os.Rename(g.list, g.list+".away"), nil)
	want(t, "put a directory in its place", os.Mkdir(g.list, 0o700), nil)
	want(t, "spend without a list", use(1), vault.ErrRetry)
	want(t, "revoke without a list", codestore.RevokeAll(ctx, g.Vault, wearer(1), spender(1), now), vault.ErrRetry)
	_, err = codestore.Find(ctx, g.Vault, link)
	want(t, "a code whose revocation was not listed", err, nil)
	want(t, "remove the directory", os.Remove(g.list), nil)
	want(t, "put the list back", os.Rename(g.list+".away", g.list), nil)

	want(t, "another spender", use(2), vault.ErrOther)
	for range 3 {
		want(t, "spend", use(1), nil)
		want(t, "revoke", codestore.RevokeAll(ctx, g.Vault, wearer(1), spender(1), now+1), nil)
	}
	if list := readList(t, g); len(list) != 2 || list[0].Kind != vault.CodeSpent || list[0].Pin != pin(1) || list[1].Kind != vault.CodeRevoked {
		t.Errorf("got %+v, want one spend by pin 1 and one revocation", list)
	}
	text, err := os.ReadFile(g.list)
	if err != nil || bytes.Contains(text, []byte(desk)) || bytes.Contains(text, []byte(link)) {
		t.Errorf("the list holds a code: %s, %v", text, err)
	}
}

const (
	goldenCode = `"code":"000102030405060708090a0b0c0d0e0f:CAIaBmRlc2stMyABKAIyEAEAAAAAAAAAAAAAAAAAAAA="`
	goldenJoin = `"join":"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQECAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAg` +
		`ICAgICAgICAgICAgICAwMDAwMDAwMDAwMDAwMDA1BGUDEBAgAAAAAAAAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEAAAAAAAAAAU="`
	goldenHead = `{"at":1,"epoch":1,"kind":"spent","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","pin":"0102000000000000",`
)

var goldenCodeLines = []string{
	goldenHead + goldenCode + "," + goldenJoin + "}\n",
	`{"at":1,"epoch":1,"kind":"revoked",` + goldenCode + "}\n",
}

// TestListedCodeFormat pins the format of code entries, which backups keep for ever.
func TestListedCodeFormat(t *testing.T) {
	for _, line := range goldenCodeLines {
		w, err := vault.ParseWithdrawal([]byte(line))
		if err != nil {
			t.Fatal(err)
		}
		if again, err := vault.Line(w); err != nil || string(again) != line {
			t.Errorf("got %s, %v; want %s", again, err, line)
		}
		if facts, err := w.JoinFacts(games); err == nil {
			t.Errorf("an unsigned join gives %v", facts)
		}
	}
	for _, tt := range []struct{ old, new, want string }{
		{"0e0f:", "0e:", "hex digits"},
		{":CAI", ":CAk", "the record cannot be read"},
		{`"join":"`, `"join":"AAAA`, "join: "},
		{goldenJoin, `"join":"AAAA"`, "join: "},
		{goldenCode + ",", "", "spent: code: is required"},
		{`"spent","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","pin":"0102000000000000"`, `"revoked"`, "revoked: join: is not allowed"},
	} {
		line := strings.Replace(goldenCodeLines[0], tt.old, tt.new, 1)
		if _, err := vault.ParseWithdrawal([]byte(line)); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: got %v, want an error with %q", line, err, tt.want)
		}
	}
}

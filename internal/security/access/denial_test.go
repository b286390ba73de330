package access_test

import (
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/internal/security/access"
)

func signed(t testing.TB, dir, name string, at time.Time) (access.Operator, string) {
	t.Helper()
	key, err := access.ReadOperatorKey(dir + "/operator.key")
	if err != nil {
		t.Fatal(err)
	}
	o := access.Operator{ID: access.NewTokenID(), Name: name, Roles: []access.Role{access.Support}, Issued: at, Ends: at.Add(time.Hour)}
	token, err := key.Sign(o, games, at)
	if err != nil {
		t.Fatal(err)
	}
	return o, token
}

func TestDenials(t *testing.T) {
	dir := folder(t)
	lost, _ := signed(t, dir, "north", now)
	if err := access.Deny(dir, lost.Denial(), access.Denial{Name: "south", Until: now, Imports: access.VoidImports}); err != nil {
		t.Fatal(err)
	}
	list, err := access.ReadDenials(dir)
	if err != nil {
		t.Fatal(err)
	}
	another := access.NewTokenID()
	for name, tt := range map[string]struct {
		issuer          access.Issuer
		denied, imports bool
	}{
		"the token":                       {access.Issuer{Name: "north", Token: lost.ID, At: now}, true, false},
		"another token of its desk":       {access.Issuer{Name: "north", Token: another, At: now}, false, false},
		"an old code from its lifetime":   {access.Issuer{Name: "north", At: now.Add(time.Minute)}, true, false},
		"an old code from the day before": {access.Issuer{Name: "north", At: now.Add(-24 * time.Hour)}, false, false},
		"an old code of another desk":     {access.Issuer{Name: "west", At: now}, false, false},
		"an earlier token of the name":    {access.Issuer{Name: "south", Token: another, At: now.Add(-time.Second)}, true, true},
		"a later token of the name":       {access.Issuer{Name: "south", Token: another, At: now}, false, false},
		"an old code of the name":         {access.Issuer{Name: "south", At: now.Add(-999 * time.Hour)}, true, true},
		"a wearer's code":                 {access.Issuer{}, false, false},
	} {
		if denied, imports := list.Check(tt.issuer); denied != tt.denied || imports != tt.imports {
			t.Errorf("%s: got %v and %v", name, denied, imports)
		}
	}

	saved := read(t, dir, "operator.denied")
	if err := access.Deny(dir, lost.Denial()); err != nil || read(t, dir, "operator.denied") != saved {
		t.Errorf("denying again changed the list, or failed: %v", err)
	}
	var ids []string // as earlier releases read the list
	for line := range strings.Lines(saved) {
		if !strings.HasPrefix(line, "#") {
			ids = append(ids, strings.TrimSpace(line))
		}
	}
	if !slices.Equal(ids, []string{denied.String(), lost.ID.String()}) {
		t.Errorf("earlier releases read %q", ids)
	}
}

func TestFindOperator(t *testing.T) {
	want, token := signed(t, folder(t), "north", now)
	link := "https://pins.example.org/board#token=" + token
	for _, text := range []string{
		token, "Bearer " + token, link, "Your link: <" + link + ">.\r\n", "> " + link[:76] + "\r\n> " + link[76:152] + "\r\n> " + link[152:],
		"https://safe.example/?url=" + url.QueryEscape(link) + "&data=05", link[:150] + "\u200b" + link[150:], link[:len(link)-40],
	} {
		if got, found := access.FindOperator(text); !found || got.Denial() != want.Denial() {
			t.Errorf("%q: got %+v", text, got)
		}
	}
	for _, text := range []string{"", "north", "https://pins.example.org/board", link[:len(link)-120]} {
		if got, found := access.FindOperator(text); found {
			t.Errorf("%q: got %+v", text, got)
		}
	}
}

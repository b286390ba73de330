package access

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"
	"time"
)

func staffKeys(seed byte) (OperatorKey, OperatorKeys) {
	s := newSigner([32]byte{seed})
	return OperatorKey{s}, OperatorKeys{public: verifiers{s.kid: s.private.Public().(ed25519.PublicKey)}}
}

func TestStaffLinkSignature(t *testing.T) {
	key, keys := staffKeys(1)
	_, others := staffKeys(2)
	issued := time.UnixMilli(1_800_000_000_123)
	link := key.SignStaffLink(StaffGrant{Issued: issued, First: true}, "fair")
	text := link.Text()
	mailed, err := ParseStaffLink("> <https://pins.example.org" + StaffLinkPath + text[:40] + "\r\n> " + strings.ToUpper(text[40:]) + ">.")
	if grant, ok := keys.VerifyStaffLink(mailed, "fair", issued); err != nil || !ok || !grant.First || !grant.Issued.Equal(issued) || mailed.ID() != link.ID() {
		t.Fatalf("a quoted link: got %v, %t, %v", grant, ok, err)
	}
	valid := func(keys OperatorKeys, l StaffLink, games string, now time.Time) bool {
		_, ok := keys.VerifyStaffLink(l, games, now)
		return ok
	}
	if valid(others, link, "fair", issued) || valid(keys, link, "gala", issued) || valid(keys, link, "fair", issued.Add(-time.Hour)) ||
		valid(keys, StaffLink{secret: link.secret}, "fair", issued) {
		t.Error("a link is valid for another key or event, before it was signed, or without its signature")
	}
	for i := range len(text) - 1 { // the last character has a spare bit
		changed := []byte(text)
		if changed[i] = 'a'; text[i] == 'a' {
			changed[i] = 'b'
		}
		if l, err := ParseStaffLink(string(changed)); err != nil || valid(keys, l, "fair", issued) {
			t.Errorf("character %d is not signed: %v", i, err)
		}
	}
	if strings.Contains(fmt.Sprint(link), link.secret) {
		t.Error("printing a link shows its secret")
	}
}

func FuzzParseStaffLink(f *testing.F) {
	key, keys := staffKeys(1)
	text := key.SignStaffLink(StaffGrant{}, "fair").Text()
	for _, seed := range []string{text, text[:staffSecretSize], text[:100], "https://a.example/board#staff=" + text + ").", "#staff="} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		link, err := ParseStaffLink(text)
		if err != nil {
			return
		}
		keys.VerifyStaffLink(link, "fair", time.Time{})
		if again, err := ParseStaffLink(link.Text()); err != nil || again.Text() != link.Text() {
			t.Errorf("%q does not survive a round trip: %v", text, err)
		}
	})
}

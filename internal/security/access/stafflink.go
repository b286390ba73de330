package access

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// StaffLinkLife is how long a staff link can be used. It allows for a link that is passed on by mail.
const StaffLinkLife = 7 * 24 * time.Hour

// StaffLinkPath precedes the text of a staff link in its URL.
const StaffLinkPath = "/board#staff="

// The text of a staff link is a secret of 26 characters. If the operator key signed the link, the base32 form of its creation
// time in milliseconds (8 bytes), its "first" flag (1 byte) and the signature follows.
const (
	staffSecretSize = 26
	staffGrantSize  = 9
)

var (
	staffLinkText     = regexp.MustCompile(`^[a-z2-7]{26}(?:[a-z2-7]{117})?$`)
	staffLinkEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
)

// StaffLink is a one-time link that enrols a browser.
type StaffLink struct {
	secret string
	signed []byte // nil if the link only refers to a record in the vault
}

// StaffGrant is what the operator key signs in a link. Such a link grants every role and the organiser permission.
type StaffGrant struct {
	Issued time.Time
	First  bool // the link is valid only until some organiser is enrolled
}

// ParseStaffLink reads a staff link or its text, ignoring case and the line breaks that mail programs add. It does not verify it.
func ParseStaffLink(text string) (StaffLink, error) {
	text = strings.ToLower(without(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || r == '>' }))
	if _, after, found := strings.Cut(text, "#staff="); found {
		text = strings.TrimRightFunc(after, unicode.IsPunct)
	}
	if !staffLinkText.MatchString(text) {
		return StaffLink{}, &Error{Malformed, "staff link", "text", "incomplete", "the whole link"}
	}
	link := StaffLink{secret: text[:staffSecretSize]}
	if len(text) > staffSecretSize {
		link.signed, _ = staffLinkEncoding.DecodeString(text[staffSecretSize:]) // the pattern allows only valid base32
	}
	return link, nil
}

// ID returns the id of the link and of its enrolment. It does not reveal the secret.
func (l StaffLink) ID() TokenID {
	sum := sha256.Sum256([]byte("pinfold staff link\x00" + l.secret))
	return TokenID(sum[:len(TokenID{})])
}

// Text returns the part of the link that follows [StaffLinkPath].
func (l StaffLink) Text() string { return l.secret + staffLinkEncoding.EncodeToString(l.signed) }

// String keeps the secret out of logs.
func (l StaffLink) String() string { return "staff link " + l.ID().String() }

// message returns the bytes that the operator key signs. They cannot be mistaken for a JWT, which begins with "eyJ".
func (l StaffLink) message(games string, grant []byte) []byte {
	return append([]byte("pinfold staff grant\x00"+games+"\x00"+l.secret), grant...)
}

// SignStaffLink returns a new link that enrols an organiser of these Games.
func (k OperatorKey) SignStaffLink(g StaffGrant, games string) StaffLink {
	link := StaffLink{secret: strings.ToLower(rand.Text()[:staffSecretSize])}
	grant := append(binary.BigEndian.AppendUint64(nil, uint64(g.Issued.UnixMilli())), 0)
	if g.First {
		grant[staffGrantSize-1] = 1
	}
	link.signed = slices.Concat(grant, ed25519.Sign(k.signer.private, link.message(games, grant)))
	return link
}

// VerifyStaffLink reports whether an operator key has signed the link for these Games, and not in the future. The caller checks its
// expiry and the deny list.
func (k OperatorKeys) VerifyStaffLink(l StaffLink, games string, now time.Time) (StaffGrant, bool) {
	if l.signed == nil {
		return StaffGrant{}, false
	}
	grant, signature := l.signed[:staffGrantSize], l.signed[staffGrantSize:]
	for _, public := range k.public {
		if ed25519.Verify(public, l.message(games, grant), signature) {
			g := StaffGrant{Issued: time.UnixMilli(int64(binary.BigEndian.Uint64(grant))), First: grant[staffGrantSize-1] == 1}
			return g, !g.Issued.After(now.Add(ClockTolerance))
		}
	}
	return StaffGrant{}, false
}

// Fingerprint identifies the set of operator keys. An enrolment is valid only under the keys with which it began.
func (k OperatorKeys) Fingerprint() []byte {
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(maps.Keys(k.public)), " ")))
	return sum[:16]
}

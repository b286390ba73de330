package client

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"unicode"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

const (
	invitationFragment = "#pin="
	invitationExample  = "https://pins.example.org/#pin=CODE"
)

var (
	// escapedPunctuation matches what mail programs and redirectors percent-encode in a link.
	escapedPunctuation = regexp.MustCompile(`(?i)%(23|2f|3a|3d)`)
	// invitationPattern captures the optional scheme, the host and the code. It skips a query, which mail services add for tracking. The
	// query cannot contain a slash, so a link inside a redirector's link matches instead of the redirector. A link without a scheme must
	// start the text, because the end of a line-wrapped host name is another server's name.
	invitationPattern = regexp.MustCompile(
		`(?:(https?)://|^[\s<("']*)((?:[a-z0-9.-]+|\[[0-9a-f:]+\])(?::\d{1,5})?)/?(?:\?[^\s#/]*)?#pin=([a-z0-9-]*)`)
)

// invitationLink is a one-time code and the server that accepts it.
type invitationLink struct {
	scheme, host string // the host includes the port, if the link has one
	code         string
}

// parseInvitation reads the first invitation link in pasted text. Its errors never quote the text, which may contain a secret.
func parseInvitation(text string) (invitationLink, error) {
	text = strings.ToLower(unescapeLink(withoutInvisible(text)))
	match := invitationPattern.FindStringSubmatch(text)
	if match == nil {
		if strings.Contains(text, offerFragment) {
			return invitationLink{}, errors.New("the link is someone's QR code: join with your own invitation first")
		}
		if _, err := ParseCode(text); err == nil {
			return invitationLink{}, errors.New("the invitation does not name its server: paste the whole link, such as " + invitationExample)
		}
		return invitationLink{}, errors.New("no invitation link found: paste the whole link, such as " + invitationExample)
	}
	code, err := ParseCode(match[3])
	if err != nil {
		return invitationLink{}, errors.New("the invitation's code is incomplete or mistyped: paste the whole link again")
	}
	link := invitationLink{scheme: match[1], host: match[2], code: code}
	switch local := link.isLoopback(); {
	case link.scheme == "" && local:
		link.scheme = "http"
	case link.scheme == "":
		link.scheme = "https"
	case link.scheme == "http" && !local:
		return invitationLink{}, fmt.Errorf("%.80s would receive the invitation unencrypted: use an https link", link.origin())
	}
	return link, nil
}

// parseQRLink reads the offer in a scanned or pasted link.
func parseQRLink(text string) (Offer, error) {
	text = unescapeLink(text)
	if strings.Contains(strings.ToLower(text), invitationFragment) { // ParseOffer would quote the secret
		return Offer{}, errors.New("the link is an invitation: scan the QR code on the other person's Pin tab")
	}
	offer, err := ParseOffer(text)
	if err != nil && !strings.Contains(text, offerFragment) { // the text may be a bare one-time code
		return Offer{}, errors.New("no QR link found: scan the code again, or paste the whole link")
	}
	return offer, err
}

// withoutInvisible removes format characters, such as the zero-width spaces that mail programs insert to wrap a link.
func withoutInvisible(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, text)
}

func unescapeLink(text string) string {
	return escapedPunctuation.ReplaceAllStringFunc(text, func(escape string) string {
		plain, _ := url.PathUnescape(escape) // the pattern matches only valid escapes
		return plain
	})
}

// String returns the link in its canonical form, which includes the secret code.
func (l invitationLink) String() string { return l.origin() + "/" + invitationFragment + l.code }

func (l invitationLink) origin() string { return l.scheme + "://" + l.host }

func (l invitationLink) isLoopback() bool {
	name := (&url.URL{Host: l.host}).Hostname()
	ip, err := netip.ParseAddr(name)
	return name == "localhost" || err == nil && ip.IsLoopback()
}

// dial connects to the link's web port, which also serves gRPC. The scheme decides whether to use TLS.
func (l invitationLink) dial(options []grpc.DialOption) (*Gateway, error) {
	port := "80"
	if l.scheme == "https" {
		port = "443"
		options = append([]grpc.DialOption{grpc.WithTransportCredentials(credentials.NewTLS(nil))}, options...)
	}
	u := url.URL{Host: l.host}
	return Dial(net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port)), options...)
}

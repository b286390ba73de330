package acmecert

import (
	"fmt"
	"net"
	"net/mail"
	"net/netip"
	"net/url"
	"strings"

	"golang.org/x/net/idna"
)

// Domain is a DNS name in lower-case ASCII, without a trailing dot. The empty Domain means none.
type Domain string

// UnmarshalText accepts a name as people type or paste it: in any case, with international characters, or as the site's URL.
func (d *Domain) UnmarshalText(text []byte) error {
	name := strings.ToLower(strings.TrimSpace(string(text)))
	if name == "" {
		*d = ""
		return nil
	}
	name = strings.TrimSuffix(strings.TrimPrefix(strings.TrimPrefix(name, "https://"), "http://"), "/")
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		host, port = name, "443"
	}
	_, notIP := netip.ParseAddr(strings.Trim(host, "[]"))
	ascii, err := idna.New(idna.MapForLookup(), idna.BidiRule(), idna.VerifyDNSLength(true)).ToASCII(strings.TrimSuffix(host, "."))
	var want string
	switch {
	case notIP == nil:
		want = "a DNS name, not an IP address; for an address, use --tls-cert"
	case strings.ContainsAny(name, "*, "):
		want = "a single name without a wildcard; for more names, use --tls-cert"
	case err != nil || strings.Contains(name, "/") || !strings.Contains(ascii, ".") || strings.HasSuffix(ascii, "."):
		want = "a full DNS name such as pins.example.org"
	case port != "443":
		want = "a name without a port; for another port, use --http and --public-url"
	default:
		*d = Domain(ascii)
		return nil
	}
	return fmt.Errorf("%.80q: want %s", text, want)
}

// Email is a bare email address. The empty Email means none.
type Email string

// UnmarshalText also accepts a mailto: URL and the form "Name <address>".
func (e *Email) UnmarshalText(text []byte) error {
	given := strings.TrimSpace(string(text))
	if given == "" {
		*e = ""
		return nil
	}
	address, err := mail.ParseAddress(strings.TrimPrefix(given, "mailto:"))
	if err != nil {
		return fmt.Errorf("%.80q: want one email address such as ops@example.org", text)
	}
	*e = Email(address.Address)
	return nil
}

// Directory is the URL of a CA's ACME directory.
type Directory string

// UnmarshalText accepts an HTTPS URL.
func (d *Directory) UnmarshalText(text []byte) error {
	u, err := url.Parse(strings.TrimSpace(string(text)))
	if err != nil || u.Scheme != "https" || u.Hostname() == "" {
		return fmt.Errorf("%.80q: want the https:// URL of an ACME directory", text)
	}
	*d = Directory(u.String())
	return nil
}

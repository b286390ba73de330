package serve

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/idna"
)

// Origin is a web origin as browsers write it: SCHEME://HOST, or SCHEME://HOST:PORT if the port is not the scheme's default.
type Origin string

// UnmarshalText reads a URL as people type it, and stores the form that browsers send in the Origin header.
func (o *Origin) UnmarshalText(text []byte) error {
	origin, err := parseOrigin(strings.TrimSpace(string(text)))
	if err != nil {
		return fmt.Errorf("%.80q: %w", text, err)
	}
	*o = origin
	return nil
}

var defaultPorts = map[string]uint64{"http": 80, "https": 443}

func parseOrigin(text string) (Origin, error) {
	u, err := url.Parse(text)
	switch {
	case !strings.Contains(text, "://"):
		return "", errors.New("the scheme is missing: start with https:// or http://, as in https://pins.example.org")
	case err != nil || defaultPorts[u.Scheme] == 0:
		return "", errors.New("want a URL such as https://pins.example.org or http://localhost:8080")
	}
	host, ok := canonicalHost(u)
	if !ok {
		return "", errors.New("want a host name or IP address after the scheme, as in https://pins.example.org")
	}
	if u.Port() != "" {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || port == 0 {
			return "", errors.New("want a port from 1 to 65535")
		}
		if port != defaultPorts[u.Scheme] {
			host += ":" + strconv.FormatUint(port, 10)
		}
	}
	origin := Origin(u.Scheme + "://" + host)
	switch {
	case strings.Trim(u.Path, "/") != "":
		return "", fmt.Errorf("a path is not supported: serve the pages at the root of their own host name, and pass %s", origin)
	case u.User != nil || u.RawQuery != "" || u.Fragment != "":
		return "", fmt.Errorf("a user name, query or fragment is not supported: pass %s", origin)
	}
	return origin, nil
}

var (
	// browserNames converts names as browsers do, which allow underscores and any hyphens.
	browserNames = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))
	asciiName    = regexp.MustCompile(`^([a-z0-9_-]+\.)*[a-z0-9_-]+\.?$`)
)

// canonicalHost returns the URL's host without its port: a lower-case ASCII name, or an IP address in its shortest form.
func canonicalHost(u *url.URL) (string, bool) {
	if strings.HasPrefix(u.Host, "[") {
		ip, err := netip.ParseAddr(u.Hostname())
		return "[" + ip.String() + "]", err == nil && ip.Is6() && ip.Zone() == ""
	}
	name, err := browserNames.ToASCII(u.Hostname())
	// ToASCII does not reject invalid UTF-8, such as a name saved in Latin-1. It returns a different name.
	return name, err == nil && utf8.ValidString(u.Hostname()) && asciiName.MatchString(name)
}

// isNamedBy reports whether the request's Host header has the origin's host name. It ignores the port, which proxies add or drop.
func (o Origin) isNamedBy(r *http.Request) bool {
	return o != "" && strings.EqualFold(withoutPort(o.host()), withoutPort(r.Host))
}

// withoutPort returns the name or IP address in a Host header.
func withoutPort(hostPort string) string {
	if host, _, err := net.SplitHostPort(hostPort); err == nil {
		return host
	}
	return strings.Trim(hostPort, "[]")
}

// host returns the host and port of the origin.
func (o Origin) host() string {
	_, host, _ := strings.Cut(string(o), "://")
	return host
}

// isOf reports whether the origin is that of the server that got the request.
func (o Origin) isOf(r *http.Request) bool {
	if r.TLS != nil && !strings.HasPrefix(string(o), "https://") {
		return false // whoever sits on the line can make a page of http://
	}
	return o.host() != "" && o.host() == r.Host
}

// otherPage returns what shows that a web page of another origin made the request, or "". Browsers say so, in words that a
// page cannot change; a script may say what it likes, and can do no more than without.
func otherPage(r *http.Request) string {
	if origin := r.Header.Get("Origin"); origin != "" && !Origin(origin).isOf(r) {
		return fmt.Sprintf("Origin %.80q", origin)
	}
	switch site := r.Header.Get("Sec-Fetch-Site"); site {
	case "", "same-origin", "none": // none: a person asked for it, in the browser itself
		return ""
	default:
		return fmt.Sprintf("Sec-Fetch-Site %.80q", site)
	}
}

// followed reports whether a person followed a link to here: the answer goes to the person, and not to the page before.
func followed(r *http.Request) bool {
	return (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.Header.Get("Origin") == "" &&
		r.Header.Get("Sec-Fetch-Mode") == "navigate" && r.Header.Get("Sec-Fetch-Dest") == "document"
}

// toLoopback reports whether the request was made to a name of this machine alone. A web page whose name was made to point
// here is of the same origin to its browser, and could else read the answers.
func toLoopback(r *http.Request) bool {
	host := withoutPort(r.Host)
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

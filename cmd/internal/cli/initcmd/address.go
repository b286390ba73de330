package initcmd

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"pinfold/internal/security/certs/acmecert"
	"pinfold/internal/serve"
)

// address says how attendees reach the server. Exactly one field is set.
type address struct {
	LocalPort string // a trial on this machine
	Domain    string // Pinfold serves HTTPS
	PublicURL string // a proxy serves HTTPS
}

const defaultPort = "7480"

// OtherPort reports whether a trial uses another port than the default, presumably because another server runs on this machine.
func (a address) OtherPort() bool { return a.LocalPort != "" && a.LocalPort != defaultPort }

// URL returns what attendees open, or "" if the system will choose the port.
func (a address) URL() string {
	switch {
	case a.Domain != "":
		return "https://" + a.Domain
	case a.PublicURL != "", a.LocalPort == "0":
		return a.PublicURL
	}
	return "http://localhost:" + a.LocalPort
}

// parseAddress accepts a host name or a URL. Phones need HTTPS, so it reads http:// before a public name as https://.
func parseAddress(s string, proxy bool) (address, error) {
	typed := strings.ToLower(unquote(s))
	host := strings.TrimPrefix(strings.TrimPrefix(typed, "https://"), "http://")
	if port, local := localPort(host); local && !proxy {
		return address{LocalPort: port}, nil
	}
	var origin serve.Origin
	if err := origin.UnmarshalText([]byte("https://" + host)); err != nil {
		return address{}, err
	}
	if proxy {
		return address{PublicURL: string(origin)}, nil
	}
	var domain acmecert.Domain
	if domain.UnmarshalText([]byte(origin)) != nil || strings.HasSuffix(string(domain), ".local") {
		return address{}, fmt.Errorf("%.80q: phones need HTTPS, and an automatic certificate needs a public DNS name without a port: "+
			"give a name such as pins.example.org, localhost for a trial, or use a reverse proxy (--proxy)", s)
	}
	return address{Domain: string(domain)}, nil
}

// localPort returns the port of a loopback address.
func localPort(host string) (port string, local bool) {
	u, err := url.Parse("http://" + host)
	if err != nil || strings.Trim(u.Path, "/") != "" {
		return "", false
	}
	ip, _ := netip.ParseAddr(u.Hostname()) // the zero Addr is not a loopback address
	number, err := strconv.ParseUint(cmp.Or(u.Port(), defaultPort), 10, 16)
	return strconv.FormatUint(number, 10), err == nil && (u.Hostname() == "localhost" || ip.IsLoopback())
}

package card

import (
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// webLink recognises an http or https URL. It converts the host to ASCII, so that a Cyrillic а cannot imitate a known site.
func webLink(named *service, text string) (contact, error) {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.User != nil || strings.ContainsFunc(text, unicode.IsSpace) {
		return contact{}, errors.New("must be a link with a host name, and without a user name or spaces")
	}
	if text, err = asciiHost(u, text); err == nil {
		u, err = url.Parse(text)
	}
	if err != nil || u.Hostname() == "" {
		return contact{}, errors.New("must be a link with a valid host name")
	}
	host := strings.ToLower(u.Hostname())
	text = withoutTracking(host, text)
	c := contact{text: text, kind: cardv1.Kind_KIND_WEBSITE, link: u.Scheme + text[len(u.Scheme):]}
	if s, ok := lookUpDomain(byDomain, host); ok {
		c.kind = s.kind
	} else if strings.HasPrefix(u.Path, "/@") && (named == byName["mastodon"] || strings.HasPrefix(host, "mastodon.") || strings.HasPrefix(host, "mstdn.")) {
		c.kind = cardv1.Kind_KIND_MASTODON
	}
	return c, nil
}

// bareLink recognises a web address without a scheme. A name such as "maria.silva" is none, because "silva" is no top-level domain.
func bareLink(named *service, text string) (contact, bool) {
	text = strings.TrimRight(text, ".,;")
	end := strings.IndexAny(text+"/", "/?#")
	host, ok := domainName(text[:end])
	if !ok {
		return contact{}, false
	}
	lower := strings.ToLower(host)
	_, registered := publicsuffix.PublicSuffix(lower[strings.LastIndexByte(lower, '.')+1:])
	if !registered && !strings.HasPrefix(text[end:], "/") && !strings.HasPrefix(lower, "www.") && named != byName["website"] {
		return contact{}, false
	}
	c, err := webLink(named, "https://"+host+text[end:])
	c.text = strings.TrimRight(strings.TrimPrefix(c.text, "https://"), ".,;")
	c.link = "https://" + c.text
	return c, err == nil
}

var domain = regexp.MustCompile(`^(?:[A-Za-z0-9][A-Za-z0-9-]*\.)+[A-Za-z][A-Za-z0-9-]+$`)

// domainName returns the ASCII form of a domain name with at least two labels, and whether the text is one.
func domainName(text string) (string, bool) {
	if !strings.Contains(text, ".") {
		return "", false
	}
	if strings.ContainsFunc(text, func(c rune) bool { return c > unicode.MaxASCII }) {
		ascii, err := idna.Lookup.ToASCII(text)
		if err != nil {
			return "", false
		}
		text = ascii
	}
	return text, domain.MatchString(text)
}

// trackers are query parameters that identify a click or the person who shared a link, on any site. So are all that start with "utm_".
var trackers = strings.Fields(`fbclid gclid dclid gbraid wbraid msclkid yclid twclid ttclid srsltid mc_cid mc_eid mkt_tok _hsenc _hsmi
	igsh igshid igsi mibextid`)

// siteTrackers are tracking parameters whose names mean something else on other sites.
var siteTrackers = map[string][]string{
	"x.com":        {"s", "t", "ref_src", "ref_url"},
	"twitter.com":  {"s", "t", "ref_src", "ref_url"},
	"linkedin.com": {"trk", "trackingid", "lipi", "rcm", "miniprofileurn", "originalsubdomain"},
	"youtube.com":  {"si", "feature"},
	"youtu.be":     {"si", "feature"},
	"spotify.com":  {"si"},
	"tiktok.com":   {"_t", "_r"},
}

// withoutTracking removes tracking parameters from a link and leaves everything else as it was typed.
func withoutTracking(host, link string) string {
	page, _, _ := strings.Cut(link, "#")
	base, query, ok := strings.Cut(page, "?")
	if !ok {
		return link
	}
	own, _ := lookUpDomain(siteTrackers, host)
	kept := slices.DeleteFunc(strings.Split(query, "&"), func(parameter string) bool {
		name, _, _ := strings.Cut(strings.ToLower(parameter), "=")
		return strings.HasPrefix(name, "utm_") || slices.Contains(trackers, name) || slices.Contains(own, name)
	})
	if len(kept) > 0 {
		base += "?" + strings.Join(kept, "&")
	}
	return base + link[len(page):]
}

// asciiHost returns the link, which u was parsed from, with its host in ASCII. All else stays as people read it.
func asciiHost(u *url.URL, link string) (string, error) {
	if !strings.ContainsFunc(u.Host, func(c rune) bool { return c > unicode.MaxASCII }) {
		return link, nil
	}
	host, err := idna.Lookup.ToASCII(u.Hostname())
	if err != nil {
		return "", err
	}
	if port := u.Port(); port != "" {
		host += ":" + port
	}
	behind := link[len(u.Scheme)+len("://"):]
	if end := strings.IndexAny(behind, "/?#"); end >= 0 {
		return u.Scheme + "://" + host + behind[end:], nil
	}
	return u.Scheme + "://" + host, nil
}

package brand

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/text/width"

	"pinfold/internal/input/text"
	"pinfold/internal/social/card"
)

const maxAddress = 2000

// The errors do not quote the address, because it may contain a password.
var (
	errNotHTTPS    = text.Because("not_https", errors.New("the address does not use HTTPS: use one that starts with https://"))
	errCredentials = text.Because("credentials", errors.New("the address has a user name or password, which everyone would see: use a public page"))
	errAddress     = text.Because("address", errors.New("this is not a web address: open the page, and copy its address from the browser"))
	errLongAddress = text.Because("long_address", fmt.Errorf("the address has more than %d characters: use a shorter one", maxAddress))
)

var (
	// addressParts splits any text into a scheme, an authority and the rest. A scheme has no dot, so "example.org:8443" has none.
	addressParts = regexp.MustCompile(`(?s)^(?:([A-Za-z][A-Za-z0-9+-]*):)?/*([^/?#]*)(.*)$`)
	// secondAddress finds another address that was pasted after the first.
	secondAddress = regexp.MustCompile(`\s\w+://`)
	domainName    = regexp.MustCompile(`^([a-z0-9_-]+\.)+[a-z][a-z0-9-]+\.?$`)
	// needsEscape matches the characters at which a mail program may end a link in plain text.
	needsEscape = regexp.MustCompile("[^!-~]|[\"<>\\\\^`{|}]")

	browserNames = idna.New(idna.MapForLookup(), idna.StrictDomainName(false), idna.CheckHyphens(false))
)

// parseAddress converts a typed or pasted web address to an HTTPS URL in ASCII. It does not use the network.
func parseAddress(typed string) (string, error) {
	typed = strings.Trim(card.TidyText(typed), " \n\u00a0\u202f\u3000\"'<>“”«»")
	if !strings.Contains(typed, ".") { // a Japanese or Chinese keyboard may have typed all of it in full width
		typed = width.Fold.String(typed)
	}
	parts := addressParts.FindStringSubmatch(typed)
	scheme, authority, rest := parts[1], strings.TrimSpace(parts[2]), parts[3]
	name, port, hasPort := strings.Cut(authority, ":")
	host, badHost := browserNames.ToASCII(name)
	_, badPort := strconv.ParseUint(port, 10, 16)
	switch {
	case scheme != "" && !strings.EqualFold(scheme, "https"):
		return "", errNotHTTPS
	case strings.Contains(authority, "@"):
		return "", errCredentials
	case badHost != nil, !domainName.MatchString(host), hasPort && badPort != nil, secondAddress.MatchString(rest):
		return "", errAddress
	}
	if hasPort {
		host += ":" + port
	}
	address := "https://" + host + needsEscape.ReplaceAllStringFunc(rest, url.PathEscape)
	if len(address) > maxAddress {
		return "", errLongAddress
	}
	return address, nil
}

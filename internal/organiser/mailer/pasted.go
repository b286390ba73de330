package mailer

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

var (
	pastedPort   = regexp.MustCompile(`^(\S+?)(?:[\s,;]+(?:port\s*)?:?|:)\s*(\d+)$`)
	plainHost    = regexp.MustCompile(`^[a-z0-9_.:-]+$`)
	otherSchemes = strings.NewReplacer("ssl://", "smtps://", "starttls://", "smtp://", "tls://", "smtp://")

	// These providers show an app password in four groups, but the spaces are not part of it.
	groupsPasswords = regexp.MustCompile(`\.(gmail|googlemail|yahoo|aol)\.com$`)
	groupedPassword = regexp.MustCompile(`^[a-z]{4}(\pZ+[a-z]{4}){3}$`)
)

// TidyPasted removes the spaces and the invisible characters that a copied value may have at its ends.
func TidyPasted(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

// ParsePastedServer is like [ParseServer], and also accepts the forms on providers' help pages, such as "ssl://HOST" and "HOST, port 587".
func ParsePastedServer(text string) (Server, error) {
	text = otherSchemes.Replace(strings.ToLower(TidyPasted(norm.NFKC.String(text))))
	s, err := ParseServer(pastedPort.ReplaceAllString(strings.TrimSuffix(text, "."), "$1:$2"))
	if err != nil {
		return s, err
	}
	if s.Host = strings.TrimRight(s.Host, "."); !plainHost.MatchString(s.Host) {
		return Server{}, fmt.Errorf("%.80q: want a host name or an IP address", s.Host)
	}
	return ParseServer(s.Address())
}

// PastedPassword returns a password as this server expects it.
func (s Server) PastedPassword(text string) string {
	if text = TidyPasted(text); groupsPasswords.MatchString(s.Host) && groupedPassword.MatchString(text) {
		return strings.Join(strings.Fields(text), "")
	}
	return text
}

package card

import (
	"cmp"
	"fmt"
	"net/mail"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// A contact is a handle after recognition. Only label and text are stored. Kind and link are derived on every read, so they also
// exist for cards that an earlier version stored.
type contact struct {
	label, text string
	kind        cardv1.Kind
	link        string
}

// stored recognises a handle of a stored card. Text that today's rules refuse stays as it is, without a link.
func stored(label, text string) contact {
	c, err := recognise(label, text)
	if err != nil {
		return contact{label: label, text: text, kind: cardv1.Kind_KIND_OTHER}
	}
	return c
}

// recognise returns the contact that a clean label and text describe. It fails only for a link that is malformed or unsafe.
//
// The label decides what a bare username or number is. A link, an email address or a full Mastodon address is recognised by
// its text, so that a label cannot pass off one site as another.
func recognise(label, text string) (contact, error) {
	label, text, err := unwrap(label, withoutStrayMarks(text))
	if err != nil {
		return contact{}, err
	}
	named := serviceOf(label)
	if webScheme.MatchString(text) {
		c, err := webLink(named, text)
		c.label = label
		return c, err
	}
	narrow := width.Fold.String(text) // Japanese and Chinese keyboards type full-width letters and digits
	for _, try := range []func(*service, string) (contact, bool){username, phoneNumber, fediverseAddress, bareLink, emailAddress} {
		if c, ok := try(named, narrow); ok && !contradicts(label, c) {
			c.label = label
			return c, nil
		}
	}
	return contact{label: label, text: text, kind: cmp.Or(named, unknown).kind}, nil
}

// contradicts reports whether the label suggests that a text without a scheme only looks like a web or email address.
func contradicts(label string, c contact) bool {
	return c.kind == cardv1.Kind_KIND_WEBSITE && mayBeUsername(label, c.text) ||
		c.kind == cardv1.Kind_KIND_EMAIL && slices.ContainsFunc(labelWords(label), isFederated)
}

var (
	// scheme is the start of a text that other programs may take for a URL. No stored text has one, except http and https.
	scheme    = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*:`)
	webScheme = regexp.MustCompile(`^(?i)https?:`)
	hostPort  = regexp.MustCompile(`^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+:[0-9]+(/\S*)?$`)
	// activeSchemes run code or read local data. They are refused even without "//".
	activeSchemes = map[string]bool{"javascript": true, "vbscript": true, "data": true, "blob": true, "file": true, "intent": true}
)

// unwrap removes prefixes such as "mailto:", "ID: " and "Signal: " from the text. A prefix that names a service becomes the label
// if there is none.
func unwrap(label, text string) (newLabel, newText string, err error) {
	for {
		if inner, ok := strings.CutPrefix(text, "<"); ok && strings.HasSuffix(inner, ">") && webScheme.MatchString(inner) {
			text = strings.TrimSpace(strings.TrimSuffix(inner, ">"))
		}
		if narrow := width.Fold.String(text); !webScheme.MatchString(text) && webScheme.MatchString(narrow) {
			text = narrow
		}
		colon := strings.IndexAny(text, ":：")
		if colon < 0 || webScheme.MatchString(text) {
			return label, text, nil
		}
		if hostPort.MatchString(text) {
			return label, "https://" + text, nil
		}
		prefix := strings.TrimSpace(text[:colon])
		rest := strings.TrimSpace(strings.TrimLeft(text[colon:], ":："))
		name, named, isScheme := strings.ToLower(prefix), serviceOf(prefix), scheme.MatchString(text)
		switch {
		case isScheme && (rest == "" || activeSchemes[name] || name != "tel" && strings.HasPrefix(rest, "//")):
			return "", "", fmt.Errorf("starts with the URL scheme %.20q: must be an http or https link, or plain text", name)
		case rest == "" || prefix == "":
			return label, text, nil
		case name == "mailto" || name == "tel":
			text = cmp.Or(uriValue(rest), rest)
			if label == "" && name == "tel" && !isPhone(text) { // a short number needs the label
				label = byName[name].label
			}
		case named == nil && label == "" && len(prefix) <= aLabel.characters && domain.MatchString(rest) && mayBeUsername(prefix, rest):
			label, text = prefix, rest // without "ID:", the name would become a link
		case named == nil || named != unknown && named == serviceOf(label):
			text = rest
		case label == "" && named != unknown:
			label, text = named.label, rest
		case !isScheme:
			return label, text, nil
		case label == "" && len(prefix) <= aLabel.characters:
			label, text = prefix, rest
		default:
			text = prefix + " " + rest
		}
	}
}

// uriValue returns the address or number in the rest of a mailto or tel URL.
func uriValue(rest string) string {
	rest, _, _ = strings.Cut(strings.TrimPrefix(rest, "//"), "?")
	if plain, err := url.PathUnescape(rest); err == nil && !strings.ContainsFunc(plain, func(c rune) bool { return c < ' ' || c >= unicode.MaxASCII }) {
		rest = plain
	}
	return strings.TrimSpace(rest)
}

// username recognises a name on the service that the label names, or a Bluesky handle on its default domain.
func username(named *service, text string) (contact, bool) {
	if strings.HasSuffix(strings.ToLower(text), ".bsky.social") {
		named = byName["bluesky"]
	}
	if named == nil || named.username == nil {
		return contact{}, false
	}
	found := named.username.FindStringSubmatch(text)
	if found == nil {
		return contact{}, false
	}
	c, name := contact{text: text, kind: named.kind}, found[1]
	if c.kind == cardv1.Kind_KIND_BLUESKY && !strings.Contains(name, ".") {
		name += ".bsky.social"
	}
	if named.profile != "" {
		c.link = named.profile + url.PathEscape(name)
	}
	return c, true
}

var fediverse = regexp.MustCompile(`^(@?)(\w[\w.-]*)@([^@]+)$`)

// fediverseAddress recognises "@maria@mastodon.example". Without the first @ it needs the label.
func fediverseAddress(named *service, text string) (contact, bool) {
	if !strings.HasPrefix(text, "@") && named != byName["mastodon"] {
		return contact{}, false
	}
	found := fediverse.FindStringSubmatch(text)
	if found == nil {
		return contact{}, false
	}
	host, ok := domainName(found[3])
	return contact{text: found[1] + found[2] + "@" + host, kind: cardv1.Kind_KIND_MASTODON, link: "https://" + host + "/@" + found[2]}, ok
}

// emailAddress recognises "maria@example.org" and "Maria <maria@example.org>".
func emailAddress(_ *service, text string) (contact, bool) {
	if !strings.Contains(text, "@") {
		return contact{}, false
	}
	a, err := mail.ParseAddress(strings.TrimRight(text, ".,;"))
	if err != nil {
		return contact{}, false
	}
	local, domain, _ := strings.Cut(a.Address, "@")
	host, ok := domainName(domain)
	// A quoted local part can hold anything, and one with a slash looks like a web address.
	plain := !strings.ContainsFunc(local, unicode.IsSpace) && !strings.ContainsAny(local, `/"(),:：;<>[\]`) && strings.Trim(local, ".") == local && !strings.Contains(local, "..")
	return contact{text: local + "@" + host, kind: cardv1.Kind_KIND_EMAIL, link: "mailto:" + url.PathEscape(local) + "@" + host}, ok && plain
}

package card

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/nyaruka/phonenumbers"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// whatsAppChat, followed by an international number without the plus sign, opens a chat.
const whatsAppChat = "https://wa.me/"

// dialled matches a number with an optional plus sign and extension.
var dialled = regexp.MustCompile(`^(?i)(\(?\+)?([0-9(][0-9 ()./-]*[0-9)]| [0-9 ()./-]+)(?:[ ,;]*(?:ext[.=]?|x|poste|内線) *([0-9]{1,6}))?$`)

// isPhone reports whether the text is recognised as a phone number even without a label.
func isPhone(text string) bool {
	_, ok := phoneNumber(nil, text)
	return ok
}

// phoneNumber recognises a phone number. A number without a country code is dialled as it was typed: the country is never guessed.
func phoneNumber(named *service, text string) (contact, bool) {
	if text == "" || unicode.IsLetter(rune(text[0])) && text[0] <= unicode.MaxASCII || text[0] == '@' {
		return contact{}, false
	}
	text = strings.Map(plainDigit, text)
	found := dialled.FindStringSubmatch(text)
	if found == nil {
		return contact{}, false
	}
	international, typed, extension := found[1] != "", found[2], found[3]
	dial := phonenumbers.NormalizeDigitsOnly(typed)
	if len(dial) < minDigits(named, international, typed == dial && dial[0] != '0') || len(dial) > 15 {
		return contact{}, false
	}
	if international {
		dial = "+" + dial
		// The library knows which countries drop a trunk prefix, as in "+44 (0)20", and which keep it, as Italy does.
		if n, err := phonenumbers.Parse(dial, phonenumbers.UNKNOWN_REGION); err == nil {
			dial = phonenumbers.Format(n, phonenumbers.E164)
		}
		if named == byName["whatsapp"] {
			return contact{text: text, kind: cardv1.Kind_KIND_WHATSAPP, link: whatsAppChat + dial[1:]}, true
		}
	}
	if extension != "" {
		dial += ";ext=" + extension
	}
	return contact{text: text, kind: cardv1.Kind_KIND_PHONE, link: "tel:" + dial}, true
}

// minDigits returns how many digits make a phone number. Bare digits may be an account number, so they need more, or the right label.
func minDigits(named *service, international, bare bool) int {
	switch {
	case international:
		return 6
	case named == byName["phone"] || named == byName["whatsapp"]:
		return 3
	case named == nil:
		return 8
	case bare:
		return 16 // never
	}
	return 9
}

// plainDigit maps the digits of every script, and the many dashes and spaces, to ASCII.
func plainDigit(c rune) rune {
	switch {
	case c <= unicode.MaxASCII:
		return c
	case unicode.IsDigit(c):
		zero := c // Unicode stores digits in runs of ten, starting at zero
		for unicode.IsDigit(zero - 1) {
			zero--
		}
		return '0' + (c-zero)%10
	case unicode.IsSpace(c):
		return ' '
	case unicode.Is(unicode.Dash, c) || c == 'ー':
		return '-'
	}
	return c
}

package mailer

import (
	"encoding/base64"
	"net/mail"
	"strings"

	gomail "github.com/wneessen/go-mail"
)

// wordStart begins an encoded word (RFC 2047). Mail programs decode it even inside quotes, and the libraries leave it in ASCII text.
const wordStart = "=?"

func setSubject(msg *gomail.Msg, subject string) {
	if strings.Contains(subject, wordStart) {
		msg.SetGenHeaderPreformatted(gomail.HeaderSubject, encodeWords(subject))
	} else {
		msg.Subject(subject)
	}
}

// setAddress sets a header, unless the address is nil.
func setAddress(msg *gomail.Msg, header gomail.AddrHeader, a *mail.Address) {
	if a != nil && strings.Contains(a.Name, wordStart) {
		msg.SetGenHeaderPreformatted(gomail.Header(header), encodeWords(a.Name)+"\r\n "+path(a))
	} else {
		msg.SetAddrHeaderFromMailAddress(header, a)
	}
}

// encodeWords encodes all of a text, on lines of at most 76 characters with the header's name.
func encodeWords(text string) string {
	const maxBytes = 39
	var words []string
	for text = strings.ToValidUTF8(text, "?"); text != ""; {
		word := strings.ToValidUTF8(text[:min(len(text), maxBytes)], "") // it must not end inside a character
		words = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(word))+"?=")
		text = text[len(word):]
	}
	return strings.Join(words, "\r\n ")
}

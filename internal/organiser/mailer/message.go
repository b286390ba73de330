package mailer

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net/mail"
	"strings"
	"unicode"

	gomail "github.com/wneessen/go-mail"
	"golang.org/x/net/idna"

	"pinfold/internal/social/card"
)

// Content is what an email says.
type Content struct {
	Subject, Text, HTML string
	Images              []Image
	Files               []File
	// Unsubscribe, if not empty, is the URL to which a mail program posts to unsubscribe with one click (RFC 8058).
	Unsubscribe string
}

// File is an attachment of UTF-8 text.
type File struct {
	Name, Type string
	Data       []byte
}

// Image is a picture that the HTML refers to as src="cid:NAME". [Message.Encode] replaces the name with a unique id.
type Image struct {
	Name string
	PNG  []byte
}

// Message is an email to one recipient.
type Message struct {
	Content

	From, To *mail.Address
	ReplyTo  *mail.Address // may be nil
	// ID is the part of the Message-ID before the "@". Mail programs may hide a second message with the same ID.
	ID string
}

// ParseAddress parses "ana@example.org" or "Ana Silva <ana@example.org>". Unlike in a header, the name needs no quotes.
func ParseAddress(text string) (*mail.Address, error) {
	name, address := "", strings.TrimSpace(text)
	if i := strings.LastIndex(address, "<"); i >= 0 && strings.HasSuffix(address, ">") {
		name, address = strings.Trim(address[:i], ` "`), address[i+1:len(address)-1]
	}
	a, err := NewAddress(name, address)
	if err != nil {
		return nil, fmt.Errorf(`%.80q: %w: write it as team@example.org or "Event team <team@example.org>"`, text, err)
	}
	return a, nil
}

var errAddress = errors.New("not a valid email address")

// NewAddress checks an address, and returns it in a form that is safe in a header and an SMTP command.
func NewAddress(name, address string) (*mail.Address, error) {
	local, domain, _ := strings.Cut(address, "@")
	domain, err := idna.Lookup.ToASCII(strings.TrimSuffix(domain, "."))
	unsafe := func(r rune) bool {
		return !unicode.IsGraphic(r) || unicode.IsSpace(r) || strings.ContainsRune(`<>()[],;:"\`, r)
	}
	if err != nil || local == "" || strings.ContainsFunc(local+domain, unsafe) || strings.Contains("."+domain+".", "..") ||
		strings.Contains(local, wordStart) { // a server that decodes it would deliver to another address
		return nil, errAddress
	}
	// net/mail does not escape a backslash in a name that it encodes.
	words := strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == '\\' || unicode.IsControl(r) || card.IsUnsafe(r) })
	return &mail.Address{Name: strings.Join(words, " "), Address: local + "@" + domain}, nil
}

// Encode returns the message in MIME format, as in an .eml file.
func (m *Message) Encode() ([]byte, error) {
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	setAddress(msg, gomail.HeaderFrom, m.From)
	setAddress(msg, gomail.HeaderTo, m.To)
	setAddress(msg, gomail.HeaderReplyTo, m.ReplyTo)
	setSubject(msg, m.Subject)
	msg.SetMessageIDWithValue(m.ID + "@" + Domain(m.From))
	msg.SetGenHeader("Auto-Submitted", "auto-generated") // an automatic reply could quote the private link
	if m.Unsubscribe != "" {
		msg.SetGenHeaderPreformatted(gomail.HeaderListUnsubscribe, "<"+m.Unsubscribe+">") // folding would put a space into the URL
		msg.SetGenHeader(gomail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}
	for _, f := range m.Files {
		msg.AttachReadSeeker(f.Name, bytes.NewReader(f.Data), gomail.WithFileContentType(gomail.ContentType(f.Type+"; charset=utf-8")))
	}
	msg.SetBodyString(gomail.TypeTextPlain, m.Text)
	html := m.HTML
	for _, i := range m.Images {
		id := rand.Text() + "@" + Domain(m.From) // a mail program that caches pictures by id could show another person's QR code
		html = strings.ReplaceAll(html, `src="cid:`+i.Name+`"`, `src="cid:`+id+`"`)
		msg.EmbedReadSeeker(i.Name, bytes.NewReader(i.PNG), gomail.WithFileContentType("image/png"), gomail.WithFileContentID("<"+id+">"))
	}
	msg.AddAlternativeString(gomail.TypeTextHTML, html)
	var out bytes.Buffer
	if _, err := msg.WriteTo(&out); err != nil {
		return nil, fmt.Errorf("encode the email: %w", err)
	}
	return out.Bytes(), nil
}

// Domain returns the part of an address after the "@".
func Domain(a *mail.Address) string { return a.Address[strings.LastIndex(a.Address, "@")+1:] }

// path returns an address as the argument of MAIL or RCPT.
func path(a *mail.Address) string { return (&mail.Address{Address: a.Address}).String() }

// needsUTF8 reports whether an address requires the SMTPUTF8 extension.
func needsUTF8(a *mail.Address) bool {
	return strings.ContainsFunc(a.Address, func(r rune) bool { return r > unicode.MaxASCII })
}

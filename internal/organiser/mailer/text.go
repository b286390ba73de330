package mailer

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"unicode"
)

const (
	maxText = 500
	maxName = 80
	hidden  = "xxxxx"
)

var (
	repeatedStatus = regexp.MustCompile(`\n[45]\.\d+\.\d+ `)
	personalLink   = regexp.MustCompile(`(?i)\S*(?:#|%23)pin(?:=|%3D)(\w*)\S*`)
)

// fail returns a failure that quotes the detail, which may be empty. A long detail is shortened, so that the remedy fits.
func (c *Client) fail(kind Kind, why cause, detail string, m *Message) *Failure {
	quote := func(text string, limit int) string { return shorten(c.redact(oneLine(text), m), limit) }
	problem := strings.NewReplacer("{user}", quote(c.Server.User, maxName), "{sender}", quote(m.From.Address, maxName)).Replace(why.problem)
	var parts []string
	for _, part := range []string{problem, quote(detail, maxText-len(problem)-len(why.remedy)-2*len(": ")), why.remedy} {
		if part != "" {
			parts = append(parts, part)
		}
	}
	return &Failure{Kind: kind, Text: strings.Join(parts, ": "), cause: why}
}

// describe returns the server's reply on one line, or the error if there was no reply.
func describe(err error) string {
	if reply, ok := replyIn(err); ok {
		return oneLine(fmt.Sprintf("%d %s", reply.Code, repeatedStatus.ReplaceAllString(reply.Msg, " ")))
	}
	if errors.Is(err, io.EOF) {
		return "the server closed the connection"
	}
	if errors.Is(err, net.ErrClosed) { // connect closes the connection when its context ends
		return "the server did not reply in time"
	}
	return err.Error()
}

// redact removes the password and personal links. A server may quote the login or the content that it refuses.
func (c *Client) redact(text string, m *Message) string {
	var secrets []string
	if s, encode := c.Server, base64.StdEncoding.EncodeToString; s.Password != "" {
		secrets = []string{encode([]byte("\x00" + s.User + "\x00" + s.Password)), encode([]byte(s.Password)), s.Password}
	}
	for _, link := range personalLink.FindAllStringSubmatch(m.Text, -1) {
		secrets = append(secrets, link[1])
	}
	for _, secret := range secrets {
		var characters []string
		for _, r := range strings.ReplaceAll(oneLine(secret), " ", "") {
			characters = append(characters, regexp.QuoteMeta(string(r)))
		}
		if len(characters) > 0 { // the reply may wrap or escape a secret, and a letter also has its code in groups of capitals
			text = regexp.MustCompile(`(?i)`+strings.Join(characters, `[ =\\-]*`)).ReplaceAllString(text, hidden)
		}
	}
	return personalLink.ReplaceAllString(text, hidden)
}

// oneLine returns valid UTF-8, with one space for each run of spaces and invisible characters.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) }), " ")
}

// shorten limits a text to a number of bytes.
func shorten(text string, limit int) string {
	const ellipsis = "…"
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}

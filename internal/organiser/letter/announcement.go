package letter

import (
	"strings"

	"github.com/rivo/uniseg"

	"pinfold/internal/organiser/mailer"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// subjectLength is the most characters of an announcement that its subject repeats.
const subjectLength = 70

// Announcement is an organiser's message to guests. It is the same for everyone, and has no personal link.
type Announcement struct {
	// Text is plain text without placeholders. Language applies to the words around it.
	Text, Language string
	// URL is the event's public address.
	URL string
}

func (a Announcement) body(s say) body {
	b := s.body("announcement", "text", shorten(oneLine(strings.SplitN(strings.TrimSpace(a.Text), "\n", 2)[0])))
	b.URL = a.URL
	for text := range strings.SplitSeq(a.Text, "\n\n") {
		var p paragraph
		for raw := range strings.Lines(strings.TrimSpace(text)) {
			p = append(p, plainLine(strings.TrimSpace(raw)))
		}
		if p != nil {
			b.Quoted = append(b.Quoted, p)
		}
	}
	return b
}

func shorten(text string) string {
	characters := uniseg.NewGraphemes(text)
	for n := 0; characters.Next(); n++ {
		if from, _ := characters.Positions(); n == subjectLength {
			return strings.TrimSpace(text[:from]) + "…"
		}
	}
	return text
}

// plainLine finds the web addresses in a line, and leaves its braces alone.
func plainLine(raw string) (l line) {
	end := 0
	for _, at := range webAddress.FindAllStringIndex(raw, -1) {
		l = append(l, span{Text: raw[end:at[0]]}, span{Text: raw[at[0]:at[1]], IsURL: true})
		end = at[1]
	}
	return append(l, span{Text: raw[end:]})
}

// Announcement returns an announcement's mail to one mailbox.
func (p *Personal) Announcement(a Announcement, unsubscribe string) (mailer.Content, error) {
	return p.compose(a.Language, func(s say) body {
		b := a.body(s)
		b.UnsubscribeURL = unsubscribe
		return b
	})
}

// PreviewAnnouncement returns the parts of that mail, for a page that cannot show HTML.
func (p *Personal) PreviewAnnouncement(a Announcement) *gatewayv1.MailPreview {
	b := a.body(p.sayIn(a.Language))
	footer := []paragraph{{{{Text: b.Outro}}}, {{{Text: b.Unsubscribe, IsURL: true}}}}
	return gatewayv1.MailPreview_builder{
		Subject: b.Subject, Event: p.frame.Look.Name, Before: previewParagraphs(b.Quoted), Button: b.Button, Link: b.URL,
		After: previewParagraphs(p.frame.appendLinks(footer, a.Language)),
	}.Build()
}

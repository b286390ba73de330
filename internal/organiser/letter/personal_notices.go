package letter

import (
	"cmp"
	"fmt"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailer"
)

// Requests returns the notice of n waiting requests. It has no text that an attendee wrote, and its link signs nobody in.
func (p *Personal) Requests(language string, n int, link, unsubscribe string) (mailer.Content, error) {
	return p.compose(language, func(s say) body {
		b := s.body("requests", "n", n)
		b.URL, b.UnsubscribeURL = link, unsubscribe
		return b
	})
}

// ContactList is the content of a contacts mail.
type ContactList struct {
	// Friends is the number of friends. Hidden counts those whose card a restore has hidden.
	Friends, Hidden int
	// Waiting is the number of people in the files who were scanned, but are not friends.
	Waiting int
	// Update is true if the list replaces an earlier one.
	Update bool
	// VCard is empty if no friend shares anything.
	VCard, CSV []byte
}

// Contacts returns the message that carries a person's contacts.
func (p *Personal) Contacts(language string, list ContactList, unsubscribe string) (mailer.Content, error) {
	content, err := p.compose(language, func(s say) body {
		b := s.body("contacts", "n", list.Friends)
		b.Subject, b.UnsubscribeURL = s("contacts/subject", "n", list.Friends+list.Waiting), unsubscribe
		if waiting := s("waiting", "n", list.Waiting); list.Friends == 0 {
			b.Intro = waiting
		} else if list.Waiting > 0 {
			b.Paragraphs = []string{waiting}
		}
		if list.Update {
			b.Subject, b.Paragraphs = s("update/subject"), append(b.Paragraphs, s("update/intro"))
		}
		if len(list.VCard) > 0 {
			b.Paragraphs = append(b.Paragraphs, s("vCard"))
		}
		if b.Paragraphs = append(b.Paragraphs, s("csv")); list.Hidden > 0 {
			b.Paragraphs = append(b.Paragraphs, s("hidden", "n", list.Hidden))
		}
		return b
	})
	if len(list.VCard) > 0 {
		content.Files = []mailer.File{{Name: "contacts.vcf", Type: "text/vcard", Data: list.VCard}}
	}
	content.Files = append(content.Files, mailer.File{Name: "contacts.csv", Type: "text/csv", Data: list.CSV})
	return content, err
}

// UnsubscribeStep is what the unsubscribe page says.
type UnsubscribeStep int

// The steps. UnsubscribeAsk and UnsubscribeFailed have a button, which posts to the page's own URL.
const (
	UnsubscribeAsk UnsubscribeStep = iota
	UnsubscribeDone
	UnsubscribeUsed
	UnsubscribeFailed
	UnsubscribeBadLink
)

// UnsubscribePage returns the HTML of the page that ends a kind of mail: "requests", "contacts" or "announcements". It loads nothing.
func UnsubscribePage(look brand.Look, language, kind string, step UnsubscribeStep) (string, error) {
	look.Logo = nil // anyone can open the page, and scaling the logo is slow
	p, err := NewPersonal(look)
	if err != nil {
		return "", fmt.Errorf("compose the unsubscribe page: %w", err)
	}
	content, err := p.compose(language, func(s say) body {
		intro := [...]string{kind + "/ask", kind + "/done", "used", "failed", "badLink"}[step]
		b := body{Subject: s("unsubscribe/button"), Intro: s("unsubscribe/" + intro), Outro: cmp.Or(s("unsubscribe/"+kind+"/outro"), s("unsubscribe/outro"))}
		if step == UnsubscribeAsk || step == UnsubscribeFailed {
			b.Submit = b.Subject
		}
		return b
	})
	return content.HTML, err
}

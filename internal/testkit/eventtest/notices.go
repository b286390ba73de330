package eventtest

import (
	"bytes"
	"encoding/csv"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/emersion/go-vcard"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// MailedPerson has a card, a badge and the address NAME@example.org.
type MailedPerson struct {
	*CodeHolder
	Name  string
	badge client.BadgeID
}

// App returns the person's app at this gateway.
func (e MailEvent) App(p *MailedPerson) App { return App{p.Session.Over(e.Gateway), e.T, p.Pin} }

// JoinWithMail adds a person whose page is closed. Without choices, they give no address.
func (e MailEvent) JoinWithMail(name string, choices *gatewayv1.EmailChoices) *MailedPerson {
	e.T.Helper()
	p := &MailedPerson{CodeHolder: e.RedeemOnNewPhone(e.JoinCode()), Name: name}
	e.App(p).Rename(name)
	p.badge = e.App(p).NewBadge()
	for _, err := range p.Session.UpdatesWithBadges(e.T.Context(), client.State{}, client.TopicCard) { // the badge now leads to this phone
		e.Must(err)
		break
	}
	if choices != nil {
		e.Choose(p, choices)
	}
	return p
}

// Choose sets the person's address with these choices.
func (e MailEvent) Choose(p *MailedPerson, choices *gatewayv1.EmailChoices) {
	e.T.Helper()
	e.SetEmail(p.CodeHolder, p.Name+"@example.org", choices)
}

// Scan sends a request through the owner's badge, and returns its sequence.
func (e MailEvent) Scan(by, owner *MailedPerson) uint64 {
	e.T.Helper()
	return e.App(by).ScanBadge(owner.badge, e.App(owner))
}

// MailTo returns the next message, which must be the only one and have this recipient and subject.
func (e MailEvent) MailTo(p *MailedPerson, subject string) smtptest.Message {
	e.T.Helper()
	m := e.Received(1)[0]
	if m.Recipient != p.Name+"@example.org" || !strings.Contains(m.Subject, subject) {
		e.T.Fatalf("%s got %q, want %q for %s", m.Recipient, m.Subject, subject, p.Name)
	}
	return m
}

// AttendeeMail returns the organiser's client for the attendees' mail.
func (e MailEvent) AttendeeMail() gatewayv1.AttendeeMailServiceClient {
	return gatewayv1.NewAttendeeMailServiceClient(e.Host)
}

// AwaitMail waits until the status of the attendees' mail meets the condition.
func (e MailEvent) AwaitMail(what string, holds func(*gatewayv1.AttendeeMail) bool) (m *gatewayv1.AttendeeMail) {
	e.T.Helper()
	Await(e.T, what, func() bool {
		var err error
		m, err = e.AttendeeMail().GetAttendeeMail(e.T.Context(), &gatewayv1.GetAttendeeMailRequest{})
		e.Must(err)
		return holds(m)
	})
	return m
}

// WantContactsDone waits until nobody is waiting, and checks that nothing more was sent.
func (e MailEvent) WantContactsDone(sent uint32) {
	e.T.Helper()
	m := e.AwaitMail("the contacts mail", func(m *gatewayv1.AttendeeMail) bool { return m.GetContactsWaiting() == 0 })
	if e.Received(0); m.GetContactsSent() != sent {
		e.T.Fatalf("got %v, want %d sent", m, sent)
	}
}

// FollowLink requests a mailed link as a mail provider does, and checks the response.
func (e MailEvent) FollowLink(method, link string, status int, text string) {
	e.T.Helper()
	r, err := http.NewRequestWithContext(e.T.Context(), method, strings.Replace(link, PublicURL, "http://"+e.HTTP, 1), strings.NewReader("List-Unsubscribe=One-Click"))
	e.Must(err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := http.DefaultClient.Do(r)
	e.Must(err)
	defer response.Body.Close()
	if page, err := io.ReadAll(response.Body); err != nil || response.StatusCode != status || !strings.Contains(string(page), text) {
		e.T.Fatalf("%s %s: got %s, %v, want %d and %q in\n%s", method, link, response.Status, err, status, text, page)
	}
}

// UnsubscribeLink checks and returns a message's one-click link.
func (e MailEvent) UnsubscribeLink(m smtptest.Message) string {
	e.T.Helper()
	link := strings.Trim(m.Header.Get("List-Unsubscribe"), "<>")
	if !strings.HasPrefix(link, PublicURL) || m.Header.Get("List-Unsubscribe-Post") != "List-Unsubscribe=One-Click" || !strings.Contains(m.Text, link) || !strings.Contains(m.HTML, link) {
		e.T.Fatalf("want a one-click link in the headers and the text, got %v and %s", m.Header, m.Text)
	}
	return link
}

// WantContacts checks the names in both attachments, and returns the private notes by name.
func WantContacts(t *testing.T, m smtptest.Message, want ...string) (notes map[string]string) {
	t.Helper()
	var inCards, inTable []string
	for cards := vcard.NewDecoder(bytes.NewReader(m.Files["contacts.vcf"])); ; {
		card, err := cards.Decode()
		if errors.Is(err, io.EOF) {
			break
		}
		NoError(t, err)
		inCards = append(inCards, card.Value(vcard.FieldFormattedName))
	}
	rows, err := csv.NewReader(bytes.NewReader(m.Files["contacts.csv"])).ReadAll()
	NoError(t, err)
	notes = map[string]string{}
	for _, row := range rows[1:] {
		if name := row[slices.Index(rows[0], "name")]; name != "" {
			inTable, notes[name] = append(inTable, name), row[slices.Index(rows[0], "private_note")]
		}
	}
	if !slices.Equal(inCards, want) || !slices.Equal(inTable, want) {
		t.Errorf("got the cards %q and the rows %q, want %q", inCards, inTable, want)
	}
	return notes
}

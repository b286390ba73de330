// Package letter composes the invitation email for one attendee, as text and as HTML. The email contains the organiser's message and the
// attendee's personal link. The HTML loads nothing from the network, so nobody can track who has read the email.
package letter

import (
	"bytes"
	"cmp"
	_ "embed" // for the templates
	"encoding/base64"
	"fmt"
	htmltemplate "html/template"
	"image"
	"image/png"
	"strings"
	"sync"
	"text/template"
	"unicode"

	"golang.org/x/image/draw"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/slips"
)

// The names by which the HTML refers to its images.
const (
	qrImage   = "qr.png"
	logoImage = "logo.png"
)

var (
	//go:embed letter.html
	htmlSource string
	//go:embed letter.txt
	textSource string

	functions = template.FuncMap{"address": slips.Address, "grouped": slips.Grouped, "direction": i18n.Direction}
	htmlForm  = htmltemplate.Must(htmltemplate.New("html").Funcs(functions).Parse(htmlSource))
	textForm  = template.Must(template.New("text").Funcs(functions).Parse(textSource))
)

// Composer composes the letters of one event. It is not safe for concurrent use.
type Composer struct {
	message *Message
	common  page
	logo    []byte
	qr      slips.QREncoder
}

// page is the data of the templates.
type page struct {
	attendees.Invitation

	Look          brand.Look
	LogoSize      image.Point // in CSS pixels
	Language      string
	Words         words
	Subject       string
	Before, After []paragraph
	Sample        bool
}

// NewComposer returns a Composer. The language is one of i18n.Languages.
func NewComposer(look brand.Look, language string, m *Message) (*Composer, error) {
	if err := i18n.Check(language); err != nil {
		return nil, err
	}
	look.Name = cmp.Or(oneLine(look.Name), "Pinfold")
	c := &Composer{message: m, common: page{Look: look, Language: language, Words: wordsIn(language)}}
	if len(look.Logo) > 0 {
		var err error
		if c.logo, c.common.LogoSize, err = shrinkCached(look.Logo); err != nil {
			return nil, fmt.Errorf("read the event's logo: %w", err)
		}
	}
	return c, nil
}

// lastLogo is the latest result of shrink, which is too slow to repeat for each message that an attendee asks for.
var lastLogo struct {
	sync.Mutex
	original, small []byte
	size            image.Point
}

func shrinkCached(logo []byte) ([]byte, image.Point, error) {
	lastLogo.Lock()
	defer lastLogo.Unlock()
	if !bytes.Equal(logo, lastLogo.original) {
		small, size, err := shrink(logo)
		if err != nil {
			return nil, size, err
		}
		lastLogo.original, lastLogo.small, lastLogo.size = bytes.Clone(logo), small, size
	}
	return lastLogo.small, lastLogo.size, nil
}

// shrink returns the logo at twice the size at which it is shown, and that size. Every letter carries a copy.
func shrink(logo []byte) ([]byte, image.Point, error) {
	const maxWidth, maxHeight = 200, 56
	original, err := png.Decode(bytes.NewReader(logo))
	if err != nil {
		return nil, image.Point{}, err
	}
	from := original.Bounds().Size()
	size := image.Pt(max(1, from.X*maxHeight/from.Y), maxHeight)
	if size.X > maxWidth {
		size = image.Pt(maxWidth, max(1, from.Y*maxWidth/from.X))
	}
	small := image.NewRGBA(image.Rectangle{Max: size.Mul(2)})
	draw.CatmullRom.Scale(small, small.Bounds(), original, original.Bounds(), draw.Src, nil)
	var out bytes.Buffer
	err = png.Encode(&out, small)
	return out.Bytes(), size, err
}

// Compose returns an attendee's letter. If several attendees share the address, the subject gets the name, so that mail programs do not
// fold their letters into one conversation.
func (c *Composer) Compose(to attendees.Invitation, sharedAddress bool) (mailer.Content, error) {
	p := c.pageFor(to)
	if who := cmp.Or(p.Name, p.Ticket); sharedAddress && who != "" && !c.message.subject.has("name") {
		p.Subject += " (" + who + ")"
	}
	return c.render(p)
}

// Sample returns the letter of an invented attendee, whose link to the event at this address does not work.
func (c *Composer) Sample(eventURL string) (mailer.Content, error) {
	p := c.samplePage(eventURL)
	p.Sample, p.Subject = true, p.Words.Test+" "+p.Subject
	return c.render(p)
}

func (c *Composer) samplePage(eventURL string) *page {
	const code = "testtesttesttest"
	w := c.common.Words
	return c.pageFor(attendees.Invitation{
		Details: attendees.Details{Name: w.SampleName, Organisation: w.SampleOrganisation, Ticket: "AB123"},
		Code:    code, Link: eventURL + "/#pin=" + code, Movable: true,
	})
}

func (c *Composer) pageFor(to attendees.Invitation) *page {
	p := c.common
	p.Invitation = to
	p.Name, p.Organisation, p.Ticket = oneLine(to.Name), oneLine(to.Organisation), oneLine(to.Ticket)
	values := map[string]string{
		"name": cmp.Or(p.Name, p.Words.NoName), "event": p.Look.Name, "organisation": p.Organisation, "ticket": p.Ticket, "link": p.Link,
	}
	p.Subject = oneLine(c.message.subject.fill(values).String())
	p.Before, p.After = fill(c.message.before, values), fill(c.message.after, values)
	return &p
}

func (c *Composer) render(p *page) (mailer.Content, error) {
	var text, html strings.Builder
	qr, err := c.qr.PNG(p.Link)
	if err = cmp.Or(err, textForm.Execute(&text, p), htmlForm.Execute(&html, p)); err != nil {
		return mailer.Content{}, fmt.Errorf("compose the email: %w", err)
	}
	content := mailer.Content{Subject: p.Subject, Text: p.withLinks(text.String()), HTML: html.String()}
	if c.logo != nil {
		content.Images = append(content.Images, mailer.Image{Name: logoImage, PNG: c.logo})
	}
	content.Images = append(content.Images, mailer.Image{Name: qrImage, PNG: qr})
	return content, nil
}

// withLinks ends a mail's plain text with the organiser's links.
func (p *page) withLinks(text string) string {
	parts := []string{strings.TrimSpace(text)}
	for _, link := range p.Look.Links {
		parts = append(parts, link.LabelIn(p.Language)+"\n"+link.URL)
	}
	return strings.Join(parts, "\n\n") + "\n"
}

// Standalone returns a letter's HTML with the images inside it, for a browser.
func Standalone(c mailer.Content) string {
	html := c.HTML
	for _, i := range c.Images {
		html = strings.ReplaceAll(html, `src="cid:`+i.Name+`"`, `src="data:image/png;base64,`+base64.StdEncoding.EncodeToString(i.PNG)+`"`)
	}
	return html
}

// oneLine replaces line breaks, control characters and direction overrides with single spaces.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return r == ' ' || unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
	}), " ")
}

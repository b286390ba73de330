package letter

import (
	"cmp"
	_ "embed" // for the templates
	"fmt"
	htmltemplate "html/template"
	"strings"
	"text/template"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/slips"
)

var (
	//go:embed personal.html
	personalHTMLSource string
	//go:embed personal.txt
	personalTextSource string

	personalHTML = htmltemplate.Must(htmltemplate.Must(htmlForm.Clone()).New("personal").Parse(personalHTMLSource))
	personalText = template.Must(template.New("personal").Parse(personalTextSource))
)

// Personal composes the messages that attendees ask for themselves, and announcements. It is safe for concurrent use.
type Personal struct {
	frame page
	logo  []byte
}

// NewPersonal returns a Personal for an event's look.
func NewPersonal(look brand.Look) (*Personal, error) {
	c, err := NewComposer(look, "en", nil)
	if err != nil {
		return nil, err
	}
	return &Personal{frame: c.common, logo: c.logo}, nil
}

// body is the content of a personal message. The template leaves out empty parts.
type body struct {
	Subject, Intro              string
	Paragraphs                  []string
	Quoted                      []paragraph // an organiser's text, in any language
	Button, URL                 string
	Submit                      string // the button of a web page
	Prompt, Digits              string // a code to type, and what to do with it
	Outro                       string
	Unsubscribe, UnsubscribeURL string
}

// say returns a message of the section "mail". See i18n.Format.
type say func(path string, pairs ...any) string

// body returns the parts that a kind of message has in the catalogue.
func (s say) body(kind string, pairs ...any) body {
	part := func(name string) string { return s(kind+"/"+name, pairs...) }
	return body{
		Subject: part("subject"), Intro: part("intro"), Button: part("button"), Prompt: part("prompt"), Outro: part("outro"), Unsubscribe: part("unsubscribe"),
	}
}

func (p *Personal) sayIn(language string) say {
	return func(path string, pairs ...any) string {
		return i18n.Format(language, "mail/"+path, append([]any{"event", p.frame.Look.Name}, pairs...)...)
	}
}

// compose writes a message in the language that is closest to a tag such as "fr-CA".
func (p *Personal) compose(tag string, write func(say) body) (mailer.Content, error) {
	data := struct {
		page
		Body body
	}{page: p.frame}
	data.Language = i18n.Match(tag)
	b := write(p.sayIn(data.Language))
	data.Subject, data.Body = b.Subject, b
	var text, html strings.Builder
	if err := cmp.Or(personalText.Execute(&text, data), personalHTML.Execute(&html, data)); err != nil {
		return mailer.Content{}, fmt.Errorf("compose the email: %w", err)
	}
	content := mailer.Content{Subject: b.Subject, Text: data.withLinks(text.String()), HTML: html.String(), Unsubscribe: b.UnsubscribeURL}
	if p.logo != nil {
		content.Images = []mailer.Image{{Name: logoImage, PNG: p.logo}}
	}
	return content, nil
}

// Confirmation returns the message that confirms an address. No link does that, so a recipient who did not ask for it cannot confirm a
// stranger's account by mistake.
func (p *Personal) Confirmation(language, digits string) (mailer.Content, error) {
	return p.compose(language, func(s say) body {
		b := s.body("confirmation")
		b.Digits = digits
		return b
	})
}

// SignIn returns the message with a sign-in code and its link. If name is not empty, the subject says whose account the code opens.
func (p *Personal) SignIn(language, link, code, name string) (mailer.Content, error) {
	return p.compose(language, func(s say) body {
		b := s.body("signIn")
		b.URL, b.Digits = link, slips.Grouped(code)
		if name = oneLine(name); name != "" {
			b.Subject += " (" + name + ")"
		}
		return b
	})
}

package letter

import (
	"strings"

	"pinfold/internal/social/card"
)

// Parts is a message as a form shows it, with the subject apart from the text.
type Parts struct{ Subject, Text string }

// Tidy removes surrounding spaces, carriage returns, and the subject's line breaks and "Subject:" label.
func (p Parts) Tidy() Parts {
	subject := oneLine(p.Subject)
	if match := subjectLine().FindStringSubmatch(subject); match != nil {
		subject = match[1]
	}
	return Parts{strings.TrimSpace(subject), strings.TrimSpace(strings.ReplaceAll(card.WithoutUnsafe(p.Text), "\r", ""))}
}

// String returns tidy parts in the form that [ParseMessage] accepts.
func (p Parts) String() string { return "Subject: " + p.Subject + "\n\n" + p.Text + "\n" }

// Check returns what is wrong with each of the tidy parts. If nothing is, [ParseMessage] accepts them.
func (p Parts) Check() (subject, text error) {
	_, undated, _ := strings.Cut(FillDates(p.String(), ""), "\n") // an event's dates can be removed later
	if strings.TrimSpace(FillDates(p.Subject, "")) == "" {
		subject = mistake("no_subject", "", "enter a subject")
	} else {
		_, subject = parseSubject("Subject: " + p.Subject)
	}
	if strings.TrimSpace(undated) == "" {
		return subject, mistake("no_text", "", "enter a text")
	}
	for raw := range strings.Lines(p.Text) {
		if _, err := parseLine(strings.TrimSpace(raw)); err != nil {
			return subject, err
		}
	}
	return subject, nil
}

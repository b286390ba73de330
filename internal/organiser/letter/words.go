package letter

import "pinfold/internal/i18n"

// words is the section "invitation" of a language's catalogue.
type words struct {
	SubjectLabel         string
	Invitation, Reminder Parts  // the default messages
	NoName               string // replaces {name} if the list has none
	Ticket, Join         string
	Open, Scan, Type, QR string
	Private, Warning     string
	MovableWarning       string // replaces Warning
	SampleName           string
	SampleOrganisation   string
	Test, TestNote       string
}

func wordsIn(language string) words { return i18n.Decode[words](language, "invitation") }

// DefaultParts returns the message that an organiser starts from. The language is one of i18n.Languages.
func DefaultParts(language string, reminder bool) Parts {
	if reminder {
		return wordsIn(language).Reminder
	}
	return wordsIn(language).Invitation
}

// DefaultMessage is like [DefaultParts], in the form that [ParseMessage] accepts.
func DefaultMessage(language string, reminder bool) string {
	p := DefaultParts(language, reminder)
	return wordsIn(language).SubjectLabel + " " + p.Subject + "\n\n" + p.Text + "\n"
}

package sheets

import "pinfold/internal/i18n"

// words is the text of one kind of document.
type words struct {
	Title, Instructions string // shown only on screen
	Scan, Blank         string
}

func wordsOf(language string, kind Kind, paper string) words {
	return words{
		Title:        i18n.Format(language, "sheets/titles/"+string(kind)),
		Instructions: i18n.Format(language, "sheets/instructions/"+string(kind), "paper", paper),
		Scan:         i18n.Format(language, "sheets/scan"),
		Blank:        i18n.Format(language, "sheets/blank"),
	}
}

package attendees

import (
	"cmp"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Choices are an organiser's decisions on how to read a list. Each value has the syntax of the flag with that name.
type Choices struct {
	Sheet  string   `json:"sheet,omitempty"`
	Column []string `json:"column,omitempty"` // FIELD=HEADER
	Status []string `json:"status,omitempty"` // VALUE=skip or VALUE=invite
	Skip   []string `json:"skip,omitempty"`   // HEADER=VALUE
	// Answer has no flag. Its values come from a notice's Answers.
	Answer []string `json:"-"`
}

// Options parses the choices.
func (c Choices) Options() (Options, error) {
	columns, columnErr := ParseOverrides(c.Column)
	statuses, statusErr := ParseStatuses(c.Status)
	return Options{Columns: columns, Sheet: c.Sheet, Statuses: statuses, Skip: c.Skip, Answers: c.Answer},
		cmp.Or(columnErr, statusErr, checkSkips(c.Skip), checkAnswers(c.Answer))
}

// ChoicesOf converts the gateway's form of the choices.
func ChoicesOf(c *gatewayv1.ListChoices) Choices {
	return Choices{Sheet: c.GetSheet(), Column: c.GetColumn(), Status: c.GetStatus(), Skip: c.GetSkip(), Answer: c.GetAnswer()}
}

// Proto returns the gateway's form of the choices.
func (c Choices) Proto() *gatewayv1.ListChoices {
	return gatewayv1.ListChoices_builder{Sheet: c.Sheet, Column: c.Column, Status: c.Status, Skip: c.Skip, Answer: c.Answer}.Build()
}

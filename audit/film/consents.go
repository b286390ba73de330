package film

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/card"
	"pinfold/internal/storage/eventlog"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

const (
	// MaxConsents is how large a file of consents may be, in bytes: 100,000 people with long names.
	MaxConsents = 64 << 20
	// good is for how long consents are. A film goes by those that hold when it is made, and afterwards nobody can take theirs back.
	good = 24 * time.Hour
)

// Consents say who allows to be shown, and with what. They name the people of a log: whoever has both knows who met whom.
type Consents struct {
	Games  string         `json:"games"`
	Made   fact.UnixMilli `json:"made_ms"` // when they were asked for, since the Unix epoch
	People []Consent      `json:"people"`
}

// Consent is that of a wearer.
type Consent struct {
	Wearer       fact.WearerID `json:"wearer"`
	Name         string        `json:"name,omitempty"`
	Organisation string        `json:"organisation,omitempty"`
}

// ReadConsents reads the text of a file of consents. An error names the field, the value and the rule.
func ReadConsents(text []byte) (c Consents, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&c); err != nil {
		return c, fmt.Errorf("invalid consents file: %w", err)
	}
	if d.More() {
		return c, errors.New("invalid consents file: more than one JSON object")
	}
	if err := eventlog.CheckGames(c.Games); err != nil {
		return c, err
	}
	for i, one := range c.People {
		if err := one.check(); err != nil {
			return c, fmt.Errorf("people[%d]: %w", i, err)
		}
	}
	return c, nil
}

// check holds what may have been written by hand to the rules of cards.
func (c Consent) check() error {
	field := func(text string) *cardv1.Field {
		return cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()
	}
	_, err := card.Clean(cardv1.Card_builder{Name: field(c.Name), Organisation: field(c.Organisation)}.Build())
	return err
}

// Check returns an error unless a film of these Games may go by the consents now.
func (c Consents) Check(games string, now time.Time) error {
	switch age := now.Sub(time.UnixMilli(int64(c.Made))); {
	case c.Games != games:
		return fmt.Errorf("the consents are for the Games %s, but the log is for %s", c.Games, games)
	case age.Abs() > good:
		return fmt.Errorf("the consents are dated %v, but a film needs today's: fetch them with pinfold admin consents", c.Made)
	}
	return nil
}

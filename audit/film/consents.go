package film

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/social/card"
	"pinfold/internal/social/wall"
	"pinfold/internal/storage/eventlog"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

const (
	// MaxConsents is the size limit, in bytes, that callers should apply when they read a consents file. It allows for 100,000 people with
	// long names.
	MaxConsents = 64 << 20
	// good is for how long consents are. A film goes by those that hold when it is made, and afterwards nobody can take theirs back.
	good = 24 * time.Hour
)

// Consents lists the wearers who agreed to appear in a film, with the details to show for each. The list links names to the log's
// pseudonyms, so anyone who has both the list and the log can see who met whom.
type Consents struct {
	Games  string         `json:"games"`   // id of the Games
	Made   fact.UnixMilli `json:"made_ms"` // time at which the consents were fetched
	People []Consent      `json:"people"`  // wearers who agreed to appear
}

// Consent records that one wearer agreed to appear in a film.
type Consent struct {
	Wearer       fact.WearerID `json:"wearer"`                 // wearer's id in the log
	Name         string        `json:"name,omitempty"`         // name to show, if any
	Organisation string        `json:"organisation,omitempty"` // organisation to show, if any
	Design       Design        `json:"design,omitzero"`        // enamel pin to show, if any
	Team         string        `json:"team,omitempty"`         // id of the team to show, if any
}

// Design names the parts of an enamel pin, as in package [pinfold/art/enamel]. A film adds the ribbon of the wearer's medal.
type Design struct {
	Shape      string `json:"shape"`
	Metal      string `json:"metal"`
	Palette    string `json:"palette"`
	Pattern    string `json:"pattern"`
	Motif      string `json:"motif"`
	Background string `json:"background,omitempty"`
}

func (c Consent) card() wall.Card {
	d := c.Design
	return wall.Card{
		Name: c.Name, Organisation: c.Organisation, Team: c.Team,
		Design: enamel.Design{Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif, Background: d.Background},
	}
}

// ReadConsents parses a JSON consents file, as written by `pinfold admin consents`. Names and organisations must be valid card fields. A
// validation error names the field, the value and the rule that was broken.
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

// Check verifies that the consents belong to the given Games and are recent: c.Made must be within 24 hours of now. An older list could
// include wearers who have since withdrawn their consent, and they cannot be removed from a finished film.
func (c Consents) Check(games string, now time.Time) error {
	switch age := now.Sub(time.UnixMilli(int64(c.Made))); {
	case c.Games != games:
		return fmt.Errorf("the consents are for the Games %s, but the log is for %s", c.Games, games)
	case age.Abs() > good:
		return fmt.Errorf("the consents are dated %v, but a film needs today's: fetch them with pinfold admin consents", c.Made)
	}
	return nil
}

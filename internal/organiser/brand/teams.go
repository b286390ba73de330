package brand

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

const (
	maxTeams = 500
	// maxTeamName is the limit of a card's organisation, in characters.
	maxTeamName = 80
)

// Team is an organisation whose pin attendees collect by meeting one of its members.
type Team struct {
	ID      string // derived from the name; a saved team keeps it when it is renamed
	Name    string
	Aliases []string
	Picture []byte // a square JPEG; nil = none
}

func (t Team) equal(other Team) bool {
	return t.ID == other.ID && t.Name == other.Name && slices.Equal(t.Aliases, other.Aliases) && bytes.Equal(t.Picture, other.Picture)
}

// TeamOf returns the id of the team that an organisation names, or "".
func (e *Event) TeamOf(organisation string) string { return e.teams.find(organisation) }

// SameMembers reports whether [Event.TeamOf] gives the same results for both events.
func (e *Event) SameMembers(other *Event) bool {
	return maps.Equal(e.teams.exact, other.teams.exact) && maps.Equal(e.teams.loose, other.teams.loose) &&
		maps.Equal(e.teams.bare, other.teams.bare)
}

// teamIndex finds team ids by name. The first map that has the name decides.
type teamIndex struct {
	exact map[string]string // by the key of a name or alias
	loose map[string]string // by the key without a plain legal form, or of one part of a list; "" = ambiguous
	bare  map[string]string // the same without any legal form
}

func indexTeams(teams []Team) teamIndex {
	index := teamIndex{exact: map[string]string{}, loose: map[string]string{}, bare: map[string]string{}}
	for _, team := range teams {
		names := append([]string{team.Name}, team.Aliases...)
		for _, name := range names {
			index.exact[teamKey(name)] = team.ID
		}
		for _, alias := range team.Aliases { // a comma may separate aliases or belong to one
			names = append(names, strings.Split(alias, ",")...)
		}
		for _, name := range names {
			claim(index.loose, looseKey(name), team.ID)
			claim(index.bare, bareKey(name), team.ID)
		}
	}
	return index
}

// claim assigns a key to a team, or marks it as ambiguous if another team has it.
func claim(ids map[string]string, key, id string) {
	if other, taken := ids[key]; key == "" || taken && other != id {
		id = ""
	}
	ids[key] = id
}

func (x teamIndex) find(name string) string {
	if len(x.exact) == 0 {
		return ""
	}
	if id, ok := x.exact[teamKey(name)]; ok {
		return id
	}
	if id, ok := x.loose[looseKey(name)]; ok {
		return id
	}
	return x.bare[bareKey(name)]
}

// nameWords splits a name into lower-case words without accents. It keeps the marks that distinguish letters in other scripts.
func nameWords(name string) []string {
	plain := strings.Map(func(r rune) rune {
		if r >= 0x300 && r <= 0x36f {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(name))
	return strings.FieldsFunc(norm.NFC.String(strings.ReplaceAll(plain, "&", " and ")), func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark)
	})
}

func teamKey(name string) string { return strings.Join(nameWords(name), "") }

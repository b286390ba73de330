package brand

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/input/table"
)

const (
	maxTeams = 500
	// maxTeamName is the limit of a card's organisation, in characters.
	maxTeamName = 80
)

// Team is an organisation whose pin attendees collect by meeting one of its members.
type Team struct {
	ID      string // derived from the name
	Name    string
	Aliases []string
	Picture []byte // a square JPEG; nil = none
}

func (t Team) equal(other Team) bool {
	return t.Name == other.Name && slices.Equal(t.Aliases, other.Aliases) && bytes.Equal(t.Picture, other.Picture)
}

// TeamOf returns the id of the team that an organisation names, or "".
func (e *Event) TeamOf(organisation string) string { return e.teams.find(organisation) }

// SameMembers reports whether [Event.TeamOf] gives the same results for both events.
func (e *Event) SameMembers(other *Event) bool {
	return maps.Equal(e.teams.exact, other.teams.exact) && maps.Equal(e.teams.loose, other.teams.loose)
}

// teamIndex finds team ids by name.
type teamIndex struct {
	exact map[string]string // by the key of a name or alias
	loose map[string]string // by the key without a legal form, or of one part of a list; "" = ambiguous
}

func indexTeams(teams []Team) teamIndex {
	index := teamIndex{exact: map[string]string{}, loose: map[string]string{}}
	for _, team := range teams {
		names := append([]string{team.Name}, team.Aliases...)
		for _, name := range names {
			index.exact[teamKey(name)] = team.ID
		}
		for _, alias := range team.Aliases { // a comma may separate aliases or belong to one
			names = append(names, strings.Split(alias, ",")...)
		}
		for _, name := range names {
			key := looseKey(name)
			if id, taken := index.loose[key]; key == "" || taken && id != team.ID {
				index.loose[key] = ""
			} else {
				index.loose[key] = team.ID
			}
		}
	}
	return index
}

func (x teamIndex) find(name string) string {
	if len(x.exact) == 0 {
		return ""
	}
	if id, ok := x.exact[teamKey(name)]; ok {
		return id
	}
	return x.loose[looseKey(name)]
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

var legalForms = []string{"inc", "ltd", "limited", "llc", "plc", "gmbh", "corp", "corporation"}

func looseKey(name string) string {
	words := nameWords(strings.ReplaceAll(name, "株式会社", ""))
	for len(words) > 0 && slices.Contains(legalForms, words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	return strings.Join(words, "")
}

var (
	nameHeaders = []string{
		"name", "names", "team", "teams", "teamname", "organisation", "organization", "company", "companyname", "sponsor", "delegation",
		"nom", "equipe", "名前", "チーム", "チーム名",
	}
	aliasHeaders = []string{"alias", "aliases", "aka", "alsoknownas", "othernames", "shortname", "abbreviation", "autresnoms", "別名"}
)

// columns returns the indexes of the header cells that have one of the names. A name may be numbered, as in "Alias 2".
func columns(header table.Row, names []string) []int {
	var found []int
	for i, cell := range header.Cells {
		if slices.Contains(names, strings.TrimRight(teamKey(cell), "0123456789")) {
			found = append(found, i)
		}
	}
	return found
}

// rateTeamHeader rejects a numbered name, because "Team 1" is a team.
func rateTeamHeader(row table.Row) int {
	if !slices.ContainsFunc(row.Cells, func(cell string) bool { return slices.Contains(nameHeaders, teamKey(cell)) }) {
		return 0
	}
	return 1 + len(columns(row, aliasHeaders))
}

// parseTeams reads a table with one team per row. Without a header, the first cell is the name and the others are aliases.
func parseTeams(data []byte) ([]Team, error) {
	t, err := table.Parse(data, table.Options{Header: rateTeamHeader, Comments: true})
	if err != nil {
		return nil, err
	}
	var teams []Team
	lines := map[string]int{} // by key
	for row, err := range t.Rows() {
		if err != nil {
			return nil, err
		}
		team, err := parseTeam(t.Header, row)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", row.Line, err)
		}
		for _, name := range append([]string{team.Name}, team.Aliases...) {
			if first := cmp.Or(lines[teamKey(name)], row.Line); first != row.Line {
				return nil, fmt.Errorf("line %d: %q also names the team on line %d: remove or change one of them", row.Line, name, first)
			}
			lines[teamKey(name)] = row.Line
		}
		if teams = append(teams, team); len(teams) > maxTeams {
			return nil, fmt.Errorf("more than %d teams: remove some", maxTeams)
		}
	}
	return teams, nil
}

func parseTeam(header, row table.Row) (Team, error) {
	name, others := row.Cell(0), row.Cells[min(1, len(row.Cells)):]
	if header.Line != 0 {
		name, others = row.Cell(columns(header, nameHeaders)[0]), nil
		for _, i := range columns(header, aliasHeaders) {
			others = append(others, row.Cell(i))
		}
		others = append(others, row.Cells[min(len(header.Cells), len(row.Cells)):]...) // aliases that were typed with commas
	}
	team := Team{ID: teamKey(name), Name: norm.NFC.String(strings.Join(strings.Fields(name), " "))}
	switch {
	case team.ID == "":
		return Team{}, errors.New("the team's name has no letters or digits: enter a name, or delete the line")
	case utf8.RuneCountInString(team.Name) > maxTeamName:
		return Team{}, fmt.Errorf("the name %.20q... has more than %d characters: shorten it, and add the full name as an alias", team.Name, maxTeamName)
	}
	for _, cell := range others {
		for alias := range strings.FieldsFuncSeq(cell, func(r rune) bool { return strings.ContainsRune(";|\n、", r) }) {
			if looseKey(alias) != "" { // "Northwind, Inc." without quotes has no alias
				team.Aliases = append(team.Aliases, strings.TrimSpace(alias))
			}
		}
	}
	return team, nil
}

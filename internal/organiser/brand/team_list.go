package brand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/social/card"
)

// maxTeamRows includes the rows that are skipped.
const maxTeamRows = 4 * maxTeams

const nameField, aliasField = "name", "aliases"

// teamList is a table with one team per row. Without a header, the first cell is the name and the others are aliases.
type teamList struct {
	sheet       string
	otherSheets []string
	header      table.Row
	rows        []table.Row
	fields      []string // by column; "" = unused
	name        int      // the index of the names' column

	teams       []Team
	skipped     []attendees.Skipped
	chosenLines []int        // the lines that the choices skip
	idleSkips   []skipChoice // the choices that skip no line
}

// readTeams reads a team list. After an error, the result has no teams, but it has the columns if the file is a table.
func readTeams(ctx context.Context, data []byte, c teamChoices) (*teamList, error) {
	l := &teamList{}
	t, err := openTeamTable(ctx, data, c)
	if err != nil {
		return l, err
	}
	l.sheet, l.header = t.Sheet, t.Header
	for _, other := range t.Others {
		l.otherSheets = append(l.otherSheets, other.Sheet)
	}
	for _, row := range t.Above {
		l.skip(row, attendees.Skipped{Code: "above_header", Reason: "above the header"})
	}
	width := len(t.Header.Cells)
	for row, err := range t.Rows() {
		if err != nil {
			return l, err
		}
		if len(l.rows) == maxTeamRows {
			return l, fmt.Errorf("more than %d rows: list at most %d teams", maxTeamRows, maxTeams)
		}
		l.rows, width = append(l.rows, row), max(width, len(row.Cells))
	}
	if l.fields = make([]string, width); width == 0 {
		return l, nil
	}
	if err := l.assignFields(c); err != nil {
		return l, err
	}
	rows, err := l.withoutSkipped(c.skip)
	if err == nil {
		l.teams, err = l.parseRows(rows)
	}
	return l, err
}

func (l *teamList) skip(row table.Row, why attendees.Skipped) {
	why.Line = row.Line
	l.skipped = append(l.skipped, why)
}

// withoutSkipped returns the rows that none of the choices skips.
func (l *teamList) withoutSkipped(choices []skipChoice) ([]table.Row, error) {
	reasons := map[int]attendees.Skipped{} // by line
	keys := map[int][]string{}             // of each row, by column
	for _, choice := range choices {
		i, err := l.column(choice.column)
		if err != nil {
			return nil, err
		}
		for _, row := range l.rows[len(keys[i]):] {
			keys[i] = append(keys[i], cellKey(row.Cell(i)))
		}
		key, idle := cellKey(choice.value), true
		for n, row := range l.rows {
			if keys[i][n] == key {
				value := shorten(row.Cell(i))
				reasons[row.Line], idle = attendees.Skipped{
					Code: "chosen", Reason: fmt.Sprintf("%s is %q", l.label(i), value), Column: i + 1, Header: shorten(l.header.Cell(i)), Value: value,
				}, false
			}
		}
		if idle {
			l.idleSkips = append(l.idleSkips, choice)
		}
	}
	var rows []table.Row
	for _, row := range l.rows {
		if reason, skipped := reasons[row.Line]; skipped {
			l.skip(row, reason)
			l.chosenLines = append(l.chosenLines, row.Line)
		} else {
			rows = append(rows, row)
		}
	}
	return rows, nil
}

func (l *teamList) parseRows(rows []table.Row) (teams []Team, err error) {
	lines := map[string]int{} // by key
	for _, row := range rows {
		team := l.teamIn(row)
		// A list of booths has rows for vacant booths, and several rows for an exhibitor with several booths.
		if first := lines[team.ID]; len(team.Aliases) == 0 && slices.Contains(l.fields, "") {
			if team.ID == "" {
				l.skip(row, attendees.Skipped{Code: "no_name", Reason: "no name"})
				continue
			}
			if first != 0 {
				l.skip(row, attendees.Skipped{Code: "repeat", Earlier: first, Reason: fmt.Sprintf("repeats the team on line %d", first)})
				continue
			}
		}
		if err := checkTeam(team, row.Line, lines); err != nil {
			return nil, notice.Notice{Code: "invalid_team", Line: row.Line, Text: fmt.Sprintf("line %d: %v", row.Line, err)}
		}
		if teams = append(teams, team); len(teams) > maxTeams {
			return nil, fmt.Errorf("more than %d teams: remove some", maxTeams)
		}
	}
	if len(teams) == 0 && len(rows) > 0 {
		return nil, fmt.Errorf("%s has no names: enter them, or delete the column if another one has them", l.label(l.name))
	}
	return teams, nil
}

func (l *teamList) teamIn(row table.Row) Team {
	name := row.Cell(l.name)
	team := Team{ID: teamKey(name), Name: card.TidyName(name)}
	for i := range row.Cells {
		if l.fields[i] == aliasField {
			team.Aliases = append(team.Aliases, splitAliases(row.Cell(i))...)
		}
	}
	return team
}

func splitAliases(text string) (aliases []string) {
	for alias := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(";|\n、", r) }) {
		if looseKey(alias) != "" { // "Northwind, Inc." without quotes has no alias
			aliases = append(aliases, card.TidyName(alias))
		}
	}
	return aliases
}

// checkTeam validates the team on a line, and adds the keys of its names to lines.
func checkTeam(team Team, line int, lines map[string]int) error {
	switch {
	case team.ID == "":
		return errors.New("the team's name has no letters or digits: enter a name, or delete the line")
	case utf8.RuneCountInString(team.Name) > maxTeamName:
		return fmt.Errorf("the name %.20q... has more than %d characters: shorten it, and add the full name as an alias", team.Name, maxTeamName)
	}
	for _, name := range append([]string{team.Name}, team.Aliases...) {
		key := teamKey(name)
		if first := cmp.Or(lines[key], line); first != line {
			return fmt.Errorf("%.80q also names the team on line %d: remove or change one of them", name, first)
		}
		lines[key] = line
	}
	return nil
}

// label names a column in a message.
func (l *teamList) label(i int) string {
	if header := l.header.Cell(i); header != "" {
		return fmt.Sprintf("column %d (%q)", i+1, shorten(header))
	}
	return fmt.Sprintf("column %d", i+1)
}

// maxShown is the most bytes of a cell that a message or a preview shows.
const maxShown = 60

// shorten returns the start of a cell, on one line.
func shorten(cell string) string {
	if cell = strings.Join(strings.Fields(cell), " "); len(cell) > maxShown {
		cell = cell[:maxShown] + "..."
	}
	return strings.ToValidUTF8(cell, "")
}

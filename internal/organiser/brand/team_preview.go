package brand

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// These limits bound the size of a preview.
const (
	maxListed     = 200 // skipped rows, and near misses
	maxAliasBytes = 1024
	maxSamples    = 3
	maxValues     = 10
)

const choicesNotStored = "choices_not_stored"

// PreviewTeams previews the event's current team list. If the file is invalid, it previews the last valid version and adds a notice.
func (s *Source) PreviewTeams(ctx context.Context, choices attendees.Choices, invited map[string]int) *gatewayv1.PreviewTeamsResponse {
	_ = s.Refresh() // The list's own error is reported below.
	s.mu.Lock()
	current, saved := s.assets[teamsRole], s.saved[teamsRole]
	s.mu.Unlock()
	if saved.Overrides {
		return previewSaved(decodeTeams(saved.Content), invited)
	}
	p := PreviewTeams(ctx, current.content, choices, invited)
	if current.err != nil {
		problem := strings.ReplaceAll(current.err.Error(), current.from.path, filepath.Base(current.from.path))
		n := notice.Notice{Code: "invalid_file", Text: problem + ". Until then, the event has the teams in this preview."}
		p.SetNotices(slices.Insert(p.GetNotices(), 0, n.Proto()))
	}
	return p
}

// PreviewTeams reports how a team list is read, and compares it with the number of invitations of each organisation. If the context
// ends, the preview is incomplete.
func PreviewTeams(ctx context.Context, data []byte, choices attendees.Choices, invited map[string]int) *gatewayv1.PreviewTeamsResponse {
	p, _ := previewTeams(ctx, data, choices, invited)
	return p
}

func previewTeams(ctx context.Context, data []byte, choices attendees.Choices, invited map[string]int) (*gatewayv1.PreviewTeamsResponse, *teamList) {
	c, err := parseTeamChoices(choices)
	if err != nil {
		return gatewayv1.PreviewTeamsResponse_builder{Problem: notice.Of(err, "invalid_choice").Proto()}.Build(), &teamList{}
	}
	l, err := readTeams(ctx, data, c)
	p := l.preview()
	notices := l.readingNotices(c)
	if err != nil {
		p.Problem = notice.Of(err, "invalid_file").Proto()
	} else {
		aboutMembers := compareMembers(&p, l.teams, invited)
		if len(notices) == 0 && l.header.Line == 0 && len(p.Teams) > 0 && p.Teams[0].GetMembers() == 0 {
			notices = append(notices, notice.Notice{Code: "no_header", Text: fmt.Sprintf(
				`The list has no header, so %q is a team. If it is a header, change it to "team".`, l.teams[0].Name)})
		}
		notices = slices.Concat(notices, l.choiceNotices(ctx, data, c), aboutMembers)
	}
	p.Notices = notice.Protos(notices)
	return p.Build(), l
}

// compareMembers adds the teams and the near misses to a preview, and returns the notices about them.
func compareMembers(p *gatewayv1.PreviewTeamsResponse_builder, teams []Team, invited map[string]int) []notice.Notice {
	p.Teams, p.NearMisses = countMembers(teams, invited)
	for _, team := range p.Teams {
		if team.GetMembers() == 0 {
			p.TeamsWithoutMembers = append(p.TeamsWithoutMembers, team.GetName())
		}
	}
	notices := memberNotices(p, len(invited) > 0)
	p.NearMissCount, p.NearMisses = uint32(len(p.NearMisses)), p.NearMisses[:min(len(p.NearMisses), maxListed)]
	return notices
}

// preview describes the columns and the skipped rows.
func (l *teamList) preview() gatewayv1.PreviewTeamsResponse_builder {
	p := gatewayv1.PreviewTeamsResponse_builder{Sheet: shorten(l.sheet), SkippedCount: uint32(len(l.skipped))}
	for i, field := range l.fields {
		if field != "" {
			used := gatewayv1.UsedColumn_builder{Number: uint32(i + 1), Header: shorten(l.header.Cell(i)), Field: field}
			p.Columns = append(p.Columns, used.Build())
		} else if c := l.unusedColumn(i); c.Header != "" || len(c.Samples) > 0 {
			p.UnusedColumns = append(p.UnusedColumns, c.Proto())
		}
	}
	slices.SortFunc(l.skipped, func(a, b attendees.Skipped) int { return a.Line - b.Line })
	for _, row := range l.skipped[:min(len(l.skipped), maxListed)] {
		p.Skipped = append(p.Skipped, row.Proto())
	}
	return p
}

// An organiser may preview a ticketing export by mistake. These expressions match the columns and the values that may admit a person.
var (
	secretHeader = regexp.MustCompile(`secret|geheim|password|barcode|qrcode|ticket|order`)
	secretValue  = regexp.MustCompile(`^[\w-]{8,}$|://[^/]+/.`)
)

func mayBeSecret(value string) bool {
	return secretValue.MatchString(value) && strings.ContainsAny(value, "0123456789/")
}

func (l *teamList) unusedColumn(i int) attendees.UnusedColumn {
	c := attendees.UnusedColumn{Number: i + 1, Header: shorten(l.header.Cell(i))}
	if secretHeader.MatchString(teamKey(c.Header)) {
		return c
	}
	counts, complete := map[string]int{}, true
	for _, row := range l.rows {
		value := row.Cell(i)
		if len(counts) > maxValues && len(c.Samples) == maxSamples {
			break
		}
		if counts[value]++; counts[value] > 1 {
			continue
		}
		secret := mayBeSecret(value)
		complete = complete && !secret && len(value) <= maxShown
		if value != "" && !secret && len(c.Samples) < maxSamples {
			c.Samples = append(c.Samples, shorten(value))
		}
	}
	if complete && len(counts) <= maxValues {
		for _, value := range slices.Sorted(maps.Keys(counts)) {
			c.Values = append(c.Values, attendees.ColumnValue{Value: shorten(value), Rows: counts[value]})
		}
	}
	return c
}

// readingNotices returns the questions about how the list was read. Choosing the names' column answers those about columns.
func (l *teamList) readingNotices(c teamChoices) (notices []notice.Notice) {
	for _, n := range l.doubts() {
		if c.name == "" || n.Code == "possible_header" {
			n.Text = strings.ToUpper(n.Text[:1]) + n.Text[1:]
			notices = append(notices, n)
		}
	}
	if len(l.otherSheets) > 0 {
		notices = append(notices, notice.Notice{
			Code: "other_sheets", Count: len(l.otherSheets),
			Text:  fmt.Sprintf("Only the sheet %q is read. The workbook also has %q.", shorten(l.sheet), shorten(strings.Join(l.otherSheets, ", "))),
			Fixes: []notice.Fix{{Purpose: "To preview another sheet", Setting: "sheet", Values: []string{"NAME"}}},
		})
	}
	return notices
}

// choiceNotices reports the choices that have no effect, and those that the file must be edited for.
func (l *teamList) choiceNotices(ctx context.Context, data []byte, c teamChoices) (notices []notice.Notice) {
	for _, skip := range l.idleSkips {
		notices = append(notices, notice.Notice{Code: "skip_matches_nothing", Text: fmt.Sprintf(
			"No row has %q in the column %q. Check the spelling.", shorten(skip.value), shorten(skip.column))})
	}
	edits := l.edits(c)
	if len(edits) == 0 {
		return notices
	}
	if plain, err := readTeams(ctx, data, teamChoices{}); err != nil || len(plain.doubts()) > 0 || !slices.EqualFunc(plain.teams, l.teams, Team.equal) {
		notices = append(notices, notice.Notice{
			Code: choicesNotStored,
			Text: "The server reads the file without these choices. To get the teams of this preview, edit the file: " + strings.Join(edits, "; ") + ".",
		})
	}
	return notices
}

// countMembers assigns each organisation to a team or to the near misses, which it sorts by their number of invitations.
func countMembers(teams []Team, invited map[string]int) (previews []*gatewayv1.TeamPreview, misses []*gatewayv1.NearMiss) {
	index, similar := indexTeams(teams), newResemblance(teams)
	members := map[string]int{}
	missed := map[string]*gatewayv1.NearMiss{} // by key, because one alias covers all spellings with that key
	for _, organisation := range slices.Sorted(maps.Keys(invited)) {
		count := invited[organisation]
		if id := index.find(organisation); id != "" {
			members[id] += count
		} else if m := missed[teamKey(organisation)]; m != nil {
			m.SetInvitations(m.GetInvitations() + uint32(count))
		} else if names := similar.teams(organisation); len(names) > 0 {
			m = gatewayv1.NearMiss_builder{Organisation: organisation, Invitations: uint32(count), Teams: names}.Build()
			missed[teamKey(organisation)], misses = m, append(misses, m)
		}
	}
	slices.SortStableFunc(misses, func(a, b *gatewayv1.NearMiss) int { return cmp.Compare(b.GetInvitations(), a.GetInvitations()) })
	for _, team := range teams {
		p := gatewayv1.TeamPreview_builder{Id: team.ID, Name: team.Name, AliasCount: uint32(len(team.Aliases)), Members: uint32(members[team.ID])}
		size := 0
		for _, alias := range team.Aliases {
			if size += len(alias) + 2; size > maxAliasBytes {
				break
			}
			p.Aliases = append(p.Aliases, alias)
		}
		previews = append(previews, p.Build())
	}
	return previews, misses
}

func memberNotices(p *gatewayv1.PreviewTeamsResponse_builder, anyInvited bool) (notices []notice.Notice) {
	if len(p.Teams) == 0 {
		return []notice.Notice{{Code: "no_teams", Text: "There are no teams, so attendees have no album. Add teams on the board, or list them in teams.csv in the branding directory."}}
	}
	if n := len(p.TeamsWithoutMembers); n > 0 {
		remedy := "Invite a member, add the organisation's spelling in the guest list as an alias, or remove the team."
		if !anyInvited {
			remedy = "No invitation names an organisation yet, so import a guest list that has them."
		}
		notices = append(notices, notice.Notice{
			Code: "teams_without_members", Count: n,
			Text: "Nobody can collect the pin of a team without members. " + remedy,
		})
	}
	guests := 0
	for _, m := range p.NearMisses {
		guests += int(m.GetInvitations())
	}
	if guests > 0 {
		notices = append(notices, notice.Notice{Code: "near_misses", Count: guests, Text: fmt.Sprintf(
			"Guests whose organisation only resembles a team are not members. To make them members, add the organisation as an alias, such as %q for %q.",
			p.NearMisses[0].GetOrganisation(), p.NearMisses[0].GetTeams()[0])})
	}
	return notices
}

package brand

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"unicode/utf8"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/social/card"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// savedTeam is a team as it is uploaded and stored.
type savedTeam struct {
	ID      string   `json:"id"`
	Name    string   `json:"name"`
	Aliases []string `json:"aliases,omitempty"`
}

// TeamError is a mistake in one team of an upload.
type TeamError struct {
	error
	Index   int
	Problem string // "no_name", "long_name" or "taken"
	Other   string // the team that has taken the name
}

// parseSavedTeams validates an uploaded list, and gives each new team an id.
func parseSavedTeams(data []byte) ([]Team, error) {
	var uploaded []savedTeam
	if err := json.Unmarshal(data, &uploaded); err != nil {
		return nil, fmt.Errorf("the teams are not a JSON array of objects with id, name and aliases: %w", err)
	}
	if len(uploaded) > maxTeams {
		return nil, fmt.Errorf("more than %d teams: remove some", maxTeams)
	}
	var teams []Team
	owners, ids := map[string]int{}, map[string]bool{} // owners has the index of the team with each key
	for i, u := range uploaded {
		team := Team{ID: u.ID, Name: card.TidyName(u.Name)}
		for _, text := range u.Aliases {
			team.Aliases = append(team.Aliases, splitAliases(text)...)
		}
		teams = append(teams, team)
		if err := checkSavedTeam(teams, owners); err != nil {
			return nil, err
		}
		if !isID(team.ID) || ids[team.ID] {
			teams[i].ID = ""
		}
		ids[team.ID] = true
	}
	for i := range teams {
		if teams[i].ID == "" {
			teams[i].ID = unusedID(teams[i].Name, ids)
		}
	}
	if textSize(teams) > maxTeamsSize {
		return nil, fmt.Errorf("the teams have more than %d MiB of text: remove some aliases", maxTeamsSize>>20)
	}
	return teams, nil
}

// checkSavedTeam validates the last team, and adds the keys of its names to owners.
func checkSavedTeam(teams []Team, owners map[string]int) error {
	last := len(teams) - 1
	team := teams[last]
	switch key := teamKey(team.Name); {
	case key == "":
		return TeamError{errors.New("the name has no letters or digits: enter a name, or remove the team"), last, "no_name", ""}
	case utf8.RuneCountInString(team.Name) > maxTeamName || len(key) > maxID-len("-500"):
		return TeamError{fmt.Errorf("the name has more than %d characters: shorten it, and add the full name as an alias", maxTeamName), last, "long_name", ""}
	}
	for _, name := range append([]string{team.Name}, team.Aliases...) {
		key := teamKey(name)
		if owner, taken := owners[key]; taken && owner != last {
			other := teams[owner].Name
			return TeamError{fmt.Errorf("%.80q also names the team %q: remove or change one of them", name, other), last, "taken", other}
		}
		owners[key] = last
	}
	return nil
}

// unusedID derives an id from a name, and adds it to ids. A renamed team may still have the plain one.
func unusedID(name string, ids map[string]bool) string {
	id := teamKey(name)
	for n := 2; ids[id]; n++ {
		id = teamKey(name) + "-" + strconv.Itoa(n)
	}
	ids[id] = true
	return id
}

func encodeTeams(teams []Team) []byte {
	saved := make([]savedTeam, len(teams))
	for i, team := range teams {
		saved[i] = savedTeam{team.ID, team.Name, team.Aliases}
	}
	data, _ := json.Marshal(saved) // strings cannot fail
	return data
}

func decodeTeams(content []byte) (teams []Team) {
	var saved []savedTeam
	_ = json.Unmarshal(content, &saved) // it is empty or from encodeTeams
	for _, team := range saved {
		teams = append(teams, Team{ID: team.ID, Name: team.Name, Aliases: team.Aliases})
	}
	return teams
}

// textSize estimates the bytes of the aliases in a response.
func textSize(teams []Team) (size int) {
	for _, team := range teams {
		for _, alias := range team.Aliases {
			size += len(alias) + len(`"",`)
		}
	}
	return size
}

func teamProtos(teams []Team, withAliases bool) (protos []*gatewayv1.BrandingTeam) {
	for _, team := range teams {
		b := gatewayv1.BrandingTeam_builder{Id: team.ID, Name: team.Name}
		if withAliases {
			b.Aliases = team.Aliases
		}
		protos = append(protos, b.Build())
	}
	return protos
}

// ReadTeamTable reads an uploaded table for an import on the board. It returns an InvalidError, or the error of the reader or the context.
// A mistake in the table or the choices becomes the preview's problem.
func ReadTeamTable(ctx context.Context, upload io.Reader, choices attendees.Choices, invited map[string]int) (*gatewayv1.SaveBrandingResponse, error) {
	data, err := readUpload(upload, maxTeamsSize)
	if err != nil {
		return nil, err
	}
	p, l := previewTeams(ctx, data, choices, invited)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if textSize(l.teams) > maxTeamsSize {
		return nil, InvalidError{fmt.Errorf("the teams have more than %d MiB of text: remove some aliases", maxTeamsSize>>20)}
	}
	for _, team := range p.GetTeams() {
		team.SetAliases(nil)
	}
	// The board saves the teams as they were read, so the file needs no edits.
	p.SetNotices(slices.DeleteFunc(p.GetNotices(), func(n *gatewayv1.Notice) bool { return n.GetCode() == choicesNotStored }))
	r := gatewayv1.SaveBrandingResponse_builder{Preview: p, Teams: teamProtos(l.teams, true)}
	for _, sheet := range l.otherSheets {
		r.OtherSheets = append(r.OtherSheets, shorten(sheet))
	}
	return r.Build(), nil
}

// previewSaved compares the saved teams with the number of invitations of each organisation.
func previewSaved(teams []Team, invited map[string]int) *gatewayv1.PreviewTeamsResponse {
	var p gatewayv1.PreviewTeamsResponse_builder
	notices := append(compareMembers(&p, teams, invited), notice.Notice{
		Code: "saved_on_board", Text: "These teams were saved on the board, so no team list in the branding directory is read.",
	})
	p.Notices = notice.Protos(notices)
	return p.Build()
}

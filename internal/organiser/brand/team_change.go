package brand

// WithTeams returns an Event that has only the teams of a converted list.
func WithTeams(c Converted) *Event { return withTeams(decodeTeams(c.Content)) }

// WithFileTeams returns an Event that has only the teams that apply after a reset. A missing or invalid file has none.
func (s *Source) WithFileTeams() *Event {
	var file asset
	if listing, err := List(s.dir); err == nil {
		files, _ := listing.assign(s.Event().Collectibles)
		if e, ok := files[teamsRole]; ok {
			file = file.updated(teamsRole, e)
		}
	}
	return withTeams(file.teams().teams)
}

func withTeams(teams []Team) *Event { return &Event{Teams: teams, teams: indexTeams(teams)} }

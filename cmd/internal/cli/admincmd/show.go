package admincmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/input/table"
	"pinfold/internal/input/typed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

type adminOutcomesCommand struct {
	operatorFlags
}

// Run prints how many halves were reported, and what became of each: the lines below the first add up to it.
func (c *adminOutcomesCommand) Run(s *cmdutil.Env) error {
	var o *tapv1.GetOutcomesResponse
	if err := c.call(s, func(ctx context.Context, operator *client.Operator) (err error) {
		o, err = gatewayv1.NewGatewayServiceClient(operator).GetOutcomes(ctx, &tapv1.GetOutcomesRequest{})
		return err
	}); err != nil {
		return err
	}
	type sum struct {
		name string
		n    uint64
	}
	sums := []sum{
		{"halves", o.GetHalves()},
		{"matched", o.GetMatched()},
		{"already_friends", o.GetAlreadyFriends()},
		{"duplicate", o.GetDuplicate()},
		{"expired", o.GetExpired()},
		{"pending", o.GetPending()},
	}
	for _, r := range o.GetRefused() {
		sums = append(sums, sum{"refused_" + strings.ToLower(strings.TrimPrefix(r.GetRefusal().String(), "REFUSAL_")), r.GetHalves()})
	}
	if s.Output == "json" {
		object := map[string]uint64{"seq": o.GetSeq()}
		for _, one := range sums {
			object[one.name] = one.n
		}
		return s.PrintJSON(object)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	for _, one := range sums {
		fmt.Fprintf(w, "%s\t%d\n", strings.ReplaceAll(one.name, "_", " "), one.n)
	}
	return w.Flush()
}

type adminLeaderboardCommand struct {
	Steps day  `help:"Rank wearers by the steps taken on this day, such as 2021-07-23. The default is to rank by number of friends." env:"-" placeholder:"DAY"`
	CSV   bool `name:"csv" help:"Print CSV instead of a table." env:"-"`
	operatorFlags
}

// day is one of the calendar; "" = none.
type day string

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *day) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		return nil
	}
	t, err := typed.Date(string(text))
	*d = day(t.Format(time.DateOnly))
	return err
}

// leader is a line of a leaderboard, as operators see it. Only the role support gets the details.
type leader struct {
	Rank    uint32 `json:"rank"`
	Wearer  string `json:"wearer"`
	Friends uint32 `json:"friends,omitempty"`
	Steps   uint32 `json:"steps,omitempty"` // of the day
	leaderDetails
}

type leaderDetails struct {
	Name           string `json:"name,omitempty"`
	Organisation   string `json:"organisation,omitempty"`
	InvitationName string `json:"invitation_name,omitempty"`
	Unlisted       bool   `json:"unlisted,omitempty"`
	Restricted     bool   `json:"restricted,omitempty"`
	Unreadable     bool   `json:"unreadable,omitempty"`
}

// place is a line of either leaderboard in the API.
type place interface {
	GetName() string
	GetOrganisation() string
	GetInvitationName() string
	GetUnlisted() bool
	GetRestricted() bool
	GetUnreadable() bool
}

func detailsOf(p place) leaderDetails {
	return leaderDetails{p.GetName(), p.GetOrganisation(), p.GetInvitationName(), p.GetUnlisted(), p.GetRestricted(), p.GetUnreadable()}
}

func (d leaderDetails) note() string {
	switch {
	case d.Restricted:
		return "do not announce: hidden or suspended"
	case d.Unlisted:
		return "do not announce: asked not to be listed"
	case d.Unreadable:
		return "ask before announcing: privacy settings unavailable"
	}
	return ""
}

// boardPage is the most places that a gateway gives at once.
const boardPage = 500

func (c *adminLeaderboardCommand) Run(s *cmdutil.Env) error {
	list := []leader{}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		g, page := gatewayv1.NewGatewayServiceClient(o), byFriends
		if c.Steps != "" {
			page = bySteps
		}
		for token, more := "", true; more; more = token != "" {
			places, next, err := page(ctx, g, string(c.Steps), token)
			if err != nil {
				return err
			}
			list, token = append(list, places...), next
		}
		return nil
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string][]leader{"places": list})
	}
	return c.print(s, list)
}

func byFriends(ctx context.Context, g gatewayv1.GatewayServiceClient, _, token string) (list []leader, next string, err error) {
	r, err := g.ListLeaderboard(ctx, rewardsv1.ListLeaderboardRequest_builder{PageSize: boardPage, PageToken: token, WithNames: true}.Build())
	for _, p := range r.GetPlaces() {
		list = append(list, leader{Rank: p.GetRank(), Wearer: p.GetWearer(), Friends: p.GetFriends(), leaderDetails: detailsOf(p)})
	}
	return list, r.GetNextPageToken(), err
}

func bySteps(ctx context.Context, g gatewayv1.GatewayServiceClient, day, token string) (list []leader, next string, err error) {
	r, err := g.ListStepsLeaderboard(ctx, stepsv1.ListLeaderboardRequest_builder{Day: day, PageSize: boardPage, PageToken: token, WithNames: true}.Build())
	for _, p := range r.GetPlaces() {
		list = append(list, leader{Rank: p.GetRank(), Wearer: p.GetWearer(), Steps: p.GetSteps(), leaderDetails: detailsOf(p)})
	}
	return list, r.GetNextPageToken(), err
}

func (c *adminLeaderboardCommand) print(s *cmdutil.Env, list []leader) error {
	counted := "friends"
	if c.Steps != "" {
		counted = "steps"
	}
	rows := [][]string{{"rank", counted, "wearer"}}
	named := slices.ContainsFunc(list, func(l leader) bool { return l.leaderDetails != leaderDetails{} })
	if named {
		rows[0] = append(rows[0], "name", "organisation", "invited as", "note")
	}
	for _, l := range list {
		row := []string{fmt.Sprint(l.Rank), fmt.Sprint(l.Friends + l.Steps), l.Wearer}
		if named {
			row = append(row, oneLine(l.Name), oneLine(l.Organisation), oneLine(l.InvitationName), l.note())
		}
		rows = append(rows, row)
	}
	if !c.CSV {
		w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
		for _, row := range rows {
			fmt.Fprintln(w, strings.Join(row, "\t"))
		}
		return w.Flush()
	}
	w := table.NewWriter(s.Stdout)
	for _, row := range rows {
		if err := w.Write(row...); err != nil {
			return err
		}
	}
	return w.Flush()
}

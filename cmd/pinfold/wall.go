package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"pinfold/audit/film"
	"pinfold/client"
	"pinfold/internal/fact"
	"pinfold/internal/file"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type adminConsentsCommand struct {
	newFile
	operatorFlags
}

// Run writes who allows to be shown on the wall now, for a film.
func (c *adminConsentsCommand) Run(s *session) error {
	if err := c.checkFree(); err != nil {
		return err
	}
	all := film.Consents{People: []film.Consent{}}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		games, err := gatewayv1.NewGatewayServiceClient(o).GetGames(ctx, &gatewayv1.GetGamesRequest{})
		all.Games, all.Made = games.GetGames(), fact.UnixMilli(games.GetTimeMs())
		for token, more := "", err == nil; more; more = token != "" && err == nil {
			var r *gatewayv1.ListConsentsResponse
			r, err = gatewayv1.NewWallServiceClient(o).ListConsents(ctx, gatewayv1.ListConsentsRequest_builder{PageSize: boardPage, PageToken: token}.Build())
			for _, one := range r.GetConsents() {
				wearer, bad := fact.ParseWearerID(one.GetWearer())
				if bad != nil {
					return bad
				}
				all.People = append(all.People, film.Consent{Wearer: wearer, Name: one.GetName(), Organisation: one.GetOrganisation()})
			}
			token = r.GetNextPageToken()
		}
		return err
	}); err != nil {
		return err
	}
	if err := c.make(func(w io.Writer) error { return json.NewEncoder(w).Encode(all) }); err != nil {
		return err
	}
	if s.output == "json" {
		return s.answer(map[string]any{"file": c.Out, "people": len(all.People)})
	}
	_, err := fmt.Fprintf(s.stdout, "%d people have consented. Combined with the log, this file reveals who met whom: delete it once the film is made.\n", len(all.People))
	return err
}

type wallCommand struct {
	Film wallFilmCommand `cmd:"" group:"Commands:" help:"Create a film of who met whom, as a standalone HTML page, from an archive or the live log."`
}

type wallFilmCommand struct {
	sourceFlags
	newFile
	Consents string  `help:"File from 'pinfold admin consents', at most a day old, listing who may be named. If omitted, everyone is anonymous." type:"existingfile" placeholder:"FILE"`
	From     stored  `help:"Start with the events stored at this time, such as 2021-07-23T20:00:00+09:00. The default is the start of the log." env:"-" placeholder:"TIME"`
	To       stored  `help:"End with the events stored at this time. The default is the end of the log." env:"-" placeholder:"TIME"`
	Pace     float64 `help:"Playback speed as a multiple of real time. 0 fits the film into at most one minute. Idle periods are shortened to one second of playback." default:"0" env:"-"`
}

// stored is an instant at which the log has stored something; 0 = none.
type stored fact.UnixMilli

// UnmarshalText reads an instant as RFC 3339 has it.
func (s *stored) UnmarshalText(text []byte) error {
	t, err := time.Parse(time.RFC3339, string(text))
	if err != nil {
		return fmt.Errorf("%.80q: want a time such as 2021-07-23T20:00:00+09:00", text)
	}
	*s = stored(t.UnixMilli())
	return nil
}

// Validate implements kong.Validatable.
func (c *wallFilmCommand) Validate() error {
	if c.To != 0 && c.To <= c.From {
		return fmt.Errorf("--to=%v: want later than --from=%v", fact.UnixMilli(c.To), fact.UnixMilli(c.From))
	}
	if !(c.Pace == 0 || c.Pace >= 0.01 && c.Pace <= 1_000_000) { // NaN is neither
		return fmt.Errorf("--pace=%v: want 0, or 0.01 to 1000000", c.Pace)
	}
	return c.sourceFlags.Validate()
}

// filmReport is what became of a film. Times are in milliseconds since the Unix epoch.
type filmReport struct {
	File    string         `json:"file"`
	From    fact.UnixMilli `json:"from_ms"`
	To      fact.UnixMilli `json:"to_ms"`
	Pace    float64        `json:"pace"`
	People  int            `json:"people"`
	Changes int            `json:"changes"`
}

func (c *wallFilmCommand) Run(s *session) error {
	if err := c.checkFree(); err != nil {
		return err
	}
	source, err := c.source(s)
	if err != nil {
		return err
	}
	defer source.close()
	f := film.Film{From: fact.UnixMilli(c.From), To: fact.UnixMilli(c.To), Pace: c.Pace}
	if c.Consents != "" {
		if f.Consents, err = readConsents(c.Consents, source.games); err != nil {
			return err
		}
	}
	var made film.Made
	if err := c.make(func(w io.Writer) error {
		made, err = f.Make(s.ctx, w, source.folded(s))
		return err
	}); err != nil {
		return audited(err)
	}
	r := filmReport{c.Out, made.From, made.To, made.Pace, made.People, made.Changes}
	if s.output == "json" {
		return s.answer(r)
	}
	w := tabwriter.NewWriter(s.stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "film\t%s\nfrom\t%v\nto\t%v\npace\t%.4g\npeople\t%d\nchanges\t%d\n", r.File, r.From, r.To, r.Pace, r.People, r.Changes)
	return w.Flush()
}

func readConsents(path, games string) (film.Consents, error) {
	text, err := file.Read(path, film.MaxConsents)
	if err != nil {
		return film.Consents{}, err
	}
	c, err := film.ReadConsents(text)
	if err == nil {
		err = c.Check(games, time.Now())
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return c, err
}

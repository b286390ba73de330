package server

import (
	"context"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	"pinfold/internal/roster"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// export is the file of ExportMe. Its parts are the answers of the API's calls of that name, as JSON: docs/privacy.md.
type export struct {
	Games   string            `json:"games"`
	Epoch   uint32            `json:"epoch"`
	TimeMs  fact.UnixMilli    `json:"time_ms"`
	Wearer  fact.WearerID     `json:"wearer"`
	Pins    []exportedPin     `json:"pins"`
	Card    json.RawMessage   `json:"card"`
	Session json.RawMessage   `json:"sessions"`
	Acts    json.RawMessage   `json:"acts"`
	Friends []json.RawMessage `json:"friends"`
	Notes   []exportedNote    `json:"notes"`
	Blocked []json.RawMessage `json:"blocked"`
	Awards  json.RawMessage   `json:"awards"`
	Days    []json.RawMessage `json:"days"`
}

type exportedPin struct {
	Pin     fact.PinID `json:"pin"`
	Paired  fact.Seq   `json:"paired"`            // the sequence of its pairing
	Retired fact.Seq   `json:"retired,omitempty"` // that of its retirement
}

type exportedNote struct {
	Wearer fact.WearerID `json:"wearer"` // a current or former friend
	Text   string        `json:"text"`
}

// ExportMe implements GatewayService.
func (a *api) ExportMe(ctx context.Context, req *gatewayv1.ExportMeRequest) (*gatewayv1.ExportMeResponse, error) {
	t := gate.CallerOf(ctx).Token
	if err := a.sessions.consent(ctx, want{access.ExportMe, vault.ActExport, t.Wearer.String(), t.Wearer[:]}, req.GetConsent()); err != nil {
		return nil, err
	}
	e := export{Games: a.config.Games, Epoch: a.epoch, TimeMs: a.config.Now(), Wearer: t.Wearer}
	if err := a.check(ctx, func(r kv.Reader) error {
		e.Pins = []exportedPin{}
		for id, pin := range roster.PinsOf(r, t.Wearer) {
			e.Pins = append(e.Pins, exportedPin{id, pin.Paired, pin.Retired})
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if err := a.exportAnswers(ctx, &e); err != nil {
		return nil, err
	}
	if err := a.exportLists(ctx, &e); err != nil {
		return nil, err
	}
	notes, err := a.sessions.vault.Notes(t.Wearer)
	if err != nil {
		return nil, vaultError(err)
	}
	e.Notes = make([]exportedNote, len(notes))
	for i, n := range notes {
		e.Notes[i] = exportedNote{n.About, n.Text}
	}
	file, err := json.MarshalIndent(e, "", "  ")
	return gatewayv1.ExportMeResponse_builder{File: file}.Build(), err
}

func (a *api) exportAnswers(ctx context.Context, e *export) error {
	for _, part := range []struct {
		to  *json.RawMessage
		ask func() (proto.Message, error)
	}{
		{&e.Card, func() (proto.Message, error) { return a.GetMyCard(ctx, nil) }},
		{&e.Session, func() (proto.Message, error) { return a.ListSessions(ctx, nil) }},
		{&e.Acts, func() (proto.Message, error) { return a.ListActs(ctx, nil) }},
		{&e.Awards, func() (proto.Message, error) {
			return a.GetAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: e.Wearer.String()}.Build())
		}},
	} {
		m, err := part.ask()
		if err != nil {
			return err
		}
		if *part.to, err = protojson.Marshal(m); err != nil {
			return err
		}
	}
	return nil
}

func (a *api) exportLists(ctx context.Context, e *export) (err error) {
	// By number alone: what stands on their cards is theirs.
	if e.Friends, err = allOf(func(token string) ([]*tapv1.Friend, string, error) {
		list, err := a.services.tap.ListFriends(ctx, tapv1.ListFriendsRequest_builder{Wearer: e.Wearer.String(), PageSize: 500, PageToken: token}.Build())
		a.addMeetingTimes(ctx, list.GetFriends())
		return list.GetFriends(), list.GetNextPageToken(), err
	}); err != nil {
		return err
	}
	if e.Blocked, err = allOf(func(token string) ([]*gatewayv1.Pair, string, error) {
		list, err := a.ListBlocked(ctx, gatewayv1.ListBlockedRequest_builder{PageSize: 500, PageToken: token}.Build())
		return list.GetBlocked(), list.GetNextPageToken(), err
	}); err != nil {
		return err
	}
	e.Days, err = allOf(func(token string) ([]*stepsv1.Day, string, error) {
		list, err := a.ListDays(ctx, stepsv1.ListDaysRequest_builder{Wearer: e.Wearer.String(), PageSize: 500, PageToken: token}.Build())
		return list.GetDays(), list.GetNextPageToken(), err
	})
	return err
}

// allOf returns all pages of a list, each item as JSON. It is never null.
func allOf[M proto.Message](page func(token string) ([]M, string, error)) ([]json.RawMessage, error) {
	all := []json.RawMessage{}
	for token := ""; ; {
		items, next, err := page(token)
		if err != nil {
			return nil, err
		}
		for _, item := range items {
			text, err := protojson.Marshal(item)
			if err != nil {
				return nil, err
			}
			all = append(all, text)
		}
		if token = next; token == "" {
			return all, nil
		}
	}
}

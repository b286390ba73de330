package core

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/view"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/clock"
)

// Names holds the display names in the rules in force. It must not be modified.
type Names struct {
	Games   string
	Zone    []fact.ZoneOffset
	sports  map[string]string // English names by id
	adopted fact.Seq
}

// Names returns the names in the rules in force. They are cached, because every face needs them and decoding the rules is slow.
func (a *App) Names() (*Names, error) {
	names := a.names.Load()
	err := a.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		last := gateway.LastAdoption(r)
		if names != nil && last == names.adopted {
			return nil
		}
		inForce, _ := gateway.RulesInForce(r)
		names = &Names{Games: inForce.Name, Zone: inForce.Zone, sports: make(map[string]string, len(inForce.Sports)), adopted: last}
		for _, s := range inForce.Sports {
			names.sports[s.ID] = s.English
		}
		a.names.Store(names)
		return nil
	})
	return names, err
}

// Today returns the local day by this gateway's clock. It uses the log's time if that is over a day earlier, so that a wrong clock issues
// no future series.
func (a *App) Today() (fact.Day, error) {
	names, err := a.Names()
	if err != nil || len(names.Zone) == 0 { // a new log has no rules yet
		return 0, err
	}
	var log fact.UnixMilli
	err = a.Runner.Query(func(_ fact.Seq, r view.Reader) error { log = roster.Now(r); return nil })
	return rules.DayAt(names.Zone, clock.Compare(a.Now(), log).Reached), err
}

// ClockDay is like Today, but always follows the clock, so that daily limits still end while the log's time is held back.
func (a *App) ClockDay() (fact.Day, error) {
	names, err := a.Names()
	if err != nil || len(names.Zone) == 0 {
		return 0, err
	}
	return rules.DayAt(names.Zone, a.Now()), nil
}

func (a *App) localTime(ctx context.Context, minSeq fact.Seq) (backend.LocalTime, error) {
	t, err := a.Services.Today(ctx, minSeq)
	if err == nil {
		t.PackDay, err = a.Today()
	}
	return t, err
}

// Awards returns a wearer's awards, including those that follow from the fact at the request's min_seq.
func (a *App) Awards(ctx context.Context, req *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error) {
	if err := a.Services.Settle(ctx, req); err != nil {
		return nil, err
	}
	return a.UnsettledAwards(ctx, req)
}

// UnsettledAwards is like Awards, but does not wait for derived facts.
func (a *App) UnsettledAwards(ctx context.Context, req *rewardsv1.GetAwardsRequest) (*rewardsv1.GetAwardsResponse, error) {
	awards, err := a.Services.Rewards.GetAwards(ctx, req)
	if err != nil {
		return nil, err
	}
	names, err := a.Names() // the rewards service knows only the ids of sports
	if err != nil {
		return nil, err
	}
	awards.SetChosenName(names.sports[awards.GetChosen()])
	if next := awards.GetNextBackground(); next != nil {
		next.SetName(names.sports[next.GetBackground()])
	}
	return awards, nil
}

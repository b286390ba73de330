package crowd

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// Summary holds the results of a simulation. The counts of friendships, awards and halves come from the services. They cover the whole log,
// not only this crowd.
type Summary struct {
	People              int     `json:"people"`               // number of people in the crowd
	Taps                int     `json:"taps"`                 // number of simulated taps, one per encounter
	Friendships         uint64  `json:"friendships"`          // number of current friendships
	Medals              Medals  `json:"medals"`               // number of wearers who hold each medal
	Backgrounds         uint64  `json:"backgrounds"`          // number of backgrounds that all wearers hold in total
	CompleteCollections uint64  `json:"complete_collections"` // number of wearers who hold every background
	Halves              uint64  `json:"halves"`               // number of halves in the log
	Duplicates          uint64  `json:"duplicates"`           // number of halves that repeat an earlier half in the log
	Refused             uint64  `json:"refused"`              // number of halves that the tap fold refused; excludes expired halves
	NotAdmitted         int     `json:"not_admitted"`         // number of statements that the gateway refused permanently
	SelfContacts        int     `json:"self_contacts"`        // lines of contact data skipped for naming the same person twice
	Seconds             float64 `json:"seconds"`              // real time from the first tap until the API showed all awards
	HalvesPerSecond     float64 `json:"halves_per_second"`    // distinct halves accepted from this crowd, divided by Seconds
	Answer              Waited  `json:"answer_ms"`            // latency of uploads, including retries

	// Trading counts only this run. It is zero, and absent from JSON, unless the crowd opened a pack or traded.
	Trading Trading `json:"trading,omitzero"`
}

// Waited holds percentiles of the upload latency: the time that a phone waited for the gateway's response.
type Waited struct {
	Median float64 `json:"p50"` // median latency, in milliseconds
	P99    float64 `json:"p99"` // 99th percentile of the latency, in milliseconds
}

func waited(times []time.Duration) Waited {
	if len(times) == 0 {
		return Waited{}
	}
	slices.Sort(times)
	at := func(of int) float64 { return float64(times[len(times)*of/100].Microseconds()) / 1000 }
	return Waited{Median: at(50), P99: at(99)}
}

// Medals holds the number of wearers who have each medal.
type Medals struct {
	Bronze uint64 `json:"bronze"`
	Silver uint64 `json:"silver"`
	Gold   uint64 `json:"gold"`
}

// Play runs the simulation, with one tap for each encounter and one step report for each walk. It first calls [Crowd.LetIn] if necessary.
// Phones retry after transient errors. Play returns the results once the services have processed all statements and the facts derived from
// them.
func (c *Crowd) Play(ctx context.Context) (Summary, error) {
	return c.playPart(ctx, c.config.Contacts, 0)
}

// PlayDay is like [Crowd.Play], but plays only the encounters and walks of one day, counting from 0. Call it for each day in order. Only
// day 0 sets the cards.
func (c *Crowd) PlayDay(ctx context.Context, day int) (Summary, error) {
	onOtherDay := func(begin time.Duration) bool { return int(begin/(24*time.Hour)) != day }
	part := c.config.Contacts
	part.Encounters = slices.DeleteFunc(slices.Clone(part.Encounters), func(e Encounter) bool { return onOtherDay(e.Begin) })
	part.Walks = slices.DeleteFunc(slices.Clone(part.Walks), func(w Walk) bool { return onOtherDay(w.Begin) })
	return c.playPart(ctx, part, day)
}

func (c *Crowd) playPart(ctx context.Context, part Contacts, day int) (Summary, error) {
	if len(c.phones) == 0 {
		return Summary{SelfContacts: c.config.Contacts.SelfContacts}, nil // and nobody could ask what came of it
	}
	if !c.in {
		if err := c.LetIn(ctx); err != nil {
			return Summary{}, err
		}
	}
	began := time.Now()
	var done report
	both, meanwhile := errgroup.WithContext(ctx)
	if day == 0 {
		both.Go(func() error { return c.setCards(meanwhile) })
	}
	market := newMarket(c, len(part.Encounters), day)
	both.Go(func() error { return market.run(meanwhile) })
	both.Go(func() (err error) { defer close(market.due); done, err = c.play(meanwhile, part, market); return err })
	if err := both.Wait(); err != nil {
		return Summary{}, err
	}
	s, err := Summarize(ctx, gatewayv1.NewGatewayServiceClient(c.phones[0].session), done.lastSeq)
	if err != nil {
		return Summary{}, err
	}
	s.People, s.Taps, s.NotAdmitted = c.config.Contacts.People, len(part.Encounters), done.refused
	s.SelfContacts, s.Trading = c.config.Contacts.SelfContacts, market.done
	s.Seconds = time.Since(began).Seconds()
	s.HalvesPerSecond = float64(done.halves) / s.Seconds
	s.Answer = waited(done.waited)
	return s, nil
}

// Summarize returns the whole log's totals of friendships, awards and halves, as the gateway reports them. It waits until the services have
// processed the log up to sequence minSeq and have appended the derived facts. It retries after transient errors. The [Summary] fields that
// describe one run of a crowd, such as People and Seconds, are zero.
func Summarize(ctx context.Context, gateway gatewayv1.GatewayServiceClient, minSeq uint64) (Summary, error) {
	var outcomes *tapv1.GetOutcomesResponse
	var totals *rewardsv1.GetTotalsResponse
	err := client.Persist(ctx, func(ctx context.Context) (err error) {
		if outcomes, err = gateway.GetOutcomes(ctx, tapv1.GetOutcomesRequest_builder{MinSeq: minSeq}.Build()); err != nil {
			return err
		}
		if totals, err = gateway.GetTotals(ctx, rewardsv1.GetTotalsRequest_builder{MinSeq: minSeq}.Build()); err != nil {
			return err
		}
		_, err = gateway.ListStepsLeaderboard(ctx, stepsv1.ListLeaderboardRequest_builder{MinSeq: minSeq, PageSize: 1}.Build())
		return err
	}, nil)
	if err != nil {
		return Summary{}, fmt.Errorf("summary: %w", err)
	}
	s := Summary{
		Friendships:         outcomes.GetFriendships(),
		Medals:              Medals{Bronze: totals.GetBronze(), Silver: totals.GetSilver(), Gold: totals.GetGold()},
		Backgrounds:         totals.GetBackgrounds(),
		CompleteCollections: totals.GetCompleteCollections(),
		Halves:              outcomes.GetHalves(),
		Duplicates:          outcomes.GetDuplicate(),
	}
	for _, r := range outcomes.GetRefused() {
		if r.GetRefusal() != logv1.Refusal_REFUSAL_EXPIRED {
			s.Refused += r.GetHalves()
		}
	}
	return s, nil
}

package simcmd

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
)

// hostSteps lists the sample attendee's daily steps, from today backwards. Some days reach the default goal of 10,000.
var hostSteps = []int{8_460, 12_730, 10_390, 7_150, 11_080}

// eventTime returns the current time in the event's time zone.
func eventTime(ctx context.Context, g *client.Gateway) (time.Time, error) {
	games, err := g.Games(ctx)
	if err != nil {
		return time.Time{}, fmt.Errorf("read the event's time zone: %w", err)
	}
	offset := time.Duration(games.GetZone().GetOffsetQuarters()) * fact.SlotLength
	return time.Now().In(time.FixedZone("", int(offset.Seconds()))), nil
}

// pairHardware adds a hardware pin to the attendee's account. It ends that pin's session, because an older session would make the
// visitor's phone wait for protected actions.
func (a attendee) pairHardware(ctx context.Context, pin client.PinID, prove func(client.Challenge) (client.Signed, error)) error {
	begun, err := a.BeginAnother(ctx, pin)
	if err != nil {
		return err
	}
	proof, err := prove(begun.Challenge)
	if err != nil {
		return err
	}
	session, err := a.Open(ctx, begun, proof)
	if err != nil {
		return err
	}
	return session.End(ctx)
}

// stepReports returns several days of steps for the host's pin, and today's steps for each friend, which fill the rankings.
func stepReports(host *client.Pin, friends []attendee, now time.Time) (reports []client.Signed) {
	for daysAgo, steps := range hostSteps {
		reports = append(reports, host.Count(walk(now, daysAgo, steps)))
	}
	random := rand.New(rand.NewPCG(1, 1))
	for _, friend := range friends {
		reports = append(reports, friend.pin.Count(walk(now, 0, 2_000+random.IntN(5_000)+random.IntN(6_000))))
	}
	return reports
}

// walk spreads a day's steps over the eight hours before 18:00. Today's walk ends now at the latest, and loses the part before
// midnight. So today has some steps at any hour, and none in the future.
func walk(now time.Time, daysAgo, steps int) (first client.Slot, counts []uint16) {
	slotAt := func(t time.Time) client.Slot { return client.SlotAt(client.UnixMilli(t.UnixMilli())) }
	midnight := time.Date(now.Year(), now.Month(), now.Day()-daysAgo, 0, 0, 0, 0, now.Location())
	end := min(slotAt(midnight.Add(18*time.Hour)), slotAt(now)+1)
	first = max(slotAt(midnight), end-statement.MaxSlots)
	for i := range int(end - first) {
		counts = append(counts, uint16((steps+i)/statement.MaxSlots))
	}
	return first, counts
}

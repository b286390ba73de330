package schedule

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/announcementstore"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/clock"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	// setting holds the move that is not complete yet.
	setting = "schedule-move"
	// rewardsTimeout limits how long a change of the rules waits for the rewards service.
	rewardsTimeout = 3 * time.Second
	resumeInterval = 2 * time.Second
)

// Mover makes the schedule follow the rules. The two cannot change atomically, so it saves each move before the rules are adopted. Any
// gateway can then complete the move. Every step names what it replaces, so repeating it changes nothing.
type Mover struct {
	Now      func() fact.UnixMilli
	Clock    *clock.Keeper // decides which announcements are still unsent
	Logger   *slog.Logger
	Barrier  *commit.Barrier
	Vault    *vault.Vault // nil in a simulation
	Editions *editions.Source
	Brand    *brand.Source
}

// Apply calls adopt, which writes the new rules, and moves the schedule. It returns no error once the rules are written.
func (m *Mover) Apply(ctx context.Context, c Change, operator string, adopt func() error) (err error) {
	if m.Vault == nil || !c.changesDates() {
		return adopt()
	}
	days := editions.EventDays(c.Before)
	move := vaultv1.ScheduleMove_builder{
		Target: openingHash(c.After), FirstDay: int32(days.First), LastDay: int32(days.Last), Head: math.MaxUint64,
	}.Build()
	record := settingstore.Setting{By: operator}
	// A new closing only refits the default series. That is not saved, because closing an event must work without the vault.
	if c.changesOpening() {
		if record, err = m.prepare(ctx, c, move, operator); err != nil {
			return err
		}
	}
	if err := adopt(); err != nil {
		return err
	}
	if c.Keep {
		err = m.changeEditions(ctx, operator, (*editions.Catalogue).KeepDays)
	} else {
		err = m.complete(ctx, move, c.After, record)
	}
	if err != nil {
		m.Logger.Warn("announcements, series or places have not followed the new dates: check them on the board", "error", err, "retrying", record.Saved)
	}
	return nil
}

// prepare completes any earlier move, fills in this one, and saves it.
func (m *Mover) prepare(ctx context.Context, c Change, move *vaultv1.ScheduleMove, operator string) (record settingstore.Setting, err error) {
	if err := m.Vault.CatchUp(ctx); err != nil {
		return record, rpcerr.FromVault(err)
	}
	if err := m.resume(ctx); err != nil {
		return record, rpcerr.Unavailable(fmt.Errorf("the schedule is still following the last change of dates: %w", err))
	}
	if record, err = settingstore.Get(m.Vault, setting); err != nil {
		return record, err
	}
	head, err := m.Editions.Head(ctx)
	if err != nil {
		return record, err
	}
	move.SetHead(uint64(head))
	unsent, err := m.unsent()
	if err != nil {
		return record, err
	}
	for _, a := range unsent {
		if due, _ := c.newTime(a.Due, m.Now()); due != a.Due {
			one := vaultv1.AnnouncementMove_builder{Id: a.ID, Before: int64(a.Due), After: int64(due)}.Build()
			move.SetAnnouncements(append(move.GetAnnouncements(), one))
		}
	}
	// If another call has made the same change meanwhile, what was just read may already have moved.
	if inForce, err := m.rulesInForce(ctx); err != nil {
		return record, err
	} else if !bytes.Equal(openingHash(inForce), openingHash(c.Before)) {
		return record, errStale
	}
	record.Saved, record.By, record.At = !c.Keep, operator, m.Now() // Keep discards the move of a failed attempt
	if record.Value, err = proto.Marshal(move); err != nil {
		return record, err
	}
	switch record, err = settingstore.Put(ctx, m.Vault, record); {
	case errors.Is(err, settingstore.ErrStale):
		return record, errStale
	case errors.Is(err, settingstore.ErrFull):
		return record, serve.ErrorTelling(map[string]string{"field": "firstDay"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE, "%v", err)
	}
	return record, rpcerr.FromVault(err)
}

var errStale = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "rules: someone else is changing the dates: review them and try again")

// Run completes interrupted moves, and keeps the rules of trading up to date, until the context ends.
func (m *Mover) Run(ctx context.Context) error {
	w := watcher{Mover: m}
	for retry.Sleep(ctx, resumeInterval) {
		err := m.resume(ctx)
		if err == nil {
			err = w.poll(ctx)
		}
		job.Report(ctx, err)
	}
	return nil
}

// resume completes the saved move if its rules were adopted.
func (m *Mover) resume(ctx context.Context) error {
	move := &vaultv1.ScheduleMove{}
	record, err := settingstore.Get(m.Vault, setting)
	if err := cmp.Or(err, proto.Unmarshal(record.Value, move)); err != nil || !record.Saved {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, job.Grace)
	defer cancel()
	inForce, err := m.rulesInForce(ctx)
	if err != nil || !bytes.Equal(openingHash(inForce), move.GetTarget()) {
		return err
	}
	return m.complete(ctx, move, inForce, record)
}

// complete carries out a move, and resets its record if it has one.
func (m *Mover) complete(ctx context.Context, move *vaultv1.ScheduleMove, inForce fact.Rules, record settingstore.Setting) error {
	reached := m.Clock.Check().Reached
	for _, a := range move.GetAnnouncements() {
		if err := announcementstore.Move(ctx, m.Vault, a.GetId(), fact.UnixMilli(a.GetBefore()), fact.UnixMilli(a.GetAfter()), reached); err != nil {
			return err
		}
	}
	if err := m.moveEditions(ctx, move, inForce, record.By); err != nil || !record.Saved {
		return err
	}
	record.Saved = false
	if _, err := settingstore.Put(ctx, m.Vault, record); !errors.Is(err, settingstore.ErrStale) {
		return err
	}
	return nil
}

func (m *Mover) moveEditions(ctx context.Context, move *vaultv1.ScheduleMove, inForce fact.Rules, operator string) error {
	before := editions.Days{First: fact.Day(move.GetFirstDay()), Last: fact.Day(move.GetLastDay())}
	if before == editions.EventDays(inForce) {
		if m.Editions.KnownUnhashed() {
			return nil
		}
		return m.changeEditions(ctx, operator, (*editions.Catalogue).Wanted) // the pacing also depends on the hours
	}
	return m.changeEditions(ctx, operator, func(c *editions.Catalogue, ev editions.Event) fact.Editions {
		// A later adoption has completed or replaced the move, unless its pacing still has the old first day.
		unmoved := c.Pacing.On() && c.Pacing.First == before.First && !ev.Closed()
		if uint64(c.Adopted) > move.GetHead() && !unmoved {
			return c.Editions
		}
		return c.FollowDates(before, ev)
	})
}

func (m *Mover) changeEditions(ctx context.Context, operator string, change func(*editions.Catalogue, editions.Event) fact.Editions) error {
	ctx, cancel := context.WithTimeout(ctx, rewardsTimeout)
	defer cancel()
	return editions.RetryStale(func() error {
		c, ev, err := m.Snapshot(ctx)
		if err != nil {
			return err
		}
		return m.Editions.Replace(ctx, c, change(c, ev), operator)
	})
}

func (m *Mover) rulesInForce(ctx context.Context) (inForce fact.Rules, err error) {
	if err := m.Barrier.CatchUp(ctx); err != nil {
		return inForce, rpcerr.Unavailable(err)
	}
	err = m.Barrier.Check(ctx, func(r kv.Reader) error {
		inForce, _ = gateway.RulesInForce(r)
		return nil
	})
	return inForce, err
}

// unsent returns the announcements that attendees cannot see yet, latest first.
func (m *Mover) unsent() ([]announcementstore.Announcement, error) {
	reached := m.Clock.Check().Reached
	list, err := announcementstore.List(m.Vault)
	return slices.DeleteFunc(list, func(a announcementstore.Announcement) bool { return !a.Pending(reached) }), rpcerr.FromVault(err)
}

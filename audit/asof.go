package audit

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"strconv"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
	"pinfold/services/steps"
	"pinfold/services/tap"
)

// Moment is a point in the log at which a replay stops. It is either a sequence or a time. The zero Moment means the end of the log. Create
// other values with [ParseMoment].
//
// If the Moment is a time, the replay stops after the last fact whose storage time is at or before it. All earlier facts in the log are
// included, even if a wrong clock gave one of them a later time. The order of the log is reliable, but its timestamps are not.
type Moment struct {
	seq     fact.Seq
	instant fact.UnixMilli
	text    string
}

// ParseMoment parses a log sequence (1 or more) or an RFC 3339 time after the Unix epoch.
func ParseMoment(text string) (Moment, error) {
	if seq, err := strconv.ParseUint(text, 10, 64); err == nil && seq > 0 {
		return Moment{seq: fact.Seq(seq), text: text}, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil || t.UnixMilli() <= 0 {
		return Moment{}, fmt.Errorf(`moment %.80q: must be a sequence number (1 or more), or an RFC 3339 time after 1970 such as "2021-07-23T20:00:00+09:00"`, text)
	}
	return Moment{instant: fact.UnixMilli(t.UnixMilli()), text: text}, nil
}

// in returns the moment as a sequence of the log, which is read for that where it is an instant.
func (m Moment) in(ctx context.Context, messages iter.Seq2[eventlog.Message, error]) (Moment, error) {
	if m.instant == 0 {
		return m, nil
	}
	for next, err := range messages {
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return m, err
		}
		if next.Stored <= m.instant {
			m.seq = next.Seq
		}
	}
	if m.seq == 0 {
		return m, fmt.Errorf("moment %s: the log has no facts at or before that time", m.text)
	}
	return m, nil
}

func (m Moment) before(next eventlog.Message) bool { return m.seq > 0 && next.Seq > m.seq }

// Place identifies the last fact that [LeaderboardAt] or [WearerAt] replayed. Their results describe the Games just after that fact.
type Place struct {
	Seq    fact.Seq `json:"seq"`    // sequence of the last included fact
	Stored string   `json:"stored"` // time at which that fact was stored, in RFC 3339
}

// recorded folds recorded facts up to a moment. What a core derives is not folded, but as the log has it.
type recorded struct {
	until  Moment
	at     Place
	cores  []fold.Core
	stores []view.Store
	acts   map[fact.Family]bool
	// saw is called for each fact that was folded or is of a wanted family, with what the cores derived from it.
	saw func(e fact.Entry, derived []fact.Fact)
	// check, if not nil, is called before each message is folded.
	check func(txs []kv.Tx, m eventlog.Message) error
}

// newRecorded also shows facts of the wanted families to saw.
func newRecorded(until Moment, cores []fold.Core, wanted ...fact.Family) *recorded {
	r := &recorded{until: until, cores: cores, acts: map[fact.Family]bool{}, saw: func(fact.Entry, []fact.Fact) {}}
	for _, core := range cores {
		r.stores = append(r.stores, view.NewMemory())
		wanted = append(wanted, core.ActsOn()...)
	}
	for _, f := range wanted {
		r.acts[f] = true
	}
	return r
}

// run goes through the messages, twice where the moment is an instant.
func (r *recorded) run(ctx context.Context, messages iter.Seq2[eventlog.Message, error]) error {
	var err error
	if r.until, err = r.until.in(ctx, messages); err != nil {
		return err
	}
	if err := replay(ctx, messages, r.stores, r.take); err != nil {
		return err
	}
	switch {
	case r.at.Seq == 0:
		return errors.New("the log is empty")
	case r.at.Seq < r.until.seq:
		return fmt.Errorf("moment %s: the log ends at sequence %d", r.until.text, r.at.Seq)
	}
	return nil
}

func (r *recorded) take(txs []kv.Tx, m eventlog.Message) (bool, error) {
	if r.until.before(m) {
		return false, nil
	}
	r.at = Place{Seq: m.Seq, Stored: m.Stored.String()}
	if r.check != nil {
		if err := r.check(txs, m); err != nil {
			return false, err
		}
	}
	if !r.acts[m.Family] {
		return true, nil
	}
	e, err := m.Decode()
	if err != nil {
		return false, err
	}
	var derived []fact.Fact
	for i, core := range r.cores {
		derived = append(derived, feed(core, txs[i], e)...)
	}
	r.saw(e, derived)
	return true, nil
}

// Leaderboard is the ranking of wearers by friend count at one point in the log, as the rewards service would have reported it.
type Leaderboard struct {
	At     Place         `json:"at"`     // last fact that the ranking takes into account
	Places []LeaderPlace `json:"places"` // entries in rank order; never nil
}

// LeaderPlace is one wearer's entry in a [Leaderboard].
type LeaderPlace struct {
	Rank        uint32 `json:"rank"`            // wearers with equal friend counts share a rank: 1, 2, 2, 4
	Wearer      string `json:"wearer"`          // wearer's id
	Friends     uint32 `json:"friends"`         // number of friends
	Medal       string `json:"medal,omitempty"` // highest medal held; empty if there is none
	Backgrounds int    `json:"backgrounds"`     // number of backgrounds held
}

// LeaderboardAt returns the leaderboard as it was at an earlier point in the log. The parameter until selects that point, and limit is the
// maximum number of entries, counted from the top. The messages must start at sequence 1. If until is a time, LeaderboardAt iterates over
// messages twice, so the iterator must be restartable.
//
// LeaderboardAt returns any error from messages or ctx, and an [*eventlog.DecodeError] for a fact that it cannot decode. It also fails if
// the log is empty, or if the moment is a time before the first fact or a sequence after the last one.
func LeaderboardAt(ctx context.Context, messages iter.Seq2[eventlog.Message, error], until Moment, limit int) (Leaderboard, error) {
	r := newRecorded(until, []fold.Core{rewards.Core{}})
	if err := r.run(ctx, messages); err != nil {
		return Leaderboard{}, err
	}
	board := Leaderboard{At: r.at, Places: []LeaderPlace{}}
	err := viewAll(r.stores, nil, func(views []view.Reader) {
		for _, p := range rewards.Leaderboard(views[0], rewards.Place{}, limit) {
			awards := rewards.AwardsOf(views[0], p.Wearer)
			line := LeaderPlace{Rank: p.Rank, Wearer: p.Wearer.String(), Friends: p.Score, Backgrounds: len(backgroundsHeld(awards))}
			for _, m := range medalsHeld(awards) {
				line.Medal = m // they ascend
			}
			board.Places = append(board.Places, line)
		}
	})
	return board, err
}

// WearerState is a wearer's friends, awards and steps at one point in the log. Its slices are never nil.
type WearerState struct {
	At          Place       `json:"at"`               // last fact that this state takes into account
	Wearer      string      `json:"wearer"`           // wearer's id
	Erased      bool        `json:"erased,omitempty"` // whether the wearer had been erased
	Friends     uint32      `json:"friends"`          // number of friends, according to the tap fold
	Rank        uint32      `json:"rank,omitempty"`   // leaderboard rank; 0 if unranked; may not reflect the newest friends yet
	FriendList  []Since     `json:"friend_list"`      // friends, newest first
	Medals      []Given     `json:"medals"`           // medals held, in the order awarded
	Backgrounds []Given     `json:"backgrounds"`      // backgrounds held, in the order awarded
	Chosen      string      `json:"chosen,omitempty"` // id of the background that the wearer chose to display, if any
	Days        []StepsDone `json:"days"`             // days with steps, newest first
}

// Since records one friend of a wearer, and when the friendship began. It is an element of [WearerState.FriendList].
type Since struct {
	Wearer     string   `json:"wearer"`     // friend's wearer id
	Friendship fact.Seq `json:"friendship"` // friendship's id: the sequence of the tap's second half
	Formed     string   `json:"formed"`     // time at which the second half was stored, in RFC 3339
}

// Given describes a medal or background that a wearer has been given, and when. It is part of a [WearerState].
type Given struct {
	Award   string   `json:"award"`           // medal's name, or background's id (a sport id in the rules)
	Friends uint32   `json:"friends"`         // friend count that earned the award
	Seq     fact.Seq `json:"seq,omitempty"`   // sequence of the award's fact; 0 if earned but not yet in the log
	Given   string   `json:"given,omitempty"` // time at which the award's fact was stored, in RFC 3339; empty if Seq is 0
}

// StepsDone is a wearer's step total for one day.
type StepsDone struct {
	Day         string `json:"day"`          // date in the time zone of the Games, as YYYY-MM-DD
	Steps       uint32 `json:"steps"`        // number of steps on that day
	GoalReached bool   `json:"goal_reached"` // whether the wearer reached the daily step goal
}

// WearerAt returns the friends, awards and steps that wearer w had at an earlier point in the log. The parameter until selects that point.
// The messages must start at sequence 1. If until is a time, WearerAt iterates over messages twice, so the iterator must be restartable.
//
// WearerAt returns the same errors as [LeaderboardAt], or an error that wraps [ErrLegacySteps]. It also fails if the wearer had not been
// paired with a pin by that moment.
func WearerAt(ctx context.Context, messages iter.Seq2[eventlog.Message, error], until Moment, w fact.WearerID) (WearerState, error) {
	return Replay{}.WearerAt(ctx, messages, until, w)
}

// WearerAt is like the package-level function [WearerAt], but uses the options in o.
func (o Replay) WearerAt(ctx context.Context, messages iter.Seq2[eventlog.Message, error], until Moment, w fact.WearerID) (WearerState, error) {
	r := newRecorded(until, []fold.Core{tap.Core{}, rewards.Core{}, steps.Core{Legacy: o.LegacySteps}}, fact.Award)
	rule := stepRule{legacy: o.LegacySteps}
	r.check = func(txs []kv.Tx, m eventlog.Message) error { return rule.observe(txs[2], m) }
	m := memory{wearer: w, formed: map[fact.Seq]fact.UnixMilli{}, given: map[rewards.AwardID]Given{}}
	r.saw = m.note
	if err := r.run(ctx, messages); err != nil {
		return WearerState{}, err
	}
	if !m.paired {
		return WearerState{}, fmt.Errorf("wearer %v: not paired with any pin as of sequence %d", w, r.at.Seq)
	}
	var s WearerState
	err := viewAll(r.stores, nil, func(views []view.Reader) {
		s = m.state(views[0], views[1], views[2])
	})
	s.At = r.at
	return s, err
}

// memory is what the views do not keep of a wearer: when things came.
type memory struct {
	wearer fact.WearerID
	paired bool
	formed map[fact.Seq]fact.UnixMilli // by cause: when that was stored
	given  map[rewards.AwardID]Given
}

// note takes note of a fact and of what was derived from it.
func (m *memory) note(e fact.Entry, derived []fact.Fact) {
	if f, ok := e.Fact.(fact.PinPaired); ok && f.Wearer == m.wearer {
		m.paired = true
	}
	if e.Fact.Family() == fact.Award {
		id := rewards.AwardID{Cause: e.Derivation.Cause, Index: e.Derivation.Index}
		if g, mine := m.given[id]; mine {
			g.Seq, g.Given = e.Seq, e.Stored.String()
			m.given[id] = g
		}
		return
	}
	var index uint32 // among the awards: rewards is the one core that derives them
	for _, f := range derived {
		switch f := f.(type) {
		case fact.FriendshipFormed:
			if f.Lo == m.wearer || f.Hi == m.wearer {
				m.formed[e.Seq] = e.Stored
			}
		case fact.BackgroundUnlocked:
			m.give(e.Seq, index, f.Wearer, f.Background, f.Friends)
			index++
		case fact.MedalAwarded:
			m.give(e.Seq, index, f.Wearer, f.Medal.String(), f.Friends)
			index++
		}
	}
}

func (m *memory) give(cause fact.Seq, index uint32, w fact.WearerID, award string, friends uint32) {
	if w == m.wearer {
		m.given[rewards.AwardID{Cause: cause, Index: index}] = Given{Award: award, Friends: friends}
	}
}

func (m *memory) state(taps, given, walked kv.Reader) WearerState {
	awards := rewards.AwardsOf(given, m.wearer)
	place, _ := rewards.Rank(given, m.wearer)
	s := WearerState{
		Wearer: m.wearer.String(), Erased: roster.Erased(given, m.wearer), Friends: tap.FriendCount(taps, m.wearer),
		Rank: place.Rank, Chosen: awards.Chosen,
		FriendList: []Since{}, Medals: []Given{}, Backgrounds: []Given{}, Days: []StepsDone{},
	}
	for _, f := range tap.Friends(taps, m.wearer, 0, math.MaxInt) {
		s.FriendList = append(s.FriendList, Since{Wearer: f.Wearer.String(), Friendship: f.Friendship, Formed: m.formed[f.Friendship].String()})
	}
	for _, medal := range awards.Medals {
		s.Medals = append(s.Medals, m.given[medal.Award])
	}
	for _, b := range awards.Backgrounds {
		if !b.Revoked {
			s.Backgrounds = append(s.Backgrounds, m.given[b.Award])
		}
	}
	for _, d := range allDays(walked, m.wearer) {
		s.Days = append(s.Days, StepsDone{Day: d.Day.String(), Steps: d.Steps, GoalReached: d.GoalReached})
	}
	return s
}

// allDays returns the days of a wearer that have steps, newest first.
func allDays(r kv.Reader, w fact.WearerID) []steps.Day {
	return steps.Days(r, w, steps.Latest, math.MaxInt)
}

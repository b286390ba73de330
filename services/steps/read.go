package steps

import (
	"math"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/ranking"
	"pinfold/internal/domain/roster"
)

// Day is one wearer's step total for one local day.
type Day struct {
	Day         fact.Day // the date, in the time zone of the Games
	Steps       uint32   // total steps on that day
	GoalReached bool     // whether the wearer reached the step goal; stays true if the goal is raised later
}

// Latest is a sentinel that is later than any day with steps. Pass it as the "before" argument of [Days] to get the first page.
const Latest fact.Day = math.MaxInt32

// Days returns one page of the wearer's daily step totals, newest first, and omits days without steps. The page has at most limit entries.
// The "before" argument is the page cursor: [Latest] for the first page, or the Day field of the previous page's last entry. Days reads one
// key per returned day. It also works for an erased wearer.
func Days(r kv.Reader, w fact.WearerID, before fact.Day, limit int) []Day {
	var list []Day
	for k, v := range r.Scan(days, w[:], append(dayKey(w, before), 0)) {
		if len(list) >= limit {
			break
		}
		_, day := decodeDayKey(k)
		list = append(list, decodeRecord(v).of(day))
	}
	return list
}

// DayOf returns the wearer's step total for one day. If the wearer has no steps on that day, only the Day field of the result is set.
func DayOf(r kv.Reader, w fact.WearerID, day fact.Day) Day { return recordOf(r, w, day).of(day) }

func (rec record) of(day fact.Day) Day {
	return Day{Day: day, Steps: rec.steps, GoalReached: rec.reached}
}

// Place is one wearer's entry on a day's leaderboard. Its Score is the wearer's steps on that day.
type Place = ranking.Place

// Leaderboard returns one page of a day's leaderboard, most steps first. The page has at most limit entries. The "after" argument is the
// page cursor: the zero [Place] for the first page, or the previous page's last entry. Only after.Score and after.Wearer are used.
func Leaderboard(r kv.Reader, day fact.Day, after Place, limit int) []Place {
	return boardOf(day).Page(r, after, limit)
}

// Rank returns the wearer's entry on a day's leaderboard. It returns false if the wearer has no steps on that day or has been erased.
func Rank(r kv.Reader, day fact.Day, w fact.WearerID) (Place, bool) {
	steps := recordOf(r, w, day).steps
	if steps == 0 || roster.Erased(r, w) {
		return Place{}, false
	}
	return Place{Rank: boardOf(day).Rank(r, steps), Score: steps, Wearer: w}, true
}

// Neighbours returns the part of a day's leaderboard around wearer w: up to n entries above w, the entry for w, and up to n entries below.
// It returns nil if w has no steps on that day or has been erased.
func Neighbours(r kv.Reader, day fact.Day, w fact.WearerID, n int) []Place {
	steps := recordOf(r, w, day).steps
	if steps == 0 || roster.Erased(r, w) {
		return nil
	}
	return boardOf(day).Around(r, w, steps, n)
}

// boardOf returns the ranking of a day.
func boardOf(day fact.Day) ranking.Board {
	return ranking.Board{Index: ranks, Counts: counts, Prefix: dayBytes(day), Hidden: roster.Erased}
}

// Goal returns the daily step goal of the rules in force, or 0 if no rules have been adopted.
func Goal(r kv.Reader) uint32 { return inForce(r).goal }

// Today returns the current date in the time zone of the Games, according to the log's time. It returns false if no rules have been adopted
// or the log's time is not set yet.
func Today(r kv.Reader) (fact.Day, bool) {
	in, slot, ok := present(r)
	if !ok {
		return 0, false
	}
	return in.dayOf(slot), true
}

// Zone describes the UTC offset of the Games at one moment, and the next scheduled change of that offset.
type Zone struct {
	Quarters     int8      // UTC offset in quarter hours; for example, 36 is UTC+9
	NextFrom     fact.Slot // quarter hour in which the next offset takes effect, or 0 if no change is scheduled
	NextQuarters int8      // UTC offset in quarter hours from NextFrom on
}

// ZoneNow returns the UTC offset of the Games at the log's current time, and the next scheduled change. [Today] uses the same offset.
// ZoneNow returns false if no rules have been adopted or the log's time is not set yet.
func ZoneNow(r kv.Reader) (Zone, bool) {
	in, slot, ok := present(r)
	if !ok {
		return Zone{}, false
	}
	return in.zoneAt(slot), true
}

// present returns the rules in force and the slot of the fold's time; false before any rules or any time.
func present(r kv.Reader) (ruling, fact.Slot, bool) {
	in, t := inForce(r), roster.Now(r)
	if !in.adopted() || t <= 0 {
		return in, 0, false
	}
	return in, fact.Slot(min(int64(t)/fact.SlotLength.Milliseconds(), math.MaxUint32)), true
}

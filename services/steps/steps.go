// Package steps is the functional core of the steps service. Its fold sums each wearer's steps by local day, records the days on which a
// wearer reaches the step goal, and ranks the wearers for each day.
//
// [Core] is the fold, and its comment lists the rules. [DayOf], [Days], [Leaderboard] and [Totals] query the fold's view through a
// [kv.Reader]. [Check] verifies the view's invariants.
package steps

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Core is the fold of the steps service. The zero value is ready to use, and all state is in the view. A step report contains one step
// count per slot, which is a quarter hour. The fold follows these rules:
//
//  1. A StepsReported fact counts for the pin's wearer only if all of these conditions hold: (a) rules have been adopted; (b) the pin is
//     registered, paired and not retired; (c) the wearer is not erased; (d) the log's time is between the opening of the Games and the end
//     of the grace period for late uploads. If a condition fails, the fold only increments the [Tally] field for the first failure.
//  2. Within a report that counts, a slot counts only if it starts at or after the opening time and before the closing time. The fold takes
//     both times from the current rules. Later rules never remove counted steps. If later rules extend the dates, a repeated report may add
//     slots that did not count before.
//  3. A wearer's step count for a slot is the largest count that any of their pins reported for that slot, under rules 1 and 2. Reports may
//     therefore be repeated, late or out of order. A smaller value removes no steps, and the counts of two pins worn at the same time are
//     not added together. A slot reported as 0 is the same as an unreported slot.
//  4. The fold trusts the counts in a report, because admission has checked that they are plausible, signed and not from the future. The
//     fold reads only the first 32 slots of a report, and ignores slots whose number would overflow [fact.Slot].
//  5. A slot belongs to the local day on which it starts, in the time zone in force. A day's steps are the sum of its slots, even if a
//     clock change makes the day shorter or longer than 24 hours.
//  6. RulesAdopted replaces the step goal, the opening and closing times, and the time zone. It derives no facts. Once any day has steps,
//     the time zone is fixed, and later rules replace only the other settings. Rules that fail [rules.Check] change nothing.
//  7. The fold derives StepGoalReached when a wearer's total for a day increases and the new total is at least the current goal. It derives
//     this fact once per wearer and day, and later changes to the goal do not undo the fact. A report affects at most three days, and their
//     facts are derived in ascending order of day.
//  8. A day's leaderboard contains the wearers who have steps on that day, ordered by descending steps and then by ascending wearer ID.
//     Wearers with equal steps share a rank, as in 1, 2, 2, 4.
//  9. After WearerErased, no more steps count for the wearer, and the wearer is neither listed nor ranked on any leaderboard. Their steps
//     stay in the totals and still count towards other wearers' ranks. Keeping the steps lets the fold erase a wearer with one write,
//     instead of one per day.
//  10. The log's time determines the current day and whether reports are accepted. It has no effect on steps that have already counted.
type Core struct {
	// Legacy must be set for a log created by the first version of Pinfold, which counted steps even outside the opening and closing times.
	// If Legacy is set, the fold ignores those times in the initial rules, which are the log's first fact. Later rules apply as usual: the
	// first version could not change the rules, so a newer version must have adopted them.
	Legacy bool
}

// maxSlots is how many slots a report may have, docs/reference/formats/statements.md.
const maxSlots = 32

// Name returns the name of the service, "steps".
func (Core) Name() string { return "steps" }

// ActsOn returns the fact families that the fold processes: step, roster and time.
func (Core) ActsOn() []fact.Family { return []fact.Family{fact.Step, fact.Roster, fact.Clock} }

// Derives returns the family of the facts that the fold derives, [fact.Goal].
func (Core) Derives() fact.Family { return fact.Goal }

// Step applies one fact to the view in tx. If the fact is a step report, Step returns a StepGoalReached fact for each day on which the
// wearer has newly reached the step goal. It returns at most three facts, because a report covers at most three days. Step never fails.
func (c Core) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	switch f := e.Fact.(type) {
	case fact.StepsReported:
		return take(tx, f.Report)
	case fact.RulesAdopted:
		if c.Legacy && e.Seq == 1 {
			f.Rules.Opens, f.Rules.Closes = 0, 0
		}
		adopt(tx, f.Rules)
	default:
		roster.Apply(tx, e)
	}
	return nil
}

// take counts a report, or enters in the totals why it does not count.
func take(tx kv.Tx, report fact.StepReport) []fact.Fact {
	s := step{tx: tx, rules: inForce(tx), tally: Totals(tx)}
	s.tally.Reports++
	pin, registered := roster.PinByID(tx, report.Pin)
	switch {
	case !s.rules.adopted():
		s.tally.NoRules++
	case !registered:
		s.tally.UnknownPin++
	case pin.Paired == 0:
		s.tally.UnpairedPin++
	case pin.Retired != 0:
		s.tally.RetiredPin++
	case roster.Erased(tx, pin.Wearer):
		s.tally.ErasedWearer++
	case !rules.Open(s.rules.window, roster.Now(tx)):
		s.tally.Closed++
	default:
		s.tally.Counted++
		s.count(pin.Wearer, report)
	}
	keepTotals(tx, s.tally)
	return s.facts
}

// step is one report on its way through the fold.
type step struct {
	tx    kv.Tx
	rules ruling
	tally Tally
	facts []fact.Fact
}

// count raises the wearer's slots to what the report says, and does what follows from that, day by day.
func (s *step) count(w fact.WearerID, report fact.StepReport) {
	var touched []*change
	for slot, n := range valuesOf(report) {
		if n == 0 || !rules.Within(s.rules.window, slot) {
			continue
		}
		day := s.rules.dayOf(slot)
		i := slices.IndexFunc(touched, func(c *change) bool { return c.day == day })
		if i < 0 {
			i = len(touched)
			touched = append(touched, changeOf(s.tx, w, day))
		}
		touched[i].raise(slot, n)
	}
	// Where the local time jumps back over midnight, the days of a report do not ascend.
	slices.SortFunc(touched, func(a, b *change) int { return cmp.Compare(a.day, b.day) })
	for _, c := range touched {
		s.settle(w, c)
	}
}

// valuesOf goes through the slots of a report that there are. The last of them may be past what a slot can hold.
func valuesOf(report fact.StepReport) iter.Seq2[fact.Slot, uint16] {
	return func(yield func(fact.Slot, uint16) bool) {
		for i, n := range report.Steps[:min(len(report.Steps), maxSlots)] {
			slot := uint64(report.FirstSlot) + uint64(i)
			if slot > math.MaxUint32 || !yield(fact.Slot(slot), n) {
				return
			}
		}
	}
}

// change is a day of a wearer to which a report adds.
type change struct {
	record
	day fact.Day
	was uint32 // its steps before
}

func changeOf(r kv.Reader, w fact.WearerID, day fact.Day) *change {
	c := &change{day: day, record: recordOf(r, w, day)}
	c.was = c.steps
	return c
}

// raise makes n the steps of a slot of the day if it has fewer.
func (c *change) raise(slot fact.Slot, n uint16) {
	if at := &c.slots[placeOf(c.day, slot)]; n > *at {
		c.steps += uint32(n - *at)
		*at = n
	}
}

// settle writes a day that has changed, and sees whether its goal is reached.
func (s *step) settle(w fact.WearerID, c *change) {
	if c.steps == c.was {
		return
	}
	if c.was == 0 {
		s.tally.Days++
	}
	if !c.reached && c.steps >= s.rules.goal {
		c.reached = true
		s.tally.Goals++
		s.facts = append(s.facts, fact.StepGoalReached{Wearer: w, Day: c.day, Steps: c.steps})
	}
	s.tally.Steps += uint64(c.steps - c.was)
	s.tx.Put(days, dayKey(w, c.day), c.encode())
	boardOf(c.day).Move(s.tx, w, c.was, c.steps)
}

package report

import (
	"cmp"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Fold counts the facts of a log. It counts the friendships and awards that the services recorded, as the audit does, and derives
// none itself. It needs 8 bytes for each fact and a few hundred bytes for each wearer.
type Fold struct {
	rules   fact.Rules
	totals  gatewayv1.ReportTotals_builder
	wearers map[fact.WearerID]*wearer
	pins    map[fact.PinID]*wearer
	medals  map[awardID]heldMedal // those that are not revoked
	halves  []halfTimes           // indexed by sequence
	formed  map[fact.Slot]uint64  // friendships by the time of their tap
	steps   map[fact.Day]Day
	trading trading
}

type wearer struct {
	friends       uint64
	medals        [fact.Gold + 1]bool
	hadFriend     bool
	reportedSteps bool
	erased        bool
}

type awardID struct {
	cause fact.Seq
	index uint32
}

type heldMedal struct {
	wearer *wearer
	medal  fact.Medal
}

// NewFold returns a Fold for the facts from 1 to last.
func NewFold(last fact.Seq) *Fold {
	return &Fold{
		wearers: map[fact.WearerID]*wearer{}, pins: map[fact.PinID]*wearer{}, medals: map[awardID]heldMedal{},
		halves: make([]halfTimes, last+1), formed: map[fact.Slot]uint64{}, steps: map[fact.Day]Day{},
		trading: trading{visitDays: map[fact.Seq]fact.Day{}, visited: map[fact.EditionID]Place{}},
	}
}

// Step counts the next fact.
func (f *Fold) Step(e fact.Entry) {
	f.totals.Facts++
	switch x := e.Fact.(type) {
	case fact.RulesAdopted:
		f.rules = x.Rules
	case fact.PinPaired:
		f.pins[x.Proof.Pin] = f.wearer(x.Wearer)
	case fact.WearerErased:
		if w := f.wearers[x.Wearer]; w != nil {
			w.erased = true
		}
	case fact.HalfReported:
		f.halves[e.Seq] = halfTimes{signed: toSeconds(x.Half.Time), stored: toSeconds(e.Stored)}
	case fact.StepsReported:
		if w := f.pins[x.Report.Pin]; w != nil {
			w.reportedSteps = true
		}
	case fact.FriendshipFormed:
		f.totals.FriendshipsFormed++
		f.formed[tapTime(f.halves[x.Mate], f.halves[e.Derivation.Cause]).slot()]++
		for _, w := range [...]*wearer{f.wearer(x.Lo), f.wearer(x.Hi)} {
			w.friends++
			w.hadFriend = true
		}
	case fact.FriendshipEnded:
		f.totals.FriendshipsEnded++
		f.wearer(x.Lo).friends--
		f.wearer(x.Hi).friends--
	case fact.BackgroundUnlocked:
		f.totals.BackgroundsUnlocked++
	case fact.MedalAwarded:
		f.award(awardID{e.Derivation.Cause, e.Derivation.Index}, x)
	case fact.AwardRevoked:
		f.revoke(awardID{x.Cause, x.Index})
	default:
		f.trading.step(e)
	}
}

func (f *Fold) wearer(id fact.WearerID) *wearer {
	w := f.wearers[id]
	if w == nil {
		w = &wearer{}
		f.wearers[id] = w
	}
	return w
}

func (f *Fold) award(id awardID, x fact.MedalAwarded) {
	w := f.wearer(x.Wearer)
	w.medals[x.Medal] = true
	f.medals[id] = heldMedal{w, x.Medal}
	f.totals.MedalsAwarded++
	switch x.Medal {
	case fact.Bronze:
		f.totals.BronzeAwarded++
	case fact.Silver:
		f.totals.SilverAwarded++
	case fact.Gold:
		f.totals.GoldAwarded++
	}
}

// revoke ignores backgrounds and repeated revocations.
func (f *Fold) revoke(id awardID) {
	if held, ok := f.medals[id]; ok {
		held.wearer.medals[held.medal] = false
		delete(f.medals, id)
		f.totals.MedalsRevoked++
	}
}

// StepReporters returns the wearers whose pins reported steps. The log does not record which steps counted, so the caller gets
// each wearer's days from the steps service and passes them to AddSteps.
func (f *Fold) StepReporters() []fact.WearerID {
	var list []fact.WearerID
	for id, w := range f.wearers {
		if w.reportedSteps {
			list = append(list, id)
		}
	}
	return list
}

// StepDay is one wearer's step count for one day.
type StepDay struct {
	Date        fact.Day
	Steps       uint32
	GoalReached bool
}

// AddSteps counts all days on which one wearer has steps.
func (f *Fold) AddSteps(days []StepDay) {
	if len(days) > 0 {
		f.totals.Walkers++
	}
	for _, d := range days {
		sum := f.steps[d.Date]
		sum.Walkers++
		sum.Steps += uint64(d.Steps)
		f.totals.Steps += uint64(d.Steps)
		if d.GoalReached {
			sum.GoalsReached++
			f.totals.StepGoalsReached++
		}
		f.steps[d.Date] = sum
	}
}

// SetInvitations sets the figures that come from the vault.
func (f *Fold) SetInvitations(invited, joined int) {
	f.totals.Invited, f.totals.JoinedByInvitation = uint64(invited), uint64(joined)
}

// NameFunc returns the name and organisation that a wearer consents to show. An empty name leaves the wearer anonymous.
type NameFunc func(fact.WearerID) (name, organisation string, err error)

// Report returns the report of everything counted so far. If names is nil, it names nobody. It never names an erased wearer.
func (f *Fold) Report(now fact.UnixMilli, names NameFunc) (*Report, error) {
	r := &Report{Rules: f.rules, Created: rules.LocalTime(f.rules.Zone, now), Days: f.days()}
	totals := f.totals
	totals.Joined = uint64(len(f.wearers))
	totals.FriendshipsCurrent = totals.FriendshipsFormed - totals.FriendshipsEnded
	for id, w := range f.wearers {
		if w.hadFriend {
			totals.MadeFirstFriend++
		}
		for uint64(len(r.Friends)) <= w.friends {
			r.Friends = append(r.Friends, 0)
		}
		r.Friends[w.friends]++
		if names == nil || w.erased {
			continue
		}
		name, organisation, err := names(id)
		if err != nil {
			return nil, err
		}
		if name != "" {
			r.People = append(r.People, Person{Name: name, Organisation: organisation, Friends: w.friends, Medal: w.bestMedal()})
		}
	}
	slices.SortFunc(r.People, func(a, b Person) int {
		return cmp.Or(cmp.Compare(b.Friends, a.Friends), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Organisation, b.Organisation), cmp.Compare(b.Medal, a.Medal))
	})
	r.Totals = totals.Build()
	f.trading.addTo(r)
	return r, nil
}

func (w *wearer) bestMedal() (best fact.Medal) {
	for _, m := range fact.Medals() {
		if w.medals[m] {
			best = m
		}
	}
	return best
}

func (f *Fold) days() []Day {
	dates := slices.Collect(maps.Keys(f.steps))
	for slot := range f.formed {
		dates = append(dates, rules.LocalDay(f.rules.Zone, slot))
	}
	slices.Sort(dates)
	var days []Day
	for _, date := range slices.Compact(dates) {
		day := f.steps[date]
		day.Date, day.Hours = date, hoursOf(f.rules.Zone, date, f.formed)
		for _, h := range day.Hours {
			day.Formed += h.Formed
		}
		days = append(days, day)
	}
	return days
}

package audit

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
)

// Rarity lists what organisers and operators did that affects how rare the trading pins are. The rules allow all of it, so it does not
// change the verdict.
type Rarity struct {
	// Changes lists at most MaxFindings changes in the order of the log, and is never nil. LeftOut counts the others.
	Changes []RarityChange `json:"changes"`
	LeftOut uint64         `json:"changes_left_out,omitempty"`
	// Unrecorded is the number of limited editions that have no appearance in the log. Their twins and new pictures cannot be found.
	Unrecorded int `json:"unrecorded_editions,omitempty"`
}

// RarityKind says what a [RarityChange] changed.
type RarityKind string

// The values of RarityKind.
const (
	RarityOdds       RarityKind = "ODDS"       // what packs and limited places give, or how many packs a wearer can open
	RarityLimit      RarityKind = "LIMIT"      // the limit of an edition that has copies
	RarityDays       RarityKind = "DAYS"       // the days of an edition that has copies
	RarityAppearance RarityKind = "APPEARANCE" // the name, design or picture of an edition that has copies
	RarityTwin       RarityKind = "TWIN"       // a limited edition shares its art, or shares its name with another limited one
	RarityRestore    RarityKind = "RESTORE"    // a restore, after which lost copies are issued again
)

// RarityChange is one entry of [Rarity].
type RarityChange struct {
	Seq      fact.Seq   `json:"seq"`
	Stored   string     `json:"stored"` // time at which the fact was stored, in RFC 3339
	Kind     RarityKind `json:"kind"`
	Operator string     `json:"operator"` // empty if the log names none
	Detail   string     `json:"detail"`   // in English
	// Editions lists the editions whose copies are counted. If it is empty, all limited copies are.
	Editions []fact.EditionID `json:"editions,omitempty"`
	// Before counts the copies that existed. After counts those issued until the next change of this kind to the same editions.
	Before uint64 `json:"copies_before"`
	After  uint64 `json:"copies_after"`
}

// String describes the change in English.
func (c RarityChange) String() string {
	copies := "limited copies"
	if len(c.Editions) > 0 {
		copies = "copies of " + strings.ReplaceAll(strings.Trim(fmt.Sprint(c.Editions), "[]"), " ", ", ")
	}
	return fmt.Sprintf("sequence %d: %s by %s at %s\n  %s\n  %s: %d before, %d under this change",
		c.Seq, c.Kind, cmp.Or(c.Operator, "the server"), c.Stored, c.Detail, copies, c.Before, c.After)
}

// allLimited stands for every limited edition.
const allLimited fact.EditionID = 0

// A rarityLog builds a [Rarity] from the adoptions, restores and issued copies, in the order in which they took effect.
type rarityLog struct {
	Rarity
	rules  fact.Editions
	copies map[fact.EditionID]uint64
	latest map[fact.EditionID]map[RarityKind]int // the indexes of the changes that count an edition's next copy
	seen   map[[32]byte]fact.Edition             // by the hash of any art or name that issued copies have had
	twins  map[[2]fact.EditionID]bool

	firstPack, firstEarned fact.Seq // the first packs that were not early
}

func newRarityLog() *rarityLog {
	return &rarityLog{
		Rarity: Rarity{Changes: []RarityChange{}}, copies: map[fact.EditionID]uint64{}, latest: map[fact.EditionID]map[RarityKind]int{},
		seen: map[[32]byte]fact.Edition{}, twins: map[[2]fact.EditionID]bool{}, firstPack: math.MaxUint64, firstEarned: math.MaxUint64,
	}
}

// add lists a change. It joins the same change to several editions into one entry.
func (r *rarityLog) add(c RarityChange, kind RarityKind, detail string, editions ...fact.EditionID) {
	c.Kind, c.Detail = kind, detail
	i := slices.IndexFunc(r.Changes, func(other RarityChange) bool {
		return other.Seq == c.Seq && other.Kind == kind && other.Detail == detail
	})
	if i < 0 && len(r.Changes) == MaxFindings {
		r.LeftOut++
		return
	}
	if i < 0 {
		i, r.Changes = len(r.Changes), append(r.Changes, c)
	}
	for _, id := range editions {
		if id != allLimited {
			r.Changes[i].Editions = append(r.Changes[i].Editions, id)
		}
		r.Changes[i].Before += r.copies[id]
		if r.latest[id] == nil {
			r.latest[id] = map[RarityKind]int{}
		}
		r.latest[id][kind] = i
	}
}

func (r *rarityLog) issue(e fact.Edition) {
	r.count(e.ID)
	if e.Limit != 0 {
		r.count(allLimited)
	}
}

func (r *rarityLog) count(id fact.EditionID) {
	r.copies[id]++
	for _, i := range r.latest[id] {
		r.Changes[i].After++
	}
}

func (r *rarityLog) restore(c RarityChange, f fact.Restored) {
	c.Operator = f.Operator
	r.add(c, RarityRestore, fmt.Sprintf("epoch %d: numbers that were issued after the backup can be issued again", f.Epoch), allLimited)
}

// open notes a pack as soon as it is read, which may be before earlier adoptions take effect.
func (r *rarityLog) open(seq fact.Seq, f fact.PackOpened) {
	if f.Early {
		return
	}
	r.firstPack = min(r.firstPack, seq)
	if f.Pack > 1 {
		r.firstEarned = min(r.firstEarned, seq)
	}
}

// hasStarted reports whether an adoption comes after the set-up. Under pacing, trial packs are part of the set-up: early ones, and starter
// packs at an event without an opening.
func (r *rarityLog) hasStarted(seq fact.Seq, next fact.Editions) bool {
	if !r.rules.Pacing.On() || !next.Pacing.On() {
		return len(r.copies) > 0
	}
	return r.copies[allLimited] > 0 || r.firstEarned < seq || r.rules.Pacing.First != 0 && r.firstPack < seq
}

func (r *rarityLog) adopt(c RarityChange, f fact.EditionsAdopted) {
	c.Operator = f.Operator
	old, next := r.rules, f.Editions
	started := r.hasStarted(c.Seq, next)
	odds := packChanges(old, next)
	before, after := byID(old.List), byID(next.List)
	for _, id := range slices.Sorted(maps.Keys(byID(slices.Concat(old.List, next.List)))) {
		was, is := before[id], after[id]
		if r.copies[id] > 0 && (started || is.Limit != 0) {
			r.compare(c, was, is)
		}
		if was.Weight != is.Weight || r.copies[id] == 0 && describeOdds(was) != describeOdds(is) {
			odds = append(odds, fmt.Sprintf("edition %d: %s -> %s", id, describeOdds(was), describeOdds(is)))
		}
		if r.copies[id] > 0 {
			remember(r.seen, was)
		}
	}
	if started && len(odds) > 0 {
		r.add(c, RarityOdds, strings.Join(odds, "; "), allLimited)
	}
	r.rules = next
	r.findTwins(c)
}

// compare lists the changes to an edition that has copies.
func (r *rarityLog) compare(c RarityChange, was, is fact.Edition) {
	if was.Limit == 0 && is.Limit != 0 {
		r.copies[allLimited] += r.copies[was.ID]
	}
	if was.Limit != is.Limit {
		r.add(c, RarityLimit, describeLimit(was.Limit)+" -> "+describeLimit(is.Limit), was.ID)
	}
	if was.First != is.First || was.Last != is.Last {
		r.add(c, RarityDays, describeDays(was.First, was.Last)+" -> "+describeDays(is.First, is.Last), was.ID)
	}
	if was.Appearance != is.Appearance {
		r.add(c, RarityAppearance, appearanceChange(was.Appearance, is.Appearance), was.ID)
	}
}

func (r *rarityLog) findTwins(c RarityChange) {
	r.Unrecorded = 0
	seen := maps.Clone(r.seen)
	for _, e := range r.rules.List {
		if e.Limit != 0 && !e.Appearance.Recorded() {
			r.Unrecorded++
		}
		if other, found := seen[e.Appearance.Art]; found && (e.Limit != 0 || other.Limit != 0) {
			r.addTwins(c, e.ID, other.ID, "design and picture")
		}
		if other := seen[e.Appearance.Name]; e.Limit != 0 && other.Limit != 0 && (isRenamed(e) || isRenamed(other)) {
			r.addTwins(c, e.ID, other.ID, "name")
		}
		remember(seen, e)
	}
}

func (r *rarityLog) addTwins(c RarityChange, id, other fact.EditionID, shared string) {
	if pair := [2]fact.EditionID{min(id, other), max(id, other)}; id != other && !r.twins[pair] {
		r.twins[pair] = true
		r.add(c, RarityTwin, fmt.Sprintf("edition %d has the %s of edition %d", id, shared, other), pair[:]...)
	}
}

// isRenamed reports whether an edition lacks its default name. Default names repeat after five series, with other art.
func isRenamed(e fact.Edition) bool {
	name, _ := enamel.HashEdition("", enamel.ForPacedEdition(uint32(e.ID)), nil)
	return e.Appearance.Name != name
}

// remember records which edition has each hash. It prefers the first limited one.
func remember(byHash map[[32]byte]fact.Edition, e fact.Edition) {
	for _, hash := range [][32]byte{e.Appearance.Name, e.Appearance.Art} {
		if e.Appearance.Recorded() && byHash[hash].Limit == 0 {
			byHash[hash] = e
		}
	}
}

func byID(list []fact.Edition) map[fact.EditionID]fact.Edition {
	editions := make(map[fact.EditionID]fact.Edition, len(list))
	for _, e := range list {
		editions[e.ID] = e
	}
	return editions
}

func packChanges(old, next fact.Editions) (changes []string) {
	compare := func(what string, was, is any) {
		if was != is {
			changes = append(changes, fmt.Sprintf("%s: %v -> %v", what, was, is))
		}
	}
	compare("trading on", !old.Off, !next.Off)
	compare("pack size", old.Packs.Size, next.Packs.Size)
	compare("packs per day", old.Packs.PerDay, next.Packs.PerDay)
	compare("waiting packs", old.Packs.Waiting, next.Packs.Waiting)
	compare("draw", describePacing(old.Pacing), describePacing(next.Pacing))
	return changes
}

func appearanceChange(was, is fact.Appearance) string {
	switch {
	case !was.Recorded():
		return "recorded for the first time"
	case !is.Recorded():
		return "no longer recorded"
	case was.Art == is.Art:
		return "another name"
	case was.Name == is.Name:
		return "another design or picture"
	}
	return "another name, and another design or picture"
}

func describePacing(p fact.Pacing) string {
	if !p.On() {
		return "by weight"
	}
	return fmt.Sprintf("paced for an attendance of %d, %s", p.Attendees, describeDays(p.First, p.Last))
}

func describeOdds(e fact.Edition) string {
	if e.Series == 0 && e.Limit != 0 {
		return fmt.Sprintf("at a place, %s, %s", describeLimit(e.Limit), describeDays(e.First, e.Last))
	}
	if e.Weight == 0 {
		return "not in packs"
	}
	return fmt.Sprintf("weight %d, %s, %s", e.Weight, describeLimit(e.Limit), describeDays(e.First, e.Last))
}

func describeDays(first, last fact.Day) string {
	switch {
	case first == 0 && last == 0:
		return "any day"
	case first == 0:
		return fmt.Sprintf("until %v", last)
	case last == 0:
		return fmt.Sprintf("from %v", first)
	}
	return fmt.Sprintf("%v to %v", first, last)
}

// Package wall folds the log into the state of the wall, the public display of who meets whom. The gateway's live wall and the films that
// replay it both use this fold. Create a [Wall] with [New], pass it facts with [Wall.Step], and get the changes to display from
// [Wall.Next].
//
// The wall follows these rules:
//
//  1. A wearer appears on the wall if they have consented, have a paired pin and are not erased. The wall shows at most [MaxPeople]
//     wearers, and further wearers wait for a free place.
//  2. A friendship is shown as a link between its two wearers as soon as both are on the wall.
//  3. Activity of wearers who are not on the wall is delayed by at least 30 s. A friendship that involves such a wearer appears as an
//     anonymous tap ("spark" in the code), at a random time 30 to 90 s later. The friendship's effects on friend counts, medals and ranks
//     appear after 90 s. Without these delays, a changing count would immediately reveal who took part in the tap.
//  4. A wearer who withdraws consent or is erased disappears in the next update from [Wall.Next], together with their friendships. A
//     friendship that ends also disappears in the next update.
//  5. The step leaderboard shows the highest-ranked wearers who are on the wall, and nothing about other wearers.
//  6. An enamel pin shows its background only once rule 3 lets the wall count that award.
//  7. The wall has no totals by team. The page adds up the friend counts of the people whose [Card] has a team, so the standings reveal
//     nothing about anyone else.
//  8. A rare pin from a pack names its finder if their [Card] has a design, with the same delay as a medal. Any other find is anonymous and
//     delayed like an anonymous tap. That includes every place pin, which would reveal where its finder is. The copies left fall only when
//     a find is due, and no find has its copy's number, which would reveal the delayed ones.
//  9. A worn trading pin is shown if its wearer's [Card] has a design. It appears 90 s after it was put on, because it may come from a
//     delayed meeting or find, and disappears at once.
package wall

import (
	"math/rand/v2"
	"slices"
	"time"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

const (
	// MaxPeople is how many people stand on a wall: of more nobody can tell who is who.
	MaxPeople = 5000

	// What others do shows so much later; a spark has a second of it to get to who looks.
	soonest, latest = 30 * time.Second, 90 * time.Second
)

// Heeds reports whether facts of the family may change a wall. Others need not be decoded.
func Heeds(f fact.Family) bool {
	return f == fact.Friendship || f == fact.Award || f == fact.Wearer || f == fact.Roster
}

// Card is what a wearer allows the wall to show. Every field may be empty.
type Card struct {
	Name, Organisation string
	Design             enamel.Design // complete, because the defaults depend on the wearer id, which viewers never get
	Team               string
}

// DesignMessage returns the design without its ribbon, or nil if the card has no design. A ribbon could reveal a medal early.
func (c Card) DesignMessage() *cardv1.Design {
	d := c.Design
	if d == (enamel.Design{}) {
		return nil
	}
	return cardv1.Design_builder{Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif, Background: d.Background}.Build()
}

// Wall is the state of a wall. It is used by one goroutine at a time.
type Wall struct {
	random   *rand.Rand // chooses when sparks show
	now      fact.UnixMilli
	wearers  map[fact.WearerID]*wearer
	standing map[uint32]*wearer // by place
	places   uint32             // that were given so far
	crowded  bool               // somebody may wait for a place
	totals   Totals
	walked   []Walked
	rare     rarities
	worn     map[fact.WearerID]WornPin

	late   []lateFact       // in the order of the log
	about  map[couple]int   // how many of them are about the two, or about one, who is then both
	sparks []fact.UnixMilli // when each shows

	changes
}

// couple is a pair in ascending order, or one wearer twice.
type couple [2]fact.WearerID

// lateFact waits until the wall may say what it counts.
type lateFact struct {
	due fact.UnixMilli
	fact.Entry
}

// wearer is somebody of whom a fact or a consent has told.
type wearer struct {
	id      fact.WearerID
	card    *Card // nil = they do not allow it
	paired  bool
	erased  bool
	place   uint32   // a number that nobody had before; 0 = they are not on the wall
	friends []friend // of now
	counted uint32   // of them, so far as the wall may say it
	awards  []award  // that are held, as far as that
	chosen  string   // the background
	worn    WornPin  // as far as the wall may show it
	told    *Person  // as they were in the last change; nil = in none since they came
}

type friend struct {
	*wearer
	since fact.UnixMilli
}

type award struct {
	fact.Derivation
	medal      fact.Medal // 0 = it is a background
	background string
}

// New returns an empty wall.
func New(random *rand.Rand) *Wall {
	return &Wall{
		random: random, wearers: map[fact.WearerID]*wearer{}, standing: map[uint32]*wearer{}, about: map[couple]int{}, changes: newChanges(),
		rare: rarities{issued: map[fact.EditionID]uint32{}},
	}
}

// Pass says what time it is. It may go back, as that of a log does whose clock was corrected: what waits then waits as long as before.
func (w *Wall) Pass(now fact.UnixMilli) {
	if back := w.now - now; back > 0 {
		for i := range w.late {
			w.late[i].due -= back
		}
		for i := range w.sparks {
			w.sparks[i] -= back
		}
		for i := range w.rare.delayed {
			w.rare.delayed[i].due -= back
		}
	}
	w.now = now
	for len(w.late) > 0 && w.late[0].due <= now {
		e := w.late[0].Entry
		w.late = w.late[1:]
		w.note(e.Fact, -1)
		w.count(e)
	}
}

// Allow has the wearer stand on the wall, with that card.
func (w *Wall) Allow(id fact.WearerID, c Card) {
	x := w.at(id)
	x.card = &c
	w.settle(x)
}

// Withdraw takes the wearer off the wall.
func (w *Wall) Withdraw(id fact.WearerID) {
	if x := w.wearers[id]; x != nil {
		x.card = nil
		w.settle(x)
	}
}

// Step folds a fact. It stood in the log at the time of the last Pass.
func (w *Wall) Step(e fact.Entry) {
	switch f := e.Fact.(type) {
	case fact.PinPaired:
		x := w.at(f.Wearer)
		x.paired = true
		w.settle(x)
		return
	case fact.WearerErased:
		x := w.at(f.Wearer)
		x.erased = true
		w.settle(x)
		return
	case fact.BackgroundChosen:
		x := w.at(f.Wearer)
		x.chosen = f.Background
		w.touched[x] = true
		return
	case fact.CopyIssued:
		w.issue(f)
		return
	case fact.FriendshipFormed:
		a, b := w.at(f.Lo), w.at(f.Hi)
		if !w.befriend(a, b, e.Stored) {
			return
		}
		if a.place == 0 || b.place == 0 {
			w.sparks = append(w.sparks, w.sparkTime())
		}
	case fact.FriendshipEnded:
		if !w.part(w.at(f.Lo), w.at(f.Hi)) {
			return
		}
	}
	if w.waits(e.Fact) {
		w.note(e.Fact, 1)
		w.late = append(w.late, lateFact{w.now.Add(latest), e})
		return
	}
	w.count(e)
}

// sparkTime returns a random time at which to show something anonymous that happens now.
func (w *Wall) sparkTime() fact.UnixMilli {
	return w.now.Add(soonest + time.Duration(w.random.Int64N(int64(latest-soonest-time.Second))))
}

func (w *Wall) at(id fact.WearerID) *wearer {
	x := w.wearers[id]
	if x == nil {
		x = &wearer{id: id}
		w.wearers[id] = x
	}
	return x
}

// settle puts the wearer on the wall, or takes them off it, as the rules say.
func (w *Wall) settle(x *wearer) {
	w.touched[x], w.ranked = true, true
	switch may := x.card != nil && x.paired && !x.erased; {
	case may && x.place == 0 && len(w.standing) == MaxPeople:
		w.crowded = true
	case may && x.place == 0:
		w.places++
		x.place = w.places
		w.standing[x.place] = x
		for _, f := range x.friends {
			w.join(x, f.wearer, f.since)
		}
	case !may && x.place != 0:
		if x.told != nil {
			w.gone = append(w.gone, x.place)
		}
		delete(w.standing, x.place)
		x.place, x.told = 0, nil
	}
}

// befriend reports whether the two were no friends. No tap service derives another thing, but a film may be made of any archive.
func (w *Wall) befriend(a, b *wearer, since fact.UnixMilli) bool {
	if a == b || a.friendship(b) >= 0 {
		return false
	}
	a.friends, b.friends = append(a.friends, friend{b, since}), append(b.friends, friend{a, since})
	w.join(a, b, since)
	return true
}

// part reports whether the two were friends.
func (w *Wall) part(a, b *wearer) bool {
	i, j := a.friendship(b), b.friendship(a)
	if i < 0 {
		return false
	}
	a.friends, b.friends = slices.Delete(a.friends, i, i+1), slices.Delete(b.friends, j, j+1)
	w.leave(a, b)
	return true
}

func (x *wearer) friendship(with *wearer) int {
	return slices.IndexFunc(x.friends, func(f friend) bool { return f.wearer == with })
}

// waits reports whether the wall counts the fact later: it is about somebody who is not on the wall, or another one about the same waits.
func (w *Wall) waits(f fact.Fact) bool {
	if _, ok := f.(fact.AwardRevoked); ok { // whose the award is does not stand there
		return true
	}
	c, ok := aboutWhom(f)
	return ok && (w.at(c[0]).place == 0 || w.at(c[1]).place == 0 || w.about[c] > 0)
}

func aboutWhom(f fact.Fact) (c couple, ok bool) {
	switch f := f.(type) {
	case fact.FriendshipFormed:
		return couple{f.Lo, f.Hi}, true
	case fact.FriendshipEnded:
		return couple{f.Lo, f.Hi}, true
	case fact.BackgroundUnlocked:
		return couple{f.Wearer, f.Wearer}, true
	case fact.MedalAwarded:
		return couple{f.Wearer, f.Wearer}, true
	}
	return c, false
}

// note counts the facts that wait, for waits. The awards of both follow from a friendship.
func (w *Wall) note(f fact.Fact, more int) {
	both, ok := aboutWhom(f)
	if !ok {
		return
	}
	for _, c := range []couple{both, {both[0], both[0]}, {both[1], both[1]}} {
		if w.about[c] += more; w.about[c] == 0 {
			delete(w.about, c)
		}
	}
}

// count brings the numbers up to date with the fact.
func (w *Wall) count(e fact.Entry) {
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		w.totals.Friendships++
		w.recount(f.Lo, 1)
		w.recount(f.Hi, 1)
	case fact.FriendshipEnded:
		w.totals.Friendships--
		w.recount(f.Lo, -1)
		w.recount(f.Hi, -1)
	case fact.BackgroundUnlocked:
		w.give(f.Wearer, award{Derivation: e.Derivation, background: f.Background})
	case fact.MedalAwarded:
		w.give(f.Wearer, award{Derivation: e.Derivation, medal: f.Medal})
	case fact.AwardRevoked:
		w.revoke(f)
	}
}

func (w *Wall) recount(id fact.WearerID, more int) {
	x := w.at(id)
	x.counted += uint32(more) // none is taken before it was added
	w.touched[x], w.ranked = true, true
}

func (w *Wall) give(id fact.WearerID, a award) {
	x := w.at(id)
	x.awards = append(x.awards, a)
	w.totals.hold(a.medal, 1)
	w.touched[x] = true
}

func (w *Wall) revoke(f fact.AwardRevoked) {
	for _, x := range w.wearers { // operators do that rarely
		i := slices.IndexFunc(x.awards, func(a award) bool { return a.Cause == f.Cause && a.Index == f.Index })
		if i >= 0 {
			w.totals.hold(x.awards[i].medal, -1)
			x.awards = slices.Delete(x.awards, i, i+1)
			w.touched[x] = true
			return
		}
	}
}

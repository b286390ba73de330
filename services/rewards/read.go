package rewards

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Awards describes a wearer's friend count, their awards, and their progress towards the next awards.
type Awards struct {
	Friends     uint32       // current friend count
	Medals      []Medal      // medals that have not been revoked, in the order granted
	Backgrounds []Background // all backgrounds, including revoked ones, in the order granted
	Chosen      string       // ID of the sport whose background the wearer chose to display, or "" if none

	// NextBackground is the ID of the sport whose background the wearer unlocks next, or "" if none is left.
	NextBackground string
	// ToBackground is the number of additional friends needed to unlock NextBackground. If NextBackground is set and ToBackground is 0, the
	// wearer already has enough friends, and gets the background at the next change of their friend count.
	ToBackground uint32
	// NextMedal is the next medal to earn, or 0 if none is left.
	NextMedal fact.Medal
	// ToMedal is the number of additional friends needed to earn NextMedal. If NextMedal is set and ToMedal is 0, the wearer already has
	// enough friends, and gets the medal at the next change of their friend count.
	ToMedal uint32
}

// Thresholds holds the friend counts at which awards are granted.
type Thresholds struct {
	FriendsPerBackground uint32          // number of friends needed for each additional background
	Medals               fact.Thresholds // number of friends needed for each medal
}

// ThresholdsInForce returns the friend counts at which the current rules grant awards. It returns false if no rules have been adopted.
func ThresholdsInForce(r kv.Reader) (Thresholds, bool) {
	in := inForce(r)
	return Thresholds{in.FriendsPerBackground, in.Medals}, in.adopted()
}

// AwardID identifies an award. Each award is triggered by one fact in the log, such as a FriendshipFormed fact. That fact can trigger
// several awards, so the ID consists of the triggering fact's sequence and an index.
type AwardID struct {
	Cause fact.Seq // sequence of the log entry that triggered the award
	Index uint32   // position among the awards that the same entry triggered, starting at 0
}

// Medal is a medal that a wearer holds, together with the ID of the award.
type Medal struct {
	Award AwardID    // identifies the award, for example to revoke it
	Medal fact.Medal // bronze, silver or gold
}

// Background is a background picture that was granted to a wearer, together with the ID of the award.
type Background struct {
	Award   AwardID // identifies the award, for example to revoke it
	Sport   string  // ID of the sport or collectible that the background shows
	Revoked bool    // whether an operator has revoked the award
}

// AwardedTo returns the wearer who was granted the award with the given ID, even if the award has since been revoked. It returns false if
// there is no such award.
func AwardedTo(r kv.Reader, id AwardID) (fact.WearerID, bool) {
	return awardedTo(r, id.Cause, id.Index)
}

// AwardsOf returns a wearer's awards and their progress towards the next ones. An erased wearer keeps their awards, but has no next
// background or medal. An unknown wearer is treated as having no friends and no awards yet.
func AwardsOf(r kv.Reader, w fact.WearerID) Awards {
	rec := recordOf(r, w)
	a := Awards{Friends: rec.friends}
	for _, given := range rec.all() {
		id := AwardID{given.cause, uint32(given.index)}
		if given.medal == 0 {
			a.Backgrounds = append(a.Backgrounds, Background{id, sportID(r, given.sport), given.revoked})
		} else if !given.revoked {
			a.Medals = append(a.Medals, Medal{id, given.medal})
		}
	}
	if rec.chosen != 0 {
		a.Chosen = sportID(r, rec.chosen)
	}
	if in := inForce(r); in.adopted() && !roster.Erased(r, w) {
		a.addNext(r, rec, in)
	}
	return a
}

func (a *Awards) addNext(r kv.Reader, rec record, in ruling) {
	if more, ok := rules.ToNextBackground(in.Rules, rec.friends, int(rec.given)); ok {
		for sp := range in.notIn(rec.sportsGiven()) {
			a.NextBackground, a.ToBackground = sportID(r, sp), more
			break
		}
	}
	if next, more, ok := rules.ToNextMedal(in.Rules, rec.friends, rec.medal); ok {
		a.NextMedal, a.ToMedal = next, more
	}
}

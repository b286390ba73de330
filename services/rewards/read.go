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
	Chosen      string       // sport ID of the background that the wearer chose, or "" if none is chosen

	// NextBackground is the sport ID of the next background to unlock, or "" if none is left.
	NextBackground string
	// ToBackground is the number of additional friends needed to unlock NextBackground. If it is 0, the background is already due and will
	// be granted at the next change of the friend count.
	ToBackground uint32
	// NextMedal is the next medal to earn, or 0 if none is left.
	NextMedal fact.Medal
	// ToMedal is the number of additional friends needed to earn NextMedal. If it is 0, the medal is already due and will be granted at the
	// next change of the friend count.
	ToMedal uint32
}

// Thresholds holds the friend counts at which awards are granted.
type Thresholds struct {
	FriendsPerBackground uint32          // number of friends needed for each additional background
	Medals               fact.Thresholds // number of friends needed for each medal
}

// ThresholdsInForce returns the award thresholds of the rules in force. It returns false if no rules have been adopted.
func ThresholdsInForce(r kv.Reader) (Thresholds, bool) {
	in := inForce(r)
	return Thresholds{in.FriendsPerBackground, in.Medals}, in.adopted()
}

// AwardID identifies an award by the fact that caused it and its position among the facts derived from that fact.
type AwardID struct {
	Cause fact.Seq // sequence of the fact that caused the award
	Index uint32   // position among the facts derived from Cause, starting at 0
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

// AwardedTo returns the wearer who was granted the award, even if it has since been revoked. It returns false if there is no such award.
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

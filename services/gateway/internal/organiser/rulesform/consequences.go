package rulesform

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/editions"
)

// change is a change of rules at one moment. Its methods collect the consequences, which docs/reference/rules.md explains.
type change struct {
	old, next fact.Rules
	now       fact.UnixMilli
	census
	found []*gatewayv1.RulesConsequence
}

func consequences(old, next fact.Rules, now fact.UnixMilli, people census) []*gatewayv1.RulesConsequence {
	c := change{old: old, next: next, now: now, census: people}
	c.schedule()
	c.addIf(old.QRTaps && !next.QRTaps, "qr_off", 0)
	c.addIf(old.Name != next.Name && (c.anyJoined || c.unusedLinks > 0), "renamed", 0)
	c.addIf(slices.ContainsFunc(next.Sports, c.keepsTranslation), "translation_kept", 0)
	if c.anyJoined {
		c.awards()
	}
	return c.found
}

func (c *change) addIf(applies bool, code string, count int) {
	if applies {
		c.found = append(c.found, gatewayv1.RulesConsequence_builder{Code: code, Count: uint32(count)}.Build())
	}
}

// isClosed reports whether nobody can join any more.
func isClosed(r fact.Rules, now fact.UnixMilli) bool { return r.Closes != 0 && now >= r.Closes }

// isOver reports whether the grace period has ended too.
func isOver(r fact.Rules, now fact.UnixMilli) bool {
	return r.Closes != 0 && now > r.Closes.Add(r.UploadGrace)
}

func (c *change) schedule() {
	old, next, now := c.old, c.next, c.now
	wasClosed, closed := isClosed(old, now), isClosed(next, now)
	wasOpen, early := !wasClosed && now >= old.Opens, now < next.Opens
	c.addIf(!wasClosed && closed, "closes_now", c.unusedLinks)
	if !closed && (c.anyJoined || c.unusedLinks > 0) {
		sooner := next.Closes != 0 && next.Closes < old.Closes
		c.addIf(sooner, "closes_sooner", 0)
		c.addIf(!sooner && editions.EventDays(old).ShiftTo(editions.EventDays(next)) != 0, "first_day_moves", 0)
	}
	c.addIf(!isOver(old, now) && isOver(next, now), "uploads_end", 0)
	c.addIf(isOver(old, now) && closed && !isOver(next, now), "uploads_resume", 0)
	c.addIf(wasClosed && !closed, "reopens", c.unusedLinks)
	c.addIf(early && wasOpen && c.anyJoined, "pauses", 0)
	c.addIf(early && next.Opens != old.Opens, "opens_later", 0)
	c.addIf(now < old.Opens && !early && !closed, "opens_now", 0)
	c.addIf(old.Closes != 0 && next.Closes == 0, "never_closes", 0)
	moved := func(t fact.UnixMilli) bool {
		return t != 0 && rules.FormatTime(old.Zone, t) != rules.FormatTime(next.Zone, t)
	}
	c.addIf(moved(old.Opens) || moved(old.Closes), "zone_moves", 0)
}

// keepsTranslation reports whether a renamed sport still has a translation of its old name.
func (c *change) keepsTranslation(s fact.Sport) bool {
	was, known := findSport(c.old.Sports, s.ID)
	kept := func(before, after string) bool { return before == after && after != s.English }
	return known && was.English != s.English && (kept(was.Japanese, s.Japanese) || kept(was.French, s.French))
}

// awards follows rule 8 of the rewards service: new rules apply at each wearer's next award check.
func (c *change) awards() {
	old, next := c.old, c.next
	if isOver(next, c.now) {
		c.addIf(old.Medals != next.Medals || unlocksSooner(old, next) || unlocksSooner(next, old), "results_stay", 0)
	} else {
		c.medals()
		c.addIf(unlocksSooner(old, next), "collectibles_sooner", 0)
		c.addIf(old.StarterBackgrounds > next.StarterBackgrounds || old.FriendsPerBackground < next.FriendsPerBackground, "collectibles_later", 0)
		staying := alsoIn(old.Sports, next.Sports)
		c.addIf(!slices.EqualFunc(staying, next.Sports[:len(staying)], sameID), "collectibles_reordered", 0)
	}
	c.addIf(len(missingFrom(old.Sports, next.Sports)) > 0 && (c.owners > 0 || !c.ownersCounted), "collectibles_removed", c.owners)
}

// unlocksSooner reports whether some number of friends earns more collectibles under b than under a.
func unlocksSooner(a, b fact.Rules) bool {
	for n := range uint32(len(b.Sports)) + 1 {
		if friends := n * b.FriendsPerBackground; rules.BackgroundsDue(b, friends) > rules.BackgroundsDue(a, friends) {
			return true
		}
	}
	return false
}

func (c *change) medals() {
	old, next := thresholds(c.old.Medals), thresholds(c.next.Medals)
	for i, medal := range []string{"bronze", "silver", "gold"} {
		code, count := "medal_lowered", c.qualified[i]
		if next[i] > old[i] {
			code, count = "medal_raised", c.holders[i]
		}
		if next[i] != old[i] && (count > 0 || !c.counted) {
			c.found = append(c.found, gatewayv1.RulesConsequence_builder{Code: code, Medal: medal, Count: uint32(count)}.Build())
		}
	}
}

// Package tap is the functional core of the tap service. Its fold matches the two halves of each tap and turns them into friendships.
//
// [Core] is the fold, and its comment lists the rules. [Friends], [FriendshipOf], [Blocks], [Requests] and [Totals] query the fold's view
// through a [kv.Reader]. [Check] verifies the view's invariants.
package tap

import (
	"cmp"
	"encoding/binary"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Core is the fold of the tap service. The zero value is ready to use, and all state is in the view. In the rules below, "now" is the log's
// time (see [roster.Now]). The pending_for setting of the Games is how long a half waits for its mate.
//
//  1. The fold processes each fact in three steps. It updates the roster or the time, expires overdue records, and then applies the fact's
//     own effect. A fact that these rules do not mention has no effect of its own. A TimeCorrected fact can move the time backwards or
//     forwards.
//  2. The fold stores a record of each half, except for duplicates and for halves that are refused before the search for a mate. The key is
//     the tap's ID and the half's author, which is the pin that signed the half. The record's deadline is now plus the current pending_for.
//     A record is "pending" until its mate arrives, and "done" afterwards. Either kind is "live" while now < deadline. From the deadline
//     on, the record is "overdue", even if the fold has not deleted it yet.
//  3. A TimeCorrected fact caps the deadlines of all earlier records, pending or done. The cap is the correction's storage time in the log
//     plus the current pending_for. A record that is overdue at the correction stays overdue, whatever the time is afterwards. The
//     correction does not affect later records.
//  4. An "era" is the part of the log between two time corrections. For each fact, the expiry step of rule 1 deletes at most 240 overdue
//     records, in order of era, then deadline, then sequence. Deleting a pending record refuses its half as EXPIRED. Deleting a done record
//     derives no fact, because its half already has an outcome.
//  5. The table in docs/architecture.md#the-tap-fold decides the outcome of a reported half. The first of its rows 0 to 12 that applies is
//     used (see table.go). A half's mate is the record that the peer pin signed for the same tap. Only a pending, live mate can match. Both
//     halves then get the same outcome. If both are refused, the older half's HalfRefused fact comes first.
//  6. A RulesAdopted fact applies to later facts, and does not change existing deadlines. Until rules with a positive pending_for are
//     adopted, every half is refused as CLOSED. (A real log always starts with rules.)
//  7. A paired pin identifies its wearer permanently, even after the pin is retired or the wearer is erased. This applies to commands, and
//     to a half whose mate arrives after the half's author was retired. Erasing a wearer ends no friendship.
//  8. An Unfriended command ends the friendship that it names. It takes effect only if that friendship is current, the command's wearer is
//     one of the two friends, and the command's pin belongs to that wearer.
//  9. A Blocked or Unblocked command takes effect only if its After field equals the sequence that [LastBlock] returns for the two wearers.
//     A command based on stale state therefore changes nothing. For Blocked, the command's pin must belong to the blocking wearer, and the
//     target must be another wearer who has or once had a pin. Blocked ends their friendship, if any. If the target is already blocked,
//     Blocked updates the watermarks of rule 10. Unblocked takes effect only if the wearer currently blocks the target. Either wearer may
//     block the other, and one block is enough to prevent a friendship.
//  10. Counter watermarks prevent a delayed half from restoring a friendship that a wearer ended. When an Unfriended, Blocked or Unblocked
//     command takes effect, the fold stores a watermark for each pin of the command's wearer, including retired pins. These watermarks
//     apply only to taps between the same two wearers. A pin's watermark is the largest of three values: its previous watermark, the
//     command's counter if the command names that pin, and the highest counter in any earlier half from that pin, whatever the outcome. A
//     friendship forms only if both halves are new enough. A half is new enough if its counter is above its pin's watermark, if the pin was
//     paired after the wearer's last such command, or if there was no such command. Watermarks are never deleted.
//  11. A FriendshipRevoked command ends the friendship that it names, if that friendship is current. The two wearers can never become
//     friends again. They can still block each other, and their halves are then refused as BLOCKED instead of REVOKED.
//  12. A friendship's ID is the sequence of the half that arrived second, called the friendship's "cause". A current friendship appears in
//     the friend lists of both wearers, which are ordered newest first.
//  13. A pending half from a QR scan is also indexed as a tap request to the scanned pin (see [Requests]). The index affects no outcome.
//
// The fold ignores the session and operator of a command, and a Restored fact has no effect of its own.
type Core struct {
	expiries int // per fact; 0 = expiriesPerFact. Tests lower it: faults in the order of expiries hide behind a large one.
}

// expiriesPerFact bounds what a step derives: 240 expiries, one more by row 0, and two refusals are below the 256 that
// a step may return.
const expiriesPerFact = 240

// Name returns the name of the service, "tap".
func (Core) Name() string { return "tap" }

// ActsOn returns the fact families that the fold processes: tap, roster and time.
func (Core) ActsOn() []fact.Family { return []fact.Family{fact.Tap, fact.Roster, fact.Clock} }

// Derives returns the family of the facts that the fold derives, [fact.Friendship].
func (Core) Derives() fact.Family { return fact.Friendship }

// Step applies one fact to the view in tx and returns the facts derived from it, at most 256. It handles every fact without failing.
func (c Core) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	before := Totals(tx)
	s := step{tx: tx, seq: e.Seq, eras: getEras(tx), tally: before}
	if _, corrected := e.Fact.(fact.TimeCorrected); corrected {
		s.correct(roster.Now(tx), e.Stored)
	}
	roster.Apply(tx, e)
	s.now = roster.Now(tx)
	s.expire(cmp.Or(c.expiries, expiriesPerFact))
	switch f := e.Fact.(type) {
	case fact.RulesAdopted:
		s.adopt(f.Rules)
	case fact.HalfReported:
		s.report(f.Half)
	case fact.Unfriended:
		s.unfriend(f)
	case fact.Blocked:
		s.block(f)
	case fact.Unblocked:
		s.unblock(f)
	case fact.FriendshipRevoked:
		s.revoke(f)
	}
	if s.tally != before {
		tx.Put(bucketTotal, tallyKey, s.tally.encode())
	}
	return s.derived
}

// step is one fact on its way through the fold.
type step struct {
	tx      kv.Tx
	seq     fact.Seq
	now     fact.UnixMilli
	eras    eras
	tally   Tally
	derived []fact.Fact
}

func (s *step) derive(f fact.Fact) { s.derived = append(s.derived, f) }

func (s *step) adopt(r fact.Rules) {
	in := schedule{pendingFor: r.PendingFor, window: rules.WindowOf(r)}
	s.tx.Put(bucketSchedule, scheduleKey, in.encode())
}

func (s *step) unfriend(f fact.Unfriended) {
	friendship, known := FriendshipByCause(s.tx, f.Friendship)
	if !known || !friendship.Current() || !friendship.of(f.Wearer) || !s.owns(f.Wearer, f.Pin) {
		return
	}
	p := getPair(s.tx, friendship.Lo, friendship.Hi)
	s.mark(&p, f.Wearer, mark{pin: f.Pin, counter: f.Counter})
	s.end(friendship, fact.EndedUnfriended, f.Wearer)
	p.standing = apart
	s.keepPair(p)
}

func (s *step) block(f fact.Blocked) {
	p := getPair(s.tx, f.Wearer, f.Other)
	by := p.of(f.Wearer)
	if f.Other == f.Wearer || f.After != by.block || !s.owns(f.Wearer, f.Pin) || !s.everHadPin(f.Other) {
		return
	}
	by.block, by.blocked = s.seq, true
	s.tx.Put(bucketBlocked, pairKey(f.Wearer, f.Other), binary.BigEndian.AppendUint64(nil, uint64(s.seq)))
	s.mark(&p, f.Wearer, mark{pin: f.Pin, counter: f.Counter})
	if p.standing == friends {
		friendship, _ := FriendshipByCause(s.tx, p.cause)
		s.end(friendship, fact.EndedBlocked, f.Wearer)
		p.standing = apart
	}
	s.keepPair(p)
}

func (s *step) unblock(f fact.Unblocked) {
	p := getPair(s.tx, f.Wearer, f.Other)
	by := p.of(f.Wearer)
	if !by.blocked || f.After != by.block {
		return
	}
	by.block, by.blocked = s.seq, false
	s.tx.Delete(bucketBlocked, pairKey(f.Wearer, f.Other))
	s.mark(&p, f.Wearer, mark{})
	s.keepPair(p)
}

func (s *step) revoke(f fact.FriendshipRevoked) {
	friendship, known := FriendshipByCause(s.tx, f.Friendship)
	if !known || !friendship.Current() {
		return
	}
	p := getPair(s.tx, friendship.Lo, friendship.Hi)
	s.end(friendship, fact.EndedRevoked, fact.WearerID{})
	p.standing = revoked
	s.keepPair(p)
}

// owns reports whether the pin was paired with the wearer.
func (s *step) owns(w fact.WearerID, id fact.PinID) bool {
	pin, registered := roster.PinByID(s.tx, id)
	return registered && pin.Paired != 0 && pin.Wearer == w
}

// everHadPin reports whether a pin was ever paired with the wearer.
func (s *step) everHadPin(w fact.WearerID) bool {
	for range roster.PinsOf(s.tx, w) {
		return true
	}
	return false
}

// mark leaves the marks of a command of the wearer, which gave the one that is named.
func (s *step) mark(p *pair, w fact.WearerID, given mark) {
	by := p.of(w)
	by.last = s.seq
	var marks []mark
	for id, pin := range roster.PinsOf(s.tx, w) {
		m := mark{pin: id, counter: max(by.mark(id), pin.Counter)}
		if id == given.pin {
			m.counter = max(m.counter, given.counter)
		}
		if m.counter > 0 {
			marks = append(marks, m)
		}
	}
	by.marks = marks
}

// end takes the friendship out of force. What the pair is from then on is the caller's to say. Of a revocation, nobody is
// the author.
func (s *step) end(f Friendship, ending fact.Ending, author fact.WearerID) {
	s.derive(fact.FriendshipEnded{Lo: f.Lo, Hi: f.Hi, Friendship: f.Cause, Ending: ending})
	s.tally.Friendships--
	f.Ended, f.Ending, f.by = s.seq, ending, f.sideOf(author)
	s.keepFriendship(f)
	removeFriend(s.tx, f.Lo, f.Cause)
	removeFriend(s.tx, f.Hi, f.Cause)
}

// form makes the two halves' wearers friends.
func (s *step) form(p pair, mate, own half) {
	s.derive(fact.FriendshipFormed{Lo: p.lo, Hi: p.hi, Tap: own.tap, Mate: mate.seq})
	s.tally.Friendships++
	s.tally.FriendshipsFormed++
	s.keepFriendship(Friendship{Cause: s.seq, Mate: mate.seq, Lo: p.lo, Hi: p.hi, Tap: own.tap})
	addFriend(s.tx, p.lo, Friend{p.hi, s.seq})
	addFriend(s.tx, p.hi, Friend{p.lo, s.seq})
	p.cause, p.standing = s.seq, friends
	s.keepPair(p)
}

func (s *step) keepPair(p pair) { s.tx.Put(bucketPair, pairKey(p.lo, p.hi), p.encode()) }

func (s *step) keepFriendship(f Friendship) {
	s.tx.Put(bucketFriendship, friendshipKey(f.Cause), f.encode())
}

// of reports whether the wearer is one of the two.
func (f Friendship) of(w fact.WearerID) bool { return f.sideOf(w) != 0 }

// sideOf returns 1 for the lower wearer, 2 for the higher one, and 0 for anybody else.
func (f Friendship) sideOf(w fact.WearerID) byte {
	switch w {
	case f.Lo:
		return 1
	case f.Hi:
		return 2
	}
	return 0
}

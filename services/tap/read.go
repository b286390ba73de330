package tap

import (
	"bytes"
	"encoding/binary"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// Friend is one entry in a wearer's friend list.
type Friend struct {
	Wearer     fact.WearerID // the friend's ID
	Friendship fact.Seq      // the friendship's ID, which is the sequence of the half that formed it
}

// Friends returns a page of at most limit of the wearer's friends, newest friendship first. Pass 0 as after for the first page. For the
// next page, pass the Friendship field of the last entry. Friends reads only the part of the list that the page needs.
func Friends(r kv.Reader, wearer fact.WearerID, after fact.Seq, limit int) []Friend {
	from := after - 1 // 0-1 wraps to the newest friendship that there could be
	var list []Friend
	fill := func(lines run) (full bool) {
		for _, f := range lines.all() {
			if f.Friendship <= from && len(list) < limit {
				list = append(list, f)
			}
		}
		return len(list) >= limit
	}
	if _, newest := newestFriends(r, wearer); fill(newest) {
		return list
	}
	for _, older := range olderFriends(r, wearer, from) {
		if fill(older) {
			break
		}
	}
	return list
}

// FriendCount returns the wearer's current number of friends. It reads a single key.
func FriendCount(r kv.Reader, wearer fact.WearerID) uint32 {
	count, _ := newestFriends(r, wearer)
	return count
}

// Friendship describes a current or ended friendship, and identifies the two halves that formed it.
type Friendship struct {
	Cause  fact.Seq      // sequence of the half that arrived second; serves as the friendship's ID
	Mate   fact.Seq      // sequence of the half that arrived first
	Lo, Hi fact.WearerID // the two wearers, in ascending order of ID
	Tap    fact.TapID    // ID of the tap that formed the friendship
	Ended  fact.Seq      // sequence of the command that ended the friendship, or 0 if it is current
	// Ending is how the friendship ended, or 0 if it is current. It can reveal a block, so use [Friendship.EndingFor] for any value that a
	// wearer will see.
	Ending fact.Ending
	by     byte // who ended it, as in sideOf
}

// EndingFor returns how the friendship ended, as it may be shown to wearer w. If a block ended it, only the wearer who blocked gets
// [fact.EndedBlocked]. Everyone else gets [fact.EndedUnfriended].
func (f Friendship) EndingFor(w fact.WearerID) fact.Ending {
	if f.Ending == fact.EndedBlocked && f.sideOf(w) != f.by {
		return fact.EndedUnfriended
	}
	return f.Ending
}

// LastBlock returns the sequence of the wearer's last Blocked or Unblocked command about the other wearer that took effect, or 0 if there
// is none. It also reports whether the wearer currently blocks the other. The next such command takes effect only if its After field equals
// the returned sequence.
func LastBlock(r kv.Reader, wearer, other fact.WearerID) (last fact.Seq, blocked bool) {
	p := getPair(r, wearer, other)
	by := p.of(wearer)
	return by.block, by.blocked
}

// Block is one entry in the list of people whom a wearer has blocked.
type Block struct {
	Other   fact.WearerID // the blocked wearer
	Blocked fact.Seq      // sequence of the latest Blocked command that took effect
}

// Blocks returns a page of at most limit of the wearer's current blocks, ordered by the blocked wearer's ID. Pass the zero ID as after for
// the first page. For the next page, pass the Other field of the last entry.
func Blocks(r kv.Reader, wearer, after fact.WearerID, limit int) []Block {
	var list []Block
	for k, v := range r.Scan(bucketBlocked, wearer[:], pairKey(wearer, after)) {
		other := fact.WearerID(k[wearerSize:])
		if other == after {
			continue
		}
		if len(list) >= limit {
			break
		}
		list = append(list, Block{other, fact.Seq(binary.BigEndian.Uint64(v))})
	}
	return list
}

// Current reports whether the friendship has not ended.
func (f Friendship) Current() bool { return f.Ended == 0 }

// FriendshipByCause returns the current or ended friendship that was formed by the half at sequence cause. It returns false if that fact
// formed no friendship.
func FriendshipByCause(r kv.Reader, cause fact.Seq) (Friendship, bool) {
	k := friendshipKey(cause)
	v := r.Get(bucketFriendship, k)
	if v == nil {
		return Friendship{}, false
	}
	return decodeFriendship(k, v), true
}

// FriendshipOf returns the current friendship between two wearers, given in either order. It returns false if they are not friends.
func FriendshipOf(r kv.Reader, a, b fact.WearerID) (Friendship, bool) {
	p := getPair(r, a, b)
	if p.standing != friends {
		return Friendship{}, false
	}
	return FriendshipByCause(r, p.cause)
}

// Tally holds the totals of the tap service: the number of halves by outcome, and the number of friendships.
type Tally struct {
	Halves uint64 // number of halves in the log

	// Each half is counted in exactly one of the six outcome fields from Matched to Refused.
	Matched        uint64                      // halves that formed a friendship
	AlreadyFriends uint64                      // halves whose wearers were already friends
	Duplicate      uint64                      // halves that repeated an earlier half
	Expired        uint64                      // halves whose mate did not arrive before the deadline
	Pending        uint64                      // halves that are waiting for their mate
	Refused        [fact.RefusedExpired]uint64 // refused halves, indexed by fact.Refusal; excludes expired halves

	Friendships       uint64 // number of current friendships
	FriendshipsFormed uint64 // number of friendships ever formed, including those that have ended
}

// Outcomes returns the sum of all outcome counts. In a consistent view it equals t.Halves, because every half has exactly one outcome.
func (t Tally) Outcomes() uint64 {
	sum := t.Matched + t.AlreadyFriends + t.Duplicate + t.Expired + t.Pending
	for _, n := range t.Refused {
		sum += n
	}
	return sum
}

// Totals returns the view's counts of halves and friendships. It reads a single key.
func Totals(r kv.Reader) Tally {
	v := r.Get(bucketTotal, tallyKey)
	if v == nil {
		return Tally{}
	}
	return decodeTally(v)
}

// Waiting is a cursor for [NextPending], which scans the records of halves in order of expiry. The zero value is the start of the scan.
type Waiting struct {
	key []byte
	// Since is the log's time when the fold processed the pending half at the cursor, or 0 if the scan has found no pending half. It is
	// computed as the half's deadline minus the pending_for setting of the rules in force, so it is inexact if that setting has changed.
	Since fact.UnixMilli
}

// NextPending finds the first pending half at or after the given cursor, in order of expiry. The argument "most" limits how many records it
// examines, including records of halves that are no longer pending. If NextPending finds a pending half, at.Since is nonzero. If it reaches
// the limit first, more is true, and the caller should call again with the returned cursor.
//
// Newer halves expire later, unless the pending_for setting in the rules has changed. A caller that polls for the oldest pending half can
// therefore resume from its previous cursor.
func NextPending(r kv.Reader, from Waiting, most int) (at Waiting, more bool) {
	at = Waiting{key: from.key}
	for k, v := range r.Scan(bucketDue, nil, from.key) {
		at.key = bytes.Clone(k)
		if most--; most < 0 {
			return at, true
		}
		if len(r.Get(bucketHalf, v)) >= pendingSize {
			deadline, _ := decodeDueKey(k)
			at.Since = deadline.Add(-getSchedule(r).pendingFor)
			return at, false
		}
	}
	return at, false
}

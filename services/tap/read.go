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

// Friends returns one page of the wearer's friend list, newest friendship first. The page has at most limit entries. The "after" argument
// is the page cursor: 0 for the first page, or the Friendship field of the previous page's last entry. Friends reads only the part of the
// list that the page needs.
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
	// Ending is how the friendship ended, or 0 if the friendship is current. This field can reveal a block, so do not show it to a wearer.
	// Use [Friendship.EndingFor] instead.
	Ending fact.Ending
	by     byte // who ended it, as in sideOf
}

// EndingFor returns f.Ending in a form that is safe to show to wearer w. A block must stay secret, so only the wearer who blocked gets
// [fact.EndedBlocked]. Everyone else gets [fact.EndedUnfriended] in its place.
func (f Friendship) EndingFor(w fact.WearerID) fact.Ending {
	if f.Ending == fact.EndedBlocked && f.sideOf(w) != f.by {
		return fact.EndedUnfriended
	}
	return f.Ending
}

// LastBlock returns the state of one wearer's block on another. The "blocked" result reports whether wearer currently blocks other. The
// "last" result is the sequence of the latest Blocked or Unblocked command by wearer about other that took effect, or 0 if there is none. A
// new Blocked or Unblocked command takes effect only if its After field equals "last".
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

// Blocks returns one page of the people whom the wearer currently blocks, ordered by their wearer ID. The page has at most limit entries.
// The "after" argument is the page cursor: the zero ID for the first page, or the Other field of the previous page's last entry.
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

// Current reports whether the friendship still exists, that is, whether f.Ended is 0.
func (f Friendship) Current() bool { return f.Ended == 0 }

// FriendshipByCause looks up a current or ended friendship by its ID, [Friendship.Cause]. The ID is the sequence of the half that completed
// the tap. FriendshipByCause returns false if the fact at that sequence formed no friendship.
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

// Waiting is the cursor of [NextPending]. It marks a position in the list of stored halves, which is ordered by expiry. The zero value is
// the start of the list.
type Waiting struct {
	key []byte
	// Since is the log's time at which the half at the cursor began to wait, or 0 if no pending half was found. The value is the half's
	// deadline minus the current waiting period (pending_for in the rules). It is therefore inexact if that period has changed.
	Since fact.UnixMilli
}

// NextPending finds the first pending half at or after the cursor "from". A half is pending while it waits for its mate. NextPending scans
// the stored halves in order of expiry, and examines at most "most" of them, pending or not.
//
// NextPending returns the cursor "at" where the scan stopped. There are three cases:
//   - If at.Since is nonzero, the cursor points to a pending half.
//   - If "more" is true, the scan reached its limit. Call NextPending again with the new cursor to continue.
//   - Otherwise there are no more pending halves.
//
// A caller that polls for the oldest pending half can resume from its previous cursor, because new halves are added at the end of the list.
// This does not hold if the waiting period (pending_for in the rules) has been shortened.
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

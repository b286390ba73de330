package tap

import (
	"encoding/binary"
	"iter"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// A wearer's list of friends is kept in runs, newest first, since a key takes more of the file than a friend does. The newest
// run stands behind the count, so that a friend more is one write; once it is full it gets a key of its own, by its oldest
// friendship. That key stays while friendships of the run end, and goes with the last one.

// run is lines of a list, newest first: cause 8, friend 16.
type run []byte

const (
	lineSize = 8 + wearerSize
	fullRun  = 16 * lineSize
)

func (f Friend) line() run {
	return append(binary.BigEndian.AppendUint64(make([]byte, 0, lineSize), uint64(f.Friendship)), f.Wearer[:]...)
}

// at returns the line at the offset.
func (r run) at(offset int) Friend {
	return Friend{Friendship: fact.Seq(binary.BigEndian.Uint64(r[offset:])), Wearer: fact.WearerID(r[offset+8:])}
}

// all goes through the lines, each with its offset.
func (r run) all() iter.Seq2[int, Friend] {
	return func(yield func(int, Friend) bool) {
		for offset := 0; offset < len(r) && yield(offset, r.at(offset)); offset += lineSize {
		}
	}
}

// without returns the other lines than that of the friendship, and whether it had one.
func (r run) without(cause fact.Seq) (run, bool) {
	for offset, f := range r.all() {
		if f.Friendship == cause {
			return slices.Concat(r[:offset], r[offset+lineSize:]), true
		}
	}
	return r, false
}

// newestFriends returns how many friends the wearer has, and the newest run, which may be empty.
func newestFriends(r kv.Reader, w fact.WearerID) (count uint32, newest run) {
	v := r.Get(bucketFriend, w[:])
	if v == nil {
		return 0, nil
	}
	return decodeCount(v), v[countSize:]
}

// olderFriends goes through the wearer's other runs and their keys, from that on in which the friendship would stand.
func olderFriends(r kv.Reader, w fact.WearerID, cause fact.Seq) iter.Seq2[[]byte, []byte] {
	return r.Scan(bucketFriend, w[:], friendKey(w, cause))
}

// addFriend puts a friendship at the top of the wearer's list. It is newer than all that are there.
func addFriend(tx kv.Tx, w fact.WearerID, f Friend) {
	count, newest := newestFriends(tx, w)
	if len(newest) == fullRun {
		tx.Put(bucketFriend, friendKey(w, newest.at(fullRun-lineSize).Friendship), newest)
		newest = nil
	}
	tx.Put(bucketFriend, w[:], slices.Concat(encodeCount(count+1), f.line(), newest))
}

// removeFriend takes a friendship out of the wearer's list, in which it stands.
func removeFriend(tx kv.Tx, w fact.WearerID, cause fact.Seq) {
	count, newest := newestFriends(tx, w)
	newest, found := newest.without(cause)
	if count > 1 {
		tx.Put(bucketFriend, w[:], slices.Concat(encodeCount(count-1), newest))
	} else {
		tx.Delete(bucketFriend, w[:])
	}
	if found {
		return
	}
	var key, rest []byte
	for k, older := range olderFriends(tx, w, cause) {
		key = slices.Clone(k)
		rest, _ = run(older).without(cause)
		break
	}
	if len(rest) > 0 {
		tx.Put(bucketFriend, key, rest)
	} else {
		tx.Delete(bucketFriend, key)
	}
}

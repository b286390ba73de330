package tap

import (
	"encoding/binary"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// A pending QR half is a request to the pin that it names. The index holds one request per peer pin and author wearer,
// so an author who signs many halves takes one entry. A replaced half stays pending and can still be matched.

// maxRequestScan limits the index entries that one call of Requests examines. It exceeds the largest page.
const maxRequestScan = 1000

// Request is a tap request. The sender scanned the recipient's QR code and signed a half, which is still pending. The recipient accepts the
// request by signing the other half of the tap.
type Request struct {
	Seq       fact.Seq      // sequence of the pending half
	Pin       fact.PinID    // the sender's pin, which signed the half
	Wearer    fact.WearerID // the sender, who scanned the QR code
	Nonce     fact.Nonce    // the sender's random value for this tap
	PeerNonce fact.Nonce    // the recipient's random value for this tap, from the scanned QR code
	// FormerFriend is true if the two wearers were once friends, or if the recipient once blocked the sender. An app must not accept such a
	// request automatically. Past blocks by the sender do not count, because the recipient must not learn of them.
	FormerFriend bool
}

// Requests returns one page of the tap requests that were sent to the given pin and can still be accepted, newest first. The page has at
// most limit entries.
//
// The "after" argument is the page cursor, and is 0 for the first page. The "next" result is the cursor for the following page, or 0 at the
// end of the list. Each call examines at most 1,000 stored requests, so a page may be short or empty before the end.
func Requests(r kv.Reader, pin fact.PinID, after fact.Seq, limit int) (list []Request, next fact.Seq) {
	now, eras := roster.Now(r), getEras(r)
	recipient, active := activeWearer(r, pin)
	if !active || !getSchedule(r).open(now) {
		return nil, 0
	}
	scanned := 0
	for _, v := range r.Scan(bucketRequest, pin[:], requestKey(pin, after-1)) { // 0-1 wraps to the largest sequence
		if len(list) == limit || scanned == maxRequestScan {
			return list, next
		}
		h, req := decodeRequest(r, v)
		scanned, next = scanned+1, h.seq
		p := getPair(r, recipient, h.wearer)
		if !eras.at(h.seq).overdue(h.deadline, now) && answerable(r, p, h) {
			req.FormerFriend = p.cause != 0 || p.of(recipient).block != 0
			list = append(list, req)
		}
	}
	return list, 0
}

// answerable reports whether the half may be shown to the other wearer of the pair. A new mate would then form a
// friendship: addRequest has checked the counter marks, and they change only with a later command.
func answerable(r kv.Reader, p pair, h half) bool {
	_, active := activeWearer(r, h.author)
	return active && p.lo != p.hi && p.standing == apart && !p.sides[0].blocked && !p.sides[1].blocked &&
		h.seq > max(p.sides[0].last, p.sides[1].last)
}

// activeWearer returns the pin's wearer, and whether the pin is paired and in service and the wearer is not erased.
func activeWearer(r kv.Reader, id fact.PinID) (fact.WearerID, bool) {
	pin, _ := roster.PinByID(r, id)
	return pin.Wearer, pin.Paired != 0 && pin.Retired == 0 && !roster.Erased(r, pin.Wearer)
}

// Relation describes whether a wearer is friends with another wearer or blocks them. It contains only what the first wearer is allowed to
// know. See [RelationOf].
type Relation struct {
	Friends     bool // whether the two wearers are friends now
	EverFriends bool // whether the two wearers are, or ever were, friends
	Blocked     bool // whether the first wearer currently blocks the other
}

// RelationOf returns the relationship between two wearers, as seen by the first. The result never reveals that the second wearer has
// blocked the first. If that block ended a friendship, the result is the same as after an unfriending.
func RelationOf(r kv.Reader, wearer, other fact.WearerID) Relation {
	p := getPair(r, wearer, other)
	return Relation{Friends: p.standing == friends, EverFriends: p.cause != 0, Blocked: p.of(wearer).blocked}
}

// addRequest indexes a half that has just become pending, if it is a QR half. It skips a half that was signed before its
// author's last unfriend, block or unblock: that half can form nothing, and must not replace one that can.
func (s *step) addRequest(h half, nonce, peerNonce fact.Nonce) {
	if !h.qr {
		return
	}
	if peer, _ := roster.PinByID(s.tx, h.peer); !higher(s.tx, getPair(s.tx, h.wearer, peer.Wearer), h) {
		return
	}
	if old := currentRequest(s.tx, h.peer, h.wearer); old != 0 {
		s.tx.Delete(bucketRequest, requestKey(h.peer, old))
	}
	s.tx.Put(bucketRequest, requestKey(h.peer, h.seq), slices.Concat(halfKey(h.tap, h.author), nonce[:], peerNonce[:]))
	s.tx.Put(bucketRequester, requesterKey(h.peer, h.wearer), binary.BigEndian.AppendUint64(nil, uint64(h.seq)))
}

// removeRequest removes a half that stops being pending from the index, if it is there.
func (s *step) removeRequest(h half) {
	if h.qr && currentRequest(s.tx, h.peer, h.wearer) == h.seq {
		s.tx.Delete(bucketRequest, requestKey(h.peer, h.seq))
		s.tx.Delete(bucketRequester, requesterKey(h.peer, h.wearer))
	}
}

// currentRequest returns the sequence of the author's indexed request to the peer; 0 = none.
func currentRequest(r kv.Reader, peer fact.PinID, author fact.WearerID) fact.Seq {
	v := r.Get(bucketRequester, requesterKey(peer, author))
	if v == nil {
		return 0
	}
	return fact.Seq(binary.BigEndian.Uint64(v))
}

func requesterKey(peer fact.PinID, author fact.WearerID) []byte {
	return slices.Concat(peer[:], author[:])
}

// requestKey inverts the sequence so that the newest request sorts first.
func requestKey(peer fact.PinID, seq fact.Seq) []byte {
	return binary.BigEndian.AppendUint64(peer[:], ^uint64(seq))
}

func decodeRequestKey(k []byte) (peer fact.PinID, seq fact.Seq) {
	return fact.PinID(k), fact.Seq(^binary.BigEndian.Uint64(k[pinSize:]))
}

// decodeRequest reads an index value and the half record that it names.
func decodeRequest(r kv.Reader, v []byte) (half, Request) {
	key, nonces := v[:halfKeySize], v[halfKeySize:]
	h := decodeHalf(key, r.Get(bucketHalf, key))
	return h, Request{Seq: h.seq, Pin: h.author, Wearer: h.wearer, Nonce: fact.Nonce(nonces), PeerNonce: fact.Nonce(nonces[nonceSize:])}
}

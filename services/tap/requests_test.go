package tap

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

// scanned returns the author's QR half of a tap.
func scanned(author, peer, tap string, counter fact.Counter) fact.HalfReported {
	f := reported(author, peer, tap, counter)
	f.Half.Link = fact.LinkQR
	return f
}

func (w *world) annasRequests(after fact.Seq, limit int) (list []Request, next fact.Seq) {
	w.view(func(r view.Reader) { list, next = Requests(r, pinOf("anna"), after, limit) })
	return list, next
}

func (w *world) blocks(by, other string) {
	w.fold(fact.Blocked{Wearer: wearerOf(by), Pin: pinOf(by), Other: wearerOf(other), After: w.lastBlock(wearerOf(by), wearerOf(other))})
}

func (w *world) unblocks(by, other string) {
	w.fold(fact.Unblocked{Wearer: wearerOf(by), Other: wearerOf(other), After: w.lastBlock(wearerOf(by), wearerOf(other))})
}

// TestRequests checks whether Anna sees Ben's scan, given what happened before and after it. A visible request must form
// a friendship when she answers it.
func TestRequests(t *testing.T) {
	type story func(*world)
	facts := func(list ...fact.Fact) story { return func(w *world) { w.fold(list...) } }
	befriend := facts(reported("anna", "ben", "old", 1), reported("ben", "anna", "old", 1))
	unfriend := func(counter fact.Counter) story {
		return func(w *world) {
			befriend(w)
			w.fold(fact.Unfriended{Wearer: wearerOf("ben"), Pin: pinOf("ben"), Counter: counter, Friendship: w.seq})
		}
	}
	block := func(by, other string) story { return func(w *world) { w.blocks(by, other) } }
	unblock := func(by, other string) story { return func(w *world) { w.blocks(by, other); w.unblocks(by, other) } }
	hours := func(n int) fact.Fact {
		return fact.TimePassed{Time: fact.UnixMilli(1).Add(time.Duration(n) * time.Hour)}
	}
	for name, tt := range map[string]struct {
		before, after   story
		visible, former bool
	}{
		"strangers":               {visible: true},
		"hours later":             {after: facts(hours(23)), visible: true},
		"delivered twice":         {after: facts(scanned("ben", "anna", "qr", 5)), visible: true},
		"replaces an older scan":  {before: facts(scanned("ben", "anna", "older", 4)), visible: true},
		"older scan expires":      {before: facts(scanned("ben", "anna", "older", 4), hours(2)), after: facts(hours(25)), visible: true},
		"replaces a second pin's": {before: facts(registered("tablet"), paired("tablet", "ben"), scanned("tablet", "anna", "older", 1)), visible: true},
		"former friend":           {before: unfriend(1), visible: true, former: true},
		"stale scan comes later":  {before: unfriend(3), after: facts(scanned("ben", "anna", "stale", 2)), visible: true, former: true},
		"recipient had blocked":   {before: unblock("anna", "ben"), visible: true, former: true},
		"author had blocked":      {before: unblock("ben", "anna"), visible: true},

		"expired":                  {after: facts(hours(24))},
		"answered":                 {after: facts(scanned("anna", "ben", "qr", 1))},
		"already friends":          {before: befriend},
		"friends since":            {after: befriend},
		"unfriended since":         {after: unfriend(0)},
		"signed before unfriend":   {before: unfriend(5)},
		"recipient blocks":         {before: block("anna", "ben")},
		"author blocks":            {before: block("ben", "anna")},
		"blocked since":            {after: block("anna", "ben")},
		"recipient unblocks since": {after: unblock("anna", "ben")},
		"author unblocks since":    {after: unblock("ben", "anna")},
		"revoked":                  {before: func(w *world) { befriend(w); w.fold(fact.FriendshipRevoked{Friendship: w.seq}) }},
		"author retired":           {after: facts(fact.PinRetired{Pin: pinOf("ben")})},
		"author erased":            {after: facts(fact.WearerErased{Wearer: wearerOf("ben")})},
		"recipient retired":        {after: facts(fact.PinRetired{Pin: pinOf("anna")})},
		"recipient erased":         {after: facts(fact.WearerErased{Wearer: wearerOf("anna")})},
		"closed":                   {after: facts(fact.RulesAdopted{Rules: fact.Rules{PendingFor: time.Hour, Closes: 2}}, hours(1))},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.people("anna", "ben")
			if tt.before != nil {
				tt.before(w)
			}
			scan := scanned("ben", "anna", "qr", 5)
			w.fold(scan)
			var want []Request
			if tt.visible {
				want = []Request{{w.seq, pinOf("ben"), wearerOf("ben"), scan.Half.Nonce, scan.Half.PeerNonce, tt.former}}
			}
			if tt.after != nil {
				tt.after(w)
			}
			w.check()
			if got, next := w.annasRequests(0, 10); !slices.Equal(got, want) || next != 0 {
				t.Fatalf("got %+v and next %d, want %+v", got, next, want)
			}
			if w.fold(scanned("anna", "ben", "qr", 9)); tt.visible && w.totals().Friendships != 1 {
				t.Errorf("answering formed no friendship: %+v", w.totals())
			}
			w.check()
		})
	}
}

func TestOnlyQRHalvesOfOthersAreRequests(t *testing.T) {
	w := newWorld(t)
	w.people("anna", "ben", "chloe")
	w.fold(reported("ben", "anna", "radio", 1))
	w.view(func(r view.Reader) {
		for _, bucket := range []string{bucketRequest, bucketRequester} {
			for k := range r.Scan(bucket, nil, nil) {
				t.Errorf("a half by another link wrote %x to bucket %s", k, bucket)
			}
		}
	})
	w.fold(registered("tablet"), paired("tablet", "anna"), scanned("tablet", "anna", "self", 1), scanned("ben", "chloe", "qr", 2))
	if got, _ := w.annasRequests(0, 10); len(got) != 0 {
		t.Errorf("got %+v, want no requests", got)
	}
}

// TestRequestPages buries three requests under more hidden ones than a call examines, and under one author's flood.
func TestRequestPages(t *testing.T) {
	w := newWorld(t)
	w.people("anna", "ben", "chloe", "dan", "flood")
	w.fold(scanned("ben", "anna", "qr", 1), scanned("chloe", "anna", "qr", 1), scanned("dan", "anna", "qr", 1))
	var flood, hidden []fact.Fact
	for i := range maxRequestScan + 1 {
		name := fmt.Sprint("retired ", i)
		flood = append(flood, scanned("flood", "anna", name, fact.Counter(i+1)))
		hidden = append(hidden, registered(name), paired(name, name), scanned(name, "anna", "qr", 1), fact.PinRetired{Pin: pinOf(name)})
	}
	w.fold(flood...)
	if got, next := w.annasRequests(0, 4); len(got) != 4 || next != 0 {
		t.Errorf("after the flood: got %d requests and next %d, want all 4 in one page", len(got), next)
	}
	w.fold(hidden...)
	w.check()
	var pages [][]fact.PinID
	for after := fact.Seq(0); after != 0 || pages == nil; {
		var list []Request
		var pins []fact.PinID
		list, after = w.annasRequests(after, 3)
		for _, r := range list {
			pins = append(pins, r.Pin)
		}
		pages = append(pages, pins)
	}
	if want := [][]fact.PinID{nil, {pinOf("flood"), pinOf("dan"), pinOf("chloe")}, {pinOf("ben")}}; !slices.EqualFunc(pages, want, slices.Equal) {
		t.Errorf("got the pages %v, want %v", pages, want)
	}
}

func TestCheckRequests(t *testing.T) {
	const seq = 7 // of the scan below
	key := requestKey(pinOf("anna"), seq)
	for want, corrupt := range map[string]func(kv.Tx){
		"bucket request,":         func(tx kv.Tx) { tx.Put(bucketRequest, key, []byte("x")) },
		"bucket requester,":       func(tx kv.Tx) { tx.Put(bucketRequester, []byte("short"), []byte("x")) },
		"has no half":             func(tx kv.Tx) { deleteFirst(tx, bucketHalf) },
		"is missing":              func(tx kv.Tx) { deleteFirst(tx, bucketRequest) },
		"not the current request": func(tx kv.Tx) { deleteFirst(tx, bucketRequester) },
		"does not match half":     func(tx kv.Tx) { changeHalf(tx, seq, func(h *half) { h.peer = pinOf("chloe") }) },
		"is not its author": func(tx kv.Tx) {
			tx.Put(bucketRequester, requesterKey(pinOf("anna"), wearerOf("chloe")), friendshipKey(seq))
		},
	} {
		w := newWorld(t)
		w.people("anna", "ben")
		w.fold(scanned("ben", "anna", "qr", 1))
		w.check()
		w.update(corrupt)
		w.view(func(r view.Reader) {
			if err := Check(r); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want a finding with %q", err, want)
			}
		})
	}
}

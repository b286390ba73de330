package evidence

import (
	"cmp"
	"context"
	"math"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Event is one line of a timeline.
type Event struct {
	Seq        fact.Seq
	Stored     fact.UnixMilli
	Kind       EventKind
	Text       string        // what happened, why, and what to do about it, for a help desk
	Pin        fact.PinID    // of the wearer; zero = none
	Other      fact.WearerID // of a tap, a friendship, a block or a trade; zero = none
	Friendship fact.Seq      // the name of the one that was formed or ended, its cause; 0 = none
	Order      fact.Order    // who ordered it

	Fact   fact.Fact
	Detail *gatewayv1.EventDetail // the content of Text as fields
}

// EventKind says what an event is about.
type EventKind uint8

// The kinds of events.
const (
	AboutTap        EventKind = iota + 1 // a half, and what became of it
	AboutFriendship                      // one ended, or somebody was blocked
	AboutAward                           // given or revoked, or a background chosen
	AboutSteps                           // reported, or a goal reached
	AboutPin                             // registered, paired or retired, or its wearer erased
	AboutTrading                         // a pack, a visit, an offer or a trade
)

// Of says of whom a timeline is: a wearer, with all pins, or a pin that is paired with nobody.
type Of struct {
	Wearer fact.WearerID
	Pin    fact.PinID // where there is no wearer
	Copy   fact.Copy  // instead of both: each event then has a new owner of this copy in Other
}

// Timeline returns what the log has of somebody before a sequence, 0 = up to its end: at most limit events, the newest first.
// What was ordered is told as it was, also where it had no effect. The log is read outside of view, one fact after the other, at
// most two for each event. The errors are those of Collect.
func Timeline(ctx context.Context, view View, src Source, of Of, before fact.Seq, limit int) ([]Event, error) {
	var l life
	if err := view(func(r kv.Reader) error { l = lifeOf(r, of, cmp.Or(before, math.MaxUint64), limit); return nil }); err != nil {
		return nil, err
	}
	lines, err := l.read(gathered{ctx: ctx, src: src, messages: map[fact.Seq]eventlog.Message{}}, of.Wearer)
	if err != nil {
		return nil, err
	}
	if err := view(func(r kv.Reader) error { judge(r, of.Wearer, lines); return nil }); err != nil {
		return nil, err
	}
	events := make([]Event, len(lines))
	for i := range lines {
		if of.Copy == (fact.Copy{}) {
			events[i] = lines[i].tell()
			continue
		}
		lines[i].of = newOwner(lines[i].Fact, of.Copy)
		events[i] = lines[i].tell()
		events[i].Other = lines[i].of
	}
	return events, nil
}

// Registration returns the fact that admitted a pin. The errors are those of Collect.
func Registration(ctx context.Context, view View, src Source, pin fact.PinID) (Placed[fact.PinRegistered], error) {
	var seq fact.Seq
	if err := view(func(r kv.Reader) error { seq, _ = enrolled(r, pin); return nil }); err != nil {
		return Placed[fact.PinRegistered]{}, err
	}
	e, err := (gathered{ctx: ctx, src: src, messages: map[fact.Seq]eventlog.Message{}}).entry(seq)
	f, ok := e.Fact.(fact.PinRegistered)
	if err == nil && !ok {
		err = flaw(Unreadable, seq, "a %T: want the registration of pin %v", e.Fact, pin)
	}
	return Placed[fact.PinRegistered]{Seq: e.Seq, Stored: e.Stored, Fact: f}, err
}

// entry reads one fact.
func (g gathered) entry(seq fact.Seq) (fact.Entry, error) {
	if seq == 0 {
		return fact.Entry{}, flaw(Missing, 0, "the index does not have this fact: it is being rebuilt, or the log was not written by a gateway")
	}
	if err := g.fetch(seq); err != nil {
		return fact.Entry{}, err
	}
	e, err := g.messages[seq].Decode()
	if err != nil {
		return fact.Entry{}, &Error{Rule: Unreadable, Seq: seq, Err: err}
	}
	return e, nil
}

// life is where somebody's facts stand.
type life struct {
	seqs    []fact.Seq // the newest first
	revoked map[fact.Seq]Award
	rules   fact.Seq // of the rules in force
}

// lifeOf returns the last facts before a sequence, at most limit. That a friendship was formed is told by its half.
func lifeOf(r kv.Reader, of Of, before fact.Seq, limit int) life {
	l := life{revoked: map[fact.Seq]Award{}, rules: rulesBefore(r, math.MaxUint64)}
	subjects := []subject{subject(of.Pin)}
	if of.Copy != (fact.Copy{}) {
		subjects = []subject{copySubject(of.Copy)}
	} else if of.Wearer != (fact.WearerID{}) {
		subjects = []subject{wearerSubject(of.Wearer)}
		for pin := range roster.PinsOf(rosterReader{r}, of.Wearer) {
			subjects = append(subjects, subject(pin))
		}
		for s := range staysOf(r, of.Wearer) {
			l.seqs = append(l.seqs, s.ended)
		}
		for what, given := range awardsOf(r, of.Wearer) {
			l.seqs = append(l.seqs, given.Seq)
			if v := r.Get(revokedBucket, revokedKey(given.Derivation.Cause, given.Derivation.Index)); v != nil {
				l.seqs = append(l.seqs, seqAt(v, 0))
				l.revoked[seqAt(v, 0)] = what
			}
		}
	}
	for m := range mentionsOf(r, subjects...) {
		l.seqs = append(l.seqs, m.seq)
	}
	l.seqs = slices.DeleteFunc(l.seqs, func(seq fact.Seq) bool { return seq == 0 || seq >= before })
	slices.SortFunc(l.seqs, func(a, b fact.Seq) int { return cmp.Compare(b, a) })
	all := slices.Compact(l.seqs)
	for l.seqs = nil; len(all) > 0 && len(l.seqs) < limit; all = all[1:] {
		if r.Get(refusedCommandBucket, appendSeq(nil, all[0])) == nil { // a refused offer appears only as its refusal
			l.seqs = append(l.seqs, all[0])
		}
	}
	return l
}

// read reads the facts.
func (l life) read(g gathered, of fact.WearerID) ([]line, error) {
	adopted, err := g.entry(l.rules)
	if err != nil {
		return nil, err
	}
	rules, _ := adopted.Fact.(fact.RulesAdopted)
	lines := make([]line, len(l.seqs))
	for i, seq := range l.seqs {
		at := line{of: of, zone: rules.Rules.Zone, revoked: l.revoked[seq]}
		if at.Entry, err = g.entry(seq); err != nil {
			return nil, err
		}
		if command := commandOf(at.Entry); command != 0 {
			if at.command, err = g.entry(command); err != nil {
				return nil, err
			}
		}
		lines[i] = at
	}
	return lines, nil
}

// line is a fact of a timeline, with what there is to say of it.
type line struct {
	fact.Entry
	of      fact.WearerID
	zone    []fact.ZoneOffset
	command fact.Entry // see commandOf
	revoked Award      // of an AwardRevoked
	fate    fate       // of a HalfReported
}

// fate is what became of a half.
type fate struct {
	refusal fact.Refusal // 0 = it was not refused
	formed  fact.Seq     // the friendship that it made; 0 = none
	repeats fact.Seq     // an earlier half of the same tap and pin; 0 = none
	friends bool         // they were, already
	mate    fact.Seq     // the other pin's half; 0 = it has not arrived
	refused fact.Refusal // the mate's refusal
	peer    roster.Pin
}

// judge finds out what became of the halves of a wearer. The tap service says it of those that were refused or formed a
// friendship; of the others it follows from what else there is of the two. The other pins' halves are looked for last, where
// nothing else explains it: they may be anywhere.
func judge(r kv.Reader, of fact.WearerID, lines []line) {
	j := judgement{r: r, stays: slices.Collect(staysOf(r, of)), halves: map[mention]fact.Seq{}}
	var open, alone []*line
	var own, peers []subject
	for i := range lines {
		if h, ok := lines[i].Fact.(fact.HalfReported); ok && !j.judged(&lines[i], h.Half) {
			open, own = append(open, &lines[i]), append(own, subject(h.Half.Pin))
		}
	}
	j.look(own)
	for _, l := range open {
		h := l.Fact.(fact.HalfReported).Half
		if first := j.half(h.Pin, h.Nonce); first != 0 && first < l.Seq {
			l.fate.repeats = first
		} else if l.fate.friends = j.friends(l.fate.peer.Wearer, l.Seq); !l.fate.friends {
			alone, peers = append(alone, l), append(peers, subject(h.Peer))
		}
	}
	j.look(peers)
	for _, l := range alone {
		h := l.Fact.(fact.HalfReported).Half
		if l.fate.mate = j.half(h.Peer, h.PeerNonce); l.fate.mate != 0 {
			l.fate.refused = refusalOf(r, l.fate.mate)
			l.fate.friends = j.friends(l.fate.peer.Wearer, max(l.Seq, l.fate.mate))
		}
	}
}

// judgement is what is known of the halves of a wearer and of those whom they met.
type judgement struct {
	r      kv.Reader
	stays  []stay
	halves map[mention]fact.Seq // by pin and tap: the first
}

// judged reports whether the tap service said what became of the half.
func (j judgement) judged(l *line, h fact.Half) bool {
	l.fate.refusal = refusalOf(j.r, l.Seq)
	l.fate.peer, _ = roster.PinByID(rosterReader{j.r}, h.Peer)
	if i := slices.IndexFunc(j.stays, func(s stay) bool { return s.cause == l.Seq || s.mate == l.Seq }); i >= 0 {
		l.fate.formed = j.stays[i].cause
	}
	return l.fate.refusal != 0 || l.fate.formed != 0
}

// look takes note of the halves of pins.
func (j judgement) look(pins []subject) {
	for m := range mentionsOf(j.r, pins...) {
		of := mention{of: m.of, tap: m.tap}
		if _, known := j.halves[of]; !known {
			j.halves[of] = m.seq
		}
	}
}

// half returns the first half of the tap by a pin that was looked at; 0 if there is none.
func (j judgement) half(pin fact.PinID, n fact.Nonce) fact.Seq {
	return j.halves[mention{of: subject(pin), tap: tapOf(n)}]
}

// friends reports whether the wearer and the other were friends when the fact at the sequence came.
func (j judgement) friends(other fact.WearerID, seq fact.Seq) bool {
	return slices.ContainsFunc(j.stays, func(s stay) bool {
		return s.cause < seq && (s.ended == 0 || s.ended > seq) && j.r.Get(friendshipBucket, friendshipKey(other, s.cause)) != nil
	})
}

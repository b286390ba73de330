package audit

import (
	"context"
	"crypto/sha256"
	"fmt"
	"iter"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// Comparison describes how two archives of the same Games relate: they are equal, one extends the other, or they differ. A and B are the
// archives passed to [Compare], in that order.
type Comparison struct {
	Verdict    string      `json:"verdict"`              // Same, ALonger, BLonger or Different
	Games      string      `json:"games"`                // id of the Games
	EpochA     uint32      `json:"epoch_a"`              // epoch in A's header
	EpochB     uint32      `json:"epoch_b"`              // epoch in B's header
	Agree      uint64      `json:"agree"`                // number of leading facts that are identical in both archives
	MoreA      uint64      `json:"more_a,omitempty"`     // number of additional facts in A, if B is a prefix of A
	MoreB      uint64      `json:"more_b,omitempty"`     // number of additional facts in B, if A is a prefix of B
	Difference *Difference `json:"difference,omitempty"` // first difference; nil unless Verdict is Different
}

// These are the values of [Comparison.Verdict].
const (
	Same      = "same"      // both archives contain the same facts
	ALonger   = "a_longer"  // archive B is a proper prefix of archive A
	BLonger   = "b_longer"  // archive A is a proper prefix of archive B
	Different = "different" // the archives disagree at some sequence
)

// Difference describes the first point at which two archives, A and B, disagree. Later differences are not reported.
type Difference struct {
	// Seq is the first sequence at which the archives differ.
	Seq fact.Seq `json:"seq"`
	// A is a human-readable description of archive A's fact at Seq.
	A string `json:"a"`
	// B is a human-readable description of archive B's fact at Seq.
	B string `json:"b"`
	// Kind classifies the difference.
	Kind Parting `json:"kind"`
	// Among names the group of facts in which the difference was found. The position of a derived fact depends on the speed of its service,
	// so [Compare] examines each group separately. The value is "reported" for the reported facts, or the name of a family of derived
	// facts. It is "all" if the groups match and are only interleaved differently.
	Among string `json:"among"`
	// OnlyA is the number of facts that only archive A has, from Seq until the archives agree again. It counts only the group named by
	// Among. It is 0 if Kind is StoredTime, Reordered or Parted.
	OnlyA int `json:"only_a"`
	// OnlyB is like OnlyA, but counts the facts that only archive B has.
	OnlyB int `json:"only_b"`
}

// Parting is the kind of difference at the point where two archives first diverge, such as inserted or reordered facts. A comparison cannot
// show which of the two archives is authentic.
type Parting string

// These are the values of [Difference.Kind]. To choose one, [Compare] compares the facts' contents without their sequence numbers. It
// ignores both a fact's own sequence and any references to the sequences of other facts. Otherwise, inserting or removing one fact would
// make all later facts look different.
const (
	// StoredTime means that both archives contain the same fact, but with different storage times.
	StoredTime Parting = "STORED_TIME"
	// Rewritten means that a run of facts was replaced by the same number of different facts. The archives agree again after that run.
	Rewritten Parting = "REWRITTEN"
	// OnlyInA means that archive A has a run of facts that archive B lacks. They were inserted into A or removed from B.
	OnlyInA Parting = "ONLY_IN_A"
	// OnlyInB means that archive B has a run of facts that archive A lacks. They were inserted into B or removed from A.
	OnlyInB Parting = "ONLY_IN_B"
	// Replaced means that a run of facts was replaced by a run of a different length. The archives agree again after those runs.
	Replaced Parting = "REPLACED"
	// Reordered means that the archives contain the same facts in a different order.
	Reordered Parting = "REORDERED"
	// Parted means that the archives do not agree again within 4,096 facts of the first difference.
	Parted Parting = "PARTED"
)

// compareWindow is how many facts of each archive are looked at from the first difference on.
const compareWindow = 4096

// sameAgain is how many facts in a row must be the same, if there are as many, to say that two archives are together again.
const sameAgain = 16

// Compare reads two archives in lockstep and reports their first difference, or whether one is a prefix of the other. Its memory use does
// not depend on the archives' lengths.
//
// Compare fails if the archives belong to different Games or start at different sequences, or if ctx is done. A read error is prefixed with
// "A" or "B" to identify the archive.
func Compare(ctx context.Context, a, b *Reader) (Comparison, error) {
	ha, hb := a.Header(), b.Header()
	switch {
	case ha.Games != hb.Games:
		return Comparison{}, fmt.Errorf("archive A is for the Games %s and B is for %s: must be the same", ha.Games, hb.Games)
	case ha.First != hb.First:
		return Comparison{}, fmt.Errorf("archive A starts at sequence %d and B at %d: must be the same", ha.First, hb.First)
	}
	left, right := newTape("A", a.Messages()), newTape("B", b.Messages())
	defer left.stop()
	defer right.stop()
	c := Comparison{Games: ha.Games, EpochA: ha.Epoch, EpochB: hb.Epoch}
	if err := c.run(ctx, left, right); err != nil {
		return Comparison{}, err
	}
	switch {
	case c.Difference != nil:
		c.Verdict = Different
	case c.MoreA > 0:
		c.Verdict = ALonger
	case c.MoreB > 0:
		c.Verdict = BLonger
	default:
		c.Verdict = Same
	}
	return c, nil
}

func (c *Comparison) run(ctx context.Context, a, b *tape) error {
	for n := uint64(0); ; n++ {
		if n%readBatch == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		inA, err := a.next()
		if err != nil {
			return err
		}
		inB, err := b.next()
		switch {
		case err != nil:
			return err
		case inA && inB && !identical(a.message, b.message):
			c.Difference, err = difference(a, b)
			return err
		case inA && inB:
			c.Agree++
		case inA:
			c.MoreA++
		case inB:
			c.MoreB++
		default:
			return nil
		}
	}
}

// identical reports whether two messages of one sequence are the same, byte by byte.
func identical(a, b eventlog.Message) bool {
	return a.Stored == b.Stored && sameFact(a, b)
}

func sameFact(a, b eventlog.Message) bool {
	return a.Family == b.Family && string(a.Payload) == string(b.Payload)
}

// tape is an archive that is read message by message.
type tape struct {
	name    string
	pull    func() (eventlog.Message, error, bool)
	stop    func()
	message eventlog.Message // the last that was read
}

func newTape(name string, messages iter.Seq2[eventlog.Message, error]) *tape {
	t := &tape{name: name}
	t.pull, t.stop = iter.Pull2(messages)
	return t
}

// next reads the next message and reports whether there is one.
func (t *tape) next() (bool, error) {
	m, err, ok := t.pull()
	if err != nil {
		return false, fmt.Errorf("%s: %w", t.name, err)
	}
	if ok {
		t.message = m
	}
	return ok, nil
}

// window is what an archive holds from the difference on.
type window []glimpse

// glimpse is as much of a fact as is compared.
type glimpse struct {
	family fact.Family
	key    [16]byte // the same for facts that are the same but for sequences
}

// window reads on from the message that was read last.
func (t *tape) window() (window, error) {
	w := window{glimpseOf(t.message)}
	for len(w) < compareWindow {
		more, err := t.next()
		if err != nil || !more {
			return w, err
		}
		w = append(w, glimpseOf(t.message))
	}
	return w, nil
}

func glimpseOf(m eventlog.Message) glimpse {
	bytes := m.Payload
	if r, err := eventlog.Decode(m.Family, m.Payload); err == nil {
		r.Fact = withoutSequences(r.Fact)
		if m.Family.Derived() {
			r.Derivation.Cause = 1 // one that there may be
		}
		if plain, err := eventlog.Encode(r); err == nil {
			bytes = plain
		}
	}
	sum := sha256.Sum256(append([]byte(m.Family+" "), bytes...))
	return glimpse{family: m.Family, key: [16]byte(sum[:])}
}

// withoutSequences returns the fact without the sequences that it names.
func withoutSequences(f fact.Fact) fact.Fact {
	switch f := f.(type) {
	case fact.Unfriended:
		f.Friendship = 0
		return f
	case fact.Blocked:
		f.After = 0
		return f
	case fact.Unblocked:
		f.After = 0
		return f
	case fact.FriendshipRevoked:
		f.Friendship = 0
		return f
	case fact.AwardRevoked:
		f.Cause = 0
		return f
	case fact.FriendshipFormed:
		f.Mate = 0
		return f
	case fact.FriendshipEnded:
		f.Friendship = 0
		return f
	case fact.HalfRefused:
		f.Half = 0
		return f
	case fact.EditionsAdopted:
		f.After = 0
		return f
	case fact.OfferAnswered:
		f.Offer = 0
		return f
	case fact.CopiesTraded:
		f.Offer = 0
		return f
	case fact.OfferEnded:
		f.Offer = 0
		return f
	}
	return f
}

// difference says how the archives differ from the messages on that were read last.
func difference(a, b *tape) (*Difference, error) {
	ma, mb := a.message, b.message
	d := &Difference{Seq: ma.Seq, A: describeMessage(ma), B: describeMessage(mb)}
	if d.A == d.B && !sameFact(ma, mb) {
		d.A, d.B = d.A+inBytes(ma), d.B+inBytes(mb)
	}
	if sameFact(ma, mb) {
		d.Kind, d.Among = StoredTime, amongOf(ma.Family)
		d.A, d.B = d.A+", stored "+ma.Stored.String(), d.B+", stored "+mb.Stored.String()
		return d, nil
	}
	wa, err := a.window()
	if err != nil {
		return nil, err
	}
	wb, err := b.window()
	if err != nil {
		return nil, err
	}
	d.look(wa, wb)
	return d, nil
}

// maxFactText is the length, in bytes, of the longest text of a fact that is shown: the most that rules take.
const maxFactText = 64 << 10

func describeMessage(m eventlog.Message) string {
	e, err := m.Decode()
	text := describe(e.Fact)
	switch {
	case err != nil:
		text = err.Error()
	case m.Family.Derived():
		text = describeRecord(e.Record)
	}
	return printable(text, maxFactText)
}

// inBytes tells messages apart that say the same.
func inBytes(m eventlog.Message) string {
	return fmt.Sprintf(", %d bytes with SHA-256 %x", len(m.Payload), sha256.Sum256(m.Payload))
}

// What facts are compared with each other, beside the names of the derived families.
const (
	reported = "reported"
	all      = "all"
)

func amongOf(f fact.Family) string {
	if f.Derived() {
		return string(f)
	}
	return reported
}

// look finds out what the difference is. Derived facts follow from reported ones, and stand wherever their service was
// quick or slow enough to put them. So the reported facts are compared among themselves; if they go on the same, those
// of each derived family are.
func (d *Difference) look(a, b window) {
	first, other := a[0], b[0]
	if first == other { // but for sequences that it names
		d.Kind, d.Among, d.OnlyA, d.OnlyB = Rewritten, amongOf(first.family), 1, 1
		return
	}
	for _, among := range []string{reported, amongOf(first.family), amongOf(other.family)} {
		d.Among = among
		x, y := a.among(among), b.among(among)
		if len(x) > 0 && len(y) > 0 && x[0] == y[0] || len(x)+len(y) == 0 {
			continue
		}
		d.Kind, d.OnlyA, d.OnlyB = apart(x, y)
		return
	}
	d.Kind, d.Among = Reordered, all // those of each sort are the same: they stand elsewhere among each other
}

func (w window) among(among string) (keys [][16]byte) {
	for _, f := range w {
		if amongOf(f.family) == among {
			keys = append(keys, f.key)
		}
	}
	return keys
}

// apart says how two rows differ whose first elements do, and how many of each stand before they are together again: where
// the next ones are the same, or where both end and only one of them had more.
func apart(x, y [][16]byte) (kind Parting, onlyX, onlyY int) {
	for n := 1; n <= len(x)+len(y); n++ {
		for i := max(0, n-len(y)); i <= min(n, len(x)); i++ {
			if !together(x[i:], y[n-i:]) && (n < len(x)+len(y) || i > 0 && i < n) {
				continue
			}
			if kind := partingOf(x, y, i, n-i); kind != Reordered {
				return kind, i, n - i
			}
			return Reordered, 0, 0
		}
	}
	return Parted, 0, 0
}

// together reports whether two rows begin the same.
func together(x, y [][16]byte) bool {
	n := min(len(x), len(y), sameAgain)
	return n > 0 && slices.Equal(x[:n], y[:n])
}

// partingOf says what it is that i elements of x stand where n of y do.
func partingOf(x, y [][16]byte, i, n int) Parting {
	count := map[[16]byte]int{}
	for _, k := range x {
		count[k]++
	}
	for _, k := range y {
		count[k]--
	}
	oneSided := func(k [16]byte) bool { return count[k] != 0 }
	switch {
	case !slices.ContainsFunc(x[:i], oneSided) && !slices.ContainsFunc(y[:n], oneSided):
		return Reordered
	case n == 0:
		return OnlyInA
	case i == 0:
		return OnlyInB
	case i == n:
		return Rewritten
	}
	return Replaced
}

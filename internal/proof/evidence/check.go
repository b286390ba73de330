package evidence

import (
	"fmt"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
)

// Checked is what a certificate proves to who trusts the key of its checkpoint.
type Checked struct {
	Games   string         `json:"games"`
	Short   bool           `json:"short"`
	Wearer  string         `json:"wearer"`
	Award   string         `json:"award"`
	Friends uint32         `json:"friends"`   // as the award's fact says
	Seq     fact.Seq       `json:"seq"`       // of the award's fact
	Stored  fact.UnixMilli `json:"stored_ms"` // when the log stored it
	Size    fact.Seq       `json:"size"`      // facts that the checkpoint covers
	Root    merkle.Hash    `json:"root"`      // of the checkpoint's tree

	Proven    []string `json:"proven"`     // in words
	NotProven []string `json:"not_proven"` // what could be otherwise all the same, in words

	// Story is how the award was earned; nil in the short form.
	Story *Story `json:"story,omitempty"`
	// Copy is nil unless the award is a copy of a trading pin.
	Copy *CheckedCopy `json:"copy,omitempty"`
}

// Check verifies the certificate offline, against the keys that its reader trusts:
//
//  1. A known key of the Games has signed the checkpoint, which covers the award.
//  2. Each fact stands in the log at its sequence, in a message that holds nothing else, and there are no other hashes than
//     those that show it.
//  3. The short form is the award's fact, which gives what is claimed. The full form is everything that the award rests
//     on and nothing else, see assemble.
//  4. Each half and each proof is signed with its pin's key, which is none for which anybody can sign, and each proof is for the wearer and these Games.
//  5. A copy's number is within its limit, and any name and artwork match the fact's hashes.
//
// An *Error says what does not hold.
func (c *Certificate) Check(known note.Verifiers) (Checked, error) {
	cp, err := merkle.OpenCheckpoint(c.Checkpoint, c.Games, known)
	if err != nil {
		return Checked{}, &Error{Rule: BadCheckpoint, Err: err}
	}
	if err := c.checkInclusion(cp); err != nil {
		return Checked{}, err
	}
	checked := Checked{
		Games: c.Games, Short: c.Short, Wearer: c.Wearer.String(), Award: c.What.String(), Seq: c.Award, Size: cp.Size, Root: cp.Root,
	}
	if c.Short {
		err = c.checkShort(&checked, cp.Epoch)
	} else {
		err = c.checkFull(&checked)
	}
	if err != nil {
		return Checked{}, err
	}
	return checked, nil
}

// checkInclusion is rule 2.
func (c *Certificate) checkInclusion(cp merkle.Checkpoint) error {
	indexes, err := c.indexes(cp.Size)
	if err != nil {
		return err
	}
	if len(c.Hashes) != len(indexes) {
		return flaw(NotInLog, 0, "%d hashes: want %d for these facts and a checkpoint of size %d", len(c.Hashes), len(indexes), cp.Size)
	}
	nodes := make(map[int64]merkle.Hash, len(indexes))
	for i, index := range indexes {
		nodes[index] = c.Hashes[i]
	}
	for _, m := range c.Facts {
		leaf, err := merkle.Leaf(m)
		if err != nil {
			return &Error{Rule: Unreadable, Seq: m.Seq, Err: err}
		}
		if err := merkle.CheckNodes(nodes, cp.Size, cp.Root, m.Seq, leaf); err != nil {
			return &Error{Rule: NotInLog, Seq: m.Seq, Err: err}
		}
		if err := checkPlain(m); err != nil {
			return err
		}
	}
	return nil
}

// checkPlain returns an error unless the message is a fact, and holds nothing else.
func checkPlain(m eventlog.Message) error {
	e, err := m.Decode()
	if err != nil {
		return &Error{Rule: Unreadable, Seq: m.Seq, Err: err}
	}
	if n := eventlog.Surplus(m.Payload, e.Record); n != 0 {
		return flaw(Superfluous, m.Seq, "the message has %d extra bytes besides its fact", n)
	}
	return nil
}

func (c *Certificate) checkShort(checked *Checked, epoch uint32) error {
	if len(c.Facts) != 1 || c.Facts[0].Seq != c.Award {
		return flaw(Superfluous, 0, "%d facts: the short form must contain only the award at %d", len(c.Facts), c.Award)
	}
	e, err := c.Facts[0].Decode()
	if err != nil {
		return &Error{Rule: Unreadable, Seq: c.Award, Err: err}
	}
	friends, err := readAward(c.Wearer, c.What, e)
	if err != nil {
		return err
	}
	checked.Friends, checked.Stored = friends, e.Stored
	if receipt, ok := e.Fact.(fact.CopyReceived); ok {
		return c.checkCopy(checked, receipt, epoch)
	}
	checked.Proven = []string{
		fmt.Sprintf("the log of %s, under the checkpoint of its first %d facts, records at sequence %d that %s was given to wearer %s for %d friends",
			c.Games, checked.Size, c.Award, c.What.inWords(), c.Wearer, friends),
	}
	checked.NotProven = []string{"how the award was earned: only the full form shows that"}
	return nil
}

func (c *Certificate) checkFull(checked *Checked) error {
	ev, err := assemble(c.Wearer, c.What, c.Award, c.Facts)
	if err != nil {
		return err
	}
	if err := ev.checkSignatures(c.Games); err != nil {
		return err
	}
	story := Explain(ev)
	checked.Friends, checked.Stored, checked.Story = ev.Friends, ev.Award.Stored, &story
	checked.Proven = []string{
		fmt.Sprintf("all %d facts in the certificate appear in the log of %s, under the checkpoint of its first %d facts", len(c.Facts), c.Games, checked.Size),
		fmt.Sprintf("the fact at sequence %d gives %s to wearer %s for %d friends", c.Award, c.What.inWords(), c.Wearer, ev.Friends),
		fmt.Sprintf("that many friendships with distinct wearers were formed earlier, each by a tap that both pins signed (%d signatures)", 2*len(ev.Friendships)),
		"each of these pins was registered, then signed a proof when it was paired with its wearer, then tapped",
		fmt.Sprintf("the rules adopted at sequence %d give the award: %s", ev.Rules.Seq, story.Rule),
	}
	checked.NotProven = []string{
		"that no other fact in the log contradicts the award, such as an ended friendship, a pin retired or paired with another wearer earlier, or a change of rules; only the full log shows that",
		"that these rules match the published rules: compare them yourself",
		"that the pins were made by the factory and worn by people: an operator can register fake pins",
		"that the award has not been revoked since",
	}
	if story.QRTaps > 0 {
		checked.NotProven = append(checked.NotProven, "that the wearers met in person: "+story.qrNote())
	}
	return nil
}

// checkSignatures is rule 4.
func (ev *Evidence) checkSignatures(games string) error {
	proved := map[fact.PinID]bool{}
	for _, p := range ev.pins() {
		id := p.Paired.Fact.Proof.Pin
		if proved[id] {
			continue
		}
		proved[id] = true
		if statement.SmallOrder(p.Registered.Fact.Key) {
			return flaw(BadPin, p.Registered.Seq, "pin %v has a weak key, so its signatures can be forged", id)
		}
		if err := p.checkProof(games); err != nil {
			return err
		}
	}
	for _, f := range ev.Friendships {
		for _, h := range []Half{f.First, f.Later} {
			if !statement.Verify(h.Pin.Registered.Fact.Key, statement.AppendHalf(nil, h.Fact.Half), h.Fact.Signature) {
				return flaw(BadSignature, h.Seq, "this half is not signed by pin %v", h.Fact.Half.Pin)
			}
		}
	}
	return nil
}

// pins returns who signed, the same pin more than once.
func (ev *Evidence) pins() []Pin {
	var pins []Pin
	if ev.paired != nil {
		pins = append(pins, *ev.paired)
	}
	for _, f := range ev.Friendships {
		pins = append(pins, f.First.Pin, f.Later.Pin)
	}
	return pins
}

func (p Pin) checkProof(games string) error {
	f, seq := p.Paired.Fact, p.Paired.Seq
	if f.Proof.Challenge != statement.Challenge(games, f.Wearer, f.Random) {
		return flaw(BadProof, seq, "the proof from pin %v does not match the challenge for wearer %v in the Games %s", f.Proof.Pin, f.Wearer, games)
	}
	if !statement.Verify(p.Registered.Fact.Key, statement.AppendProof(nil, f.Proof), f.Signature) {
		return flaw(BadSignature, seq, "this proof is not signed by pin %v", f.Proof.Pin)
	}
	return nil
}

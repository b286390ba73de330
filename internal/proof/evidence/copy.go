package evidence

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/eventlog"
)

// ErrNoReceipt means that the wearer owns a copy for which the log has no [fact.CopyReceived].
var ErrNoReceipt = errors.New("the copy has no certificate, because its edition had no limit or no recorded appearance when the owner " +
	"received it: list its owners with 'pinfold audit explain --copy' instead")

// collectCopy returns the receipt of a copy's current owner.
func collectCopy(ctx context.Context, view View, src Source, w fact.WearerID, c fact.Copy) (*Evidence, error) {
	var moved, received fact.Seq
	if err := view(func(r kv.Reader) error {
		key := copySubject(c)
		for m := range mentionsOf(r, key) {
			moved = m.seq
		}
		if v := r.Get(receiptBucket, key[:]); v != nil {
			received = seqAt(v, 0)
		}
		if moved == 0 || roster.Erased(rosterReader{r}, w) {
			return ErrNotAwarded
		}
		return nil
	}); err != nil {
		return nil, err
	}
	g := gathered{ctx: ctx, src: src, messages: map[fact.Seq]eventlog.Message{}}
	switch move, err := g.entry(moved); {
	case err != nil:
		return nil, err
	case newOwner(move.Fact, c) != w:
		return nil, ErrNotAwarded
	case received < moved:
		return nil, ErrNoReceipt
	}
	receipt, err := g.entry(received)
	if err != nil {
		return nil, err
	}
	what := Award{Copy: c}
	if _, err := readAward(w, what, receipt); err != nil {
		return nil, err
	}
	return &Evidence{Wearer: w, What: what, Award: receipt, messages: []eventlog.Message{g.messages[received]}}, nil
}

// parseCopy is the inverse of [fact.Copy.String].
func parseCopy(text string) (fact.Copy, error) {
	before, after, _ := strings.Cut(text, "/")
	edition, editionErr := strconv.ParseUint(before, 10, 32)
	number, numberErr := strconv.ParseUint(after, 10, 32)
	if editionErr != nil || numberErr != nil || edition == 0 || number == 0 {
		return fact.Copy{}, fmt.Errorf("copy %.80q: want an edition and a number, such as 110/17", text)
	}
	return fact.Copy{Edition: fact.EditionID(edition), Number: uint32(number)}, nil
}

// CheckedCopy is what a certificate proves about a copy of a trading pin.
type CheckedCopy struct {
	Edition fact.EditionID `json:"edition"`
	Number  uint32         `json:"number"`
	Limit   uint32         `json:"limit"`
	Epoch   uint32         `json:"epoch"` // of the checkpoint; above 1 after a restore
	Look
}

// checkCopy completes the check of a certificate whose only fact is this receipt.
func (c *Certificate) checkCopy(checked *Checked, f fact.CopyReceived, epoch uint32) error {
	if f.Copy.Number > f.Limit {
		return flaw(BadAward, c.Award, "copy %v exceeds the edition's limit of %d", f.Copy, f.Limit)
	}
	if err := c.Look.verify(f.Appearance); err != nil {
		return &Error{Rule: BadAppearance, Seq: c.Award, Err: err}
	}
	checked.Copy = &CheckedCopy{Edition: f.Copy.Edition, Number: f.Copy.Number, Limit: f.Limit, Epoch: max(epoch, 1), Look: c.Look}
	checked.Proven = []string{fmt.Sprintf("the log of %s records that wearer %s received No. %d of %d of edition %d",
		c.Games, c.Wearer, f.Copy.Number, f.Limit, f.Copy.Edition)}
	checked.NotProven = []string{
		"that the wearer still owns the copy: a certificate cannot exclude a later trade",
		"that the copy is scarce: only an audit of the full log proves that",
	}
	checked.noteLook("name", c.Look.Name != "")
	checked.noteLook("artwork", c.Look.Design != Design{})
	if epoch > 1 {
		checked.NotProven = append(checked.NotProven,
			"that nobody received the same number before a restore: the log was restored from a backup, which may have lost copies")
	}
	return nil
}

func (c *Checked) noteLook(part string, included bool) {
	if included {
		c.Proven = append(c.Proven, fmt.Sprintf("the pin's %s matches the hash that the log recorded then", part))
		return
	}
	c.NotProven = append(c.NotProven, fmt.Sprintf("the pin's %s: the organiser has changed it since, or it was left out of the file", part))
}

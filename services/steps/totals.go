package steps

import (
	"encoding/binary"

	"pinfold/internal/domain/kv"
)

// Tally holds the totals of the steps service: the number of step reports by outcome, and sums over all wearers, including erased wearers.
type Tally struct {
	Reports uint64 // number of step reports in the log

	// Each report is counted in exactly one of the outcome fields from Counted to Closed. The fold checks the reasons for ignoring a report
	// in the order of these fields.
	Counted      uint64 // reports that counted for a wearer
	NoRules      uint64 // reports ignored because no rules had been adopted
	UnknownPin   uint64 // reports ignored because the pin was not registered
	UnpairedPin  uint64 // reports ignored because the pin was not paired
	RetiredPin   uint64 // reports ignored because the pin was retired
	ErasedWearer uint64 // reports ignored because the wearer was erased
	Closed       uint64 // reports ignored because they arrived before the opening or after the upload grace period

	Days  uint64 // number of (wearer, day) pairs that have steps
	Goals uint64 // number of (wearer, day) pairs that reached the step goal
	Steps uint64 // total steps of all wearers on all days
}

// Outcomes returns the sum of all outcome counts. In a consistent view it equals t.Reports, because every report has exactly one outcome.
func (t Tally) Outcomes() uint64 {
	return t.Counted + t.NoRules + t.UnknownPin + t.UnpairedPin + t.RetiredPin + t.ErasedWearer + t.Closed
}

// sums returns the fields in their order.
func (t *Tally) sums() [tallySums]*uint64 {
	return [...]*uint64{
		&t.Reports, &t.Counted, &t.NoRules, &t.UnknownPin, &t.UnpairedPin, &t.RetiredPin, &t.ErasedWearer, &t.Closed,
		&t.Days, &t.Goals, &t.Steps,
	}
}

const (
	tallySums = 11
	tallySize = 8 * tallySums
)

var all = []byte("all")

// Totals returns the view's counts of reports, days, goals and steps. It reads a single key.
func Totals(r kv.Reader) Tally {
	var t Tally
	if v := r.Get(totals, all); v != nil {
		for i, sum := range t.sums() {
			*sum = binary.BigEndian.Uint64(v[8*i:])
		}
	}
	return t
}

func keepTotals(tx kv.Tx, t Tally) {
	v := make([]byte, 0, tallySize)
	for _, sum := range t.sums() {
		v = binary.BigEndian.AppendUint64(v, *sum)
	}
	tx.Put(totals, all, v)
}

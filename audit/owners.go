package audit

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// CopyHistory lists the owners of one trading pin.
type CopyHistory struct {
	Edition fact.EditionID `json:"edition"`
	Number  uint32         `json:"number"`
	Limit   uint32         `json:"limit,omitempty"`   // the edition's limit when the copy was issued; 0 for an open edition
	Retired bool           `json:"retired,omitempty"` // whether the last owner was erased
	Owners  []Owner        `json:"owners"`            // the first owner comes first
}

// Owner records how a wearer received a copy.
type Owner struct {
	Wearer string   `json:"wearer"` // wearer's id
	By     string   `json:"by"`     // "pack", "place", "swap" or "gift"
	Seq    fact.Seq `json:"seq"`    // sequence of the CopyIssued or CopiesTraded fact
	Stored string   `json:"stored"` // time at which that fact was stored, in RFC 3339
}

// CopyFilter selects copies for [Owners]. A zero field matches every copy.
type CopyFilter struct {
	Edition fact.EditionID
	Number  uint32
	Wearer  fact.WearerID // a present or former owner
}

// Owners returns the recorded owners of the selected copies, ordered by edition and number. It does not check them: [Verify] does. The
// messages must start at sequence 1. If the filter has a wearer, Owners iterates over messages twice, so the iterator must be restartable.
//
// Owners returns any error from messages or ctx, and an [*eventlog.DecodeError] for a fact that it cannot decode.
func Owners(ctx context.Context, messages iter.Seq2[eventlog.Message, error], filter CopyFilter) ([]CopyHistory, error) {
	selected := func(c fact.Copy) bool {
		return c.Edition == cmp.Or(filter.Edition, c.Edition) && c.Number == cmp.Or(filter.Number, c.Number)
	}
	if filter.Wearer != (fact.WearerID{}) {
		owned := map[fact.Copy]bool{}
		if _, err := readMoves(ctx, messages, func(_ fact.Entry, c fact.Copy, to fact.WearerID, _ string) {
			if to == filter.Wearer {
				owned[c] = selected(c)
			}
		}); err != nil {
			return nil, err
		}
		selected = func(c fact.Copy) bool { return owned[c] }
	}
	histories := map[fact.Copy]CopyHistory{}
	erased, err := readMoves(ctx, messages, func(e fact.Entry, c fact.Copy, to fact.WearerID, by string) {
		if !selected(c) {
			return
		}
		h := histories[c]
		if issued, ok := e.Fact.(fact.CopyIssued); ok {
			h.Limit = issued.Limit
		}
		h.Edition, h.Number, h.Owners = c.Edition, c.Number, append(h.Owners, Owner{to.String(), by, e.Seq, e.Stored.String()})
		histories[c] = h
	})
	if err != nil {
		return nil, err
	}
	list := slices.SortedFunc(maps.Values(histories), func(a, b CopyHistory) int {
		return cmp.Or(cmp.Compare(a.Edition, b.Edition), cmp.Compare(a.Number, b.Number))
	})
	for i, h := range list {
		list[i].Retired = erased[h.Owners[len(h.Owners)-1].Wearer]
	}
	return list, nil
}

// readMoves calls moved for each copy that reaches a wearer, and returns the ids of the erased wearers.
func readMoves(ctx context.Context, messages iter.Seq2[eventlog.Message, error],
	moved func(e fact.Entry, c fact.Copy, to fact.WearerID, by string),
) (erased map[string]bool, err error) {
	erased = map[string]bool{}
	r := newRecorded(Moment{}, nil, fact.Award, fact.Roster)
	r.saw = func(e fact.Entry, _ []fact.Fact) {
		switch f := e.Fact.(type) {
		case fact.WearerErased:
			erased[f.Wearer.String()] = true
		case fact.CopyIssued:
			if f.Series == 0 {
				moved(e, f.Copy, f.Wearer, "place")
			} else {
				moved(e, f.Copy, f.Wearer, "pack")
			}
		case fact.CopiesTraded:
			if f.Returned == (fact.Copy{}) {
				moved(e, f.Given, f.To, "gift")
			} else {
				moved(e, f.Given, f.To, "swap")
				moved(e, f.Returned, f.From, "swap")
			}
		}
	}
	return erased, r.run(ctx, messages)
}

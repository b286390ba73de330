package server

import (
	"context"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/rewards/trading"
)

// verify reports for each claim whether its wearer owns all of its copies.
func (o *ownership) verify(ctx context.Context, claims []*rewardsv1.ClaimedCopies, minSeq uint64) (owned []bool, err error) {
	wearers := make([]fact.WearerID, len(claims))
	for i, claim := range claims {
		if wearers[i], err = serve.Wearer("verify", claim.GetWearer()); err != nil {
			return nil, err
		}
	}
	err = o.query(ctx, minSeq, func(_ uint64, r view.Reader) {
		var copies []fact.Copy
		lacks := func(c *logv1.Copy) bool { return !slices.Contains(copies, eventlog.CopyFromProto(c)) }
		for i, claim := range claims {
			copies = trading.ReadCopies(r, wearers[i], copies)
			owned = append(owned, !slices.ContainsFunc(claim.GetCopies(), lacks))
		}
	})
	return owned, err
}

// marks holds the copies that are marked as for trade, by wearer id.
type marks map[string][]*logv1.Copy

func marksOf(claims []*rewardsv1.ClaimedCopies) marks {
	m := marks{}
	for _, claim := range claims {
		m[claim.GetWearer()] = claim.GetCopies()
	}
	return m
}

// double lists each of the wearer's marked copies twice, so that [trading.Spares] counts it. It may modify the slice.
func (m marks) double(wearer string, copies []fact.Copy) []fact.Copy {
	for _, marked := range m[wearer] {
		if i := slices.Index(copies, eventlog.CopyFromProto(marked)); i >= 0 {
			copies = slices.Insert(copies, i, copies[i])
		}
	}
	return copies
}

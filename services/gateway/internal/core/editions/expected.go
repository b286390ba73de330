package editions

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// genesisSeq is where a new log has its editions, after the rules and the time.
const genesisSeq = 3

// Expected returns the number of attendees that an organiser saved, or else the number with which the log began, or 0.
func (s *Source) Expected(ctx context.Context, c *Catalogue) (uint32, error) {
	if saved := c.Labels.GetAttendees(); saved != 0 || c.Labels.HasRules() || !c.Hashed() {
		return saved, nil
	}
	m, found, err := s.Log.At(ctx, genesisSeq)
	if err == nil && !found { // a replica that lags may respond
		err = eventlog.ErrUnreachable
	}
	if err != nil {
		return 0, rpcerr.Unavailable(err)
	}
	e, err := m.Decode()
	first, _ := e.Fact.(fact.EditionsAdopted)
	return first.Editions.Pacing.Attendees, err
}

package event

import (
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// counts holds the figures that need a pass over all guests or wearers.
type counts struct {
	invited, mailed, joined int
	lastMailed              fact.UnixMilli
	emptyTeams              int

	// These count only guests who have not joined.
	notJoined, unsent, remindable int
	refused, failed               int
	held, missing                 int
}

const (
	// cacheFrom is the number of guests and wearers from which counts are cached. A smaller event always gets fresh ones.
	cacheFrom = 2000
	cacheLife = 5 * time.Second
)

type countCache struct {
	mu      sync.Mutex
	counts  counts
	expires time.Time
}

func (c *countCache) get(count func() (counts, error)) (counts, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts.invited+c.counts.joined < cacheFrom || time.Now().After(c.expires) {
		fresh, err := count()
		if err != nil {
			return counts{}, err
		}
		c.counts, c.expires = fresh, time.Now().Add(cacheLife)
	}
	return c.counts, nil
}

func (h *Handler) countOverview() (c counts, err error) {
	rows, err := h.Guests.Select(nil)
	if err != nil {
		return c, err
	}
	organisations := map[string]bool{}
	for _, r := range rows {
		if r.State != guestlist.Cancelled {
			c.add(r)
			organisations[r.Organisation] = true
		}
	}
	if c.invited > 0 { // without a list, nobody is known to be a member
		c.emptyTeams = emptyTeams(h.Brand.Event(), organisations)
	} else if c.invited, _, err = invitationstore.Counts(h.Vault); err != nil { // a finished event still has this count
		return c, err
	}
	err = h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		c.joined = roster.CountWearers(r)
		return nil
	})
	return c, err
}

func (c *counts) add(r *guestlist.Row) {
	c.invited++
	if r.Mail.GetNextRound() > 0 {
		c.mailed, c.lastMailed = c.mailed+1, max(c.lastMailed, r.Mailed)
	}
	if r.State == guestlist.Joined {
		return
	}
	c.notJoined++
	switch {
	case r.HandedOut:
	case r.State == guestlist.NoLink:
		c.missing++
	case r.State != guestlist.Ready:
		c.held++
	case r.MailState == gatewayv1.MailState_MAIL_STATE_REJECTED:
		c.refused++
	case r.MailState == gatewayv1.MailState_MAIL_STATE_FAILED:
		if c.failed++; r.Mail.GetNextRound() == 0 { // the next mailing sends their invitation again
			c.unsent++
		}
	case r.MailState == gatewayv1.MailState_MAIL_STATE_NOT_SENT:
		c.unsent++
	case r.MailState == gatewayv1.MailState_MAIL_STATE_SENT:
		c.remindable++
	}
}

// emptyTeams counts the teams to which none of the organisations belongs.
func emptyTeams(e *brand.Event, organisations map[string]bool) int {
	if len(e.Teams) == 0 {
		return 0
	}
	found := map[string]bool{}
	for name := range organisations {
		if team := e.TeamOf(name); team != "" {
			found[team] = true
		}
	}
	return len(e.Teams) - len(found)
}

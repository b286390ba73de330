package guestlist

import (
	"context"
	"errors"
	"slices"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/codestore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/profile"
)

// The origins of a wearer who has no invitation.
const (
	ByPoster      = gatewayv1.GuestOrigin_GUEST_ORIGIN_POSTER
	ByCode        = gatewayv1.GuestOrigin_GUEST_ORIGIN_CODE
	ByHardwarePin = gatewayv1.GuestOrigin_GUEST_ORIGIN_HARDWARE_PIN
	Erased        = gatewayv1.GuestOrigin_GUEST_ORIGIN_ERASED
)

// lastName sorts after every name.
const lastName = "\U0010FFFF"

// people caches the rows of everyone: the guests, and the wearers who have no invitation. It has a joined row for each wearer in the log,
// so its totals agree with the overview and the report.
type people struct {
	rows []*cachedRow // by name
	seen sources
	used time.Time

	cards      map[fact.WearerID]uint64 // from cardstore.Revisions
	posterPins map[fact.PinID]bool
	accounts   map[fact.WearerID]*account // the wearers whom no invitation names
}

// sources has the positions of everything from which the rows are built.
type sources struct {
	guests, cards, places uint64
	roster                fact.Seq
}

// account is a wearer whom no invitation names.
type account struct {
	firstPin         fact.PinID
	hardware, erased bool

	row   *cachedRow
	guest *cachedRow // from which row was built, or nil
	card  uint64     // the revision from which row was built
}

// everyone returns the guests and the wearers who have no invitation, ordered by name. It may fail with [vault.ErrRetry].
func (l *List) everyone(ctx context.Context) ([]*cachedRow, error) {
	// After the finish, nobody has an invitation, and a list of wearers would only show their ids.
	if finished, err := l.Vault.Finished(); finished || err != nil {
		if err != nil {
			return nil, err
		}
		return l.rows()
	}
	c := &l.cache
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := l.refresh(); err != nil {
		return nil, err
	}
	if c.people == nil {
		c.people = &people{posterPins: map[fact.PinID]bool{}, accounts: map[fact.WearerID]*account{}}
	}
	c.used, c.people.used = time.Now(), time.Now()
	if err := l.refreshPeople(ctx); err != nil {
		return nil, err
	}
	return c.people.rows, nil
}

// refreshPeople rebuilds the rows if a source has changed. It decrypts only the cards that have changed. The caller holds the cache's lock,
// and has refreshed the guests.
func (l *List) refreshPeople(ctx context.Context) error {
	p, now := l.cache.people, sources{guests: l.cache.revision}
	var cards map[fact.WearerID]uint64
	if cards, now.cards = cardstore.Revisions(l.Vault, p.seen.cards); cards != nil {
		p.cards = cards
	}
	var places []codestore.Place
	places, now.places = codestore.PlacesAfter(l.Vault, p.seen.places)
	for _, place := range places {
		p.posterPins[place.Pin] = true
	}
	var uninvited []fact.WearerID
	if err := l.Barrier.Check(ctx, func(r kv.Reader) error {
		if now.roster = gateway.LastOf(r, fact.Roster); now != p.seen {
			uninvited = p.readRoster(r, l.cache.rows)
		}
		return nil
	}); err != nil || now == p.seen {
		return err
	}
	rows := make([]*cachedRow, 0, len(l.cache.rows)+len(uninvited))
	for _, r := range l.cache.rows {
		if r.Name == "" && r.wearer != (fact.WearerID{}) {
			var err error
			if r, err = p.rowOf(l.Vault, r.wearer, r); err != nil {
				return err
			}
		}
		rows = append(rows, r)
	}
	for _, w := range uninvited {
		r, err := p.rowOf(l.Vault, w, nil)
		if err != nil {
			return err
		}
		rows = append(rows, r)
	}
	slices.SortFunc(rows, compareRows)
	p.rows, p.seen = rows, now
	return nil
}

// readRoster returns the wearers who are not among the guests, and updates their accounts. It must not call the vault.
func (p *people) readRoster(r kv.Reader, guests []*cachedRow) (uninvited []fact.WearerID) {
	invited := map[fact.WearerID]bool{}
	for _, g := range guests {
		invited[g.wearer] = true
	}
	for w := range roster.Wearers(r) {
		if invited[w] {
			continue
		}
		uninvited = append(uninvited, w)
		if a := p.account(w); a.firstPin == (fact.PinID{}) {
			a.firstPin = gateway.PinsOf(r, w)[0].ID
			origin, known := gateway.OriginOf(r, a.firstPin)
			a.hardware = known && origin.Kind != fact.SoftwarePin
		}
	}
	for w := range roster.AllErased(r) {
		p.account(w).erased = true
	}
	return uninvited
}

func (p *people) account(w fact.WearerID) *account {
	if p.accounts[w] == nil {
		p.accounts[w] = &account{}
	}
	return p.accounts[w]
}

func (p *people) originOf(a *account) gatewayv1.GuestOrigin {
	switch {
	case a.erased:
		return Erased
	case p.posterPins[a.firstPin]:
		return ByPoster
	case a.hardware:
		return ByHardwarePin
	}
	return ByCode
}

// rowOf returns a wearer's row with their public name. guest is the row of their invitation without a name, or nil if they have none.
func (p *people) rowOf(v *vault.Vault, w fact.WearerID, guest *cachedRow) (*cachedRow, error) {
	a := p.account(w)
	row := Row{ID: vault.InvitationID(w), State: Joined, MailState: gatewayv1.MailState_MAIL_STATE_NO_ADDRESS, Origin: p.originOf(a), wearer: w}
	if guest != nil {
		row = guest.Row
	}
	if a.row != nil && a.guest == guest && a.card == p.cards[w] && a.row.Origin == row.Origin {
		return a.row, nil
	}
	r := &cachedRow{Row: row, sortName: lastName}
	if guest != nil {
		*r = *guest
	}
	if p.cards[w] != 0 && !a.erased {
		var err error
		if r.PublicName, err = publicName(v, w); err != nil {
			return nil, err
		}
	}
	if r.PublicName != "" {
		named := r.Details
		named.Name = r.PublicName
		r.sortName, r.searched = invitation.SortName(named.Name), invitation.SearchText(named.Proto())
	}
	a.row, a.guest, a.card = r, guest, p.cards[w]
	return r, nil
}

// publicName returns the name that a wearer shows on the wall or in the ranking, or "". A corrupt card has none.
func publicName(v *vault.Vault, w fact.WearerID) (string, error) {
	own, err := profile.Stored(v, w)
	if errors.Is(err, vault.ErrRetry) {
		return "", err
	}
	if own.GetUnlisted() {
		return "", nil
	}
	return card.InPublic(own).GetName(), nil
}

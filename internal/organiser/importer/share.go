package importer

import (
	"cmp"
	"context"
	"slices"

	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// remote is what the server's guest list has about an entry.
type remote struct {
	otherLists      []string                 // that have the guest
	used            bool                     // the ledger would have the link, but the server deleted it when the guest joined
	unconfirmed     bool                     // the server's address has not been confirmed for the link
	offer           *gatewayv1.DirectoryLink // the link of a foreign entry, if the ledger may have it
	listed          *gatewayv1.Attendee      // the details before the organiser's edits, or nil
	cancelledByHand bool
	shared          shared // zero if the server's state is unknown or may be outdated
}

// shared is the part of an entry that the guest list stores.
type shared struct {
	known, withheld, doubtful, newAddress, left bool
	code, address                               string
	identities                                  int
}

func (e *Entry) share() shared {
	return shared{true, e.Withheld, e.Doubtful, e.NewAddress, e.Left, e.Code, e.Email, len(e.Also)}
}

func (e *Entry) link() *gatewayv1.DirectoryLink {
	return gatewayv1.DirectoryLink_builder{
		Id: e.ID, Code: e.Code, Attendee: attendees.Details{Email: e.Email}.Proto(), Anonymous: e.Anonymous,
		Identities: slices.DeleteFunc(e.identities(), func(id string) bool { return id == "" }),
		Withheld:   e.Withheld, Doubtful: e.Doubtful, NewAddress: e.NewAddress, Left: e.Left,
	}.Build()
}

// pull merges the server's guest list into the ledger.
func (g Gateway) pull(l *Ledger, o Options) error {
	t := o.Target
	if t.Name == "" {
		return nil
	}
	current := l.SharedIn == o.Epoch && l.List == t.Name && t.exists
	for _, e := range l.Entries {
		e.Left = e.Left || l.List == "" && e.Withheld // earlier releases do not record it
	}
	l.List, l.AllLinks = t.Name, l.AllLinks || t.Named
	done := map[*Entry]bool{}
	if t.organiser && t.exists {
		links, err := g.download(t.Name)
		if err != nil {
			return err
		}
		for i, e := range l.entriesFor(links) {
			l.merge(e, links[i], current || e.Identity == "")
			done[e] = true
		}
	}
	rest := slices.DeleteFunc(slices.Clone(l.Entries), func(e *Entry) bool { return done[e] || e.ID == "" })
	links, err := g.describe(rest, t.organiser)
	for i, link := range links {
		l.merge(rest[i], link, current)
	}
	return err
}

// entriesFor returns the entry of each link. It adds empty entries for the guests that the ledger lacks, in the order of their names.
func (l *Ledger) entriesFor(links []*gatewayv1.DirectoryLink) []*Entry {
	byID, byIdentity := map[string]*Entry{}, map[string]*Entry{}
	for _, e := range l.Entries {
		if byID[e.ID] = e; !e.Elsewhere { // the identity of such an entry may be that of another holder of its ticket
			byIdentity[e.Identity] = e
		}
	}
	slices.SortStableFunc(links, func(a, b *gatewayv1.DirectoryLink) int {
		return cmp.Compare(a.GetAttendee().GetName(), b.GetAttendee().GetName())
	})
	entries := make([]*Entry, len(links))
	for i, link := range links {
		if entries[i] = byID[link.GetId()]; entries[i] == nil && len(link.GetIdentities()) > 0 {
			entries[i] = byIdentity[link.GetIdentities()[0]] // not confirmed yet, or created again after a restore
		}
		if entries[i] == nil {
			entries[i] = &Entry{ID: link.GetId(), Elsewhere: true, Anonymous: link.GetAnonymous(), Details: attendees.DetailsOf(link.GetAttendee())}
			l.Entries = append(l.Entries, entries[i])
		}
	}
	return entries
}

// merge updates an entry from the server's guest. serverWins is set if the server has had every change of the entry.
func (l *Ledger) merge(e *Entry, link *gatewayv1.DirectoryLink, serverWins bool) {
	if e.deleted = link.GetDeleted(); e.Removed {
		return
	}
	m := membership(link, l.List)
	if link.GetCode() != "" && (l.AllLinks || m.GetHasLink()) && !slices.Contains(e.codes(), link.GetCode()) {
		l.takeLink(e, link)
		serverWins = true
	}
	if e.Identity == "" {
		e.takeIdentities(link)
	}
	l.takeState(e, link, serverWins)
}

// takeLink gives an entry the server's link, which counts as one of the first import.
func (l *Ledger) takeLink(e *Entry, link *gatewayv1.DirectoryLink) {
	if e.Code != "" && e.Import > 0 {
		e.Replaced = append(e.Replaced, e.Code)
	}
	e.ID, e.Code, e.Next, e.Movable, e.Elsewhere = link.GetId(), link.GetCode(), "", link.GetMovable(), false
	e.Details, e.Doubtful = attendees.DetailsOf(link.GetAttendee()), link.GetUnconfirmed()
	e.Import, l.Imports = 1, max(l.Imports, 1)
	e.takeIdentities(link)
}

// takeIdentities puts the server's identities first. If it has none, the first is a placeholder that no other entry has.
func (e *Entry) takeIdentities(link *gatewayv1.DirectoryLink) {
	all := slices.Clone(link.GetIdentities())
	if len(all) == 0 {
		all = []string{"invitation " + link.GetId()}
	}
	for _, id := range e.identities() {
		if id != "" && !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	e.Identity, e.Alias, e.Also = all[0], "", all[1:]
}

// takeState takes the lists and the flags. Unless the server wins, a link is withheld if either side withholds it.
func (l *Ledger) takeState(e *Entry, link *gatewayv1.DirectoryLink, serverWins bool) {
	m := membership(link, l.List)
	joined := link.GetState() == gatewayv1.InvitationState_INVITATION_STATE_JOINED
	e.remote = remote{otherLists: otherLists(link, l.List), used: joined && m != nil && (l.AllLinks || m.GetHasLink())}
	e.remote.listed, e.remote.cancelledByHand = link.GetListed(), link.GetCancelledByHand()
	if e.Code == "" && link.GetState() != gatewayv1.InvitationState_INVITATION_STATE_UNSPECIFIED { // no code can be checked
		e.adopt(gatewayv1.KnownInvitation_builder{Id: link.GetId(), State: link.GetState(), Attendee: link.GetAttendee()}.Build())
	}
	if m != nil && serverWins {
		e.Left = m.GetLeft()
	}
	// A response to the register role has no code, and says whether the entry's is the stored one.
	stored := link.GetStored() && e.Code != "" && cmp.Or(link.GetCode(), e.Code) == e.Code
	if stored || e.Code == "" {
		e.Withheld = link.GetWithheld() || e.Withheld && !serverWins
	}
	if stored {
		e.remote.unconfirmed = link.GetUnconfirmed()
		e.Doubtful = link.GetDoubtful() || e.Doubtful && (!serverWins || link.GetUnconfirmed())
		e.NewAddress = link.GetNewAddress() || e.NewAddress && !serverWins
		if serverWins && link.HasAttendee() && !link.GetUnconfirmed() {
			e.Details, e.Movable = attendees.DetailsOf(link.GetAttendee()), e.Movable && link.GetMovable()
		}
	}
	if m != nil && serverWins && (stored && m.GetHasLink() && (!link.GetUnconfirmed() || e.Doubtful) || e.Code == "" || joined) {
		e.remote.shared = e.share()
	}
}

func otherLists(link *gatewayv1.DirectoryLink, own string) (names []string) {
	ownPlace := membership(link, own)
	for _, m := range link.GetLists() {
		if m != ownPlace && !m.GetLeft() {
			names = append(names, m.GetList())
		}
	}
	return names
}

// describeForeign finds the lists and the available links of the invitations that the ledger lacks.
func (g Gateway) describeForeign(l *Ledger, entries []*Entry, t Target) error {
	if t.Name == "" {
		return nil
	}
	foreign := slices.DeleteFunc(slices.Clone(entries), func(e *Entry) bool { return !e.foreign || e.Removed })
	links, err := g.describe(foreign, t.organiser && l.AllLinks)
	for i, link := range links {
		foreign[i].remote = remote{otherLists: otherLists(link, l.List), listed: link.GetListed(), cancelledByHand: link.GetCancelledByHand()}
		if link.GetCode() != "" {
			foreign[i].remote.offer = link
		}
	}
	return err
}

// describe returns what the guest list has about each entry, with the codes and details if export is set.
func (g Gateway) describe(entries []*Entry, export bool) ([]*gatewayv1.DirectoryLink, error) {
	results := make([]*gatewayv1.DirectoryLink, len(entries))
	spans := batches(entries, func(e *Entry) int { return len(e.ID) + len(e.Code) })
	err := g.each(spans, nil, func(ctx context.Context, o Server, b span) error {
		var ids []string
		var links []*gatewayv1.DirectoryLink
		for _, e := range entries[b.from:b.to] {
			ids, links = append(ids, e.ID), append(links, gatewayv1.DirectoryLink_builder{Id: e.ID, Code: e.Code}.Build())
		}
		var r interface {
			GetLinks() []*gatewayv1.DirectoryLink
		}
		var err error
		if export {
			r, err = o.ExportLinks(ctx, gatewayv1.ExportLinksRequest_builder{Ids: ids}.Build())
		} else {
			r, err = o.CheckLinks(ctx, gatewayv1.CheckLinksRequest_builder{Links: links}.Build())
		}
		if err != nil {
			return err
		}
		return fill(results[b.from:b.to], r.GetLinks())
	})
	if err != nil {
		return nil, err
	}
	return results, nil
}

// download returns the guests who are or were on a list.
func (g Gateway) download(list string) (all []*gatewayv1.DirectoryLink, err error) {
	err = g.Connect(func(ctx context.Context, o Server) error {
		for request := (gatewayv1.ExportLinksRequest_builder{List: list}).Build(); ; {
			var page *gatewayv1.ExportLinksResponse
			if err := g.Retry(ctx, func(ctx context.Context) (err error) {
				page, err = o.ExportLinks(ctx, request)
				return err
			}); err != nil {
				return err
			}
			if all = append(all, page.GetLinks()...); page.GetNextPageToken() == "" {
				return nil
			}
			request.SetPageToken(page.GetNextPageToken())
		}
	})
	return all, err
}

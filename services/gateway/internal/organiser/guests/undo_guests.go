package guests

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/invitation"
)

// An undo restores a value only if it still is the one that the import stored. That keeps later edits, and makes every step repeatable. A
// guest's undo data is deleted last.

// undoPlan is what an undo does about the guests.
type undoPlan struct {
	deletion
	changes []change
	forget  map[vault.InvitationID]invitationstore.Recognition
	records []vault.InvitationID // the guest records to restore
	counts  gatewayv1.UndoImportResponse_builder
}

// undoGuests deletes and restores the guests of an import.
func (h *Handler) undoGuests(ctx context.Context, latest *vaultv1.ImportUndo, dryRun bool) (*gatewayv1.UndoImportResponse, error) {
	p, err := h.planUndo(latest)
	if err != nil {
		return nil, err
	}
	deleted, err := h.deleteAll(ctx, p.deletion, dryRun) // first, because a mailing may be running
	if err == nil && !dryRun {
		err = h.restoreGuests(ctx, p, latest)
	}
	p.counts.Deleted, p.counts.Mailed, p.counts.Joined = deleted.Deleted, deleted.Mailed, p.counts.Joined+deleted.Joined
	return p.counts.Build(), err
}

func (h *Handler) planUndo(latest *vaultv1.ImportUndo) (*undoPlan, error) {
	p := &undoPlan{forget: map[vault.InvitationID]invitationstore.Recognition{}}
	for _, id := range gueststore.AllIDs(h.Vault) {
		g, err := gueststore.Get(h.Vault, id)
		if errors.Is(err, vault.ErrRetry) {
			return nil, guestlist.Error(err)
		}
		switch u := g.Record.GetUndo(); {
		case u.GetStarted() != latest.GetStarted():
		case errors.Is(err, vault.ErrNone): // the import was interrupted before it created the invitation
			p.records = append(p.records, id)
		case err != nil:
		case !u.GetCreated():
			if err := p.restore(g, h.URL, h.Vault.Epoch); err != nil {
				return nil, err
			}
		case g.Joined:
			p.counts.Joined++
		case isAdopted(g, latest.GetList()):
			p.counts.Kept++
		default:
			p.add(g, h.Vault.Epoch)
		}
	}
	return p, nil
}

// isAdopted reports whether someone has shown since the import that a new guest is wanted.
func isAdopted(g gueststore.Guest, list string) bool {
	elsewhere := slices.ContainsFunc(g.Lists(), func(name string) bool { return gueststore.FoldName(name) != gueststore.FoldName(list) })
	reissued := g.Link() == nil
	return elsewhere || !g.Cancelled && (g.Record.HasEdited() || reissued)
}

// restore plans the changes for a guest who existed before the import.
func (p *undoPlan) restore(g gueststore.Guest, url string, epoch uint32) (err error) {
	u, c, has := g.Record.GetUndo(), changeOf(g), guestlist.DetailsOf(g)
	imported := attendees.DetailsOf(u.GetImported())
	want := has.Replace(imported, attendees.DetailsOf(u.GetDetails()))
	if g.Joined && match.NewAddress(has, want) && mayHaveJoinedByImport(g, epoch) {
		want = has
	}
	p.records = append(p.records, g.ID)
	wanted := slices.Concat(match.Traces(want), match.Traces(attendees.DetailsOf(u.GetDetails())))
	traces := slices.DeleteFunc(match.Traces(imported), func(trace string) bool { return slices.Contains(wanted, trace) })
	if len(traces)+len(u.GetAliases()) > 0 {
		p.forget[g.ID] = invitationstore.Recognition{Identities: u.GetAliases(), Traces: traces}
	}
	if want != has {
		c.SetDetails, c.Traces = true, match.Traces(want)
		c.Details, err = invitation.EncodeDetails(want.Proto())
	}
	if match.NewAddress(has, want) {
		c.adjust = func(now gueststore.Guest) { // the organiser may have mailed the link with another program
			if link := now.Link(); link != nil && now.CodeKey == g.CodeKey {
				link.SetNewAddress(true)
			}
		}
	}
	switch {
	case g.Joined && want == has:
		p.counts.Joined++
		return nil
	case g.Joined:
		p.counts.Restored++
		p.changes = append(p.changes, c)
		return err
	}
	if u.HasCancelled() && u.GetCancelled() != g.Cancelled {
		c.Cancel, c.Reinstate = u.GetCancelled(), g.Cancelled && !g.Record.GetCancelledByHand()
	}
	// A replaced link cannot come back, because the withdrawals list has it. The current one must go too if the imported address may have it.
	link := g.Link()
	replaced := len(u.GetReplaced()) > 0 && !bytes.Equal(u.GetReplaced(), codestore.Hash(g.CodeKey))
	mailed := link.GetMail().GetKey() == mailing.Key(mailing.Link(url, link.GetCode()), has.Email) || mayLackMailRecord(g, epoch)
	if link != nil && match.NewAddress(has, want) && (replaced || mailed) {
		c.replaceLink()
	}
	if p.counts.Restored++; c.NewCode != "" || replaced && link != nil && !link.HasMail() {
		p.counts.NewLinks++
	}
	if c.SetDetails || c.Cancel || c.Reinstate {
		p.changes = append(p.changes, c)
	}
	return err
}

// mayHaveJoinedByImport reports whether a guest's used link was replaced or mailed since the import, and so may have come from the imported
// address. It compares times, because a mail record cannot be matched with an address once the code is deleted.
func mayHaveJoinedByImport(g gueststore.Guest, epoch uint32) bool {
	link := g.Link()
	return link == nil || max(link.GetStored(), link.GetMailed()) >= g.Record.GetUndo().GetStarted() || mayLackMailRecord(g, epoch)
}

func (h *Handler) restoreGuests(ctx context.Context, p *undoPlan, latest *vaultv1.ImportUndo) error {
	for batch := range slices.Chunk(p.changes, invitationstore.MaxInvitations) {
		outcomes, err := h.applyChanges(ctx, batch)
		if err != nil {
			return err
		}
		for n, c := range batch {
			if outcomes[n] != invitationstore.UpdateJoined || !c.SetDetails || c.NewCode != "" {
				continue
			}
			if err := h.correctJoined(ctx, c); err != nil && !errors.Is(err, errStale) {
				return err
			}
		}
	}
	if err := invitationstore.Forget(ctx, h.Vault, p.forget); err != nil {
		return guestlist.Error(err)
	}
	return guestlist.Error(gueststore.Update(ctx, h.Vault, p.records, func(_ int, g gueststore.Guest) {
		switch u := g.Record.GetUndo(); {
		case u.GetStarted() != latest.GetStarted():
		case g.ID == vault.InvitationID{}: // a tombstone would block the person's next invitation
			g.Record.Reset()
		default:
			restoreRecord(g, u, latest.GetList())
			g.Record.ClearUndo()
		}
	}))
}

// restoreRecord restores a guest's record, after their invitation.
func restoreRecord(g gueststore.Guest, u *vaultv1.GuestUndo, list string) {
	before, imported, link := attendees.DetailsOf(u.GetDetails()), attendees.DetailsOf(u.GetImported()), g.Link()
	if u.HasWithheld() {
		g.Record.SetWithheld(u.GetWithheld())
	}
	if u.HasDoubtful() && link != nil {
		link.SetDoubtful(u.GetDoubtful())
	}
	if address := guestlist.DetailsOf(g).Email; !mailer.SameAddress(before.Email, imported.Email) && address == before.Email {
		if u.GetConfirmed() {
			g.Confirm(link, address)
		} else if g.Joined {
			g.Record.SetUnconfirmed(true)
		}
		if u.HasNewAddress() && link != nil && !match.NewAddress(imported, before) {
			link.SetNewAddress(u.GetNewAddress())
		}
	}
	if g.Record.HasEdited() { // the next import must still recognise the edit
		listed, edited := attendees.DetailsOf(g.Record.GetListed()), attendees.DetailsOf(g.Record.GetEdited())
		// An earlier value that an edit has stored did not come from a file, so that field of listed stays.
		g.Record.SetListed(listed.Replace(imported, before).Replace(edited, listed).Proto())
	}
	if all := g.Record.GetIdentities(); u.HasIdentities() {
		g.Record.SetIdentities(all[:min(len(all), int(u.GetIdentities()))])
	}
	switch m := g.Membership(list); {
	case m == nil || !u.HasMembership():
	case u.GetMembership().GetList() == "":
		g.DropMembership(list)
	default:
		m.SetLeft(u.GetMembership().GetLeft())
		m.SetHasLink(u.GetMembership().GetHasLink())
	}
}

package guests

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// commandLease is long, because a command renews it only between messages.
const commandLease = time.Minute

// parseDistinct is parseLinks for a write.
func parseDistinct(links []*gatewayv1.DirectoryLink) ([]vault.InvitationID, error) {
	ids, err := parseLinks(links)
	for n, id := range ids {
		if slices.Contains(ids[:n], id) {
			return nil, serve.Malformed(fmt.Sprintf("links[%d]", n), errors.New("repeats an earlier id: want each only once"))
		}
	}
	return ids, err
}

// guestUpdater is [gueststore.Update], or a function that also records the changes for an undo.
type guestUpdater func(context.Context, *vault.Vault, []vault.InvitationID, func(int, gueststore.Guest)) error

// StoreLinks implements DirectoryService.
func (h *Handler) StoreLinks(ctx context.Context, req *gatewayv1.StoreLinksRequest) (*gatewayv1.StoreLinksResponse, error) {
	return h.storeLinks(ctx, req, gueststore.Update)
}

func (h *Handler) storeLinks(ctx context.Context, req *gatewayv1.StoreLinksRequest, update guestUpdater) (*gatewayv1.StoreLinksResponse, error) {
	ids, err := parseDistinct(req.GetLinks())
	list := req.GetList()
	if err == nil && list != "" {
		list, err = h.ParseListName("list", list)
	}
	if err == nil {
		err = h.CatchUp(ctx)
	}
	if err != nil {
		return nil, err
	}
	recogniser, err := invitationstore.NewRecogniser(ctx, h.Vault)
	if err != nil {
		return nil, guestlist.Error(err)
	}
	for n, link := range req.GetLinks() { // another invitation's identity would make an import confuse the two
		if all := link.GetIdentities(); len(all) > 0 {
			if id, found := recogniser.ByIdentity(all[0]); found && id != ids[n] {
				link.SetIdentities(nil)
			}
		}
	}
	return &gatewayv1.StoreLinksResponse{}, guestlist.Error(update(ctx, h.Vault, ids, func(n int, g gueststore.Guest) {
		given := req.GetLinks()[n]
		if g.ID == (vault.InvitationID{}) {
			return
		}
		holds := g.IsCurrent(given.GetCode())
		describe(g, given, list, holds)
		if !holds {
			g.Record.SetWithheld(given.GetWithheld() || g.Record.GetWithheld() && !isOrganiser(ctx))
			return
		}
		link, added := g.AddLink(given.GetCode(), now(), h.Vault.Epoch)
		address := guestlist.DetailsOf(g).Email
		if (added || isOrganiser(ctx) && !given.GetDoubtful()) && mailer.SameAddress(address, given.GetAttendee().GetEmail()) {
			g.Confirm(link, address)
		}
		setFlags(g, link, given)
		h.mergeMail(link, given, address)
	}))
}

// StorePending stores links before their codes are, so that a crash of the server's own import loses none. A link without an id belongs
// to the invitation that its first identity will get.
func (h *Handler) StorePending(ctx context.Context, list string, links []*gatewayv1.DirectoryLink) error {
	return h.storePending(ctx, list, links, gueststore.Update)
}

func (h *Handler) storePending(ctx context.Context, list string, links []*gatewayv1.DirectoryLink, update guestUpdater) error {
	identities := make([]string, len(links))
	for n, link := range links {
		identities[n] = link.GetIdentities()[0]
	}
	ids, err := invitationstore.IDs(ctx, h.Vault, identities)
	if err != nil {
		return guestlist.Error(err)
	}
	for n, link := range links {
		if link.GetId() != "" {
			if err := ids[n].UnmarshalText([]byte(link.GetId())); err != nil {
				return err
			}
		}
	}
	return guestlist.Error(update(ctx, h.Vault, ids, func(n int, g gueststore.Guest) {
		describe(g, links[n], list, true)
		link, _ := g.AddLink(links[n].GetCode(), now(), h.Vault.Epoch)
		gueststore.Release(link, links[n].GetAttendee().GetEmail())
		setFlags(g, link, links[n])
	}))
}

// now is the system's time, as in the record of the latest backup.
func now() fact.UnixMilli { return fact.UnixMilli(time.Now().UnixMilli()) }

// describe stores a guest's place on a list. If the caller holds the code, it also stores the identities.
func describe(g gueststore.Guest, given *gatewayv1.DirectoryLink, list string, holds bool) {
	const maxIdentities, maxIdentity = 16, 128
	if list != "" {
		m := g.AddMembership(list)
		m.SetLeft(given.GetLeft())
		m.SetHasLink(m.GetHasLink() || holds)
	}
	if !holds {
		return
	}
	g.Record.SetAnonymous(given.GetAnonymous())
	for _, id := range given.GetIdentities() {
		if all := g.Record.GetIdentities(); id != "" && len(id) <= maxIdentity && len(all) < maxIdentities && !slices.Contains(all, id) {
			g.Record.SetIdentities(append(all, id))
		}
	}
}

func setFlags(g gueststore.Guest, link *vaultv1.Link, given *gatewayv1.DirectoryLink) {
	g.Record.SetWithheld(given.GetWithheld())
	link.SetDoubtful(given.GetDoubtful())
	link.SetNewAddress(given.GetNewAddress())
}

// mergeMail stores the given mail record, if it is for the guest's address and newer than the stored one.
func (h *Handler) mergeMail(link *vaultv1.Link, given *gatewayv1.DirectoryLink, address string) {
	const maxFailure, maxDigest = 500, 32
	m := given.GetMail()
	if m == nil || m.GetKey() != mailing.Key(mailing.Link(h.URL, given.GetCode()), address) {
		return
	}
	guestlist.RecordMail(link, 0, gatewayv1.MailRecord_builder{
		Key: m.GetKey(), NextRound: m.GetNextRound(), Results: m.GetResults(), Rejected: m.GetRejected(),
		Failure: truncate(m.GetFailure(), maxFailure), Digest: truncate(m.GetDigest(), maxDigest),
	}.Build())
}

func truncate(text string, size int) string {
	return strings.ToValidUTF8(text[:min(len(text), size)], "")
}

// ShareMail implements DirectoryService.
func (h *Handler) ShareMail(ctx context.Context, req *gatewayv1.ShareMailRequest) (*gatewayv1.ShareMailResponse, error) {
	const maxSender = 64
	given := req.GetLinks()
	ids, err := parseDistinct(given)
	if err != nil {
		return nil, err
	}
	if len(req.GetSender()) > maxSender {
		return nil, serve.Malformed("sender", fmt.Errorf("%d bytes: want at most %d", len(req.GetSender()), maxSender))
	}
	// The lease is acquired before reading and released after writing, so that the next sender sees every result.
	holder, b := "command "+req.GetSender(), gatewayv1.ShareMailResponse_builder{}
	if req.GetSender() != "" && !req.GetRelease() {
		err = jobstore.Mail.Acquire(ctx, h.Vault, holder, commandLease)
		if b.Busy = errors.Is(err, jobstore.ErrBusy); err != nil && !b.Busy {
			return nil, guestlist.Error(err)
		}
	}
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	err = gueststore.Update(ctx, h.Vault, ids, func(n int, g gueststore.Guest) {
		if link := g.Link(); link != nil && g.IsCurrent(given[n].GetCode()) {
			h.mergeMail(link, given[n], guestlist.DetailsOf(g).Email)
		}
	})
	if err == nil && req.GetRelease() {
		err = jobstore.Mail.Release(ctx, h.Vault, holder)
	}
	if err != nil {
		return nil, guestlist.Error(err)
	}
	b.Links, err = h.describeAll(ids, func(n int, g gueststore.Guest) *gatewayv1.DirectoryLink {
		result := flagsOf(g, given[n].GetCode())
		if result.GetStored() {
			result.SetMail(g.Link().GetMail())
		}
		return result
	})
	return b.Build(), err
}

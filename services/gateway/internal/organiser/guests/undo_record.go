package guests

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/importer"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// recorder is the [importer.Server] of the gateway's own imports. It stores each earlier value before or together with the change, so an
// interrupted import can be undone too.
type recorder struct {
	*Handler
	latest  *vaultv1.ImportUndo
	changed bool // a guest, in this or an earlier run
}

// begin makes an import the latest one. If it repeats the latest one, for example after a crash, one undo covers both runs.
func (r *recorder) begin(ctx context.Context, o importer.Options, file []byte) error {
	before, err := gueststore.List(r.Vault, o.Target.Name)
	if err != nil {
		return guestlist.Error(err)
	}
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %t %d\n", gueststore.FoldName(o.Target.Name), o.Sync, o.Count)
	if o.File != nil {
		fmt.Fprintf(sum, "%q\n", o.File.Choices)
	}
	sum.Write(file)
	digest := sum.Sum(nil)
	return guestlist.Error(gueststore.UpdateLatestImport(ctx, r.Vault, func(u *vaultv1.ImportUndo) error {
		r.latest, r.changed = u, u.GetList() != "" && !u.GetUndoing() && bytes.Equal(u.GetDigest(), digest)
		if !r.changed {
			started := max(u.GetStarted()+1, int64(r.Now()))
			u.Reset()
			proto.Merge(u, vaultv1.ImportUndo_builder{Started: started, List: o.Target.Name, Before: before, Digest: digest}.Build())
		}
		return nil
	}))
}

// end withdraws the offer to undo an import that has changed nothing.
func (r *recorder) end(ctx context.Context) error {
	list, err := gueststore.List(r.Vault, r.latest.GetList())
	if err != nil || r.changed || !proto.Equal(list, r.latest.GetBefore()) {
		return guestlist.Error(err)
	}
	return r.forgetImport(ctx, r.latest.GetStarted())
}

// SaveList implements [importer.Server].
func (r *recorder) SaveList(ctx context.Context, req *gatewayv1.SaveListRequest) (*gatewayv1.SaveListResponse, error) {
	return r.saveList(ctx, req, false)
}

// StoreLinks implements [importer.Server].
func (r *recorder) StoreLinks(ctx context.Context, req *gatewayv1.StoreLinksRequest) (*gatewayv1.StoreLinksResponse, error) {
	return r.storeLinks(ctx, req, r.updateGuests)
}

// updateGuests is a [guestUpdater] that records what changes in each guest's record.
func (r *recorder) updateGuests(ctx context.Context, v *vault.Vault, ids []vault.InvitationID, change func(int, gueststore.Guest)) error {
	return gueststore.Update(ctx, v, ids, func(n int, g gueststore.Guest) {
		list, link := r.latest.GetList(), g.Link()
		withheld, doubtful, newAddress, identities := g.Record.GetWithheld(), link.GetDoubtful(), link.GetNewAddress(), len(g.Record.GetIdentities())
		membership := proto.CloneOf(g.Membership(list))
		change(n, g)
		r.record(g, func(u *vaultv1.GuestUndo) {
			if g.ID == (vault.InvitationID{}) {
				u.SetCreated(len(g.Record.GetLinks()) > 0)
				return
			}
			if !u.HasWithheld() && withheld != g.Record.GetWithheld() {
				u.SetWithheld(withheld)
			}
			if !u.HasDoubtful() && doubtful != link.GetDoubtful() {
				u.SetDoubtful(doubtful)
			}
			if !u.HasNewAddress() && newAddress != link.GetNewAddress() {
				u.SetNewAddress(newAddress)
			}
			if !u.HasIdentities() && identities != len(g.Record.GetIdentities()) {
				u.SetIdentities(uint32(identities))
			}
			if !u.HasMembership() && !proto.Equal(membership, g.Membership(list)) {
				u.SetMembership(&gatewayv1.Membership{})
				proto.Merge(u.GetMembership(), membership)
			}
		})
	})
}

// UpdateInvitations implements [importer.Server].
func (r *recorder) UpdateInvitations(ctx context.Context, req *gatewayv1.UpdateInvitationsRequest) (*gatewayv1.UpdateInvitationsResponse, error) {
	updates, err := parseChanges(req.GetChanges())
	if err != nil {
		return nil, err
	}
	recogniser, err := invitationstore.NewRecogniser(ctx, r.Vault)
	if err != nil {
		return nil, batchError(err)
	}
	ids := make([]vault.InvitationID, len(updates))
	for n, one := range updates {
		ids[n] = one.ID
	}
	if err := gueststore.Update(ctx, r.Vault, ids, func(n int, g gueststore.Guest) {
		r.record(g, func(u *vaultv1.GuestUndo) {
			identity := updates[n].Identity
			if _, known := recogniser.ByIdentity(identity); identity != "" && !known && !slices.Contains(u.GetAliases(), identity) {
				u.SetAliases(append(u.GetAliases(), identity))
			}
			if g.ID != (vault.InvitationID{}) && !g.Joined {
				recordUpdate(u, g, updates[n], attendees.DetailsOf(req.GetChanges()[n].GetAttendee()))
			}
		})
	}); err != nil {
		return nil, batchError(err)
	}
	return r.Handler.UpdateInvitations(ctx, req)
}

// recordUpdate records the values that an update of the invitation is about to change.
func recordUpdate(u *vaultv1.GuestUndo, g gueststore.Guest, update invitationstore.InvitationUpdate, want attendees.Details) {
	if was := guestlist.DetailsOf(g); update.SetDetails && want != was {
		if !u.HasDetails() && !u.HasImported() {
			u.SetDetails(was.Proto())
			u.SetConfirmed(g.IsConfirmed(was.Email))
		}
		u.SetImported(want.Proto())
	}
	if !u.HasCancelled() && (update.Cancel && !g.Cancelled || update.Reinstate && g.Cancelled) {
		u.SetCancelled(g.Cancelled)
	}
	if update.NewCode != "" && len(u.GetReplaced()) == 0 {
		if u.SetReplaced(codestore.Hash(g.CodeKey)); g.Link().GetDoubtful() {
			u.SetDoubtful(true)
		}
	}
}

// record lets note add to the guest's undo data, unless the import has created the guest.
func (r *recorder) record(g gueststore.Guest, note func(*vaultv1.GuestUndo)) {
	u := g.Record.GetUndo()
	if u.GetStarted() != r.latest.GetStarted() {
		u = &vaultv1.GuestUndo{}
	}
	if !u.GetCreated() {
		note(u)
	}
	if proto.Size(u) > 0 {
		u.SetStarted(r.latest.GetStarted())
		g.Record.SetUndo(u)
		r.changed = true
	}
}

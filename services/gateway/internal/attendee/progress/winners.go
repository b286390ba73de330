package progress

import (
	"context"
	"errors"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/restrictionstore"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/core/profile"
)

// nameForDesk adds to each place what the role support may see, and the reasons not to announce the wearer. It leaves out the public
// name of a restricted wearer, which may be offensive. It does nothing for other callers.
func nameForDesk[P place](ctx context.Context, v *vault.Vault, places []P) {
	if o := gate.CallerOf(ctx).Operator; o == nil || !slices.Contains(o.Roles, access.Support) {
		return
	}
	ready := v.Ready() == nil
	for _, p := range places {
		w, err := fact.ParseWearerID(p.GetWearer())
		if err != nil {
			continue
		}
		restricted := restrictionstore.Get(v, w) != vault.Unrestricted
		p.SetRestricted(restricted)
		if p.SetUnreadable(true); !ready {
			continue
		}
		if invited, err := invitationstore.Of(v, w); err == nil {
			p.SetInvitationName(invitation.AttendeeOf(invited).GetName())
		}
		stored, storedErr := cardstore.Get(v, w)
		own, err := profile.Unmoderated(v, w)
		// A restore may have undone the wearer's choice, until their app stores the card again.
		if errors.Join(storedErr, err) != nil || stored.Hidden || own == nil && profile.MayBeGhost(v, own) {
			continue
		}
		p.SetUnreadable(false)
		p.SetUnlisted(own.GetUnlisted() || own.GetGhost())
		if shown := card.ForEveryone(own); !restricted {
			p.SetName(shown.GetName())
			p.SetOrganisation(shown.GetOrganisation())
		}
	}
}

package badgecmd

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// fingerprint identifies what a holder's badge prints.
func fingerprint(h *gatewayv1.BadgeHolder) string {
	sum := sha256.Sum256([]byte(h.GetName() + "\n" + h.GetOrganisation()))
	return hex.EncodeToString(sum[:12])
}

// relink moves badges from invitations that the gateway lacks to the same people's new invitations, and returns them for upload. Invitations
// get new ids if they are imported again after a restore from a backup that had none. Namesakes in one organisation cannot be told apart.
func (l *ledger) relink(holders []*gatewayv1.BadgeHolder) (moved []*entry) {
	lost, linked := map[string][]*entry{}, map[string]bool{}
	for _, e := range l.entries {
		if linked[e.Invitation] = true; e.outcome == noInvitation {
			lost[e.Holder] = append(lost[e.Holder], e)
		}
	}
	candidates := map[string][]string{}
	for _, h := range holders {
		if hasName(h) && !linked[h.GetInvitation()] {
			key := fingerprint(h)
			candidates[key] = append(candidates[key], h.GetInvitation())
		}
	}
	for key, entries := range lost {
		if len(candidates[key]) != 1 || slices.ContainsFunc(entries, func(e *entry) bool { return e.Invitation != entries[0].Invitation }) {
			continue
		}
		for _, e := range entries {
			e.Invitation, moved = candidates[key][0], append(moved, e)
		}
	}
	return moved
}

package badgecmd

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// item is a badge with what it prints.
type item struct {
	*entry
	holder *gatewayv1.BadgeHolder // nil for a blank badge
}

// plan assigns badges to the invitations.
type plan struct {
	named, blanks []item
	added         []*entry                 // still to be uploaded
	without       []*gatewayv1.BadgeHolder // people whose badges are all disabled
	unnamed       int                      // invitations that get a blank badge
	cancelled     int                      // badges that are left out because their invitation is cancelled
	revived       []string                 // ids that were disabled, and that the gateway has enabled after a restore
}

// plan chooses each invitation's badge, and adds the missing badges to the ledger. The ledger's entries must have been uploaded.
func (l *ledger) plan(holders []*gatewayv1.BadgeHolder, blanks int) *plan {
	p := &plan{}
	byID, current, hadBadge := map[string]*entry{}, map[string]*entry{}, map[string]bool{}
	for _, e := range l.entries {
		byID[e.ID], hadBadge[e.Invitation] = e, true
		if e.Invitation == "" {
			p.blanks = append(p.blanks, item{entry: e})
		} else if (e.isStored() || e.outcome == closed) && current[e.Invitation] == nil {
			current[e.Invitation] = e // a link that was printed stays, even if its owner has a newer badge too
		}
	}
	var missing []*gatewayv1.BadgeHolder
	for _, h := range holders {
		e := current[h.GetInvitation()]
		switch known := byID[h.GetBadge()]; {
		case e != nil:
		case known != nil && known.Disabled:
			p.revived, p.without = append(p.revived, known.ID), append(p.without, h)
		case known != nil: // the ledger has this id already, for another owner
		case h.GetBadge() != "":
			e, l.Runs = &entry{ID: h.GetBadge(), Invitation: h.GetInvitation(), Run: 1, outcome: unchanged}, max(l.Runs, 1)
			l.entries = append(l.entries, e)
		case h.GetDisabled() || hadBadge[h.GetInvitation()]:
			p.without = append(p.without, h)
		case !hasName(h):
			p.unnamed++ // nobody could tell whose badge it is
		default:
			missing = append(missing, h)
		}
		delete(current, h.GetInvitation())
		if e != nil && hasName(h) {
			if e.Holder != "" && e.Holder != fingerprint(h) && !l.isNew(e) {
				e.Reprint = l.Runs + 1
			}
			p.assign(e, h)
		}
	}
	p.cancelled = len(current) // the gateway does not list cancelled invitations
	add := func(invitation string) *entry {
		e := &entry{ID: badge.NewID().String(), Invitation: invitation, Run: l.Runs + 1}
		l.entries, p.added = append(l.entries, e), append(p.added, e)
		return e
	}
	for _, h := range missing {
		p.assign(add(h.GetInvitation()), h)
	}
	for len(p.blanks) < max(blanks, p.unnamed) {
		p.blanks = append(p.blanks, item{entry: add("")})
	}
	return p
}

func (p *plan) assign(e *entry, h *gatewayv1.BadgeHolder) {
	e.Holder, p.named = fingerprint(h), append(p.named, item{e, h})
}

func hasName(h *gatewayv1.BadgeHolder) bool { return strings.TrimSpace(h.GetName()) != "" }

// isStored reports whether this run has found the badge enabled in the gateway, as the ledger describes it.
func (e *entry) isStored() bool { return e.outcome == created || e.outcome == unchanged }

// items returns the badges that work, in the order for handing them out: by name, and then the blank ones.
func (p *plan) items(lang string) []item {
	collator, buffer := collate.New(language.Make(lang), collate.Numeric), &collate.Buffer{}
	keys := make(map[*entry][]byte, len(p.named))
	for _, i := range p.named {
		keys[i.entry] = collator.KeyFromString(buffer, i.holder.GetName())
	}
	slices.SortFunc(p.named, func(a, b item) int {
		return cmp.Or(bytes.Compare(keys[a.entry], keys[b.entry]),
			cmp.Compare(a.holder.GetOrganisation(), b.holder.GetOrganisation()), cmp.Compare(a.Invitation, b.Invitation))
	})
	return slices.DeleteFunc(slices.Concat(p.named, p.blanks), func(i item) bool { return !i.isStored() && i.outcome != taken })
}

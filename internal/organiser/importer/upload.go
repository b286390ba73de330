package importer

import (
	"context"
	"fmt"
	"slices"

	"pinfold/internal/organiser/attendees/match"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// dropUnwanted removes the entries that an interrupted run saved but never uploaded, unless this run asks for them too. It also asks an
// outdated gateway for the cancelled rows that were invited without this directory.
func (g Gateway) dropUnwanted(l *Ledger, p *plan) error {
	var probes []*Entry
	for _, e := range l.Entries {
		if e.Import == 0 && e.Code != "" && !e.stored.found && !p.wanted[e] {
			probes = append(probes, e)
		}
	}
	unknown := map[int]*Entry{}
	for i, r := range p.Rows {
		if p.outdated && r.Kind == match.Ignored && r.Known < 0 {
			unknown[i] = &Entry{Identity: r.Identity}
			probes = append(probes, unknown[i])
		}
	}
	if err := g.send(probes, true, nil); err != nil {
		return err
	}
	l.Entries = slices.DeleteFunc(l.Entries, func(e *Entry) bool { return e.outcome == created })
	p.steps = slices.DeleteFunc(p.steps, func(st *step) bool { return st.outcome == created })
	for i, r := range p.Rows {
		if e := unknown[i]; e != nil && e.outcome == otherCode {
			p.invitedElsewhere = append(p.invitedElsewhere, r.Attendee)
		}
	}
	return nil
}

const (
	created   = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_CREATED
	unchanged = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_UNCHANGED
	otherCode = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_OTHER_CODE
	removed   = gatewayv1.InvitationOutcome_INVITATION_OUTCOME_REMOVED
)

// upload sends every invitation of the ledger, not only the new ones. That restores what a backup lacked, and reveals what was revoked,
// reissued or erased since the last run.
func (g Gateway) upload(l *Ledger, dryRun bool) error {
	var own, elsewhere []*Entry
	for _, e := range l.Entries {
		switch {
		case e.Removed:
		case !e.Elsewhere:
			own = append(own, e)
		case e.stored.found:
			e.outcome = otherCode
		default:
			elsewhere = append(elsewhere, e)
		}
	}
	if err := g.send(elsewhere, true, nil); err != nil {
		return err
	}
	if err := g.send(own, dryRun, g.progress("invitations")); err != nil {
		return err
	}
	for _, e := range slices.Concat(own, elsewhere) {
		if e.Elsewhere && e.outcome == created {
			e.outcome = otherCode
		}
		switch e.outcome {
		case created, unchanged:
		case otherCode:
			e.moveElsewhere()
		case removed:
			e.remove()
		default:
			return fmt.Errorf("the gateway reported the unknown outcome %v: upgrade this program", e.outcome)
		}
	}
	return nil
}

// send calls CreateInvitations in batches, and sets each entry's outcome and id. progress may be nil.
func (g Gateway) send(entries []*Entry, dryRun bool, progress func(done, total int)) error {
	return g.each(batches(entries, (*Entry).size), progress, func(ctx context.Context, o Server, b span) error {
		return sendBatch(ctx, o, entries[b.from:b.to], dryRun)
	})
}

func (e *Entry) size() int { return len(e.Identity) + len(e.Code) + sizeOf(e.Details) }

func requestFor(batch []*Entry, dryRun bool) *gatewayv1.CreateInvitationsRequest {
	request := gatewayv1.CreateInvitationsRequest_builder{DryRun: dryRun}
	for _, e := range batch {
		request.Invitations = append(request.Invitations, gatewayv1.NewInvitation_builder{
			Identity: e.Identity, Attendee: e.Proto(), Code: e.Code, Movable: e.Movable,
		}.Build())
	}
	return request.Build()
}

func sendBatch(ctx context.Context, o Server, batch []*Entry, dryRun bool) error {
	response, err := o.CreateInvitations(ctx, requestFor(batch, dryRun))
	if err != nil {
		return err
	}
	if len(response.GetResults()) != len(batch) {
		return fmt.Errorf("%d results for %d invitations", len(response.GetResults()), len(batch))
	}
	for i, result := range response.GetResults() {
		if batch[i].outcome = result.GetOutcome(); !dryRun {
			batch[i].ID = result.GetId()
		}
	}
	return nil
}

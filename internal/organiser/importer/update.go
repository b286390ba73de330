package importer

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var errOutdated = errors.New("the gateway is too old for this: upgrade every gateway, then run the command again")

func outdatedError(err error) error {
	if status.Code(err) == codes.Unimplemented {
		return errOutdated
	}
	return err
}

// check returns the invitation of each code. It fails with errOutdated even if there are no codes.
func (g Gateway) check(all []string) ([]*gatewayv1.CheckedInvitation, error) {
	results := make([]*gatewayv1.CheckedInvitation, len(all))
	spans := batches(all, func(code string) int { return len(code) })
	if len(spans) == 0 {
		spans = []span{{}}
	}
	return results, g.each(spans, nil, func(ctx context.Context, o Server, b span) error {
		request := gatewayv1.CheckInvitationsRequest_builder{Codes: all[b.from:b.to]}.Build()
		response, err := o.CheckInvitations(ctx, request)
		if err != nil {
			return err
		}
		return fill(results[b.from:b.to], response.GetResults())
	})
}

// match returns the invitations that the rows may describe. One invitation may be returned several times.
func (g Gateway) match(rows []attendees.Attendee) ([]found, error) {
	byBatch := make([][]found, len(rows))
	spans := batches(rows, func(a attendees.Attendee) int { return len(a.Identity) + len(a.Alias) + sizeOf(a.Details) })
	err := g.each(spans, nil, func(ctx context.Context, o Server, b span) error {
		var request gatewayv1.MatchInvitationsRequest_builder
		for _, a := range rows[b.from:b.to] {
			request.Rows = append(request.Rows, gatewayv1.ListRow_builder{Identity: a.Identity, Alias: a.Alias, Attendee: a.Proto()}.Build())
		}
		response, err := o.MatchInvitations(ctx, request.Build())
		for _, m := range response.GetMatches() {
			byBatch[b.from] = append(byBatch[b.from], found{m, rows[b.from:b.to]})
		}
		return err
	})
	var all []found
	for _, some := range byBatch {
		all = append(all, some...)
	}
	return all, err
}

// update makes the plan's changes to uploaded invitations, and records them in the ledger. A dry run only records them.
func (g Gateway) update(p *plan, dryRun bool) error {
	if p.outdated {
		return nil
	}
	var steps []*step
	var changes []*gatewayv1.InvitationChange
	for _, st := range p.steps {
		if change := st.change(); change != nil && !dryRun {
			steps, changes = append(steps, st), append(changes, change)
		} else {
			p.record(st)
		}
	}
	outcomes := make([]gatewayv1.ChangeOutcome, len(changes))
	spans := batches(changes, func(c *gatewayv1.InvitationChange) int { return proto.Size(c) })
	if err := g.each(spans, g.progress("changes"), func(ctx context.Context, o Server, b span) error {
		request := gatewayv1.UpdateInvitationsRequest_builder{Changes: changes[b.from:b.to]}.Build()
		response, err := o.UpdateInvitations(ctx, request)
		if err != nil {
			return err
		}
		return fill(outcomes[b.from:b.to], response.GetOutcomes())
	}); err != nil {
		return err
	}
	for i, st := range steps {
		switch outcome := outcomes[i]; {
		case outcome == gatewayv1.ChangeOutcome_CHANGE_OUTCOME_APPLIED:
			p.record(st)
		case outcome == gatewayv1.ChangeOutcome_CHANGE_OUTCOME_JOINED, outcome == gatewayv1.ChangeOutcome_CHANGE_OUTCOME_REMOVED,
			outcome == gatewayv1.ChangeOutcome_CHANGE_OUTCOME_OTHER_CODE, outcome == gatewayv1.ChangeOutcome_CHANGE_OUTCOME_UNKNOWN && st.Elsewhere:
			p.refuse(st, outcome)
		default:
			return fmt.Errorf("update invitation %s: the gateway reported %v", st.ID, outcome)
		}
	}
	return nil
}

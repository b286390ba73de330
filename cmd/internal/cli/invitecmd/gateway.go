package invitecmd

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/attendees/match"
	"pinfold/internal/organiser/brand"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Gateway is how an import reaches the gateway.
type Gateway struct {
	// AllowClosed lets Event describe an event that nobody can join any more.
	AllowClosed bool
	// Call connects and makes calls as the operator.
	Call func(*cmdutil.Env, func(context.Context, *client.Operator) error) error
	// Retrying is told of each transient error.
	Retrying func(error)
}

// CallError removes gRPC's framing from the error of a call, and leaves the gateway's message.
func CallError(err error) error {
	if s, ok := status.FromError(err); ok && err != nil {
		return errors.New(s.Message())
	}
	return err
}

// Event is what invitations and badges need to know about the event.
type Event struct {
	ID, URL string
	// Origin is the hash of the log's first fact, which includes its time. It survives a restore, and differs between events with one id.
	Origin string
	Look   brand.Look
	QRTaps bool
	Epoch  uint32 // increases with each restore
}

// Event describes the event, and checks that the operator may invite people to it. It does not retry, so a wrong address fails at once.
func (g Gateway) Event(s *cmdutil.Env) (e Event, err error) {
	err = g.Call(s, func(ctx context.Context, o *client.Operator) error {
		games, err := gatewayv1.NewGatewayServiceClient(o).GetGames(ctx, &gatewayv1.GetGamesRequest{})
		if err != nil {
			return CallError(err)
		}
		e.ID, e.URL, e.QRTaps, e.Epoch = games.GetGames(), games.GetPublicUrl(), games.GetQrTaps(), games.GetEpoch()
		return CallError(client.Persist(ctx, func(ctx context.Context) error {
			probe := gatewayv1.CreateInvitationsRequest_builder{DryRun: true}.Build()
			_, err := gatewayv1.NewInvitationServiceClient(o).CreateInvitations(ctx, probe)
			if closed := client.ReasonOf(err) == gatewayv1.Reason_REASON_CLOSED; err != nil && (!closed || !g.AllowClosed) {
				return err
			}
			first, err := gatewayv1.NewAuditServiceClient(o).ProveInclusion(ctx, gatewayv1.ProveInclusionRequest_builder{Seq: 1, Size: 1}.Build())
			if err != nil {
				return err
			}
			look, err := gatewayv1.NewBrandServiceClient(o).GetLook(ctx, &gatewayv1.GetLookRequest{})
			e.Origin, e.Look = hex.EncodeToString(first.GetLeafHash()), brand.LookFromProto(look)
			return err
		}, g.Retrying))
	})
	return e, err
}

// dropUnwanted removes the entries that an interrupted run saved but never uploaded, unless this run asks for them too. It also asks an
// outdated gateway for the cancelled rows that were invited without this directory.
func (g Gateway) dropUnwanted(s *cmdutil.Env, l *ledger, p *plan) error {
	var probes []*entry
	for _, e := range l.entries {
		if e.Import == 0 && e.Code != "" && !e.stored.found && !p.wanted[e] {
			probes = append(probes, e)
		}
	}
	unknown := map[int]*entry{}
	for i, r := range p.Rows {
		if p.outdated && r.Kind == match.Ignored && r.Known < 0 {
			unknown[i] = &entry{Identity: r.Identity}
			probes = append(probes, unknown[i])
		}
	}
	if err := g.send(s, probes, true, nil); err != nil {
		return err
	}
	l.entries = slices.DeleteFunc(l.entries, func(e *entry) bool { return e.outcome == created })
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
func (g Gateway) upload(s *cmdutil.Env, l *ledger, dryRun bool) error {
	var own, elsewhere []*entry
	for _, e := range l.entries {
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
	if err := g.send(s, elsewhere, true, nil); err != nil {
		return err
	}
	if err := g.send(s, own, dryRun, s.ProgressBar("invitations")); err != nil {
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
func (g Gateway) send(s *cmdutil.Env, entries []*entry, dryRun bool, progress func(done, total int)) error {
	return g.each(s, batches(entries, (*entry).size), progress, func(ctx context.Context, o *client.Operator, b span) error {
		return sendBatch(ctx, o, entries[b.from:b.to], dryRun)
	})
}

func (e *entry) size() int { return len(e.Identity) + len(e.Code) + sizeOf(e.Details) }

func requestFor(batch []*entry, dryRun bool) *gatewayv1.CreateInvitationsRequest {
	request := gatewayv1.CreateInvitationsRequest_builder{DryRun: dryRun}
	for _, e := range batch {
		request.Invitations = append(request.Invitations, gatewayv1.NewInvitation_builder{
			Identity: e.Identity, Attendee: e.Proto(), Code: e.Code, Movable: e.Movable,
		}.Build())
	}
	return request.Build()
}

func sendBatch(ctx context.Context, o *client.Operator, batch []*entry, dryRun bool) error {
	response, err := gatewayv1.NewInvitationServiceClient(o).CreateInvitations(ctx, requestFor(batch, dryRun))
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

package invitecmd

import (
	"context"
	"encoding/hex"
	"errors"

	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/importer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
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

// LinkWarnings warns of links that work only on the server's own machine.
func (e Event) LinkWarnings() []string { return notice.Strings(mailing.LocalLinks(e.URL)) }

func (g Gateway) importer(s *cmdutil.Env) importer.Gateway {
	const concurrentCalls = 4
	return importer.Gateway{
		Stop: s.Ctx.Err,
		Connect: func(calls func(context.Context, importer.Server) error) error {
			return g.Call(s, func(ctx context.Context, o *client.Operator) error { return calls(ctx, importer.Remote(o)) })
		},
		Retry: func(ctx context.Context, call func(context.Context) error) error {
			return CallError(client.Persist(ctx, call, g.Retrying))
		},
		Calls: concurrentCalls, Progress: s.ProgressBar,
	}
}

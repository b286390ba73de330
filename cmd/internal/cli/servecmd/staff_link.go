package servecmd

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// firstLinkTimeout limits how long "pinfold up" delays its output to find out whether an organiser is enrolled.
const firstLinkTimeout = 15 * time.Second

const firstLinkAdvice = `
Pass the "board" link on to the organiser, and to nobody else. It signs in one browser, within 7 days, and stops working as soon as
an organiser has signed in. For another link, run: pinfold admin staff-link

`

// OrganiserLink returns a new one-time link that enrols an organiser of the running server. origin is where browsers reach the server.
func (at Addresses) OrganiserLink(origin, games string) (string, error) {
	return at.signLink(origin, games, access.StaffGrant{Issued: time.Now()})
}

func (at Addresses) signLink(origin, games string, grant access.StaffGrant) (string, error) {
	key, err := access.ReadOperatorKey(filepath.Join(filepath.Dir(at.Token), access.OperatorKeyFile))
	if err != nil {
		return "", err
	}
	return origin + access.StaffLinkPath + key.SignStaffLink(grant, games).Text(), nil
}

// firstLink returns the link for the event's first organiser, or "" if one is enrolled. The link ends up in service logs, so the
// gateway refuses it as soon as any organiser has enrolled.
func (c *UpCommand) firstLink(ctx context.Context, at Addresses) (string, error) {
	link, err := at.signLink(at.URL, c.Games, access.StaffGrant{Issued: time.Now(), First: true})
	if err != nil {
		return "", err
	}
	gateway, err := cmdutil.CAFlag{CA: c.TLSCert}.Dial(eventdir.Reachable(at.Gateway))
	if err != nil {
		return "", err
	}
	defer gateway.Close()
	ctx, cancel := context.WithTimeout(ctx, firstLinkTimeout)
	defer cancel()
	for {
		_, err := gatewayv1.NewStaffServiceClient(gateway.Conn()).InspectStaffLink(ctx, gatewayv1.InspectStaffLinkRequest_builder{Link: link}.Build())
		switch {
		case err == nil:
			return link, nil
		case serve.Reason(err) == serve.ReasonName(gatewayv1.Reason_REASON_CODE_SPENT):
			return "", nil
		case status.Code(err) != codes.Unavailable || !retry.Sleep(ctx, retry.Default.First):
			return "", errors.Join(err, ctx.Err())
		}
	}
}

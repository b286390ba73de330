package badgecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/sheets"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	created      = gatewayv1.BadgeOutcome_BADGE_OUTCOME_CREATED
	unchanged    = gatewayv1.BadgeOutcome_BADGE_OUTCOME_UNCHANGED
	taken        = gatewayv1.BadgeOutcome_BADGE_OUTCOME_TAKEN
	disabled     = gatewayv1.BadgeOutcome_BADGE_OUTCOME_DISABLED
	noInvitation = gatewayv1.BadgeOutcome_BADGE_OUTCOME_NO_INVITATION
	closed       = gatewayv1.BadgeOutcome_BADGE_OUTCOME_CLOSED
)

type gateway struct{ invitecmd.Gateway }

// CallError words the error of a BadgeService call.
func CallError(err error) error {
	if status.Code(err) == codes.Unimplemented {
		return errors.New("this version does not support badges: upgrade every gateway, then run the command again")
	}
	return invitecmd.CallError(err)
}

// holders returns every invitation.
func (g gateway) holders(s *cmdutil.Env) (all []*gatewayv1.BadgeHolder, err error) {
	const pageSize = 500
	progress := s.ProgressBar("invitations")
	err = g.list(s, gatewayv1.ListBadgeHoldersRequest_builder{PageSize: pageSize}, func(page *gatewayv1.ListBadgeHoldersResponse) {
		if all = append(all, page.GetHolders()...); progress != nil && len(all) > 0 {
			progress(len(all), int(page.GetTotal()))
		}
	})
	return all, err
}

// artwork returns the event's teams and pictures, if an item needs them. An older gateway reports no pins, so it is not asked.
func (g gateway) artwork(s *cmdutil.Env, items []item) (sheets.Artwork, error) {
	all := sheets.Artwork{Pictures: map[string][]byte{}}
	if !slices.ContainsFunc(items, func(i item) bool { return i.holder.GetTeam() != "" || i.holder.GetDesign().GetBackground() != "" }) {
		return all, nil
	}
	err := g.list(s, gatewayv1.ListBadgeHoldersRequest_builder{Artwork: true}, func(page *gatewayv1.ListBadgeHoldersResponse) {
		for _, one := range page.GetArtwork() {
			if one.GetTeam() == "" {
				all.Pictures[one.GetBackground()] = one.GetPicture()
			} else {
				all.Teams = append(all.Teams, brand.Team{ID: one.GetTeam(), Name: one.GetName(), Picture: one.GetPicture()})
			}
		}
	})
	return all, err
}

// list passes every page of ListBadgeHolders to visit.
func (g gateway) list(s *cmdutil.Env, request gatewayv1.ListBadgeHoldersRequest_builder, visit func(*gatewayv1.ListBadgeHoldersResponse)) error {
	return g.Call(s, func(ctx context.Context, o *client.Operator) error {
		for {
			var page *gatewayv1.ListBadgeHoldersResponse
			if err := client.Persist(ctx, func(ctx context.Context) (err error) {
				page, err = gatewayv1.NewBadgeServiceClient(o).ListBadgeHolders(ctx, request.Build())
				return err
			}, g.Retrying); err != nil {
				return CallError(err)
			}
			visit(page)
			if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
				return nil
			}
		}
	})
}

// upload stores the entries that are not disabled, and records their outcomes.
func (g gateway) upload(s *cmdutil.Env, entries []*entry) error {
	const batchSize, concurrentCalls = 200, 4
	entries = slices.DeleteFunc(slices.Clone(entries), func(e *entry) bool { return e.Disabled })
	return g.Call(s, func(ctx context.Context, o *client.Operator) error {
		calls, ctx := errgroup.WithContext(ctx)
		calls.SetLimit(concurrentCalls)
		var mu sync.Mutex
		done, progress := 0, s.ProgressBar("badges")
		for batch := range slices.Chunk(entries, batchSize) {
			calls.Go(func() error {
				err := client.Persist(ctx, func(ctx context.Context) error { return uploadBatch(ctx, o, batch) }, g.Retrying)
				mu.Lock()
				defer mu.Unlock()
				if done += len(batch); err == nil && progress != nil {
					progress(done, len(entries))
				}
				return CallError(err)
			})
		}
		return calls.Wait()
	})
}

func uploadBatch(ctx context.Context, o *client.Operator, batch []*entry) error {
	var request gatewayv1.CreateBadgesRequest_builder
	for _, e := range batch {
		request.Badges = append(request.Badges, gatewayv1.NewBadge_builder{Id: e.ID, Invitation: e.Invitation}.Build())
	}
	response, err := gatewayv1.NewBadgeServiceClient(o).CreateBadges(ctx, request.Build())
	if err != nil {
		return err
	}
	if len(response.GetOutcomes()) != len(batch) {
		return fmt.Errorf("%d outcomes for %d badges", len(response.GetOutcomes()), len(batch))
	}
	for i, outcome := range response.GetOutcomes() {
		if !slices.Contains([]gatewayv1.BadgeOutcome{created, unchanged, taken, disabled, noInvitation, closed}, outcome) {
			return fmt.Errorf("the gateway reported the unknown outcome %v: upgrade this program", outcome)
		}
		if batch[i].outcome = outcome; outcome == disabled {
			batch[i].Disabled, batch[i].Holder = true, "" // the owner may have been erased
		}
	}
	return nil
}

package attendee_test

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/commit"
)

// TestOffersPerDay offers and withdraws from 12 sessions of one wearer, each within its own rate limit.
func TestOffersPerDay(t *testing.T) {
	t.Parallel()
	f, ctx := startFair(t), t.Context()
	f.at[0].Advance(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour))) // so that the day does not end during the test
	ann := f.join(t, 0, f.red)
	ben := f.join(t, 0, f.blue, ann)
	cho := f.join(t, 0, nil, ann)
	var sessions, bens []eventtest.Trader
	for range 12 {
		sessions = append(sessions, f.at[0].AnotherTrader(t, ann.person))
	}
	for range 3 {
		bens = append(bens, f.at[0].AnotherTrader(t, ben.person))
	}
	for i := range commit.DailyOffers {
		s := sessions[i%len(sessions)]
		eventtest.NoError(t, s.Answer(s.Offer(ben.Trader, ann.pin, 0), false))
		if b := bens[i%len(bens)]; i%4 == 3 { // his offer ends her pause
			eventtest.NoError(t, b.Answer(b.Offer(ann.Trader, ben.pin, 0), false))
		}
	}
	for _, s := range sessions {
		_, err := s.TryOffer(ben.Trader, ann.pin, 0)
		eventtest.WantReason(t, "one offer too many", err, "ACCOUNT_LIMIT")
		if client.Passes(err) {
			t.Errorf("clients would retry %v", err)
		}
	}
	eventtest.NoError(t, ann.Answer(ben.Offer(ann.Trader, ben.pin, 0), true))
	_, err := ann.Block(ctx, cho.Wearer(), 0, 0)
	eventtest.NoError(t, err)

	f.at[0].Advance(24 * time.Hour)
	ann.Offer(ben.Trader, ann.pin, 0)
}

// TestListsAreCounted checks each shape of list and call, at its limit and above it.
func TestListsAreCounted(t *testing.T) {
	t.Parallel()
	f, ctx := startFair(t), t.Context()
	ann, organiser := f.join(t, 0, nil), f.at[0].Organiser(t)
	save := func(series ...*gatewayv1.Series) error {
		req := f.board(t).Edit(func(e *gatewayv1.Editions) { e.SetSeries(series) })
		_, err := gatewayv1.NewOrganiserServiceClient(organiser).SaveTrading(ctx, req)
		return err
	}
	// Without the total, the first empty series would fail for its missing number of attendees.
	eventtest.WantField(t, save(slices.Repeat([]*gatewayv1.Series{{}}, 1001)...), "editions")
	for _, tt := range []struct {
		field, reason string
		limit, over   int
		send          func(n int) error
	}{
		{"series", "MALFORMED", 10_000, 60_000, func(n int) error { return save(slices.Repeat([]*gatewayv1.Series{{}}, n)...) }},
		{"editions", "MALFORMED", 10_000, 10_001, func(n int) error {
			return save(&gatewayv1.Series{}, gatewayv1.Series_builder{Editions: slices.Repeat([]*gatewayv1.Edition{{}}, n)}.Build())
		}},
		{"invitations", "UPLOAD_TOO_LARGE", invitationstore.MaxInvitations, 201, func(n int) error {
			req := gatewayv1.CreateInvitationsRequest_builder{Invitations: slices.Repeat([]*gatewayv1.NewInvitation{{}}, n)}
			_, err := gatewayv1.NewInvitationServiceClient(organiser).CreateInvitations(ctx, req.Build())
			return err
		}},
		{"changes", "UPLOAD_TOO_LARGE", invitationstore.MaxInvitations, 201, func(n int) error {
			req := gatewayv1.UpdateInvitationsRequest_builder{Changes: slices.Repeat([]*gatewayv1.InvitationChange{{}}, n)}
			_, err := gatewayv1.NewImportServiceClient(organiser).UpdateInvitations(ctx, req.Build())
			return err
		}},
		{"versions", "MALFORMED", 10_000, 10_001, func(n int) error {
			versions := map[string]string{}
			for i := range n {
				versions[strconv.Itoa(i)] = ""
			}
			stream, err := gatewayv1.NewUpdateServiceClient(ann.Session).WatchUpdates(ctx, gatewayv1.WatchUpdatesRequest_builder{Versions: versions}.Build())
			if err == nil {
				_, err = stream.Recv()
			}
			return err
		}},
		{"status", "MALFORMED", 10_000, 10_001, func(n int) error {
			stream, err := gatewayv1.NewGuestServiceClient(organiser).ImportGuests(ctx)
			eventtest.NoError(t, err)
			options := gatewayv1.ImportOptions_builder{Choices: gatewayv1.ListChoices_builder{Status: make([]string, n)}.Build()}.Build()
			eventtest.NoError(t, errors.Join(stream.Send(&gatewayv1.ImportGuestsRequest{}), stream.Send(gatewayv1.ImportGuestsRequest_builder{Options: options}.Build())))
			_, err = stream.CloseAndRecv()
			return err
		}},
	} {
		if err := tt.send(tt.limit); strings.Contains(fmt.Sprint(err), "exceeds the limit") {
			t.Errorf("%d %s: %v", tt.limit, tt.field, err)
		}
		err := tt.send(tt.over)
		if want := fmt.Sprintf("%s: %s: %d: exceeds the limit of %d", tt.reason, tt.field, tt.over, tt.limit); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Package invitation reads, checks and searches invitations, and decides whether people may still join.
package invitation

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// CheckOpen returns an error once the Games have closed, which ends all unused invitations.
func CheckOpen(r kv.Reader, now fact.UnixMilli) error {
	if _, closes := gateway.Schedule(r); closes != 0 && now >= closes {
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED,
			"invitation: the event closed at %v, so nobody can join: an organiser can extend it under \"Dates and awards\" on the board", closes)
	}
	return nil
}

// Attendee returns the details of an invitation, or nil if it has none.
func Attendee(ctx context.Context, v *vault.Vault, id vault.InvitationID) (*gatewayv1.Attendee, error) {
	i, err := invitationstore.Get(v, id)
	if errors.Is(err, vault.ErrNone) && id != (vault.InvitationID{}) { // another gateway has just stored it
		if err = v.CatchUp(ctx); err == nil {
			i, err = invitationstore.Get(v, id)
		}
	}
	if errors.Is(err, vault.ErrRetry) {
		return nil, rpcerr.FromVault(err)
	}
	return AttendeeOf(i), nil
}

// AttendeeOf returns an invitation's details, or nil if it is anonymous or its details are unreadable.
func AttendeeOf(i invitationstore.Invitation) *gatewayv1.Attendee {
	a := &gatewayv1.Attendee{}
	if len(i.Details) == 0 || proto.Unmarshal(i.Details, a) != nil {
		return nil
	}
	return attendees.DetailsOf(a).Proto()
}

// CheckGuestPins returns an error if the roster already has limit software pins (--guest-pins). Pins that invitations created
// do not count.
func CheckGuestPins(r kv.Reader, v *vault.Vault, limit int) error {
	if GuestPinsLeft(r, v, limit) > 0 {
		return nil
	}
	return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_TOO_MANY_PINS,
		"public_key: these Games have reached their limit of %d software pins (--guest-pins)", limit)
}

// GuestPinsLeft returns how many more software pins CheckGuestPins allows.
func GuestPinsLeft(r kv.Reader, v *vault.Vault, limit int) int {
	return max(0, min(limit, limit+codestore.SpentInvitationCodes(v)-int(gateway.SoftwarePins(r))))
}

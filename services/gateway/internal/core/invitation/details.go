package invitation

import (
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/serve"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// EncodeDetails checks an attendee's details, and returns them as the vault stores them.
func EncodeDetails(a *gatewayv1.Attendee) ([]byte, error) {
	for name, text := range map[string]string{"name": a.GetName(), "organisation": a.GetOrganisation(), "email": a.GetEmail(), "ticket": a.GetTicket()} {
		if len(text) > attendees.MaxDetail {
			return nil, fmt.Errorf("%s: %d bytes: want at most %d", name, len(text), attendees.MaxDetail)
		}
	}
	// Rebuilding the message drops unknown fields, which have no size limit.
	return proto.Marshal(attendees.DetailsOf(a).Proto())
}

// MaxIdentity is the longest identity, in bytes.
const MaxIdentity = 1024

// CheckBatchSize refuses a request with too many items in the field.
func CheckBatchSize(field string, items int) error {
	if items > invitationstore.MaxInvitations {
		return serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
			"%s: %d: exceeds the limit of %d per request", field, items, invitationstore.MaxInvitations)
	}
	return nil
}

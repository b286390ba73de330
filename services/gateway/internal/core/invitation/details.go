package invitation

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees"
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

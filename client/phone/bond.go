package phone

import (
	"context"
	"crypto/rand"

	"pinfold/client"
	"pinfold/client/link"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// needsBond reports whether the pin refused a request, other than Prove or Wipe, because it has not approved this phone.
func needsBond(err error) bool {
	return link.IsFault(err, pinv1.Fault_FAULT_NOT_PRESSED)
}

// bond asks for a button press that approves this phone (docs/reference/phone-link.md#bonding). It keeps the session and needs no gateway.
// The challenge is not stored: a press counts even if the Proof is lost.
func (p *contact) bond(ctx context.Context) error {
	p.Logger.Warn("the pin is no longer bonded to this phone: press its button to bond again", "pin", p.pin)
	var challenge client.Challenge
	_, _ = rand.Read(challenge[:]) // never fails
	return untilPressed(ctx, func() error {
		_, err := p.prove(ctx, challenge)
		return err
	})
}

package phone

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/internal/domain/statement"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// errAgain means that the phone must ask for the button press again.
var errAgain = errors.New("the button must be pressed again")

// enter goes on with the session that this phone has for the pin, or opens one, which takes a press of the pin's button.
func (p *contact) enter(ctx context.Context) error {
	app, kept, err := p.memory.session()
	if err != nil {
		return err
	}
	p.app = client.RestoreApp(app)
	if kept != nil {
		p.session = p.Gateway.Resume(p.app, *kept)
		return nil
	}
	return untilPressed(ctx, func() error { return p.tryEnter(ctx) })
}

// untilPressed repeats try, with backoff, while it returns errAgain.
func untilPressed(ctx context.Context, try func() error) error {
	for retries := 0; ; retries++ { // the pin may say at once that nobody pressed
		err := try()
		if !errors.Is(err, errAgain) {
			return err
		}
		if !linkBackoff.Wait(ctx, retries) {
			return ctx.Err()
		}
	}
}

// tryEnter asks for one press. It returns errAgain if it is to be asked for again.
func (p *contact) tryEnter(ctx context.Context) error {
	begun, err := p.begun(ctx)
	if err != nil {
		return err
	}
	proof, err := p.prove(ctx, begun.Challenge)
	if err != nil {
		return err
	}
	err = p.persist(ctx, "open a session", func(ctx context.Context) (err error) {
		p.session, err = p.Gateway.Open(ctx, p.app, *begun, proof)
		return err
	})
	switch client.ReasonOf(err) {
	case gatewayv1.Reason_REASON_CHALLENGE_EXPIRED,
		gatewayv1.Reason_REASON_PAIRED_ELSEWHERE, // by another phone meanwhile
		gatewayv1.Reason_REASON_SESSION_ENDED:    // which this one had opened, and not heard of
		p.Logger.Warn("the button press is no longer valid: press the button again", "pin", p.pin, "error", err)
		return errors.Join(p.memory.forgetBegun(), errAgain)
	}
	if err != nil {
		return stays(err)
	}
	return p.memory.opened(p.session.Kept())
}

// sayRetired lets the pin show that it was retired, or its wearer erased, if that is why no session could be opened. It returns
// why, or the error of the link: then the pin is to be told at the next contact.
func (p *contact) sayRetired(ctx context.Context, why error) error {
	if client.ReasonOf(why) != gatewayv1.Reason_REASON_RETIRED_PIN {
		return why
	}
	err := p.same(p.link.Retire(ctx))
	if needsBond(err) {
		p.Logger.Warn("the pin was retired, but cannot show it until a bonded phone connects", "pin", p.pin)
		return why
	}
	p.Logger.Warn("the pin was retired: its display shows this, and it can no longer tap", "pin", p.pin)
	if err != nil && !link.IsFault(err, pinv1.Fault_FAULT_MALFORMED) { // which is of a firmware before this request
		return err
	}
	return why
}

// begun returns what the pin is to sign: that of a session that was begun, as before the link was lost or the phone was started
// again, so that a press that was made for it counts.
func (p *contact) begun(ctx context.Context) (*client.Begun, error) {
	if before, err := p.memory.begun(p.now()); err != nil || before != nil {
		return before, err
	}
	var begun client.Begun
	if err := p.persist(ctx, "begin a session", func(ctx context.Context) (err error) {
		begun, err = p.Gateway.Begin(ctx, p.app, p.pin)
		return err
	}); err != nil {
		return nil, stays(err)
	}
	// Before the pin hears of it: what it shows then is what the phone asks for again.
	return &begun, p.memory.begin(begun, p.now().Add(begun.Lasts))
}

var errSessionEnded = errors.New("the session has ended")

// hasEnded returns nil unless a call failed because these Games have no such session any more. Then it forgets the session, and
// the error that it returns ends the link: the pin is met anew, and asked for a press.
func (p *contact) hasEnded(err error) error {
	switch client.ReasonOf(err) {
	case gatewayv1.Reason_REASON_SESSION_ENDED, gatewayv1.Reason_REASON_NOT_ALLOWED: // it is of other Games, as after a demonstration
		p.Logger.Warn("the session has ended: press the button to open a new one", "pin", p.pin, "error", err)
		return errors.Join(errSessionEnded, p.memory.forgetSession())
	}
	return nil
}

// prove returns the pin's proof, after a press of its button if there was none yet for this challenge.
func (p *contact) prove(ctx context.Context, challenge client.Challenge) (client.Signed, error) {
	digits := client.Digits(challenge)
	answer, err := p.link.Prove(ctx, challenge, func(shown *pinv1.PressButton) error {
		if shown.GetDigits() != "" && shown.GetDigits() != digits {
			return fmt.Errorf("the pin shows %.6q, but this phone's challenge is %s: do not press "+
				"its button; is another phone connected to it?", shown.GetDigits(), digits)
		}
		if shown.GetTwice() && p.PressTwice != nil {
			p.PressTwice(p.pin, digits)
		} else if p.Press != nil {
			p.Press(p.pin, digits)
		}
		return nil
	})
	switch {
	case link.IsFault(err, pinv1.Fault_FAULT_NOT_PRESSED):
		if p.failures.again(failedPress, "") {
			p.Logger.Warn("the button was not pressed, asking again", "pin", p.pin)
		}
		return client.Signed{}, errAgain
	case link.IsFault(err, pinv1.Fault_FAULT_REPLACED):
		p.Logger.Warn("another phone requested a button press: waiting for it to finish", "pin", p.pin)
		if !retry.Sleep(ctx, replacedPause) {
			return client.Signed{}, ctx.Err()
		}
		return client.Signed{}, errAgain
	case err != nil:
		return client.Signed{}, err
	}
	if p.timeOwed.Load() { // the press has bonded this phone
		if err := p.setClock(ctx); err != nil {
			return client.Signed{}, err
		}
	}
	signed := signedOf(answer)
	return signed, p.checkProof(signed, challenge)
}

// checkProof returns an error if the pin has not proved what it was asked to. The gateway would say that it is no use to
// try again, or pair another pin.
func (p *contact) checkProof(signed client.Signed, challenge client.Challenge) error {
	if err := signed.Verify(p.key); err != nil {
		return err
	}
	if proof, err := statement.ParseProof(signed.Statement); err != nil || proof.Challenge != challenge {
		return fmt.Errorf("the proof from pin %v does not match the challenge %x", p.pin, challenge)
	}
	return nil
}

// signedOf returns what a pin signed. A signature that has not 64 bytes is no valid one, whatever is made of it.
func signedOf(said interface {
	GetStatement() []byte
	GetSignature() []byte
},
) client.Signed {
	signed := client.Signed{Statement: said.GetStatement()}
	if len(said.GetSignature()) == len(signed.Signature) {
		signed.Signature = client.Signature(said.GetSignature())
	}
	return signed
}

// replacedPause is how long a pin waits for its button (firmware/core/phone.h).
const replacedPause = time.Minute

// worthAsking is how long what was begun must last yet for its challenge to be given to the pin again: a press in that time is
// not in vain.
const worthAsking = 10 * time.Second

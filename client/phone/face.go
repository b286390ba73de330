package phone

import (
	"context"
	"errors"
	"strings"
	"time"

	"pinfold/client/link"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// watchFaces calls show with each face from the gateway.
func (p *contact) watchFaces(ctx context.Context, show func(*gatewayv1.Face) error) error {
	var epoch uint32 // of the log when the gateway was last asked behind a face
	for face, err := range p.session.Watch(ctx, 0) {
		if ended := p.hasEnded(err); ended != nil {
			return ended
		}
		if err != nil {
			if p.failures.again(failedFace, err.Error()) {
				p.Logger.Warn("the face stream ended, reconnecting", "error", err)
			}
			p.greetAgain()
			epoch = 0 // ask again at the next face, even if the token is unchanged
			continue
		}
		p.failures.over(failedFace)
		if now := p.session.Kept().Epoch; now != epoch { // what answered before may have been a gateway that was about to stop
			epoch = now
			p.greetAgain()
		}
		p.inZone(face.GetZone())
		if err := show(face); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// setFace sends a face. It only logs a rejection, so that delivery continues.
func (p *contact) setFace(ctx context.Context, face *pinv1.SetFace) error {
	p.cache.pin, p.cache.face = p.pin, face
	err := p.same(p.link.SetFace(ctx, face))
	if _, ok := errors.AsType[*link.FaultError](err); ok && !needsBond(err) || errors.Is(err, link.ErrTooLarge) {
		p.Logger.Warn("the pin rejected the face", "error", err)
		return nil
	}
	return err
}

// faceOf is the gateway's face in the words of the phone link.
func faceOf(f *gatewayv1.Face) *pinv1.SetFace {
	b := pinv1.SetFace_builder{
		Friends: f.GetFriends(), Medal: pinv1.Medal(f.GetMedal()), Background: f.GetBackground(), Backgrounds: f.GetBackgrounds(),
		BackgroundName: nameOf(f.GetBackgroundName()), FriendsPerBackground: f.GetThresholds().GetFriendsPerBackground(),
		NextBackground: f.GetNextBackground().GetBackground(), NextBackgroundFriends: f.GetNextBackground().GetFriendsMore(),
		NextBackgroundName: nameOf(f.GetNextBackground().GetName()),
		NextMedal:          pinv1.Medal(f.GetNextMedal().GetMedal()), NextMedalFriends: f.GetNextMedal().GetFriendsMore(),
		Steps: f.GetToday().GetSteps(), StepGoal: f.GetStepGoal(),
	}
	if day, err := time.Parse(time.DateOnly, f.GetToday().GetDay()); err == nil && day.Unix() >= 0 {
		b.Day = uint32(day.Unix() / (24 * 60 * 60)) // without a day, the pin shows its own steps
	}
	return b.Build()
}

// maxName is the longest name that a pin draws, in characters.
const maxName = 32

// nameOf returns a name if a pin can draw it: at most 32 printable ASCII characters (docs/reference/phone-link.md). Otherwise it
// draws the sport's id.
func nameOf(name string) string {
	unprintable := func(r rune) bool { return r < ' ' || r > '~' }
	if len(name) > maxName || strings.ContainsFunc(name, unprintable) {
		return ""
	}
	return name
}

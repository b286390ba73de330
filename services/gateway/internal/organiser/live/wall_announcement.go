package live

import (
	"iter"
	"time"

	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// onWallFor is how long after its time the wall shows an announcement.
const onWallFor = fact.UnixMilli(time.Hour / time.Millisecond)

// announcement returns the text that the wall shows now. It is empty if there is none, or if the gateway may have missed a withdrawal.
func (s *showing) announcement() string {
	now := s.Now()
	due, _ := s.feed.Due(s.Vault, s.Timekeeper.Check().Reached)
	for _, a := range due {
		if a.OnWall && now < a.Due+onWallFor && a.Due < now+onWallFor { // a wrong clock may have dated it far ahead
			return a.Text
		}
	}
	return ""
}

// withAnnouncement adds a text to the first message, unless the viewer already shows it.
func withAnnouncement(messages iter.Seq[*gatewayv1.WatchWallResponse], shown, text string) iter.Seq[*gatewayv1.WatchWallResponse] {
	return func(yield func(*gatewayv1.WatchWallResponse) bool) {
		for m := range messages {
			if text != shown {
				m.SetAnnouncement(gatewayv1.WallAnnouncement_builder{Text: text}.Build())
				shown = text
			}
			if !yield(m) {
				return
			}
		}
	}
}

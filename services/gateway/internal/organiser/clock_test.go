package organiser_test

import (
	"testing"
	"time"
)

func TestAnnouncementsAfterClockJump(t *testing.T) {
	t.Parallel()
	const jump = 72 * time.Hour
	e := start(t)
	ana := e.RedeemInApp(e.JoinCode())
	e.mustAnnounce(1, announcement{Text: "Winners", DueMs: e.Now().Add(jump).UnixMilli(), OnWall: true})
	e.Advance(jump)
	if !e.announcements()[0].GetPending() {
		t.Error("the board lists the scheduled announcement as shown")
	}
	wall := e.wallAnnouncements()
	e.mustAnnounce(2, announcement{Text: "Lunch", OnWall: true})
	wall("Lunch")
	_, err := ana.Face(t.Context(), 0) // renews the token
	e.Must(err)
	(&reader{t: t, hidden: "Winners"}).connect(e, ana.Session).await("Lunch")

	e.Advance(-jump)
	wall("")
}

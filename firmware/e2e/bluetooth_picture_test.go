//go:build firmware

package e2e

import (
	"fmt"
	"testing"
	"time"

	"pinfold/art/picture"
	"pinfold/client"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/eventtest"
)

// TestBluetoothPicture adds a wearable to a phone's account, and compares its display with the gateway's picture after each change.
func TestBluetoothPicture(t *testing.T) {
	g := startGames(t, "--http", "127.0.0.1:0", "--guest-pins", "1", "--trading", "400", "--rules", writeRowingRules(t))
	w := &wearer{person: newPerson(t, host.Native)}
	c := openCompanion(t, g.http)
	tab := browsertest.Attach(c.ctx, t)
	device := c.radio.add(w.PhoneSocket())

	const beforeLoss = 4000 // bytes
	device.leaveAt(beforeLoss)
	c.joinAndAdd(g, w.person)
	c.awaitWearable("disconnected")
	w.app = w.enter(t, g) // another phone's session, which fetches the expected pictures
	first, err := w.app.WornPicture(t.Context(), nil, 0)
	eventtest.NoError(t, err)
	copies := w.openPacks(t)

	tab.Reload()
	c.sees("Your wearable pin will update when it is connected.")
	c.radio.reset()
	device.takeAway(false)
	c.press("Reconnect")
	c.sees("Your wearable pin is up to date.")
	c.awaitPicture(w, "the default design")
	framed := len(first.GetPicture()) * 11 / 10
	if resumed := device.bytesWritten() - beforeLoss; resumed > framed-beforeLoss/2 {
		t.Errorf("the page wrote %d bytes after the reload, want it to resume a transfer of about %d", resumed, framed)
	}

	eventtest.NoError(t, w.app.WearCopy(t.Context(), copies[0]))
	c.awaitPicture(w, "a trading pin")

	c.run(`location.hash = "design"`)
	c.sees("a background fills the display, without the frame")
	tab.Click(`input[name="background"]`)
	c.press("Wear it")
	c.awaitPicture(w, "a background")

	friend := newPerson(t, host.Native)
	friend.enter(t, g)
	tap(t, newAir(t, host.AirConfig{}, w.person, friend), w.person, friend)
	g.awaitFriendship(t)
	w.do(t, host.Skip(10*time.Second))
	w.await(t, "the friend's pack", markedPicture)

	before := device.bytesWritten()
	w.restart(t, host.Native)
	w.await(t, "the mark after a restart", markedPicture)
	c.awaitWearable("current")
	if written := device.bytesWritten() - before; written > 2000 {
		t.Errorf("the page wrote %d bytes after the pin's restart, want it to skip the unchanged picture", written)
	}
}

// joinAndAdd joins with a code, and then adds the person's pin to that account.
func (c companion) joinAndAdd(g *games, p *person) {
	c.Helper()
	phone := p.phone(c.T)
	g.register(c.T, keyOf(c.T, phone))
	_ = phone.Close()
	code, err := g.Operator(client.TokenFile(g.token)).PinCode(c.Context(), 0)
	eventtest.NoError(c.T, err)
	c.sees("Welcome")
	c.run(fmt.Sprintf(`location.hash = "pin=%s"`, code))
	c.press("Join")
	c.press("Share nothing")
	c.sees("No friends yet")
	c.run(`location.hash = "me/devices"`)
	browsertest.Attach(c.ctx, c).ClickElement(`[...document.querySelectorAll("summary")].find(s => s.innerText === "Use another pin or code")`)
	c.press(connectPin)
	c.sees("Press your pin’s button if it shows the same")
	p.do(c.T, host.Press())
}

// awaitWearable waits until the open screen shows a status of web/companion/model/wearable.js.
func (c companion) awaitWearable(status string) {
	c.Helper()
	c.await(fmt.Sprintf(`[...document.querySelectorAll('.wearable[data-status=%q]')].some(e => e.checkVisibility())`, status))
}

// awaitPicture waits until the gateway draws another picture, the pin shows it and the page says so.
func (c companion) awaitPicture(w *wearer, what string) {
	c.Helper()
	eventually(c.T, "the gateway draws "+what, func() (bool, string) {
		response, err := w.app.WornPicture(c.Context(), w.pictureID, 0)
		if len(response.GetPicture()) == 0 {
			return false, fmt.Sprint("error: ", err)
		}
		w.pictureID = response.GetId()
		w.picture, err = picture.Decode(response.GetPicture())
		eventtest.NoError(c.T, err)
		return true, ""
	})
	c.awaitWearable("current") // screenshots would slow the transfer down
	w.await(c.T, what, plainPicture)
	c.awaitWearable("current")
}

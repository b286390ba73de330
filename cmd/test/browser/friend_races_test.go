//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"pinfold/cmd/internal/harness"
)

// TestCompanionFriendRaces has requests and friends arrive while Ben types or presses.
func TestCompanionFriendRaces(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	people := harness.People(1, 5)
	v.Enrol(t, people...)
	for i, name := range []string{"Ana", "Cleo", "Dai", "Eva", "Stranger"} {
		v.SetCard(t, people[i], contactCard(name, "", ""))
	}
	ana, cleo := people[0], people[1]
	ben := v.invited("en", "Ben Okafor", "ben@example.org")

	t.Log("Ana accepts while he types in her row. He scanned her offline, so the row starts without a wearer")
	ben.goOffline()
	ben.connectToBadge(codeOf(ana, "Ana"), "Ana")
	ben.showLayout("list")
	ben.click(usable(".friends summary", "true"))
	ben.click(usable(".friends textarea", "true"))
	ben.keys("call on")
	ben.goOnline()
	v.acceptNewest(ana, 1, 0, 1)
	ben.sees("count({ n: 1 })")
	ben.until(`!document.querySelector(".friends .waiting")`)
	ben.keysNow(" Monday")
	ben.hasNote(ana, "call on Monday")

	t.Log("Cleo accepts while he types in her sheet, and the caret stays")
	ben.connectToBadge(codeOf(cleo, "Cleo"), "Cleo")
	ben.showLayout("people")
	ben.openPin("Cleo")
	ben.click(usable(".sheet textarea", "true"))
	updates := ben.holdAll("WatchUpdates")
	v.acceptNewest(cleo, 3, 1, 1)
	updates.Await()
	ben.keys("on Friday" + strings.Repeat(kb.ArrowLeft, len("on Friday")))
	updates.Release()
	ben.sees("unfriend")
	ben.keysNow("call ")
	ben.hasNote(cleo, "call on Friday")
	ben.closeSheet()

	t.Log("A stranger's request arrives while he presses Accept for Eva")
	ben.press("views.tap")
	code := ben.scan()
	v.scanAll(code, people[2:4]) // only the first scan of a code is accepted automatically
	ben.hasFriends(3)
	ben.hasRequests("Eva")
	updates = ben.holdAll("WatchUpdates")
	v.scanAll(code, people[4:])
	updates.Await()
	accept := usable(".request-count .act", "true")
	ben.pressDown(accept)
	at := ben.locate(accept)
	updates.Release()
	ben.hasRequests("Eva", "Stranger")
	ben.releaseAt(at)
	ben.click(usable(".received .act", `e.ariaLabel.endsWith("Eva")`))
	ben.hasFriends(4)
	ben.hasRequests("Stranger")
	v.awaitOutcomes(9, 4, 1)
}

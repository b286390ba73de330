//go:build browser

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
)

// mideventPagesResults describes Ada's browser during an event with trading.
//
// She has dismissed one of two announcements and a gift from Ben. A gift from Cho is still news, and Dev's offer is open. The server has
// opened her first pack, but she has not seen it. The server has her scans of Gus and Hal. Offline, she then dismissed Hal, changed
// "Show my name with my code" and scanned a sign.
type mideventPagesResults struct {
	Time     client.UnixMilli
	Sessions map[string]client.Kept // "ada" is Ada's second device
	Named    bool                   // her new choice
}

const readAnnouncement, unreadAnnouncement = "Doors are open", "Lunch is served 昼食"

var showName = withText("label", "Show my name with my code")

func TestBrowserStorageOfMidevent(t *testing.T) {
	eachRelease(t, "midevent-pages", writeMideventPages, func(t *testing.T, f fixture, want mideventPagesResults) {
		dir := f.unpack(t)
		s := up(t, dir)
		b := startTab(t, s, clockAt(want.Time))
		b.load(dir)

		b.setOffline(true)
		b.open("/?lang=en#trade")
		b.Wait(withText(".trade-done", "cho 山田"))
		b.lacks(withText(".trade-done", "ben 山田"))
		b.Wait(withText(".trade-received", "dev 山田"))
		b.Wait(withText(".series", seriesName))
		b.Wait(withText(".series .owned", packPin) + `.innerText.includes("×4")`)
		b.Wait(withText(".series .owned", openPlace) + `.innerText.includes("×2")`)
		b.Wait(withText(".series .locked", rarePlace))
		b.Wait(withText("#announcement", unreadAnnouncement))
		b.lacks(withText("#announcement", "more"))
		b.ClickElement(first("#announcement a"))
		b.Wait(withText(".announcements", readAnnouncement))
		b.ClickElement(first(`nav [href="#friends"]`))
		b.ClickElement(withText(".pinboard button", "gus"))
		b.Wait(fieldWith(waitingNote))
		b.lacks(withText(".pinboard button", "hal"))
		b.ClickElement(first(".sheet .close"))
		b.openCard()
		b.Wait(fmt.Sprintf("%s.control.checked === %t", showName, want.Named))

		b.setOffline(false)
		b.open("/?lang=en#trade")
		b.Wait(withText(".reveal", rarePlace) + `.textContent.includes("No. 1 of 2")`)
		b.ClickElement(withText(".reveal button", "Done"))
		b.ClickElement(first(".packs .act"))
		b.Wait(withText(".reveal li", "No. 1") + `.textContent.includes("New")`) // the next pack would begin with No. 5
		b.ClickElement(withText(".reveal button", "Done"))
		b.ClickElement(withText(".trade-received button", "Accept"))
		b.Wait(withText(".series .owned", openPlace) + `.innerText.includes("×3")`)

		arrives := s.awaiter(t, want.Sessions)
		arrives("ada", "GetMyCard", object{}, object{"card": object{"nameWithCode": want.Named}})
		arrives("ada", "ScanService/ListScans", object{}, object{"scans": []object{
			{"state": "SCAN_STATE_REMOVED"}, {"state": "SCAN_STATE_WAITING", "note": waitingNote},
		}})
	})
}

func (b tab) openCard() {
	b.ClickElement(first(`nav [href="#me"]`))
	b.ClickElement(first(`[href="#me/card"]`))
}

func writeMideventPages(t *testing.T, dir string) mideventPagesResults {
	e := newEvent(t, dir)
	e.server = up(t, dir).asOrganiser(t, dir)
	defer e.stop()
	e.saveSetup(t, []string{"NW"})
	rare, open := e.saveTrading(t)
	poster := e.openPoster(t, 6)
	for _, name := range []string{"ben", "cho", "dev", "gus", "hal"} {
		e.Sessions[name] = must(e.redeem(t, name, pinOf(name), poster))(t).Kept()
		e.callAs(name, "SetCard", sharedCard(name))
	}
	b := startTab(t, e.server, databaseScript+"allowKeyExport();")
	b.join(poster)
	e.Sessions["ada"] = b.addDevice(e.server)
	b.open("/?lang=en")
	for _, name := range []string{"ben", "cho", "dev"} {
		b.connect(name, name+" 山田")
		acceptRequest(t, e.as(name), pinOf(name).Accept)
		b.stores(name + "@example.org")
	}
	for _, name := range []string{"gus", "hal"} {
		b.scanBadge(badgeOf(t, e.as(name)))
		b.stores(name + " 山田")
	}
	b.noteOnPin("gus 山田", waitingNote)
	b.stores(`"note":"` + waitingNote)
	e.announce(object{"text": readAnnouncement})
	b.ClickElement(first("#announcement .close"))

	b.ClickElement(first(`nav [href="#trade"], nav [href="#collection"]`)) // 7c49fcf has a Trade tab
	b.failCalls("OpenPack")
	b.ClickElement(first(".packs .act"))
	b.stores("opening pack")
	b.ClickElement(withText(".reveal button", "Done"))
	e.callAs("ada", "TradingService/OpenPack", object{"pack": 1}) // as if only the response had been lost
	offerGift := func(name string) any {
		gift := e.callAs(name, "TradingService/VisitPlace", object{"code": open})
		delete(gift, "again")
		return e.callAs(name, "TradingService/MakeOffer", object{"friend": e.Sessions["ada"].Wearer, "copy": gift})["id"]
	}
	e.callAs("ada", "TradingService/AnswerOffer", object{"offer": offerGift("ben"), "accept": true})
	b.ClickElement(withText(".trade-done button", "Done"))
	b.ClickElement(first(`nav [href="#friends"]`))
	b.Wait(withText(".pinboard button", "hal"))
	e.callAs("ada", "TradingService/AnswerOffer", object{"offer": offerGift("cho"), "accept": true})
	b.stores(fmt.Sprintf(`"id":%q`, offerGift("dev")))
	e.announce(object{"text": unreadAnnouncement})
	b.stores(unreadAnnouncement)
	eventually(t, "the delivery", func() bool { return !strings.Contains(b.stores(""), `["held",`) })

	want := mideventPagesResults{Sessions: e.Sessions}
	b.setOffline(true)
	b.ClickElement(withText(".pinboard button", "hal"))
	b.ClickElement(withText(".sheet button", "Dismiss"))
	b.stores("DismissScan")
	b.openCard()
	b.ClickElement(showName)
	b.stores(`"namedSync":"pending"`)
	b.Eval(showName+".control.checked", &want.Named)
	b.Wait(fmt.Sprintf(`location.hash = "#place=%s"`, rare))
	check(t, os.WriteFile(filepath.Join(dir, "indexeddb.json"), []byte(b.stores(rare+`","visited"`)), 0o600))
	want.Time = client.Now()
	return want
}

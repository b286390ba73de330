//go:build browser

package browser

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/chromedp/cdproto/storage"
	"github.com/chromedp/chromedp"
)

// The steps of TestCompanionFaults in which people change devices and withdraw details.

// pick returns a random device whose wearer has a friend, and which may perform protected actions.
func (e *faultyEvent) pick() *faultyPhone {
	able := slices.DeleteFunc(slices.Clone(e.devices), func(p *faultyPhone) bool { return p.added || len(p.notes) == 0 })
	return able[e.rng.IntN(len(able))]
}

// redeem presses the button of a code's screen. The gateway's response may be lost.
func (h handset) redeem(rng *rand.Rand, button string) {
	h.Helper()
	if rng.IntN(2) == 0 {
		h.press(button)
	} else {
		h.Log("The response to Redeem is lost")
		h.loseResponse("Redeem")
		h.press(button)
		h.sees("needsConnection")
		h.goOnline()
	}
	h.until(usable("nav a", "true"))
}

// editOnTwoDevices adds a tablet. It and the phone then edit the same note, while one of them is offline.
func (e *faultyEvent) editOnTwoDevices() {
	rng, phone := e.rng, e.pick()
	e.t.Logf("%s: adds a tablet", phone.name)
	phone.openMe("devices")
	phone.press("addDevice")
	link, _ := phone.readCode()
	h := e.newPhone("en")
	h.follow(link)
	h.redeem(rng, "redeem.CODE_KIND_DEVICE.action")
	h.until(stored(`part.friends`))
	tablet := newFaultyPhone(phone.faultyPerson, h)
	tablet.added, e.devices = true, append(e.devices, tablet)

	offline, other := phone, tablet
	if rng.IntN(2) == 0 {
		offline, other = tablet, phone
	}
	friend := phone.anyFriend(rng)
	a, b := phone.notes[friend], phone.notes[friend]
	for range 2 {
		offline.act(rng, func() { a = offline.addToNote(rng, friend, a) }, unreachable...)
		other.act(rng, func() { b = other.addToNote(rng, friend, b) })
	}
	offline.act(rng, func() { offline.until(`dispatchEvent(new Event("online"))`) }, working, losingReplies, holdingReplies)
	offline.goOnline()
	other.goOnline()
	phone.gatewayReturns("ListFriends", "{ withDetails: true }",
		fmt.Sprintf(`[%q, %q].includes(window.merged = r.friends.find(f => f.card.name === %q).privateNote)`, a+"\n"+b, b+"\n"+a, friend))
	phone.notes[friend] = evaluate[string](phone.window, `merged`)
	if !e.closed {
		e.waitOnTwoDevices([2]*faultyPhone{phone, tablet})
	}
}

// clearStorage has someone confirm their address, lose the site's data, and sign in again by email.
func (e *faultyEvent) clearStorage() {
	p := e.pick()
	e.t.Logf("%s: clears the browser's storage", p.name)
	address := addressOf(p.name)
	p.openMe("email")
	p.press("mail.add")
	p.press("mail.uses.contacts") // that message would arrive at any time after closing
	p.paste(usable("[name=address]", "true"), address)
	p.click(usable("dialog .act", "true"))
	p.enter("digits", awaitMail(e.t, e.smtp, address, mailedDigits), "mail.confirm")
	p.sees(`mail.saved({ address: "|" }).split("|")[0]`)

	p.closeTabs()
	p.profile.succeeds(chromedp.Call(p.profile.ctx, storage.ClearDataForOrigin, storage.ClearDataForOriginParams{
		Origin: "http://" + e.host, StorageTypes: "indexeddb,local_storage,service_workers,cache_storage", // the cookie belongs to the test
	}))
	p.handset, p.close = p.profile.openTab("")
	p.askForLink(address)
	p.open(awaitMail(e.t, e.smtp, address, mailedLink))
	p.redeem(e.rng, "mail.redeem.action")
	p.awaitCached()
	p.added = true
}

func (p *faultyPhone) closeTabs() {
	for _, tab := range append(p.others, p.faultTab) {
		tab.close()
	}
	p.others = nil
}

// withdraw has one person remove their contact detail, and one end a friendship.
func (e *faultyEvent) withdraw() {
	rng := e.rng
	for _, p := range e.devices {
		p.changeNetwork(rng)
	}
	shy := e.pick()
	shy.act(rng, func() {
		e.t.Logf("%s: removes the contact detail", shy.name)
		shy.openMe("card")
		shy.click(usable(".card .handles li > button", "true"))
		shy.card, shy.contact = shy.appendTo(usable(".card textarea", "true"), shy.card, newWord(rng), shy.submitCard), ""
	})

	p := e.pick()
	friend := p.anyFriend(rng)
	e.t.Logf("%s: unfriends %s", p.name, friend)
	p.goOnline()
	p.closeDatabase(0) // unfriending is not queued, so it would fail with an error
	p.partFrom(friend, "unfriend")
	p.interrupt(rng)
	delete(p.notes, friend)
	delete(e.people[friend].notes, p.name)
}

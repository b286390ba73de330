//go:build browser

package browser

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/testseed"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

var faultSeeds = flag.Uint64("fault-seeds", 1, "number of consecutive seeds for TestCompanionFaults")

type faultTab struct {
	handset
	close func()
}

// faultyPerson is what a person has done, and so what their devices and their friends' devices must have.
type faultyPerson struct {
	name    string
	card    string            // the note on the person's card
	contact string            // on the card, until it is withdrawn
	notes   map[string]string // by friend
	waiting map[string]string // the notes about people who never answer, by name
}

type faultyPhone struct {
	*faultyPerson
	faultTab            // on screen
	others   []faultTab // frozen or in the background
	profile  handset
	added    bool // it signed in later, so it must wait for protected actions
}

// faultyEvent is one seeded run.
type faultyEvent struct {
	*venue
	rng          *rand.Rand
	smtp         *smtptest.Server
	people       map[string]*faultyPerson
	devices      []*faultyPhone
	unsettled    [][2]*faultyPerson // the scanned person and the scanner of each meeting since the last settle
	closed       bool
	waitingNotes int // how many notes were written before the friendship
}

// TestCompanionFaults checks that no contact or note disappears unless a person withdrew it. It injects random faults while four
// people scan, accept and edit, change devices and withdraw details, and while the event closes and finishes. Each edit appends a word
// to the text on screen, so the final texts show any edit that was lost.
func TestCompanionFaults(t *testing.T) {
	t.Parallel()
	for i := range *faultSeeds {
		seed := testseed.Default() + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { runFaults(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func runFaults(t *testing.T, rng *rand.Rand) {
	smtp := smtptest.Start(t, smtptest.Options{})
	e := &faultyEvent{venue: startVenueWithMail(t, smtp.Address), rng: rng, smtp: smtp, people: map[string]*faultyPerson{}}
	var pairs [][2]*faultyPhone
	for _, name := range []string{"Ana", "Ben", "Cleo", "Dai"} {
		person := &faultyPerson{name: name, contact: addressOf(name), notes: map[string]string{}, waiting: map[string]string{}}
		p := newFaultyPhone(person, e.attendee("en", name, person.contact))
		for _, other := range e.devices {
			pairs = append(pairs, [2]*faultyPhone{p, other})
		}
		e.people[name], e.devices = person, append(e.devices, p)
	}
	rng.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	for _, p := range pairs[0] {
		p.setCondition(dropping) // so the first person who is scanned cannot answer at once
	}

	var steps []func()
	for round := range slices.Chunk(pairs, 2) {
		steps = append(steps, func() {
			for _, pair := range round {
				e.meet(pair)
			}
		})
	}
	steps = append(steps, e.closeEvent)
	for _, step := range []func(){e.editOnTwoDevices, e.clearStorage, e.withdraw} {
		steps = slices.Insert(steps, 1+rng.IntN(len(steps)), step)
	}
	for _, step := range steps {
		step()
		e.settle()
	}
	if e.waitingNotes == 0 {
		t.Error("nobody wrote a note about a waiting person")
	}
	outcomes, err := e.API.GetOutcomes(e.browser, &tapv1.GetOutcomesRequest{})
	if err != nil || outcomes.GetFormed() != uint64(len(pairs)) {
		t.Errorf("got %v, %v, want %d friendships", outcomes, err, len(pairs))
	}
	e.finish()
	e.audit()
}

func addressOf(name string) string { return strings.ToLower(name) + "@example.org" }

func newFaultyPhone(person *faultyPerson, signedIn handset) *faultyPhone {
	p := &faultyPhone{faultyPerson: person, profile: signedIn}
	p.profile.awaitCached()
	p.profile.succeeds(nil, chromedp.Do(p.profile.ctx, chromedp.Navigate("about:blank"))) // closing this tab would delete the profile
	p.handset, p.close = p.profile.openTab("")
	p.until(usable("nav a", "true"))
	return p
}

// act surrounds an action with faults. The network is in one of the given conditions, or in any if there are none.
func (p *faultyPhone) act(rng *rand.Rand, action func(), conditions ...condition) {
	p.changeNetwork(rng, conditions...)
	if rng.IntN(3) == 0 {
		p.breakStorage(rng)
	}
	action()
	p.interrupt(rng)
}

// meet has one of two people scan the other and write a note. The other may scan back. Then both edit.
func (e *faultyEvent) meet(pair [2]*faultyPhone) {
	rng := e.rng
	first := rng.IntN(2)
	a, b := pair[first], pair[1-first]
	a.act(rng, func() { a.scanAndConnect(rng, b) })
	a.act(rng, func() {
		a.notes[b.name] = a.addToNote(rng, b.name, "")
		if evaluate[bool](a.window, `!!document.querySelector(".friends .waiting [open]")`) {
			e.waitingNotes++
		}
	})
	if rng.IntN(3) == 0 {
		b.act(rng, func() { b.scanAndConnect(rng, a) })
	}
	b.act(rng, b.acceptRequests)
	for range 3 {
		p := pair[rng.IntN(2)]
		p.act(rng, func() { p.edit(rng) })
	}
	e.unsettled = append(e.unsettled, [2]*faultyPerson{b.faultyPerson, a.faultyPerson})
}

// unreachable lists the conditions in which no request arrives.
var unreachable = []condition{dropping, hanging, proxyNotFound, captivePortal}

func (p *faultyPhone) changeNetwork(rng *rand.Rand, conditions ...condition) {
	if len(conditions) == 0 {
		conditions = append([]condition{working, working, working, losingReplies, holdingReplies}, unreachable...)
	}
	c := conditions[rng.IntN(len(conditions))]
	p.Logf("%s: network: %s", p.name, c)
	p.setCondition(c)
}

// breakStorage may fail more transactions than database.js retries, so that the error reaches its callers.
func (p *faultyPhone) breakStorage(rng *rand.Rand) {
	times := 1 + rng.IntN(8)
	p.Logf("%s: IndexedDB closes %d times", p.name, times)
	p.closeDatabase(times)
}

// interrupt strikes while the last action's call may be in flight.
func (p *faultyPhone) interrupt(rng *rand.Rand) {
	switch choice := rng.IntN(8); {
	case choice == 0:
		p.Logf("%s: reloads", p.name)
		p.reload()
	case choice == 1:
		p.switchToNewTab("")
	case choice <= 3 && len(p.others) > 0:
		p.Logf("%s: freezes the tab and returns to an older one", p.name)
		i := rng.IntN(len(p.others))
		p.freeze()
		p.faultTab, p.others[i] = p.others[i], p.faultTab
		p.thaw(true)
	case choice == 4 && len(p.others) > 0:
		p.Logf("%s: an older tab runs in the background", p.name)
		p.others[rng.IntN(len(p.others))].thaw(false)
	}
	p.until(usable("nav a", "true"))
}

func (p *faultyPhone) switchToNewTab(fragment string) {
	p.Logf("%s: freezes the tab and opens another", p.name)
	p.freeze()
	if p.others = append(p.others, p.faultTab); len(p.others) > 2 {
		p.others[0].close()
		p.others = p.others[1:]
	}
	p.handset, p.close = p.profile.openTab(fragment)
}

// scanAndConnect presses Connect, again after a storage error, until the page confirms it or says that the two are friends.
func (p *faultyPhone) scanAndConnect(rng *rand.Rand, other *faultyPhone) {
	p.Logf("%s: scans %s", p.name, other.name)
	other.showView("tap")
	p.connectTo(rng, fragmentOf(other.scan()))
}

func (p *faultyPhone) connectTo(rng *rand.Rand, fragment string) {
	if rng.IntN(2) == 0 {
		p.switchToNewTab(fragment)
	} else {
		p.until(fmt.Sprintf(`location.hash = %q`, fragment))
	}
	const done = `!location.hash.includes("=")`
	for presses := 1; p.clickUnless(usable(`.connect > .act, .connect [href="#friends"], .known ~ .back`, "true"), done); presses++ {
		if presses > 20 {
			p.Fatalf("%s: Connect keeps failing", p.name)
		}
	}
}

func (p *faultyPhone) acceptRequests() {
	p.showView("tap")
	if p.acceptShown() {
		p.Logf("%s: accepts", p.name)
	}
}

// acceptShown presses Accept if the page shows a request.
func (p *faultyPhone) acceptShown() bool {
	accept := usable(".request-count .act", "true")
	return p.clickUnless(accept, "!"+accept)
}

func (p *faultyPhone) submitCard() { p.click(usable("form.card > .act", "true")) }

func newWord(rng *rand.Rand) string { return fmt.Sprintf("[%06x]", rng.IntN(1<<24)) }

func (p *faultyPerson) anyFriend(rng *rand.Rand) string {
	return slices.Sorted(maps.Keys(p.notes))[rng.IntN(len(p.notes))]
}

// edit appends a word to the card, or to the note about a friend or a waiting person.
func (p *faultyPhone) edit(rng *rand.Rand) {
	if len(p.notes) > 0 && rng.IntN(3) > 0 {
		p.editNote(rng)
		return
	}
	word := newWord(rng)
	p.Logf("%s: adds %s to the card", p.name, word)
	p.openMe("card")
	p.card = p.appendTo(usable(".card textarea", "true"), p.card, word, p.submitCard)
}

func (p *faultyPhone) editNote(rng *rand.Rand) {
	friend := p.anyFriend(rng)
	p.notes[friend] = p.addToNote(rng, friend, p.notes[friend])
}

// addToNote appends a word to a note, and returns the result. A person has two rows until the owner of an offline scan is known.
func (p *faultyPhone) addToNote(rng *rand.Rand, name, text string) string {
	p.Helper()
	word := newWord(rng)
	p.Logf("%s: adds %s to the note about %s", p.name, word, name)
	p.showLayout("list")
	row := func(title string) string {
		return usable(".friends details", fmt.Sprintf(`e.querySelector("strong").textContent === %q && e.querySelector("textarea").value === %q`, title, text))
	}
	// The QR code of a device that signed in later has no name.
	details := "(" + row(name) + " ?? " + row("Someone") + ")"
	p.expand(details)
	return p.appendTo(details+`?.querySelector("textarea")`, text, word, func() { p.keys("\t") })
}

// appendTo waits until a field shows all earlier edits, adds the word, and waits until that is stored on the phone.
func (p *faultyPhone) appendTo(field, text, word string, finish func()) string {
	p.Helper()
	p.paste(fmt.Sprintf(`[%s].find(field => field?.value === %q)`, field, text), text+word)
	finish()
	p.hasStored(word)
	return text + word
}

// settle repairs the network, and checks that every scan and edit arrives at the gateway and on every device. Frozen tabs stay frozen.
func (e *faultyEvent) settle() {
	e.t.Log("The network works again")
	for _, p := range e.devices {
		p.goOnline()
	}
	if len(e.unsettled) > 0 {
		e.acceptAll()
	}
	for _, p := range e.devices {
		want := fmt.Sprint("r.friends?.length === ", len(p.notes))
		for name, note := range p.notes {
			want += fmt.Sprintf(` && r.friends.some(({ card, privateNote }) => card?.name === %q && card.note === %q && card.handles.map(h => h.text).join() === %q && privateNote === %q)`,
				name, e.people[name].card, e.people[name].contact, note)
		}
		p.until(stored(`(r => ` + want + `)(part)`))
		p.gatewayReturns("ListFriends", "{ withDetails: true }", want)
		p.gatewayReturns("GetMyCard", "{}", fmt.Sprintf(`(r.card.note?.text ?? "") === %q`, p.card))
		p.hasWaiting()
		e.lacksWithdrawn(p)
	}
}

// acceptAll accepts requests until everyone who has met is a friend.
func (e *faultyEvent) acceptAll() {
	for _, pair := range e.unsettled {
		pair[0].notes[pair[1].name] = ""
	}
	e.unsettled = nil
	for _, p := range e.devices {
		p.showView("tap")
	}
	harness.Await(e.t, "all friendships", func() bool {
		complete := true
		for _, p := range e.devices {
			p.acceptShown()
			complete = complete && evaluate[bool](p.window, fmt.Sprintf(`document.querySelector(".shelf data")?.value === "%d"`, len(p.notes)))
		}
		return complete
	})
}

// lacksWithdrawn waits until a device stores no address that was withdrawn from its wearer.
func (e *faultyEvent) lacksWithdrawn(p *faultyPhone) {
	p.Helper()
	for name, other := range e.people {
		if _, isFriend := p.notes[name]; name != p.name && (!isFriend || other.contact == "") {
			p.until(inStorage(addressOf(name)) + ".then(found => !found)")
		}
	}
}

//go:build browser

package browser

import (
	"context"
	"errors"
	"fmt"
	"io"
	stdlog "log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
	"github.com/emersion/go-vcard"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// contactsProxy serves the pages and fails every API call while offline is set.
func contactsProxy(t *testing.T, gateway string, offline *atomic.Bool) (host string) {
	t.Helper()
	proxy := &httputil.ReverseProxy{FlushInterval: -1, ErrorLog: stdlog.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = "http", gateway
	}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if offline.Load() && r.Method == http.MethodPost {
			http.Error(w, "offline", http.StatusBadGateway)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.CloseClientConnections)
	return server.Listener.Addr().String()
}

// contactCard returns a card for friends. Handles are pairs of a label and a text.
func contactCard(name, organisation, note string, handles ...string) cardv1.Card_builder {
	const friends = cardv1.Audience_AUDIENCE_FRIENDS
	field := func(text string) *cardv1.Field { return cardv1.Field_builder{Text: text, Audience: friends}.Build() }
	card := cardv1.Card_builder{Name: field(name), Organisation: field(organisation), Note: field(note)}
	for pair := range slices.Chunk(handles, 2) {
		card.Handles = append(card.Handles, cardv1.Handle_builder{Label: pair[0], Text: pair[1], Audience: friends}.Build())
	}
	return card
}

// contactsPage is the companion page of a wearer with friends.
type contactsPage struct{ visitor }

const (
	friendNames = `[...document.querySelectorAll(".friends summary strong")].map(name => name.textContent)`
	openNote    = `document.querySelector(".friends [open] textarea")`
)

func (p contactsPage) load(address string) {
	p.Helper()
	if err := chromedp.Do(p.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(address)); err != nil {
		p.Fatal(err)
	}
}

func (p contactsPage) search(query string) []string {
	p.Helper()
	p.write("Search", query)
	return evaluate[[]string](p.window, friendNames)
}

// openFriend expands the row of a friend.
func (p contactsPage) openFriend(name string) {
	p.Helper()
	p.expand(usable(".friends details", fmt.Sprintf(`e.querySelector("strong")?.textContent === %q`, name)))
}

// saved presses a button and parses the vCards that it offers for download.
func (p contactsPage) saved(button string) (cards []vcard.Card) {
	p.Helper()
	evaluate[bool](p.window, `(window.file = undefined, URL.createObjectURL = blob => (window.file = blob, "blob:saved"), true)`)
	p.click(usable(".friends [open] button, section > menu button", fmt.Sprintf(`e.innerText === %q`, button)))
	p.until(`window.file`)
	text := evaluate[string](p.window, `file.text()`)
	for line := range strings.SplitSeq(text, "\r\n") {
		if len(line) > 75 || strings.ContainsRune(line, utf8.RuneError) || strings.ContainsAny(line, "\r\n") {
			p.Errorf("line %q: want at most 75 bytes of whole characters", line)
		}
	}
	for d := vcard.NewDecoder(strings.NewReader(text)); ; {
		card, err := d.Decode()
		if errors.Is(err, io.EOF) {
			return cards
		}
		if err != nil || card.Value(vcard.FieldVersion) != "3.0" || card.Name() == nil {
			p.Fatalf("got %v, %v; want vCard 3.0 with N in\n%s", card, err, text)
		}
		cards = append(cards, card)
	}
}

const (
	joseName   = "José Díaz"
	arabicName = "ليلى (Layla)"
	flagName   = "🇯🇵 Søren"
)

// TestCompanionContacts covers the friends list and the card editor, online and offline.
func TestCompanionContacts(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at, began := harness.FreeAddress(t), time.Now()
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	me := star(t, w, 48)
	for i, card := range []cardv1.Card_builder{
		contactCard("山田 太郎", "サクラ商事", strings.Repeat("語😀", 30)+"\nEND:VCARD"),
		contactCard(flagName, "", ""),
		contactCard(arabicName, "جامعة القاهرة", "مرحبا بكم!\nSee you at 10."),
		contactCard(joseName, "Remo; Lda", "Rowing, mostly.", "", "\u202d+1 202 555 0143\u202c", "Phone", "090-1234-5678", "", "mailto:jose@example.org",
			"Instagram", "@jose.diaz", "LINE", "ID: jose", "WhatsApp", "+55 11 91234-5678", "GitHub", "https://example.org/a,b?utm_source=qr"),
	} {
		friend := harness.NewPerson(100 + i)
		w.Enrol(t, friend)
		w.SetCard(t, friend, card)
		w.Befriend(t, me, friend)
	}
	var offline atomic.Bool
	host := contactsProxy(t, at, &offline)
	p := contactsPage{wear(startBrowser(ctx, t), t, host, me)}
	if _, err := chromedp.CallBrowser(p.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{Behavior: "deny"}); err != nil {
		t.Fatal(err)
	}
	p.showLayout("list")
	p.sees("52 friends")
	p.checkRows()

	// Another friend arrives while a note is half typed.
	p.openFriend(joseName)
	evaluate[bool](p.window, `(`+openNote+`.focus(), true)`)
	p.paste(openNote, "Wants the ")
	late := harness.NewPerson(200)
	w.Enrol(t, late)
	w.Befriend(t, me, late)
	p.sees("53 friends")
	p.sees("Saved.")
	if got := evaluate[string](p.window, `document.activeElement.value ?? "no focus"`); got != "Wants the " {
		t.Errorf("after a refresh the focused note is %q", got)
	}

	// Two notes typed offline survive a reload, are searched and saved, and are sent later.
	offline.Store(true)
	notes := map[string]string{joseName: "Wants the café slides, by Friday", arabicName: "تعمل في Pinfold!"}
	for name, note := range notes {
		p.openFriend(name)
		p.paste(openNote, note)
	}
	p.until(`[...document.querySelectorAll(".private small")].filter(e => e.textContent.includes("back online")).length === 2`)
	p.load(p.address + "#friends")
	p.sees("53 friends")
	p.checkSearch()
	p.checkSavedContacts(began.Year())
	offline.Store(false)
	p.sees("Saved.")
	p.until(`import("/web/lib/store.js").then(s => s.change(c => c.list(["memory"]))).then(all => !all.some(kept => kept.method))`)
	list, err := gatewayv1.NewGatewayServiceClient(me.Session).ListFriends(ctx, tapv1.ListFriendsRequest_builder{WithDetails: true}.Build())
	if err != nil {
		t.Fatal(err)
	}
	for _, friend := range list.GetFriends() {
		if name := friend.GetCard().GetName(); friend.GetPrivateNote() != notes[name] {
			t.Errorf("the gateway has the note %q about %q, want %q", friend.GetPrivateNote(), name, notes[name])
		}
	}

	// A refused note stays in its field, with the reason, until it is corrected.
	p.paste(openNote, "a\u202eb")
	p.until(openNote + `.nextSibling?.textContent.includes("character") && ` + openNote + `.value.length === 3`)
	p.paste(openNote, notes[joseName])
	p.until(`!document.querySelector(".invalid")`)
	p.sees("Saved.")

	p.checkEditor(w, me)
	p.takePictures(host)
	p.checkCatchUp(w, me)
}

// checkCatchUp checks that the stored list catches up with friends who were added and removed while the page was closed.
func (p contactsPage) checkCatchUp(w *harness.Fixture, me *harness.Person) {
	p.Helper()
	var added []*harness.Person // newest first, like the names
	var names []string
	for round, change := range []struct{ more, fewer int }{{1, 0}, {2, 0}, {2, 1}, {1, 1}} {
		p.browse("about:blank")
		for range change.fewer {
			list, err := gatewayv1.NewGatewayServiceClient(added[0].Session).ListFriends(p.ctx, &tapv1.ListFriendsRequest{})
			if err != nil || len(list.GetFriends()) != 1 {
				p.Fatalf("got %v, %v; want one friend", list, err)
			}
			if _, err := added[0].Session.Unfriend(p.ctx, list.GetFriends()[0].GetFriendship(), added[0].Pin.Counter()); err != nil {
				p.Fatal(err)
			}
			added, names = added[1:], names[1:]
		}
		for i := range change.more {
			friend, name := harness.NewPerson(300+10*round+i), fmt.Sprintf("Late %d.%d", round, i)
			w.Enrol(p.TB, friend)
			w.SetCard(p.TB, friend, contactCard(name, "", ""))
			w.Befriend(p.TB, me, friend)
			added, names = slices.Insert(added, 0, friend), slices.Insert(names, 0, name)
		}
		p.browse(p.address + "#friends")
		p.until(fmt.Sprintf(`%s.join().startsWith(%q)`, friendNames, strings.Join(names, ",")+",No name shared,"+joseName))
		p.sees(fmt.Sprint(53+len(names), " friends"))
	}
}

// checkRows checks links, copy buttons, pins, text direction and paging.
func (p contactsPage) checkRows() {
	p.Helper()
	p.openFriend(joseName)
	got := evaluate[[]string](p.window, `[...document.querySelectorAll(".friends [open] dd")].map(dd =>
		[dd.previousSibling.innerText, dd.firstChild.innerText, dd.firstChild.href ?? dd.lastChild.innerText].join(" | "))`)
	if want := []string{
		"Phone | +1 202 555 0143 | tel:+12025550143", "Phone | 090-1234-5678 | tel:09012345678", "Email | jose@example.org | mailto:jose@example.org",
		"Instagram | @jose.diaz | https://www.instagram.com/jose.diaz", "LINE | jose | Copy",
		"WhatsApp | +55 11 91234-5678 | https://wa.me/5511912345678", "Website | example.org/a,b | https://example.org/a,b",
	}; !slices.Equal(got, want) {
		p.Errorf("got contacts %q, want %q", got, want)
	}
	evaluate[bool](p.window, `!!(navigator.clipboard.writeText = async text => { window.copied = text; })`)
	p.click(usable(".friends [open] dd button", "true"))
	p.until(`window.copied === "jose"`)
	p.until(`new Set([...document.querySelectorAll(".friends summary .enamel")].map(e => e.pin.wearer)).size === 50 && document.querySelector(".friends canvas")`)
	p.openFriend(arabicName)
	p.until(`[...document.querySelectorAll(".friends [open] :is(strong bdi, .note)")].filter(e => e.matches(":dir(rtl)")).length === 2`)
	p.until(friendNames + `.length === 50`)
	p.press("Show more")
	p.until(friendNames + `.length === 52`)
}

func (p contactsPage) checkSearch() {
	p.Helper()
	for query, want := range map[string]string{
		"diaz": joseName, "Díaz José": joseName, "ＪＯＳＥ": joseName, "2025550143": joseName, "slides CAFE": joseName,
		"山田太郎": "山田 太郎", "太郎山田": "山田 太郎", "さくら": "山田 太郎", "soren": flagName, "لَيْلى": arabicName,
		"fischer noah": "Noah Fischer", // the oldest friend, on the last page
		"diaz 山田":      "",
	} {
		if got := strings.Join(p.search(query), ", "); got != want {
			p.Errorf("search for %q: got %q, want %q", query, got, want)
		}
	}
	p.search("")
}

func (p contactsPage) checkSavedContacts(year int) {
	p.Helper()
	p.openFriend(joseName)
	one := p.saved("Save contact")
	if len(one) != 1 {
		p.Fatalf("got %d contacts, want 1", len(one))
	}
	for property, want := range map[string][]string{
		"FN": {joseName}, "N": {";" + joseName + ";;;"}, "ORG": {`Remo\; Lda`}, // the parser leaves semicolons escaped
		"TEL": {"+12025550143", "09012345678", "+5511912345678"}, "EMAIL": {"jose@example.org"},
		"URL": {"https://www.instagram.com/jose.diaz", "https://example.org/a,b"},
	} {
		if got := one[0].Values(property); !slices.Equal(got, want) {
			p.Errorf("got %s %q, want %q", property, got, want)
		}
	}
	note := one[0].Value(vcard.FieldNote)
	if !strings.HasPrefix(note, "Rowing, mostly.\nLINE: jose\nMet at Tokyo 2020\nMet ") || !strings.HasSuffix(note, "\nPrivate note: Wants the café slides, by Friday") ||
		!strings.Contains(note, fmt.Sprint(year)) && !strings.Contains(note, fmt.Sprint(year+1)) {
		p.Errorf("got the note %q, want the friend's note, the LINE ID, the event, the date and the private note", note)
	}
	all := p.saved("Save all contacts")
	if len(all) != 53 || !strings.HasPrefix(all[4].Value(vcard.FieldNote), strings.Repeat("語😀", 30)+"\nEND:VCARD\n") {
		p.Errorf("got %d contacts, want all 53 with their notes intact", len(all))
	}
}

// checkEditor checks errors at their field, the recognised links and a conflict with another device.
func (p contactsPage) checkEditor(w *harness.Fixture, me *harness.Person) {
	p.Helper()
	const text = `document.querySelector(".handles li:last-child input:last-of-type")`
	save := func() { p.click(usable("form.card > .act", "true")) }
	p.openMe("card")
	p.press("Add a contact")
	p.paste(text, "ftp://example.org/me")
	save()
	p.until(text + `.nextSibling.textContent.startsWith("This link does not work") && ` + text + ` === document.activeElement`)
	p.picture("contacts-error")
	p.paste(`document.querySelector(".handles li:last-child select")`, "Instagram")
	p.paste(text, "\u202a@aiko.t\u202c")
	save()
	p.sees("Instagram → www.instagram.com/aiko.t")
	p.until(`!document.querySelector(".invalid, [aria-invalid]") && ` + text + `.value === "@aiko.t"`)

	p.write("Name", strings.Repeat("a", 81))
	save()
	p.sees("Use at most 80 characters")
	w.SetCard(p.TB, me, contactCard("From elsewhere", "", ""))
	p.write("Name", "Aiko T.")
	p.click(usable(".handles li:first-child button", "true"))
	save()
	p.sees("changed on another device")
	save()
	p.sees("Saved.")
	mine, err := me.Session.MyCard(p.ctx)
	if handles := mine.GetCard().GetHandles(); err != nil || mine.GetCard().GetName().GetText() != "Aiko T." || len(handles) != 1 || handles[0].GetLabel() != "Instagram" {
		p.Errorf("got %v, %v; want the new name and only the Instagram contact", mine, err)
	}
}

// takePictures saves screenshots in every language if -shots is set.
func (p contactsPage) takePictures(host string) {
	p.Helper()
	if *shots == "" {
		return
	}
	for lang, name := range map[string]string{"en": joseName, "fr": joseName, "ja": arabicName} {
		p.load("http://" + host + "/?lang=" + lang + "#friends")
		p.openFriend(name)
		p.picture("contacts-friends-" + lang)
		p.openMe("card")
		p.until(usable("form.card", "true"))
		p.picture("contacts-editor-" + lang)
	}
}

// TestCompanionIntroduction: a new wearer's first form reports an error at its field and stores the card for friends only.
func TestCompanionIntroduction(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 2*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 1 })
	v := visit(startBrowser(ctx, t), t, at, pinLink(ctx, w, t))
	v.press("Join")
	v.write("Name", "\u200fMaria Silva")
	v.write("Contact", "https://")
	v.press("Share and continue")
	v.until(`document.querySelector("[name=contact]").nextSibling?.textContent.startsWith("This link does not work")`)
	v.picture("contacts-introduction")
	v.write("Contact", "x.com/maria?s=21")
	v.press("Share and continue")
	v.until(`!document.querySelector(".introduction")`)
	v.openMe("card")
	v.sees("X → x.com/maria")
	got := evaluate[[]string](v.window, `[...document.querySelectorAll(".field:first-child :is(input, select), .handles input:last-of-type")].map(e => e.value)`)
	if want := []string{"Maria Silva", "AUDIENCE_FRIENDS", "x.com/maria"}; !slices.Equal(got, want) {
		t.Errorf("the editor shows %q, want %q", got, want)
	}
	v.click(usable(`nav a[href="#friends"]`, "true"))
	v.until(usable(`a[href="#tap"]`, `e.innerText === "Show my QR code"`))
	v.picture("contacts-empty")

	// A wearer without a step counter has no Steps section, and its address opens the first one.
	v.browse("about:blank", v.address+"#steps")
	v.until(usable(".medals", "true"))
	v.wantTexts(".sections a", "Awards", "Ranking")
	v.wantTexts("nav a", "Pin", "Friends", "Collection", "Me")
}

//go:build browser

package compat

import (
	"fmt"
	"strings"
	"testing"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// pagesResults describes the storage that a release's companion and board left in Ada's browser.
//
// Ben and Cho are her friends. She has a request from Dev, and Eva has one from her. Offline, she then connected with Fay, changed
// her name, wrote a note about Ben and began one about Cho.
type pagesResults struct {
	Time     client.UnixMilli
	Sessions map[string]client.Kept // "ada" is Ada's second device
	Codes    []string               // saved by the board but not uploaded, up to release c08d237

	// From release c08d237 on, she also designed her pin, reported Cho and scanned this badge of Gus, all offline.
	Badge    string
	Design   object // the parts that she chose
	OwnBadge string // her badge, which the page has cached

	WaitingNote string // about Gus, from release 571d9c1 on
}

const (
	queuedName      = "Ada Offline"
	queuedNote      = "Queued: café à 9 h"
	draftNote       = "Draft: 金曜"
	queuedComplaint = "Queued: 迷惑"
)

// pinOf returns the pin of a person in the pages fixture.
func pinOf(name string) *client.Pin { return seededPin(name[0]) }

// TestBrowserStorageOfPages uses only the pages and the server, so it does not depend on the pages' modules.
func TestBrowserStorageOfPages(t *testing.T) {
	eachRelease(t, "pages", writePages, func(t *testing.T, f fixture, want pagesResults) {
		dir := f.unpack(t)
		s := up(t, dir)
		b := startTab(t, s, clockAt(want.Time))
		b.load(dir)

		b.setOffline(true)
		b.open("/?lang=en#friends")
		b.contains("ben 山田", "cho 山田")
		if want.Badge != "" {
			b.Wait(first(".switcher [value=list][aria-pressed=true]"))
		}
		b.ClickElement(first(".switcher [value=list]"))
		b.ClickElement(withText(".friends summary", "ben 山田"))
		b.contains("ben@example.org", queuedNote)
		b.ClickElement(withText(".friends summary", "cho 山田"))
		b.contains("cho@example.org", draftNote)
		b.ClickElement(first(`nav [href="#me"]`))
		b.ClickElement(first(`[href="#me/card"]`))
		b.contains(queuedName, "ada@example.org")
		b.ClickElement(first(`nav [href="#me"]`))
		if want.Badge != "" {
			b.Wait(withText(".unsent", "cho 山田"))
			b.ClickElement(first(`[href="#me/badge"]`))
			b.Wait(withText(".my-badges", want.OwnBadge[len(want.OwnBadge)-6:]))
		}
		b.ClickElement(first(`nav [href="#tap"]`))
		b.contains("dev 山田", "eva 山田")

		b.setOffline(false)
		b.open("/?lang=en#tap")
		arrives := s.awaiter(t, want.Sessions)
		arrives("ada", "ListFriends", object{"withDetails": true}, object{"friends": []object{{"privateNote": draftNote}, {"privateNote": queuedNote}}})
		friendOfAda := object{"friends": []object{{
			"wearer": want.Sessions["ada"].Wearer, "card": object{"name": queuedName, "handles": []object{{"text": "ada@example.org"}}},
		}}}
		arrives("ben", "ListFriends", object{}, friendOfAda)
		b.ClickElement(withText("button", "Accept"))
		arrives("dev", "ListFriends", object{}, friendOfAda)
		for _, name := range []string{"eva", "fay"} {
			acceptRequest(t, s.Resume(seededApp(name), want.Sessions[name]), pinOf(name).Accept)
			arrives(name, "ListFriends", object{}, friendOfAda)
		}
		if want.Badge != "" {
			arrives("ada", "CollectionService/GetDesign", object{}, object{"design": want.Design, "chosen": true})
			arrives("", "ModerationService/ListComplaints", object{}, object{"complaints": []object{{
				"account": object{"wearer": want.Sessions["cho"].Wearer}, "kind": "COMPLAINT_KIND_SPAM", "comment": queuedComplaint,
			}}})
			acceptRequest(t, s.Resume(seededApp("gus"), want.Sessions["gus"]), pinOf("gus").AcceptBadge)
			arrives("gus", "ListFriends", object{}, friendOfAda)
		}
		if want.WaitingNote != "" {
			ask := s.asker(t, want.Sessions)
			eventually(t, "the note about Gus", func() bool {
				return strings.Contains(fmt.Sprint(ask(query("ada", "ListFriends", object{"withDetails": true}))), want.WaitingNote)
			})
		}
		found := must(s.operator.Find(t.Context(), want.Sessions["ada"].Wearer.String()))(t)
		compare(t, "sessions", len(found.GetSessions()), 2)

		if len(want.Codes) > 0 {
			b.finishImport(s, want.Codes)
		}
	})
}

// awaiter returns a function that repeats a call until it has the given response.
func (s *server) awaiter(t *testing.T, sessions map[string]client.Kept) func(as, method string, request, response object) {
	ask := s.asker(t, sessions)
	return func(as, method string, request, response object) {
		t.Helper()
		eventually(t, fmt.Sprint(as, " ", method, " ", response), func() bool {
			return len(diff("", ask(query(as, method, request)), decode[any](t, encode(t, response)))) == 0
		})
	}
}

// finishImport uploads, downloads and erases the invitations that an earlier board stored in the browser.
func (b tab) finishImport(s *server, codes []string) {
	t := b.t
	b.open("/board?lang=en#token=" + s.token)
	b.Wait(`document.querySelector("#tabs") && (location.hash = "#desk")`)
	b.ClickElement(withText(".leftover button", "Finish the import"))
	b.contains(fmt.Sprint("now in the guest list: ", len(codes)))
	b.Wait(`URL.createObjectURL = file => (file.text().then(text => window.saved = text), "#")`)
	b.ClickElement(withText(".leftover button", "Download the links"))
	for _, code := range codes {
		b.Wait(fmt.Sprintf(`window.saved?.includes(%q)`, code))
		link := gatewayv1.DirectoryLink_builder{Id: invitationIn(b, code), Code: code}.Build()
		stored := must(gatewayv1.NewDirectoryServiceClient(s.operator).CheckLinks(t.Context(), gatewayv1.CheckLinksRequest_builder{Links: []*gatewayv1.DirectoryLink{link}}.Build()))(t)
		compare(t, "the guest list has the link", stored.GetLinks()[0].GetStored(), true)
	}
	b.ClickElement(withText(".leftover button", "Erase this browser"))
	b.ClickElement(withText("dialog button", "Erase"))
	b.Wait(`!` + first(".leftover"))
	for i, code := range codes {
		must(s.redeem(t, code, seededPin(byte(i)), code))(t)
	}
}

// invitationIn returns the id of a code's invitation in the table that the page has saved.
func invitationIn(b tab, code string) (id string) {
	b.Eval(fmt.Sprintf(`saved.split("\n").find(row => row.includes(%q)).trim().split(",").at(-1)`, code), &id)
	return id
}

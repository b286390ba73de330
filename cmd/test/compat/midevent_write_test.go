package compat

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	seriesName = "Régate 初日"
	packPin    = "Golden oar"
	rarePlace  = "Boathouse 港"
	openPlace  = "Café stand"
)

func writeMidevent(t *testing.T, dir string) (want mideventResults) {
	t.Run("record", func(t *testing.T) { // frees the mail server's address afterwards
		const flags = "--smtp-allow-private"
		e, smtp := newEvent(t, dir), startSavedSMTP(t, mideventSMTP)
		want = mideventResults{Dir: dir, Sessions: e.Sessions, SMTP: mideventSMTP, Commands: object{}}
		initEvent(t, dir)
		e.server = upWithoutBackups(t, dir, flags).asOrganiser(t, dir)
		e.saveSetup(t, []string{"NW"})
		rare, open := e.saveTrading(t)
		e.callAs("", "MailService/SaveMailServer", object{"password": smtpPassword, "server": object{
			"address": mideventSMTP, "user": "team", "sender": "team@example.org", "rate": 6000,
		}})
		guests := e.importGuests(attendeeList)
		codeOf := func(name string) string { return must(client.ParseCode(guests[name].GetLink()))(t) }
		deleteGuest := func(name string) {
			e.callAs("", "OrganiserService/DeleteGuests", object{"selection": object{"ids": []string{guests[name].GetId()}}, "atMost": 1})
		}
		poster := e.openPoster(t, 3)
		e.join("ada", codeOf("ada"))
		e.join("ben", codeOf("ben"))
		e.join("gus", poster)
		e.join("pia", poster)
		e.meet()
		e.trade(rare, open)
		e.saveScans()
		e.callAs("", "OrganiserService/CorrectName", object{"id": guests["ben"].GetId(), "was": "Ben Okafor", "name": "Ben Okafor-Ito"})
		want.Deleted = codeOf("kim")
		deleteGuest("kim")

		want.Mailed = e.announce(object{"text": "Lunch is served\n昼食", "onWall": true})
		want.Unmailed = e.announce(object{"text": "Prizes at five"})
		e.announce(object{"text": "Scheduled", "dueMs": time.Now().AddDate(0, 11, 0).UnixMilli()})
		mistake := e.announce(object{"text": "Withdrawn after the backup"})
		links := unsubscribeLinks(e.mailAnnouncement(want.Mailed, smtp))
		unsubscribe := func(address string) {
			form := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
			head, _ := fetch(t, http.MethodPost, e.url+links[address], form, "List-Unsubscribe=One-Click")
			compare(t, "unsubscribing "+address, head.status, http.StatusOK)
		}
		want.Unsubscribe = links["dev@example.org"]
		unsubscribe("cho@example.org")
		e.importGuests(strings.NewReplacer("Hal Berg,", "Hal Bergen,", "Kim Moved,kim@", "Zoe Late,zoe@").Replace(attendeeList))
		e.stop()
		extendCodes(t, dir)
		run(t, dir, "backup --data data")

		// Only the withdrawals file tells a restore of these changes. The link makes the server record the directory's identity.
		unlink := linkViews(t, dir)
		e.server = upWithoutBackups(t, dir, flags).asOrganiser(t, dir)
		e.callAs("", "OrganiserService/WithdrawAnnouncement", object{"id": mistake})
		unsubscribe("eva@example.org")
		deleteGuest("fay")
		e.stop()
		unlink()

		run(t, dir, "audit export --data data --out archive")
		explain := fmt.Sprintf("audit explain archive --copy all --wearer %v --output json", e.id("ada"))
		want.Commands[explain] = decode[any](t, run(t, dir, explain))
		const verify = "audit verify archive --output json"
		want.Commands[verify] = decode[any](t, run(t, dir, verify))
		omit(want.Commands[verify], "seconds", "facts_per_second")

		record := func(serve func(t *testing.T, dir string, flags ...string) *server) boardState {
			spare := copyEvent(t, dir)
			e.server = serve(t, spare, flags).asOrganiser(t, spare)
			defer e.stop()
			reads := e.record(e.mideventQueries())
			for _, r := range reads {
				omit(r.Response, "day", "packsLeftToday", "pending") // these depend on the clock
			}
			return boardState{reads, want.use(t, e.server, smtp)}
		}
		want.InPlace = record(up)
		want.Restored = record(restoreEvent)
	})
	return want
}

func newEvent(t *testing.T, dir string) *event {
	e := &event{t: t, dir: dir, pins: map[string]*client.Pin{}}
	e.Sessions = map[string]client.Kept{}
	return e
}

// saveTrading saves two series, two places, a picture for the rare place, and "logo-has-name". It returns the codes of the signs.
// Until 2099, packs draw from one edition, so their contents are predictable.
func (s *server) saveTrading(t *testing.T) (rare, open string) {
	setup := s.call(t, s.token, "OrganiserService/GetTrading", object{})
	s.do(t, s.token, "OrganiserService/SaveTrading", object{"version": setup["version"], "attendees": 100, "editions": object{
		"on": true, "packSize": 4, "waitingPacks": 7, "packsPerDay": 23,
		"series": []object{
			{"name": seriesName, "editions": []object{{"name": packPin, "weight": 7}}},
			{"firstDay": "2099-11-01", "lastDay": "2099-11-30", "editions": []object{{"weight": 10}, {"weight": 2, "limit": 5}}},
		},
		"places": []object{{"name": rarePlace, "limit": 2}, {"name": openPlace, "lastDay": "2099-11-30"}},
	}})
	signs := s.call(t, s.token, "OrganiserService/GetTrading", object{})["signs"]
	s.saveBranding(t, fmt.Sprintf("edition/%.0f", at(signs, 0, "edition")), plainPicture(t))
	s.saveBranding(t, "logo-has-name", []byte("true"))
	return at(signs, 0, "code").(string), at(signs, 1, "code").(string)
}

// trade makes a swap and a gift, sells out the rare place, ends offers without a trade, and leaves one from Ada to Gus open.
func (e *event) trade(rare, open string) {
	visit := func(name, code string) any {
		return e.callAs(name, "TradingService/VisitPlace", object{"code": code})["edition"]
	}
	copies := e.callAs("ada", "TradingService/OpenPack", object{"pack": 1})["copies"]
	offer := func(to string, index int, wanted any) any {
		return e.callAs("ada", "TradingService/MakeOffer", object{"friend": e.id(to), "copy": at(copies, index), "wanted": wanted})["id"]
	}
	answer := func(name string, offer any, accept bool) {
		e.callAs(name, "TradingService/AnswerOffer", object{"offer": offer, "accept": accept})
	}
	visit("gus", rare)
	answer("ben", offer("ben", 0, visit("ben", rare)), true)
	visit("ada", rare)
	answer("ben", offer("ben", 1, 0), true)
	answer("ben", offer("ben", 2, 0), false)
	answer("ada", offer("ben", 3, 0), false)
	offer("gus", 2, visit("gus", open))
}

// saveScans stores Pia's scans of a badge and a code, with notes, and one that she has dismissed. Her card shows her name with her code.
func (e *event) saveScans() {
	card := sharedCard("pia")
	card["card"].(object)["nameWithCode"] = true
	e.callAs("pia", "SetCard", card)
	now, badge, dismissed := client.Now(), badgeOf(e.t, e.as("ben")), badgeOf(e.t, e.as("ada"))
	pin := e.pins["gus"].ID()
	e.callAs("pia", "ScanService/SaveScan", object{"badge": badge, "pressedMs": now - 2, "neverFriends": true})
	e.callAs("pia", "ScanService/SaveScan", object{"pin": pin, "nonce": []byte("sixteen bytes..."), "pressedMs": now - 1, "name": "Gus by link"})
	e.callAs("pia", "ScanService/SaveScan", object{"badge": dismissed, "pressedMs": now})
	e.callAs("pia", "NoteService/SetNote", object{"scan": badge, "text": "By badge 金曜"})
	e.callAs("pia", "NoteService/SetNote", object{"scan": pin, "text": "By code"})
	e.callAs("pia", "ScanService/DismissScan", object{"badge": dismissed, "pressedMs": []client.UnixMilli{now}})
}

// announce posts an announcement, and returns its id.
func (e *event) announce(request object) string {
	id := fmt.Sprintf("%.16x", sha256.Sum256(encode(e.t, request)))
	request["id"] = id
	e.callAs("", "OrganiserService/PostAnnouncement", request)
	return id
}

// unsubscribeLinks returns the path of each message's link by recipient.
func unsubscribeLinks(messages []smtptest.Message) map[string]string {
	paths := map[string]string{}
	for _, m := range messages {
		_, paths[m.Recipient], _ = strings.Cut(strings.Trim(m.Header.Get("List-Unsubscribe"), "<>"), "pins.example.org")
	}
	return paths
}

// importGuests imports a list, and returns all guests by the local part of their address.
func (e *event) importGuests(list string) map[string]*gatewayv1.Guest {
	t, ctx := e.t, e.t.Context()
	options := gatewayv1.ImportOptions_builder{List: "Équipes"}.Build()
	preview := must(e.operator.PreviewImport(ctx, []byte(list), options))(t)
	must(e.operator.ApplyImport(ctx, []byte(list), options, preview.GetToken()))(t)
	guests := map[string]*gatewayv1.Guest{}
	for g, err := range e.operator.Guests(ctx, nil) {
		check(t, err)
		guests[strings.TrimSuffix(g.GetAttendee().GetEmail(), "@example.org")] = g
	}
	return guests
}

func (e *event) mideventQueries() []exchange {
	list := []exchange{
		query("", "OrganiserService/GetTrading", object{}),
		query("", "OrganiserService/ListAnnouncements", object{}),
		query("", "MailService/GetMailing", object{}),
		query("", "GuestService/ListGuestLists", object{}),
		query("", "GuestService/ListGuests", object{}),
		query("", "OperatorService/GetTimeline", object{"wearer": e.id("ada")}),
		query("gus", "TradingService/ListSpares", object{}),
		query("pia", "ScanService/ListScans", object{}),
		query("pia", "GetMyCard", object{}),
	}
	for _, name := range []string{"ada", "ben", "gus"} {
		list = append(list, query(name, "TradingService/GetHoldings", object{}))
	}
	return list
}

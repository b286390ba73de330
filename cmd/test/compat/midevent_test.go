package compat

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
)

// mideventResults is what a release reported about an event with trading, scans, announcements and an import that can be undone.
type mideventResults struct {
	Dir      string // where the fixture was recorded
	Sessions map[string]client.Kept
	Commands map[string]any // JSON output by command line
	SMTP     string         // the saved address of the mail server
	Mailed   string         // the id of the announcement that was mailed
	Unmailed string         // the id of another one
	Deleted  string         // the invitation code of a deleted guest

	Unsubscribe string // the path of the link in Dev's mail, which he has not used

	InPlace, Restored boardState
}

func TestMidevent(t *testing.T) {
	eachRelease(t, "midevent", writeMidevent, func(t *testing.T, f fixture, want mideventResults) {
		// The subtests run in turn, because they need the saved address of the mail server.
		subtest := func(name string, test func(t *testing.T, dir string)) {
			t.Run(name, func(t *testing.T) {
				dir := f.unpack(t)
				relocate(t, want.Dir, dir)
				test(t, dir)
			})
		}
		serve := func(t *testing.T, dir string, state boardState, start func(t *testing.T, dir string, flags ...string) *server) {
			smtp := startSavedSMTP(t, want.SMTP)
			s := start(t, dir, "--smtp-allow-private").asOrganiser(t, dir)
			s.replay(t, want.Sessions, state.Reads)
			s.checkTradingLook(t)
			compare(t, "uses", want.use(t, s, smtp), state.Uses)
			s.stop()
			compare(t, "corrupt files", len(must(filepath.Glob(filepath.Join(dir, "data", "*", "*.damaged*")))(t)), 0)
		}
		subtest("in place", func(t *testing.T, dir string) { serve(t, dir, want.InPlace, up) })
		subtest("rebuilt views", func(t *testing.T, dir string) {
			check(t, os.RemoveAll(filepath.Join(dir, "data", "views")))
			serve(t, dir, want.InPlace, up)
		})
		subtest("restored with the key copy", func(t *testing.T, dir string) { serve(t, dir, withOfferEnded(want.Restored), restoreEvent) })
		subtest("files", func(t *testing.T, dir string) {
			for args, output := range want.Commands {
				compare(t, args, decode[any](t, run(t, dir, args)), output)
			}
			checkOwner(t, dir)
		})
	})
}

// withOfferEnded corrects the results of a release whose restore left Ada's offer to Gus open.
func withOfferEnded(state boardState) boardState {
	wasOpen := false
	for _, r := range state.Reads {
		if offers, _ := r.Response["offers"].([]any); len(offers) > 0 {
			r.Response["offers"], wasOpen = []any{}, true
		}
	}
	for _, r := range state.Reads {
		if events, ok := r.Response["events"].([]any); ok && wasOpen {
			r.Response["events"] = append([]any{object{"detail": object{"offerEnding": "OFFER_ENDING_WITHDRAWN"}}}, events...)
		}
	}
	omit(state.Uses["swap"], "id")
	return state
}

// use returns the results of actions that depend on stored state that no query shows.
func (want mideventResults) use(t *testing.T, s *server, smtp *smtptest.Server) object {
	e := &event{t: t, server: s}
	e.Sessions = want.Sessions
	uses := object{}

	if offers, _ := e.callAs("gus", "TradingService/GetHoldings", object{})["offers"].([]any); len(offers) == 0 { // after a restore
		swap := want.InPlace.Uses["swap"]
		e.callAs("ada", "TradingService/MakeOffer", object{"friend": at(swap, "recipient"), "copy": at(swap, "copy"), "wanted": at(swap, "wanted")})
	}
	offer := at(e.callAs("gus", "TradingService/GetHoldings", object{}), "offers", 0, "id")
	uses["swap"] = e.callAs("gus", "TradingService/AnswerOffer", object{"offer": offer, "accept": true})
	uses["opened pack"] = e.callAs("ada", "TradingService/OpenPack", object{"pack": 1})
	uses["new pack"] = e.callAs("gus", "TradingService/OpenPack", object{"pack": 1})
	for i, place := range []string{rarePlace, openPlace} {
		code := at(e.callAs("", "OrganiserService/GetTrading", object{}), "signs", i, "code")
		uses[place] = e.callAs("pia", "TradingService/VisitPlace", object{"code": code})
	}

	form := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	unsubscribed, _ := fetch(t, http.MethodPost, s.url+want.Unsubscribe, form, "List-Unsubscribe=One-Click")
	uses["unsubscribing"] = unsubscribed.status
	for name, id := range map[string]string{"mailed again": want.Mailed, "mailed first": want.Unmailed} {
		recipients := []string{}
		for _, m := range e.mailAnnouncement(id, smtp) {
			recipients = append(recipients, m.Recipient)
		}
		slices.Sort(recipients)
		uses[name] = recipients
	}

	started := at(e.callAs("", "GuestService/ListGuestLists", object{}), "latestImport", "startedMs")
	uses["undo"] = e.callAs("", "OrganiserService/UndoImport", object{"startedMs": started})
	var guests []string
	for g, err := range s.operator.Guests(t.Context(), nil) {
		check(t, err)
		guests = append(guests, fmt.Sprint(g.GetAttendee().GetName(), ", ", g.GetAttendee().GetOrganisation(), ", ", g.GetState()))
	}
	slices.Sort(guests)
	uses["guests after the undo"] = guests

	_, err := s.redeem(t, "deleted", seededPin(90), want.Deleted)
	uses["deleted guest's link"] = outcome(err)
	uses["audit"] = s.audit(t)
	return uses
}

// mailAnnouncement mails an announcement to all guests, and returns the messages.
func (e *event) mailAnnouncement(id string, smtp *smtptest.Server) []smtptest.Message {
	e.callAs("", "OrganiserService/MailAnnouncement", object{"announcement": id})
	e.awaitMailing(e.t)
	return smtp.Take(e.t)
}

// checkTradingLook checks the items of the look that saveTrading stores.
func (s *server) checkTradingLook(t *testing.T) {
	_, description := fetch(t, http.MethodGet, s.url+"/web/brand.json", nil, "")
	look := decode[struct {
		LogoHasName bool
		Editions    map[string]string
	}](t, description)
	compare(t, "the logo has the name", look.LogoHasName, true)
	id := at(s.call(t, s.token, "OrganiserService/GetTrading", object{}), "editions", "places", 0, "id")
	s.checkPicture(t, look.Editions[fmt.Sprintf("%.0f", id)])
}

package compat

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// These ports are below the range that systems assign automatically. Use new ones for each release, or its tests wait for the others.
const savedSMTP, mideventSMTP = "127.0.0.1:25720", "127.0.0.1:25721"

// writeBoard takes over two minutes, because the server waits that long before it mails a notice.
func writeBoard(t *testing.T, dir string) (want boardResults) {
	t.Run("record", func(t *testing.T) { // frees the mail server's address afterwards
		const flags = "--smtp-allow-private"
		e, smtp := newEvent(t, dir), startSavedSMTP(t, savedSMTP)
		initEvent(t, dir)
		e.server = upWithoutBackups(t, dir, flags)
		want = boardResults{Dir: dir, Sessions: e.Sessions, SMTP: savedSMTP, Staff: e.enrolStaff()}
		e.saveSetup(t, slices.Concat([]string{"NW"}, manyAliases()))
		e.callAs("", "MailService/SaveMailServer", object{"password": smtpPassword, "server": object{
			"address": savedSMTP, "user": "team", "sender": "Équipe <team@example.org>", "replyTo": "help@example.org", "rate": 6000,
		}})
		codes := e.inviteGuests(smtp)
		want.Invitation = codes["cho@example.org"]
		want.Poster = e.openPoster(t, 3)
		e.join("ada", codes["ada@example.org"])
		e.join("ben", codes["ben@example.org"])
		e.join("gus", want.Poster)
		badge := must(client.ParseBadge(badgeOf(t, e.as("ada"))))(t)
		e.giveAddresses(smtp, codes["ben@example.org"])
		e.meet()
		e.shareOwnPin()
		e.join("pia", want.Poster)
		e.audit(t)
		for _, err := range e.operator.Report(t.Context(), &gatewayv1.BuildReportRequest{}) {
			check(t, err)
		}
		e.stop() // ends Ada's update stream, which would receive the request and so prevent the notice
		e.server = upWithoutBackups(t, dir, flags).asOrganiser(t, dir)
		e.deliver(must(e.pins["pia"].ConnectBadge(must(e.as("pia").ResolveBadge(t.Context(), badge))(t), client.Now()))(t))
		time.Sleep(time.Minute) //nolint:forbidigo // the server delays a notice for longer than the timeout of the wait below
		_, path, _ := strings.Cut(strings.Trim(nextMessage(t, smtp).Header.Get("List-Unsubscribe"), "<>"), "pins.example.org")
		want.Unsubscribe = path
		eventually(t, "the record of the notice", func() bool {
			return e.callAs("", "AttendeeMailService/GetAttendeeMail", object{})["noticesSent"] == 1.0
		})
		e.stop()
		extendCodes(t, dir)
		run(t, dir, "backup --data data")

		// Only the withdrawals file tells a restore of these changes.
		e.server = upWithoutBackups(t, dir, flags).asOrganiser(t, dir)
		e.callAs("", "StaffService/RevokeStaff", object{"id": want.Staff["stolen"]})
		must(e.as("gus").SetEmail(t.Context(), &gatewayv1.SetEmailRequest{}))(t)
		e.stop()

		record := func(serve func(t *testing.T, dir string, flags ...string) *server) boardState {
			spare := copyEvent(t, dir)
			e.server = serve(t, spare, flags).asOrganiser(t, spare)
			defer e.stop()
			reads := e.record(boardQueries())
			for _, r := range reads {
				omit(r.Response, "renewedMs", "counts", "problem", "defaults", "room", "guestPins")
			}
			return boardState{reads, want.use(t, e.server, smtp)}
		}
		want.InPlace = record(up)
		want.Restored = record(restoreEvent)
	})
	return want
}

// enrolStaff enrols an organiser, who then acts as the operator, and three desks, of which one signs out. It returns their ids.
func (e *event) enrolStaff() map[string]string {
	t, ids := e.t, map[string]string{}
	enrol := func(label, link string) *harness.StaffBrowser {
		b := staffBrowser(label)
		check(t, b.Enrol(t.Context(), e.Conn(), link))
		check(t, b.Renew(t, e.Conn()))
		ids[label] = b.GetId()
		return b
	}
	owner := enrol("owner", strings.TrimSpace(string(run(t, e.dir, "admin staff-link --data data"))))
	e.token = owner.Token
	for _, label := range []string{"受付 desk", "signed out", "stolen"} {
		secret := harness.NewStaffSecret()
		e.callAs("", "StaffService/CreateStaffLink", object{
			"secret": secret, "proof": owner.Proof(t, secret), "label": label, "roles": []string{"register", "support"},
			"expiresMs": time.Date(2099, 12, 1, 0, 0, 0, 0, time.UTC).UnixMilli(),
		})
		if desk := enrol(label, "https://pins.example.org/board#staff="+secret); label == "signed out" {
			e.do(t, desk.Token, "StaffService/SignOutStaff", object{})
		}
	}
	return ids
}

// manyAliases makes a team list too large for one vault record.
func manyAliases() (aliases []string) {
	for i := range 1000 {
		aliases = append(aliases, fmt.Sprint("Northwind Traders, Regional Office and Warehouse ", i))
	}
	return aliases
}

const savedSubject = "Bienvenue à {event}"

// saveSetup saves everything that a set-up file holds: rules, a colour, a logo, teams with a picture, and messages.
func (s *server) saveSetup(t *testing.T, aliases []string) {
	rules := s.call(t, s.token, "RulesService/GetRulesForm", object{})
	form := rules["form"].(object)
	form["timeZone"], form["gold"], form["stepGoal"], form["qrTaps"] = "Europe/Lisbon", "321", "4321", true
	form["collectibles"] = []object{{"id": "rowing", "name": "Rowing", "japanese": "ボート"}, {"name": "Café Olé"}}
	form["starterCollectibles"] = "1"
	if changed := s.call(t, s.token, "RulesService/ChangeRules", rules); changed["differences"] == nil || len(changed["differences"].([]any)) == 0 {
		t.Fatalf("the rules did not change: %v", changed)
	}
	teams := s.saveBranding(t, "teams", encode(t, []object{{"name": pictureTeam, "aliases": aliases}, {"name": "港大学"}})).GetTeams()
	s.saveBranding(t, "colour", []byte("#7a1f5c"))
	for _, item := range []string{"logo", "picture/rowing", "team/" + teams[0].GetId()} {
		s.saveBranding(t, item, plainPicture(t))
	}
	s.do(t, s.token, "MailService/SaveMailMessages", object{"messages": object{
		"language": "fr", "invitation": object{"subject": savedSubject, "text": "Cher {name},\n\n{link}\n\n{dates} 金曜日に"},
	}})
}

func (s *server) saveBranding(t *testing.T, item string, data []byte) *gatewayv1.SaveBrandingResponse {
	stream := must(gatewayv1.NewBrandingServiceClient(s.operator).SaveBranding(t.Context()))(t)
	check(t, stream.Send(gatewayv1.SaveBrandingRequest_builder{Item: item}.Build()))
	for part := range slices.Chunk(data, 32<<10) {
		check(t, stream.Send(gatewayv1.SaveBrandingRequest_builder{Data: part}.Build()))
	}
	return must(stream.CloseAndRecv())(t)
}

// plainPicture returns a PNG image in teamColour.
func plainPicture(t *testing.T) []byte {
	var picture bytes.Buffer
	check(t, png.Encode(&picture, image.NewPaletted(image.Rect(0, 0, 256, 256), color.Palette{teamColour})))
	return picture.Bytes()
}

// openPoster returns the poster's code.
func (s *server) openPoster(t *testing.T, places int) string {
	return s.call(t, s.token, "PosterService/SetPoster", object{"action": "POSTER_ACTION_OPEN", "cap": places})["code"].(string)
}

// inviteGuests imports a list with column choices, edits and cancels guests, and mails them. The mail server rejects Ivy, and Zoe is
// added afterwards. It returns the codes by address.
func (e *event) inviteGuests(smtp *smtptest.Server) map[string]string {
	t, ctx := e.t, e.t.Context()
	list := []byte(strings.Replace(attendeeList, "Company", "Club", 1))
	options := gatewayv1.ImportOptions_builder{
		List: "Équipes", Choices: gatewayv1.ListChoices_builder{Column: []string{"organisation=Club"}}.Build(),
	}.Build()
	must(e.operator.ApplyImport(ctx, list, options, must(e.operator.PreviewImport(ctx, list, options))(t).GetToken()))(t)
	codes, guests := map[string]string{}, map[string]*gatewayv1.Guest{}
	for g, err := range e.operator.Guests(ctx, nil) {
		check(t, err)
		codes[g.GetAttendee().GetEmail()], guests[g.GetAttendee().GetEmail()] = must(client.ParseCode(g.GetLink()))(t), g
	}
	hal := guests["hal@example.org"]
	must(e.operator.EditGuest(ctx, gatewayv1.EditGuestRequest_builder{
		Id: hal.GetId(), Was: hal.GetAttendee(), Attendee: gatewayv1.Attendee_builder{Name: "Hal Bergen", Email: "hal@example.org"}.Build(),
	}.Build()))(t)
	eva := gatewayv1.GuestSelection_builder{Ids: []string{guests["eva@example.org"].GetId()}}.Build()
	must(e.operator.ChangeGuests(ctx, eva, gatewayv1.GuestAction_GUEST_ACTION_CANCEL))(t)
	smtp.Follow(func(step smtptest.Step, address string) error {
		if step == smtptest.Rcpt && address == "ivy@example.org" {
			return smtptest.Reply(550, "5.1.1 no such user")
		}
		return nil
	})
	e.mail(t)
	smtp.Follow(nil)
	compare(t, "invitations", len(smtp.Take(t)), 7)
	must(e.operator.AddGuest(ctx, gatewayv1.Attendee_builder{Name: "Zoe Late", Email: "zoe@example.org"}.Build()))(t)
	return codes
}

func (e *event) join(name, code string) {
	e.pins[name] = seededPin(byte(len(e.pins)))
	e.Sessions[name] = must(e.redeem(e.t, name, e.pins[name], code))(e.t).Kept()
}

// giveAddresses stores addresses that were confirmed with digits, and one that Ben's invitation proves.
func (e *event) giveAddresses(smtp *smtptest.Server, bensCode string) {
	t, ctx := e.t, e.t.Context()
	for name, address := range map[string]string{"ada": adaAddress, "gus": "gus@example.org"} {
		choices := gatewayv1.EmailChoices_builder{SignIn: true, Requests: true, Contacts: true}.Build()
		must(e.as(name).SetEmail(ctx, gatewayv1.SetEmailRequest_builder{Address: address, Choices: choices, Language: "ja"}.Build()))(t)
		must(e.as(name).ConfirmEmail(ctx, regexp.MustCompile(`(?m)^\d{6}`).FindString(nextMessage(t, smtp).Text)))(t)
	}
	choices := gatewayv1.EmailChoices_builder{Contacts: true}.Build()
	must(e.as("ben").SetEmail(ctx, gatewayv1.SetEmailRequest_builder{Address: "ben@example.org", Choices: choices, InvitationCode: bensCode}.Build()))(t)
}

// shareOwnPin stores Ada's choices to show her pin on the wall and on her badge.
func (e *event) shareOwnPin() {
	card := sharedCard("ada")
	card["card"].(object)["onWall"], card["card"].(object)["pinOnWall"] = true, true
	e.callAs("ada", "SetCard", card)
	metal := at(e.callAs("", "CollectionService/ListParts", object{}), "metals", 1)
	e.callAs("ada", "CollectionService/SetDesign", object{"design": object{"metal": metal}, "printOnBadge": true})
}

func boardQueries() []exchange {
	list := []exchange{
		query("", "GuestService/ListGuests", object{"selection": object{"list": "Équipes"}}),
		query("ada", "CollectionService/GetDesign", object{}),
		query("ada", "GetMyCard", object{}),
	}
	for _, method := range []string{
		"GuestService/ListGuestLists", "MailService/GetMailSetup", "MailService/GetMailing", "AttendeeMailService/GetAttendeeMail",
		"StaffService/ListStaff", "PosterService/GetPoster", "RulesService/GetRulesForm", "ResultService/GetLifecycle", "ResultService/GetAudit",
		"WallService/ListConsents",
	} {
		list = append(list, query("", method, object{}))
	}
	for _, name := range []string{"ada", "ben", "gus", "pia"} {
		list = append(list, query(name, "EmailService/GetEmail", object{}))
	}
	return list
}

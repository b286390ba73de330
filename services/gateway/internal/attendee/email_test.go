package attendee_test

import (
	"cmp"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// withLogin describes an SMTP server that requires STARTTLS and a login.
var withLogin = smtptest.Options{Security: smtptest.StartTLS, User: "team", Password: "correct horse"}

func TestSignInByEmail(t *testing.T) {
	t.Parallel()
	e := startMail(t, withLogin)
	ctx := t.Context()
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow, eventtest.Into("Attendees", false))
	ana := e.RedeemOnNewPhone(e.AskForLink(" mailto:ＡＮＡ＠example.org\u200b"))
	if e.SetEmail(ana, "Ana Díaz <ana@example.org>", eventtest.EveryUse) {
		t.Error("the address of a mailed invitation had to be confirmed")
	}
	recovery := e.RecoveryCode(ana)
	link := e.AskForLink("Ana@Example.org")
	found, err := gatewayv1.NewAccountServiceClient(ana.Session).InspectCode(ctx, gatewayv1.InspectCodeRequest_builder{Code: link}.Build())
	if err != nil || !found.GetEmailed() || !e.Works(recovery) {
		t.Errorf("got %v, %v, want a sign-in code that leaves the recovery link", found, err)
	}
	tablet := e.RedeemOnNewPhone(link)
	e.Refuses("a used link", client.NewPin(), link, gatewayv1.Reason_REASON_CODE_SPENT)
	if account, err := tablet.Session.Account(ctx); err != nil || tablet.Wearer != ana.Wearer || account.GetPins()[0].GetEmailed() || !account.GetPins()[1].GetEmailed() {
		t.Fatalf("got %v, %v, want Ana's account", account, err)
	}
	eventtest.WantReason(t, "an incomplete address", e.EmailLink(ctx, "ana@example"), "MALFORMED")
	e.WantNoLink("nobody@example.org")

	t.Log("A new device can unsubscribe, but must wait to change the way in.")
	_, err = e.OfferEmail(tablet, "thief@example.org", eventtest.EveryUse)
	eventtest.WantReason(t, "a change on a new device", err, "YOUNG_SESSION")
	_, err = e.OfferEmail(tablet, "ana@example.org", nil)
	eventtest.WantReason(t, "a change on a new device", err, "YOUNG_SESSION")
	e.SetEmail(tablet, "ana@example.org", gatewayv1.EmailChoices_builder{SignIn: true}.Build())
	if c := e.EmailOf(ana).GetChoices(); !c.GetSignIn() || c.GetRequests() || c.GetContacts() {
		t.Errorf("got %v", c)
	}
	if file, err := ana.Session.ExportMe(ctx); err != nil || !strings.Contains(string(file), `"address": "ana@example.org"`) {
		t.Errorf("got %s, %v, want the address in the export", file, err)
	}

	t.Log("The limit for an address does not show whether it is known.")
	unused := e.AskForLink("ana@example.org")
	e.Must(cmp.Or(e.EmailLink(ctx, "nobody@example.org"), e.EmailLink(ctx, "nobody@example.org")))
	if known, unknown := e.EmailLink(ctx, "ana@example.org"), e.EmailLink(ctx, "nobody@example.org"); known == nil || known.Error() != unknown.Error() {
		t.Errorf("got %v and %v, want the same refusal", known, unknown)
	}

	t.Log("A new address needs its digits, and then ends the old one's access.")
	e.SMTP.Follow(func(step smtptest.Step, address string) error {
		if address == "typo@example.net" {
			return smtptest.Reply(550, "5.1.1 no such user")
		}
		return nil
	})
	_, err = e.OfferEmail(ana, "typo@example.net", eventtest.EveryUse)
	eventtest.WantField(t, err, "address")
	_, err = e.OfferEmail(ana, "ana@example.net", eventtest.EveryUse)
	e.Must(err)
	digits := eventtest.MailedDigits.FindString(e.Received(1)[0].Text)
	_, err = tablet.Session.ConfirmEmail(ctx, digits)
	eventtest.WantReason(t, "unusable digits", err, "CODE_SPENT")
	for range 5 {
		_, err = ana.Session.ConfirmEmail(ctx, "1"+digits)
		eventtest.WantField(t, err, "digits")
	}
	_, err = ana.Session.ConfirmEmail(ctx, digits)
	eventtest.WantReason(t, "unusable digits", err, "CODE_SPENT")
	e.WantAddress(ana, "ana@example.org")
	e.WantNoLink("ana@example.net")
	if !e.SetEmail(ana, "ana@example.net", eventtest.EveryUse) {
		t.Error("another address needed no confirmation")
	}
	e.WantAddress(ana, "ana@example.net")
	e.WantSignedOut("the old address's device", tablet)
	e.Refuses("the old address's link", client.NewPin(), unused, gatewayv1.Reason_REASON_CODE_SPENT)

	t.Log("Turning sign-in off revokes the links, and keeps the devices.")
	laptop, unused := e.RedeemOnNewPhone(e.AskForLink("ana@example.net")), e.AskForLink("ana@example.net")
	e.SetEmail(ana, "ana@example.net", gatewayv1.EmailChoices_builder{Contacts: true}.Build())
	e.Refuses("a link after turning sign-in off", client.NewPin(), unused, gatewayv1.Reason_REASON_CODE_SPENT)
	e.WantAddress(laptop, "ana@example.net")
}

func TestEmailGivesNoLastingWayIn(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T, rows string) (mailEvent, map[string]string) {
		t.Parallel()
		e := startMail(t, withLogin)
		return e, e.MailedLinks(eventtest.GuestHeader + rows)
	}
	t.Run("shared address", func(t *testing.T) {
		e, links := start(t, eventtest.AnaRow+strings.Replace(eventtest.BenRow, "ben@", "ANA@", 1))
		ana := e.RedeemOnNewPhone(links["Ana"])
		state, err := e.OfferEmail(ana, "ana@example.org", eventtest.EveryUse)
		if e.Must(err); state.GetAddress() != "" {
			t.Fatalf("got %v, want a pending address", state)
		}
		confirmation := e.Received(1)[0]
		if got := e.AskForLink("ana@example.org"); got != links["Ben"] || eventtest.MailedLink.MatchString(confirmation.Text) {
			t.Fatalf("got %s and %q, want only Ben's invitation", got, confirmation.Text)
		}

		t.Log("Ana confirms the address, Ben gets in, and Ana removes it.")
		e.RedeemOnNewPhone(links["Ben"])
		_, err = ana.Session.ConfirmEmail(t.Context(), eventtest.MailedDigits.FindString(confirmation.Text))
		e.Must(err)
		intruder := e.RedeemOnNewPhone(e.AskForLink("ana@example.org"))
		e.SetEmail(ana, "", nil)
		e.WantSignedOut("Ben", intruder)
		e.WantNoLink("ana@example.org")
	})
	t.Run("swapped slip", func(t *testing.T) {
		e, links := start(t, eventtest.AnaRow+eventtest.BenRow)
		ben := e.RedeemOnNewPhone(links["Ana"])
		if state, err := e.OfferEmail(ben, "ben@example.org", eventtest.EveryUse); err != nil || state.GetAddress() != "" {
			t.Fatalf("got %v, %v, want a pending address", state, err)
		}
		e.Received(1)

		t.Log("Ben accepts the address on Ana's invitation, Ana gets in, and the desk removes the details.")
		e.SetEmail(ben, "ana@example.org", eventtest.EveryUse)
		intruder, unused := e.RedeemOnNewPhone(e.AskForLink("ana@example.org")), e.AskForLink("ana@example.org")
		_, err := gatewayv1.NewInvitationServiceClient(e.OperatorWith(t, "support")).RevokeInvitation(t.Context(),
			gatewayv1.RevokeInvitationRequest_builder{Id: e.Guest("Ana").GetId()}.Build())
		e.Must(err)
		e.WantAddress(ben, "")
		e.WantSignedOut("Ana", intruder)
		e.Refuses("Ana's second link", client.NewPin(), unused, gatewayv1.Reason_REASON_CODE_SPENT)
		e.WantNoLink("ana@example.org")
	})
	t.Run("found slip", func(t *testing.T) {
		e, links := start(t, eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow)
		for name, takeBack := range map[string]func(*eventtest.CodeHolder) *eventtest.CodeHolder{
			"Ana": func(thief *eventtest.CodeHolder) *eventtest.CodeHolder { return e.RedeemOnNewPhone(e.DeskCode(thief)) },
			"Ben": func(*eventtest.CodeHolder) *eventtest.CodeHolder {
				code := client.NewCode()
				e.Must(e.MoveAccount(t.Context(), links["Ben"], code)) // a mailed code does not prevent it
				return e.RedeemOnNewPhone(code)
			},
		} {
			thief, address := e.RedeemOnNewPhone(links[name]), "thief@"+name+".example.org"
			e.SetEmail(thief, address, eventtest.EveryUse)
			unused := e.AskForLink(address)
			e.WantAddress(takeBack(thief), "")
			e.Refuses("the thief's link", client.NewPin(), unused, gatewayv1.Reason_REASON_CODE_SPENT)
			e.WantNoLink(address)
		}

		t.Log("A thief sets an address on a stolen phone, which is then reported lost.")
		stolen := e.RedeemOnNewPhone(links["Cleo"])
		tablet := e.RedeemOnNewPhone(e.DeviceCode(stolen))
		e.SetEmail(stolen, "thief@example.org", eventtest.EveryUse)
		intruder := e.RedeemOnNewPhone(e.AskForLink("thief@example.org"))
		e.Must(stolen.Session.End(t.Context())) // so that the tablet need not wait a day
		e.Must(tablet.Session.ReportLost(t.Context(), stolen.Pin.ID()))
		e.WantAddress(tablet, "")
		e.WantSignedOut("the thief", intruder)
	})
	t.Run("transferred ticket", func(t *testing.T) {
		e, links := start(t, eventtest.AnaRow+eventtest.BenRow)
		ana := e.RedeemOnNewPhone(links["Ana"])
		e.SetEmail(ana, "ana@example.org", eventtest.EveryUse)
		e.ImportList("*", eventtest.GuestHeader+"100,1,Dora New,dora@example.org,Attending\n101,2,Eli Next,eli@example.org,Attending\n", eventtest.Into("Attendees", true))
		e.WantAddress(ana, "ana@example.org")
		e.WantNoLink("ben@example.org")
		for _, address := range []string{"dora@example.org", "eli@example.org"} {
			if holder := e.RedeemOnNewPhone(e.AskForLink(address)); holder.Wearer == ana.Wearer {
				t.Errorf("%s opened Ana's account", address)
			}
		}
		if e.Works(links["Ben"]) || e.RedeemOnNewPhone(e.AskForLink("ana@example.org")).Wearer != ana.Wearer {
			t.Error("want Ben's link revoked, and Ana's account still hers")
		}
	})
}

package attendees_test

import (
	"slices"
	"strings"
	"testing"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
)

// These lists are synthetic, in the layouts of the services that they are named after.
const (
	shopify = `Name,Email,Financial Status,Fulfillment Status,Lineitem quantity,Lineitem name,Billing Name,Billing Company,Shipping Name,Cancelled at,Refunded Amount
#1001,ana@example.org,paid,fulfilled,1,Conference ticket,Ana Silva,Acme,,,0.00
#1001,ana@example.org,,,1,T-shirt,,,,,
#1002,b@example.org,authorized,unfulfilled,1,Conference ticket,Ben Okafor,Lumen,,,0.00
#1003,cy@example.org,refunded,unfulfilled,1,Conference ticket,Cy Gone,,,,90.00
#1003,cy@example.org,,,1,Workshop,,,,,
`
	qualtrics = `Status,Finished,RecipientLastName,RecipientFirstName,RecipientEmail,Q1
Response Type,Finished,Recipient Last Name,Recipient First Name,Recipient Email,Will you attend?
"{""ImportId"":""status""}","{""ImportId"":""finished""}","{""ImportId"":""last""}","{""ImportId"":""first""}","{""ImportId"":""email""}","{""ImportId"":""QID1""}"
IP Address,True,Silva,Ana,ana@example.org,Yes
IP Address,True,Okafor,Ben,ben@example.org,Yes
IP Address,True,Gone,Cy,cy@example.org,No
Survey Preview,True,Host,Olga,olga@example.org,Yes
`
	notion = `Guest,Company,Email,RSVP
Ana Silva (https://example.org/Ana-1a2b3c?pvs=21),Acme (https://example.org/Acme-1a2b3c?pvs=21),,Going
Ben Okafor (https://example.org/Ben-4d5e6f?pvs=21),"Lumen (../Lumen%204d5e6f.md), Initech (UK)",ben@example.org,Going
Cy Gone,[Acme](https://example.org/Acme),cy@example.org,Can't go
`
	easyChair = `submission #,first name,last name,email,affiliation,person #,corresponding?
3,Ana,Silva,ana@example.org,Acme,1,yes
3,Ben,Okafor,ben@example.org,Lumen,2,
7,Ana,Silva,ANA@example.org,Acme,1,yes
`
	guestExport = `name,email,organisation,ticket,team,lists,status,mail,later column
Ana Silva,office@example.org,Acme,A-1,Acme,Waitlist,ready,not sent,yes
Ben Okafor,office@example.org,,,,Waitlist,no link,sent,no
Di Desk,,,,,Speakers,joined,no address,no
Cy Gone,cy@example.org,,,,Waitlist,cancelled,sent,no
Ed Gone,ed@example.org,,,,Waitlist,withheld,sent,no
Po Ster,,,,,,joined,no address,no
,,,,,,joined,no address,no
Pia Poster,,Acme,,,,joined by poster,no address,no
`
)

func TestServiceExports(t *testing.T) {
	for name, tt := range map[string]struct{ text, want, skipped string }{
		"Shopify": {shopify, "Ana Silva|ana@example.org|Acme|#1001\nBen Okafor|b@example.org|Lumen|#1002", "add_on status status"},
		"Shopify with a prefix": {
			strings.ReplaceAll(shopify, "#", "EN"), "Ana Silva|ana@example.org|Acme|EN1001\nBen Okafor|b@example.org|Lumen|EN1002", "add_on status status",
		},
		"numbers as the only names": {"Name,Seat\n001,A\n", "001|||", ""},
		"another money status":      {"Name,Stripe status\nAna,paid\nCy,Refunded\n", "Ana|||", "status"},
		"Qualtrics":                 {qualtrics, "Ana Silva|ana@example.org||\nBen Okafor|ben@example.org||", "heading heading status status"},
		"a reworded question":       {strings.Replace(qualtrics, "Recipient Last Name", "Clan", 1), "Ana Silva|ana@example.org||\nBen Okafor|ben@example.org||", "heading heading status status"},
		"two languages":             {"Name,Email\n氏名,メールアドレス\nAna,ana@example.org\n", "Ana|ana@example.org||", "heading"},
		"SurveyMonkey":              {"Your name,Your email\nOpen-Ended Response,Open-Ended Response\nAna,ana@example.org\n", "Ana|ana@example.org||", "heading"},
		"a first row with a label":  {"First name,Last name,Dinner\nAna,Mail,Dinner\n", "Ana Mail|||", ""},
		"Notion":                    {notion, "Ana Silva||Acme|\nBen Okafor|ben@example.org|Lumen, Initech (UK)|", "status"},
		"guests.csv":                {guestExport, "Ana Silva|office@example.org|Acme|A-1\nBen Okafor|office@example.org||\nDi Desk|||", "status status joined joined joined"},
	} {
		list := parse(t, tt.text)
		var skipped []string
		for _, s := range list.Skipped {
			skipped = append(skipped, s.Code)
		}
		if strings.Join(describe(list)[:len(list.Attendees)], "\n") != tt.want || strings.Join(skipped, " ") != tt.skipped || codes(list) != "" {
			t.Errorf("%s: got %q with the notices %v", name, describe(list), list.Notices)
		}
	}
}

func TestGuestExportIgnoresRememberedChoices(t *testing.T) {
	remembered := choices{Column: []string{"name=Wer", "email=3", "status="}, Status: []string{"cancelled=invite"}}
	list := choose(t, guestExport, choices{}, remembered)
	if !slices.Equal(list.Attendees, parse(t, guestExport).Attendees) || codes(list) != "" || len(list.Choices.Column) > 0 {
		t.Errorf("got %+v", list)
	}
}

func TestEditedGuestExportHasWarnings(t *testing.T) {
	for row, want := range map[string]string{
		"Fay,fay@gmail,,":                       "undeliverable_address",
		"Fay,fay@example.org gus@example.org,,": "several_addresses",
		"Ana Silva,office@example.org,Acme,A-1": "repeated_person",
		"Ana Silva,office@example.org,Acme,A-2": "",
	} {
		if got := codes(parse(t, guestExport+row+",,Waitlist,ready,not sent,no\n")); got != want {
			t.Errorf("%s: got %q, want %q", row, got, want)
		}
	}
	text := guestExport + strings.Repeat("Ana Silva,office@example.org,Acme,A-2,,Waitlist,ready,sent,no\n", 2)
	if list := choose(t, text, choicesOf(parse(t, text).Notices[0].Answers[1]), choices{}); len(list.Attendees) != 4 {
		t.Errorf("without the repeated row: got %q", describe(list))
	}
}

func TestOrderRowsKeepTheirOwnDetails(t *testing.T) {
	const attendee, ids = "Name,Email,Attendee name,Attendee email,Company,Financial Status\n", "Name,Email,Billing Name,Order ID,Ticket ID,Lineitem name\n"
	const ana, bought = "#1001,buyer@x.org,Ana,ana@x.org,Acme,paid\n", "#1001,ana@x.org,Ana,77,T1,Ticket\n"
	for _, tt := range []struct{ header, first, later, want string }{
		{attendee, ana, "#1001,buyer@x.org,Ben,,,\n", "Ben|buyer@x.org||#1001"},
		{attendee, ana, "#1001,buyer@x.org,,,,\n", "|buyer@x.org||#1001"},
		{attendee, strings.Replace(ana, "paid", "refunded", 1), "#1001,buyer@x.org,Ben,,,\n", `3: Financial Status is "refunded"`},
		{ids, bought, "#1001,ana@x.org,,,,Ticket\n", "Ana|ana@x.org||"},
		{ids, bought, "#1001,ana@x.org,,,,T-shirt\n", "3: an add-on to the ticket on line 2"},
	} {
		list := parse(t, tt.header+tt.first+tt.later)
		if got := describe(list); got[1] != tt.want {
			t.Errorf("%q: got %q, want %q", tt.later, got, tt.want)
		}
		// Release 571d9c17 reads each row by itself.
		alone := parse(t, tt.header+strings.Replace(tt.first, "#1001", "#1000", 1)+tt.later)
		if len(list.Attendees) == 2 && list.Attendees[1].Identity != alone.Attendees[1].Identity {
			t.Errorf("%q: the identity depends on the order's first row", tt.later)
		}
	}
}

// TestMisreadListsKeepTheirInvitations starts from the invitations that release 571d9c17 creates for each list.
func TestMisreadListsKeepTheirInvitations(t *testing.T) {
	for text, invited := range map[string][][3]string{
		shopify: {
			{"35c2bd97c77ad638473f39b86cce0411", "#1001", "ana@example.org"},
			{"6a8f912b54a989dcb47debaf81b979ac", "#1001", "ana@example.org"},
			{"2e111a85c487e0ddf26cae95f9717abd", "#1002", "b@example.org"},
			{"a7a1a65a60bf4b7da068deb187f12e85", "#1003", "cy@example.org"},
			{"e4f85ffe11081c503701bdddd8679f31", "#1003", "cy@example.org"},
		},
		"Name,Email,Billing Name\n#1004,,Di Phone\n": {{"373629bc493d479baf389cf5a180c936", "#1004", ""}},
		qualtrics: {
			{"7acf92b16f63ef62a830f26163cfc77b", "Recipient First Name Recipient Last Name", ""},
			{"0d5eba1e80dff9800ce19d2ddbffd5a7", "{\"ImportId\":\"first\"} {\"ImportId\":\"last\"}", ""},
			{"88b4e76ad316fe96938b472b159dec89", "Ana Silva", "ana@example.org"},
			{"cc93f34fdb8212ef79fe0ddd1c6e25f4", "Ben Okafor", "ben@example.org"},
			{"40c4f4c01f5474d0551e61c4aeb39b04", "Cy Gone", "cy@example.org"},
			{"cb6991403571b34f98be6eede056fc6b", "Olga Host", "olga@example.org"},
		},
		strings.ReplaceAll(notion, "?pvs=21", ""): {
			{"8bb28f763d05d7cba969a3b3bf13b8de", "Ana Silva (https://example.org/Ana-1a2b3c)", ""},
			{"9f82927555ffbe39303416aee8de1ceb", "Ben Okafor (https://example.org/Ben-4d5e6f)", "ben@example.org"},
			{"40c4f4c01f5474d0551e61c4aeb39b04", "Cy Gone", "cy@example.org"},
		},
	} {
		var known []match.Known
		for _, k := range invited {
			known = append(known, match.Known{Identities: k[:1], Details: attendees.Details{Name: k[1], Email: k[2]}})
		}
		for _, r := range match.List(parse(t, text), known).Rows {
			if r.Known < 0 {
				t.Errorf("%.20s: line %d has no invitation", text, r.Line)
			}
		}
	}
}

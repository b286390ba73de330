package client

import (
	"strings"
	"testing"
)

const testCode = "kckq7pfnvouiu32c"

// pastedInvitations maps pasted text to the origin that it names.
var pastedInvitations = map[string]string{
	"https://pins.example.org/#pin=" + testCode:                                                    "https://pins.example.org",
	" \thttps://pins.example.org:8443/#pin=" + testCode + "\r\n":                                   "https://pins.example.org:8443",
	"HTTPS://Pins.Example.org#PIN=KCKQ-7PFN-V0U1-U32C":                                             "https://pins.example.org",
	"See https://example.com/ and join at <https://pins.example.org/#pin=" + testCode + ">.":       "https://pins.example.org",
	"https://pins.example.org/?utm_source=mail#pin=" + testCode:                                    "https://pins.example.org",
	"https://pins.example.org/%23pin%3D" + testCode:                                                "https://pins.example.org",
	"https://safe.example.com/?url=https%3A%2F%2Fpins.example.org%2F%23pin%3D" + testCode + "&a=1": "https://pins.example.org",
	"pins.example.org/#pin=" + testCode:                                                            "https://pins.example.org",
	" <pins.example.org/#pin=" + testCode + ">":                                                    "https://pins.example.org",
	"https://pins.\u200bexample.org/#pin=kckq\u200b7pfn\u00advouiu32c":                             "https://pins.example.org",
	"localhost:8080/#pin=" + testCode:                                                              "http://localhost:8080",
	"http://[::1]:8080/#pin=" + testCode:                                                           "http://[::1]:8080",
	"https://localhost/#pin=" + testCode:                                                           "https://localhost",
}

// badInvitations maps pasted text to a part of its error.
var badInvitations = map[string]string{
	"":                          "no invitation link",
	"https://pins.example.org/": "no invitation link",
	testCode:                    "does not name its server",
	"#pin=" + testCode:          "does not name its server",
	"https://pins.exa\nmple.org/#pin=" + testCode:    "does not name its server",
	"ftp://pins.example.org/#pin=" + testCode:        "does not name its server",
	"https://pins.example.org/#pin=" + testCode[:15]: "incomplete",
	"http://pins.example.org/#pin=" + testCode:       "use an https link",
	Offer{}.Link("https://pins.example.org"):         "someone's QR code",
}

func TestParseInvitation(t *testing.T) {
	for text, origin := range pastedInvitations {
		if link, err := parseInvitation(text); err != nil || link.origin() != origin || link.code != testCode {
			t.Errorf("%q: got %v, %v, want the code at %s", text, link, err, origin)
		}
	}
	for text, want := range badInvitations {
		_, err := parseInvitation(text)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), testCode[:15]) {
			t.Errorf("%q: got %v, want an error with %q and without the code", text, err, want)
		}
	}
}

func TestBareInvitationCodeIsNotQuoted(t *testing.T) {
	if _, err := parseQRLink("code: " + testCode); err == nil || strings.Contains(err.Error(), testCode) {
		t.Errorf("got %v, want an error without the code", err)
	}
}

func FuzzParseInvitation(f *testing.F) {
	for _, seeds := range []map[string]string{pastedInvitations, badInvitations} {
		for text := range seeds {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		link, err := parseInvitation(text)
		if err != nil {
			return
		}
		if again, err := parseInvitation(link.String()); err != nil || again != link {
			t.Errorf("the stored form of %v parses as %v, %v", link, again, err)
		}
		if link.scheme != "https" && !link.isLoopback() {
			t.Errorf("%v would be sent unencrypted", link)
		}
	})
}

func FuzzParseQRLink(f *testing.F) {
	offer := NewPin().Offer(1)
	for _, text := range []string{
		offer.Link("https://pins.example.org") + "&n=Jos%C3%A9%20D%C3%ADaz", // as the companion writes it
		"https://pins.example.org/%23tap%3D" + offer.String() + "%26n%3DAna",
	} {
		if got, err := parseQRLink(text); err != nil || got != offer {
			f.Errorf("%q: got %v, %v, want %v", text, got, err, offer)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, err := parseQRLink(text + " https://pins.example.org/#pin=" + testCode)
		if err == nil || strings.Contains(err.Error(), testCode) {
			t.Errorf("got %v for an invitation, want an error without its code", err)
		}
		oneLine := strings.NewReplacer("\r", "", "\n", "").Replace(text)
		if offer, err := parseQRLink(text); err == nil && !strings.Contains(oneLine, offer.String()) {
			t.Errorf("got the offer %v, which is not in the text", offer)
		}
	})
}

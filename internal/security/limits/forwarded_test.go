package limits

import (
	"net/netip"
	"strings"
	"testing"
)

var (
	nearProxy      = netip.MustParseAddr("192.0.2.1")
	trustedProxies = Venues{netip.MustParsePrefix("192.0.2.0/24"), netip.MustParsePrefix("2001:db8:ffff::/48")}
)

// forwardedCases maps header lines, separated by newlines, to the client's address.
var forwardedCases = map[string]string{
	"":                      "192.0.2.1",
	"203.0.113.1":           "203.0.113.1",
	"203.0.113.1:4711":      "203.0.113.1",
	" \t203.0.113.1 ":       "203.0.113.1",
	"2001:DB8::1":           "2001:db8::1",
	"[2001:db8::1]":         "2001:db8::1",
	"[2001:db8::1]:4711":    "2001:db8::1",
	`"[2001:db8::1]:4711"`:  "2001:db8::1",
	"2001:db8::1:54321":     "2001:db8::1",
	"fe80::1%eth0":          "fe80::1",
	"::ffff:203.0.113.1":    "203.0.113.1",
	"[::ffff:cb00:7101]:80": "203.0.113.1",

	"198.51.100.1,203.0.113.1":                          "203.0.113.1",
	"198.51.100.1\n203.0.113.1":                         "203.0.113.1",
	"192.0.2.9, 203.0.113.1":                            "203.0.113.1",
	"198.51.100.1, 203.0.113.1\n192.0.2.2:80":           "203.0.113.1",
	"203.0.113.1, [2001:db8:ffff::1], ::ffff:192.0.2.2": "203.0.113.1",
	"203.0.113.1,, 192.0.2.2,\n":                        "203.0.113.1",
	"192.0.2.3, 192.0.2.2":                              "192.0.2.3",

	"unknown, 203.0.113.1":             "203.0.113.1",
	"198.51.100.1, unknown":            "192.0.2.1",
	"198.51.100.1, unknown, 192.0.2.2": "192.0.2.2",
	"198.51.100.1, unix:":              "192.0.2.1",
	"203.0.113.1:http":                 "192.0.2.1",
	"[2001:db8::1":                     "192.0.2.1",
}

func TestClientAddress(t *testing.T) {
	for lines, want := range forwardedCases {
		if got := ClientAddress(nearProxy, strings.Split(lines, "\n"), trustedProxies); got.String() != want {
			t.Errorf("%q: got %v, want %s", lines, got, want)
		}
	}
}

// FuzzClientAddress: nothing that a client writes in the header changes its address.
func FuzzClientAddress(f *testing.F) {
	for lines := range forwardedCases {
		f.Add(lines)
	}
	client := netip.MustParseAddr("203.0.113.77")
	f.Fuzz(func(t *testing.T, text string) {
		if got := ClientAddress(nearProxy, strings.Split(text, "\n"), trustedProxies); !got.IsValid() || got.Is4In6() || got.Zone() != "" {
			t.Errorf("got %v, want a plain address", got)
		}
		if got := ClientAddress(client, []string{text}, trustedProxies); got != client {
			t.Errorf("without a proxy: got %v", got)
		}
		for _, lines := range [][]string{{text + ", " + client.String()}, {text, client.String() + ":1", "192.0.2.2"}} {
			if got := ClientAddress(nearProxy, lines, trustedProxies); got != client {
				t.Errorf("%q: got %v", lines, got)
			}
		}
	})
}

package servecmd

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

func TestNetworkFlags(t *testing.T) {
	for text, want := range map[string]string{
		"192.0.2.7": "[192.0.2.7/32]", " 192.0.2.7/24 , 2001:db8::1": "[192.0.2.0/24 2001:db8::1/128]", "[::1]": "[::1/128]",
		"::ffff:192.0.2.7": "[192.0.2.7/32]", "::ffff:192.0.2.0/120": "[192.0.2.0/24]", "fe80::1%eth0": "[fe80::1/128]",
		"": "", "localhost": "", "192.0.2.7:80": "", "192.0.2.0/33": "",
	} {
		var v venues
		err := v.UnmarshalText([]byte(text))
		if want == "" && (err == nil || !strings.Contains(err.Error(), "want an IP address")) || want != "" && (err != nil || fmt.Sprint(v) != want) {
			t.Errorf("%q: got %v, %v, want %q", text, v, err, want)
		}
	}
}

func TestLoopbackProxyIsTrusted(t *testing.T) {
	const public = "https://pins.example"
	for _, tt := range []struct {
		flags GatewayFlags
		want  bool
	}{
		{GatewayFlags{HTTP: "127.0.0.1:7480"}, false},
		{GatewayFlags{HTTP: "127.0.0.1:7480", PublicURL: public}, true},
		{GatewayFlags{HTTP: "[::1]:7480", PublicURL: public, TrustedProxy: venues{netip.MustParsePrefix("192.0.2.0/24")}}, true},
		{GatewayFlags{HTTP: "0.0.0.0:443", PublicURL: public}, false},
	} {
		proxies := tt.flags.proxies()
		if proxies.Contain(netip.MustParseAddr("127.0.0.1")) != tt.want || proxies.Contain(netip.MustParseAddr("192.0.2.1")) != (tt.flags.TrustedProxy != nil) {
			t.Errorf("--http %s --public-url %q: got trusted proxies %v", tt.flags.HTTP, tt.flags.PublicURL, proxies)
		}
	}
}

func TestTradingFlag(t *testing.T) {
	for text, want := range map[Trading]uint32{"": 0, "0": 0, "off": 0, "2": 2, "0600": 600, "1,200": 1200} {
		if err := text.Validate(); err != nil || text.attendees() != want {
			t.Errorf("%q: got %d, %v, want %d", text, text.attendees(), err, want)
		}
	}
	for _, text := range []Trading{"1", "on", "true", "-5", "1000001", "99999999999"} {
		if err := text.Validate(); err == nil {
			t.Errorf("%q: got no error", text)
		}
	}
}

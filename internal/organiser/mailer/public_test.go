package mailer_test

import (
	"net/netip"
	"strings"
	"testing"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
)

func TestIsPublic(t *testing.T) {
	for want, addresses := range map[bool]string{
		true: "1.2.3.4 100.63.255.255 100.128.0.0 172.15.255.255 172.32.0.0 223.255.255.255 2a00::1 2001:200::1 ::ffff:1.2.3.4 64:ff9b::1.2.3.4",
		false: `0.0.0.0 0.1.2.3 10.0.0.1 100.64.0.0 100.127.255.255 127.0.0.1 127.9.9.9 169.254.1.1 172.16.0.0 172.31.255.255 192.0.0.8 192.168.1.1
			198.19.0.1 224.0.0.1 240.0.0.1 255.255.255.255 :: ::1 ::10.0.0.1 fe80::1 fe80::1%eth0 fec0::1 fd00::1 ff02::1 ff0e::1 2001:db8::1%eth0
			::ffff:127.0.0.1 ::ffff:10.0.0.1 ::ffff:0:10.0.0.1 64:ff9b::127.0.0.1 64:ff9b::10.0.0.1%eth0 64:ff9b:1::1.2.3.4 2002:a00:1:: 2001::a00:1`,
	} {
		for _, text := range strings.Fields(addresses) {
			if got := mailer.IsPublic(netip.MustParseAddr(text)); got != want {
				t.Errorf("%s: got %t", text, got)
			}
		}
	}
	if mailer.IsPublic(netip.Addr{}) {
		t.Error("the zero address is public")
	}
}

// TestPublicOnly reaches its own server by address and by name, unless the server must be public.
func TestPublicOnly(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "localhost"} {
		s := smtptest.Start(t, smtptest.Options{})
		c := clientOf(t, s)
		c.Server.Host, c.Server.PublicOnly = host, true
		failure := c.Send(t.Context(), messageTo("ana@example.org"))
		if failure == nil || failure.Kind != mailer.Fatal || failure.Notice().Code != "mail_private" || strings.Contains(failure.Text, "127.") || len(s.Take(t)) > 0 {
			t.Errorf("%s: got %v", host, failure)
		}
		c.Server.Host, c.Server.PublicOnly = "127.0.0.1", false
		if failure := c.Send(t.Context(), messageTo("ana@example.org")); failure != nil {
			t.Error(failure)
		}
	}
}

package acmecert

import (
	"regexp"
	"strings"
	"testing"
)

func TestDomain(t *testing.T) {
	for text, want := range map[string]Domain{
		"":                              "",
		"pins.example.org":              "pins.example.org",
		" Pins.Example.ORG.\r\n":        "pins.example.org",
		"HTTPS://pins.example.org/":     "pins.example.org",
		"http://pins.example.org":       "pins.example.org",
		"https://pins.example.org:443/": "pins.example.org",
		"bücher.example":                "xn--bcher-kva.example",
		"xn--bcher-kva.example":         "xn--bcher-kva.example",
	} {
		var got Domain
		if err := got.UnmarshalText([]byte(text)); err != nil || got != want {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"192.0.2.1":                          "not an IP address",
		"https://[2001:db8::1]":              "not an IP address",
		"*.example.org":                      "without a wildcard",
		"a.example.org,b.example.org":        "a single name",
		"pins.example.org:8443":              "--public-url",
		"localhost":                          "a full DNS name",
		"https://":                           "a full DNS name",
		"https://pins.example.org/me":        "a full DNS name",
		"pins..example.org":                  "a full DNS name",
		"pins.example.org..":                 "a full DNS name",
		"b\xfccher.example":                  "a full DNS name",
		"ops@example.org":                    "a full DNS name",
		"../example.org":                     "a full DNS name",
		strings.Repeat("a", 64) + ".example": "a full DNS name",
	} {
		if err := new(Domain).UnmarshalText([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", text, err, want)
		}
	}
}

func TestEmail(t *testing.T) {
	for _, text := range []string{"ops@example.org", " mailto:ops@example.org ", "Ops <ops@example.org>"} {
		var got Email
		if err := got.UnmarshalText([]byte(text)); err != nil || got != "ops@example.org" {
			t.Errorf("%q: got %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"ops", "a@example.org, b@example.org"} {
		if new(Email).UnmarshalText([]byte(text)) == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// FuzzValues checks that a domain is safe as a file name, that a directory uses HTTPS, and that parsing a domain is idempotent.
func FuzzValues(f *testing.F) {
	for _, seed := range []string{"", "https://Pins.example.org./", "bücher.example", "a/../b.c", "ops@example.org", "http://ca.test/dir"} {
		f.Add([]byte(seed))
	}
	name := regexp.MustCompile(`^([a-z0-9-]+(\.[a-z0-9-]+)+)?$`)
	f.Fuzz(func(t *testing.T, text []byte) {
		var domain, again Domain
		if domain.UnmarshalText(text) == nil && (!name.MatchString(string(domain)) || again.UnmarshalText([]byte(domain)) != nil || again != domain) {
			t.Errorf("%q gives the domain %q, and that gives %q", text, domain, again)
		}
		var directory Directory
		if directory.UnmarshalText(text) == nil && !strings.HasPrefix(string(directory), "https://") {
			t.Errorf("%q gives the directory %q", text, directory)
		}
		var email Email
		if email.UnmarshalText(text) == nil && email != "" && !strings.Contains(string(email), "@") {
			t.Errorf("%q gives the address %q", text, email)
		}
	})
}

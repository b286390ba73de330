package serve_test

import (
	"net/http"
	"strings"
	"testing"

	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
)

var typedOrigins = map[string]serve.Origin{
	"https://games.example": "https://games.example", "http://localhost:8080": "http://localhost:8080",
	" HTTPS://Games.Example:443/\n": "https://games.example", "http://games.example:80": "http://games.example",
	"http://games.example:443": "http://games.example:443", "https://games.example:": "https://games.example",
	"https://[2001:DB8:0::1]:8443/": "https://[2001:db8::1]:8443", "https://Bücher.example": "https://xn--bcher-kva.example",
	"http://my_host:08080": "http://my_host:8080",
}

func TestOrigin(t *testing.T) {
	for text, want := range typedOrigins {
		var o serve.Origin
		if err := o.UnmarshalText([]byte(text)); err != nil || o != want {
			t.Errorf("%q: got %q, %v, want %q", text, o, err, want)
		}
	}
	for text, remedy := range map[string]string{
		"": "start with https://", "*": "start with https://", "null": "start with https://", "games.example:8443": "start with https://",
		"https://": "want a host", "https://*.example": "want a host", "https://a b": "want a URL", "ftp://games.example": "want a URL",
		"https://b\xfccher.example": "want a host", "https://b%FCcher.example": "want a host",
		"https://games.example:0": "want a port", "https://games.example:70000": "want a port",
		"https://games.example/app": "pass https://games.example", "https://a@games.example": "pass https://games.example",
		"https://games.example/#pin=x": "pass https://games.example",
	} {
		var o serve.Origin
		if err := o.UnmarshalText([]byte(text)); err == nil || !strings.Contains(err.Error(), remedy) {
			t.Errorf("%q: got %q, %v, want an error with %q", text, o, err, remedy)
		}
	}
}

// FuzzOrigin: an accepted origin is in its final form, and a path can be appended to it.
func FuzzOrigin(f *testing.F) {
	for text := range typedOrigins {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var first, second serve.Origin
		if first.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := second.UnmarshalText([]byte(first + "/")); err != nil || second != first {
			t.Errorf("%q became %q, and then %q, %v", text, first, second, err)
		}
	})
}

func TestWebPublicURL(t *testing.T) {
	const public = "https://pins.example:8443"
	with := onWeb(t, servetest.LetIn{}, faces{get: echoFace}, serve.Web{PublicURL: public})
	without := onWeb(t, servetest.LetIn{}, faces{get: echoFace}, serve.Web{})
	for _, tt := range []struct {
		name, at string
		headers  []string
		allowed  bool
	}{
		{"the proxy rewrites Host", with, []string{"Origin", public, "Sec-Fetch-Site", "same-origin"}, true},
		{"the proxy preserves Host", with, []string{"Host", "pins.example:8443", "Origin", public}, true},
		{"the proxy drops the port", with, []string{"Host", "pins.example", "Origin", public}, true},
		{"a script", with, []string{"Host", "PINS.example:8443"}, true},
		{"a page at the listener's own address", with, []string{"Origin", with}, true},
		{"a foreign page", with, []string{"Host", "pins.example:8443", "Origin", "https://evil.example"}, false},
		{"a page on another port", with, []string{"Origin", "https://pins.example"}, false},
		{"a plain HTTP page of the same name", with, []string{"Host", "pins.example:8443", "Origin", "http://pins.example:8443"}, false},
		{"a cross-site request without Origin", with, []string{"Host", "pins.example:8443", "Sec-Fetch-Site", "cross-site"}, false},
		{"DNS rebinding", with, []string{"Host", "evil.example", "Origin", "http://evil.example", "X-Forwarded-Host", "pins.example:8443"}, false},
		{"no flag, Host rewritten", without, []string{"Origin", public}, false},
		{"no flag, Host preserved", without, []string{"Host", "pins.example:8443"}, false},
	} {
		response, text := post(t, tt.at+getFace, "{}", tt.headers...)
		refused := response.StatusCode == http.StatusForbidden && strings.Contains(text, "--public-url")
		if tt.allowed && response.StatusCode != http.StatusOK || !tt.allowed && !refused {
			t.Errorf("%s: got %s: %s", tt.name, response.Status, text)
		}
	}
}

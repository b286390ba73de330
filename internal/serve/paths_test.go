package serve

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestWithoutPaths(t *testing.T) {
	const hint = "details are in the server's log or status"
	for message, want := range map[string]string{
		"code: vault: key 1: /srv/ev/keys/vault-1.key: mode 0644: want uid 998": "code: vault: key 1: " + hint,
		"withdrawals: write /home/Ana Silva/My Event/withdrawals: no space":     "withdrawals: " + hint,
		"open /data: permission denied":                                         hint,
		"/data is corrupt":                                                      hint,
		`vault: open C:\Users\ana\ev\keys: denied`:                              "vault: " + hint,
		`vault: open \\nas\ev: denied`:                                          "vault: " + hint,
		`name "a \" /b": read /srv/x: failed`:                                   `name "a \" /b": ` + hint,
		`an unclosed " quote: read /srv/x`:                                      `an unclosed " quote: ` + hint,
		`log: error opening msg block file ["/srv/ev/log/2.blk"]: denied`:       "log: " + hint,
		`log: storage directory "C:\\ev\\log" is not writable`:                  "log: " + hint,
		`log: storage directory "\\\\nas\\ev" is not writable`:                  "log: " + hint,

		// These stay as they are.
		`link "see /my/page": want a URL`:                      "",
		"want a URL such as https://pins.example.org/a":        "",
		"see docs/operations/proxy.md, and/or 1/2 / 3":         "",
		"/pinfold.gateway.v1.GatewayService/Deliver: no token": "",
	} {
		if want == "" {
			want = message
		}
		if got := WithoutPaths(message); got != want {
			t.Errorf("%s: got %q, want %q", message, got, want)
		}
	}
}

func TestQuotedPathsOnlyForInvalidArguments(t *testing.T) {
	const message = `link "/my/page": want a URL`
	for code, kept := range map[codes.Code]bool{codes.InvalidArgument: true, codes.Unavailable: false} {
		got := status.Convert((*outbound)(nil).public("", status.Error(code, message))).Message()
		if strings.Contains(got, "/my/page") != kept {
			t.Errorf("%v: got %q", code, got)
		}
	}
}

func FuzzWithoutPaths(f *testing.F) {
	f.Add("vault: key 1", "mode 0644")
	f.Fuzz(func(t *testing.T, before, after string) {
		if strings.Contains(before, `"`) || strings.Contains(before, "secret") {
			t.Skip()
		}
		if got := WithoutPaths(before + ": open /secret/key: " + after); strings.Contains(got, "secret") {
			t.Errorf("got %q", got)
		}
	})
}

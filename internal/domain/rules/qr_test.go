package rules_test

import (
	"encoding/json"
	"strings"
	"testing"

	"pinfold/internal/domain/rules"
)

func TestQRTapsKey(t *testing.T) {
	with := func(value string) []byte {
		return []byte(strings.Replace(string(rules.Default()), "{", `{"qr_taps": `+value+",", 1))
	}
	for value, want := range map[string]bool{"true": true, "false": false} {
		if r, err := rules.Parse(with(value)); err != nil || r.QRTaps != want || rules.Same(r, rules.Tokyo2020(), 0) == want {
			t.Errorf("%s: got %t, %v; only true may differ from an absent key", value, r.QRTaps, err)
		}
	}
	for _, value := range []string{`"true"`, "1", "null"} {
		if _, err := rules.Parse(with(value)); err == nil || !strings.Contains(err.Error(), "must be true or false") {
			t.Errorf("%s: got %v, want an error that names the valid values", value, err)
		}
	}
	// The gateway's view stores rules as JSON, so a new key would change the digest of every existing log.
	if stored, err := json.Marshal(rules.Tokyo2020()); err != nil || strings.Contains(string(stored), "QR") {
		t.Errorf("rules without QR taps are stored as %s, %v", stored, err)
	}
}

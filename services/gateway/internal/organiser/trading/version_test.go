package trading

import "testing"

func FuzzParseVersion(f *testing.F) {
	f.Add("3.1", uint64(3), uint32(0))
	f.Add("3.1.40x", uint64(1<<63), uint32(40))
	f.Fuzz(func(t *testing.T, text string, rules uint64, limit uint32) {
		want := version{rules: rules, labels: 1, limit: limit}
		if got, ok := parseVersion(want.String()); !ok || got != want {
			t.Errorf("got %v, %v, want %v", got, ok, want)
		}
		if got, ok := parseVersion(text); ok && got == want && text != want.String() {
			t.Errorf("%q is accepted as %v", text, want)
		}
	})
}

package admincmd

import (
	"testing"
)

func FuzzFileOwner(f *testing.F) {
	f.Add("10001:10001")
	f.Add("4294967295:0")
	f.Fuzz(func(t *testing.T, text string) {
		var owner, again fileOwner
		if owner.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := again.UnmarshalText([]byte(owner.String())); err != nil || again != owner || owner.uid < 0 || owner.gid < 0 {
			t.Errorf("%q was parsed as %v, and that as %v, %v", text, owner, again, err)
		}
	})
}

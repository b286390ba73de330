package cmdutil

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressLines(t *testing.T) {
	for total, want := range map[int]string{
		40: "verified 15 of 40 facts, about 25s left\nverified 30 of 40 facts, about 10s left\n",
		10: "",
		0:  "",
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			progress := progressLines(&out, "verified", total)
			for done := 1; done <= 40; done++ {
				<-time.After(time.Second)
				progress(done)
			}
			if out.String() != want {
				t.Errorf("of %d facts: got %q, want %q", total, &out, want)
			}
		})
	}
}

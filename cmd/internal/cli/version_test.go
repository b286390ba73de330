package cli

import (
	"runtime/debug"
	"testing"
)

func TestBuildOf(t *testing.T) {
	b := buildOf(&debug.BuildInfo{Settings: []debug.BuildSetting{
		{Key: "vcs.revision", Value: "c0ffee"}, {Key: "vcs.time", Value: "2021-07-23T11:00:00Z"}, {Key: "vcs.modified", Value: "true"},
	}})
	if b.Commit != "c0ffee" || b.Time != "2021-07-23T11:00:00Z" || b.Dirty == nil || !*b.Dirty {
		t.Errorf("got %+v, want the commit, when it was made, and that the sources were others", b)
	}
	if b := buildOf(&debug.BuildInfo{}); b.Dirty != nil {
		t.Error("without a commit it says whether the sources were those of one")
	}
}

package lifecycle

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault/settingstore"
)

func TestStage(t *testing.T) {
	dated := fact.Rules{Opens: 1000, Closes: 2000, UploadGrace: time.Second}
	begun := settingstore.Setting{Saved: true, At: 4000, Value: []byte("begun")}
	complete := settingstore.Setting{Saved: true, At: 4000, Value: []byte(finishComplete)}
	for _, c := range []struct {
		rules     fact.Rules
		finish    settingstore.Setting
		finishing bool
		now       fact.UnixMilli
		want      string
	}{
		{rules: dated, now: 999, want: "NOT_OPEN"},
		{rules: dated, now: 1000, want: "OPEN"},
		{now: 5000, want: "OPEN"},
		{rules: dated, now: 2000, want: "UPLOADING"},
		{rules: dated, now: 3000, want: "UPLOADING"},
		{rules: dated, now: 3001, want: "CLOSED"},
		{rules: dated, finish: begun, finishing: true, now: 5000, want: "FINISHING"},
		{rules: dated, finish: begun, now: 5000, want: "FINISH_INTERRUPTED"},
		{rules: dated, finish: complete, now: 5000, want: "FINISHED"},
		{rules: fact.Rules{Closes: 6000}, finish: complete, now: 5000, want: "OPEN"},
		{rules: fact.Rules{Closes: 6000}, finish: complete, now: 7000, want: "CLOSED"},
		{finish: complete, now: 5000, want: "OPEN"},
	} {
		if got := stageOf(c.rules, c.finish, c.finishing, c.now); got.String() != "STAGE_"+c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

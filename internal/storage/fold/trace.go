package fold

import (
	"context"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/trace"
	"pinfold/internal/storage/eventlog"
)

// maxTraced is how old a fact may be that is folded as part of a trace: a view that is rebuilt tells nothing about deliveries of long ago.
const maxTraced = time.Minute

// traces are the spans of one turn: one for each fact that came with a trace, from when it is folded until what follows from it is in
// the log. What follows belongs to them.
type traces struct {
	of   map[fact.Seq]string // by cause
	ends []func(code string)
}

func (t *traces) begin(core string, m eventlog.Message) {
	if m.Trace == "" || time.Since(time.UnixMilli(int64(m.Stored))) > maxTraced {
		return
	}
	ctx, end := trace.Begin(context.Background(), m.Trace, core+" folds "+string(m.Family))
	if t.of == nil {
		t.of = map[fact.Seq]string{}
	}
	t.of[m.Seq] = trace.Of(ctx)
	t.ends = append(t.ends, end)
}

func (t *traces) end(err error) {
	code := "OK"
	if err != nil {
		code = "failed"
	}
	for _, end := range t.ends {
		end(code)
	}
}

// named returns to which span each record belongs; nil = to none.
func (t *traces) named(records []fact.Record) []string {
	if t == nil || len(t.of) == 0 {
		return nil
	}
	list := make([]string, len(records))
	for i, r := range records {
		list[i] = t.of[r.Derivation.Cause]
	}
	return list
}

package fold_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// TestPace runs a paced fold on a fake clock, which advances only while the fold waits.
func TestPace(t *testing.T) {
	const pace, rounds = 20 * time.Millisecond, 30
	for _, tt := range []struct {
		name    string
		derived int           // by each input
		gap     time.Duration // between inputs
		paced   bool
	}{
		{"one fact at a time", 1, 0, false},
		{"occasional uploads", 200, time.Second, false},
		{"load", 20, 0, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log, store := newLog(), view.NewMemory()
				c := config(flooding{}, log, store)
				c.Pace = pace
				r, stop := start(t, c)
				var waited time.Duration
				for range rounds {
					<-time.After(tt.gap)
					began := time.Now()
					input(t, log, tt.derived)
					settle(t, r, log)
					waited += time.Since(began)
				}
				stop()
				if tt.paced && (waited < rounds/2*pace || waited > rounds*pace) || !tt.paced && waited != 0 {
					t.Errorf("waited %v in %d rounds, want paced = %v", waited, rounds, tt.paced)
				}
				wantFolded(t, flooding{}, log, store)

				began := time.Now()
				c.View = view.NewMemory()
				c.Log = oneByOne{log}
				foldAll(t, c)
				if waited := time.Since(began); waited != 0 {
					t.Errorf("a rebuild waited %v", waited)
				}
			})
		})
	}
}

// oneByOne is a log whose readers return one fact at a time, so that a fold never sees a backlog.
type oneByOne struct{ eventlog.Log }

type oneByOneReader struct{ eventlog.Reader }

func (l oneByOne) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	r, err := l.Log.Read(ctx, after)
	return oneByOneReader{r}, err
}

func (r oneByOneReader) Next(ctx context.Context, _ int) ([]eventlog.Message, error) {
	return r.Reader.Next(ctx, 1)
}

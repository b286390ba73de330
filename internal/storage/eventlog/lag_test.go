package eventlog_test

import (
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestLaggingConsumer reads from a consumer that delivers nothing for a while, and then everything from the start.
func TestLaggingConsumer(t *testing.T) {
	logtest.BothFormats(t, func(t *testing.T, format eventlog.Format) {
		_, nc := startEmbedded(t, t.TempDir())
		log, all, next := create(t, nc, games, format), times(1, 30), fact.Seq(1)
		r, resume := eventlog.ReadLagging(t, log)
		for i := range 3 {
			if i == 2 {
				resume()
			}
			last := fact.Seq(10 * (i + 1))
			mustAppend(t, log, all[last-10:last]...)
			for ; next <= last; next++ {
				if got, err := r.Next(patience(t), 1); err != nil || got[0].Seq != next {
					t.Fatalf("got %+v, %v, want sequence %d", got, err, next)
				}
			}
		}
		until(t, "the consumer has caught up", func() bool { return eventlog.HasCaughtUp(r) })
		if err := r.Err(); err != nil {
			t.Error(err)
		}
	})
}

package serve

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// appends is a log that counts what one service appends to it.
type appends struct {
	eventlog.Log
	total   *prometheus.CounterVec
	seconds prometheus.Histogram
}

func newAppends(log eventlog.Log) *appends {
	a := &appends{
		Log: log,
		total: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "pinfold_log_appends_total", Help: "Batches that the service appended to the log, by result.",
		}, []string{"result"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "pinfold_log_append_seconds", Help: "Time for the log to respond to an append.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2, 5, 10},
		}),
	}
	a.total.WithLabelValues(appendResult(nil)) // so that rates have a zero to begin with
	return a
}

func (a *appends) collectors() []prometheus.Collector {
	return []prometheus.Collector{a.total, a.seconds}
}

// Append implements eventlog.Log.
func (a *appends) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	began := time.Now()
	seq, err := a.Log.Append(ctx, b)
	a.seconds.Observe(time.Since(began).Seconds())
	a.total.WithLabelValues(appendResult(err)).Inc()
	return seq, err
}

// appendResult names what became of a batch.
func appendResult(err error) string {
	for _, known := range []struct {
		err  error
		name string
	}{
		{eventlog.ErrConflict, "conflict"},
		{eventlog.ErrFull, "full"},
		{eventlog.ErrNotStored, "not_stored"},
		{eventlog.ErrRefused, "refused"},
		{eventlog.ErrReplaced, "replaced"},
	} {
		if errors.Is(err, known.err) {
			return known.name
		}
	}
	if err != nil {
		return "unanswered"
	}
	return "stored"
}

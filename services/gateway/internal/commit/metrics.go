package commit

import (
	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/eventlog"
	"pinfold/internal/serve"
)

func newBatches() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "pinfold_committer_batch_statements",
		Help:    "Statements in one batch that the committer sent to the log, stored or not.",
		Buckets: []float64{1, 2, 5, 10, 20, 50, 100, 200, 500, eventlog.MaxBatch},
	})
}

// Waiting returns the number of queued statements, excluding batches in flight.
func (c *Committer) Waiting() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.waiting)
}

// Metrics returns the batch size and queue length collectors.
func (c *Committer) Metrics() []prometheus.Collector {
	return []prometheus.Collector{c.batches, serve.Gauge("pinfold_committer_waiting", "Statements that wait for the log.", c.Waiting)}
}

// Metrics returns the collector for stalled writes.
func (w *MonitoredLog) Metrics() []prometheus.Collector {
	return []prometheus.Collector{
		serve.Gauge("pinfold_writes_stopped_seconds", "For how long no write of this gateway has come back; 0 = none waits for longer than 5 s.", func() int {
			d, _ := w.stopped()
			return int(d.Seconds())
		}),
	}
}

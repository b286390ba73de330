package commit

import (
	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
)

func newBatches() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "pinfold_committer_batch_statements",
		Help:    "Number of statements in each batch sent to the log, including batches that failed.",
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
	return []prometheus.Collector{c.batches, serve.Gauge("pinfold_committer_waiting", "Number of statements waiting to be written to the log.", c.Waiting)}
}

// Metrics returns the collector for stalled writes.
func (w *MonitoredLog) Metrics() []prometheus.Collector {
	return []prometheus.Collector{
		serve.Gauge("pinfold_writes_stopped_seconds", "How long this gateway's writes to the log have been stalled; 0 if no write has waited longer than 5 s.", func() int {
			d, _ := w.stopped()
			return int(d.Seconds())
		}),
	}
}

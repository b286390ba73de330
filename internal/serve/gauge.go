package serve

import "github.com/prometheus/client_golang/prometheus"

// Gauge returns a gauge that calls value on each scrape.
func Gauge[N int | uint64](name, help string, value func() N) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 { return float64(value()) })
}

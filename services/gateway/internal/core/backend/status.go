package backend

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// States returns the health and lag of each replica that has been checked.
func (s *Services) States() (list []*gatewayv1.PartState) {
	for _, r := range s.all {
		list = append(list, r.parts()...)
	}
	return list
}

// parts returns how the replicas stand that were asked so far.
func (r *replicas) parts() (list []*gatewayv1.PartState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	line := r.line.Load()
	for _, one := range r.list {
		if one.asked {
			list = append(list, gatewayv1.PartState_builder{
				Part: r.service, Standing: gatewayv1.Standing(one.standingBy(line) + 1), Lag: line - min(line, uint64(one.said.Seq)),
			}.Build())
		}
	}
	return list
}

// Metrics returns the collector that counts replicas by health.
func (s *Services) Metrics() []prometheus.Collector { return []prometheus.Collector{replicaMetrics{s}} }

// replicaMetrics collects how the replicas of the services stand.
type replicaMetrics struct{ services *Services }

var descReplicas = prometheus.NewDesc("pinfold_replicas",
	"Number of replicas of a service in each health state, as seen by this gateway: fresh, behind, not_serving or silent.", []string{"of", "standing"}, nil)

// Describe implements prometheus.Collector.
func (m replicaMetrics) Describe(to chan<- *prometheus.Desc) { to <- descReplicas }

// Collect implements prometheus.Collector.
func (m replicaMetrics) Collect(to chan<- prometheus.Metric) {
	for _, r := range m.services.all {
		var n [isSilent + 1]int
		for _, at := range r.standings() {
			n[at]++
		}
		for at, n := range n {
			to <- prometheus.MustNewConstMetric(descReplicas, prometheus.GaugeValue, float64(n), r.service,
				strings.ReplaceAll(standing(at).String(), " ", "_"))
		}
	}
}

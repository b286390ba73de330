package ingest

import (
	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The outcomes of admission that are no refusals. A refusal is counted under the name of its reason.
const (
	outcomeAccepted        = "accepted"
	outcomeAlreadyAccepted = "already_accepted"
)

func newAdmissions() *prometheus.CounterVec {
	v := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "pinfold_admission_total",
		Help: "Number of delivered statements by outcome: accepted, already_accepted, or the reason for refusal.",
	}, []string{"outcome"})
	v.WithLabelValues(outcomeAccepted) // so that both are there from the start, and rates have a zero to begin with
	v.WithLabelValues(outcomeAlreadyAccepted)
	return v
}

func outcome(a *gatewayv1.Answer) string {
	switch a.GetStatus() {
	case gatewayv1.Status_STATUS_ACCEPTED:
		return outcomeAccepted
	case gatewayv1.Status_STATUS_ALREADY_ACCEPTED:
		return outcomeAlreadyAccepted
	}
	return serve.ReasonName(a.GetReason())
}

// Metrics returns the collector that counts statements by outcome.
func (h *Handler) Metrics() []prometheus.Collector { return []prometheus.Collector{h.admissions} }

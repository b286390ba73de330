package serve

import (
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/security/certs"
)

// ShowIdentity shows when the certificates of the process end, and what is to be said against them.
func (a *Admin) ShowIdentity(i *certs.Identity) error {
	if a == nil {
		return nil
	}
	a.AddReasons(i.Reasons)
	return errors.Join(
		a.registry.Register(newEnd("own", func() time.Time { own, _ := i.Ends(); return own })),
		a.registry.Register(newEnd("public", func() time.Time { _, public := i.Ends(); return public })),
	)
}

// ShowPublicCertificate publishes the expiry and the problems of an automatically renewed certificate. It replaces ShowIdentity.
func (a *Admin) ShowPublicCertificate(expires func() time.Time, reasons func() []string) error {
	if a == nil {
		return nil
	}
	a.AddReasons(reasons)
	return a.registry.Register(newEnd("public", expires))
}

// end collects when a certificate ends, while there is one.
type end struct {
	desc *prometheus.Desc
	of   func() time.Time // zero = there is none
}

func newEnd(name string, of func() time.Time) end {
	return end{prometheus.NewDesc("pinfold_certificate_end_timestamp_seconds",
		"Expiry time of a certificate: the process's own, a gateway's public one, or the NATS server's.", nil, prometheus.Labels{"certificate": name}), of}
}

// Describe implements prometheus.Collector.
func (e end) Describe(to chan<- *prometheus.Desc) { to <- e.desc }

// Collect implements prometheus.Collector.
func (e end) Collect(to chan<- prometheus.Metric) {
	if at := e.of(); !at.IsZero() {
		to <- seconds(e.desc, float64(at.Unix()))
	}
}

// endOfServer returns when the certificate of the NATS server ends to which there is a connection.
func endOfServer(nc *nats.Conn) time.Time {
	state, err := nc.TLSConnectionState()
	if err != nil || len(state.PeerCertificates) == 0 {
		return time.Time{}
	}
	return state.PeerCertificates[0].NotAfter
}

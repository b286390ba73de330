package witness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
)

// peer is a witness with the state of the submissions to it.
type peer struct {
	Witness
	index int // in the List

	submitting atomic.Uint64           // size of the checkpoint in flight; 0 = none
	size       fact.Seq                // of the witness's latest checkpoint, as far as known; guarded by submitting
	failing    atomic.Pointer[failure] // why the last submission failed; nil if it succeeded
}

var (
	errAhead = errors.New("the witness has cosigned a longer log")
	errStore = errors.New("store the cosignature")
)

// failure is a class of failed submissions.
type failure struct {
	err    error  // nil matches any error
	reason string // the metric's label
	level  slog.Level
	remedy string
}

var failures = []failure{
	{errUnregistered, "unregistered", slog.LevelError, `check the URL, and send the output of "pinfold checkpoint-keys witness" to the witness's operator`},
	{errInconsistent, "inconsistent", slog.LevelError, "the log was forked or rolled back without pinfold restore: see docs/guides/witnesses.md"},
	{errAhead, "ahead", slog.LevelWarn, "unless this gateway is still catching up, the log has lost facts: see docs/guides/witnesses.md"},
	{errWrongKey, "wrong_key", slog.LevelError, "compare the URL and key in --witness with those that the witness's operator publishes"},
	{errStore, "storage", slog.LevelError, "check the disk of the data directory"},
	{nil, "unavailable", slog.LevelWarn, "check the URL and the network, or contact the witness's operator"},
}

// report records the result of a submission, and logs it if it differs from the previous one.
func (c *Cosigner) report(p *peer, err error) {
	var now *failure
	for i := range failures {
		if f := &failures[i]; now == nil && err != nil && (f.err == nil || errors.Is(err, f.err)) {
			now = f
		}
	}
	switch before := p.failing.Swap(now); now {
	case before:
	case nil:
		c.logger.Info("witness is cosigning again", "witness", p.Key.Name())
	default:
		key := c.notary.WitnessKey()
		origin, _, _ := strings.Cut(key, "+")
		c.logger.LogAttrs(context.Background(), now.level, "witness did not cosign, retrying", slog.String("witness", p.Key.Name()),
			slog.Any("error", err), slog.String("remedy", now.remedy), slog.String("origin", origin), slog.String("key", key))
	}
}

// Reasons describes each witness whose last submission failed.
func (c *Cosigner) Reasons() (list []string) {
	if c == nil {
		return nil
	}
	for _, p := range c.peers {
		if f := p.failing.Load(); f != nil {
			list = append(list, fmt.Sprintf("witness %s is not cosigning (%s): %s", p.Key.Name(), f.reason, f.remedy))
		}
	}
	return list
}

// Metrics returns the collectors for each witness.
func (c *Cosigner) Metrics() (list []prometheus.Collector) {
	if c == nil {
		return nil
	}
	for _, p := range c.peers {
		list = append(list, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "pinfold_witness_cosigned_seq", Help: "Number of facts covered by this gateway's newest cosignature from the witness.",
			ConstLabels: prometheus.Labels{"witness": p.Key.Name()},
		}, func() float64 { return float64(c.snapshot().largestBy(p.index)) }))
		for i := range failures {
			list = append(list, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
				Name: "pinfold_witness_failing", Help: "1 if the last submission to the witness failed for this reason.",
				ConstLabels: prometheus.Labels{"witness": p.Key.Name(), "reason": failures[i].reason},
			}, func() float64 {
				if p.failing.Load() == &failures[i] {
					return 1
				}
				return 0
			}))
		}
	}
	return list
}

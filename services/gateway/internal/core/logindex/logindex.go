// Package logindex reads the notary's Merkle tree and evidence index on behalf of a call.
package logindex

import (
	"context"
	"errors"
	"regexp"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/notary"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// Index reads the notary's Merkle tree and evidence index on behalf of a call, and converts the notary's errors to gRPC errors.
type Index struct {
	notary *notary.Notary
	log    eventlog.Log
}

// New returns the index that n builds from log.
func New(n *notary.Notary, log eventlog.Log) *Index { return &Index{notary: n, log: log} }

// Size returns the number of facts in the tree.
func (x *Index) Size() fact.Seq { return x.notary.Size() }

// Wait waits, within the call's deadline, until the tree holds size facts. field names the request field in the error.
func (x *Index) Wait(ctx context.Context, field string, size uint64) error {
	var paused *notary.PausedError
	if err := serve.WaitFor(ctx, field, size, x.notary.Size, func(ctx context.Context) error {
		err := x.notary.Wait(ctx, fact.Seq(size))
		if errors.As(err, &paused) {
			return nil
		}
		return err
	}); err != nil || paused == nil {
		return err
	}
	return Error(paused)
}

// CatchUp waits until the tree holds every fact that is in the log now, and at least minSeq facts.
func (x *Index) CatchUp(ctx context.Context, minSeq uint64) error {
	head, err := x.log.Head(ctx)
	if err != nil {
		return rpcerr.Unavailable(err)
	}
	return x.Wait(ctx, "min_seq", max(minSeq, uint64(head.Last)))
}

// View runs f on a snapshot of the tree and the evidence index.
func (x *Index) View(f func(kv.Reader) error) error { return Error(x.notary.View(f)) }

// Registration returns the fact that registered a paired pin.
func (x *Index) Registration(ctx context.Context, pin gateway.FoundPin) (fact.PinRegistered, error) {
	if err := x.Wait(ctx, "pin", uint64(pin.Paired)); err != nil {
		return fact.PinRegistered{}, err
	}
	e, err := evidence.Registration(ctx, x.View, x.log, pin.ID)
	return e.Fact, err
}

// Delivered reports whether the log now holds a half or a step report of a paired pin.
func (x *Index) Delivered(ctx context.Context, pin fact.PinID) (delivered bool, err error) {
	if err := x.CatchUp(ctx, 0); err != nil {
		return false, err
	}
	err = x.View(func(r kv.Reader) error { delivered = evidence.Delivered(r, pin); return nil })
	return delivered, err
}

// folders are the folders of the files that a reason names: of no use to callers, who may be anybody.
var folders = regexp.MustCompile(`/[^:]*/`)

// Error returns the error of a call for one of the notary's.
func Error(err error) error {
	if paused, ok := errors.AsType[*notary.PausedError](err); ok {
		return serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_AUDIT_PAUSED, "%s", folders.ReplaceAllString(paused.Error(), ""))
	}
	if _, ok := errors.AsType[*view.DamagedError](err); ok {
		return serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_AUDIT_PAUSED, "the Merkle tree is corrupt and is being rebuilt")
	}
	return err
}

// Metrics returns the collectors for the tree and its checkpoints.
func (x *Index) Metrics() []prometheus.Collector {
	one := func(name, help string, of func(notary.Numbers) uint64) prometheus.Collector {
		return serve.Gauge(name, help, func() uint64 { return of(x.notary.Numbers()) })
	}
	flag := func(yes bool) uint64 {
		if yes {
			return 1
		}
		return 0
	}
	return []prometheus.Collector{
		one("pinfold_notary_seq", "Log sequence up to which all facts are in the Merkle tree.",
			func(n notary.Numbers) uint64 { return uint64(n.At) }),
		one("pinfold_notary_signed_seq", "Number of facts covered by this gateway's newest checkpoint.",
			func(n notary.Numbers) uint64 { return uint64(n.Signed) }),
		one("pinfold_notary_paused", "1 while the Merkle tree cannot grow.", func(n notary.Numbers) uint64 { return flag(n.Paused) }),
		one("pinfold_notary_signs", "1 while this gateway signs checkpoints.", func(n notary.Numbers) uint64 { return flag(n.Signs) }),
		one("pinfold_checkpoint_keys_differ", "Number of listed checkpoint keys that signed a Merkle tree different from this gateway's.",
			func(n notary.Numbers) uint64 { return uint64(n.Differ) }),
	}
}

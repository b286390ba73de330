package audit

import (
	"context"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// taken is a stream whose other end takes all messages, until it has so many.
type taken struct {
	grpc.ServerStream
	ctx    context.Context //nolint:containedctx // a stream has one
	pieces []*gatewayv1.ExportResponse
	most   int
	enough func()
}

func (s *taken) Context() context.Context { return s.ctx }

func (s *taken) Send(m *gatewayv1.ExportResponse) error {
	if s.pieces = append(s.pieces, m); len(s.pieces) == s.most {
		s.enough()
	}
	return s.ctx.Err()
}

// TestExport: the log comes as it is stored, from any sequence, in pieces of some size, and ends with the call.
func TestExport(t *testing.T) {
	log := gatewaytest.NewLog(t, eventlog.Faults{})
	for i := range 3 {
		b := eventlog.Batch{}
		for j := range uint32(900) {
			_, f := gatewaytest.UnsignedHalf(uint32(i)*900 + j)
			b.Records = append(b.Records, fact.Record{Fact: f})
		}
		if _, err := log.Append(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	head, err := log.Head(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	a := New(Options{Log: log})
	export := func(from fact.Seq, most int) (*taken, error) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		s := &taken{ctx: ctx, most: most, enough: cancel}
		return s, a.Export(gatewayv1.ExportRequest_builder{From: uint64(from)}.Build(), s)
	}
	for _, from := range []fact.Seq{0, 1, 2, 1500, head.Last, head.Last + 1} {
		s, err := export(from, -1)
		if err != nil {
			t.Fatal(err)
		}
		next := max(from, 1)
		for _, piece := range s.pieces {
			if piece.GetEpoch() != 1 || piece.GetEnd() != uint64(head.Last) || len(piece.GetFacts()) > exportFacts {
				t.Errorf("from %d: a piece of epoch %d, up to %d, with %d facts", from, piece.GetEpoch(), piece.GetEnd(), len(piece.GetFacts()))
			}
			for _, f := range piece.GetFacts() {
				m, _, err := log.At(t.Context(), next)
				if err != nil || f.GetSeq() != uint64(next) || string(f.GetPayload()) != string(m.Payload) || f.GetStoredMs() != int64(m.Stored) || f.GetFamily() != string(m.Family) {
					t.Fatalf("from %d: got %v at %d, want %v, %v", from, f, next, m, err)
				}
				next++
			}
		}
		if next != head.Last+1 {
			t.Errorf("from %d: it ends before %d, want %d", from, next, head.Last+1)
		}
	}
	if _, err := export(head.Last+2, -1); status.Code(err) != codes.InvalidArgument {
		t.Errorf("from behind the end: %v", err)
	}
	if s, err := export(1, 1); err == nil || len(s.pieces) != 1 {
		t.Errorf("who has gone was sent %d pieces, %v", len(s.pieces), err)
	}
}

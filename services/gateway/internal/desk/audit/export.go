package audit

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	// exportFacts is how many facts are asked of the log at once, and stand in one message at most.
	exportFacts = 1000
	// exportSize is from which size on a message is sent, in bytes of payloads. A single one has at most a megabyte, and a client of
	// gRPC takes four.
	exportSize = 256 << 10
)

// Export implements AuditService.
func (h *Handler) Export(req *gatewayv1.ExportRequest, stream grpc.ServerStreamingServer[gatewayv1.ExportResponse]) error {
	ctx := stream.Context()
	head, err := h.Log.Head(ctx)
	if err != nil {
		return exportError(ctx, err)
	}
	from := max(fact.Seq(req.GetFrom()), 1)
	if from > head.Last+1 {
		return serve.Malformed("from", fmt.Errorf("%d: the log ends at %d", from, head.Last))
	}
	e := &exporting{stream: stream, head: head}
	if from > head.Last {
		return e.send()
	}
	at := eventlog.Position{Epoch: head.Epoch}
	if from > 1 {
		before, found, err := h.Log.At(ctx, from-1)
		if err != nil || !found {
			return exportError(ctx, errors.Join(err, eventlog.ErrUnreachable))
		}
		at = before.Position(head.Epoch)
	}
	reader, err := h.Log.Read(ctx, at)
	if err != nil {
		return exportError(ctx, err)
	}
	defer reader.Close()
	for last := at.Seq; last < head.Last; {
		messages, err := reader.Next(ctx, int(min(exportFacts, head.Last-last)))
		if err != nil {
			return exportError(ctx, err)
		}
		last = messages[len(messages)-1].Seq
		if err := e.add(messages); err != nil {
			return err
		}
	}
	return e.send()
}

// exportError is the error of an export that could not read the log.
func exportError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return status.FromContextError(ctx.Err()).Err()
	}
	return rpcerr.Unavailable(err)
}

// exporting sends facts in messages of some size.
type exporting struct {
	stream grpc.ServerStreamingServer[gatewayv1.ExportResponse]
	head   eventlog.Head
	facts  []*gatewayv1.StoredFact // that are not sent yet
	size   int                     // of their payloads, in bytes
}

func (e *exporting) add(messages []eventlog.Message) error {
	for _, m := range messages {
		e.facts = append(e.facts, gatewayv1.StoredFact_builder{
			Seq: uint64(m.Seq), StoredMs: int64(m.Stored), Family: string(m.Family), Payload: m.Payload,
		}.Build())
		if e.size += len(m.Payload); e.size < exportSize && len(e.facts) < exportFacts {
			continue
		}
		if err := e.send(); err != nil {
			return err
		}
	}
	return nil
}

// send sends what is there. The last message may have no fact.
func (e *exporting) send() error {
	err := e.stream.Send(gatewayv1.ExportResponse_builder{
		Epoch: e.head.Epoch, End: uint64(e.head.Last), Kept: uint64(e.head.Kept), Facts: e.facts,
	}.Build())
	e.facts, e.size = nil, 0
	return err
}

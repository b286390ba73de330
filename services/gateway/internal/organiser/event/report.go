package event

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/report"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	// readBatch is the most facts requested from the log at once.
	readBatch = 1000
	// progressInterval is the shortest time between two progress messages.
	progressInterval = 250 * time.Millisecond
	// chunkSize keeps each message far below the response size limit.
	chunkSize = 256 << 10
	// recordTimeout limits the wait for recording the report's time.
	recordTimeout = 2 * time.Second
)

type stream = grpc.ServerStreamingServer[gatewayv1.BuildReportResponse]

// BuildReport implements ReportService.
func (h *Handler) BuildReport(req *gatewayv1.BuildReportRequest, out stream) error {
	language, err := report.ParseLanguage(req.GetLanguage())
	if err != nil {
		return serve.Malformed("language", err)
	}
	ctx := out.Context()
	head, err := h.Log.Head(ctx)
	if err != nil {
		return rpcerr.FromLogRead(ctx, err)
	}
	fold := report.NewFold(head.Last)
	if err := h.readLog(ctx, head, fold, out); err != nil {
		return rpcerr.FromLogRead(ctx, err)
	}
	if err := h.addSteps(ctx, head.Last, fold); err != nil {
		return err
	}
	if err := h.addTrading(ctx, fold); err != nil {
		return err
	}
	r, err := h.finish(fold, req.GetWithoutNames())
	if err != nil {
		return rpcerr.FromVault(err)
	}
	files, err := r.Files(h.Brand.Look(), language)
	if err != nil {
		return err
	}
	if err := sendFiles(out, files); err != nil {
		return err
	}
	h.record(ctx)
	return out.Send(gatewayv1.BuildReportResponse_builder{Totals: r.Totals}.Build())
}

// record tells the board's checklist that a report exists. The report must also work while the vault accepts no writes.
func (h *Handler) record(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	_ = lifecycle.RecordReport(ctx, h.Vault, gate.CallerOf(ctx).Operator.Name, h.Now())
}

// readLog folds the log up to head, and sends its progress.
func (h *Handler) readLog(ctx context.Context, head eventlog.Head, fold *report.Fold, out stream) error {
	reader, err := h.Log.Read(ctx, eventlog.Position{Epoch: head.Epoch})
	if err != nil {
		return err
	}
	defer reader.Close()
	var sent time.Time
	for read := fact.Seq(0); read < head.Last; {
		messages, err := reader.Next(ctx, int(min(readBatch, head.Last-read)))
		if err != nil {
			return err
		}
		for _, m := range messages {
			entry, err := m.Decode()
			if err != nil {
				return err
			}
			fold.Step(entry)
			read = entry.Seq
		}
		if time.Since(sent) < progressInterval && read < head.Last {
			continue
		}
		sent = time.Now()
		progress := gatewayv1.ReportProgress_builder{Read: uint64(read), Facts: uint64(head.Last)}.Build()
		if err := out.Send(gatewayv1.BuildReportResponse_builder{Progress: progress}.Build()); err != nil {
			return err
		}
	}
	return nil
}

// finish adds the invitations and names. It runs last, so that consent withdrawn while the log was being read is respected.
func (h *Handler) finish(fold *report.Fold, withoutNames bool) (*report.Report, error) {
	if err := h.Vault.Ready(); err != nil {
		return nil, err
	}
	invited, joined, err := invitationstore.Counts(h.Vault)
	if err != nil {
		return nil, err
	}
	fold.SetInvitations(invited, joined)
	if withoutNames {
		return fold.Report(h.Now(), nil)
	}
	return fold.Report(h.Now(), func(w fact.WearerID) (name, organisation string, err error) {
		shown, err := profile.OnWall(h.Vault, w)
		return shown.GetName(), shown.GetOrganisation(), err
	})
}

func sendFiles(out stream, files []report.File) error {
	for _, f := range files {
		for content := range slices.Chunk(f.Content, chunkSize) {
			chunk := gatewayv1.ReportChunk_builder{Name: f.Name, Content: content}.Build()
			if err := out.Send(gatewayv1.BuildReportResponse_builder{Chunk: chunk}.Build()); err != nil {
				return err
			}
		}
	}
	return nil
}

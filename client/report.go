package client

import (
	"context"
	"errors"
	"io"
	"iter"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Report asks the gateway to build a summary of the Games for organisers and sponsors. The summary consists of an HTML page and several CSV
// files. The iterator yields progress updates and chunks of those files, followed by the summary's totals. An error ends the iteration. The
// call requires the "audit" or "direct" role.
func (o *Operator) Report(ctx context.Context, req *gatewayv1.BuildReportRequest) iter.Seq2[*gatewayv1.BuildReportResponse, error] {
	return func(yield func(*gatewayv1.BuildReportResponse, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stream, err := gatewayv1.NewReportServiceClient(o).BuildReport(ctx, req)
		for err == nil {
			var m *gatewayv1.BuildReportResponse
			if m, err = stream.Recv(); err == nil && !yield(m, nil) {
				return
			}
		}
		if !errors.Is(err, io.EOF) {
			yield(nil, callError(err))
		}
	}
}

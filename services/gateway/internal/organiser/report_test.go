package organiser_test

import (
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/apitest"
)

func TestReportRefusesUnknownLanguage(t *testing.T) {
	t.Parallel()
	var refusal error
	for _, err := range apitest.Start(t).OperatorWith(t, "audit").Report(t.Context(), gatewayv1.BuildReportRequest_builder{Language: "xx"}.Build()) {
		refusal = err
	}
	eventtest.WantRefused(t, "an unknown language", refusal, codes.InvalidArgument, "MALFORMED")
}

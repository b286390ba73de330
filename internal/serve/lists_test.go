package serve

import (
	"slices"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func BenchmarkCountLists(b *testing.B) {
	upload := gatewayv1.DeliverRequest_builder{Statements: slices.Repeat([]*gatewayv1.SignedStatement{{}}, 500)}.Build()
	b.ReportAllocs()
	for b.Loop() {
		if err := countLists(upload.ProtoReflect()); err != nil {
			b.Fatal(err)
		}
	}
}

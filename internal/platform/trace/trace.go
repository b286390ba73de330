// Package trace uses OpenTelemetry to trace an upload through the gateway, the log and the services. Call [Start] once per process, and
// [Begin] for each span. Tracing is off unless the standard OTEL_EXPORTER_OTLP environment variables set an endpoint.
//
// A span carries only a name that Pinfold defines and a status code. It never includes the contents of a request, response, error or fact,
// because those contain wearer and pin ids.
package trace

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// Header names the header, of a call or of a message in the log, that says to which span what it carries belongs: W3C Trace Context.
const Header = "traceparent"

// on says that spans are sent somewhere. Where they are not, what a caller says of its own must not get into the log.
var on atomic.Bool

// stopTimeout is how long a process that ends may take to send its last spans.
const stopTimeout = 2 * time.Second

// Start sends spans where OTEL_EXPORTER_OTLP_ENDPOINT or OTEL_EXPORTER_OTLP_TRACES_ENDPOINT says, by gRPC, until stop is called. Without
// either it does nothing. The other standard variables count too: OTEL_TRACES_SAMPLER, say.
func Start(ctx context.Context, service string, logger *slog.Logger) (stop func(), err error) {
	if cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"), os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT")) == "" {
		return func() {}, nil
	}
	exporter, err := otlptracegrpc.New(ctx)
	if err != nil {
		return nil, fmt.Errorf("traces: %w", err)
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) { logger.Warn("cannot export traces", "error", err) }))
	named := resource.NewSchemaless(attribute.String("service.name", cmp.Or(os.Getenv("OTEL_SERVICE_NAME"), "pinfold "+service)))
	provider := sdk.NewTracerProvider(sdk.WithBatcher(exporter), sdk.WithResource(named))
	otel.SetTracerProvider(provider)
	on.Store(true)
	return func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
		defer cancel()
		if err := provider.Shutdown(ctx); err != nil {
			logger.Warn("cannot export the final traces", "error", err)
		}
	}, nil
}

// Of returns what Header is to say so that something belongs to the span of the context; "" = there is none.
func Of(ctx context.Context) string {
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return ""
	}
	carrier := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(ctx, carrier)
	return carrier[Header]
}

// Begin begins a span of that name within the one that the header names, or else within that of the context. It ends with the code of a
// call, "OK" where all went well.
func Begin(ctx context.Context, header, name string) (within context.Context, end func(code string)) {
	if !on.Load() {
		return ctx, func(string) {}
	}
	if header != "" {
		ctx = propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{Header: header})
	}
	ctx, span := otel.Tracer("pinfold").Start(ctx, name)
	return ctx, func(code string) {
		if code != "OK" {
			span.SetStatus(codes.Error, code)
		}
		span.End()
	}
}

// Incoming returns the header of a call that came in; "" = it has none.
func Incoming(ctx context.Context) string {
	if all := metadata.ValueFromIncomingContext(ctx, Header); len(all) > 0 {
		return all[0]
	}
	return ""
}

// Calls has the calls of a connection carry the header.
func Calls() grpc.DialOption {
	return grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn, call grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		if of := Of(ctx); of != "" {
			ctx = metadata.AppendToOutgoingContext(ctx, Header, of)
		}
		return call(ctx, method, req, reply, conn, opts...)
	})
}

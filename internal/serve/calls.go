package serve

import (
	"context"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"pinfold/internal/platform/trace"
)

// calls counts the gRPC calls of one server, streams at their end. Methods that the server does not have reach no
// interceptor, so that callers cannot invent labels.
type calls struct {
	total   *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	errors  *outbound
}

func newCalls(errors *outbound) *calls {
	return &calls{
		errors: errors,
		total: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "pinfold_grpc_calls_total", Help: "Completed gRPC calls, including streams, by method and status code.",
		}, []string{"method", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "pinfold_grpc_call_seconds", Help: "Duration of gRPC calls, by method. A stream is measured until it ends.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, maxDeadline.Seconds()},
		}, []string{"method"}),
	}
}

func (c *calls) collectors() []prometheus.Collector {
	return []prometheus.Collector{c.total, c.seconds}
}

func (c *calls) ended(method string, began time.Time, err error) {
	method = strings.TrimPrefix(method, "/")
	c.total.WithLabelValues(method, status.Code(err).String()).Inc()
	c.seconds.WithLabelValues(method).Observe(time.Since(began).Seconds())
}

func (c *calls) unary(ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	growStack(false)
	began := time.Now()
	ctx, end := traced(ctx, info.FullMethod)
	resp, err := handler(ctx, req)
	err = c.errors.public(info.FullMethod, err)
	c.ended(info.FullMethod, began, err)
	end(status.Code(err).String())
	return resp, err
}

// traced begins the span of a call. Gateways ask each second how a service is, which is none; streams have none either, since they last.
func traced(ctx context.Context, method string) (within context.Context, end func(code string)) {
	if strings.HasPrefix(method, "/grpc.health.v1.") {
		return ctx, func(string) {}
	}
	return trace.Begin(ctx, trace.Incoming(ctx), method)
}

package cmdutil

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"pinfold/internal/platform/file"
	"pinfold/internal/platform/retry"
)

// WithSecret sends the services' shared secret with every call.
func WithSecret(secret string) grpc.DialOption { return grpc.WithPerRPCCredentials(Bearer(secret)) }

// Bearer is a bearer token that is sent with every call on a connection.
type Bearer string

// GetRequestMetadata implements credentials.PerRPCCredentials.
func (b Bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(b)}, nil
}

// RequireTransportSecurity implements credentials.PerRPCCredentials. Services listen in plain text on loopback alone.
func (Bearer) RequireTransportSecurity() bool { return false }

const (
	// maxStatus is the largest answer that is read, in bytes.
	maxStatus = 1 << 20
)

// GetJSON fetches a path from a local admin listener and decodes the response, even if its status is an error.
func GetJSON(ctx context.Context, address, path string, into any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+path, http.NoBody)
	if err != nil {
		return err
	}
	// No proxy, which would not reach this machine, and no connection that outlives the answer.
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	err = json.NewDecoder(file.Limit(resp.Body, "the response from "+address, maxStatus)).Decode(into)
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", address, resp.Status)
	}
	return err
}

// DialLocal connects to a service on this machine, without TLS unless the options add it.
func DialLocal(address string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	return grpc.NewClient("passthrough:///"+address, append([]grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}, options...)...)
}

// healthPoll is how often a service is asked whether it serves yet.
const healthPoll = 20 * time.Millisecond

// AwaitServing waits until the service at the address reports that it is serving.
func AwaitServing(ctx context.Context, address string, options ...grpc.DialOption) error {
	conn, err := DialLocal(address, options...)
	if err != nil {
		return err
	}
	defer conn.Close()
	return AwaitServingConn(ctx, conn)
}

// AwaitServingConn waits until the service behind a connection reports that it is serving.
func AwaitServingConn(ctx context.Context, conn grpc.ClientConnInterface) error {
	for {
		answer, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.WaitForReady(true))
		if err == nil && answer.GetStatus() == grpc_health_v1.HealthCheckResponse_SERVING {
			return nil
		}
		if !retry.Sleep(ctx, healthPoll) {
			return ctx.Err()
		}
	}
}

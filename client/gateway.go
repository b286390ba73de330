package client

import (
	"context"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/keepalive"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// MaxUpload is the maximum number of statements in one call to [Session.Deliver].
	MaxUpload = 500
	// MaxRegister is the maximum number of pins in one call to [Operator.Register].
	MaxRegister = 1000

	// window is how much of answers may be on its way, in bytes: enough for 10 MB a second from 100 ms away. Without one of its own, gRPC
	// measures the connection by a ping behind each answer, which keeps the radio of a phone awake, and the gateway busy.
	window = 1 << 20

	// keepaliveAfter is how long a connection with an open call may be silent before the client pings it. A gateway pings after one minute,
	// so a healthy connection needs no further pings. keepaliveTimeout limits the wait for the reply.
	keepaliveAfter, keepaliveTimeout = 70 * time.Second, 20 * time.Second
)

// Gateway is a client for a Pinfold gateway. Its methods make the calls that need no authentication, including the calls that open a
// session. Authenticated calls are methods of [Session] and [Operator]. A Gateway is safe for concurrent use.
type Gateway struct {
	conn    grpc.ClientConnInterface
	gateway gatewayv1.GatewayServiceClient
	close   func() error
}

// Dial returns a client for the gateway at address, which has the form host:port. The client connects on the first call and reconnects
// automatically. It uses TLS, except that it uses plain text for localhost and loopback addresses. See [TrustCA] for a private certificate
// authority. The options are passed to [grpc.NewClient].
//
// The address may be a comma-separated list of gateways of the same Games. The client then distributes sessions over the gateways, and
// sends calls without a session to each gateway in turn. If a gateway does not respond to a unary call, the client tries another gateway
// before the call's deadline. Plain text is used only if all addresses are local.
//
// A connection that dies silently, for example when a phone changes networks, is detected within 90 s and replaced.
func Dial(address string, options ...grpc.DialOption) (*Gateway, error) {
	addresses := strings.Split(address, ",")
	for i := range addresses {
		addresses[i] = strings.TrimSpace(addresses[i])
	}
	by, err := credentialsFor(addresses)
	if err != nil {
		return nil, err
	}
	target := "passthrough:///" + addresses[0]
	if len(addresses) > 1 {
		target = gatewaysScheme + ":///" + addresses[0]
		options = append(several(addresses), options...)
	}
	// As gRPC does it by itself, a gateway that was away for long would be looked for once in two minutes.
	again := grpc.ConnectParams{MinConnectTimeout: callTimeout, Backoff: backoff.Config{
		BaseDelay: 50 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: 5 * time.Second,
	}}
	conn, err := grpc.NewClient(target, append([]grpc.DialOption{
		grpc.WithTransportCredentials(by), grpc.WithConnectParams(again),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveAfter, Timeout: keepaliveTimeout}),
		grpc.WithStaticStreamWindowSize(window), grpc.WithStaticConnWindowSize(window),
	}, options...)...)
	if err != nil {
		return nil, err
	}
	g := New(conn)
	g.close = conn.Close
	return g, nil
}

// New returns a Gateway that uses an existing connection. The caller remains responsible for closing conn.
func New(conn grpc.ClientConnInterface) *Gateway {
	return &Gateway{conn: conn, gateway: gatewayv1.NewGatewayServiceClient(conn), close: func() error { return nil }}
}

// Conn returns the underlying connection. Pass it to a generated gRPC client to make calls that this package does not wrap.
func (g *Gateway) Conn() grpc.ClientConnInterface { return g.conn }

// Close closes the connection that [Dial] created. It does nothing for a Gateway from [New].
func (g *Gateway) Close() error { return g.close() }

// Games returns the id and schedule of the Games, the log's epoch, the gateway's current time and the event's time zone.
func (g *Gateway) Games(ctx context.Context) (*gatewayv1.GetGamesResponse, error) {
	games, err := g.gateway.GetGames(ctx, &gatewayv1.GetGamesRequest{})
	return games, callError(err)
}

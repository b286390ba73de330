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
	// MaxUpload is the most statements that a gateway takes in one Deliver.
	MaxUpload = 500
	// MaxRegister is the most pins that a gateway takes in one Register.
	MaxRegister = 1000

	// window is how much of answers may be on its way, in bytes: enough for 10 MB a second from 100 ms away. Without one of its own, gRPC
	// measures the connection by a ping behind each answer, which keeps the radio of a phone awake, and the gateway busy.
	window = 1 << 20

	// keepaliveAfter is how long a connection with an open call may be silent before the client pings it. A gateway pings after one minute,
	// so a healthy connection needs no further pings. keepaliveTimeout limits the wait for the reply.
	keepaliveAfter, keepaliveTimeout = 70 * time.Second, 20 * time.Second
)

// Gateway makes the calls for which nobody has to be known, and those that let an app in: see [Session] for all others. Its
// methods may be called at the same time.
type Gateway struct {
	conn    grpc.ClientConnInterface
	gateway gatewayv1.GatewayServiceClient
	close   func() error
}

// Dial returns the gateway at host:port, which is reached when it is first called, and again whenever it was away. It speaks
// TLS, and plain text only to localhost or a loopback address; see [TrustCA]. The options go to [grpc.NewClient].
//
// Several gateways of the same Games, with commas between, are as one: sessions are spread over them, calls without one go round, and
// a call that one gateway does not answer goes to another within its deadline. They are spoken to in plain text only if all are on
// this machine.
//
// A connection that dies silently, as when a phone changes networks, is detected within 90 s and replaced.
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

// New returns the gateway at the other end of a connection that the caller made, and closes.
func New(conn grpc.ClientConnInterface) *Gateway {
	return &Gateway{conn: conn, gateway: gatewayv1.NewGatewayServiceClient(conn), close: func() error { return nil }}
}

// Conn returns the connection, for the calls that have no method here.
func (g *Gateway) Conn() grpc.ClientConnInterface { return g.conn }

// Close ends what Dial began.
func (g *Gateway) Close() error { return g.close() }

// Games returns which Games these are, what time it is there, and the local time.
func (g *Gateway) Games(ctx context.Context) (*gatewayv1.GetGamesResponse, error) {
	games, err := g.gateway.GetGames(ctx, &gatewayv1.GetGamesRequest{})
	return games, callError(err)
}

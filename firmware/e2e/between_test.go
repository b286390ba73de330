//go:build firmware

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client/link"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// between stands between a bridge and its pin, and between the bridge and its gateway. Each frame on the link and each call
// goes through its judge, which passes it on or does not.
type between struct {
	judge   judge
	pin     string // the pin's socket
	socket  string // in place of that
	gateway string // address, in place of the gateway's

	mu     sync.Mutex
	freed  *sync.Cond // of mu: the link is no longer cut, or all is over
	cut    bool
	over   bool
	ends   []net.Conn // of the link that is up
	served sync.WaitGroup
}

// judge decides what becomes of what a bridge and its pin send, and of what a bridge asks of its gateway.
type judge interface {
	// frame passes on a frame, or the first bytes of it. One of the messages is nil.
	frame(toPin *pinv1.ToPin, fromPin *pinv1.FromPin, raw []byte, pass func([]byte))
	// call makes a call, or does not, and returns what is answered.
	call(name string, request any, make func() (any, error)) (any, error)
}

// errAway is what a caller hears of a gateway that is away.
var errAway = status.Error(codes.Unavailable, "the gateway is away")

func startBetween(t *testing.T, p *person, g *games, j judge) *between {
	t.Helper()
	b := &between{judge: j, pin: p.PhoneSocket(), socket: filepath.Join(string(p.Folder), "between")}
	b.freed = sync.NewCond(&b.mu)
	phones, err := net.Listen("unix", b.socket)
	if err != nil {
		t.Fatal(err)
	}
	callers, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	b.gateway = callers.Addr().String()
	server := grpc.NewServer(grpc.UnaryInterceptor(func(ctx context.Context, request any, info *grpc.UnaryServerInfo, make grpc.UnaryHandler) (any, error) {
		name := info.FullMethod[len(filepath.Dir(info.FullMethod))+1:]
		return b.judge.call(name, request, func() (any, error) { return make(inNameOfCaller(ctx), request) })
	}))
	gatewayv1.RegisterGatewayServiceServer(server, frontGateway{to: gatewayv1.NewGatewayServiceClient(g.Conn())})
	gatewayv1.RegisterOperatorServiceServer(server, frontOperator{to: gatewayv1.NewOperatorServiceClient(g.Conn())})
	gatewayv1.RegisterParticipantServiceServer(server, frontPictures{to: g.Conn()})
	gatewayv1.RegisterUpdateServiceServer(server, frontPictures{to: g.Conn()})
	b.served.Add(2)
	go func() { defer b.served.Done(); _ = server.Serve(callers) }() // until it is stopped
	go func() { defer b.served.Done(); b.serve(phones) }()
	t.Cleanup(func() {
		b.end()
		_ = phones.Close()
		server.Stop()
		b.served.Wait()
	})
	return b
}

// inNameOfCaller returns a context for calls with the token that the caller brought.
func inNameOfCaller(ctx context.Context) context.Context {
	brought, _ := metadata.FromIncomingContext(ctx)
	return metadata.NewOutgoingContext(ctx, metadata.MD{"authorization": brought.Get("authorization")})
}

// frontGateway and frontOperator call the gateway for who calls them.
type frontGateway struct {
	gatewayv1.UnimplementedGatewayServiceServer
	to gatewayv1.GatewayServiceClient
}

type frontOperator struct {
	gatewayv1.UnimplementedOperatorServiceServer
	to gatewayv1.OperatorServiceClient
}

func (f frontOperator) RegisterPins(ctx context.Context, r *gatewayv1.RegisterPinsRequest) (*gatewayv1.RegisterPinsResponse, error) {
	return f.to.RegisterPins(ctx, r)
}

func (f frontGateway) GetGames(ctx context.Context, r *gatewayv1.GetGamesRequest) (*gatewayv1.GetGamesResponse, error) {
	return f.to.GetGames(ctx, r)
}

func (f frontGateway) BeginPairing(ctx context.Context, r *gatewayv1.BeginPairingRequest) (*gatewayv1.Begun, error) {
	return f.to.BeginPairing(ctx, r)
}

func (f frontGateway) PairPin(ctx context.Context, r *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	return f.to.PairPin(ctx, r)
}

func (f frontGateway) BeginSession(ctx context.Context, r *gatewayv1.BeginSessionRequest) (*gatewayv1.Begun, error) {
	return f.to.BeginSession(ctx, r)
}

func (f frontGateway) OpenSession(ctx context.Context, r *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	return f.to.OpenSession(ctx, r)
}

func (f frontGateway) RenewSession(ctx context.Context, r *gatewayv1.RenewSessionRequest) (*gatewayv1.Session, error) {
	return f.to.RenewSession(ctx, r)
}

func (f frontGateway) Deliver(ctx context.Context, r *gatewayv1.DeliverRequest) (*gatewayv1.DeliverResponse, error) {
	return f.to.Deliver(ctx, r)
}

func (f frontGateway) WatchFace(r *gatewayv1.GetFaceRequest, out grpc.ServerStreamingServer[gatewayv1.Face]) error {
	in, err := f.to.WatchFace(inNameOfCaller(out.Context()), r)
	return forward(in, out, err)
}

// frontPictures forwards the calls for the picture and the marks.
type frontPictures struct {
	gatewayv1.UnimplementedParticipantServiceServer
	gatewayv1.UnimplementedUpdateServiceServer
	to grpc.ClientConnInterface
}

func (f frontPictures) GetWornPicture(ctx context.Context, r *gatewayv1.GetWornPictureRequest) (*gatewayv1.GetWornPictureResponse, error) {
	return gatewayv1.NewParticipantServiceClient(f.to).GetWornPicture(ctx, r)
}

func (f frontPictures) WatchUpdates(r *gatewayv1.WatchUpdatesRequest, out grpc.ServerStreamingServer[gatewayv1.Update]) error {
	in, err := gatewayv1.NewUpdateServiceClient(f.to).WatchUpdates(inNameOfCaller(out.Context()), r)
	return forward(in, out, err)
}

// forward copies a stream until it fails. err is the result of opening it.
func forward[M any](in grpc.ServerStreamingClient[M], out grpc.ServerStreamingServer[M], err error) error {
	for err == nil {
		var message *M
		if message, err = in.Recv(); err == nil {
			err = out.Send(message)
		}
	}
	return err
}

// serve serves one bridge after the other.
func (b *between) serve(phones net.Listener) {
	for {
		phone, err := phones.Accept()
		if err != nil {
			return
		}
		pin, err := b.reach(phone)
		if err != nil {
			_ = phone.Close() // the bridge comes again
			continue
		}
		var both sync.WaitGroup
		both.Go(func() { b.relay(phone, pin, true) })
		both.Go(func() { b.relay(pin, phone, false) })
		both.Wait()
	}
}

// reach connects a phone to the pin, as soon as the link is not cut.
func (b *between) reach(phone net.Conn) (net.Conn, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.cut && !b.over {
		b.freed.Wait()
	}
	if b.over {
		return nil, net.ErrClosed
	}
	pin, err := net.Dial("unix", b.pin)
	if err == nil {
		b.ends = []net.Conn{phone, pin}
	}
	return pin, err
}

// relay gives each frame to the judge, byte for byte as it came, until one end is closed, and closes the other.
func (b *between) relay(from, to net.Conn, toPin bool) {
	defer from.Close()
	defer to.Close()
	in, decoder := bufio.NewReader(from), link.NewDecoder(link.MaxMessage)
	var raw []byte
	for {
		octet, err := in.ReadByte()
		if err != nil {
			return
		}
		raw = append(raw, octet)
		payload := decoder.Decode(octet)
		if payload == nil {
			continue
		}
		asked, said := &pinv1.ToPin{}, &pinv1.FromPin{}
		if toPin {
			said, err = nil, proto.Unmarshal(payload, asked)
		} else {
			asked, err = nil, proto.Unmarshal(payload, said)
		}
		if err != nil {
			panic(fmt.Sprintf("%x is no message: %v", payload, err)) // neither a bridge nor a pin sends such
		}
		b.judge.frame(asked, said, raw, func(part []byte) { _, _ = to.Write(part) }) // it may be closed already
		raw = nil
	}
}

// hangUp cuts the link until mend.
func (b *between) hangUp() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cut = true
	for _, c := range b.ends {
		_ = c.Close() // it may be closed already
	}
}

func (b *between) mend() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.cut = false
	b.freed.Broadcast()
}

func (b *between) end() {
	b.hangUp()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.over = true
	b.freed.Broadcast()
}

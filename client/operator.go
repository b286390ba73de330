package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Operator makes gateway calls on behalf of event staff, authenticated by an operator token. Create one with [Gateway.Operator]. A token
// grants one or more roles: "register", "support", "audit" or "direct". Each method's comment names the role that the method requires, if
// any.
//
// Operator implements [grpc.ClientConnInterface], so generated gRPC clients can use it to make authenticated calls.
type Operator struct {
	conn  grpc.ClientConnInterface
	token func() (string, error)
	calls gatewayv1.OperatorServiceClient
}

// Operator returns a client for the operator API. The token function supplies the operator token; [TokenFile] returns such a function. The
// client calls the function before every request, so that an expired token can be replaced.
func (g *Gateway) Operator(token func() (string, error)) *Operator {
	o := &Operator{conn: g.conn, token: token}
	o.calls = gatewayv1.NewOperatorServiceClient(o)
	return o
}

// maxTokenFile limits the size of a token file, in bytes.
const maxTokenFile = 64 << 10

// TokenFile returns a function that reads an operator token from the file at path. Pass the function to [Gateway.Operator]. The function
// reads the file again on every call, and accepts a token that is wrapped over several lines. `pinfold up` writes such a file to
// keys/operator.token in its data directory.
func TokenFile(path string) func() (string, error) {
	return func() (string, error) {
		saved, err := file.Read(path, maxTokenFile)
		if err != nil {
			return "", fmt.Errorf("operator token: %w", err)
		}
		token, err := text.Token(saved)
		if err != nil {
			return "", fmt.Errorf("operator token: %s: %w", path, err)
		}
		return token, nil
	}
}

// Invoke implements [grpc.ClientConnInterface]. It adds the operator token to a unary call.
func (o *Operator) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	token, err := o.token()
	if err != nil {
		return err
	}
	return o.conn.Invoke(withToken(ctx, token), method, args, reply, options...)
}

// NewStream implements [grpc.ClientConnInterface]. It adds the operator token to a streaming call.
func (o *Operator) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	token, err := o.token()
	if err != nil {
		return nil, err
	}
	return o.conn.NewStream(withToken(ctx, token), desc, method, options...)
}

// Register atomically adds the pins with the given public keys to the roster. It accepts at most [MaxRegister] keys. A pin that is already
// registered is not an error. The call requires the "register" role.
func (o *Operator) Register(ctx context.Context, keys ...PublicKey) error {
	_, err := o.register(ctx, keys)
	return err
}

func (o *Operator) register(ctx context.Context, keys []PublicKey) (registered int, err error) {
	var b gatewayv1.RegisterPinsRequest_builder
	for _, key := range keys {
		b.Pins = append(b.Pins, gatewayv1.Registration_builder{Pin: key.PinID().String(), PublicKey: key[:]}.Build())
	}
	r, err := o.calls.RegisterPins(ctx, b.Build())
	return int(r.GetRegistered()), callError(err)
}

// RegisterAll registers any number of pins, in batches of [MaxRegister], and returns how many were newly registered. It retries after
// transient errors, and an interrupted call can safely be repeated. The call requires the "register" role.
//
// Both callbacks are optional. After each batch, the callback "done" receives the number of keys processed so far. The callback "failed"
// receives each error that leads to a retry.
func (o *Operator) RegisterAll(ctx context.Context, keys []PublicKey, done func(n int), failed func(error)) (registered int, err error) {
	n := 0
	for some := range slices.Chunk(keys, MaxRegister) {
		if err := Persist(ctx, func(ctx context.Context) error {
			fresh, err := o.register(ctx, some)
			registered += fresh
			return err
		}, failed); err != nil {
			return registered, err
		}
		if n += len(some); done != nil {
			done(n)
		}
	}
	return registered, nil
}

// State returns activity totals and the health of each component, as seen by one gateway. The call requires the "support", "audit" or
// "direct" role.
func (o *Operator) State(ctx context.Context) (*gatewayv1.GetStateResponse, error) {
	r, err := o.calls.GetState(ctx, &gatewayv1.GetStateRequest{})
	return r, callError(err)
}

// PinCode creates a one-time code that lets an app register a software pin with [Gateway.RegisterSoftwarePin]. The "lasts" argument is the
// code's lifetime; 0 means one day. The call requires the "register" role.
func (o *Operator) PinCode(ctx context.Context, lasts time.Duration) (code string, err error) {
	r, err := o.calls.MakePinCode(ctx, gatewayv1.MakePinCodeRequest_builder{LastsS: int64(lasts / time.Second)}.Build())
	return r.GetCode(), callError(err)
}

// PairingCode creates a one-time code for a wearer who has lost every pin and every app. An app passes the code to [Gateway.BeginWithCode]
// to pair a new pin with that wearer. The "lasts" argument is the code's lifetime; 0 means one hour. The call requires the "support" role.
func (o *Operator) PairingCode(ctx context.Context, wearer WearerID, lasts time.Duration) (code string, err error) {
	r, err := o.calls.MakePairingCode(ctx, gatewayv1.MakePairingCodeRequest_builder{Wearer: wearer.String(), LastsS: int64(lasts / time.Second)}.Build())
	return r.GetCode(), callError(err)
}

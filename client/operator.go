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

// Operator makes the calls of those who run the Games. It is a connection too, as [Session] is.
type Operator struct {
	conn  grpc.ClientConnInterface
	token func() (string, error)
	calls gatewayv1.OperatorServiceClient
}

// Operator returns what makes the calls of the operator whose token that is. It is asked for it at each call, since tokens end:
// see [TokenFile].
func (g *Gateway) Operator(token func() (string, error)) *Operator {
	o := &Operator{conn: g.conn, token: token}
	o.calls = gatewayv1.NewOperatorServiceClient(o)
	return o
}

// maxTokenFile limits the size of a token file, in bytes.
const maxTokenFile = 64 << 10

// TokenFile returns the token in a file, as it is at each call. The token may be wrapped over several lines.
// `pinfold up` keeps one in DIR/keys/operator.token.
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

// Invoke implements [grpc.ClientConnInterface].
func (o *Operator) Invoke(ctx context.Context, method string, args, reply any, options ...grpc.CallOption) error {
	token, err := o.token()
	if err != nil {
		return err
	}
	return o.conn.Invoke(withToken(ctx, token), method, args, reply, options...)
}

// NewStream implements [grpc.ClientConnInterface].
func (o *Operator) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	token, err := o.token()
	if err != nil {
		return nil, err
	}
	return o.conn.NewStream(withToken(ctx, token), desc, method, options...)
}

// Register admits the pins with these keys to the Games, all of them or none, at most [MaxRegister]. Pins that are registered
// already are no error. It takes the role register.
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

// RegisterAll admits any number of pins, and returns how many were not there before. While the gateway is away it tries again, and
// tells failed, if that is not nil; done, if not nil, is told how many it has come to. What was cut off is begun again without harm.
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

// State returns how the Games are doing, as one gateway sees it. It takes the role support, audit or direct.
func (o *Operator) State(ctx context.Context) (*gatewayv1.GetStateResponse, error) {
	r, err := o.calls.GetState(ctx, &gatewayv1.GetStateRequest{})
	return r, callError(err)
}

// PinCode gives out a one-time code for a software pin, which is good for so long, 0 = a day. It takes the role register.
func (o *Operator) PinCode(ctx context.Context, lasts time.Duration) (code string, err error) {
	r, err := o.calls.MakePinCode(ctx, gatewayv1.MakePinCodeRequest_builder{LastsS: int64(lasts / time.Second)}.Build())
	return r.GetCode(), callError(err)
}

// PairingCode gives out a one-time code with which a new pin is paired with a wearer who has lost every pin and every app, good for
// so long, 0 = an hour. It takes the role support.
func (o *Operator) PairingCode(ctx context.Context, wearer WearerID, lasts time.Duration) (code string, err error) {
	r, err := o.calls.MakePairingCode(ctx, gatewayv1.MakePairingCodeRequest_builder{Wearer: wearer.String(), LastsS: int64(lasts / time.Second)}.Build())
	return r.GetCode(), callError(err)
}

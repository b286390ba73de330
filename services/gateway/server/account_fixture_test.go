package server

import (
	"context"
	"errors"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/serve/gate"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// accounts is two gateways that share a log, a vault and a clock.
type accounts struct {
	t        *testing.T
	log      *eventlog.Memory
	gateways [2]*testGateway
	clock    atomic.Int64
	calls    atomic.Uint32
	// failAppend, if set, is called instead of the next write to the log.
	failAppend atomic.Pointer[context.CancelFunc]
	// direct sends each call to the other gateway. repeating does the same, and sends each step of a redemption to both.
	direct, repeating *client.Gateway
}

func startAccounts(t *testing.T, guestPins int) *accounts {
	t.Helper()
	t.Parallel()
	f := &accounts{t: t}
	f.log = gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
		if cancel := f.failAppend.Swap(nil); cancel != nil {
			(*cancel)()
			return eventlog.Lost
		}
		return eventlog.NoFault
	}})
	f.clock.Store(int64(gatewaytest.Now()))
	sharedVault := withVault(t)
	for i := range f.gateways {
		f.gateways[i] = startGateway(t, f.log, sharedVault, func(c *Config) {
			c.Now = func() fact.UnixMilli { return fact.UnixMilli(f.clock.Add(1)) }
			c.Sessions.GuestPins = guestPins
		})
	}
	f.direct, f.repeating = client.New(alternating{f: f}), client.New(alternating{f: f, repeat: true})
	f.settle()
	return f
}

// settle waits until both gateways have seen every write to the log and the vault.
func (f *accounts) settle() {
	f.t.Helper()
	for _, a := range f.gateways {
		if err := a.Barrier.CatchUp(f.t.Context()); err != nil {
			f.t.Fatal(err)
		}
		until(func() bool { // looking for an unknown session brings the vault up to date
			_, err := sessionstore.Find(f.t.Context(), a.Vault, fact.SessionID{1})
			return errors.Is(err, vault.ErrNone)
		})
	}
}

func (f *accounts) advance(d time.Duration) { f.clock.Add(d.Milliseconds()) }

// alternating is a connection that calls the gateways in turn, without a network.
type alternating struct {
	grpc.ClientConnInterface
	f      *accounts
	repeat bool
}

func (c alternating) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	if name := path.Base(method); c.repeat && slices.Contains([]string{"BeginRedemption", "Redeem", "MoveAccount"}, name) {
		if _, err := c.call(ctx, method, request); err != nil { // the response is lost
			return err
		}
	}
	response, err := c.call(ctx, method, request)
	if err == nil {
		proto.Merge(reply.(proto.Message), response)
	}
	return err
}

func (c alternating) call(ctx context.Context, method string, request any) (proto.Message, error) {
	a := c.f.gateways[c.f.calls.Add(1)%2]
	until(func() bool { return a.Vault.Ready() == nil })
	sent, _ := metadata.FromOutgoingContext(ctx)
	caller, err := a.Auth.Identify(ctx, strings.TrimPrefix(strings.Join(sent.Get("authorization"), ""), "Bearer "))
	if err != nil {
		return nil, err
	}
	out := reflect.ValueOf(a.gatewayService).MethodByName(path.Base(method)).Call([]reflect.Value{reflect.ValueOf(gate.WithCaller(ctx, caller)), reflect.ValueOf(request)})
	err, _ = out[1].Interface().(error)
	return out[0].Interface().(proto.Message), err
}

// device is a phone pin with its app.
type device struct {
	*client.Session
	pin  *client.Pin
	app  *client.App
	next string // replaces the recovery code that it redeems
}

func newDevice() *device {
	return &device{pin: client.NewPin(), app: client.NewApp(), next: client.NewRecoveryCode()}
}

func (d *device) prove(c client.Challenge) client.Signed { return d.pin.Prove(c, 0) }

func (d *device) redeem(ctx context.Context, g *client.Gateway, code string) (err error) {
	d.Session, err = g.Redeem(ctx, d.app, client.Redemption{Code: code, Key: d.pin.Key(), Prove: d.prove, NextCode: d.next})
	return err
}

// redeem redeems the code on a new device, repeating every step at the other gateway.
func (f *accounts) redeem(code string) *device {
	f.t.Helper()
	d := newDevice()
	f.must(d.redeem(f.t.Context(), f.repeating, code))
	f.settle()
	return d
}

// refuses checks that a new device cannot redeem the code.
func (f *accounts) refuses(code string, reason gatewayv1.Reason) {
	f.t.Helper()
	f.fails(newDevice().redeem(f.t.Context(), f.direct, code), reason)
}

// interrupt redeems the code until the write to the log, which is lost together with the call.
func (f *accounts) interrupt(d *device, code string) {
	f.t.Helper()
	ctx, cancel := context.WithCancel(f.t.Context())
	defer cancel()
	f.failAppend.Store(&cancel)
	if err := d.redeem(ctx, f.direct, code); err == nil || f.failAppend.Load() != nil {
		f.t.Fatalf("got %v, want a failure at the write to the log", err)
	}
}

func (f *accounts) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *accounts) fails(err error, reason gatewayv1.Reason) {
	f.t.Helper()
	if client.ReasonOf(err) != reason {
		f.t.Fatalf("got %v, want %v", err, reason)
	}
}

func (f *accounts) joinCode() string {
	f.t.Helper()
	r, err := f.gateways[0].MakePinCode(gatewaytest.AsOperator(f.t.Context()), &gatewayv1.MakePinCodeRequest{})
	f.must(err)
	return r.GetCode()
}

func (f *accounts) deskCode(d *device) string {
	f.t.Helper()
	r, err := f.gateways[0].MakePairingCode(gatewaytest.AsOperator(f.t.Context()), gatewayv1.MakePairingCodeRequest_builder{Wearer: d.Wearer().String()}.Build())
	f.must(err)
	return r.GetCode()
}

func (f *accounts) deviceCode(d *device) string {
	f.t.Helper()
	code, _, err := d.DeviceCode(f.t.Context())
	f.must(err)
	return code
}

func (f *accounts) recoveryCode(d *device) string {
	f.t.Helper()
	code, err := d.RecoveryCode(f.t.Context())
	f.must(err)
	return code
}

// wantPins compares the account's pins, oldest first, with descriptions such as "JOIN retired". It returns the account.
func (f *accounts) wantPins(d *device, want ...string) *gatewayv1.GetAccountResponse {
	f.t.Helper()
	f.settle()
	account, err := d.Account(f.t.Context())
	f.must(err)
	var got []string
	for _, p := range account.GetPins() {
		text := strings.TrimPrefix(p.GetAddedBy().String(), "CODE_KIND_")
		if p.GetHardware() {
			text += " hardware"
		}
		if p.GetRetired() {
			text += " retired"
		}
		if p.GetPairedMs() == 0 {
			f.t.Errorf("pin %s has no pairing time", p.GetPin())
		}
		got = append(got, text)
	}
	if !slices.Equal(got, want) {
		f.t.Fatalf("got pins %q, want %q", got, want)
	}
	return account
}

// hardware registers a hardware pin and opens its session with the challenge from begin.
func (f *accounts) hardware(begin func(*device) (client.Begun, error)) *device {
	f.t.Helper()
	p := gatewaytest.NewPerson("hardware")
	_, err := gatewaytest.Register(f.t.Context(), f.gateways[0], p)
	f.must(err)
	d := &device{pin: p.Pin, app: client.NewApp()}
	begun, err := begin(d)
	f.must(err)
	d.Session, err = f.direct.Open(f.t.Context(), d.app, begun, d.prove(begun.Challenge))
	f.must(err)
	f.settle()
	return d
}

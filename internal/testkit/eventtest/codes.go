package eventtest

import (
	"context"
	"errors"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// CodeHolder is a phone that has redeemed a code.
type CodeHolder struct {
	Person
	Code string
}

// Event issues and redeems one-time codes at a gateway. Every error fails the test.
type Event struct {
	*Apps
	T      *testing.T
	Issuer *client.Operator // issues the codes; if it is nil, each code gets a new token
}

func (e Event) desk() *client.Operator {
	if e.Issuer != nil {
		return e.Issuer
	}
	return e.OperatorWith(e.T, "register", "support")
}

// Must fails the test on an error.
func (e Event) Must(err error) {
	e.T.Helper()
	NoError(e.T, err)
}

func (e Event) issued(code string, err error) string {
	e.T.Helper()
	e.Must(err)
	return code
}

// JoinCode issues a join code.
func (e Event) JoinCode() string {
	e.T.Helper()
	return e.issued(e.desk().PinCode(e.T.Context(), 0))
}

// DeskCode issues a desk recovery code for the holder's account.
func (e Event) DeskCode(h *CodeHolder) string {
	e.T.Helper()
	r, err := gatewayv1.NewOperatorServiceClient(e.desk()).MakePairingCode(e.T.Context(), gatewayv1.MakePairingCodeRequest_builder{Wearer: h.Wearer.String()}.Build())
	return e.issued(r.GetCode(), err)
}

// DeviceCode issues a code that adds a device to the holder's account.
func (e Event) DeviceCode(h *CodeHolder) string {
	e.T.Helper()
	code, _, err := h.Session.Over(e.Gateway).DeviceCode(e.T.Context())
	return e.issued(code, err)
}

// RecoveryCode issues the holder's recovery code.
func (e Event) RecoveryCode(h *CodeHolder) string {
	e.T.Helper()
	return e.issued(h.Session.Over(e.Gateway).RecoveryCode(e.T.Context()))
}

func (e Event) try(pin *client.Pin, code string) (*client.Session, error) {
	return e.Redeem(e.T.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

// RedeemOnNewPhone redeems a code on a new phone.
func (e Event) RedeemOnNewPhone(code string) *CodeHolder {
	e.T.Helper()
	pin := client.NewPin()
	session, err := e.try(pin, code)
	e.Must(err)
	return &CodeHolder{Person{Wearer: session.Wearer(), Pin: pin, Session: session}, code}
}

// Returns checks that the holder's code opens the same account as before, and only for the holder's key.
func (e Event) Returns(name string, h *CodeHolder) {
	e.T.Helper()
	e.Refuses(name+", for another key", client.NewPin(), h.Code, gatewayv1.Reason_REASON_CODE_SPENT)
	session, err := e.try(h.Pin, h.Code)
	if err != nil || session.Wearer() != h.Wearer {
		e.T.Fatalf("%s: got %v, want a session of the same wearer", name, err)
	}
	h.Session = session
}

// Refuses checks that redeeming the code fails for this reason.
func (e Event) Refuses(name string, pin *client.Pin, code string, reason gatewayv1.Reason) {
	e.T.Helper()
	if _, err := e.try(pin, code); client.ReasonOf(err) != reason {
		e.T.Errorf("%s: got %v, want %v", name, err, reason)
	}
}

// WantSessionEnded checks the metadata from which a page learns whether it may sign in again without asking.
func (e Event) WantSessionEnded(name string, s *client.Session, want string) {
	e.T.Helper()
	_, err := s.Over(e.Gateway).Account(e.T.Context())
	got := ""
	for _, detail := range status.Convert(errors.Unwrap(err)).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			got = info.GetMetadata()["session"]
		}
	}
	if client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED || got != want {
		e.T.Errorf("%s: got %v, want SESSION_ENDED with session=%q", name, err, want)
	}
}

// Invite creates a movable invitation, or finds the one with this name.
func (e Event) Invite(name, organisation string) (id, code string) {
	e.T.Helper()
	code = client.NewCode()
	attendee := gatewayv1.Attendee_builder{Name: name, Organisation: organisation, Email: "private@example.org"}.Build()
	request := gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{
		gatewayv1.NewInvitation_builder{Identity: name, Attendee: attendee, Code: code, Movable: true}.Build(),
	}}
	r, err := gatewayv1.NewInvitationServiceClient(e.Desk).CreateInvitations(e.T.Context(), request.Build())
	e.Must(err)
	return r.GetResults()[0].GetId(), code
}

// RedeemInApp is like RedeemOnNewPhone, but repeats the call after a transient error.
func (e Event) RedeemInApp(code string) App {
	e.T.Helper()
	a := App{T: e.T, Device: client.NewPin()}
	Retried(e.T, func(context.Context) (err error) { a.Session, err = e.try(a.Device, code); return err })
	return a
}

// WantCodes checks that the named codes are all valid, or all spent. The connection must send no token.
func (e Event) WantCodes(conn grpc.ClientConnInterface, valid bool, named map[string]string) {
	e.T.Helper()
	for name, code := range named {
		_, err := gatewayv1.NewAccountServiceClient(conn).InspectCode(e.T.Context(), gatewayv1.InspectCodeRequest_builder{Code: code}.Build())
		if !valid {
			WantRefused(e.T, name, err, codes.FailedPrecondition, "CODE_SPENT")
			e.Refuses(name, client.NewPin(), code, gatewayv1.Reason_REASON_CODE_SPENT)
		} else if err != nil {
			e.T.Errorf("%s: %v", name, err)
		}
	}
}

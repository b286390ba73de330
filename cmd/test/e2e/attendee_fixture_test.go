package e2e

import (
	"context"
	"iter"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// attendeeEvent is a server whose web address stays the same across restarts.
type attendeeEvent struct {
	harness.CodeEvent
	web string
}

func startAttendeeEvent(t *testing.T) *attendeeEvent {
	t.Helper()
	e := &attendeeEvent{CodeEvent: harness.CodeEvent{T: t}, web: harness.FreeAddress(t)}
	e.serve(t.TempDir())
	return e
}

func (e *attendeeEvent) serve(data string) {
	e.T.Helper()
	e.Start(data, func(c *servecmd.UpCommand) { c.HTTP = e.web })
}

func (e *attendeeEvent) invitation() string { return "http://" + e.web + "/#pin=" + e.JoinCode() }

func (e *attendeeEvent) newDir() string { return filepath.Join(e.T.TempDir(), "account") }

// testAttendee is an attendee with an open update stream.
type testAttendee struct {
	*client.Attendee
	t     *testing.T
	dir   string
	next  func() (client.State, error, bool)
	state client.State
}

// join creates an attendee who shares a name.
func (e *attendeeEvent) join(name string, options ...grpc.DialOption) *testAttendee {
	e.T.Helper()
	a := e.open(e.newDir(), e.invitation(), options...)
	e.Must(a.ShareName(e.T.Context(), name))
	return a
}

func (e *attendeeEvent) open(dir, invitation string, options ...grpc.DialOption) *testAttendee {
	e.T.Helper()
	ctx, cancel := context.WithTimeout(e.T.Context(), harness.Timeout)
	e.T.Cleanup(cancel)
	a, err := client.Join(ctx, dir, invitation, options...)
	e.Must(err)
	next, stop := iter.Pull2(a.Updates(ctx))
	e.T.Cleanup(func() {
		stop()
		_ = a.Close() // some tests have closed it already
	})
	return &testAttendee{Attendee: a, t: e.T, dir: dir, next: next}
}

// await reads updates until the state meets a condition.
func (a *testAttendee) await(what string, holds func(client.State) bool) client.State {
	a.t.Helper()
	for !holds(a.state) {
		state, err, open := a.next()
		if err != nil || !open {
			a.t.Fatalf("the updates ended before %s: %v", what, err)
		}
		a.state = state
	}
	return a.state
}

func (a *testAttendee) awaitFriend(name string) {
	a.t.Helper()
	a.await("a friend called "+name, func(s client.State) bool {
		for _, friend := range s.Friends {
			if friend.GetCard().GetName() == name {
				return true
			}
		}
		return false
	})
}

func (a *testAttendee) awaitRequests(n int) client.State {
	a.t.Helper()
	return a.await("the requests", func(s client.State) bool { return len(s.Requests) == n })
}

func (a *testAttendee) wantOneSession() {
	a.t.Helper()
	var list *gatewayv1.ListSessionsResponse
	err := a.Do(a.t.Context(), func(ctx context.Context, s *client.Session) (err error) {
		list, err = gatewayv1.NewGatewayServiceClient(s).ListSessions(ctx, &gatewayv1.ListSessionsRequest{})
		return err
	})
	if err != nil || len(list.GetSessions()) != 1 {
		a.t.Errorf("got the sessions %v, %v, want one", list, err)
	}
}

// befriend has the scanner connect to the issuer's link, and the issuer accept.
func (e *attendeeEvent) befriend(issuer, scanner *testAttendee) {
	e.T.Helper()
	e.Must(scanner.Connect(e.T.Context(), issuer.QRLink()))
	e.Must(issuer.AcceptAll(e.T.Context(), issuer.awaitRequests(1)))
	issuer.awaitRequests(0)
}

// wantCleanAudit stops the server and audits its log. A repeated counter would be a finding.
func (e *attendeeEvent) wantCleanAudit() {
	e.T.Helper()
	e.Stop()
	if report := harness.VerifyJSON(e.T, 0, "--data", e.Data); len(report.Findings) > 0 {
		e.T.Errorf("audit: %v", report.Findings)
	}
}

// intercept returns an option that passes each unary call through f.
func intercept(f func(method string, call func() error) error) grpc.DialOption {
	return grpc.WithUnaryInterceptor(
		func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, call grpc.UnaryInvoker, o ...grpc.CallOption) error {
			return f(method, func() error { return call(ctx, method, req, reply, cc, o...) })
		})
}

func wantErrorWith(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

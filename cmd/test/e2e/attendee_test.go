package e2e

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestAttendeeJourney follows two people from their invitations to an unfriending. Ben loses the first response of every method.
func TestAttendeeJourney(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	var answered sync.Map
	lossy := intercept(func(method string, call func() error) error {
		err := call()
		if _, again := answered.LoadOrStore(method, true); !again {
			return status.Error(codes.Unavailable, "the response was lost")
		}
		return err
	})
	ana, ben := e.join("Ana"), e.join("Ben", lossy)

	t.Log("A request for an offer that Ana never made stays hidden")
	invented, err := client.ParseOffer(ana.QRLink())
	e.Must(err)
	invented.Nonce[0]++
	e.Must(e.join("Cleo").Connect(ctx, invented.String()))
	e.befriend(ana, ben)
	ana.awaitFriend("Ben")
	ben.awaitFriend("Ana")
	e.Must(ben.Connect(ctx, ana.QRLink()))

	t.Log("A second run has the same account, and its change reaches the friend's open stream")
	link := ana.QRLink()
	e.Must(ana.Close())
	ana = e.open(ana.dir, "")
	ana.awaitFriend("Ben")
	e.Must(ana.ShareName(ctx, "Ana Silva"))
	ben.awaitFriend("Ana Silva")
	friends := ben.state.ChangedFriends()
	if len(friends) != 1 {
		t.Fatalf("got the changed friends %v, want Ana", friends)
	}

	t.Log("A former friend needs their own Accept, and a link from the first run still works")
	e.Must(ben.Do(ctx, func(ctx context.Context, s *client.Session) error {
		_, err := s.Unfriend(ctx, friends[0].GetFriendship(), 0)
		return err
	}))
	if s := ben.await("the unfriending", func(s client.State) bool { return len(s.Friends) == 0 }); len(s.ChangedFriends()) != 0 {
		t.Errorf("got the changed friends %v, want none", s.ChangedFriends())
	}
	e.Must(ben.Connect(ctx, link))
	state := ana.awaitRequests(1)
	request, path := slices.Collect(maps.Values(state.Requests))[0], filepath.Join(ana.dir, "account.json")
	before := harness.ReadText(t, path)
	if e.Must(ana.AcceptAll(ctx, state)); harness.ReadText(t, path) != before {
		t.Error("AcceptAll signed a half for a former friend")
	}
	e.Must(ana.Accept(ctx, request))
	ben.awaitFriend("Ana Silva")
	before = harness.ReadText(t, path)
	if e.Must(ana.Accept(ctx, request)); harness.ReadText(t, path) != before {
		t.Error("a repeated Accept signed another half")
	}
	e.wantCleanAudit()
}

func TestAttendeeErrors(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	used, dir := e.invitation(), e.newDir()
	ana := e.open(e.newDir(), used)
	join := func(dir, link string) error {
		_, err := client.Join(ctx, dir, link)
		return err
	}
	wantErrorWith(t, join(dir, used), "use the same directory again")
	wantErrorWith(t, join(dir, "http://"+e.web+"/#pin="+client.NewCode()), "ask for a new code")
	wantErrorWith(t, join(dir, ana.QRLink()), "someone's QR code")
	wantErrorWith(t, join(ana.dir, e.invitation()), "belongs to another invitation")
	wantErrorWith(t, join("", used), "name a directory")
	website := startHTTP2(t, http.NotFoundHandler())
	_, err := client.Join(ctx, dir, website.URL+"/#pin="+client.NewCode(), trust(t, website))
	wantErrorWith(t, err, "check the link")
	_, err = client.Join(ctx, dir, e.invitation(), intercept(func(method string, call func() error) error {
		if filepath.Base(method) == "Redeem" {
			return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_TOO_MANY_PINS, "the limit is reached")
		}
		return call()
	}))
	wantErrorWith(t, err, "raise --guest-pins")

	ben := e.open(dir, e.invitation()) // the refused invitations have not claimed the directory
	wantErrorWith(t, ben.ShareName(ctx, "Ben\x00"), "MALFORMED")
	wantErrorWith(t, ben.Connect(ctx, ben.QRLink()), "your own")
	wantErrorWith(t, ben.Connect(ctx, used), "the link is an invitation")
	wantErrorWith(t, ben.Connect(ctx, "https://pins.example.org/#tap=AQ"), "paste the whole link")
	wantErrorWith(t, ben.Connect(ctx, client.NewPin().Offer(1).String()), "from another event")
	link := ana.QRLink()
	e.Must(ana.Do(ctx, func(ctx context.Context, s *client.Session) error { return s.ReportLost(ctx, s.Pin()) }))
	wantErrorWith(t, ben.Connect(ctx, link), "no longer in use")

	t.Log("The session of a lost pin stays stored, and can still export")
	if err := ana.ShareName(ctx, "Ana"); err == nil || strings.Contains(err.Error(), "join again") {
		t.Errorf("got %v, want an error that does not suggest joining again", err)
	}
	e.Must(e.open(ana.dir, "").Do(ctx, func(ctx context.Context, s *client.Session) error {
		_, err := s.ExportMe(ctx)
		return err
	}))

	t.Log("After a sign-out, only Join signs in again")
	e.Must(ben.Do(ctx, func(ctx context.Context, s *client.Session) error { return s.End(ctx) }))
	for _, err = range ben.Updates(ctx) { // the last item has the error
	}
	wantErrorWith(t, err, "join again")
	ben = e.open(dir, "")
	e.Must(ben.ShareName(ctx, "Ben"))

	cleo := e.join("Cleo")
	eventtest.SetQRTaps(t, e.OperatorWith(t, "direct"), false, 0)
	wantErrorWith(t, ben.Connect(ctx, cleo.QRLink()), "enable QR taps")
}

// TestAttendeeCrashes stops an app before and after each of its calls. The next run must finish the journey with the same invitation.
func TestAttendeeCrashes(t *testing.T) {
	t.Parallel()
	e := startAttendeeEvent(t)
	ana := e.join("Ana")
	for point := int32(1); ; point++ {
		dir, invitation, name := e.newDir(), e.invitation(), fmt.Sprint("Ben ", point)
		run := func(ctx context.Context, options ...grpc.DialOption) error {
			ben, err := client.Join(ctx, dir, invitation, options...)
			if err != nil {
				return err
			}
			defer ben.Close()
			return errors.Join(ben.ShareName(ctx, name), ben.Connect(ctx, ana.QRLink()))
		}
		ctx, crash := context.WithCancel(t.Context())
		var passed atomic.Int32
		crashed := func() bool {
			if passed.Add(1) >= point {
				crash()
			}
			return ctx.Err() != nil
		}
		err := run(ctx, intercept(func(_ string, call func() error) error {
			if crashed() {
				return context.Canceled
			}
			if err := call(); !crashed() {
				return err
			}
			return context.Canceled
		}))
		crash()
		if err == nil {
			if point < 14 {
				t.Errorf("the journey has %d crash points, want two for each of at least seven calls", point-1)
			}
			break
		}
		e.Must(run(t.Context()))
		e.Must(ana.AcceptAll(t.Context(), ana.awaitRequests(1)))
		ana.awaitFriend(name)
		ana.awaitRequests(0)
	}
	e.wantCleanAudit()
}

// TestAttendeeSendsStoredHalf checks that the next run delivers a half that was signed but never sent.
func TestAttendeeSendsStoredHalf(t *testing.T) {
	t.Parallel()
	e := startAttendeeEvent(t)
	ctx, crash := context.WithCancel(t.Context())
	defer crash()
	ana, ben := e.join("Ana"), e.join("Ben", intercept(func(method string, call func() error) error {
		if filepath.Base(method) == "Deliver" {
			crash()
			return status.Error(codes.Unavailable, "offline")
		}
		return call()
	}))
	if err := ben.Connect(ctx, ana.QRLink()); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the context's error", err)
	}
	e.Must(ben.Close())
	e.open(ben.dir, "")
	ana.awaitRequests(1)
}

// TestAttendeeRepeatedAccept checks that Accept does not report success for a stored half that the server never received.
func TestAttendeeRepeatedAccept(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	var online atomic.Bool
	ben, ana := e.join("Ben"), e.join("Ana", intercept(func(method string, call func() error) error {
		if filepath.Base(method) == "Deliver" && !online.Load() {
			return status.Error(codes.PermissionDenied, "blocked")
		}
		return call()
	}))
	e.Must(ben.Connect(ctx, ana.QRLink()))
	request := slices.Collect(maps.Values(ana.awaitRequests(1).Requests))[0]
	wantErrorWith(t, ana.Accept(ctx, request), "blocked")
	wantErrorWith(t, ana.Accept(ctx, request), "blocked")
	online.Store(true)
	e.Must(ana.Accept(ctx, request))
	ben.awaitFriend("Ana")
}

// TestAttendeesShareDirectory has several apps join and sign at once with one directory.
func TestAttendeesShareDirectory(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	dir, invitation := e.newDir(), e.invitation()
	others := []*testAttendee{e.join("Ben"), e.join("Cleo"), e.join("Dan")}
	var apps sync.WaitGroup
	for _, other := range others {
		apps.Go(func() {
			ana, err := client.Join(ctx, dir, invitation)
			if err == nil {
				err = errors.Join(ana.ShareName(ctx, "Ana"), ana.Connect(ctx, other.QRLink()), ana.Close())
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	if apps.Wait(); t.Failed() {
		return
	}
	for _, other := range others {
		e.Must(other.AcceptAll(ctx, other.awaitRequests(1)))
	}
	ana := e.open(dir, invitation)
	ana.await("three friends", func(s client.State) bool { return len(s.Friends) == len(others) })
	ana.wantOneSession()
	e.wantCleanAudit()
}

// TestAttendeeRestartAndRestore keeps streams open across a restart and a restore. The backup has only Ana and Dan.
func TestAttendeeRestartAndRestore(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	ana, lost, backups := e.join("Ana"), e.Data, filepath.Join(t.TempDir(), "backups")
	e.Must(ana.Do(ctx, func(ctx context.Context, s *client.Session) error {
		_, err := s.ChangeCard(ctx, func(c *cardv1.Card) { c.SetOrganisation(eventtest.Field("Old job", cardv1.Audience_AUDIENCE_FRIENDS)) })
		return err
	}))
	dan := e.join("Dan") // keeps running, and never reads updates
	epoch := ana.await("the first state", func(s client.State) bool { return s.Epoch > 0 }).Epoch
	e.Stop()
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.serve(lost)
	ben, cleo := e.join("Ben"), e.join("Cleo")
	e.befriend(ana, ben)
	e.befriend(cleo, ana)
	ben.awaitFriend("Ana")
	e.Must(cleo.Close())
	e.Must(dan.Connect(ctx, ana.QRLink()))

	e.Stop()
	restored, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.serve(restored)
	cleo = e.open(cleo.dir, "") // was not running, and never reads updates
	ben.await("the new epoch", func(s client.State) bool { return s.Epoch > epoch })
	ana.await("both friends in the new log", func(s client.State) bool { return s.Epoch > epoch && len(s.Friends) == 2 })
	e.Must(errors.Join(ana.ShareName(ctx, "Ana Silva"), cleo.ShareName(ctx, "Cleo Park")))
	ana.awaitFriend("Cleo Park")
	ben.wantOneSession()
	cleo.wantOneSession()
	e.Must(dan.ShareName(ctx, "Dan"))
	ana.awaitRequests(1)
	ben.awaitFriend("Ana Silva")
	for _, friend := range ben.state.Friends {
		if friend.GetCard().GetOrganisation() != "" {
			t.Errorf("got %v, want only the name of a restored card", friend)
		}
	}
	e.wantCleanAudit()
}

// TestAttendeeRollback rolls the server back to a snapshot that has Ana, but neither Ben nor their friendship.
func TestAttendeeRollback(t *testing.T) {
	t.Parallel()
	e, ctx := startAttendeeEvent(t), t.Context()
	ana, invitation, snapshot := e.join("Ana"), e.invitation(), t.TempDir()
	e.Stop()
	harness.CopyAll(t, e.Data, snapshot)
	e.serve(e.Data)
	ben := e.open(e.newDir(), invitation)
	e.befriend(ana, ben)
	ben.awaitFriend("Ana")
	ana.await("Ben", func(s client.State) bool { return len(s.Friends) == 1 })

	e.Stop()
	e.serve(snapshot)
	ana.await("the older log", func(s client.State) bool { return len(s.Friends) == 0 })
	e.Must(ben.ShareName(ctx, "Ben Again"))
	ana.awaitFriend("Ben Again")
	ben.wantOneSession()
	e.wantCleanAudit()
}

// TestAttendeeBehindProxy joins through an HTTPS proxy, and then continues at the server's other address.
func TestAttendeeBehindProxy(t *testing.T) {
	t.Parallel()
	e := startAttendeeEvent(t)
	transport := &http.Transport{Protocols: &http.Protocols{}}
	transport.Protocols.SetUnencryptedHTTP2(true)
	t.Cleanup(transport.CloseIdleConnections)
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: e.web})
	forward.Transport = transport
	proxy, code := startHTTP2(t, forward), e.JoinCode()
	ana, ben := e.open(e.newDir(), proxy.URL+"/#pin="+code, trust(t, proxy)), e.join("Ben")
	e.befriend(ana, ben)
	ana.awaitFriend("Ben")
	e.open(ana.dir, "http://"+e.web+"/#pin="+code).awaitFriend("Ben")
}

func startHTTP2(t *testing.T, handler http.Handler) *httptest.Server {
	server := httptest.NewUnstartedServer(handler)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

func trust(t *testing.T, server *httptest.Server) grpc.DialOption {
	t.Helper()
	path := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	option, err := client.TrustCA(path)
	if err != nil {
		t.Fatal(err)
	}
	return option
}

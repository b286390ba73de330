package attendee_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	accessv1 "pinfold/proto/pinfold/access/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// What stops those who attack a gateway: docs/security/threat-model.md names these tests.

// TestForgedTokens: nothing but a token that a gateway of these Games has signed, for a session, and that has not ended, lets
// anybody in.
func TestForgedTokens(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice := eventtest.NewPerson(1)
	w.Enrol(t, alice)
	good := w.AccessToken(t, alice, "tokyo2020", time.Now().Add(time.Minute))
	parts := strings.Split(good, ".")
	encode := base64.RawURLEncoding.EncodeToString
	keys, err := w.Secrets(t).Tokens.JWKS()
	if err != nil {
		t.Fatal(err)
	}
	var set struct{ Keys []struct{ Kid string } }
	if err := json.Unmarshal(keys, &set); err != nil {
		t.Fatal(err)
	}
	header := func(alg string) string {
		return encode(fmt.Appendf(nil, `{"alg":%q,"kid":%q,"typ":"JWT"}`, alg, set.Keys[0].Kid))
	}
	if _, err := gatewayv1.NewGatewayServiceClient(w.GRPC).GetFace(eventtest.WithToken(t.Context(), good), &gatewayv1.GetFaceRequest{}); err != nil {
		t.Fatalf("a good token: %v", err)
	}
	for name, tt := range map[string]struct{ token, reason string }{
		"expired":                {w.AccessToken(t, alice, "tokyo2020", time.Now().Add(-time.Second)), "TOKEN_EXPIRED"},
		"of other Games":         {w.AccessToken(t, alice, "paris2024", time.Now().Add(time.Minute)), "NO_TOKEN"},
		"alg none":               {header("none") + "." + parts[1] + ".", "NO_TOKEN"},
		"HS256":                  {header("HS256") + "." + parts[1] + "." + parts[2], "NO_TOKEN"},
		"another's signature":    {parts[0] + "." + parts[1] + "." + encode(make([]byte, 64)), "NO_TOKEN"},
		"a key that nobody has":  {encode([]byte(`{"alg":"EdDSA","kid":"x","typ":"JWT"}`)) + "." + parts[1] + "." + parts[2], "NO_TOKEN"},
		"no token at all":        {"token", "NO_TOKEN"},
		"far too long":           {strings.Repeat("x", 5000), "NO_TOKEN"},
		"what an app has signed": {mustSign(t, alice), "NO_TOKEN"},
	} {
		_, err := gatewayv1.NewGatewayServiceClient(w.GRPC).GetFace(eventtest.WithToken(t.Context(), tt.token), &gatewayv1.GetFaceRequest{})
		eventtest.WantRefused(t, name, err, codes.Unauthenticated, tt.reason)
	}
	_, err = gatewayv1.NewGatewayServiceClient(w.GRPC).GetFace(eventtest.WithToken(t.Context(), w.OperatorToken(t, "register", "support", "audit", "direct")), &gatewayv1.GetFaceRequest{})
	eventtest.WantRefused(t, "of another audience: an operator's", err, codes.PermissionDenied, "NOT_ALLOWED")
}

func mustSign(t testing.TB, p *eventtest.Person) string {
	t.Helper()
	text, err := access.NewSigner([32]byte{1}).Renew("tokyo2020", 1, p.Session.Kept().Session, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// caller is one of those who may or may not call.
type caller struct {
	name, token string
	rules       []accessv1.Rule // that it meets
}

// TestWhoMayCall calls every method of a gateway as everybody, by gRPC and by HTTP: who is not let in by its rule learns nothing.
func TestWhoMayCall(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice := eventtest.NewPerson(1)
	w.Enrol(t, alice)
	services, err := access.ServicesSecret(w.Keys)
	if err != nil {
		t.Fatal(err)
	}
	callers := []caller{
		{"nobody", "", nil},
		{"a wearer", w.AccessToken(t, alice, "tokyo2020", time.Now().Add(10*time.Minute)), []accessv1.Rule{
			accessv1.Rule_RULE_SESSION, accessv1.Rule_RULE_WEARER, accessv1.Rule_RULE_FRIEND, // of themselves
		}},
	}
	for _, role := range access.Roles() {
		callers = append(callers, caller{"an operator to " + role.String(), w.OperatorToken(t, role.String()), []accessv1.Rule{accessv1.Rule(role)}})
	}
	callers = append(callers, caller{"an organiser", w.OrganiserToken(t), []accessv1.Rule{accessv1.Rule_RULE_REGISTER, accessv1.Rule_RULE_ORGANISER}})
	everything := w.SignOperator(t, access.Operator{Name: "owner", Organiser: true}, "register", "support", "audit", "direct")
	callers = append(callers, caller{"an organiser with every role", everything, []accessv1.Rule{
		accessv1.Rule_RULE_REGISTER, accessv1.Rule_RULE_SUPPORT, accessv1.Rule_RULE_AUDIT, accessv1.Rule_RULE_DIRECT, accessv1.Rule_RULE_ORGANISER,
	}})
	// The handlers of these methods need a role as well as the organiser permission.
	alsoNeeds := map[string]accessv1.Rule{
		gatewayv1.MailService_SaveMailServer_FullMethodName: accessv1.Rule_RULE_SUPPORT,
		gatewayv1.RulesService_ChangeRules_FullMethodName:   accessv1.Rule_RULE_DIRECT,
	}
	tried := 0
	for _, method := range methods() {
		name := "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
		rules, err := access.RulesOf(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range callers {
			want := rules[0] == accessv1.Rule_RULE_ANYONE || slices.ContainsFunc(c.rules, func(r accessv1.Rule) bool { return slices.Contains(rules, r) })
			if role, needed := alsoNeeds[name]; needed {
				want = want && slices.Contains(c.rules, role)
			}
			for way, call := range map[string]func() (codes.Code, string){
				"gRPC": func() (codes.Code, string) { return callGRPC(t, w.GRPC, method, name, c.token) },
				"HTTP": func() (codes.Code, string) { return callHTTP(t, w.At.HTTP, method, name, c.token) },
			} {
				tried++
				code, reason := call()
				refused := code == codes.Unauthenticated && reason == "NO_TOKEN" || code == codes.PermissionDenied && reason == "NOT_ALLOWED"
				if refused == want || code == codes.Unimplemented || code == codes.Internal {
					t.Errorf("%s by %s, %s: got %v %s, want that it is let in: %t", name, way, c.name, code, reason, want)
				}
			}
		}
	}
	if tried < 2*len(callers)*30 {
		t.Errorf("only %d calls", tried)
	}
	// What gateways bring the services opens nothing here.
	if code, reason := callGRPC(t, w.GRPC, methods()[0], "/pinfold.gateway.v1.GatewayService/GetFace", services); code != codes.Unauthenticated || reason != "NO_TOKEN" {
		t.Errorf("with the secret of the services: got %v %s", code, reason)
	}
}

// callGRPC calls a method with an empty request, and returns how it ended; a stream is not read to its end.
func callGRPC(t *testing.T, conn *grpc.ClientConn, method protoreflect.MethodDescriptor, name, token string) (codes.Code, string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	defer cancel()
	if token != "" {
		ctx = eventtest.WithToken(ctx, token)
	}
	request, answer := dynamicpb.NewMessage(method.Input()), dynamicpb.NewMessage(method.Output())
	if !method.IsStreamingServer() {
		err := conn.Invoke(ctx, name, request, answer)
		return status.Code(err), serve.Reason(err)
	}
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, name)
	if err == nil {
		err = errors.Join(stream.SendMsg(request), stream.CloseSend())
	}
	if err == nil {
		err = stream.RecvMsg(answer)
	}
	return status.Code(err), serve.Reason(err)
}

// callHTTP does the same as a script would.
func callHTTP(t *testing.T, address string, method protoreflect.MethodDescriptor, name, token string) (codes.Code, string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), eventtest.Timeout)
	defer cancel()
	body, kind := []byte("{}"), "application/json"
	streams := method.IsStreamingServer() || method.IsStreamingClient()
	if streams {
		body, kind = append(binary.BigEndian.AppendUint32([]byte{0}, 2), "{}"...), "application/connect+json"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+name, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", kind)
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusOK && !streams {
		return codes.OK, ""
	}
	text := make([]byte, 4096)
	n, err := io.ReadAtLeast(answer.Body, text, 5)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	text = text[:n]
	if streams && n > 5 {
		text = text[5:]
		var end struct{ Error json.RawMessage }
		if json.Unmarshal(text, &end) != nil || end.Error == nil {
			return codes.OK, ""
		}
		text = end.Error
	}
	var said struct {
		Code    string
		Message string
	}
	if json.Unmarshal(text, &said) != nil || said.Code == "" {
		return codes.OK, ""
	}
	var code codes.Code
	if err := code.UnmarshalJSON([]byte(`"` + strings.ToUpper(said.Code) + `"`)); err != nil {
		t.Fatal(err)
	}
	reason, _, _ := strings.Cut(said.Message, ":")
	return code, reason
}

// TestTickets: a ticket lets in the app that asked for it, with the proof that was made for it, for what it was made.
func TestTickets(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Register(t, alice, bob)
	g := gatewayv1.NewGatewayServiceClient(w.GRPC)
	app, thief := access.NewSigner([32]byte{1}), access.NewSigner([32]byte{2})

	// The answer to PairPin is lost: again gives the same session, and pairs once.
	pairing := w.BeginSignIn(t, alice, app, true)
	request := pairing.Prove(t)
	first, err := g.PairPin(t.Context(), request)
	if err != nil {
		t.Fatal(err)
	}
	again, err := g.PairPin(t.Context(), request)
	if err != nil || again.GetId() != first.GetId() || again.GetWearer() != first.GetWearer() {
		t.Errorf("again: got %v, %v, want the session %s", again, err, first.GetId())
	}
	_, err = g.OpenSession(t.Context(), request)
	eventtest.WantRefused(t, "a proof of pairing to open a session", err, codes.PermissionDenied, "NOT_ALLOWED")

	opening := w.BeginSignIn(t, alice, app, false)
	good := opening.Prove(t)
	_, err = g.PairPin(t.Context(), good)
	eventtest.WantRefused(t, "a proof of a session to pair", err, codes.PermissionDenied, "NOT_ALLOWED")
	bobs := w.BeginSignIn(t, bob, app, true)
	changed := func(change func(r *gatewayv1.ProveRequest)) *gatewayv1.ProveRequest {
		r := opening.Prove(t)
		change(r)
		return r
	}
	stolen, err := thief.Open(opening.GetGames(), client.Challenge(opening.GetChallenge()))
	if err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		request *gatewayv1.ProveRequest
		code    codes.Code
		reason  string
	}{
		"a proof without the app's key":       {changed(func(r *gatewayv1.ProveRequest) { r.SetOpen(stolen) }), codes.PermissionDenied, "NOT_ALLOWED"},
		"a ticket that was changed":           {changed(func(r *gatewayv1.ProveRequest) { r.GetTicket()[60] ^= 1 }), codes.InvalidArgument, "BAD_SIGNATURE"},
		"another's ticket":                    {changed(func(r *gatewayv1.ProveRequest) { r.SetTicket(bobs.GetTicket()) }), codes.PermissionDenied, "NOT_ALLOWED"},
		"a proof that was changed":            {changed(func(r *gatewayv1.ProveRequest) { r.GetSignature()[0] ^= 1 }), codes.InvalidArgument, "BAD_SIGNATURE"},
		"a proof of another pin":              {changed(func(r *gatewayv1.ProveRequest) { r.SetStatement(bobs.Prove(t).GetStatement()) }), codes.PermissionDenied, "NOT_ALLOWED"},
		"without what the app has to sign":    {changed(func(r *gatewayv1.ProveRequest) { r.SetOpen("") }), codes.InvalidArgument, "MALFORMED"},
		"with what it signs to renew instead": {changed(func(r *gatewayv1.ProveRequest) { r.SetOpen(mustSignOf(t, app)) }), codes.PermissionDenied, "NOT_ALLOWED"},
	} {
		_, err := g.OpenSession(t.Context(), tt.request)
		eventtest.WantRefused(t, name, err, tt.code, tt.reason)
	}
	old := w.Secrets(t).Tickets.Seal(access.NewTicket(access.Opening, "tokyo2020", 1, alice.Pin.ID(), client.WearerID{}, access.Thumbprint{}, time.Now().Add(-time.Hour)), time.Now())
	_, err = g.OpenSession(t.Context(), changed(func(r *gatewayv1.ProveRequest) { r.SetTicket(old) }))
	eventtest.WantRefused(t, "a ticket whose time is over", err, codes.FailedPrecondition, "CHALLENGE_EXPIRED")
	other := w.Secrets(t).Tickets.Seal(access.NewTicket(access.Opening, "paris2024", 1, alice.Pin.ID(), client.WearerID{}, access.Thumbprint{}, time.Now()), time.Now())
	_, err = g.OpenSession(t.Context(), changed(func(r *gatewayv1.ProveRequest) { r.SetTicket(other) }))
	eventtest.WantRefused(t, "a ticket of other Games", err, codes.PermissionDenied, "NOT_ALLOWED")

	// It was ended: what opened it opens nothing any more.
	session, err := g.OpenSession(t.Context(), good)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := g.EndSession(eventtest.WithToken(t.Context(), session.GetAccessToken()), &gatewayv1.EndSessionRequest{}); err != nil {
		t.Fatal(err)
	}
	_, err = g.OpenSession(t.Context(), good)
	eventtest.WantRefused(t, "a session that was ended", err, codes.FailedPrecondition, "SESSION_ENDED")
}

func mustSignOf(t testing.TB, app access.Signer) string {
	t.Helper()
	text, err := app.Renew("tokyo2020", 1, [16]byte{1}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestRenewals: a renewal counts once, by a clock that is right, for the app whose session it is.
func TestRenewals(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice := eventtest.NewPerson(1)
	w.Register(t, alice)
	g := gatewayv1.NewGatewayServiceClient(w.GRPC)
	app := access.NewSigner([32]byte{1})
	session, err := g.PairPin(t.Context(), w.BeginSignIn(t, alice, app, true).Prove(t))
	if err != nil {
		t.Fatal(err)
	}
	id, err := accessSession(session.GetId())
	if err != nil {
		t.Fatal(err)
	}
	renew := func(by access.Signer, epoch uint32, now time.Time) (string, error) {
		text, err := by.Renew("tokyo2020", epoch, id, now)
		if err != nil {
			t.Fatal(err)
		}
		_, err = g.RenewSession(t.Context(), gatewayv1.RenewSessionRequest_builder{Renewal: text}.Build())
		return text, err
	}
	text, err := renew(app, 1, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	_, err = g.RenewSession(t.Context(), gatewayv1.RenewSessionRequest_builder{Renewal: text}.Build())
	eventtest.WantRefused(t, "a renewal that was granted", err, codes.FailedPrecondition, "STALE")
	_, err = renew(app, 1, time.Now().Add(60*24*time.Hour))
	eventtest.WantRefused(t, "a clock 60 days ahead", err, codes.FailedPrecondition, "CLOCK_WRONG")
	_, err = renew(app, 2, time.Now())
	eventtest.WantRefused(t, "of another epoch", err, codes.FailedPrecondition, "EPOCH_CHANGED")
	_, err = renew(access.NewSigner([32]byte{2}), 1, time.Now())
	eventtest.WantRefused(t, "by another app", err, codes.PermissionDenied, "NOT_ALLOWED")
	if _, err := g.EndSession(eventtest.WithToken(t.Context(), session.GetAccessToken()), &gatewayv1.EndSessionRequest{}); err != nil {
		t.Fatal(err)
	}
	_, err = renew(app, 1, time.Now())
	eventtest.WantRefused(t, "of a session that was ended", err, codes.FailedPrecondition, "SESSION_ENDED")
}

func accessSession(text string) (id client.SessionID, err error) {
	return id, id.UnmarshalText([]byte(text))
}

// nextError reads a watch to its end.
func nextError(stream grpc.ServerStreamingClient[gatewayv1.Face]) error {
	for {
		if _, err := stream.Recv(); err != nil {
			return err
		}
	}
}

// TestWatchEnds: no watch outlives its token, nor the pin whose session it is.
func TestWatchEnds(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	g := gatewayv1.NewGatewayServiceClient(w.GRPC)
	short, err := g.WatchFace(eventtest.WithToken(t.Context(), w.AccessToken(t, alice, "tokyo2020", time.Now().Add(2*time.Second))), &gatewayv1.GetFaceRequest{})
	if err != nil {
		t.Fatal(err)
	}
	eventtest.WantRefused(t, "a watch past its token's end", nextError(short), codes.Unauthenticated, "TOKEN_EXPIRED")

	other, err := w.Enter(t.Context(), client.NewApp(), bob.Pin.ID(), func(c client.Challenge) client.Signed { return bob.Pin.Prove(c, client.Now()) }, nil)
	if err != nil {
		t.Fatal(err)
	}
	watch, err := gatewayv1.NewGatewayServiceClient(other).WatchFace(t.Context(), &gatewayv1.GetFaceRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := watch.Recv(); err != nil {
		t.Fatal(err)
	}
	if err := bob.Session.ReportLost(t.Context(), bob.Pin.ID()); err != nil {
		t.Fatal(err)
	}
	eventtest.WantRefused(t, "a watch of a pin that was reported lost", nextError(watch), codes.Unauthenticated, "SESSION_ENDED")
	_, err = other.Face(t.Context(), 0)
	eventtest.WantRefused(t, "its token", err, codes.Unauthenticated, "SESSION_ENDED")
}

// TestLostPin: who has lost the only pin, and says so, pairs another one with the same wearer, and can do nothing else until then.
func TestLostPin(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob, next := eventtest.NewPerson(1), eventtest.NewPerson(2), eventtest.NewPerson(3)
	w.Enrol(t, alice, bob)
	w.Register(t, next)
	a, b := eventtest.TapPins(t, alice, bob)
	if _, err := w.Deliver(t.Context(), alice.Pin, a, b); err != nil {
		t.Fatal(err)
	}
	for range 2 { // again is no error
		if err := alice.Session.ReportLost(t.Context(), alice.Pin.ID()); err != nil && client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
			t.Fatal(err)
		}
	}
	_, err := alice.Session.Face(t.Context(), 0)
	eventtest.WantRefused(t, "reading", err, codes.PermissionDenied, "SESSION_ENDED")
	pairing, err := alice.Session.BeginAnother(t.Context(), next.Pin.ID())
	if err != nil {
		t.Fatal(err)
	}
	app := client.NewApp()
	_, err = w.Open(t.Context(), app, pairing, next.Pin.Prove(pairing.Challenge, client.Now()))
	eventtest.WantRefused(t, "by another app than the one that asked", err, codes.PermissionDenied, "NOT_ALLOWED")
	session, err := alice.Session.Open(t.Context(), pairing, next.Pin.Prove(pairing.Challenge, client.Now()))
	if err != nil {
		t.Fatal(err)
	}
	if session.Wearer() != alice.Wearer {
		t.Errorf("the new pin is paired with %v, want %v", session.Wearer(), alice.Wearer)
	}
	if face, err := session.Face(t.Context(), session.Seq()); err != nil || face.GetFriends() != 1 {
		t.Errorf("got %v, %v, want the friend that the lost pin made", face, err)
	}
}

// TestFinder: who finds a pin and opens a session with it can do nothing that lasts while an older session lives, which can
// throw them out.
func TestFinder(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, own := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice)
	w.Register(t, own)
	finder, err := w.Enter(t.Context(), client.NewApp(), alice.Pin.ID(), func(c client.Challenge) client.Signed { return alice.Pin.Prove(c, client.Now()) }, nil)
	if err != nil {
		t.Fatal(err)
	}
	eventtest.WantRefused(t, "reporting it lost", finder.ReportLost(t.Context(), alice.Pin.ID()), codes.FailedPrecondition, "YOUNG_SESSION")
	eventtest.WantRefused(t, "ending the older session", finder.EndOther(t.Context(), alice.Session.Kept().Session), codes.FailedPrecondition, "YOUNG_SESSION")
	_, err = finder.BeginAnother(t.Context(), own.Pin.ID())
	eventtest.WantRefused(t, "pairing a pin of their own", err, codes.FailedPrecondition, "YOUNG_SESSION")

	list, err := gatewayv1.NewGatewayServiceClient(alice.Session).ListSessions(t.Context(), &gatewayv1.ListSessionsRequest{})
	if err != nil || len(list.GetSessions()) != 2 || !list.GetSessions()[0].GetCurrent() {
		t.Errorf("got %v, %v, want the older session first, and the finder's", list, err)
	}
	if err := alice.Session.EndOther(t.Context(), finder.Kept().Session); err != nil {
		t.Fatal(err)
	}
	_, err = finder.BeginAnother(t.Context(), own.Pin.ID())
	eventtest.WantRefused(t, "after it was ended", err, codes.FailedPrecondition, "SESSION_ENDED")
}

// TestNobodyElses: what is another's, and what does not exist, are answered alike, to the letter.
func TestNobodyElses(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob, carol := eventtest.NewPerson(1), eventtest.NewPerson(2), eventtest.NewPerson(3)
	w.Enrol(t, alice, bob, carol)
	a, b := eventtest.TapPins(t, alice, bob)
	delivered, err := w.Deliver(t.Context(), alice.Pin, a, b)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := alice.Session.Face(t.Context(), delivered.GetSeq()); err != nil {
		t.Fatal(err)
	}
	g := gatewayv1.NewGatewayServiceClient(carol.Session)
	alike := func(what string, ask func(theirs bool) (id string, err error)) {
		t.Helper()
		there, theirs := ask(true)
		nowhere, none := ask(false)
		if theirs == nil || none == nil || strings.ReplaceAll(theirs.Error(), there, "ID") != strings.ReplaceAll(none.Error(), nowhere, "ID") {
			t.Errorf("%s: got %v, and for one that does not exist %v", what, theirs, none)
		}
	}
	alike("a face", func(theirs bool) (string, error) {
		id := alice.Wearer
		if !theirs {
			id = client.WearerID{1}
		}
		_, err := g.GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: id.String()}.Build())
		return id.String(), err
	})
	alike("a friendship", func(theirs bool) (string, error) {
		id := delivered.GetSeq()
		if !theirs {
			id = 1
		}
		_, err := g.GetFriendship(t.Context(), tapv1.GetFriendshipRequest_builder{Friendship: id, MinSeq: delivered.GetSeq()}.Build())
		return fmt.Sprint("friendship ", id), err
	})
	young, err := w.Enter(t.Context(), client.NewApp(), carol.Pin.ID(), func(c client.Challenge) client.Signed { return carol.Pin.Prove(c, client.Now()) }, nil)
	if err != nil {
		t.Fatal(err)
	}
	for age, session := range map[string]*client.Session{"": carol.Session, ", to a young session": young} {
		alike("a pin"+age, func(theirs bool) (string, error) {
			id := alice.Pin.ID()
			if !theirs {
				id = eventtest.NewPerson(9).Pin.ID()
			}
			err := session.ReportLost(t.Context(), id)
			eventtest.WantRefused(t, "a pin"+age, err, codes.FailedPrecondition, "UNKNOWN_PIN")
			return id.String(), err
		})
		alike("a session"+age, func(theirs bool) (string, error) {
			id := alice.Session.Kept().Session
			if !theirs {
				id = client.SessionID{1}
			}
			err := session.EndOther(t.Context(), id)
			eventtest.WantRefused(t, "a session"+age, err, codes.PermissionDenied, "NOT_ALLOWED")
			return id.String(), err
		})
	}
}

// TestCodes: a one-time code is good once, for what it was given out.
func TestCodes(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t, func(c *server.Config) { c.Sessions.GuestPins = 2 })
	alice := eventtest.NewPerson(1)
	w.Enrol(t, alice)
	support := w.Operator(func() (string, error) { return w.OperatorToken(t, "support"), nil })
	enter := func(p *eventtest.Person) (*client.Session, error) {
		return w.Enter(t.Context(), client.NewApp(), p.Pin.ID(), func(c client.Challenge) client.Signed { return p.Pin.Prove(c, client.Now()) }, nil)
	}

	// Software pins, as many as the Games take.
	var codesLeft []string
	for range 3 {
		code, err := w.Desk.PinCode(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		codesLeft = append(codesLeft, code)
	}
	guest, thief := eventtest.NewPerson(10), eventtest.NewPerson(11)
	for range 2 { // the answer was lost
		if err := w.RegisterSoftwarePin(t.Context(), guest.Pin.Key(), codesLeft[0]); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := enter(guest); err != nil {
		t.Error(err)
	}
	eventtest.WantRefused(t, "a code that was used", w.RegisterSoftwarePin(t.Context(), thief.Pin.Key(), codesLeft[0]), codes.FailedPrecondition, "CODE_SPENT")
	eventtest.WantRefused(t, "a code that is none", w.RegisterSoftwarePin(t.Context(), thief.Pin.Key(), "aaaaaaaaaaaaaaaa"), codes.FailedPrecondition, "CODE_SPENT")
	if err := w.RegisterSoftwarePin(t.Context(), thief.Pin.Key(), codesLeft[1]); err != nil {
		t.Error(err)
	}
	eventtest.WantRefused(t, "one more than there may be", w.RegisterSoftwarePin(t.Context(), eventtest.NewPerson(12).Pin.Key(), codesLeft[2]), codes.ResourceExhausted, "TOO_MANY_PINS")

	// A wearer who has lost everything.
	_, err := support.PairingCode(t.Context(), client.WearerID{1}, 0)
	eventtest.WantRefused(t, "a wearer who is none", err, codes.FailedPrecondition, "UNPAIRED_PIN")
	code, err := support.PairingCode(t.Context(), alice.Wearer, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	next := eventtest.NewPerson(3)
	w.Register(t, next)
	_, err = w.BeginWithCode(t.Context(), client.NewApp(), next.Pin.ID(), codesLeft[2])
	eventtest.WantRefused(t, "a code of another kind", err, codes.FailedPrecondition, "CODE_SPENT")
	app := client.NewApp()
	pairing, err := w.BeginWithCode(t.Context(), app, next.Pin.ID(), code)
	if err != nil {
		t.Fatal(err)
	}
	session, err := w.Open(t.Context(), app, pairing, next.Pin.Prove(pairing.Challenge, client.Now()))
	if err != nil || session.Wearer() != alice.Wearer {
		t.Errorf("got %v, %v, want a session of %v", session, err, alice.Wearer)
	}
	_, err = w.BeginWithCode(t.Context(), client.NewApp(), guest.Pin.ID(), code)
	if err == nil {
		t.Error("a code was used twice")
	}
}

// TestBegunTooOften: whoever asks, sessions can be begun for a pin 30 times in five minutes. Others are not held up, nor is the
// session that there is.
func TestBegunTooOften(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	var err error
	var asking sync.WaitGroup
	refused := make(chan error, 40)
	for range cap(refused) {
		asking.Go(func() {
			_, err := w.Begin(t.Context(), client.NewApp(), alice.Pin.ID())
			refused <- err
		})
	}
	asking.Wait()
	close(refused)
	n := 0
	for e := range refused {
		if e != nil {
			n, err = n+1, e
		}
	}
	if n != 11 { // one was begun to let her in
		t.Errorf("%d of 40 were refused, want 11", n)
	}
	eventtest.WantRefused(t, "begun too often", err, codes.ResourceExhausted, "RATE_LIMITED")
	if _, err := w.Begin(t.Context(), client.NewApp(), bob.Pin.ID()); err != nil {
		t.Error(err)
	}
	if _, err := alice.Session.Face(t.Context(), 0); err != nil {
		t.Error(err)
	}
}

// TestPublicKeys: anybody can verify access tokens by what the gateway publishes.
func TestPublicKeys(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	answer, err := http.Get("http://" + w.At.HTTP + "/.well-known/jwks.json") //nolint:noctx // a page is asked for as a browser does
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	want, keyErr := w.Secrets(t).Tokens.JWKS()
	if err != nil || keyErr != nil || !bytes.Equal(text, want) {
		t.Errorf("got %s, %v, want %s", text, err, want)
	}
	games, err := http.Post("http://"+w.At.HTTP+"/pinfold.gateway.v1.GatewayService/GetGames", "application/json", strings.NewReader("{}")) //nolint:noctx // as above
	if err != nil {
		t.Fatal(err)
	}
	defer games.Body.Close()
	said, told := &gatewayv1.GetGamesResponse{}, new(bytes.Buffer)
	if _, err := told.ReadFrom(games.Body); err != nil {
		t.Fatal(err)
	}
	if err := protojson.Unmarshal(told.Bytes(), said); err != nil || said.GetGames() != "tokyo2020" || said.GetZone().GetOffsetQuarters() != 36 {
		t.Errorf("got %s, %v", told, err)
	}
}

// TestOneTicketTwoGateways: a proof that comes to two gateways at once opens one session, whose token both take.
func TestOneTicketTwoGateways(t *testing.T) {
	t.Parallel()
	gateways := startTwo(t)
	alice := eventtest.NewPerson(1)
	gateways[0].Register(t, alice)
	request := gateways[0].BeginSignIn(t, alice, access.NewSigner([32]byte{1}), true).Prove(t)
	sessions := make([]*gatewayv1.Session, len(gateways))
	var proving sync.WaitGroup
	for i, g := range gateways {
		proving.Go(func() {
			if err := client.Persist(t.Context(), func(ctx context.Context) (err error) {
				sessions[i], err = gatewayv1.NewGatewayServiceClient(g.GRPC).PairPin(ctx, request)
				return err
			}, nil); err != nil {
				t.Error(err)
			}
		})
	}
	proving.Wait()
	if a, b := sessions[0], sessions[1]; a.GetId() == "" || a.GetId() != b.GetId() || a.GetWearer() != b.GetWearer() {
		t.Errorf("got %v and %v, want one session", a, b)
	}
	for i, g := range gateways {
		eventtest.Await(t, "the session, which the vault's watch brings", func() bool {
			list, err := gatewayv1.NewGatewayServiceClient(g.GRPC).ListSessions(eventtest.WithToken(t.Context(), sessions[1-i].GetAccessToken()), &gatewayv1.ListSessionsRequest{})
			if err != nil || len(list.GetSessions()) > 1 {
				t.Fatalf("gateway %d: got %v, %v, want that session alone", i, list, err)
			}
			return len(list.GetSessions()) == 1
		})
	}
}

// TestErased: once a gateway has folded that a wearer was erased, their watches end, their tokens are taken no more, and their
// sessions go.
func TestErased(t *testing.T) {
	t.Parallel()
	g := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	g.Enrol(t, alice, bob)
	watch, err := gatewayv1.NewGatewayServiceClient(alice.Session).WatchFace(t.Context(), &gatewayv1.GetFaceRequest{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := watch.Recv(); err != nil {
		t.Fatal(err)
	}
	if _, err := g.Log().Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.WearerErased{Wearer: alice.Wearer}}}}); err != nil {
		t.Fatal(err)
	}
	eventtest.WantRefused(t, "a watch", nextError(watch), codes.Unauthenticated, "SESSION_ENDED")
	_, err = alice.Session.Face(t.Context(), 0)
	eventtest.WantRefused(t, "a token", err, codes.Unauthenticated, "SESSION_ENDED")
	_, err = g.Begin(t.Context(), client.NewApp(), alice.Pin.ID())
	eventtest.WantRefused(t, "the pin", err, codes.FailedPrecondition, "RETIRED_PIN")
	if _, err := bob.Session.Face(t.Context(), 0); err != nil {
		t.Errorf("another wearer: %v", err)
	}
}

// TestSessionAges checks that a day later, also after a restart, a token has expired and a renewed session no longer has to wait.
func TestSessionAges(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	phone := w.RedeemOnNewPhone(w.JoinCode())
	laptop := w.RedeemOnNewPhone(w.DeviceCode(phone)).Session
	token, err := laptop.AccessToken(t.Context())
	w.Must(err)
	first := phone.Session.Kept().Session
	eventtest.WantRefused(t, "ending an older session", laptop.EndOther(t.Context(), first), codes.FailedPrecondition, "YOUNG_SESSION")

	w.Advance(24*time.Hour + time.Minute)
	w.Restart()
	_, err = gatewayv1.NewGatewayServiceClient(w.GRPC).GetFace(eventtest.WithToken(t.Context(), token), &gatewayv1.GetFaceRequest{})
	eventtest.WantRefused(t, "yesterday's token", err, codes.Unauthenticated, "TOKEN_EXPIRED")
	eventtest.Retried(t, func(ctx context.Context) error { return laptop.EndOther(ctx, first) })
}

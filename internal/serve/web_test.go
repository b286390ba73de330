package serve_test

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/serve/servetest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// faces is the public API of which two methods do something.
type faces struct {
	gatewayv1.UnimplementedGatewayServiceServer
	get   func(context.Context, *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error)
	watch func(*gatewayv1.GetFaceRequest, grpc.ServerStreamingServer[gatewayv1.Face]) error
}

func (f faces) GetFace(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
	return f.get(ctx, req)
}

func (f faces) WatchFace(req *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
	return f.watch(req, stream)
}

const (
	gatewayService = "/pinfold.gateway.v1.GatewayService/"
	getFace        = gatewayService + "GetFace"
	watchFace      = gatewayService + "WatchFace"
)

// friends returns a face with so many.
func friends(n uint32) *gatewayv1.Face { return gatewayv1.Face_builder{Friends: n}.Build() }

// echoFace answers with the wearer that was asked for.
func echoFace(_ context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
	return gatewayv1.Face_builder{Wearer: req.GetWearer()}.Build(), nil
}

// onWeb serves the API on a listener for browsers until the test ends, and returns where: http://HOST:PORT.
func onWeb(t *testing.T, g serve.Gate, f faces, w serve.Web) string {
	t.Helper()
	l, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serveWeb(t, g, f, w, l)
	return "http://" + l.Addr().String()
}

func serveWeb(t *testing.T, g serve.Gate, f faces, w serve.Web, l net.Listener) {
	t.Helper()
	server := serve.New(quietly, g)
	gatewayv1.RegisterGatewayServiceServer(server, f)
	gatewayv1.RegisterOperatorServiceServer(server, gatewayv1.UnimplementedOperatorServiceServer{})
	gatewayv1.RegisterAuditServiceServer(server, gatewayv1.UnimplementedAuditServiceServer{})
	server.Serving(true)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- server.RunWeb(ctx, l, w) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("RunWeb: %v", err)
		}
	})
}

// answered is the head of an answer.
type answered struct {
	Status     string
	StatusCode int
	Header     http.Header
}

// post sends a body as curl does, with headers in pairs, and returns the answer with its text.
func post(t *testing.T, url, body string, headers ...string) (answered, string) {
	t.Helper()
	return ask(t, http.MethodPost, url, body, append([]string{"Content-Type", "application/json"}, headers...)...)
}

func ask(t *testing.T, method, url, body string, headers ...string) (answered, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
		if headers[i] == "Host" {
			req.Host = headers[i+1]
		}
	}
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}
	resp, err := client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answered{resp.Status, resp.StatusCode, resp.Header}, string(text)
}

// wantJSON checks fields of an answer, whose spaces protobuf leaves open.
func wantJSON(t *testing.T, text string, want map[string]any) {
	t.Helper()
	var got map[string]any
	if err := json.Unmarshal([]byte(text), &got); err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	for name, value := range want {
		if got[name] != value {
			t.Errorf("%s: got %v, want %v in %s", name, got[name], value, text)
		}
	}
}

// TestWebEveryCall: each unary call of the public API can be made with JSON, and passes the gate once.
func TestWebEveryCall(t *testing.T) {
	k := &keeper{lasts: time.Hour, seen: make(chan string, 10)}
	at := onWeb(t, passing{k}, faces{get: echoFace}, serve.Web{})
	calls := 0
	for _, file := range []protoreflect.FileDescriptor{gatewayv1.File_pinfold_gateway_v1_gateway_proto, gatewayv1.File_pinfold_gateway_v1_audit_proto} {
		for i := range file.Services().Len() {
			methods := file.Services().Get(i).Methods()
			for j := range methods.Len() {
				m := methods.Get(j)
				method := fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name())
				if m.IsStreamingServer() || method == getFace {
					continue
				}
				calls++
				resp, text := post(t, at+method, "{}")
				if resp.StatusCode != http.StatusNotImplemented {
					t.Errorf("%s: got %s, want that it is there and does nothing", method, resp.Status)
				}
				wantJSON(t, text, map[string]any{"code": "unimplemented", "message": "method " + string(m.Name()) + " not implemented"})
				k.want(t, "enter "+method, "ask", "leave")
			}
		}
	}
	if calls < 25 || len(k.seen) > 0 {
		t.Errorf("made %d calls, and the gate saw %d things more", calls, len(k.seen))
	}
}

// passing is a keeper that asks nothing of a request.
type passing struct{ *keeper }

func (p passing) Ask(context.Context, any) error { p.seen <- "ask"; return nil }

// TestWebCall makes a call in each encoding, and looks at what it brings and takes.
func TestWebCall(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{get: func(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
		md, _ := metadata.FromIncomingContext(ctx)
		if got := md.Get("authorization"); len(got) != 1 || got[0] != "Bearer abc" {
			t.Errorf("authorization: got %q", got)
		}
		if got := md.Get("raw-bin"); len(got) != 1 || got[0] != "\x00\xff" {
			t.Errorf("raw-bin: got %q", got)
		}
		if p, ok := peer.FromContext(ctx); !ok || !strings.HasPrefix(p.Addr.String(), "127.0.0.1:") {
			t.Errorf("got the peer %v", p)
		}
		if deadline, ok := ctx.Deadline(); !ok || time.Until(deadline) > 20*time.Second {
			t.Errorf("got the deadline %v, want that of the caller", deadline)
		}
		return gatewayv1.Face_builder{Wearer: req.GetWearer()}.Build(), grpc.SetHeader(ctx, metadata.Pairs("answer-bin", "\xff"))
	}}, serve.Web{})
	headers := []string{"Authorization", "Bearer abc", "Raw-Bin", "AP8", "Connect-Timeout-Ms", "10000"}

	resp, text := post(t, at+getFace, `{"wearer": "w", "min_seq": 7}`, headers...)
	if resp.StatusCode != http.StatusOK || resp.Header.Get("Content-Type") != "application/json" || resp.Header.Get("Answer-Bin") != "/w" {
		t.Errorf("got %s, %v", resp.Status, resp.Header)
	}
	wantJSON(t, text, map[string]any{"wearer": "w", "friends": 0.0, "seq": "0"}) // what is 0 stands there too
	for name, want := range map[string]string{
		"X-Content-Type-Options": "nosniff", "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
		"Referrer-Policy": "no-referrer", "Cache-Control": "no-store", "Strict-Transport-Security": "", "Access-Control-Allow-Origin": "",
	} {
		if got := resp.Header.Get(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}

	body, err := proto.Marshal(gatewayv1.GetFaceRequest_builder{Wearer: "w"}.Build())
	if err != nil {
		t.Fatal(err)
	}
	_, text = post(t, at+getFace, string(body), append(headers, "Content-Type", "application/proto")...)
	var face gatewayv1.Face
	if err := proto.Unmarshal([]byte(text), &face); err != nil || face.GetWearer() != "w" {
		t.Errorf("got %v, %v", &face, err)
	}
}

// TestWebGRPC: clients of gRPC that come to this listener are served too.
func TestWebGRPC(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{get: echoFace}, serve.Web{})
	conn, err := grpc.NewClient("passthrough:///"+strings.TrimPrefix(at, "http://"), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	face, err := gatewayv1.NewGatewayServiceClient(conn).GetFace(t.Context(), gatewayv1.GetFaceRequest_builder{Wearer: "w"}.Build())
	if err != nil || face.GetWearer() != "w" {
		t.Errorf("got %v, %v", face, err)
	}
	if h, err := serve.AskHealth(t.Context(), conn); err != nil || !h.Serving {
		t.Errorf("got %+v, %v", h, err)
	}
}

// TestWebErrors: an error of gRPC keeps its code, text and details, and what is no call is told so.
func TestWebErrors(t *testing.T) {
	at := onWeb(t, &keeper{refuses: gatewayService + "GetGames", seen: make(chan string, 100), lasts: time.Hour}, faces{}, serve.Web{})
	resp, text := post(t, at+gatewayService+"GetGames", "{}")
	wantJSON(t, text, map[string]any{"code": "permission_denied", "message": "refused at the gate"})
	if resp.StatusCode != http.StatusForbidden {
		t.Errorf("refused at the gate: got %s", resp.Status)
	}

	at = onWeb(t, servetest.LetIn{}, faces{get: func(_ context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
		switch req.GetWearer() {
		case "panics":
			panic("secret")
		case "plain":
			return nil, errors.New("of no kind")
		}
		return nil, serve.Malformed("wearer", errors.New("no such"))
	}}, serve.Web{})
	for _, tt := range []struct {
		body       string
		code       int
		name, text string // of the error
		reason     string
	}{
		{"{}", 400, "invalid_argument", "MALFORMED: wearer: no such", "MALFORMED"},
		{`{"wearer": "panics"}`, 500, "internal", "internal error", ""},
		{`{"wearer": "plain"}`, 500, "unknown", "of no kind", ""},
		{`{"wearrer": "w"}`, 400, "invalid_argument", `unknown field "wearrer"`, "MALFORMED"},
		{`{"` + strings.Repeat("x", 1<<17) + `": 1}`, 400, "invalid_argument", `unknown field "xxx`, "MALFORMED"},
		{"", 400, "invalid_argument", "MALFORMED: request: ", "MALFORMED"},
		{"{\x1b", 400, "invalid_argument", "MALFORMED: request: ", "MALFORMED"},
		{`{"wearer": "` + strings.Repeat("x", 2*limits.MaxRequest) + `"}`, 429, "resource_exhausted", "larger than", ""},
	} {
		resp, text := post(t, at+getFace, tt.body)
		var got struct {
			Code, Message string
			Details       []struct{ Type, Value string }
		}
		if err := json.Unmarshal([]byte(text), &got); err != nil {
			t.Fatalf("%.80q: %v", text, err)
		}
		var reason string
		if len(got.Details) > 0 && got.Details[0].Type == "google.rpc.ErrorInfo" {
			value, err := base64.RawStdEncoding.DecodeString(got.Details[0].Value)
			var info errdetails.ErrorInfo
			if err := errors.Join(err, proto.Unmarshal(value, &info)); err != nil {
				t.Error(err)
			}
			reason = info.GetReason()
		}
		if resp.StatusCode != tt.code || got.Code != tt.name || !strings.Contains(got.Message, tt.text) || len(got.Message) > 160 || strings.ContainsAny(got.Message, "\x1b\u00a0") || reason != tt.reason {
			t.Errorf("%.80s: got %d %.400s with %q, want %d %s %q with %q", tt.body, resp.StatusCode, text, reason, tt.code, tt.name, tt.text, tt.reason)
		}
	}

	for _, tt := range []struct {
		method, path, contentType string
		want                      int
	}{
		{http.MethodPost, getFace, "text/plain", http.StatusUnsupportedMediaType}, // what a page may send anywhere without asking
		{http.MethodPost, getFace, "application/x-www-form-urlencoded", http.StatusUnsupportedMediaType},
		{http.MethodGet, getFace, "application/json", http.StatusMethodNotAllowed},
		{http.MethodPost, gatewayService + "Fly", "application/json", http.StatusNotImplemented},
		{http.MethodPost, "/", "application/json", http.StatusNotFound},
	} {
		if resp, _ := ask(t, tt.method, at+tt.path, "{}", "Content-Type", tt.contentType); resp.StatusCode != tt.want {
			t.Errorf("%s %s of %s: got %s, want %d", tt.method, tt.path, tt.contentType, resp.Status, tt.want)
		}
	}
}

// envelope is a message in a stream of Connect: a byte of flags, four of length, and the message.
func envelope(body string) string {
	return string(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(body)))) + body
}

// next reads one envelope.
func next(t *testing.T, stream io.Reader) (flags byte, text string) {
	t.Helper()
	var head [5]byte
	if _, err := io.ReadFull(stream, head[:]); err != nil {
		t.Fatal(err)
	}
	body := make([]byte, binary.BigEndian.Uint32(head[1:]))
	if _, err := io.ReadFull(stream, body); err != nil {
		t.Fatal(err)
	}
	return head[0], string(body)
}

// watchOver opens a watch over HTTP/1.1, as a browser does.
func watchOver(ctx context.Context, t *testing.T, at string) *http.Response {
	t.Helper()
	return watchBy(ctx, t, at, &http.Transport{DisableKeepAlives: true})
}

func watchBy(ctx context.Context, t *testing.T, at string, browser http.RoundTripper) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, at+watchFace, strings.NewReader(envelope(`{"wearer": "w"}`)))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/connect+json")
	resp, err := browser.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	if resp.StatusCode != http.StatusOK || resp.ProtoMajor != 1 {
		t.Fatalf("got %s over %s", resp.Status, resp.Proto)
	}
	return resp
}

// TestWebStream: what a stream sends arrives when it is sent, and its error at the end.
func TestWebStream(t *testing.T) {
	seen := make(chan struct{})
	at := onWeb(t, servetest.LetIn{}, faces{watch: func(req *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
		for n := range uint32(3) {
			if err := stream.Send(friends(n)); err != nil {
				return err
			}
			<-seen
		}
		return status.Error(codes.Unavailable, "over for "+req.GetWearer())
	}}, serve.Web{})
	resp := watchOver(t.Context(), t, at)
	defer resp.Body.Close()
	for n := range 3 {
		flags, text := next(t, resp.Body)
		if flags != 0 {
			t.Errorf("got the flags %d", flags)
		}
		wantJSON(t, text, map[string]any{"friends": float64(n)})
		seen <- struct{}{}
	}
	if flags, text := next(t, resp.Body); flags != 2 || !strings.Contains(text, `"unavailable"`) || !strings.Contains(text, "over for w") {
		t.Errorf("got %d %s, want the end with its error", flags, text)
	}
}

// TestWebStreamEnds: a stream ends when its caller goes, and when the gate says so.
func TestWebStreamEnds(t *testing.T) {
	ended := make(chan error, 1)
	f := faces{watch: func(_ *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
		if err := stream.Send(friends(1)); err != nil {
			return err
		}
		<-stream.Context().Done()
		ended <- stream.Context().Err()
		return status.FromContextError(stream.Context().Err()).Err()
	}}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	resp := watchOver(ctx, t, onWeb(t, servetest.LetIn{}, f, serve.Web{}))
	defer resp.Body.Close()
	next(t, resp.Body)
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want it cancelled", err)
	}

	synctest.Test(t, func(t *testing.T) {
		l := bufconn.Listen(1 << 10)
		serveWeb(t, passing{&keeper{lasts: time.Hour, seen: make(chan string, 10)}}, f, serve.Web{}, l)
		resp := watchBy(t.Context(), t, "http://a", &http.Transport{
			DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return l.DialContext(ctx) },
		})
		defer resp.Body.Close()
		next(t, resp.Body)
		if flags, text := next(t, resp.Body); flags != 2 || !strings.Contains(text, `"unauthenticated"`) || !strings.Contains(text, "its time is over") {
			t.Errorf("got %d %s, want what the gate says", flags, text)
		}
	})
}

// TestWebDeadline: the time that a caller gives is the call's.
func TestWebDeadline(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{get: func(ctx context.Context, _ *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
		<-ctx.Done()
		return nil, status.FromContextError(ctx.Err()).Err()
	}}, serve.Web{})
	resp, text := post(t, at+getFace, "{}", "Connect-Timeout-Ms", "20")
	if resp.StatusCode != http.StatusGatewayTimeout {
		t.Errorf("got %s %s", resp.Status, text)
	}
}

// TestWebOrigins: web pages of other origins may do nothing, unless they are named.
func TestWebOrigins(t *testing.T) {
	const named = "https://games.example"
	at := onWeb(t, servetest.LetIn{}, faces{get: echoFace}, serve.Web{Origins: []serve.Origin{named}})
	host := strings.TrimPrefix(at, "http://")
	_, port, _ := strings.Cut(host, ":")
	for _, tt := range []struct {
		name    string
		method  string
		headers []string
		want    int
		allows  string // this origin
	}{
		{"a script", http.MethodPost, nil, 200, ""},
		{"an own page", http.MethodPost, []string{"Origin", at, "Sec-Fetch-Site", "same-origin"}, 200, ""},
		{"a page of another port", http.MethodPost, []string{"Origin", "http://127.0.0.1:1"}, 403, ""},
		{"a foreign page", http.MethodPost, []string{"Origin", "https://evil.example"}, 403, ""},
		{"a foreign page whose name is longer", http.MethodPost, []string{"Origin", named + ".evil.example"}, 403, ""},
		{"a file or a sandbox", http.MethodPost, []string{"Origin", "null"}, 403, ""},
		{"an image", http.MethodPost, []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors"}, 403, ""},
		{"a page of the same site", http.MethodPost, []string{"Sec-Fetch-Site", "same-site"}, 403, ""},
		{"a form that is sent off", http.MethodPost, []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document"}, 403, ""},
		{"a frame", http.MethodGet, []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "iframe"}, 403, ""},
		{"a link", http.MethodGet, []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document"}, 405, ""},
		{"a named page", http.MethodPost, []string{"Origin", named, "Sec-Fetch-Site", "cross-site"}, 200, named},
		{"a named page that asks first", http.MethodOptions, []string{"Origin", named, "Access-Control-Request-Method", "POST"}, 204, named},
		{"a foreign page that asks first", http.MethodOptions, []string{"Origin", "https://evil.example", "Access-Control-Request-Method", "POST"}, 403, ""},
		{"localhost", http.MethodPost, []string{"Host", "localhost:" + port}, 200, ""},
		{"a proxy on this machine, for a named page", http.MethodPost, []string{"Host", "games.example", "Origin", named}, 200, named},
		{"a name that was made to point here", http.MethodPost, []string{"Host", "evil.example:" + port, "Origin", "http://evil.example:" + port}, 403, ""},
		{"such a name without an origin", http.MethodGet, []string{"Host", "evil.example:" + port}, 403, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			resp, text := ask(t, tt.method, at+getFace, "{}", append([]string{"Content-Type", "application/json"}, tt.headers...)...)
			if resp.StatusCode != tt.want || resp.Header.Get("Access-Control-Allow-Origin") != tt.allows {
				t.Errorf("got %s for %q: %s, want %d for %q", resp.Status, resp.Header.Get("Access-Control-Allow-Origin"), text, tt.want, tt.allows)
			}
			if asked := tt.want == 204; asked != strings.Contains(resp.Header.Get("Access-Control-Allow-Headers"), "Authorization") {
				t.Errorf("got the headers %v", resp.Header)
			}
			if resp.Header.Get("Vary") != "Origin" || resp.Header.Get("X-Content-Type-Options") != "nosniff" {
				t.Errorf("got the headers %v", resp.Header)
			}
		})
	}
}

// TestWebTLS: over TLS browsers get HTTP/2 and are told to come so for ever, and a call sees what TLS says of its caller.
func TestWebTLS(t *testing.T) {
	certificates := httptest.NewUnstartedServer(nil)
	certificates.StartTLS()
	defer certificates.Close()
	plain, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serveWeb(t, servetest.LetIn{}, faces{get: func(ctx context.Context, _ *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
		p, _ := peer.FromContext(ctx)
		if info, ok := p.AuthInfo.(credentials.TLSInfo); !ok || !info.State.HandshakeComplete {
			t.Errorf("got %v, want what TLS says", p.AuthInfo)
		}
		return friends(1), nil
	}}, serve.Web{}, tls.NewListener(plain, &tls.Config{Certificates: certificates.TLS.Certificates, NextProtos: []string{"h2", "http/1.1"}}))
	trusting := certificates.Client().Transport.(*http.Transport).TLSClientConfig
	for major, h2 := range map[int]bool{1: false, 2: true} {
		transport := &http.Transport{TLSClientConfig: trusting.Clone(), ForceAttemptHTTP2: h2}
		defer transport.CloseIdleConnections()
		resp, err := (&http.Client{Transport: transport}).Post("https://"+plain.Addr().String()+getFace, "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK || resp.ProtoMajor != major || resp.Header.Get("Strict-Transport-Security") == "" {
			t.Errorf("got %s over %s with %v", resp.Status, resp.Proto, resp.Header)
		}
	}
}

// TestWebSlowClients: who does not send, or does not take what it asked for, is left in time; a watch is not.
func TestWebSlowClients(t *testing.T) {
	for _, tt := range []struct {
		name, sends string
		want        time.Duration // until the server leaves
	}{
		{"silent", "", 10 * time.Second},
		{"slow head", "POST " + getFace + " HTTP/1.1\r\nHost: a\r\n", 10 * time.Second},
		{"slow body", "POST " + getFace + " HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{", 30 * time.Second},
		{"idle", "GET / HTTP/1.1\r\nHost: a\r\n\r\n", 2 * time.Minute},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				conn := sendInMemory(t, faces{get: echoFace}, tt.sends)
				if _, err := io.Copy(io.Discard, conn); err != nil {
					t.Error(err)
				}
				// Before it closes a connection with something unread, the server waits a little for its answer to arrive.
				if took := time.Since(began).Truncate(time.Second); took != tt.want {
					t.Errorf("left after %v, want %v", took, tt.want)
				}
			})
		})
	}
	const head = "POST " + watchFace + " HTTP/1.1\r\nHost: a\r\nContent-Type: application/connect+json\r\nContent-Length: 7\r\n\r\n"
	t.Run("frozen reader", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			began, ended := time.Now(), make(chan time.Time, 1)
			sendInMemory(t, faces{watch: func(_ *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
				var err error
				for err == nil {
					err = stream.Send(gatewayv1.Face_builder{Wearer: strings.Repeat("w", 10_000)}.Build())
				}
				ended <- time.Now()
				return err
			}}, head+envelope("{}"))
			if took := (<-ended).Sub(began); took != 30*time.Second {
				t.Errorf("left after %v, want 30 s", took)
			}
		})
	})
	t.Run("frozen reader of HTTP/2", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			ended := make(chan time.Time, 1)
			l := bufconn.Listen(1 << 10)
			serveWeb(t, servetest.LetIn{}, faces{watch: func(_ *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
				var err error
				for err == nil {
					err = stream.Send(gatewayv1.Face_builder{Wearer: strings.Repeat("w", 1<<20)}.Build())
				}
				ended <- time.Now()
				return err
			}}, serve.Web{}, l)
			transport := &http.Transport{
				DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return l.DialContext(ctx) }, Protocols: new(http.Protocols),
			}
			transport.Protocols.SetUnencryptedHTTP2(true)
			defer transport.CloseIdleConnections()
			began := time.Now()
			resp, err := (&http.Client{Transport: transport}).Post("http://a"+watchFace, "application/connect+json", strings.NewReader(envelope("{}")))
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			if took := (<-ended).Sub(began); took != 30*time.Second || resp.ProtoMajor != 2 {
				t.Errorf("left after %v over %s, want 30 s over HTTP/2", took, resp.Proto)
			}
		})
	})
	t.Run("a long watch", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			conn := sendInMemory(t, faces{watch: func(_ *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
				if err := stream.Send(friends(1)); err != nil {
					return err
				}
				select {
				case <-time.After(time.Hour):
					return stream.Send(friends(2))
				case <-stream.Context().Done():
					return stream.Context().Err()
				}
			}}, strings.Replace(head, "Host", "Connection: close\r\nHost", 1)+envelope("{}"))
			text, err := io.ReadAll(conn)
			if err != nil || !strings.Contains(strings.ReplaceAll(string(text), " ", ""), `"friends":2`) {
				t.Errorf("got %s, %v, want what came after an hour", text, err)
			}
		})
	})
}

// sendInMemory serves the API over a connection within the process, where time passes as soon as everybody waits, and
// sends that over it.
func sendInMemory(t *testing.T, f faces, text string) net.Conn {
	t.Helper()
	l := bufconn.Listen(1 << 10)
	serveWeb(t, servetest.LetIn{}, f, serve.Web{}, l)
	conn, err := l.DialContext(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	if _, err := io.WriteString(conn, text); err != nil {
		t.Fatal(err)
	}
	return conn
}

// TestWebLargeHead: the head of a request has a bound.
func TestWebLargeHead(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{get: echoFace}, serve.Web{})
	if resp, _ := post(t, at+getFace, "{}", "Large", strings.Repeat("x", 8<<10)); resp.StatusCode != http.StatusOK {
		t.Errorf("8 kB: got %s", resp.Status)
	}
	if resp, _ := post(t, at+getFace, "{}", "Large", strings.Repeat("x", 64<<10)); resp.StatusCode != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("64 kB: got %s", resp.Status)
	}
}

// TestWebPages: the descriptor set is whole, the archive holds our files, and a service adds what it likes.
func TestWebPages(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{}, serve.Web{Pages: func(mux *http.ServeMux) {
		mux.Handle("GET /.well-known/jwks.json", serve.Document("application/json", func() []byte { return []byte(`{"keys": []}`) }))
	}})
	resp, text := ask(t, http.MethodGet, at+"/.well-known/jwks.json", "")
	if text != `{"keys": []}` || resp.Header.Get("Content-Type") != "application/json" || resp.Header.Get("Cache-Control") != "public, max-age=300" {
		t.Errorf("got %s, %v", text, resp.Header)
	}

	_, text = ask(t, http.MethodGet, at+"/protos/pinfold.binpb", "")
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal([]byte(text), &set); err != nil {
		t.Fatal(err)
	}
	files, err := protodesc.NewFiles(&set)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := files.FindDescriptorByName("pinfold.gateway.v1.GatewayService.WatchFace"); err != nil {
		t.Error(err)
	}
	if _, err := files.FindFileByPath("pinfold/vault/v1/vault.proto"); err == nil {
		t.Error("the set holds what no client needs")
	}

	_, text = ask(t, http.MethodGet, at+"/protos/pinfold.zip", "")
	archive, err := zip.NewReader(strings.NewReader(text), int64(len(text)))
	if err != nil {
		t.Fatal(err)
	}
	ours := 0
	for _, f := range set.GetFile() {
		if !strings.HasPrefix(f.GetName(), "pinfold/") {
			continue
		}
		ours++
		source, err := archive.Open(f.GetName())
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(source)
		if err != nil || !bytes.Contains(text, []byte("package "+f.GetPackage()+";")) {
			t.Errorf("%s: %v, got %.80s", f.GetName(), err, text)
		}
	}
	if ours < 5 || len(archive.File) != ours {
		t.Errorf("%d files in the archive, %d of ours in the set", len(archive.File), ours)
	}
}

// TestWebStops: a server that is stopped lets the calls in progress come to their end.
func TestWebStops(t *testing.T) {
	l, err := serve.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	entered, leave := make(chan struct{}), make(chan struct{})
	server := serve.New(quietly, servetest.LetIn{})
	gatewayv1.RegisterGatewayServiceServer(server, faces{get: func(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
		close(entered)
		<-leave
		return echoFace(ctx, req)
	}})
	server.Serving(true)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- server.RunWeb(ctx, l, serve.Web{}) }()
	answered := make(chan string, 1)
	go func() {
		resp, err := http.Post("http://"+l.Addr().String()+getFace, "application/json", strings.NewReader(`{"wearer": "w"}`))
		if err != nil {
			answered <- err.Error()
			return
		}
		defer resp.Body.Close()
		answered <- resp.Status
	}()
	<-entered
	stop()
	close(leave)
	if got := <-answered; got != "200 OK" {
		t.Errorf("got %s, want the call's answer", got)
	}
	if err := <-ended; err != nil {
		t.Errorf("RunWeb: %v", err)
	}
}

// TestWebHealth asks as a probe does that knows no gRPC.
func TestWebHealth(t *testing.T) {
	at := onWeb(t, servetest.LetIn{}, faces{}, serve.Web{})
	_, text := post(t, at+grpc_health_v1.Health_Check_FullMethodName, "{}")
	wantJSON(t, text, map[string]any{"status": "SERVING"})
}

package e2e

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"pinfold/client"
	"pinfold/cmd/internal/cli/simcmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The pages that these tests check, relative to the repository's root.
const (
	appsPage           = "docs/guides/apps.md"
	clientsPage        = "docs/reference/clients.md"
	apiExamplesPage    = "docs/reference/api-examples.md"
	authenticationPage = "docs/reference/authentication.md"
	designsPage        = "docs/reference/designs.md"
	reasonsPage        = "docs/reference/api/reasons.md"
)

// TestExamplesInDocs checks that the code in the docs is copied from example programs, which other tests run.
func TestExamplesInDocs(t *testing.T) {
	for _, c := range []struct{ page, language, program string }{
		{clientsPage, "go", "examples/tap/main.go"},
		{authenticationPage, "python", "examples/python/day.py"},
	} {
		excerpts := regexp.MustCompile("(?s)```"+c.language+"\n(.*?)```").FindAllStringSubmatch(harness.ReadText(t, "../../../"+c.page), -1)
		if len(excerpts) == 0 {
			t.Errorf("%s has no %s code", c.page, c.language)
		}
		for _, excerpt := range excerpts {
			if !strings.Contains(harness.ReadText(t, "../../../"+c.program), excerpt[1]) {
				t.Errorf("%s shows code that is not in %s:\n%s", c.page, c.program, excerpt[1])
			}
		}
	}
}

// TestCallsInDocs checks that every gateway, audit and wall call has a valid example request, over both gRPC and HTTP.
func TestCallsInDocs(t *testing.T) {
	page := harness.ReadText(t, "../../../"+apiExamplesPage)
	shown := map[protoreflect.FullName][]string{} // with which requests
	for _, calls := range []string{`grpcurl .*-d '(.*)' 127\.0\.0\.1:7400 (\S+)/(\w+)`, `curl .*--json '(.*)' http://127\.0\.0\.1:7480/(\S+)/(\w+)`} {
		for _, call := range regexp.MustCompile(`(?m)^`+calls).FindAllStringSubmatch(page, -1) {
			name := protoreflect.FullName(call[2]).Append(protoreflect.Name(call[3]))
			d, err := protoregistry.GlobalFiles.FindDescriptorByName(name)
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			shown[name] = append(shown[name], call[1])
			request := regexp.MustCompile(`'\$\w+'`).ReplaceAllString(call[1], "1") // what the shell puts there
			if err := protojson.Unmarshal([]byte(request), dynamicpb.NewMessage(d.(protoreflect.MethodDescriptor).Input())); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	for _, file := range []protoreflect.FileDescriptor{gatewayv1.File_pinfold_gateway_v1_gateway_proto, gatewayv1.File_pinfold_gateway_v1_audit_proto, gatewayv1.File_pinfold_gateway_v1_wall_proto} {
		services := file.Services()
		for i := range services.Len() {
			methods := services.Get(i).Methods()
			for j := range methods.Len() {
				name, times := methods.Get(j).FullName(), 2
				if methods.Get(j).IsStreamingServer() {
					times = 1 // curl sends it in another way
				}
				if requests := shown[name]; len(requests) < times || !slices.Contains(requests[1:], requests[0]) && times > 1 {
					t.Errorf("%s shows %s with %q, want the same request for grpcurl and curl", apiExamplesPage, name, requests)
				}
			}
		}
	}
}

// TestGoInDocs checks that the Go methods named in the docs exist.
func TestGoInDocs(t *testing.T) {
	on := map[string]reflect.Type{
		"gateway": reflect.TypeFor[*client.Gateway](), "session": reflect.TypeFor[*client.Session](), "operator": reflect.TypeFor[*client.Operator](),
		"calls": reflect.TypeFor[gatewayv1.GatewayServiceClient](), "audit": reflect.TypeFor[gatewayv1.AuditServiceClient](),
	}
	pages := harness.ReadText(t, "../../../"+clientsPage) + harness.ReadText(t, "../../../"+apiExamplesPage) +
		harness.ReadText(t, "../../../"+designsPage)
	named := regexp.MustCompile("`(gateway|session|operator|calls|audit)\\.([A-Z]\\w*)`").FindAllStringSubmatch(pages, -1)
	for _, name := range named {
		if _, ok := on[name[1]].MethodByName(name[2]); !ok {
			t.Errorf("the docs name %s.%s, which does not exist", name[1], name[2])
		}
	}
	if len(named) < 30 {
		t.Errorf("the docs name %d methods, want at least 30", len(named))
	}
}

// TestReasonsInDocs checks that the generated table of reason codes matches the enum and its comments.
func TestReasonsInDocs(t *testing.T) {
	_, enum, _ := strings.Cut(harness.ReadText(t, "../../../proto/pinfold/gateway/v1/gateway.proto"), "enum Reason {\n  REASON_UNSPECIFIED = 0;\n")
	enum, _, _ = strings.Cut(enum, "\n}")
	table, says := "| Reason | Number | Meaning |\n|---|---|---|\n", ""
	for line := range strings.Lines(enum) {
		line = strings.TrimSpace(line)
		if comment, ok := strings.CutPrefix(line, "// "); ok {
			says = strings.TrimSpace(says + " " + comment)
		} else if name, ok := strings.CutPrefix(line, "REASON_"); ok {
			name, number, _ := strings.Cut(strings.TrimSuffix(name, ";"), " = ")
			if says == "" {
				t.Errorf("%s has no comment", name)
			}
			table, says = table+"| `"+name+"` | "+number+" | "+says+" |\n", ""
		}
	}
	if !strings.HasSuffix(harness.ReadText(t, "../../../"+reasonsPage), table) {
		t.Errorf("%s is out of date; run make generate. It should end with:\n%s", reasonsPage, table)
	}
}

// TestSignedInDocs signs the sample messages in the docs, byte for byte, and checks that a gateway would accept them.
func TestSignedInDocs(t *testing.T) {
	var vectors struct {
		App     struct{ Seed string }
		Tickets []struct{ Open string }
	}
	if err := json.Unmarshal([]byte(harness.ReadText(t, "../../../proto/testdata/sessions.json")), &vectors); err != nil {
		t.Fatal(err)
	}
	seed, err := hex.DecodeString(vectors.App.Seed)
	if err != nil {
		t.Fatal(err)
	}
	key := ed25519.NewKeyFromSeed(seed)
	app, err := access.ParseAppKey([]byte(access.NewSigner([32]byte(seed)).JWK()))
	if err != nil {
		t.Fatal(err)
	}
	const games, epoch = "tokyo2020", 3
	now, session := time.Unix(1627041600, 0), fact.SessionID{0: 0x30, 15: 0x3f}
	check := map[string]func(text, payload string) error{
		"pinfold-open": func(_, payload string) error { // the challenge is that of the first ticket
			raw, err := base64.RawURLEncoding.DecodeString(strings.Split(vectors.Tickets[0].Open, ".")[1])
			var want, got map[string]any
			if err := errors.Join(err, json.Unmarshal(raw, &want), json.Unmarshal([]byte(payload), &got)); err != nil {
				return err
			}
			if !reflect.DeepEqual(got, want) {
				return fmt.Errorf("got %v, want %v", got, want)
			}
			return nil
		},
		"pinfold-renew": func(text, _ string) error {
			_, err := access.ReadRenewal(text, games, epoch, now, func(fact.SessionID) (access.Thumbprint, error) { return app.Thumbprint(), nil })
			if !strings.Contains(harness.ReadText(t, "../../../"+apiExamplesPage), `{"renewal": "`+text+`"}`) {
				err = errors.Join(err, fmt.Errorf("%s does not send %s", apiExamplesPage, text))
			}
			return err
		},
		"pinfold-consent": func(text, _ string) error {
			return access.Consent{Session: session, Act: access.ReportLost, Target: "2000000000000027"}.Check(text, games, epoch, app.Thumbprint(), now)
		},
	}
	for _, signed := range regexp.MustCompile("```json\n({\"alg\":\"EdDSA\",\"typ\":\"([a-z-]+)\".*)\n(.*)\n```").FindAllStringSubmatch(harness.ReadText(t, "../../../"+authenticationPage), -1) {
		text := base64.RawURLEncoding.EncodeToString([]byte(signed[1])) + "." + base64.RawURLEncoding.EncodeToString([]byte(signed[3]))
		text += "." + base64.RawURLEncoding.EncodeToString(ed25519.Sign(key, []byte(text)))
		if err := check[signed[2]](text, signed[3]); err != nil {
			t.Errorf("%s: %v", signed[2], err)
		}
		delete(check, signed[2])
	}
	if len(check) > 0 {
		t.Errorf("%s lacks samples of %d signed message types", authenticationPage, len(check))
	}
}

// TestTapOnce: what pinfold try does.
func TestTapOnce(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	faces, _, err := simcmd.TapOnce(t.Context(), w.Gateway, w.Desk)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range faces {
		if f.GetFriends() != 1 || f.GetNextBackground().GetFriendsMore() != 4 {
			t.Errorf("got %v, want one friend and four more to the next background", f)
		}
	}
}

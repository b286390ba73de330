package e2e

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type brandingRequest = gatewayv1.SaveBrandingRequest_builder

func saveBranding(t *testing.T, o *client.Operator, req brandingRequest, data []byte) (*gatewayv1.SaveBrandingResponse, error) {
	t.Helper()
	stream, err := gatewayv1.NewBrandingServiceClient(o).SaveBranding(t.Context())
	noError(t, err)
	_ = stream.Send(req.Build()) // CloseAndRecv returns the error
	for part := range slices.Chunk(data, 64<<10) {
		_ = stream.Send(brandingRequest{Data: part}.Build())
	}
	return stream.CloseAndRecv()
}

func mustSaveBranding(t *testing.T, o *client.Operator, req brandingRequest, data []byte) *gatewayv1.SaveBrandingResponse {
	t.Helper()
	response, err := saveBranding(t, o, req, data)
	noError(t, err)
	return response
}

// noisePNG returns an image that does not compress, and so needs several records.
func noisePNG(t *testing.T, side int) []byte {
	t.Helper()
	img := image.NewGray(image.Rect(0, 0, side, side))
	_, _ = rand.NewChaCha8([32]byte{}).Read(img.Pix) // never fails
	var b bytes.Buffer
	noError(t, png.Encode(&b, img))
	return b.Bytes()
}

// servedBrand returns what phones get, or "" if the gateway does not listen yet.
func servedBrand(t *testing.T, address string) string {
	t.Helper()
	response, err := http.Get("http://" + address + "/web/brand.json")
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	noError(t, err)
	return string(body)
}

// TestSavedBrandingReachesEveryGateway uses gateways without a branding directory.
func TestSavedBrandingReachesEveryGateway(t *testing.T) {
	t.Parallel()
	nats := harness.StartNATS(t, t.TempDir())
	web := []string{harness.FreeAddress(t), harness.FreeAddress(t), harness.FreeAddress(t)}
	var organisers []*client.Operator
	for i, first := range []string{"--begin", "--join"} {
		g := harness.StartGateway(t, nats.URL(), t.TempDir(), "--http", web[i], first)
		g.At.Token = harness.TokenOf(t)
		organisers = append(organisers, g.Organiser(t))
	}
	first, second := organisers[0], organisers[1]

	var slowest time.Duration
	for version := range uint64(10) {
		colour, began := fmt.Sprintf("#12345%d", version), time.Now()
		mustSaveBranding(t, first, brandingRequest{Item: "colour", Version: version}, []byte(colour))
		harness.Await(t, "the colour at the other gateway", func() bool { return strings.Contains(servedBrand(t, web[1]), colour) })
		slowest = max(slowest, time.Since(began))
	}
	t.Logf("from the start of a save to the other gateway's pages: at most %v", slowest)
	mustSaveBranding(t, second, brandingRequest{Item: "colour", Version: 9}, []byte("#123459")) // repeats a call whose response was lost
	_, err := saveBranding(t, second, brandingRequest{Item: "colour", Version: 9}, []byte("#abcdef"))
	harness.WantRefused(t, "an outdated edit", err, codes.FailedPrecondition, "STALE")

	logo := noisePNG(t, 400)
	preview := mustSaveBranding(t, first, brandingRequest{Item: "logo", DryRun: true}, logo)
	mustSaveBranding(t, first, brandingRequest{Item: "logo"}, logo) // the dry run has left version 0
	all, err := gatewayv1.NewBrandingServiceClient(second).GetBranding(t.Context(), &gatewayv1.GetBrandingRequest{})
	if noError(t, err); len(all.GetItems()) != 2 || all.GetItems()[1].GetVersion() != 1 || all.GetItems()[1].GetOperator() != "organiser" {
		t.Errorf("got the items %v", all.GetItems())
	}
	look, err := gatewayv1.NewBrandServiceClient(second).GetLook(t.Context(), &gatewayv1.GetLookRequest{})
	if noError(t, err); !bytes.Equal(look.GetLogo(), preview.GetImage()) || bytes.Equal(look.GetLogo(), logo) {
		t.Error("the other gateway does not have the converted logo")
	}

	harness.StartCommand(t, harness.GatewayArgs(t, nats.URL(), t.TempDir(), harness.FreeAddress(t), "--http", web[2], "--join")...)
	var served string
	harness.Await(t, "a new gateway's first response", func() bool {
		served = servedBrand(t, web[2])
		return served != ""
	})
	if !strings.Contains(served, "#123459") || !strings.Contains(served, `"logo"`) {
		t.Errorf("a new gateway first serves %.200s", served)
	}
}

func TestSavedBrandingOutlivesTheEvent(t *testing.T) {
	t.Parallel()
	dir, branding, data, backups := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	closed := strings.Replace(string(rules.Default()), "{", `{ "opens": "2021-07-23T00:00:00+09:00", "closes": "2021-08-08T00:00:00+09:00",`, 1)
	harness.WriteFile(t, filepath.Join(branding, "accent.txt"), "#111111")
	harness.WriteFile(t, filepath.Join(branding, "teams.csv"), "Northwind\n")
	e := harness.CodeEvent{T: t}
	start := func(data string) {
		e.Start(data, withHTTP, func(c *servecmd.UpCommand) {
			c.Branding, c.Rules = branding, cmdutil.RulesFile(harness.WriteFile(t, filepath.Join(dir, "rules.json"), closed))
		})
	}
	start(data)
	organiser := e.Organiser(t)
	table := mustSaveBranding(t, organiser, brandingRequest{Item: "teams", DryRun: true, Table: gatewayv1.ListChoices_builder{Skip: []string{"Paid=no"}}.Build()},
		[]byte("Exhibitor,Paid,Alias\nAcme,yes,ACM\nContoso,no,\n"))
	if teams := table.GetTeams(); len(teams) != 1 || !slices.Equal(teams[0].GetAliases(), []string{"ACM"}) || table.GetPreview().GetSkippedCount() != 1 {
		t.Errorf("got the table %v", table)
	}
	mustSaveBranding(t, organiser, brandingRequest{Item: "teams"}, []byte(`[{"name": "Acme"}]`))
	mustSaveBranding(t, organiser, brandingRequest{Item: "team/acme"}, noisePNG(t, 64))
	mustSaveBranding(t, organiser, brandingRequest{Item: "logo"}, noisePNG(t, 400))
	mustSaveBranding(t, organiser, brandingRequest{Item: "colour", Change: gatewayv1.BrandingChange_BRANDING_CHANGE_NONE}, nil)
	_, err := saveBranding(t, organiser, brandingRequest{Item: "picture/judo"}, []byte("<svg/>"))
	harness.WantRefused(t, "a file that is no image", err, codes.InvalidArgument, "MALFORMED")
	_, err = saveBranding(t, e.OperatorWith(t, "register", "support", "audit", "direct"), brandingRequest{Item: "colour", Version: 1}, []byte("#222"))
	harness.WantRefused(t, "without the organiser permission", err, codes.PermissionDenied, "NOT_ALLOWED")
	want := servedBrand(t, e.At.HTTP)
	if !strings.Contains(want, `"name":"Acme","picture"`) || !strings.Contains(want, `"logo"`) || strings.Contains(want, "colours") {
		t.Fatalf("got %s", want)
	}
	wantSame := func(after string) {
		t.Helper()
		if got := servedBrand(t, e.At.HTTP); got != want {
			t.Errorf("after %s, got %s, want %s", after, got, want)
		}
	}

	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	e.Stop()
	harness.WriteFile(t, filepath.Join(branding, "logo.png"), "broken, but overridden")
	start(data)
	wantSame("a restart")
	e.Stop()
	restored, _ := e.Restore(backups, data, "--withdrawals", filepath.Join(data, "withdrawals"))
	start(restored)
	wantSame("a restore")
	token := harness.WriteFile(t, filepath.Join(dir, "token"), e.OperatorToken(t, "direct", "support"))
	harness.MustRun(t, "admin", "wind-down", "--finish", "--yes", "--gateway", e.At.Gateway, "--token", token)
	wantSame("finishing")

	mustSaveBranding(t, e.Organiser(t), brandingRequest{Item: "colour", Version: 1, Change: gatewayv1.BrandingChange_BRANDING_CHANGE_RESET}, nil)
	if got := servedBrand(t, e.At.HTTP); !strings.Contains(got, "#111111") {
		t.Errorf("after a reset, got %.200s", got)
	}
}

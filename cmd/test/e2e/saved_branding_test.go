package e2e

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type brandingRequest = gatewayv1.SaveBrandingRequest_builder

func mustSaveBranding(t *testing.T, o *client.Operator, req brandingRequest, data []byte) {
	t.Helper()
	stream, err := gatewayv1.NewBrandingServiceClient(o).SaveBranding(t.Context())
	eventtest.NoError(t, err)
	_ = stream.Send(req.Build()) // CloseAndRecv returns the error
	for part := range slices.Chunk(data, 64<<10) {
		_ = stream.Send(brandingRequest{Data: part}.Build())
	}
	_, err = stream.CloseAndRecv()
	eventtest.NoError(t, err)
}

// noisePNG returns an image that does not compress, and so needs several records.
func noisePNG(t *testing.T, side int) []byte {
	t.Helper()
	img := image.NewGray(image.Rect(0, 0, side, side))
	_, _ = rand.NewChaCha8([32]byte{}).Read(img.Pix) // never fails
	var b bytes.Buffer
	eventtest.NoError(t, png.Encode(&b, img))
	return b.Bytes()
}

// servedBrand returns what phones get.
func servedBrand(t *testing.T, address string) string {
	t.Helper()
	response, err := http.Get("http://" + address + "/web/brand.json")
	eventtest.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	eventtest.NoError(t, err)
	return string(body)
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
	mustSaveBranding(t, organiser, brandingRequest{Item: "teams"}, []byte(`[{"name": "Acme"}]`))
	mustSaveBranding(t, organiser, brandingRequest{Item: "team/acme"}, noisePNG(t, 64))
	mustSaveBranding(t, organiser, brandingRequest{Item: "logo"}, noisePNG(t, 400))
	mustSaveBranding(t, organiser, brandingRequest{Item: "colour", Change: gatewayv1.BrandingChange_BRANDING_CHANGE_NONE}, nil)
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

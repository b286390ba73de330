package organiser_test

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/server"
)

type brandingRequest = gatewayv1.SaveBrandingRequest_builder

func saveBranding(t *testing.T, o *client.Operator, req brandingRequest, data []byte) (*gatewayv1.SaveBrandingResponse, error) {
	t.Helper()
	stream, err := gatewayv1.NewBrandingServiceClient(o).SaveBranding(t.Context())
	eventtest.NoError(t, err)
	_ = stream.Send(req.Build()) // CloseAndRecv returns the error
	for part := range slices.Chunk(data, 64<<10) {
		_ = stream.Send(brandingRequest{Data: part}.Build())
	}
	return stream.CloseAndRecv()
}

func mustSaveBranding(t *testing.T, o *client.Operator, req brandingRequest, data []byte) *gatewayv1.SaveBrandingResponse {
	t.Helper()
	response, err := saveBranding(t, o, req, data)
	eventtest.NoError(t, err)
	return response
}

// noisePNG returns an image that does not compress, and so needs several records.
func noisePNG(t *testing.T) []byte {
	t.Helper()
	img := image.NewGray(image.Rect(0, 0, 400, 400))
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

// TestSavedBrandingReachesEveryGateway uses gateways without a branding directory.
func TestSavedBrandingReachesEveryGateway(t *testing.T) {
	t.Parallel()
	a := start(t)
	b := a.another()
	first, second := a.organiser, b.organiser

	var slowest time.Duration
	for version := range uint64(10) {
		colour, began := fmt.Sprintf("#12345%d", version), time.Now()
		mustSaveBranding(t, first, brandingRequest{Item: "colour", Version: version}, []byte(colour))
		eventtest.Await(t, "the colour at the other gateway", func() bool { return strings.Contains(servedBrand(t, b.At.HTTP), colour) })
		slowest = max(slowest, time.Since(began))
	}
	t.Logf("from the start of a save to the other gateway's pages: at most %v", slowest)
	mustSaveBranding(t, second, brandingRequest{Item: "colour", Version: 9}, []byte("#123459")) // repeats a call whose response was lost
	_, err := saveBranding(t, second, brandingRequest{Item: "colour", Version: 9}, []byte("#abcdef"))
	eventtest.WantRefused(t, "an outdated edit", err, codes.FailedPrecondition, "STALE")

	logo := noisePNG(t)
	preview := mustSaveBranding(t, first, brandingRequest{Item: "logo", DryRun: true}, logo)
	mustSaveBranding(t, first, brandingRequest{Item: "logo"}, logo) // the dry run has left version 0
	all, err := gatewayv1.NewBrandingServiceClient(second).GetBranding(t.Context(), &gatewayv1.GetBrandingRequest{})
	if eventtest.NoError(t, err); len(all.GetItems()) != 2 || all.GetItems()[1].GetVersion() != 1 || all.GetItems()[1].GetOperator() != "organiser" {
		t.Errorf("got the items %v", all.GetItems())
	}
	look, err := gatewayv1.NewBrandServiceClient(second).GetLook(t.Context(), &gatewayv1.GetLookRequest{})
	if eventtest.NoError(t, err); !bytes.Equal(look.GetLogo(), preview.GetImage()) || bytes.Equal(look.GetLogo(), logo) {
		t.Error("the other gateway does not have the converted logo")
	}

	// The request waits at the listener while a new gateway starts.
	var early net.Conn
	a.Another(func(c *server.Config) {
		early, err = net.Dial("tcp", c.Web.Addr().String())
		eventtest.NoError(t, err)
		_, err = io.WriteString(early, "GET /web/brand.json HTTP/1.0\r\nHost: localhost\r\n\r\n")
		eventtest.NoError(t, err)
	})
	defer early.Close()
	response, err := io.ReadAll(early)
	eventtest.NoError(t, err)
	_, served, _ := strings.Cut(string(response), "\r\n\r\n")
	if !strings.Contains(served, "#123459") || !strings.Contains(served, `"logo"`) {
		t.Errorf("a new gateway first serves %.200s", served)
	}
}

func TestBrandingInput(t *testing.T) {
	t.Parallel()
	e := start(t)
	organiser := e.organiser
	table := mustSaveBranding(t, organiser, brandingRequest{Item: "teams", DryRun: true, Table: gatewayv1.ListChoices_builder{Skip: []string{"Paid=no"}}.Build()},
		[]byte("Exhibitor,Paid,Alias\nAcme,yes,ACM\nContoso,no,\n"))
	if teams := table.GetTeams(); len(teams) != 1 || !slices.Equal(teams[0].GetAliases(), []string{"ACM"}) || table.GetPreview().GetSkippedCount() != 1 {
		t.Errorf("got the table %v", table)
	}
	_, err := saveBranding(t, organiser, brandingRequest{Item: "picture/judo"}, []byte("<svg/>"))
	eventtest.WantRefused(t, "a file that is no image", err, codes.InvalidArgument, "MALFORMED")
	_, err = saveBranding(t, e.OperatorWith(t, "register", "support", "audit", "direct"), brandingRequest{Item: "colour"}, []byte("#222"))
	eventtest.WantRefused(t, "without the organiser permission", err, codes.PermissionDenied, "NOT_ALLOWED")
}

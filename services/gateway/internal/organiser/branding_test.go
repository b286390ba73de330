package organiser_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/server"
)

// TestSavedBrandingReachesEveryGateway uses gateways without a branding directory.
func TestSavedBrandingReachesEveryGateway(t *testing.T) {
	t.Parallel()
	a := start(t)
	b := a.another()
	first, second := a.Host, b.Host

	var slowest time.Duration
	for version := range uint64(10) {
		colour, began := fmt.Sprintf("#12345%d", version), time.Now()
		eventtest.MustSaveBranding(t, first, eventtest.BrandingRequest{Item: "colour", Version: version}, []byte(colour))
		eventtest.Await(t, "the colour at the other gateway", func() bool { return strings.Contains(eventtest.ServedBrand(t, b.At.HTTP), colour) })
		slowest = max(slowest, time.Since(began))
	}
	t.Logf("from the start of a save to the other gateway's pages: at most %v", slowest)
	eventtest.MustSaveBranding(t, second, eventtest.BrandingRequest{Item: "colour", Version: 9}, []byte("#123459")) // repeats a call whose response was lost
	_, err := eventtest.SaveBranding(t, second, eventtest.BrandingRequest{Item: "colour", Version: 9}, []byte("#abcdef"))
	eventtest.WantRefused(t, "an outdated edit", err, codes.FailedPrecondition, "STALE")

	logo := eventtest.NoisePNG(t, 400)
	preview := eventtest.MustSaveBranding(t, first, eventtest.BrandingRequest{Item: "logo", DryRun: true}, logo)
	eventtest.MustSaveBranding(t, first, eventtest.BrandingRequest{Item: "logo"}, logo) // the dry run has left version 0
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
	organiser := e.Host
	table := eventtest.MustSaveBranding(t, organiser, eventtest.BrandingRequest{Item: "teams", DryRun: true, Table: gatewayv1.ListChoices_builder{Skip: []string{"Paid=no"}}.Build()},
		[]byte("Exhibitor,Paid,Alias\nAcme,yes,ACM\nContoso,no,\n"))
	if teams := table.GetTeams(); len(teams) != 1 || !slices.Equal(teams[0].GetAliases(), []string{"ACM"}) || table.GetPreview().GetSkippedCount() != 1 {
		t.Errorf("got the table %v", table)
	}
	_, err := eventtest.SaveBranding(t, organiser, eventtest.BrandingRequest{Item: "picture/judo"}, []byte("<svg/>"))
	eventtest.WantRefused(t, "a file that is no image", err, codes.InvalidArgument, "MALFORMED")
	_, err = eventtest.SaveBranding(t, e.OperatorWith(t, "register", "support", "audit", "direct"), eventtest.BrandingRequest{Item: "colour"}, []byte("#222"))
	eventtest.WantRefused(t, "without the organiser permission", err, codes.PermissionDenied, "NOT_ALLOWED")
}

//go:build browser

package browser

import (
	"fmt"
	"testing"
	"time"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestCompanionCertificate downloads the certificates of rare pins after closing and from the keepsake. Strangers check them.
func TestCompanionCertificate(t *testing.T) {
	t.Parallel()
	const early, booth, stage = 1_000_001, 1_000_002, 1_000_003
	v := startVenue(t)
	signs := v.editTrading(func(e *gatewayv1.Editions) {
		e.SetOn(true)
		eventtest.AddPlaces(40, "Early bird", "Robot booth", "Main stage")(e)
	})
	ana := v.smallPhone("ar")
	ana.open(pinLink(v.browser, v.Fixture, t))
	ana.join("Ana", "ana@example.org")
	collect := func(sign string) {
		ana.goToFragment(sign)
		ana.tapOn(".reveal .done")
	}
	openPin := func(edition int) {
		ana.showView("trade")
		ana.tapOn(fmt.Sprintf(`.series [value="%d"]`, edition))
	}
	check := func(lang, file, name string) {
		// The second gateway lists both keys. The first may not have read the other's yet.
		published, err := gatewayv1.NewAuditServiceClient(v.Organiser(t)).ListCheckpointKeys(t.Context(), &gatewayv1.ListCheckpointKeysRequest{})
		if err != nil || len(published.GetKeys()) != 2 {
			t.Fatalf("got %v, %v, want two keys", published, err)
		}
		keys := published.GetKeys()[0].GetPublicKey() + " " + published.GetKeys()[1].GetPublicKey()
		stranger := v.smallPhone(lang)
		stranger.browse(evaluate[string](ana.window, "location.origin") + "/check?lang=" + lang)
		stranger.paste(usable("#key", "true"), keys)
		stranger.paste(usable("#text", "true"), file)
		stranger.wantTexts("#verdict.holds :is(.award, .number)", name, stranger.textIn("numberOf({ n: 1, all: 40 })", "trading"))
		stranger.until(`document.querySelector("#verdict canvas").getContext("2d").getImageData(264, 264, 1, 1).data[3] === 255`)
		stranger.visitor.sees(stranger.textIn("copy.limits", "check"))
		stranger.capture("certificate-check")
	}

	t.Log("A pin from before the log recorded appearances has no certificate")
	collect(signs[0])
	eventtest.MustSaveBranding(t, v.Organiser(t), eventtest.BrandingRequest{Item: fmt.Sprint("edition/", stage)}, eventtest.NoisePNG(t, 64))
	eventtest.NewTradingBoard(t, v.Organiser(t)).SavePaced(400)
	collect(signs[1])
	collect(signs[2])
	openPin(early)
	ana.press("copyCertificate")
	ana.sees("unrecorded")
	ana.checkTrading("certificate-none")
	ana.tapOn(".sheet .close")

	t.Log("A certificate is available after closing")
	closeIn(t, v.Fixture, -30*24*time.Hour)
	openPin(booth)
	file := ana.download("copyCertificate")
	ana.sees("check")
	ana.checkTrading("certificate")
	ana.tapOn(".sheet .close")
	check("de", file, "Robot booth")

	t.Log("The keepsake has the certificate of a pin whose sheet was never opened")
	ana.until(stored(`part.files && Object.keys(part.files).length === 2`))
	ana.showView("tap")
	finishEvent(t, v.Fixture)
	ana.until(`document.querySelector(".keepsake")`)
	openPin(stage)
	check("ar", ana.download("copyCertificate"), "Main stage")
}

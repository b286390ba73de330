//go:build browser

package browser

import (
	"fmt"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestWornCopy has Ana wear a rare pin, mark it and give it to Ben, who wears it until he saves a design.
func TestWornCopy(t *testing.T) {
	t.Parallel()
	const lion = 110
	tile := fmt.Sprintf(`.series [value="%d"]`, lion)
	v := startVenue(t)
	v.editTrading(func(e *gatewayv1.Editions) {
		e.SetOn(true)
		e.SetPackSize(1)
		onlyInPacks(lion)(e)
	})
	ana, ben := v.attendee("de", "Ana Silva", "ana@example.org"), v.attendee("ar", "Ben", "ben@example.org")

	ana.showView("trade")
	ana.tapOn(".packs .act")
	ana.seesTrading("wearMeans")
	ana.checkTrading("wear-reveal")
	ana.tapOn(".reveal .wear-copy")
	ana.seesTrading("wornMeans")
	ana.tapOn(".reveal .done")
	ana.tapOn(tile)
	ana.tapOn(".sheet .mark-copy")
	ana.seesTrading("markMeans")
	ana.checkTrading("wear-sheet")
	ana.tapOn(".sheet .close")
	ana.goToFragment("#wear")
	ana.until(`document.querySelector('img[alt*="1/40"]')`)
	ana.capture("trading-wear-picture")
	ana.showView("tap")
	ana.awaitCached()
	ana.hasStored(`"worn"`)
	ana.goOffline()
	ana.reload()
	ana.wantTexts(".my-pin .serial", "1/40")
	ana.goOnline()
	ana.wantTexts(".my-pin .serial", "1/40")
	ana.checkTrading("wear-home")

	t.Log("A new friend sees the pin, its number and the mark")
	ben.goToFragment(fragmentOf(ana.scan()))
	ben.press("connect")
	ben.until(`document.querySelector(".meeting .serial")`)
	ben.checkTrading("wear-meeting")
	ben.showView("trade")
	ben.seesTrading("friendHas")
	ben.showView("friends")
	ben.seesTrading("numberOf({ n: 1, all: 40 })")
	ben.checkTrading("wear-board")

	t.Log("Giving it away says that it is worn, and takes it off")
	ana.tapOn(".meeting .choose")
	ana.until(`document.querySelector(".compose .chip.worn")`)
	ana.tapOn(".sheet .send")
	ana.seesTrading("wornLeaves")
	ana.checkTrading("wear-give")
	ana.visitor.press(ana.textIn("giveAway", "trading"))
	ben.showView("trade")
	ben.tapOn(".trading .accept")
	ana.until(`!document.querySelector(".serial")`)

	ben.ownsCopies(lion, 1)
	ben.tapOn(tile)
	ben.seesTrading("wearMeans")
	ben.checkTrading("wear-offer")
	ben.tapOn(".sheet .wear-copy")
	ana.wantTexts(".meeting .serial", "1/40")
	ben.tapOn(".sheet .close")
	ben.goToFragment("#design")
	ben.until(`document.querySelector(".design .act")`)
	ben.checkTrading("wear-editor")
	ben.tapOn(".design .act")
	ana.until(`!document.querySelector(".serial")`)
}

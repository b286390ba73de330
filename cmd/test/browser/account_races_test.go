//go:build browser

package browser

import (
	"fmt"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestCompanionAccountRaces presses the controls of Me while their lists change.
func TestCompanionAccountRaces(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	wearer := guest{visitor: wear(v.browser, t, v.host, star(t, v.Fixture, 2))}
	wearer.unblocksOneOfTwo()
	v.disablesBadges(wearer)
}

func (v guest) awaitRows(list string, want int) {
	v.Helper()
	v.until(fmt.Sprintf(`document.querySelectorAll(%q).length === %d`, list+" li", want))
}

// unblocksOneOfTwo presses Enter on Unblock, and again after that row has gone.
func (v guest) unblocksOneOfTwo() {
	v.Helper()
	v.partFrom("Noah Fischer", "block")
	v.partFrom("Zoë Okafor", "block")
	v.openMe("people")
	v.awaitRows(".blocked", 2)
	v.tabTo(v.text("unblock"))
	v.tabTo(v.text("unblock"))
	v.keys("\r")
	v.awaitRows(".blocked", 1)

	second := v.holdNext("Unblock") // its button would stay busy until its row has gone
	v.keys("\r")
	if !evaluate[bool](v.window, `!!document.querySelector(".blocked li") && !document.querySelector(".blocked [aria-disabled=true]")`) {
		v.Error("the second Enter unblocked the other person")
	}
	second.Release()
}

// disablesBadges disables two badges, and has the help desk disable a third. The first response comes last, and lists the other two.
func (v *venue) disablesBadges(wearer guest) {
	v.t.Helper()
	wearer.openMe("badge")
	var ids []string
	for _, label := range []string{"badge.create", "badge.another", "badge.another"} {
		wearer.press(label)
		ids = append(ids, poll[string](wearer.visitor, `document.querySelector(".badge-link code")?.textContent.split("=").pop()`))
		wearer.press("done")
	}
	isListed := func(id string) string {
		return fmt.Sprintf(`document.querySelector(".my-badges").textContent.includes(%q)`, id[len(id)-6:])
	}

	first := wearer.holdNext("DisableMyBadge")
	wearer.confirm("badge.disable")
	first.Await()
	wearer.awaitRows(".my-badges", 2)
	wearer.confirm("badge.disable")
	wearer.awaitHistory()
	desk := gatewayv1.NewBadgeServiceClient(v.OperatorWith(v.t, "support"))
	if _, err := desk.DisableBadge(v.browser, gatewayv1.DisableBadgeRequest_builder{Id: ids[0]}.Build()); err != nil {
		v.t.Fatal(err)
	}
	wearer.until("!" + isListed(ids[0]))

	second, stream := wearer.holdNext("DisableMyBadge"), wearer.holdAll("WatchUpdates") // either would correct the list
	first.Release()
	if evaluate[bool](wearer.window, isListed(ids[0])) {
		v.t.Fatal("a late response brought a disabled badge back")
	}
	second.Release()
	wearer.sees("badge.none")
	stream.Release()
}

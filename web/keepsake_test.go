//go:build browser

package web_test

import (
	"context"
	"encoding/base64"
	"net/http"
	"testing"

	"github.com/chromedp/cdproto/page"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/protobuf/proto"
)

func TestKeepsake(t *testing.T) {
	t.Parallel()
	runModuleCases(t, map[string]moduleCase{
		"two tabs and a hardware pin": testArchive, "the gateway does not recognise its page": testFinishedMetadata,
	})
}

func testArchive(browser context.Context, t *testing.T, g *scriptedGateway) {
	refuse := func(status int, code, reason string) {
		info, err := proto.Marshal(&errdetails.ErrorInfo{Reason: reason})
		if err != nil {
			t.Fatal(err)
		}
		g.on("GetFace", respondJSON(status,
			`{"code":"`+code+`","details":[{"type":"google.rpc.ErrorInfo","value":"`+base64.RawStdEncoding.EncodeToString(info)+`"}]}`))
	}
	g.on("GetGames", respondJSON(http.StatusOK, `{"games":"a","createdMs":"1","finished":true}`))
	first, second := g.openTab(browser, t), g.openTab(browser, t)
	first.run(`await storeHardwarePin()`)
	second.run(`await signIn()`)
	refuse(http.StatusServiceUnavailable, "unavailable", "FINISHED")
	runUntil[page.EventLoadEventFired](first, `app.call("GetFace")`)
	refuse(http.StatusUnauthorized, "unauthenticated", "SESSION_ENDED") // from a gateway that is not upgraded yet
	runUntil[page.EventLoadEventFired](second, `app.call("GetFace")`)

	second.run(tabSetup + `; window.event_ = await eventState(); window.keepsake = await ownKeepsake(event_.archives)`)
	second.expect(`return [event_, keepsake.pin.name, (await allKeepsakes()).length]`, `[{"area":1,"archives":[0],"areas":2,"finished":true},"hardware",1]`)
	second.expect(`await restorePins(keepsake, 1); return (await (await new KnownPin(await ofWindow()).phonePin()).record()).code`, `"A"`)
	second.expect(`return visitKeepsake(keepsake)`, `["Ben",true,"unavailable"]`)
	second.expect(`await deleteKeepsakesOf("w"); return change(c => Promise.all(["pin", "app", "memory", "taps"].map(word => c.names([word]))))`, `[[],[],[],[]]`)
}

func testFinishedMetadata(browser context.Context, t *testing.T, g *scriptedGateway) {
	info, err := proto.Marshal(&errdetails.ErrorInfo{Reason: "SESSION_ENDED", Metadata: map[string]string{"finished": "true"}})
	if err != nil {
		t.Fatal(err)
	}
	g.on("GetGames", respondJSON(http.StatusOK, `{"games":"a","createdMs":"1","finished":true}`))
	tab := g.openTab(browser, t)
	tab.run(`await signIn(); await change(c => c.put(["memory", pin.id, "seen", "ListFriends", ""], { friends: [{ card: { name: "Ben" } }] }))`)
	g.on("GetFace", respondJSON(http.StatusUnauthorized,
		`{"code":"unauthenticated","details":[{"type":"google.rpc.ErrorInfo","value":"`+base64.RawStdEncoding.EncodeToString(info)+`"}]}`))
	runUntil[page.EventLoadEventFired](tab, `app.call("GetFace").catch(() => location.reload())`)
	tab.run(tabSetup)
	tab.expect(`return (await allKeepsakes()).map(({ friends }) => friends[0].card.name)`, `["Ben"]`)
}

//go:build browser

package web_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chromedp/cdproto/debugger"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/protobuf/proto"
)

// TestPhones checks the modules under the conditions of real phones. Each case has its own origin, and so its own storage.
func TestPhones(t *testing.T) {
	t.Parallel()
	runModuleCases(t, map[string]moduleCase{
		"paused change": testPausedChange, "frozen courier": testFrozenCourier, "hanging renewal": testHangingRenewal,
		"reconnect": testReconnect, "foreign responses": testForeignResponses, "events": testEvents,
	})
}

// testPausedChange stops a tab, without any event, right after it issues a read or a write. Chromium stores large values separately.
func testPausedChange(browser context.Context, t *testing.T, g *scriptedGateway) {
	paused, visible := g.openTab(browser, t), g.openTab(browser, t)
	paused.run(`await increment()`)
	paused.check(chromedp.Call(paused.ctx, debugger.Enable, debugger.EnableParams{}))
	for _, mode := range []string{"readonly", "readwrite"} {
		runUntil[debugger.EventPaused](paused, `pauseAfterCommit("`+mode+`"); window.pending = increment()`)
		visible.run(`await increment()`)
		paused.check(chromedp.Call(paused.ctx, debugger.Resume, debugger.ResumeParams{}))
		paused.run(`await pending`)
	}
	visible.expect(`return (await get(["n"])).n`, "5")
}

func testFrozenCourier(browser context.Context, t *testing.T, g *scriptedGateway) {
	g.on("Deliver", neverRespond)
	old := g.openTab(browser, t)
	old.run(`await deliverAsReleased()`)
	old.freeze()
	g.on("Deliver", acceptStatements)
	visible := g.openTab(browser, t)
	visible.expect(`await signIn(); carry(app, pin); await pin.signTap(tap, () => true); return delivered()`, "2")
	visible.expect(`await (await SoftwarePin.of("A")).signTap(tap, () => true); return delivered()`, "3") // the courier gets no event

	for i, wake := range []string{`app.dispatchEvent(new Event("watching"))`, `document.dispatchEvent(new Event("visibilitychange"))`} {
		g.on("Deliver", neverRespond)
		visible.run(fmt.Sprintf(`await pin.signTap(tap, () => true); await until(async () => await callCount("Deliver") > %d)`, g.count("Deliver")))
		g.on("Deliver", acceptStatements)
		visible.expect(wake+`; return delivered()`, fmt.Sprint(4+i))
	}
}

func testHangingRenewal(browser context.Context, t *testing.T, g *scriptedGateway) {
	g.on("RenewSession", neverRespond)
	g.on("GetFace", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"token":%q}`, r.Header.Get("Authorization"))
	})
	tab := g.openTab(browser, t)
	tab.run(`await signIn(); window.advance = ms => { const now = Date.now() + ms; Date.now = () => now; }`)
	tab.expect(`advance(700e3); return app.call("GetFace")`, `{"token":"Bearer t"}`) // due, but still valid
	tab.run(`advance(700e3); window.pending = app.call("GetFace"); await called("RenewSession")`)
	g.on("RenewSession", respondJSON(http.StatusOK, `{"id":"s","wearer":"w","games":"a","epoch":1,"accessToken":"new","timeMs":"1","expiresMs":"900001"}`))
	tab.expect(`dispatchEvent(new Event("online")); return pending`, `{"token":"Bearer new"}`)
}

func testReconnect(browser context.Context, t *testing.T, g *scriptedGateway) {
	g.on("WatchFace", echoStream)
	tab := g.openTab(browser, t)
	tab.run(`await openStream()`)
	tab.expect(`return new Date(app.nowMs).getUTCFullYear()`, "1970")
	for i, wake := range []string{
		`app.reconnect()`, `dispatchEvent(new Event("online"))`, `document.dispatchEvent(new Event("resume"))`,
		`dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }))`,
	} {
		tab.expect(`const next = stream.next(); `+wake+`; return (window.last = (await next).value).request`, fmt.Sprintf(`{"n":%d}`, i+1))
	}
	// Only a stall moves the stream to another connection.
	tab.expect(`silence = 1; return [last.from === first.from, (await stream.next()).value.from === first.from]`, "[true,false]")

	// After a failed call, a heartbeat is enough to be online again.
	beat := make(chan struct{})
	g.on("WatchFace", func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-beat:
			fmt.Fprint(w, "\x00\x00\x00\x00\x02{}")
			_ = http.NewResponseController(w).Flush()
			neverRespond(w, r)
		case <-r.Context().Done():
		}
	})
	tab.expect(`silence = 45_000; stream.next(); app.reconnect(); return app.call("GetFace").catch(() => app.online)`, "false")
	close(beat)
	tab.run(`await until(() => app.online)`)
}

func testForeignResponses(browser context.Context, t *testing.T, g *scriptedGateway) {
	const outcomes = `return Promise.all([call("GetFace"), watch("GetFace").next()].map(p => p.then(() => "success", e => e.passes && !e.reason ? "offline" : e.code)))`
	foreign := func(h http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			clear(w.Header())
			h(w, r)
		}
	}
	tab := g.openTab(browser, t)
	g.on("Elsewhere", respondJSON(http.StatusOK, `{}`))
	for name, handler := range map[string]http.HandlerFunc{
		"404":            foreign(http.NotFound),
		"401":            foreign(respondJSON(http.StatusUnauthorized, `{"code":"unauthenticated"}`)),
		"403":            func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "blocked", http.StatusForbidden) },
		"200 with JSON":  foreign(respondJSON(http.StatusOK, `{}`)),
		"200 with HTML":  func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>Sign in") },
		"redirect":       http.RedirectHandler("/Elsewhere", http.StatusTemporaryRedirect).ServeHTTP,
		"missing route":  http.NotFound,
		"missing method": respondJSON(http.StatusNotImplemented, `{"code":"unimplemented"}`),
	} {
		g.on("GetFace", handler)
		tab.expect("/* "+name+" */"+outcomes, `["offline","offline"]`)
	}
	g.on("GetFace", respondJSON(http.StatusNotFound, `{"code":"not_found"}`))
	tab.expect(outcomes, `["not_found","not_found"]`)
}

// testEvents starts with storage that names no event, as the released page leaves it.
func testEvents(browser context.Context, t *testing.T, g *scriptedGateway) {
	info, err := proto.Marshal(&errdetails.ErrorInfo{Reason: "SESSION_ENDED"})
	if err != nil {
		t.Fatal(err)
	}
	ended := respondJSON(http.StatusUnauthorized,
		`{"code":"unauthenticated","details":[{"type":"google.rpc.ErrorInfo","value":"`+base64.RawStdEncoding.EncodeToString(info)+`"}]}`)
	g.on("GetFace", ended)
	g.on("RenewSession", ended)
	tab := g.openTab(browser, t)
	switchTo := func(games string, createdMs int64, trigger string) {
		t.Helper()
		g.on("GetGames", respondJSON(http.StatusOK, fmt.Sprintf(`{"games":%q,"createdMs":"%d"}`, games, createdMs)))
		runUntil[page.EventLoadEventFired](tab, trigger)
		tab.run(tabSetup)
	}
	tab.run(`await storeUnnamedEvent()`)
	const refused = `return [await app.call("GetFace").catch(error => error.code), app.wearer]`
	tab.expect(`await checkEvent();`+refused, `["unavailable","w"]`) // GetGames fails, so the refusal proves nothing

	const state = `return describeEvents()`
	const elsewhere = `["#pin=CODE",null,[["Event A",[{"wearer":"f","privateNote":"old"}],"new"]]]`
	switchTo("b", 0, `app.call("GetFace")`)
	tab.expect(state, elsewhere)
	switchTo("a", time.Now().Add(time.Hour).UnixMilli(), `await signIn(); Date.now = () => 9e12; app.call("GetFace")`) // a new log with the same id
	tab.expect(state, elsewhere)
	switchTo("a", 1, `checkEvent()`)
	tab.expect(state, `["#pin=CODE",["w",1],[]]`)
	tab.expect(`await signIn();`+refused, `["unauthenticated",null]`)
}

//go:build browser

package web_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
)

func TestNetwork(t *testing.T) {
	t.Parallel()
	runModuleCases(t, map[string]moduleCase{
		"the gateway's time is stored": testStoredTime, "a failing installation backs off": testInstallBackoff,
	})
}

func testStoredTime(browser context.Context, t *testing.T, g *scriptedGateway) {
	tab := g.openTab(browser, t)
	g.on("GetGames", respondJSON(http.StatusOK, `{"timeMs":"1000"}`))
	tab.run(`await signIn(); await app.call("GetGames"); await until(async () => (await App.of(pin)).nowMs < 600_000)`)
}

func testInstallBackoff(browser context.Context, t *testing.T, g *scriptedGateway) {
	gateway, requests := http.NewServeMux(), atomic.Int64{}
	gateway.Handle("/", newBuild(t, "newer"))
	addTestFiles(gateway)
	server := startBalancer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/check" {
			requests.Add(1)
			errorPage(http.StatusOK)(w, r)
		} else {
			gateway.ServeHTTP(w, r)
		}
	}))
	tab := g.openTab(browser, t)
	open(tab.ctx, t, server.URL+"/web/manifest.json")
	install := "return " + script(t, "worker.js", "installWorker")
	for range 3 {
		tab.expect(install, `"redundant"`)
	}
	before := requests.Load()
	if tab.expect(install, `"redundant"`); requests.Load() != before {
		t.Errorf("the fourth installation made %d requests for the missing page, want none", requests.Load()-before)
	}
	tab.expect(`return (await (await caches.open("pages")).keys("/check", { ignoreSearch: true })).length`, `0`)

	server.use(gateway)
	tab.run("await " + script(t, "worker.js", "ageFailures"))
	tab.expect(install, `"activated"`)
}

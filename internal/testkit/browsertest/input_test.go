//go:build browser

package browsertest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
)

const inputPage = `<!DOCTYPE html>
<form onsubmit="log.push('submit'); return false"><input id="text" value="old"><button id="save">Save</button></form>
<select id="list" onchange="log.push(value)"><option>a<option disabled>b<option>c<option>d</select>
<input id="day" type="date"><input id="time" type="time"><input id="both" type="datetime-local">
<script>
	const log = [];
	const call = name => void fetch("/Service/Echo", { method: "POST" }).then(response => response.json()).then(() => log.push(name));
	addEventListener("redraw", () => log.push("redraw"));
	function ignore(event) {
		event.preventDefault();
		event.stopImmediatePropagation();
	}
</script>`

// fatalRecorder records a failure instead of failing the test.
type fatalRecorder struct {
	testing.TB
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestInput(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			fmt.Fprint(w, "{}")
			return
		}
		fmt.Fprint(w, inputPage)
	}))
	defer server.Close()
	tab, cancel := browsertest.NewTab(t.Context(), t, browsertest.WithChromium(chromedp.WSURLReadTimeout(2*time.Minute)))
	defer cancel()

	click := func(b *browsertest.Browser) { b.Click("#save") }
	enter := func(b *browsertest.Browser) { b.Keys("\r") }
	const (
		settling   = `text.focus(), save.dataset.settling = "", setTimeout(() => log.push(delete save.dataset.settling && "settled"), 200)`
		responding = `save.onpointerdown = () => new Response("0").json().then(() => log.push("body"))`
		labelling  = `addEventListener("redraw", () => text.insertAdjacentHTML("beforebegin", "<label for=text><div>Name</div></label>"))`
		ignoring   = `text.focus(), addEventListener("click", ignore, true)`
	)
	for _, c := range []struct {
		name, setup          string
		act                  func(*browsertest.Browser)
		wantLog, wantFailure string
	}{
		{name: "click waits", setup: settling, act: click, wantLog: "settled redraw submit"},
		{name: "Enter waits", setup: settling, act: enter, wantLog: "settled submit redraw"},
		{name: "ignored click", setup: ignoring, act: click, wantLog: "redraw", wantFailure: "the page ignored it"},
		{name: "ignored Enter", setup: ignoring, act: enter, wantLog: "redraw", wantFailure: "the page ignored it"},
		{name: "moved button", setup: `addEventListener("redraw", () => save.style.marginTop = "200px")`, act: click, wantLog: "redraw submit"},
		{name: "label moves under the pointer", setup: labelling, act: func(b *browsertest.Browser) { b.Click("#text") }, wantLog: "redraw"},
		{name: "replaced button", setup: `addEventListener("redraw", () => save.outerHTML += "")`, act: click, wantLog: "redraw", wantFailure: "removed it"},
		{name: "response during a press", setup: responding, act: func(b *browsertest.Browser) { click(b); b.Wait("log.length === 3") }, wantLog: "redraw submit body"},
		{name: "fields", setup: `text.oninput = () => log.push(text.value || "empty")`, wantLog: "redraw new empty d", act: fillFields},
		{name: "held response", setup: "0", wantLog: "second first", act: reorderResponses},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := browsertest.Attach(tab, t)
			b.Open(server.URL)
			b.Eval(c.setup, nil)
			recorder := &fatalRecorder{TB: t}
			var acting sync.WaitGroup
			acting.Go(func() { c.act(browsertest.Attach(tab, recorder)) })
			acting.Wait()
			if (recorder.message == "") != (c.wantFailure == "") || !strings.Contains(recorder.message, c.wantFailure) {
				t.Errorf("got the failure %q, want %q", recorder.message, c.wantFailure)
			}
			var log string
			if b.Eval(`log.join(" ")`, &log); log != c.wantLog {
				t.Errorf("the page logged %q, want %q", log, c.wantLog)
			}
		})
	}
}

func fillFields(b *browsertest.Browser) {
	b.Fill("text", "new")
	b.Fill("text", "")
	b.Fill("list", "d")
	b.Fill("day", "2027-03-09")
	b.Fill("day", "")
	b.Fill("time", "00:05")
	b.Fill("both", "2027-11-30T13:45")
}

func reorderResponses(b *browsertest.Browser) {
	held := b.HoldNext("Echo")
	b.Eval(`call("first")`, nil)
	held.Await()
	b.Eval(`call("second")`, nil)
	b.Wait("log.length")
	held.Release()
}

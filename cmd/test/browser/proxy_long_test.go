//go:build servers && browser && long

package browser

import (
	"syscall"
	"testing"
)

// countHeartbeats counts the reads from a page's streams, and the connection notices that it shows.
const countHeartbeats = `(() => {
	window.counts = { flowing: 0, interrupted: 0 };
	const { prototype } = ReadableStreamDefaultReader, { read } = prototype, notice = document.querySelector("#offline");
	prototype.read = function () {
		counts.flowing++; // the previous read has delivered a message
		return read.call(this);
	};
	new MutationObserver(() => notice.textContent && counts.interrupted++).observe(notice, { childList: true });
	return true;
})()`

// skipFastHeartbeats reconnects, and makes each stream start as if its first minutes of frequent heartbeats had passed.
const skipFastHeartbeats = `(() => {
	const { stringify } = JSON, { now } = Date;
	window.skippedMs = 0;
	Date.now = () => now() + skippedMs;
	JSON.stringify = (value, ...rest) => {
		if (!value?.fastHeartbeatSeconds) return stringify(value, ...rest);
		skippedMs += 1000 * value.fastHeartbeatSeconds;
		return stringify({ ...value, fastHeartbeatSeconds: 0 });
	};
	return dispatchEvent(new Event("online"));
})()`

// TestIdleStreamThroughNginx runs in real time: an idle stream outlasts nginx's default 60 s read timeout, and a frozen nginx is reported.
func TestIdleStreamThroughNginx(t *testing.T) {
	t.Parallel()
	p := newReverseProxy(t)
	w, browser := p.startGateway(), startProxyBrowser(t)
	p.bareNginx("")
	alice := look{"en", 390, "light"}.visit(browser, t, p.url(), pinLink(browser, w, t))
	alice.join("", "")
	alice.press("views.friends")
	evaluate[bool](alice.window, countHeartbeats)
	evaluate[bool](alice.window, skipFastHeartbeats)
	alice.await(`window.skippedMs > 0 && counts.flowing >= 6`) // two reads for the new stream, then 80 s
	if got := evaluate[int](alice.window, `counts.interrupted`); got != 0 {
		t.Errorf("the idle stream was interrupted %d times", got)
	}
	if err := p.process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	alice.await(`counts.interrupted > 0 && !!document.querySelector("#offline").textContent`)
	if err := p.process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	alice.await(`!document.querySelector("#offline").textContent`)
}

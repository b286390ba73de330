//go:build browser

package web_test

import (
	"slices"
	"testing"
)

// waits makes a call in one window, and a newer one in another; the first is answered, then the second. It returns what waits behind each.
const waits = `(async () => {
	const { Memory } = await import("/web/lib/memory.js");
	const send = async text => {
		const called = Promise.withResolvers(), answer = Promise.withResolvers();
		const memory = new Memory({ wearer: "w", call() { called.resolve(); return answer.promise; } }, { id: "p" });
		const sent = memory.send("SetCard", { text });
		await called.promise;
		return async () => {
			answer.resolve({});
			await sent;
			return (await memory.waiting("SetCard"))?.text ?? "nothing";
		};
	};
	const older = await send("older"), newer = await send("newer");
	return [await older(), await newer()];
})()`

// TestWaitsInTwoWindows: a call that was made leaves the newer one of another window waiting, which may close before it is answered.
func TestWaitsInTwoWindows(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	if got, want := evaluate[[]string](ctx, t, waits), []string{"newer", "nothing"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// resumes stores a background and a card while offline, then resumes both in a new page. While the background is in flight,
// the wearer saves a newer card. It returns the result of that save and the card that is left waiting.
const resumes = `(async () => {
	const { Refused } = await import("/web/lib/api.js"), { Memory } = await import("/web/lib/memory.js");
	const offline = () => Promise.reject(new Refused({ code: "unavailable" }));
	const before = new Memory({ wearer: "w", call: offline }, { id: "p" });
	await before.send("ChooseBackground", { background: "judo" });
	await before.send("SetCard", { text: "older" });

	const called = Promise.withResolvers(), answer = Promise.withResolvers();
	const call = method => method === "SetCard" ? offline() : (called.resolve(), answer.promise);
	const memory = new Memory({ wearer: "w", call }, { id: "p" }), resumed = memory.sendWaiting();
	await called.promise;
	const queued = await memory.send("SetCard", { text: "newer" });
	answer.resolve({});
	await resumed;
	return [String(queued), (await memory.waiting("SetCard")).text];
})()`

// TestResumeKeepsNewerCall checks that resuming stored calls does not replace a call that the wearer has made since.
func TestResumeKeepsNewerCall(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	if got, want := evaluate[[]string](ctx, t, resumes), []string{"true", "newer"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestRetryYieldsToNewerCall: a window that retries an offline call must not overwrite a newer one that another window has sent.
func TestRetryYieldsToNewerCall(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]string](ctx, t, `(async () => {
		const { Refused } = await import("/web/lib/api.js"), { Memory } = await import("/web/lib/memory.js");
		const received = [], finished = Promise.withResolvers();
		let online = false;
		const newWindow = () => new Memory({ wearer: "w", async call(_, { text }, { signal }) {
			if (text === "older") signal.addEventListener("abort", finished.resolve);
			if (!online) throw new Refused({ code: "unavailable" });
			if (text === "older") finished.resolve();
			return received.push(text);
		} }, { id: "p" });
		await newWindow().send("SetNote", { text: "older" }, "friend");
		const newer = newWindow(), sent = new Promise(done => newer.addEventListener("sent", done));
		await newer.send("SetNote", { text: "newer" }, "friend");
		online = true;
		await Promise.all([sent, finished.promise]);
		return received;
	})()`)
	if !slices.Equal(got, []string{"newer"}) {
		t.Errorf("the gateway received %q, want only the newer note", got)
	}
}

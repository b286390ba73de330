//go:build browser

package web_test

import (
	"slices"
	"testing"
)

// delivers carries what a made up pin holds, numbered from 1, to a made up gateway, and returns what was said.
const delivers = `(async () => {
	const { carry } = await import("/web/lib/courier.js");
	const said = [], held = new Map([1, 2, 3, 4].map(number => [number, { number, statement: new Uint8Array([number]), signature: new Uint8Array(64) }]));
	const refused = { status: "STATUS_REFUSED", retry: true, retryForMs: "0", reason: "REASON_LOG_FULL" };
	const answers = {
		1: { status: "STATUS_ACCEPTED" },
		2: { ...refused, retry: false, reason: "REASON_BAD_SIGNATURE" },
		3: { ...refused, retryForMs: "1000", reason: "REASON_UNKNOWN_PEER" },
		4: refused,
	};
	let times = 0, away = 0;
	const app = Object.assign(new EventTarget(), { wearer: "w", epoch: 1, nowMs: 5000, async call(method, { statements }) {
		const numbers = statements.map(({ statement }) => atob(statement).charCodeAt(0));
		said.push("deliver " + numbers.toSorted());
		if (++times === 1) throw new Error("the gateway is away");
		if (times === 3) app.nowMs += 999;
		if (times === 4) app.nowMs += 1, answers[4] = { status: "STATUS_ALREADY_ACCEPTED" };
		if (times === 5) answers[1] = { ...refused, retryForMs: "1000", reason: "REASON_UNKNOWN_PEER" };
		if (times === 6) answers[1] = { status: "STATUS_ACCEPTED" }, app.wearer = undefined;
		return { epoch: app.epoch, answers: numbers.map(n => answers[n]) };
	} });
	await carry(app, Object.assign(new EventTarget(), { id: "p", async fetch(most, after) {
		if (app.epoch === 2) {
			if (++away === 5) app.wearer = undefined; // nothing more is delivered
			throw new Error("the pin is away");
		}
		return [...held.values()].filter(h => h.number > after);
	}, async acknowledge(done, later) {
		said.push("acknowledge " + done + ", later " + later);
		for (const n of done) held.delete(n);
		if (!held.size) setTimeout(() => { // the log is restored
			app.epoch = 2;
			app.dispatchEvent(new Event("online"));
		});
	} }));
	return said;
})()`

// TestCourier: the pin keeps what may be taken later, until its time is over. A restored log is brought again what it took, also while
// the pin is away, and until it has answered for good.
func TestCourier(t *testing.T) {
	t.Parallel()
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]string](ctx, t, delivers)
	want := []string{
		"deliver 1,2,3,4", "deliver 1,2,3,4", "acknowledge 1,2, later 3", "deliver 3,4", "acknowledge , later 3", "deliver 3,4", "acknowledge 3,4, later ",
		"deliver 1,4", "deliver 1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%q, want\n%q", got, want)
	}
}

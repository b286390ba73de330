// drawRecap is a function that draws the recap of a synthetic wearer.
async ({ friends, name, event, colours, teams = 0, traded = 0, medals = 0, collectibles = 0, steps = [], moreDays }) => {
	const [{ brand }, { summarise, altText }, { drawRecap }] = await Promise.all([
		import("/web/lib/brand.js").then(async module => (await module.loadBrand(), module)),
		import("/web/companion/view/recap-summary.js"), import("/web/companion/view/recap-picture.js")]);
	const ids = ["spark", "leaf", "wave", "compass", "lantern", "bridge", "rainbow", "summit", "moon", "comet", "sun", "galaxy"];
	Object.assign(brand, {
		name: event, colours, logo: colours && "/web/icon-192.png", collectibles: ids.map(id => ({ id, en: id })),
		teams: Array.from({ length: teams && 24 }, (_, i) => ({ id: "t" + i, name: "NKAFBRTMLCOVSPDEGHIJQUWZ"[i] + "TL"[i % 2] })),
	});
	const list = Array.from({ length: friends }, (_, i) => ({ wearer: "w" + i, team: i < teams ? "t" + i : "", card: { name: "Friend" }, privateNote: "Friend" }));
	const awards = {
		backgrounds: [...ids.slice(0, collectibles).map(background => ({ background })), { background: "galaxy", revoked: true }],
		medals: ["BRONZE", "SILVER", "GOLD"].slice(0, medals).map(medal => ({ medal: "MEDAL_" + medal })),
	};
	const state = { awards, days: { days: steps.map(steps => ({ steps })), nextPageToken: moreDays } };
	const trading = { entries: new Map(), owned: Array.from({ length: traded }, (_, i) => ({ id: i + 1, limit: 0, design: { motif: ["fox", "cat", "bee"][i % 3] } })) };
	const summary = summarise({ app: { wearer: name }, trading, outbox: new Map(), sharedCard: { name }, store: { friends: list, state } }, true);
	const canvas = await drawRecap(summary, new AbortController().signal);
	const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
	return {
		alt: altText(summary), jpeg: canvas.toDataURL("image/jpeg", 0.93).split(",")[1], leaks: JSON.stringify(summary).includes("Friend"),
		misplaced: drawn.filter(a => a.left < 24 || a.right > 1056 || a.top < 0 || a.bottom > 1350 || drawn.some(b => overlap(a, b))).map(a => a.text),
		rightToLeft: drawn.filter(a => a.direction === "rtl").map(a => a.text).join(" "),
	};
}

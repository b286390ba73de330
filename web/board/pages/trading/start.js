/** The card that turns trading on for the first time. */

import { fill, make } from "../../../lib/dom.js";
import words from "../../../words/board/trading.js";
import { editor } from "../../editor.js";
import { callout, card } from "../../parts.js";
import { defaultAttendees, pinName, source } from "./editions.js";
import { countField, countIn } from "./forms.js";
import { pinCanvas } from "./pin.js";

/** A shorter guest list is probably a trial, and a limit cannot rise later. */
const fewestGuests = 20;

/** @param {import("../../router.js").Board} board */
export function startCard(board) {
	const { api, store } = board, grid = make("ul", { className: "edition-grid" }), attendees = countField(words.attendees, words.startHint);
	/** @type {import("../../../lib/messages.js").Edition[]} */
	let samples = [];
	const form = editor(board, {
		name: "trading-start", fields: { attendees }, layout: [attendees.element, callout("info", make("p", {}, words.olderReleases))], saveLabel: words.turnOn,
		read() {
			const expected = (store.get("OverviewService/GetOverview")?.invited ?? 0) + (store.get("PosterService/GetPoster")?.cap ?? 0);
			return { version: "", values: { attendees: String(expected >= fewestGuests ? expected : defaultAttendees) } };
		},
		async save(values) {
			const { adopted, version, editions } = await api.call(source, { attendees: countIn(values, "attendees") });
			if (!adopted) await api.call("OrganiserService/SaveTrading", { version, editions: { ...editions, on: true } });
		},
	});

	function render() {
		form.render();
		fill(grid, samples, () => samples.map(pin => {
			const canvas = pinCanvas(192);
			void canvas.show(pin);
			return make("li", {}, make("div", {}, canvas.element, pinName(pin), pin.limit > 0 && make("span", { className: "chip rare" }, words.rare)));
		}));
	}

	return {
		element: card(words.startTitle, make("p", {}, words.start), grid, form.element), render,
		/** Loads the default pins and the number of guests. The form works without them, and the router reports an outage. */
		async load() {
			if (store.get(source)?.adopted) return;
			if (!samples.length) samples = await api.call(source, { attendees: defaultAttendees }).then(({ editions }) => editions?.series[0]?.editions ?? [], () => []);
			await store.refresh(["OverviewService/GetOverview", "PosterService/GetPoster"]);
		},
	};
}

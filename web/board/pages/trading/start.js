/** The card that turns trading on for the first time. */

import { h } from "../../../lib/ui/draw.js";
import { Resource } from "../../../lib/ui/resource.js";
import words from "../../../words/board/trading.js";
import { Editor } from "../../editor.js";
import { callout, card } from "../../parts.js";
import { defaultAttendees, fewestGuests, pinName, saveTrading, setupOf, source, translate } from "./editions.js";
import { countIn, countInput } from "./forms.js";
import { pinCanvas } from "./pin.js";

/** @param {import("../../../lib/messages.js").Edition} pin */
const drawSample = pin => h("li", { key: pin.id },
	h("div", {}, pinCanvas(pin, { pixels: 192 }), pinName(pin), pin.limit > 0 && h("span", { className: "chip rare" }, words.rare)));

/** @param {import("../../router.js").Board} board */
export function startCard(board) {
	const { api, store } = board;
	const setup = store.resource(source);
	const overview = store.resource("OverviewService/GetOverview");
	const poster = store.resource("PosterService/GetPoster");
	const defaults = new Resource(() => api.call(source, { attendees: defaultAttendees, draw: "DRAW_PACED" }));
	const editor = new Editor(board, {
		name: "trading-start",
		labels: { attendees: words.attendees },
		source: setup,
		read() {
			if (!setup.value || setup.value.adopted) return undefined;
			const expected = (overview.value?.invited ?? 0) + (poster.value?.cap ?? 0);
			return { version: "", values: { attendees: String(expected >= fewestGuests ? expected : defaultAttendees) } };
		},
		async save(values) {
			const request = /** @type {const} */ ({ attendees: countIn(values, "attendees"), draw: "DRAW_PACED" });
			try {
				const { adopted, version, editions } = await api.call(source, request);
				if (adopted) await setup.refresh();
				else await saveTrading(board, { ...request, version, editions: { ...editions, series: [], on: true } });
			} catch (error) {
				throw translate(error, setupOf(board).editions);
			}
		},
	});

	const drawFields = () => [
		editor.field("attendees", { ...countInput, hint: words.startHint }),
		callout("info", h("p", {}, words.olderReleases)),
	];

	return {
		draw: () => card(words.startTitle,
			h("p", {}, words.start),
			h("ul", { className: "edition-grid" }, defaults.value?.editions?.series[0]?.editions.map(drawSample)),
			editor.draw(drawFields, { saveLabel: words.turnOn })),
		update: () => editor.follow(),
		/** Loads the default pins and the number of guests. The form works without them, and the router reports an outage. */
		async load() {
			if (setup.value?.adopted) return;
			await Promise.all([!defaults.value && defaults.poll(), overview.poll(), poster.poll()]);
		},
	};
}

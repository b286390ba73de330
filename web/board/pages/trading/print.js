/** Prints the signs of places. */

import { Refused } from "../../../lib/api.js";
import { refreshBrand } from "../../../lib/brand.js";
import { attach, drawNow, h } from "../../../lib/ui/draw.js";
import { setupOf, signOf, source } from "./editions.js";
import { painted } from "./pin.js";
import { signSheet } from "./sign.js";

/** Waits for a printout's logos and pins. @param {Element} element @returns {Promise<boolean>} whether all pins are painted */
async function loaded(element) {
	const pins = await Promise.all(Array.from(element.querySelectorAll(/** @type {"canvas"} */ (".edition-pin")), painted));
	await Promise.allSettled(Array.from(element.querySelectorAll("img"), logo => logo.decode()));
	return pins.every(Boolean);
}

/** @param {import("../../router.js").Board} board */
export function signPrinter(board) {
	const setup = board.store.resource(source);
	/**
	 * Some browsers render it after print() has returned, so it stays.
	 * @type {{ version: string, sheets: import("../../../lib/ui/draw.js").Child } | undefined}
	 */
	let printout;

	/** The browser's own Print command must not print a replaced code. */
	const draw = () => printout && printout.version === setup.value?.version && h("div", { className: "printout sign-printout" }, printout.sheets);

	/** @param {{ language: string, id?: number }} wanted without an id, it prints every sign @returns {Promise<void>} */
	async function printSigns({ language, id }) {
		await Promise.all([setup.refresh(), refreshBrand()]); // a code may have just been replaced
		if (setup.error) throw setup.error;
		const { version, editions } = setupOf(board);
		const places = editions.places.filter(place => place.id === (id ?? place.id) && signOf(board, place)?.code);
		if (!places.length) return;
		const sheets = places.map(place => h("div", { key: place.id }, signSheet(place, { sign: signOf(board, place), language })));
		printout = { version, sheets };
		drawNow();
		const element = document.querySelector(".sign-printout");
		if (!element) return; // the organiser has left the page
		if (!await loaded(element)) {
			printout = undefined;
			throw new Refused({ code: "unavailable" });
		}
		if (setupOf(board).version !== version) return printSigns({ language, id });
		if (element.isConnected) print();
	}

	return {
		print: printSigns,
		/** Allows printing until the organiser leaves the page. @param {AbortSignal} left */
		open(left) {
			printout = undefined;
			attach(draw, { signal: left });
		},
	};
}

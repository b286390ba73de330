/** What the page shows instead of an account once an event is over: its keepsake, or that there is none. */

import { fetchBrand, refreshBrand, showBrand } from "../lib/brand.js";
import { checkEvent } from "../lib/event.js";
import { KnownPin, SoftwarePin } from "../lib/pin.js";
import { openArea } from "../lib/store.js";
import { button } from "../lib/ui/action.js";
import { h } from "../lib/ui/draw.js";
import words from "../words/keepsake.js";
import { hasCode } from "./model/address.js";
import { deleteKeepsake, isEmptied, keepsakesIn, ownKeepsake, restorePins } from "./model/keepsakes.js";
import { loadLook, saveLook } from "./model/look.js";
import { Visit } from "./model/visit.js";
import { startRouter } from "./router.js";
import { addressOf, earlierContacts } from "./view/earlier.js";
import { keepsakeHome } from "./view/keepsake.js";
import { eventLinks } from "./view/links.js";
import { announce, screen } from "./view/screen.js";

/**
 * @import { Keepsake } from "./model/keepsakes.js"
 * @typedef {Awaited<ReturnType<typeof import("../lib/event.js").eventState>>} EventState
 */

/** The sessionStorage key for a tab that signs in although the event is finished. */
const signInFlag = "pinfold sign in after finish";
/** The sessionStorage key that makes the next page load confirm a deletion. */
const deletedFlag = "pinfold keepsake deleted";

/** Loads the page of the current event. @returns {Promise<never>} */
const goHome = () => new Promise(() => {
	history.replaceState(null, "", addressOf());
	location.reload();
});

/**
 * Shows the stored look, and completes it while the gateway still serves this event.
 * @param {Keepsake} keepsake @param {Visit} visit @param {boolean} own
 */
async function showLook(keepsake, { store }, own) {
	const { look, complete } = await loadLook();
	const held = store.state.awards?.backgrounds ?? [];
	showBrand(look ?? { name: keepsake.event, collectibles: held.map(({ background: id }) => ({ id, en: id, ja: "", fr: "" })) });
	if (own) checkEvent().then(async reached => {
		if (!reached || complete) return;
		await saveLook(JSON.parse(await fetchBrand("?current")));
		const saved = (await loadLook()).look;
		if (saved) showBrand(saved);
	}).catch(console.warn);
}

/** @param {Keepsake} keepsake @param {EventState} event */
function whyReadOnly({ area }, event) {
	if (area === event.area) return "unreachable";
	if (!event.archives.includes(area)) return "earlier";
	return event.finished ? "finished" : "reopened";
}

/**
 * Shows a keepsake until the page reloads.
 * @param {Keepsake} keepsake @param {EventState} event @param {{ linked: boolean }} how whether a link opened it @returns {Promise<never>}
 */
async function openKeepsake(keepsake, event, { linked }) {
	const { area, wearer } = keepsake;
	const archived = event.archives.includes(area);
	openArea(area);
	const pin = await SoftwarePin.named(keepsake.pin.name) ?? /** @type {import("../lib/pin.js").Pin} */ (new KnownPin(keepsake.pin)); // a hardware pin is not needed
	const visit = await Visit.keepsake(pin);
	await showLook(keepsake, visit, archived || area === event.area);
	async function remove() {
		await deleteKeepsake(keepsake);
		history.replaceState(null, "", addressOf(keepsake));
		sessionStorage.setItem(deletedFlag, "yes");
		location.reload();
	}
	async function signIn() {
		await restorePins(keepsake, event.area);
		if (event.finished) sessionStorage.setItem(signInFlag, "yes");
		await goHome();
	}
	const why = whyReadOnly(keepsake, event);
	startRouter(visit, () => keepsakeHome(visit, { why, back: linked, remove, signIn: archived ? signIn : undefined }));
	document.addEventListener("visibilitychange", async () => { // another tab may have deleted it
		if (!document.hidden && !(await keepsakesIn(area)).some(other => other.wearer === wearer)) location.reload();
	});
	return new Promise(() => {});
}

/** Says that the event is finished and this browser has no copy. It resolves if the person wants to sign in anyway. @returns {Promise<void>} */
const noCopy = () => new Promise(resolve => {
	void checkEvent().then(reached => reached && refreshBrand());
	function signIn() {
		sessionStorage.setItem(signInFlag, "yes");
		resolve();
	}
	screen(() => [
		h("h1", {}, words.why.finished[0]),
		h("p", {}, words.noCopy),
		h("p", {}, words.noCopyHelp),
		earlierContacts(),
		button(words.serverData, { run: signIn }),
		eventLinks(),
	]);
});

/**
 * Returns only if the page should open an account.
 * @param {EventState} event @param {string | null} asked the keepsake that the address names @param {string} [signedIn] the wearer who has a session
 */
export async function afterEvent(event, asked, signedIn) {
	if (asked) {
		const [area, wearer] = asked.split("-");
		const deleted = sessionStorage.getItem(deletedFlag);
		const keepsake = (await keepsakesIn(Number(area) || 0)).find(other => other.wearer === wearer);
		if (keepsake) return openKeepsake(keepsake, event, { linked: true });
		sessionStorage.removeItem(deletedFlag);
		await announce(deleted ? words.removed : words.missing, deleted ? words.removedMeans : words.noCopyHelp);
		return goHome();
	}
	if (event.finished && sessionStorage.getItem(signInFlag)) return;
	if (signedIn && !await isEmptied(event.area, signedIn)) return; // the session's end will archive its copy
	if (hasCode()) await checkEvent(); // it may be an invitation to the next event
	const keepsake = await ownKeepsake(event.archives);
	if (keepsake) return openKeepsake(keepsake, event, { linked: false });
	if (event.finished && !signedIn) await noCopy();
}

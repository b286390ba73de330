/** The home screen: the wearer's pin and QR code, the person just met, the newest pins, the next awards and requests. */

import { collectibleName } from "../../lib/brand.js";
import "../../lib/face.js";
import { MEDALS, MEDAL_IDS } from "../../lib/medals.js";
import { SoftwarePin } from "../../lib/pin.js";
import { h, withProps } from "../../lib/ui/draw.js";
import { medalImage, pinImage } from "../../lib/ui/pins.js";
import awardWords from "../../words/awards.js";
import companionWords from "../../words/companion.js";
import designWords from "../../words/design.js";
import meetingWords from "../../words/meeting.js";
import { albumOf } from "../model/album.js";
import { setDesign } from "../model/outbox.js";
import { accountReminder, handoverNotice } from "./account.js";
import { bar } from "./bar.js";
import { pinDisplay } from "./display.js";
import { meeting } from "./meeting.js";
import { offerPanel } from "./offer.js";
import { device } from "./pins.js";
import { requestLists } from "./requests.js";
import { restrictionNotice } from "./restriction.js";
import { closingNotice, untilClosingMs, whyNoTaps } from "./schedule.js";
import { actionButton } from "./screen.js";
import { suggestion } from "./suggestions.js";
import { pinSwap } from "./swap.js";
import { offersLine } from "./trade-home.js";
import { wearableStatus } from "./wearable.js";
import { ownPinImage } from "./wearing.js";
import { friendPin } from "./worn-copy.js";

/**
 * @import { Child } from "../../lib/ui/draw.js"
 * @import { Visit } from "../model/visit.js"
 */

const words = { ...companionWords, ...meetingWords, ...designWords };
/** How many of the newest pins the home screen shows. */
const shelfLength = 5;

/** The progress to an award. @param {{ picture: Child, name: string, missing: number, total: number }} award the numbers count friends */
const drawAward = ({ picture, name, missing, total }) =>
	h("li", {}, picture, words.next({ n: missing, what: name }), bar(Math.max(total - missing, 0) / total));

/** @param {import("../../lib/messages.js").Face} face */
function drawNextAwards({ friends = 0, nextBackground: next, nextMedal, thresholds }) {
	const medal = MEDALS.indexOf(nextMedal?.medal ?? "");
	const missing = nextMedal?.friendsMore ?? 0;
	return [
		next && drawAward({
			picture: h("pinfold-background", { sport: next.background, name: next.name ?? "", ariaHidden: "true" }),
			name: collectibleName(next.background, next.name),
			missing: next.friendsMore ?? 0,
			total: thresholds?.friendsPerBackground || 5,
		}),
		medal > 0 && drawAward({ picture: medalImage(MEDAL_IDS[medal]), name: awardWords.medals[medal], missing, total: friends + missing }),
	];
}

/** The number of pins and the newest ones, with empty places for the first few. @param {Visit} visit */
function drawShelf(visit) {
	const { store } = visit;
	const count = store.state.face?.friends ?? store.friends.length;
	const { teams, collected } = albumOf(store);
	const newest = store.friends.filter(friend => !friend.erased).slice(0, shelfLength);
	return h("a", { href: "#friends", className: "shelf" },
		h("data", { value: String(count) }, count ? words.pins({ n: count }) : words.noPins),
		h("small", {}, teams.length > 0 && words.teamCount({ n: collected.length, all: teams.length })),
		h("span", { className: "slots" },
			newest.map(friend => withProps(pinImage(friendPin(visit, friend)), { key: friend.wearer })),
			Array.from({ length: shelfLength - newest.length }, () => h("i"))));
}

/** @param {Visit} visit */
function drawProgress(visit) {
	const { face } = visit.store.state;
	return h("div", { className: "progress felt" },
		drawShelf(visit),
		h("ul", { className: "ways", hidden: untilClosingMs(visit) <= 0 }, face && drawNextAwards(face)));
}

/** The wearer's pin, as a link to the editor. @param {Visit} visit @param {ReturnType<typeof pinSwap>} swap */
function drawPinLink(visit, swap) {
	const refused = visit.outbox.get(setDesign)?.refused;
	const label = refused ? words.notSaved : words.editPin;
	return h("a", { href: "#design", className: "my-pin", ariaLabel: `${label}: ${words.myPin}` },
		swap.draw(ownPinImage(visit)),
		h("span", { className: refused && "danger" }, label));
}

/** Gives the wearer of a hardware pin a phone pin, too. @param {Visit} visit */
export function addPhonePin(visit) {
	async function run() {
		await visit.actions.addPhonePin();
		visit.end();
	}
	return h("div", {}, h("p", {}, words.phonePinMeans), actionButton(words.phonePin, { subject: visit.pin.id, run }));
}

/** @param {Visit} visit @returns {import("./screen.js").View} */
export function tap(visit) {
	const { pin, taps } = visit;
	const offer = taps && offerPanel(visit, taps);
	const swap = pinSwap();
	const met = meeting(visit, swap.start);

	function update() {
		offer?.update();
		met.update();
	}

	/** @param {AbortSignal} signal */
	function open(signal) {
		offer?.open(signal);
		met.update(); // so that the first draw has the card
	}

	function draw() {
		const pinLink = drawPinLink(visit, swap);
		const card = met.draw();
		// It leads the screen unless there is a QR code, because each visit starts with Reconnect.
		const hardware = !(pin instanceof SoftwarePin)
			&& h("div", { className: "hardware panel" }, !offer && pinLink, pinDisplay(visit), device(pin), wearableStatus(visit, { besideLink: true }));
		return h("section", { className: "tap" },
			h("h1", { className: "unseen" }, words.views.tap),
			handoverNotice(visit),
			offer ? offer.draw(pinLink) : hardware,
			h("div", { className: "news" },
				!offer && restrictionNotice(visit), // the offer has its own
				card,
				(!taps || whyNoTaps(visit) || taps.state.received.length > 0) && offersLine(visit), // otherwise it is below the code
				offer && hardware,
				(!offer || !whyNoTaps(visit)) && closingNotice(visit, "home notice"), // otherwise it takes the place of the code
				suggestion(visit, { belowMeeting: !!card }),
				drawProgress(visit),
				offer ? offer.drawLinks() : addPhonePin(visit),
				accountReminder(visit),
				taps && requestLists({ visit, taps })));
	}

	return { draw, update, open };
}

/** A live preview of an attendee's phone. Its screen is a shadow tree with the companion's own style sheet. */

import { brand, collectible, collectibleName } from "../lib/brand.js";
import { h, mount } from "../lib/ui/draw.js";
import { Resource } from "../lib/ui/resource.js";
import words from "../words/board/preview.js";
import { same } from "./merge.js";
import { screens } from "./preview/screens.js";

/** @import { Setup } from "./preview/screens.js" */
/**
 * @typedef {object} Draft What differs from the saved set-up. Anything that is left out comes from lib/brand.js and the rules in force.
 * @property {string} [name]
 * @property {string} [dates] the days of the event, in words
 * @property {{ bronze: number, silver: number, gold: number }} [medals]
 * @property {{ id: string, name: string }[]} [collectibles]
 * @property {number} [friendsPerCollectible]
 * @property {number} [starterCollectibles]
 * @property {Record<string, string>} [colours] custom properties, as in lib/brand.js; empty for the default colour
 * @property {string} [logo] its URL
 * @property {boolean} [logoHasName]
 * @property {Record<string, string | undefined>} [pictures] URLs by the ids of collectibles
 * @property {import("../lib/brand.js").Team[]} [teams]
 * @property {import("../lib/brand.js").Link[]} [links]
 */
/** @typedef {keyof typeof screens} ScreenName */

const rulesSource = "OperatorService/GetRules";
const colourProperties = ["--accent-light", "--accent-dark", "--fill", "--on-fill"];
/** An edit of one of these turns the phone to the awards. */
const awardKeys = /** @type {const} */ (["medals", "collectibles", "friendsPerCollectible", "starterCollectibles"]);

const screenNames = /** @type {ScreenName[]} */ (Object.keys(screens));

/** The companion's styles, without the rules for other screen sizes, which would follow the board's window. */
const companionStyle = new Resource(async () => {
	const response = await fetch("/web/companion.css");
	if (!response.ok) throw new Error(`load /web/companion.css: status ${response.status}`);
	const sheet = new CSSStyleSheet();
	sheet.replaceSync((await response.text()).replaceAll(":root", ":host"));
	for (let i = sheet.cssRules.length - 1; i >= 0; i--) {
		const rule = sheet.cssRules[i];
		if (rule instanceof CSSMediaRule && /width|height/.test(rule.conditionText)) sheet.deleteRule(i);
	}
	return sheet;
});

function loadStyle() {
	if (!companionStyle.value) void companionStyle.poll();
}

/** A number from a form may be unfinished. @param {number | undefined} n */
const valid = n => Number.isInteger(n) && Number(n) >= 0 ? n : undefined;

/** @param {Draft} draft @param {import("../lib/messages.js").RulesAdopted | undefined} rules @returns {Setup} */
function complete(draft, rules) {
	const collectibles = draft.collectibles ?? brand.collectibles.map(({ id }) => ({ id, name: collectibleName(id) }));
	return {
		name: draft.name ?? brand.name,
		logo: draft.logo ?? brand.logo ?? "",
		logoHasName: draft.logoHasName ?? !!brand.logoHasName,
		medals: {
			bronze: valid(draft.medals?.bronze) ?? rules?.bronzeFriends ?? 0,
			silver: valid(draft.medals?.silver) ?? rules?.silverFriends ?? 0,
			gold: valid(draft.medals?.gold) ?? rules?.goldFriends ?? 0,
		},
		friendsPerCollectible: valid(draft.friendsPerCollectible) || rules?.friendsPerBackground || 1,
		starterCollectibles: valid(draft.starterCollectibles) ?? rules?.starterBackgrounds ?? 0,
		collectibles: collectibles.map(({ id, name }) => ({ id, name, picture: draft.pictures?.[id] ?? collectible(id)?.picture })),
		teams: draft.teams ?? brand.teams ?? [],
		links: draft.links ?? brand.links ?? [],
	};
}

/** @param {ScreenName} screen @param {Setup} setup */
function caption(screen, setup) {
	if (screen === "join") return words.invited;
	if (screen === "teams" && !setup.teams.length) return words.noAlbum;
	return words.attendee({ n: setup.medals.bronze });
}

/** @param {import("./router.js").Board} board */
export function phonePreview({ store, may, operator }) {
	/** @type {ScreenName} */
	let current = "home";
	/** The id of the collectible or team that must be in view. */
	let spotlight = "";
	/** @type {Draft} */
	let followed = {};
	/** The content of the shadow tree, which is patched after the page. @type {import("../lib/ui/draw.js").Child} */
	let body;

	/** Shows a screen. @param {ScreenName} name @param {string} [id] a collectible or a team to bring into view */
	function turnTo(name, id = spotlight) {
		current = name;
		spotlight = id;
	}

	/** Turns to the awards if they differ from those of the previous call. @param {Draft} draft */
	function follow(draft) {
		const before = followed.collectibles;
		if (awardKeys.some(key => followed[key] !== undefined && !same(followed[key], draft[key]))) current = "awards";
		spotlight = draft.collectibles?.find((one, i) => before && !same(one, before[i]))?.id ?? spotlight;
		followed = draft;
	}

	/** @param {HTMLElement} host */
	function mountScreen(host) {
		if (host.shadowRoot || !companionStyle.value) return;
		const root = host.attachShadow({ mode: "open" });
		root.adoptedStyleSheets = [...document.adoptedStyleSheets, companionStyle.value]; // the document's have the styles of enamel pins
		mount(root, () => body);
	}

	/** @param {ScreenName} name */
	function drawTab(name) {
		const screen = words.screens[name];
		const ariaPressed = String(name === current);
		return h("button", { type: "button", ariaLabel: words.show({ screen }), ariaPressed, onclick: () => turnTo(name) }, screen);
	}

	/** @param {Draft} draft */
	function draw(draft) {
		const setup = complete(draft, store.get(rulesSource)?.rules);
		const colours = draft.colours ?? brand.colours ?? {};
		const style = Object.fromEntries(colourProperties.map(property => [property, colours[property] ?? "initial"]));
		body = h("body", { key: current }, screens[current](setup, spotlight));
		return h("aside", { className: "phone", ariaLabel: words.preview },
			h("div", { className: "phone-tabs" }, screenNames.map(drawTab)),
			h("div", { className: "phone-frame", role: "img", ariaLabel: `${words.preview}: ${words.screens[current]}` },
				h("div", { className: "phone-screen", inert: true, style, ondraw: mountScreen })),
			h("p", { className: "phone-caption" }, h("strong", {}, draft.dates), h("span", {}, caption(current, setup))));
	}

	loadStyle();
	store.addEventListener("tick", loadStyle, { signal: operator.ended });
	if (may("support", "audit", "direct")) void store.refresh([rulesSource]);
	return { draw, follow, turnTo };
}

/** A live preview of an attendee's phone. Its screen is a shadow tree with the companion's own style sheet. */

import { brand, collectibleName } from "../lib/brand.js";
import { button, make } from "../lib/dom.js";
import words from "../words/board/preview.js";
import { same } from "./merge.js";
import { screens } from "./preview/screens.js";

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
 * @property {Record<string, string>} [pictures] URLs by the ids of collectibles
 * @property {import("../lib/brand.js").Team[]} [teams]
 */
/** @typedef {keyof typeof screens} ScreenName */

const rulesSource = "OperatorService/GetRules";
const colourProperties = ["--accent-light", "--accent-dark", "--fill", "--on-fill"];
/** An edit of one of these turns the phone to the awards. */
const awardKeys = /** @type {const} */ (["medals", "collectibles", "friendsPerCollectible", "starterCollectibles"]);

/** @type {Promise<CSSStyleSheet> | undefined} */
let loading;

/** The companion's styles, without the rules for other screen sizes, which would follow the board's window. */
const loadStyle = () => loading ??= fetch("/web/companion.css").then(async response => {
	if (!response.ok) throw new Error(`load /web/companion.css: status ${response.status}`);
	const sheet = new CSSStyleSheet();
	sheet.replaceSync((await response.text()).replaceAll(":root", ":host"));
	for (const [i, rule] of [...Array.from(sheet.cssRules).entries()].reverse()) {
		if (rule instanceof CSSMediaRule && /width|height/.test(rule.conditionText)) sheet.deleteRule(i);
	}
	return sheet;
}).catch(error => {
	loading = undefined;
	throw error;
});

/** A number from a form may be unfinished. @param {number | undefined} n */
const valid = n => Number.isInteger(n) && Number(n) >= 0 ? n : undefined;

/** @param {Draft} draft @param {import("../lib/messages.js").RulesAdopted | undefined} rules @returns {import("./preview/screens.js").Setup} */
function complete(draft, rules) {
	return {
		name: draft.name ?? brand.name,
		logo: draft.logo ?? brand.logo ?? "",
		logoHasName: draft.logoHasName ?? !!brand.logoHasName,
		medals: [
			valid(draft.medals?.bronze) ?? rules?.bronzeFriends ?? 0, valid(draft.medals?.silver) ?? rules?.silverFriends ?? 0, valid(draft.medals?.gold) ?? rules?.goldFriends ?? 0,
		],
		friendsPerCollectible: valid(draft.friendsPerCollectible) || rules?.friendsPerBackground || 1,
		starterCollectibles: valid(draft.starterCollectibles) ?? rules?.starterBackgrounds ?? 0,
		collectibles: (draft.collectibles ?? brand.collectibles.map(({ id }) => ({ id, name: collectibleName(id) }))).map(({ id, name }) =>
			({ id, name, picture: draft.pictures?.[id] ?? brand.collectibles.find(c => c.id === id)?.picture })),
		teams: draft.teams ?? brand.teams ?? [],
	};
}

/** @param {import("./router.js").Board} board */
export function phonePreview({ store, may, operator: { ended: signal } }) {
	const host = make("div", { className: "phone-screen", inert: true }), root = host.attachShadow({ mode: "open" }), body = make("body");
	const frame = make("div", { className: "phone-frame", role: "img" }, host), title = make("strong"), caption = make("span");
	const names = /** @type {ScreenName[]} */ (Object.keys(screens));
	const tabs = names.map(name => button(words.screens[name], () => turnTo(name), { ariaLabel: words.show({ screen: words.screens[name] }) }));
	const element = make("aside", { className: "phone", ariaLabel: words.preview },
		make("div", { className: "phone-tabs" }, ...tabs), frame, make("p", { className: "phone-caption" }, title, caption));
	/** @type {Draft} */
	let draft = {};
	/** @type {ScreenName} */
	let current = "home";
	/** The id of the collectible or team that must be in view. */
	let spotlight = "";
	/** @type {{ name: ScreenName, render: ReturnType<typeof screens.home> } | undefined} */
	let shown;

	function render() {
		if (!body.isConnected) return void loadStyle().then(attach, () => {}); // the next change of the store tries again
		const setup = complete(draft, store.get(rulesSource)?.rules), colours = draft.colours ?? brand.colours ?? {};
		for (const property of colourProperties) host.style.setProperty(property, colours[property] ?? "initial");
		if (shown?.name !== current) shown = { name: current, render: screens[current](body) };
		shown.render(setup, spotlight);
		for (const [i, tab] of tabs.entries()) tab.ariaPressed = String(names[i] === current);
		frame.ariaLabel = `${words.preview}: ${words.screens[current]}`;
		title.textContent = draft.dates ?? "";
		caption.textContent = current === "join" ? words.invited : current === "teams" && !setup.teams.length ? words.noAlbum : words.attendee({ n: setup.medals[0] });
	}

	/** @param {CSSStyleSheet} sheet */
	function attach(sheet) {
		root.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet]; // the document's have the styles of enamel pins
		if (!body.isConnected) root.append(body);
		render();
	}

	/** Shows a screen. @param {ScreenName} name @param {string} [id] a collectible or a team to bring into view */
	function turnTo(name, id = spotlight) {
		[current, spotlight] = [name, id];
		render();
	}

	store.addEventListener("change", render, { signal });
	addEventListener("brand", render, { signal });
	if (may("support", "audit", "direct")) void store.refresh([rulesSource]);
	render();
	return {
		element, turnTo,
		/** @param {Draft} next */
		show(next) {
			const before = draft.collectibles;
			if (awardKeys.some(key => draft[key] !== undefined && !same(draft[key], next[key]))) current = "awards";
			spotlight = next.collectibles?.find((one, i) => before && !same(one, before[i]))?.id ?? spotlight;
			draft = next;
			render();
		},
	};
}

/** The names by which the staff know attendees and each other. */

import words from "../../words/board/main.js";

/** @typedef {Record<string, import("../../lib/messages.js").WearerNames>} Names by wearer id */

/** The most ids that GetNames accepts. */
const batch = 500;

/**
 * Loads the names that the operator may know. It returns none after a failure, because every page works without them.
 * @param {import("../board.js").Call} call @param {string[]} wearers they may repeat or be empty @returns {Promise<Names>}
 */
export async function loadNames(call, wearers) {
	const ids = Array.from(new Set(wearers)).filter(Boolean), /** @type {Names} */ names = {};
	for (let first = 0; first < ids.length; first += batch) {
		const response = await call("NameService/GetNames", { wearers: ids.slice(first, first + batch) }).catch(() => ({ names: [] }));
		for (const one of response.names) names[one.wearer] = one;
	}
	return names;
}

/** A wearer's name, or "". The invitation's comes first, because anyone can type any public name. @param {Names} names @param {string} wearer */
export const knownName = (names, wearer) => names[wearer]?.invitationName || names[wearer]?.publicName || "";

/** The numbers that tell people without a name apart. They last as long as the tab. @type {Map<string, number>} */
const numbers = new Map();

/** A wearer's name, or else a label such as "Person 2". @param {Names} names @param {string} wearer */
export function personLabel(names, wearer) {
	const name = knownName(names, wearer);
	if (name) return name;
	if (!numbers.has(wearer)) numbers.set(wearer, numbers.size + 1);
	return (names[wearer]?.erased ? words.erasedPerson : words.person)({ n: numbers.get(wearer) ?? 0 });
}

/** Matches the kind in a staff member's operator name, and the name of the token that "pinfold up" creates. */
const generatedName = /^(desk|organiser)(?=-[0-9a-f]{4,16}$)|^up$/;

/**
 * Describes whoever has an operator name. Only organisers can list the staff, so the others learn only what kind of member it was.
 * @param {Pick<import("../router.js").Board, "store" | "operator">} board @param {string} name
 */
export function operatorLabel({ store, operator }, name) {
	const member = name === operator.name ? operator : store.get("StaffService/ListStaff")?.members.find(one => one.name === name);
	const label = member?.label || name;
	const kind = label.match(generatedName)?.[0];
	return kind ? words.otherStaff[/** @type {keyof typeof words.otherStaff} */ (kind)] : label;
}

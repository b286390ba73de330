/** The people whom the wearer has scanned, on any device, or has an unsent note about, but who are not friends. */

import { fromBase64, toHex } from "../../lib/bytes.js";
import { dismissScan, setNote } from "./outbox.js";
import { ownRequests } from "./savedscans.js";
import { isOpen, scannedID } from "./scans.js";

/**
 * @import { Friend, Scan as SavedScan, Shown } from "../../lib/messages.js"
 * @import { Scan } from "./scans.js"
 * @import { Sent } from "./taps.js"
 * @import { Visit } from "./visit.js"
 *
 * @typedef {(Sent | Scan) & { saved?: boolean }} Request a saved one stands for a scan in the gateway's list, and is no consent
 *
 * @typedef {object} Waiting
 * @property {string} id the scannedID of the first request, or else the wearer
 * @property {string} wearer "" until it is known
 * @property {Shown} card the name and organisation
 * @property {number} metMs when the wearer first scanned them, or 0
 * @property {Request[]} requests for their codes and badges, with the one that decides the state first
 * @property {SavedScan[]} scans as the gateway lists them
 * @property {"sent" | "unsent" | "saved" | "expired" | "unknown" | "blank" | "former" | "note"} state "note" means that there is no request
 *
 * @typedef {Friend | Waiting} Person
 */

/** @param {Person} person @returns {person is Waiting} */
export const isWaiting = person => "requests" in person;

/** @param {Request | undefined} request @returns {Waiting["state"]} */
function stateOf(request) {
	if (!request) return "note";
	if (!isOpen(request)) return request.failed ?? "expired";
	return request.saved ? "saved" : "signed" in request && !request.signed.length ? "unsent" : "sent";
}

/** @param {SavedScan} scan @returns {Request} */
function requestOf({ pin, badge, nonce, pressedMs, firstMs, state, wearer, name, organisation }) {
	/** @type {Scan["failed"]} */
	const failed = state === "SCAN_STATE_UNAVAILABLE" ? "unknown" : state === "SCAN_STATE_BLANK" ? "blank" : undefined;
	const request = { saved: true, sentMs: Number(pressedMs.at(-1)), firstMs: Number(firstMs), wearer: wearer || undefined, name, organisation, failed };
	return pin ? { ...request, pin, nonce: toHex(fromBase64(nonce)), linkName: "" } : { ...request, badge, signed: [] };
}

/** @param {string} key the wearer, or a scannedID while that is unknown @param {Request[]} own @param {SavedScan[]} scans @returns {Waiting} */
function person(key, own, scans) {
	const requests = [...own, ...scans.filter(scan => scan.state !== "SCAN_STATE_ENDED").map(requestOf).sort((a, b) => Number(!!a.failed) - Number(!!b.failed))];
	const { name = "", organisation = "" } = requests.find(request => request.name) ?? {};
	const metMs = requests.length && Math.min(...requests.map(request => request.firstMs ?? request.sentMs));
	const id = requests.length > 0 ? scannedID(requests[0]) : key, wearer = /^(pin|badge) /.test(key) ? "" : key;
	return { id, wearer, card: { name, organisation, note: "", handles: [] }, metMs, requests, scans, state: stateOf(requests[0]) };
}

/** Newest first, after the notes that belong to no request. @param {Visit} visit @returns {Waiting[]} */
export function waitingPeople(visit) {
	const { store, outbox, taps } = visit, scans = outbox.scans;
	const requests = ownRequests(visit).sort((a, b) => Number(isOpen(b)) - Number(isOpen(a)) || b.sentMs - a.sentMs);
	const notes = store.state.friends ? outbox.notes.filter(edit => edit.request.text?.trim()) : [];
	if (!requests.length && !notes.length && !scans.length) return [];
	const settled = new Set([...store.friends, ...store.state.account?.blocked ?? []].map(({ wearer }) => wearer));
	const owners = { ...taps?.owners, ...Object.fromEntries([...requests, ...scans].flatMap(one => one.wearer ? [[scannedID(one), one.wearer]] : [])) };
	/** @type {Map<string, [Request[], SavedScan[]]>} */
	const groups = new Map();
	const groupOf = (/** @type {string} */ id) => {
		const key = owners[id] ?? id, group = groups.get(key) ?? [[], []];
		groups.set(key, group);
		return group;
	};
	for (const request of requests) groupOf(scannedID(request))[0].push(request);
	for (const scan of scans) groupOf(scannedID(scan))[1].push(scan);
	for (const { key = "" } of notes) if (!owners[key]) groupOf(key);
	return Array.from(groups, ([key, group]) => person(key, ...group)).filter(({ wearer }) => !settled.has(wearer))
		.sort((a, b) => (b.metMs || Number.MAX_SAFE_INTEGER) - (a.metMs || Number.MAX_SAFE_INTEGER));
}

/** Finds the person behind an idOf or a Waiting.id, who may have become a friend. @param {Visit} visit @param {string} id @returns {Person | undefined} */
export function findPerson(visit, id) {
	const owner = visit.taps?.owners[id] || visit.store.state.scans?.scans.find(scan => scannedID(scan) === id)?.wearer || id;
	return waitingPeople(visit).find(one => one.id === id || one.wearer === owner) ?? visit.store.friends.find(friend => friend.wearer === owner);
}

/** Friends and waiting people, newest first. @param {Visit} visit @returns {Person[]} */
export function everyone(visit) {
	const waiting = waitingPeople(visit), merged = [];
	for (const friend of visit.store.friends) {
		while (waiting.length > 0 && (waiting[0].metMs || Infinity) > Number(friend.metMs ?? 0)) merged.push(...waiting.splice(0, 1));
		merged.push(friend);
	}
	return [...merged, ...waiting];
}

/**
 * Identifies a person in views, and their note in the outbox. It stays the same when a waiting person becomes a friend.
 * It is a scannedID until the wearer is known, and findPerson follows that change.
 * @param {Person} person
 */
export const idOf = person => isWaiting(person) ? person.wearer || person.id : person.wearer;

/** The note that the gateway has. @param {Person} person */
export const savedNote = person => (isWaiting(person) ? person.scans.find(scan => scan.note)?.note : person.privateNote) ?? "";

/** The note about a person, including an edit that is not confirmed yet. @param {Visit} visit @param {Person} person */
export function noteAbout(visit, person) {
	if (!isWaiting(person)) return visit.note(person);
	const edit = [idOf(person), person.id].map(key => visit.outbox.get(setNote, key)).find(edit => edit?.request.text || edit?.bases?.[0]);
	return edit?.request.text ?? savedNote(person);
}

/** Whether Save all contacts includes a person. @param {Visit} visit @param {Person} person */
export const isContact = (visit, person) => !isWaiting(person) || !!(person.card.name || noteAbout(visit, person).trim());

/** The people whom an export includes. @param {Visit} visit */
export const contactsOf = visit => everyone(visit).filter(person => isContact(visit, person));

/** Removes a person and the note about them, on every device. @param {Visit} visit @param {Waiting} person */
export async function dismiss({ store, outbox, taps }, { id, wearer, requests, scans }) {
	const own = requests.filter(request => !request.saved), listed = store.state.scans?.scans;
	for (const key of new Set(listed ? [...own, ...scans].map(scannedID) : [])) {
		const [kind, scanned] = key.split(" "), same = (/** @type {Request | SavedScan} */ one) => scannedID(one) === key;
		const pressedMs = [...listed?.find(same)?.pressedMs ?? [], ...own.filter(same).flatMap(({ sentMs, firstMs = sentMs }) => [String(firstMs), String(sentMs)])];
		outbox.put({ method: dismissScan, key, request: { [kind]: scanned, pressedMs } });
	}
	for (const request of own) await taps?.remove(request);
	for (const key of [id, wearer]) outbox.discardNote(key);
}

/** Repeats the press of Connect. @param {Visit} visit @param {Waiting} person */
export async function sendAgain({ taps }, { requests: [request] }) {
	if ("badge" in request) await taps?.scans.connect(request.badge);
	else await taps?.connect({ pin: request.pin, nonce: request.nonce }, request.linkName ?? request.name);
}

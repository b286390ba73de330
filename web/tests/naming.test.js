/** Who sees the wearer's name: the choice for the QR code on several devices, and the card editor's choice for the public. */

import { syncNaming } from "../companion/model/naming.js";
import { cardEditor } from "../companion/view/card.js";
import { Refused } from "../lib/api.js";
import { drawNow, mount } from "../lib/ui/draw.js";
import { equal } from "./harness.js";
import { a, gateway, hide, modelTest } from "./model.js";
import { until } from "./tab.js";
import { click } from "./view.js";

const friends = "AUDIENCE_FRIENDS", everyone = "AUDIENCE_EVERYONE", name = { text: "Ana", audience: friends };

/** Sets the gateway's card, as the stream reports it. */
const arrive = (card, version = "1", hidden = false) => a.store.set({ card: gateway.card = { version, card: { name, ...card }, hidden } });
const settled = (named, namedSync) => until(() => a.taps.state.named === named && a.taps.state.namedSync === namedSync);
const answer = async () => (await a.nextCall()).respond();

/** Starts a device that has stored named without namedSync, as earlier releases did. */
async function start(named) {
	hide(false);
	await a.taps.replaceNamed({}, { named });
	syncNaming({ ...a, signal: new AbortController().signal }, a.taps);
}

modelTest("a new device follows the account, and decides nothing itself", async () => {
	await start();
	arrive({});
	await a.taps.load();
	equal(a.taps.state.named, undefined);
	arrive({ nameWithCode: true }, "2"); await settled(true, "saved");
	arrive({ nameWithCode: false }, "3"); await settled(false, "saved");
});

for (const [stored, saved, want, version] of [[true, undefined, true, "2"], [false, undefined, false, "2"], [false, true, false, "2"], [true, false, false, "1"]]) {
	modelTest(`an earlier release stored ${stored}, and the account has ${saved}`, async () => {
		await start(stored);
		arrive({ nameWithCode: saved });
		if (version === "2") await answer();
		await settled(want, "saved");
		equal([gateway.card.version, gateway.card.card], [version, { name, nameWithCode: want }]);
	});
}

modelTest("a withdrawal follows a choice whose response was lost", async () => {
	await start();
	arrive({ nameWithCode: false }); await settled(false, "saved");
	await a.taps.setNamed(true); const lost = await a.nextCall();
	await lost.arrive(); await a.taps.setNamed(false); lost.fail();
	await answer(); // stale
	arrive(gateway.card.card, "2"); await answer();
	await settled(false, "saved");
	equal(gateway.card, { version: "3", card: { name, nameWithCode: false } });
});

modelTest("a withdrawal outlasts a restore, and does not save the restored card", async () => {
	await start();
	arrive({ nameWithCode: false }, "2"); await settled(false, "saved");
	arrive({ nameWithCode: true }, "1", true); await settled(false, undefined);
	arrive({ nameWithCode: true, note: "checked" }, "2"); await answer();
	await settled(false, "saved");
	equal(gateway.card, { version: "3", card: { name, nameWithCode: false, note: "checked" } });
});

modelTest("a withdrawal outlasts a rollback", async () => {
	await start();
	arrive({ nameWithCode: false }, "2"); await settled(false, "saved");
	arrive({ nameWithCode: true }, "1"); await answer();
	await until(() => gateway.card.version === "2");
	equal([a.taps.state.named, gateway.card.card.nameWithCode], [false, false]);
});

modelTest("a page of an earlier release withdraws the name", async () => {
	await start();
	arrive({ nameWithCode: true }); await settled(true, "saved");
	await a.taps.replaceNamed(a.taps.state, { ...a.taps.state, named: false }); await answer();
	await until(() => gateway.card.version === "2");
	equal([a.taps.state.named, gateway.card.card.nameWithCode], [false, false]);
});

modelTest("a queued edit does not conflict with another device's choice", async () => {
	arrive({});
	a.card({ name, ghost: true }, "1");
	gateway.card = { version: "2", card: { name, nameWithCode: true } };
	await a.drain();
	equal([gateway.card.version, gateway.card.card.ghost], ["3", true]);
});

modelTest("an older gateway gets the card without the choice, and a newer one gets the choice", async () => {
	const { SetCard } = gateway;
	gateway.SetCard = request => {
		if (request.card.nameWithCode === undefined) return SetCard.call(gateway, request);
		throw new Refused({ code: "invalid_argument", message: 'unknown field "nameWithCode"' });
	};
	await start(true);
	a.card({ name, nameWithCode: true });
	await answer(); await answer();
	const first = await a.nextCall();
	equal(gateway.card, { version: "1", card: { name } });
	first.respond(); gateway.SetCard = SetCard;
	await answer();
	await settled(true, "saved");
	equal(gateway.card.card.nameWithCode, true);
});

/** Opens the editor on a card, presses the boxes that start with the labels, and returns the request that Save queues. */
async function edit(card, labels = [], meanwhile = () => {}) {
	let request;
	const { draw, update } = cardEditor({ store: a.store, outbox: Object.assign(new EventTarget(), { get() {}, status: () => "saved", put: made => ({ request } = made) }) });
	arrive(card); update();
	mount(document.body, draw);
	const element = document.querySelector("form");
	for (const label of labels) {
		await click(() => Array.from(element.querySelectorAll(".box")).find(box => box.textContent.trim().startsWith(label)));
		drawNow();
	}
	meanwhile(); update();
	await click("form > .act");
	return request;
}

modelTest("the editor widens a consent only on a press", async () => {
	async function consent(...args) {
		const { card } = await edit(...args);
		return [card.name.audience, card.onWall, !!card.pinOnWall, card.unlisted];
	}
	const wall = { onWall: true, pinOnWall: true }, open = { name: { ...name, audience: everyone } }, named = "Show my name", narrow = "Show me", unlisted = "Leave me out";
	for (const audience of ["AUDIENCE_UNSPECIFIED", friends, everyone]) {
		for (const [onWall, pinOnWall] of [[false, false], [true, false], [true, true]]) {
			for (const unlisted of [false, true]) equal(await consent({ name: { ...name, audience }, onWall, pinOnWall, unlisted }), [audience, onWall, pinOnWall, unlisted]);
		}
	}
	equal(await consent({ unlisted: true }, [named]), [everyone, true, true, false]);
	equal(await consent(wall, [named]), [everyone, true, true, false]);
	equal(await consent(wall, [named, narrow]), [friends, true, true, false]);
	equal(await consent(wall, [narrow]), [friends, false, false, false]);
	equal(await consent({ ...wall, ...open }, [named]), [friends, false, false, false]);
	equal(await consent({ ...wall, ...open }, [unlisted]), [everyone, false, false, true]);
	equal(await consent({ name: { ...name, audience: "AUDIENCE_UNSPECIFIED" } }, [named, named]), ["AUDIENCE_UNSPECIFIED", false, false, false]);
});

modelTest("an unsaved edit conflicts with another card, but not with the choice for the code", async () => {
	equal((await edit({}, ["Leave me out"], () => arrive({ nameWithCode: true }, "2"))).replaces, "2");
	equal((await edit({}, ["Leave me out"], () => arrive({ ghost: true }, "2"))).replaces, "1");
});

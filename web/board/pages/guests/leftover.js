/** Finishes an import whose codes a released board saved in this browser. That may be their only copy. */

import { post, refusal } from "../../../lib/api.js";
import { codeLink } from "../../../lib/code.js";
import { setPublicURL } from "../../../lib/site.js";
import { change } from "../../../lib/store.js";
import { Action, button } from "../../../lib/ui/action.js";
import { confirmDanger } from "../../../lib/ui/dialog.js";
import { component, focusIfLost, h, redraw } from "../../../lib/ui/draw.js";
import { Resource } from "../../../lib/ui/resource.js";
import { saveFile } from "../../../lib/ui/share.js";
import { lang } from "../../../lib/words.js";
import guestWords from "../../../words/board/guests.js";
import { actions, callout, progress } from "../../parts.js";
import { usualPaper } from "./files.js";
import { explain } from "./status.js";

/**
 * @import { Board } from "../../router.js"
 * @typedef {{ identity: string, attendee?: Partial<import("../../../lib/messages.js").Attendee>, code: string, movable?: boolean, id?: string }} Invitation
 *   the id is set once the code is valid
 * @typedef {{ place: import("../../../lib/store.js").Place, invitations: Invitation[], uploaded: boolean, createdMs?: number }} Batch
 */

const { leftover: words, goBack } = guestWords;

/** Loads the event's oldest saved import. Another event may have had the same id. @param {Board} board */
async function loadOldest({ api, operator }) {
	/** @type {Batch[]} */
	const stored = await change(store => store.list(["invitations", operator.games]));
	if (!stored.length) return [];
	const games = await api.call("GetGames");
	setPublicURL(games);
	const batches = stored.filter(({ createdMs }) => !createdMs || games.createdMs === "0" || createdMs === Number(games.createdMs));
	return batches.filter(({ place }) => place[2] === batches[0].place[2]);
}

/** Creates a batch's invitations, and stores their links in the guest list. Repeating it is harmless. @param {Board} board @param {Batch} batch */
async function upload({ api }, batch) {
	if (!batch.uploaded) {
		const invitations = batch.invitations.map(({ id, ...rest }) => rest);
		const { results } = await api.call("InvitationService/CreateInvitations", { invitations });
		results.forEach(({ id, outcome }, i) => {
			if (outcome === "INVITATION_OUTCOME_CREATED" || outcome === "INVITATION_OUTCOME_UNCHANGED") batch.invitations[i].id = id;
		});
		batch.uploaded = true;
		await change(store => store.put(batch.place, batch));
	}
	const valid = batch.invitations.filter(({ id }) => id);
	const { links: known } = await api.call("DirectoryService/CheckLinks", { links: valid.map(({ id, code }) => ({ id, code })) });
	// A later import may have flagged a link, which storing it again must not undo.
	const links = valid.flatMap(({ id, code, identity, attendee }, i) => known[i].stored ? []
		: { id, code, identities: [identity], attendee: { email: attendee?.email }, anonymous: !attendee, withheld: known[i].withheld });
	await api.call("DirectoryService/StoreLinks", { links });
}

/** @param {Board} board @param {string} path @param {Invitation[]} invitations */
async function download({ operator }, path, invitations) {
	const lines = invitations.map(({ attendee, id, code, movable }) => `${JSON.stringify({ ...attendee, id, code, movable, link: codeLink(code) })}\n`);
	const token = await operator.token();
	const response = await post(`/invitations/${path}`, { "Content-Type": "application/octet-stream" }, new Blob(lines), { token })
		.catch(error => Promise.reject(refusal(error)));
	const content = await response.blob();
	saveFile(response.headers.get("Content-Disposition")?.match(/filename="(.+)"/)?.[1] ?? "", content.type, [content]);
}

const importCallout = component((/** @type {{ board: Board, saved: Resource<Batch[]>, batches: Batch[] }} */ { board, saved, batches }) => {
	const finishing = new Action();
	const place = batches[0].place.slice(0, -1);
	const all = batches.flatMap(batch => batch.invitations);
	let batchesDone = 0;
	/** After a failure, such as in a closed event, the operator can still save what exists, or give up. */
	let attempted = false;

	async function finish() {
		try {
			for (batchesDone = 0; batchesDone < batches.length; batchesDone++) {
				redraw();
				await upload(board, batches[batchesDone]);
			}
		} finally {
			attempted = true;
		}
		focusIfLost(".leftover button");
	}

	/** @param {string} effect */
	async function erase(effect) {
		if (!await confirmDanger({ title: words.erase, lines: [effect], confirm: words.eraseYes, cancel: goBack })) return;
		await saved.save(() => change(store => store.delete(place)));
		if (saved.error) throw saved.error;
	}

	return () => {
		const valid = all.filter(({ id }) => id);
		const finished = batchesDone === batches.length;
		return callout("warning",
			h("p", {}, finished ? words.finished({ n: valid.length }) : words.found({ n: all.length })),
			progress(finishing.busy ? words.finishing : "", batchesDone / batches.length),
			h("p", { className: "error", role: "alert" }, explain(finishing.error)),
			actions(
				!finished && button(words.finish, { className: "act", subject: String(place), action: finishing, run: finish }),
				attempted && valid.length > 0 && [
					button(words.table, { run: () => download(board, "csv", valid) }),
					button(words.slips, { run: () => download(board, `slips?paper=${usualPaper}&language=${lang}`, valid) }),
				],
				attempted && button(words.erase, { run: () => erase(finished ? words.eraseStored : words.eraseOnly) })));
	};
});

const leftover = component((/** @type {{ board: Board }} */ { board }) => {
	// A failed load is not shown: a browser that blocks its storage has no saved import, and a reload looks again.
	const saved = new Resource(() => loadOldest(board));
	return () => {
		const batches = saved.value ?? [];
		return h("div", { className: "leftover", hidden: !batches.length, onmount: () => saved.refresh() },
			batches.length > 0 && importCallout({ key: String(batches[0].place), board, saved, batches }));
	};
});

/** Draws a callout if there is such an import. @param {Board} board */
export const leftoverImport = board => board.may("register") && leftover({ board });

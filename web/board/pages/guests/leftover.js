/** Finishes an import whose codes a released board saved in this browser. That may be their only copy. */

import { post, refusal } from "../../../lib/api.js";
import { codeLink } from "../../../lib/code.js";
import { button, confirmDanger, make, save } from "../../../lib/dom.js";
import { setPublicURL } from "../../../lib/site.js";
import { change } from "../../../lib/store.js";
import { lang } from "../../../lib/words.js";
import guestWords from "../../../words/board/guests.js";
import { actions, callout, progress } from "../../parts.js";
import { usualPaper } from "./files.js";
import { explain } from "./status.js";

/**
 * @typedef {{ identity: string, attendee?: Partial<import("../../../lib/messages.js").Attendee>, code: string, movable?: boolean, id?: string }} Invitation
 *   the id is set once the code is valid
 * @typedef {{ place: import("../../../lib/store.js").Place, invitations: Invitation[], uploaded: boolean, createdMs?: number }} Batch
 */

const { leftover: words, goBack } = guestWords;

/** Returns a callout, which stays hidden unless there is such an import. @param {import("../../router.js").Board} board */
export function leftoverImport({ api, operator, may }) {
	const element = make("div", { className: "leftover", hidden: true });

	/** Creates a batch's invitations, and stores their links in the guest list. Repeating it is harmless. @param {Batch} batch */
	async function upload(batch) {
		if (!batch.uploaded) {
			const { results } = await api.call("InvitationService/CreateInvitations", { invitations: batch.invitations.map(({ id, ...rest }) => rest) });
			results.forEach(({ id, outcome }, i) => {
				if (outcome === "INVITATION_OUTCOME_CREATED" || outcome === "INVITATION_OUTCOME_UNCHANGED") batch.invitations[i].id = id;
			});
			batch.uploaded = true;
			await change(store => store.put(batch.place, batch));
		}
		const valid = batch.invitations.filter(({ id }) => id);
		const { links: known } = await api.call("DirectoryService/CheckLinks", { links: valid.map(({ id, code }) => ({ id, code })) });
		// A later import may have flagged a link, which storing it again must not undo.
		await api.call("DirectoryService/StoreLinks", { links: valid.flatMap(({ id, code, identity, attendee }, i) => known[i].stored ? []
			: { id, code, identities: [identity], attendee: { email: attendee?.email }, anonymous: !attendee, withheld: known[i].withheld }) });
	}

	/** @param {string} path @param {Invitation[]} invitations */
	async function download(path, invitations) {
		const lines = invitations.map(({ attendee, id, code, movable }) => `${JSON.stringify({ ...attendee, id, code, movable, link: codeLink(code) })}\n`);
		const response = await post(`/invitations/${path}`, { "Content-Type": "application/octet-stream" }, new Blob(lines), { token: await operator.token() })
			.catch(error => Promise.reject(refusal(error)));
		const content = await response.blob();
		save(response.headers.get("Content-Disposition")?.match(/filename="(.+)"/)?.[1] ?? "", content.type, [content]);
	}

	/** @param {Batch[]} batches */
	function show(batches) {
		const all = batches.flatMap(batch => batch.invitations), valid = () => all.filter(({ id }) => id);
		const text = make("p", {}, words.found({ n: all.length })), working = progress(), failure = make("p", { className: "error", role: "alert" });
		const finish = button(words.finish, async () => {
			failure.textContent = "";
			try {
				for (const [n, batch] of batches.entries()) {
					working.show(words.finishing, n / batches.length);
					await upload(batch);
				}
				[text.textContent, finish.hidden] = [words.finished({ n: valid().length }), true];
			} catch (error) {
				failure.textContent = explain(error);
			}
			working.show("");
			// After a failure, such as in a closed event, the operator can still save what exists, or give up.
			[table.hidden, slips.hidden, erase.hidden] = [!valid().length, !valid().length, false];
			if (finish.hidden) (table.hidden ? erase : table).focus();
		}, { className: "act" });
		const table = button(words.table, () => download("csv", valid()), { hidden: true });
		const slips = button(words.slips, () => download(`slips?paper=${usualPaper}&language=${lang}`, valid()), { hidden: true });
		const erase = button(words.erase, async () => {
			if (!await confirmDanger(words.erase, [finish.hidden ? words.eraseStored : words.eraseOnly], words.eraseYes, goBack)) return;
			await change(store => store.delete(batches[0].place.slice(0, -1)));
			await look();
		}, { hidden: true });
		element.replaceChildren(callout("warning", text, working.element, failure, actions(finish, table, slips, erase)));
	}

	/** Shows the event's oldest saved import. Another event may have had the same id. */
	async function look() {
		/** @type {Batch[]} */
		let batches = await change(store => store.list(["invitations", operator.games]));
		if (batches.length) {
			const games = await api.call("GetGames");
			setPublicURL(games);
			batches = batches.filter(({ createdMs }) => !createdMs || games.createdMs === "0" || createdMs === Number(games.createdMs));
		}
		element.hidden = !batches.length;
		if (batches.length) show(batches.filter(({ place }) => place[2] === batches[0].place[2]));
	}

	if (may("register")) look().catch(() => {}); // a browser that blocks its storage has no saved import, and a reload looks again
	return element;
}

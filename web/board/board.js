/** The board: the organiser's console and the help desk. It makes the same calls as `pinfold admin`. */

import { applyBrand } from "../lib/brand.js";
import { button } from "../lib/ui/action.js";
import { mount, redraw } from "../lib/ui/draw.js";
import words from "../words/board/main.js";
import { connect } from "./client.js";
import { forgetDrafts } from "./drafts.js";
import { describeError, drawError } from "./errors.js";
import { announced, find } from "./parts.js";
import { startRouter } from "./router.js";
import { signIn } from "./signin.js";
import { Store } from "./store.js";

/** @typedef {import("../lib/api.js").Message} Message */
/** @typedef {(method: string, request?: Message) => Promise<Message>} Call the help desk's untyped call; the default service is OperatorService */
/** @typedef {(...roles: string[]) => boolean} May whether the operator has one of these roles, or the permission "organiser" */

/** The error at the top of the page. @type {unknown} */
let shownError;

/** @param {unknown} [error] without one, the message is cleared */
function problem(error) {
	shownError = error;
	redraw();
}

const drawProblem = () => describeError(shownError) && [drawError(shownError), " ", button(words.close, { run: () => problem() })];

/** Serves an operator until they are signed out. @param {import("./signin.js").Operator} operator @returns {Promise<string>} why that happened */
async function serve(operator) {
	const api = connect(operator), store = new Store(api, operator.ended);
	startRouter({ operator, api, store, may: (...some) => some.some(role => operator.roles.includes(role)) }, async () => {
		await operator.signOut();
		if (operator.ended.aborted) forgetDrafts(operator.games);
	});
	await store.run();
	if (operator.enrolment && operator.ended.reason) forgetDrafts(operator.games); // the member was revoked, or has expired
	return operator.ended.reason;
}

addEventListener("problem", event => problem(/** @type {CustomEvent} */ (event).detail));

mount(find("#problem"), drawProblem);
mount(find("#done"), () => announced);
document.title = words.title;
void applyBrand();
for (let why = "";;) {
	mount(find("#menu"), () => undefined);
	why = await serve(await signIn(find("main"), why));
	for (const dialog of document.querySelectorAll("dialog")) dialog.close();
	problem();
}

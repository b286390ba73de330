/** Email me a link, for people who have no account in this browser. See docs/guides/accounts.md. */

import { call, persist } from "../../lib/api.js";
import { button, submitButton } from "../../lib/ui/action.js";
import { component, h } from "../../lib/ui/draw.js";
import { Resource } from "../../lib/ui/resource.js";
import emailWords from "../../words/email.js";
import { clearHash } from "../model/address.js";
import { addressInput, emailDialog, withAddress } from "./emailform.js";
import { explained } from "./explained.js";
import { pinForm } from "./pins.js";
import { screen } from "./screen.js";

/** @import { Chosen } from "./pins.js" */

const words = emailWords.mail;

/** Asks for an address, and then for the code that was mailed to it. @param {Chosen} chosen @param {string} address */
function askForLink(chosen, address) {
	const dialog = emailDialog();

	/** @param {string} typed */
	async function submit(typed) {
		await call("EmailService/EmailLink", { address: typed });
		await dialog.close();
		clearHash(); // if the tab reloads while the mail app is open, it must show a field for the code
		screen(() => [
			h("h1", {}, words.check),
			h("p", { role: "status" }, withAddress(words.linkSent, typed)),
			pinForm(chosen),
			button(words.again, { run: () => askForLink(chosen, typed) }),
			explained(words.noMessage, words.noLink),
		]);
	}

	dialog.show({
		title: words.link,
		about: () => words.linkMeans,
		label: words.address,
		input: addressInput(address),
		submit,
		controls: () => submitButton(words.send, { type: "submit", action: dialog.action }),
	});
}

const linkButton = component((/** @type {{ chosen: Chosen, isMain: boolean }} */ _) => {
	const games = new Resource(() => persist(() => call("GetGames")));
	return ({ chosen, isMain }) => button(words.link, {
		className: isMain ? "email-link act" : "email-link",
		hidden: !games.value?.sendsMail,
		onmount: () => games.refresh(),
		run: () => askForLink(chosen, ""),
	});
});

/** A button that appears if the event sends mail. @param {Chosen} chosen @param {{ isMain?: boolean }} [options] */
export const emailLinkButton = (chosen, { isMain = false } = {}) => linkButton({ chosen, isMain });

/** The friends that this browser has stored for other events at the same address. */

import { button, make } from "../../lib/dom.js";
import { earlierEvents } from "../../lib/event.js";
import { inLanguage } from "../../lib/words.js";
import * as languages from "../../words/friends.js";
import { saveContacts } from "./contact.js";

const words = inLanguage(languages);

/** Returns an element that gets one button for each earlier event with friends. */
export function earlierContacts() {
	const element = make("div", { className: "earlier", hidden: true }, make("h2", {}, words.earlierEvents));
	earlierEvents().then(events => {
		for (const { name, friends } of events.filter(event => event.friends.length > 0)) {
			const saver = button(words.exportVCard, () => saveContacts(saver, friends, friend => friend.privateNote ?? ""));
			element.append(make("p", {}, make("bdi", {}, name), !!name && " · ", words.count(friends.length)), saver);
			element.hidden = false;
		}
	}, console.warn);
	return element;
}

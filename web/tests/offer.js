/** The browser's side of TestNameInLink. */

import { takeOffer } from "../companion/model/address.js";
import { formatOffer, nameInLink, offerLink, parseOffer } from "../lib/offer.js";

/** Returns each name's link, and the name as read directly, from a chat message, after a mail program's rewriting and from the address bar. */
export async function namedLinks(text, names) {
	return names.map((name, i) => {
		const link = offerLink(parseOffer(text), name), [page, fragment] = link.split("#");
		const forms = [link, "Scan (" + link + ").", page + "#" + encodeURIComponent(fragment)];
		if (i < 50) { // browsers limit changes of the address
			sessionStorage.clear();
			history.replaceState(null, "", link);
			forms.push(takeOffer(), takeOffer());
		}
		return [link, ...forms.map(form => text.endsWith(formatOffer(parseOffer(form))) ? nameInLink(form) : "another offer")];
	});
}

/** Returns the texts from which nameInLink reads an overlong name or control characters. */
export const hostileNames = texts => texts.filter(text => {
	parseOffer(text);
	const name = nameInLink(text);
	return !name.isWellFormed() || /[\p{Cc}\p{Bidi_Control}]|\p{M}{5}/u.test(name) || [...new Intl.Segmenter().segment(name)].length > 80;
});

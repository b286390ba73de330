/** Repairs links that a mail gateway has rewritten. load.js runs this in old browsers too. */

/** Undoes up to three rounds of percent-encoding of a link's separators. The link may have text around it. @param {string} text */
export function unescapeLink(text) {
	// A name follows "tap=", and must stay encoded.
	while (/(pin|tap|badge|place|staff|token)%(25){0,2}3d/i.test(text) && !text.includes("tap=")) text = text.replace(/%(2[356]|3[df])/gi, decodeURIComponent);
	return text.replace(/%(25){0,2}23(?=(pin|tap|badge|place|staff|token)=)/i, "#");
}

/** Unescapes a link with a code, an offer or a token, and removes the parameters that were appended to its fragment. @param {string} link */
export function repairLink(link) {
	const found = unescapeLink(link).match(/^([^#]*#)((?:pin|tap|badge|place|staff|token)=[^]*)/i);
	return found ? found[1] + found[2].split(/[?&#]/).filter((part, i) => i === 0 || /^(n|tap|badge)=/.test(part)).join("&") : link;
}

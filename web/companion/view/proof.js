/** The link to a downloaded certificate. */

import { fitsMessage } from "../../lib/link.js";
import { h } from "../../lib/ui/draw.js";
import { copyButton } from "../../lib/ui/share.js";
import words from "../../words/awards.js";

/** @typedef {{ title: string, url: string }} Link */

/** A link that is too long for a message cannot be shared, but its file can. @param {Link} link */
export const drawProof = link => [
	h("a", { href: link.url, target: "_blank" }, words.check),
	" ",
	fitsMessage(link.url) && copyButton({ label: words.shareThis, text: link.url, share: link }),
];

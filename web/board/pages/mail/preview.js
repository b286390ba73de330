/** Draws a sample like internal/organiser/letter/letter.html or personal.html. The content security policy forbids showing that HTML itself. */

import { brand, logoOnly } from "../../../lib/brand.js";
import { make } from "../../../lib/dom.js";
import { qrCode } from "../../../lib/qr.js";
import { languages } from "../../../lib/words.js";
import mailWords from "../../../words/board/mail.js";

/** @typedef {import("../../../lib/messages.js").MailPreview} MailPreview */

const words = mailWords.messages;

/** @param {import("../../../lib/messages.js").MailParagraph} paragraph */
const paragraph = ({ spans }) => make("p", {}, ...spans.map(({ text, isLink }) => isLink ? make("u", {}, text) : text));

/** @param {MailPreview} sample @param {string} lang the sample's language @param {...Node} content */
const frame = (sample, lang, ...content) => [
	make("p", { className: "mail-subject", lang, dir: languages[lang]?.direction ?? "auto" }, sample.subject),
	make("div", { className: "mail-letter", lang, dir: languages[lang]?.direction ?? "auto" },
		!!brand.logo && make("img", { src: brand.logo, alt: logoOnly() ? sample.event : "" }),
		!logoOnly() && make("p", { className: "mail-event", dir: "auto" }, sample.event),
		...content),
];

/** @param {MailPreview} sample @param {string} lang */
export const drawSample = (sample, lang) => frame(sample, lang,
	...sample.before.map(paragraph),
	make("div", { className: "mail-ticket" },
		make("div", {},
			make("strong", {}, sample.name), ...sample.details.map(line => make("small", {}, line)),
			make("span", { className: "mail-join" }, sample.button),
			make("small", {}, sample.scan), qrCode(sample.link, words.sampleQR),
			make("small", {}, sample.type), make("span", {}, sample.address), make("code", {}, sample.code)),
		make("p", {}, make("b", {}, sample.warningTitle), " ", sample.warning)),
	...sample.after.map(paragraph));

/** @param {MailPreview} sample @param {string} lang */
export const drawAnnouncement = (sample, lang) => frame(sample, lang,
	...sample.before.map(one => Object.assign(paragraph(one), { dir: "auto" })),
	make("div", { className: "mail-join" }, sample.button),
	...sample.after.map(one => Object.assign(paragraph(one), { className: "mail-footer" })));

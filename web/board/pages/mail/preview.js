/** Draws a sample like internal/organiser/letter/letter.html or personal.html. The content security policy forbids showing that HTML itself. */

import { brand, logoOnly } from "../../../lib/brand.js";
import { h, withProps } from "../../../lib/ui/draw.js";
import { qrImage } from "../../../lib/ui/qr.js";
import { languages } from "../../../lib/words.js";
import mailWords from "../../../words/board/mail.js";

/** @typedef {import("../../../lib/messages.js").MailPreview} MailPreview */

const words = mailWords.messages;

/** @param {import("../../../lib/messages.js").MailParagraph} paragraph */
const paragraph = ({ spans }) => h("p", {}, spans.map(({ text, isLink }) => isLink ? h("u", {}, text) : text));

/** @param {MailPreview} sample @param {string} lang the sample's language @param {...import("../../parts.js").Child} content */
const frame = (sample, lang, ...content) => [
	h("p", { className: "mail-subject", lang, dir: languages[lang]?.direction ?? "auto" }, sample.subject),
	h("div", { className: "mail-letter", lang, dir: languages[lang]?.direction ?? "auto" },
		!!brand.logo && h("img", { src: brand.logo, alt: logoOnly() ? sample.event : "" }),
		!logoOnly() && h("p", { className: "mail-event", dir: "auto" }, sample.event),
		content),
];

/** @param {MailPreview} sample @param {string} lang */
export const drawSample = (sample, lang) => frame(sample, lang,
	sample.before.map(paragraph),
	h("div", { className: "mail-ticket" },
		h("div", {},
			h("strong", {}, sample.name), sample.details.map(line => h("small", {}, line)),
			h("span", { className: "mail-join" }, sample.button),
			h("small", {}, sample.scan), qrImage({ text: sample.link, label: words.sampleQR }),
			h("small", {}, sample.type), h("span", {}, sample.address), h("code", {}, sample.code)),
		h("p", {}, h("b", {}, sample.warningTitle), " ", sample.warning)),
	sample.after.map(paragraph));

/** @param {MailPreview} sample @param {string} lang */
export const drawAnnouncement = (sample, lang) => frame(sample, lang,
	sample.before.map(one => withProps(paragraph(one), { dir: "auto" })),
	h("div", { className: "mail-join" }, sample.button),
	sample.after.map(one => withProps(paragraph(one), { className: "mail-footer" })));

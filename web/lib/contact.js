/** Contact kinds and their names. The gateway recognises the kind of a contact and derives its link: see docs/reference/contacts.md. */

/** The label that selects each kind. In upper case it is the name of the kind in card.proto. */
export const kindLabels = ["Email", "Phone", "Website", "LinkedIn", "Instagram", "X", "Bluesky", "Mastodon", "GitHub", "WhatsApp", "LINE", "WeChat"];

/** The label of a handle's recognised kind, or "" for any other contact. @param {import("./api.js").Message} handle */
export const kindOf = handle => kindLabels.find(label => `KIND_${label.toUpperCase()}` === handle.kind) ?? "";

/** The URL that opens a handle, or "". A gateway of an earlier version derives no links. @param {import("./api.js").Message} handle */
export function linkOf({ link, text, kind }) {
	const url = kind ? link : text;
	return (kind ? /^(https?|mailto|tel):/ : /^https?:\/\//i).test(url) && URL.canParse(url) ? url : "";
}

/** Describes staff members in plain words. */

import words from "../../words/board/signin.js";

/** @typedef {import("../../lib/messages.js").StaffMember} StaffMember */

export const allRoles = /** @type {const} */ (["register", "support", "audit", "direct"]), deskRoles = ["register", "support"];

export const labelOf = (/** @type {StaffMember} */ member) => member.label || accessOf(member);

/** Such as "Help desk". @param {StaffMember} member */
export function accessOf({ roles, organiser }) {
	const exactly = (/** @type {readonly string[]} */ wanted) => roles.length === wanted.length && wanted.every(role => roles.includes(role));
	if (exactly(organiser ? allRoles : deskRoles)) return organiser ? words.organiser : words.desk;
	return [...organiser ? [words.roles.organiser] : [], ...allRoles.filter(role => roles.includes(role)).map(role => words.roles[role])].join(" · ");
}

/** Whether no organiser besides this one is enrolled. @param {StaffMember[]} members @param {string} id */
export const isLastOrganiser = (members, id) => !members.some(other => other.id !== id && other.organiser && other.state === "STAFF_STATE_ACTIVE");

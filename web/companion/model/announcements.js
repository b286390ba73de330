/** The organiser's announcements, and which of them the wearer has dismissed on this device. */

/**
 * @import { Announcement, AnnouncementChanges } from "../../lib/messages.js"
 * @import { Store } from "./store.js"
 */

/** More than an event can have, because a gateway that lags may leave one out for a moment. */
const maxRemembered = 200;

/** Returns the list after an update, newest first. @param {Announcement[]} list @param {AnnouncementChanges} changes */
export function mergeAnnouncements(list, { replace, changed, removed }) {
	const outdated = new Set([...removed, ...changed.map(({ id }) => id)]);
	return [...changed, ...replace ? [] : list.filter(({ id }) => !outdated.has(id))].sort((a, b) => Number(b.dueMs) - Number(a.dueMs));
}

/** Newest first. @param {Store} store */
export const announcementsOf = store => store.state.announcements?.announcements ?? [];

/** Those that are not dismissed, newest first. @param {Store} store */
export const unread = store => announcementsOf(store).filter(({ id }) => !store.state.readAnnouncements?.ids.includes(id));

/** @param {Store} store @param {Announcement[]} [shown] by default, all unread announcements */
export function dismissAll(store, shown = unread(store)) {
	const ids = shown.map(({ id }) => id);
	if (ids.length) store.set({ readAnnouncements: { ids: [...ids, ...store.state.readAnnouncements?.ids ?? []].slice(0, maxRemembered) } });
}

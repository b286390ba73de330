/** The number of open reports. The menu shows it, and the Moderation page changes it. */

import { Resource } from "../lib/ui/resource.js";

/** @type {WeakMap<import("./client.js").API, Resource<number>>} */
const counts = new WeakMap();

/** Returns the same resource for as long as the operator is signed in. @param {import("./client.js").API} api */
export function reportCount(api) {
	const load = async () => (await api.call("ModerationService/ListComplaints", { countOnly: true })).total;
	const resource = counts.get(api) ?? new Resource(load);
	counts.set(api, resource);
	return resource;
}

/** The team pins that the wearer has collected, computed from the current friends. */

import { brand } from "../../lib/brand.js";

/** @import { Friend } from "../../lib/messages.js" */

/** A friend's team, if the event still lists it. @param {Friend} friend */
export const teamOf = ({ team }) => team ? brand.teams?.find(({ id }) => id === team) : undefined;

/** Returns the event's teams in the organiser's order, each with its members among the friends. @param {Friend[]} friends */
export function albumOf(friends) {
	const pages = new Map(brand.teams?.map(team => [team.id, { team, members: /** @type {Friend[]} */ ([]) }]));
	for (const friend of friends) pages.get(friend.team)?.members.push(friend);
	const teams = Array.from(pages.values());
	return { teams, collected: teams.filter(({ members }) => members.length > 0).length };
}

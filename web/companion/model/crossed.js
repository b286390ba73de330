/** Resolves the two offers that result when two friends press Offer at the same time. */

import { Refused } from "../../lib/api.js";

/**
 * Call it after sending a suggested trade. Only the sender of the later offer acts. If both offers have the same terms, both people have
 * agreed, so it accepts the friend's. Otherwise it withdraws the wearer's, which leaves one offer to answer.
 * @param {import("./trading.js").Trading} trading @param {string} friend
 */
export async function settleCrossed(trading, friend) {
	const mine = trading.offers.find(offer => offer.recipient === friend);
	const theirs = trading.offers.find(offer => offer.sender === friend);
	if (!mine || !theirs?.wanted || BigInt(mine.id) < BigInt(theirs.id)) return;
	const agreed = theirs.wanted === mine.copy?.edition && mine.wanted === theirs.copy?.edition;
	try {
		await trading.answer(agreed ? theirs : mine, agreed);
		if (!agreed) trading.reportEnded(mine);
	} catch (error) {
		if (!(error instanceof Refused)) throw error; // after a refusal, the cards show which offers are still open
	}
}

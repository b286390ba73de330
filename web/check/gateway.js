/** Calls to the gateway that serves the page. */

import { toBase64 } from "../lib/bytes.js";
import { leafOf, openCheckpoint, readKeys } from "../lib/merkle.js";

/** @param {string} method @param {object} [request] */
export async function askGateway(method, request = {}) {
	const response = await fetch(`/pinfold.gateway.v1.${method}`, {
		method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request), signal: AbortSignal.timeout(10_000),
	});
	if (!response.ok) throw new Error(`call ${method}: status ${response.status}`);
	return response.json();
}

/**
 * Asks whether a restore has lost the fact of a verified short certificate. The gateway learns the fact's sequence only after a restore.
 * The result is "unknown" if the gateway is unavailable or runs another event. It is trusted, because a restored event may have a new key.
 * @param {import("../lib/certificate.js").Certificate} c @returns {Promise<"never restored" | "kept" | "lost" | "unknown">}
 */
export async function afterRestore({ games, award, facts }) {
	try {
		const { checkpoint, publicKey } = await askGateway("AuditService/GetCheckpoint");
		const { epoch, size } = await openCheckpoint(checkpoint, games, await readKeys(publicKey));
		if (epoch === 1) return "never restored";
		if (size < award) return "lost";
		const { leafHash } = await askGateway("AuditService/ProveInclusion", { seq: String(award), size: String(size) });
		return leafHash === toBase64(await leafOf(facts[0])) ? "kept" : "lost";
	} catch {
		return "unknown";
	}
}

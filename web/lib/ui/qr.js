/** QR codes for views. A code is encoded again only if its text changes. */

import { qrCode } from "../qr.js";
import { component, memo } from "./draw.js";

export const qrImage = component((/** @type {{ text: string, label: string }} */ _) => {
	const create = memo(qrCode);
	return ({ text, label }) => create(text, label);
});

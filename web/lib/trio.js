/** The three pins above the screens before an account is open. The companion leaves room for them, so Join does not wait for the artwork. */

import { enamelPin } from "./enamel.js";

/** The same pins on every screen of one page load. */
const seeds = Array.from({ length: 3 }, () => crypto.randomUUID());

customElements.define("pinfold-trio", class extends HTMLElement {
	connectedCallback() {
		if (this.getClientRects().length) this.replaceChildren(...seeds.map(wearer => enamelPin({ wearer })));
	}
});

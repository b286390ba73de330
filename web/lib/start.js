/** Starts the board, the wall or the check page. The companion has its own start.js. */

import { loadPage } from "./load.js";
import startWords from "../words/start.js";

loadPage().catch(error => {
	document.body.prepend(Object.assign(document.createElement("p"), { role: "alert", textContent: startWords.load }));
	throw error;
});

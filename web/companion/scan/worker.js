/** The decoder's worker. It responds to each ImageData with a text or null. */

import { decode } from "./decode.js";

onmessage = event => postMessage(decode(event.data));

/** The icons of the board's pages, as strokes on a grid of 24 by 24. */

import { h } from "../lib/ui/draw.js";

/** @type {Record<import("./router.js").PageName, string>} */
const paths = {
	overview: "M3.5 11 12 4l8.5 7M6 9.5V20h4.5v-5h3v5H18V9.5",
	rules: "M4 6h16v14H4zM4 10.5h16M8 3.5V8M16 3.5V8M8 15h2",
	look: "M12 3.5c3.5 4 6.5 7 6.5 10.5a6.5 6.5 0 0 1-13 0C5.5 10.5 8.5 7.5 12 3.5zM9 14.5a3 3 0 0 0 3 3",
	trading: "M3.5 16a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M11.5 8a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M4 8V5h4.5M7 3l2 2-2 2M20 16v3h-4.5M17 17l-2 2 2 2",
	staff: "M9.5 5H5v16h14V5h-4.5M9.5 3h5v4h-5zM10 12.5a2 2 0 1 0 4 0a2 2 0 1 0-4 0M8.5 18c2-1.5 5-1.5 7 0",
	guests: "M6 8.5a3 3 0 1 0 6 0a3 3 0 1 0-6 0M3 19.5c0-6.5 12-6.5 12 0M15 5.5a3 3 0 0 1 0 6M17.5 15c2 .5 3.5 2 3.5 4.5",
	poster: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h2.5v2.5M20 14v.1M14 20h.1M17.5 20H20v-2.5",
	mail: "M3.5 6h17v12.5h-17zM4 7l8 6.5L20 7",
	print: "M7 9V4h10v5M7 17H3.5V9h17v8H17M7 14h10v6.5H7z",
	desk: "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M9.5 9.5c0-3 5-3 5 0c0 2-2.5 2-2.5 4M12 16.5v.1",
	announcements: "M4 9.5h5L18 5v14l-9-4.5H4zM7 14.5l1 5h2.5L9.5 15M21 10.5v3",
	moderation: "M6 21V4M6 4.5h13l-3 4 3 4H6",
	services: "M3 12h4l3-7 4 14 3-7h4",
	results: "M7.5 4h9v6a4.5 4.5 0 0 1-9 0zM7.5 6H4c0 3.5 1.5 5 4 5.5M16.5 6H20c0 3.5-1.5 5-4 5.5M12 14.5V20M8.5 20h7",
};

/** @param {import("./router.js").PageName} page */
export const icon = page => h("svg", { viewBox: "0 0 24 24", ariaHidden: "true" }, h("path", { d: paths[page] }));

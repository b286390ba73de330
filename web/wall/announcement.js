/** The band above the wall that shows the organiser's announcement. */

/** A longer text gets smaller letters. */
const shortLength = 120;

const band = Object.assign(document.createElement("div"), { id: "announcement", role: "status" });
document.body.prepend(band);

/** @param {string} text "" hides the band */
export function showAnnouncement(text) {
	const line = text.replaceAll(/(\p{P})?\s*\n\s*/gu, (_, mark) => mark ? `${mark} ` : " · "); // six lines would leave little room for the wall
	if (line === band.textContent) return;
	band.replaceChildren(...line ? [Object.assign(document.createElement("p"), { textContent: line, dir: "auto", className: line.length > shortLength ? "long" : "" })] : []);
}

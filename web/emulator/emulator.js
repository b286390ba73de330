// Shows the two emulated pins and sends the buttons' actions. emulator.go defines the requests.
export {};

/** @typedef {{name: string, app: string, running: boolean, display: number, friends: number, medal: string, upToDate: boolean}} Pin */
/** @typedef {{wall: string, pins: Pin[], canWear: boolean}} State */

const pollMs = 120;
const retryMs = 2000;
const appWindow = { width: 400, height: 800 };
const stoppedMessage = "The demo has stopped. Run make pins again, and open the link that it prints.";

const statusLine = /** @type {HTMLElement} */ (document.querySelector("#status"));
const wall = /** @type {HTMLAnchorElement} */ (document.querySelector("#wall"));
const sections = document.querySelectorAll(".pin");
const buttons = document.querySelectorAll("button");
let connected = true;

/**
 * Changes the text only if it differs, so that polling neither clears a selection nor repeats an announcement.
 * @param {Element | null} element
 * @param {string} text
 */
function setText(element, text) {
	if (element && element.textContent !== text) element.textContent = text;
}

/**
 * @param {string} message
 * @param {boolean} failed
 */
function report(message, failed) {
	setText(statusLine, message);
	statusLine.classList.toggle("failed", failed);
}

/** Uses aria-disabled, because a disabled button would lose the keyboard focus. */
function updateButtons() {
	for (const button of buttons) button.ariaDisabled = String(!connected || button.classList.contains("busy"));
}

/**
 * @param {Pin} pin
 * @param {number} index
 */
function showPin(pin, index) {
	const section = sections[index];
	const link = /** @type {HTMLAnchorElement} */ (section.querySelector("a"));
	const display = /** @type {HTMLImageElement} */ (section.querySelector("img"));
	const picture = /** @type {HTMLElement} */ (section.querySelector(".picture"));
	const friends = `${pin.friends} ${pin.friends === 1 ? "friend" : "friends"}`;
	const account = pin.medal ? `${friends} and a ${pin.medal} medal` : friends;
	section.classList.toggle("stopped", !pin.running);
	setText(section.querySelector("bdi"), pin.name);
	setText(section.querySelector(".account"), pin.running ? account : "Restarting the pin…");
	setText(picture, pin.upToDate ? "Up to date" : "Waiting for a picture…");
	picture.classList.toggle("current", pin.upToDate);
	link.href = pin.app;
	display.alt = `The display of ${pin.name}'s pin`;
	const source = `/pins/${index}/display.png?version=${pin.display}`;
	// Replacing the source of an image that is still loading would cancel it, and a busy display would never appear.
	if (display.complete && display.getAttribute("src") !== source) display.src = source;
}

async function poll() {
	try {
		/** @type {State} */
		const state = await (await fetch("/state")).json();
		wall.href = state.wall;
		document.body.classList.toggle("tap-only", !state.canWear);
		state.pins.forEach(showPin);
		if (!connected) report("", false);
		connected = true;
	} catch {
		connected = false;
		report(stoppedMessage, true);
		for (const section of sections) section.classList.add("stopped");
	}
	updateButtons();
	setTimeout(poll, connected ? pollMs : retryMs);
}

/** @param {HTMLButtonElement} button */
async function act(button) {
	if (button.ariaDisabled === "true") return;
	button.classList.add("busy");
	updateButtons();
	report("", false);
	try {
		const response = await fetch(button.dataset.action ?? "", { method: "POST" });
		const text = await response.text();
		report(response.ok ? text : `${button.textContent} failed: ${text}`, !response.ok);
	} catch {
		report(stoppedMessage, true);
	}
	button.classList.remove("busy");
	updateButtons();
}

/**
 * Opens a wearer's app in a phone-sized window, because a tab would hide the pins.
 * @param {MouseEvent} event
 * @param {number} index
 */
function openApp(event, index) {
	const { href } = /** @type {HTMLAnchorElement} */ (event.currentTarget);
	if (!href || event.ctrlKey || event.metaKey || event.shiftKey) return;
	event.preventDefault();
	const { width, height } = appWindow;
	const left = index === 0 ? screenX + outerWidth - width : screenX; // the side that is further from this wearer's pin
	open(href, "_blank", `noopener,popup,width=${width},height=${height},left=${left},top=${screenY}`);
}

sections.forEach((section, index) => section.querySelector("a")?.addEventListener("click", event => openApp(event, index)));
for (const button of buttons) button.addEventListener("click", () => act(button));
poll();

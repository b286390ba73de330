/** Scrolls to a card and gives it the focus, so that the keyboard continues from there. @param {HTMLElement} card */
export function focusCard(card) {
	card.tabIndex = -1;
	card.addEventListener("blur", () => card.removeAttribute("tabindex"), { once: true });
	card.scrollIntoView();
	card.focus();
}

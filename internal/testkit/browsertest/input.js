// Finds where and when a person would press, and checks that the press arrived. The driver sends the events.
({ network, redraws }) => globalThis.testInput ??= (() => {
	const now = performance.now.bind(performance);
	const describe = element => element?.outerHTML?.slice(0, 200) ?? "nothing";
	const redraw = () => redraws && dispatchEvent(new Event("redraw"));

	/** The press in progress. */
	let press;

	/** Returns why a person would not use the element yet, if there is a reason. */
	function obstacle(element) {
		if (!element) return "there is no such element";
		const control = element.control ?? element;
		if (control.matches(":disabled")) return "it is disabled";
		if (control.closest("[aria-disabled=true]")) return "it is busy";
		if (control.closest("[data-settling]")) return "it is settling";
	}

	/** A label stands for its control. */
	const surfaces = element => [element, ...element.labels ?? []];
	const belongsTo = (element, target) => surfaces(element).some(surface => surface.contains(target));
	const isAt = (element, { x, y }) => belongsTo(element, document.elementFromPoint(x, y));

	function centres(element) {
		const boxes = surfaces(element).flatMap(surface => [...surface.getClientRects()]);
		return boxes.map(box => ({ x: Math.round(box.x + box.width / 2), y: Math.round(box.y + box.height / 2) }));
	}

	/** Returns an uncovered point of the element, and scrolls if it has none. */
	function reach(element) {
		const uncovered = () => centres(element).find(point => isAt(element, point));
		if (!uncovered()) element.scrollIntoView({ block: "center", inline: "nearest", behavior: "instant" });
		return uncovered();
	}

	function locate(element) {
		const problem = obstacle(element);
		if (problem) return { problem };
		const point = reach(element);
		if (point) return { point };
		const [centre] = centres(element);
		return { problem: centre ? `it is covered by ${describe(document.elementFromPoint(centre.x, centre.y))}` : "it is hidden" };
	}

	/** Repeats a check while it reports a problem. The driver calls again after a second. */
	async function patiently(check) {
		let result = check();
		for (let tries = 0; result.problem && tries < 50; tries++) {
			await network.sleep(20);
			result = check();
		}
		return result;
	}

	/**
	 * Blocks the page until the driver's next event is queued, so that no timer or storage callback moves the target first.
	 * Only Chromium can detect a queued event.
	 */
	async function blockUntilInput() {
		if (!navigator.scheduling?.isInputPending) return;
		// The caller's result reaches the driver during these microtasks.
		for (let i = 0; i < 50; i++) await undefined;
		const deadline = now() + 1000;
		while (!navigator.scheduling.isInputPending() && now() < deadline);
	}

	function listen(target, type, listener) {
		target.addEventListener(type, event => event.isTrusted && listener(event), { capture: true, signal: press.end.signal });
	}

	function beginPress(element) {
		press?.end.abort();
		press = { element, end: new AbortController() };
		listen(window, "pointerdown", ({ target }) => {
			if (!belongsTo(element, target)) press.problem = `the pointer went down on ${describe(target)}`;
		});
		// A click that the page ignores stops at the window.
		listen(document, "click", event => {
			if (press.arrived) return;
			press.arrived = event.composedPath().includes(element) || belongsTo(element, event.target);
			if (!press.arrived) press.problem ??= `the click went to ${describe(event.target)}`;
			if (element.ariaDisabled === "true") press.problem ??= "it became busy";
			// A response must arrive in a task of its own, and not between two listeners of this click.
			void network.sleep(0).then(network.resume);
		});
	}

	/** Returns the control that Enter or Space would click. */
	function keyTarget(key) {
		const focused = document.activeElement;
		if (focused.matches("button, summary")) return focused;
		if (focused.matches(key === " " ? "[type=checkbox], [type=radio]:not(:checked)" : "a[href]")) return focused;
		if (key !== " " && focused.matches("input")) return [...focused.form?.elements ?? []].find(control => control.type === "submit");
	}

	return {
		reach,

		/** Waits until the element can be pressed, and returns the point for the pointer. */
		approach: (find, isNeedless) => patiently(() => isNeedless() ? { needless: true } : locate(find())),

		/** Begins a press if the element rests under the pointer. Responses then wait until the click. */
		async aim(find, pointer) {
			network.pause();
			await network.nextFrame();
			const element = find();
			const { point, problem } = locate(element);
			if (point?.x !== pointer.x || point?.y !== pointer.y) {
				network.resume();
				return { problem: problem ?? "it keeps moving" };
			}
			beginPress(element);
			press.point = point;
			press.surface = surfaces(element).find(surface => surface.contains(document.elementFromPoint(point.x, point.y)));
			void blockUntilInput();
			return { point };
		},

		/** Redraws the page during a press, and returns the point for the release. */
		async follow() {
			// The driver must be waiting for the result before the page blocks.
			await network.sleep(0);
			redraw();
			const { element, point, surface } = press;
			if (!element.isConnected) press.problem ??= "the page removed it between press and release";
			// A press that starts on a field and ends on its label clicks neither.
			const moved = !surface.contains(document.elementFromPoint(point.x, point.y)) && reach(surface);
			void blockUntilInput();
			return { point: moved || point };
		},

		/** Waits until the control that a key would click is ready, and begins a press. */
		aimKey: key => patiently(() => {
			const control = keyTarget(key);
			if (!control) return { needless: true };
			const problem = obstacle(control);
			if (problem) return { problem: `${problem}: ${describe(control)}` };
			network.pause();
			beginPress(control);
			listen(window, "keydown", event => { press.keyDown = event; });
			listen(window, "keyup", redraw);
			return {};
		}),

		/** Ends the press, and reports a problem if it was lost. A new document has no press. */
		finish() {
			network.resume();
			if (!press) return {};
			const { element, end, arrived, keyDown, problem } = press;
			press = undefined;
			end.abort();
			if (!problem && (arrived || keyDown?.defaultPrevented)) return {};
			return { problem: `${problem ?? `the page ignored it (${obstacle(element) ?? "no click arrived"})`}; the target was ${describe(element)}` };
		},

		/** Waits until a field can be given the value, and describes the field. */
		inspect: (find, value) => patiently(() => {
			const field = find();
			const { problem } = locate(field);
			if (problem) return { problem };
			if (field.readOnly) return { problem: "it is read-only" };
			const result = { type: field.type, focused: field === document.activeElement };
			if (!field.options) return result;
			const option = [...field.options].filter(option => !option.disabled && !option.hidden).findIndex(option => option.value === value);
			return option < 0 ? { problem: `it has no option ${value}` } : { ...result, option };
		}),
	};
})()

/** The browser's side of TestCamera. */

import { scan } from "../companion/scan/camera.js";

/** Records the tracks and workers that scans use. The global function first returns a scan's first text, its problem, or "aborted". */
export async function recordScans() {
	const video = document.createElement("video"), getUserMedia = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
	document.body.replaceChildren(video);
	Object.assign(window, { video, tracks: [], workers: new Set(), permission: () => {} });
	navigator.mediaDevices.getUserMedia = async constraints => {
		await permission();
		const stream = await getUserMedia(constraints);
		tracks.push(...stream.getTracks());
		return stream;
	};
	window.Worker = class extends Worker {
		constructor(...args) { workers.add(super(...args)); }
		terminate() { workers.delete(this); super.terminate(); }
	};
	window.start = () => scan(video, (window.controller = new AbortController()).signal);
	window.first = async () => {
		try {
			for await (const text of start()) return text;
			return "aborted";
		} catch (error) {
			return error.problem;
		}
	};
}

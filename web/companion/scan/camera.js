/** Scans QR codes with the rear camera. */

import { Reader } from "./reader.js";

/** @typedef {"denied" | "missing" | "busy" | "failed"} Problem */

/** The problem for each error of getUserMedia. @type {Record<string, Problem | undefined>} */
const problems = {
	NotAllowedError: "denied",
	SecurityError: "denied",
	NotFoundError: "missing",
	OverconstrainedError: "missing",
	NotReadableError: "busy",
	AbortError: "busy",
};

/** Milliseconds of rest between frames, to save the battery. */
const frameGap = 60;

class CameraError extends Error {
	/** @param {Problem} problem @param {unknown} cause */
	constructor(problem, cause) {
		super(`scan with the camera: ${cause}`, { cause });
		this.problem = problem;
	}
}

async function openCamera() {
	if (!navigator.mediaDevices?.getUserMedia) throw new CameraError("missing", "this browser has no camera API");
	// These are preferences, so a laptop uses its front camera.
	return navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: 1280, height: 720 } }).catch(error => {
		throw new CameraError(problems[error.name] ?? "failed", error);
	});
}

/** Settles like the promise, but rejects as soon as the signal aborts. @template T @param {Promise<T>} promise @param {AbortSignal} signal @returns {Promise<T>} */
const abortable = (promise, signal) => new Promise((resolve, reject) => {
	const abort = () => reject(signal.reason);
	if (signal.aborted) abort();
	signal.addEventListener("abort", abort);
	promise.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
});

/** Shows the camera until the session aborts, and aborts the session if the camera stops. @param {HTMLVideoElement} video @param {AbortController} session */
async function showCamera(video, session) {
	const stream = await openCamera();
	const release = () => {
		for (const track of stream.getTracks()) track.stop();
		if (video.srcObject === stream) video.srcObject = null;
	};
	if (session.signal.aborted) return release(); // during the permission prompt
	session.signal.addEventListener("abort", release);
	for (const track of stream.getTracks()) track.onended = () => session.abort(new Error("the camera stopped"));
	video.playsInline = video.muted = true;
	video.srcObject = stream;
}

/** Plays the video. Detaching the element interrupts this, which is no failure. @param {HTMLVideoElement} video */
const play = video => video.play().catch(error => {
	if (error.name !== "AbortError") throw error;
});

/**
 * Shows the camera in a video element and yields each decoded text, repeatedly while the code stays in view. Aborting the signal or leaving
 * the loop releases the camera. Errors have a `problem` property of type {@link Problem}.
 * @param {HTMLVideoElement} video
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<string, void>}
 */
export async function* scan(video, signal) {
	if (signal.aborted) return;
	// Listeners do the cleanup, because the generator may be suspended at a yield when the signal aborts.
	const session = new AbortController(), ended = session.signal;
	signal.addEventListener("abort", () => session.abort(), { signal: ended });
	try {
		const reader = new Reader();
		ended.addEventListener("abort", () => reader.close());
		await abortable(showCamera(video, session), ended);
		for (;;) {
			if (video.paused) await abortable(play(video), ended);
			const texts = video.readyState < video.HAVE_CURRENT_DATA ? [] : await abortable(reader.read(video), ended);
			for (const text of texts) if (!ended.aborted) yield text;
			await abortable(new Promise(resolve => setTimeout(resolve, frameGap)), ended);
		}
	} catch (error) {
		if (!signal.aborted) throw error instanceof CameraError ? error : new CameraError("failed", error);
	} finally {
		session.abort();
	}
}

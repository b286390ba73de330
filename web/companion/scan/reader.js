/** Reads QR codes from video frames, with the browser's detector if possible and otherwise with the worker. */

import { scriptURL } from "../../lib/trusted.js";

/** Larger frames are scaled down to this many pixels per side. */
const maxSide = 1280;

/** A detector that takes more milliseconds than this for a frame is not used again. */
const detectorTimeout = 2000;

/** Some detectors claim support and find nothing, so the worker checks one in this many of their misses. */
const missesPerCheck = 3;

/** @returns {Promise<{ detect(video: HTMLVideoElement): Promise<{ rawValue: string }[]> } | null>} */
async function createDetector() {
	const { BarcodeDetector } = /** @type {any} */ (globalThis);
	return (await BarcodeDetector?.getSupportedFormats())?.includes("qr_code") ? new BarcodeDetector({ formats: ["qr_code"] }) : null;
}

export class Reader {
	#detector = createDetector().catch(() => null);
	#misses = 0;
	#context = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d", { willReadFrequently: true }));
	#worker = new Worker(scriptURL("/web/companion/scan/worker.js"), { type: "module" });
	/** @type {Promise<null>} */
	#workerFailed = new Promise(resolve => this.#worker.onerror = () => resolve(null));

	/** Returns the texts in the current frame. Calls must not overlap. @param {HTMLVideoElement} video */
	async read(video) {
		const detected = await this.#detect(video);
		if (detected && (detected.length || ++this.#misses % missesPerCheck)) return detected;
		const texts = await Promise.race([this.#decode(video), this.#workerFailed]) ?? detected;
		if (!texts) throw new Error("the QR decoder did not load or has crashed");
		return texts;
	}

	close() {
		this.#worker.terminate();
		this.#context.canvas.width = 0; // iOS limits canvas memory, and frees it late
	}

	/** Returns null if there is no working detector. @param {HTMLVideoElement} video */
	async #detect(video) {
		/** @type {Promise<undefined>} */
		const timeout = new Promise(resolve => setTimeout(resolve, detectorTimeout));
		const codes = await Promise.race([this.#detector.then(detector => detector?.detect(video)), timeout]).catch(() => null);
		if (!codes) this.#detector = Promise.resolve(null);
		return codes?.map(code => code.rawValue).filter(Boolean) ?? null;
	}

	/** @param {HTMLVideoElement} video @returns {Promise<string[]>} */
	async #decode(video) {
		const { canvas } = this.#context, scale = Math.min(1, maxSide / Math.max(video.videoWidth, video.videoHeight));
		const width = Math.round(video.videoWidth * scale), height = Math.round(video.videoHeight * scale);
		if (!width || !height) return [];
		if (canvas.width !== width || canvas.height !== height) Object.assign(canvas, { width, height });
		this.#context.drawImage(video, 0, 0, width, height);
		const { data } = this.#context.getImageData(0, 0, width, height);
		this.#worker.postMessage({ data, width, height }, [data.buffer]);
		return new Promise(resolve => this.#worker.onmessage = ({ data: text }) => resolve(text ? [text] : []));
	}
}

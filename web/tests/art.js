/** Draws the pictures that face_browser_test.go compares with those of Go and C. */

import { Frame, ink, loadArt } from "../lib/art.js";
import { sha256, toHex } from "../lib/bytes.js";
import { drawFace, drawScene } from "../lib/scene.js";
import { crc32 } from "../lib/title.js";

/** Draws the scenes of art/draw_test.go. Returns their hashes by name, and the milliseconds for all backgrounds. */
export async function drawFrames() {
	const art = await loadArt(), white = ink(0xffffff);
	const comb = [1, 0xff, 0xff, 255, 5 << 2, 64];
	const step = (...by) => by.forEach(d => comb.push((d << 1 ^ d >> 31) >> 8 | 128, (d << 1 ^ d >> 31) & 255));
	step(80, 300);
	for (let i = 0; i < 63; i++) step(12, 300 - 600 * (i % 2));
	const scenes = {
		medals(f) {
			art.medals.forEach((medal, i) => f.draw(medal, 300 + 360 * (i % 2), 300 + 360 * (i >> 1), 320));
			f.rim();
		},
		letters(f) {
			["0123456789", "ABCDEFGHIJ", "KLMNOPQRST", "UVWXYZ!?&%", "abcdefghijklm", "nopqrstuvwxyz", "#$@*+-=/.,:;'\"", "()[]{}<>\\^_`|~"]
				.forEach((line, i) => f.text(line, 480, 150 + 96 * i, 70, 11, white));
		},
		face(f) {
			f.draw([...art.sports.values()][5].ops);
			f.draw(art.scrim);
			f.draw(art.medals[2], 480, 200, 200);
			f.text("127", 480, 420, 190, 34, white);
			f.text("friends", 480, 590, 64, 11, white);
			f.text("8,214 steps", 480, 700, 52, 9, white);
			f.arc(480, 480, 458, 20, ink(0, 120));
			f.arc(480, 480, 458, 20, ink(0xffd24a), 0, 40001);
			f.rim();
		},
		forms(f) {
			f.disc(480, 480, 470, ink(0x203040));
			f.box(480, 300, 600, 160, 60, ink(0xf0a030));
			f.box(480, 500, 500, 120, 0, { colour: 0x07e0, alpha: 100 });
			f.arc(480, 480, 400, 40, white, 60000, 30001);
			f.disc(480, 700, 100, { colour: 0xf800, alpha: 128 });
			f.rim();
		},
		comb: f => f.draw(Uint8Array.from(comb)),
	};
	const hashes = {};
	const hash = async (name, frame) => hashes[name] = toHex(await sha256(new Uint8Array(frame.pixels.buffer)));
	for (const [name, draw] of Object.entries(scenes)) {
		const frame = new Frame(art);
		draw(frame);
		await hash(name, frame);
	}
	const begun = performance.now();
	const backgrounds = Array.from(art.sports, ([id, { ops }]) => {
		const frame = new Frame(art);
		frame.draw(ops);
		frame.rim();
		return [id, frame];
	});
	const took = performance.now() - begun;
	for (const [id, frame] of backgrounds) await hash(id, frame);
	return { hashes, took };
}

/** Returns the CRC-32 of each picture by name. */
export async function drawFaces(pictures) {
	const art = await loadArt();
	return Object.fromEntries(pictures.map(({ name, face, notice, scene, digits }) => {
		const frame = new Frame(art);
		if (scene) drawScene(frame, scene, { digits });
		else drawFace(frame, face, notice);
		return [name, crc32(new Uint8Array(frame.pixels.buffer)).toString(16).padStart(8, "0")];
	}));
}

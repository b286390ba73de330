/** Browsers that lack a feature. */

import { change } from "../lib/store.js";
import { missingFeature } from "../lib/support.js";
import en from "../words/companion.js";
import { equal } from "./harness.js";
import { signIn, tabTest, until } from "./tab.js";

tabTest("storage", async () => {
	const failing = (type, method, name) => {
		const real = type.prototype[method];
		type.prototype[method] = () => { throw new DOMException("", name); };
		return missingFeature().finally(() => { type.prototype[method] = real; });
	};
	const before = [await failing(IDBObjectStore, "put", "DataCloneError"), await failing(SubtleCrypto, "sign", "OperationError")];
	await signIn();
	equal([...before, await failing(IDBObjectStore, "put", "QuotaExceededError"), await failing(IDBDatabase, "transaction", "UnknownError")],
		["storage", "storage", "", ""]);
});

tabTest("a stored hardware pin loads without getDevices", async () => {
	const outOfRange = Object.assign(new EventTarget(), { gatt: { connect: () => new Promise(() => {}) } });
	Object.defineProperty(navigator, "bluetooth", { value: { requestDevice: async () => outOfRange } });
	const { BluetoothPin } = await import("../lib/bluetooth.js"), { device } = await import("../companion/view/pins.js"); // they look for Bluetooth as they load
	await change(c => (c.put(["pin", "p"], { publicKey: new Uint8Array(32), device: "d" }), c.put(["last pin"], "p")));
	const [status, button] = document.body.appendChild(device(await BluetoothPin.ofWindow())).children;
	const before = [status.textContent === en.pinAway, button.hidden];
	button.click();
	await until(() => status.textContent === en.pinAway);
	equal(before, [false, false]);
});

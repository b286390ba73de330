/** The text on the poster. It is not in web/words, from which the gateway serves only the page's own language. */

/** @typedef {string} S */

const en = {
	call: "Scan to join", qr: "QR code for joining", noCode: "The QR code appears here while there is a poster.",
	steps: ["Point your phone’s camera at the code", "Press Join to get your own enamel pin", "Scan each other to swap pins"],
	typed: (/** @type {S} */ host, /** @type {S} */ code) => `No app needed. No camera? Open ${host}\nand enter ${code}`,
};

/** @type {typeof en} */
const ja = {
	call: "読み取って参加しよう", qr: "参加用のQRコード", noCode: "ポスターが有効な間、ここにQRコードが表示されます。",
	steps: ["スマートフォンのカメラをコードに向ける", "参加して自分のピンを受け取る", "お互いに読み取ってピンを交換する"],
	typed: (host, code) => `アプリは不要です。カメラが使えない場合は ${host} を開き、\n${code} を入力してください`,
};

/** @type {typeof en} */
const fr = {
	call: "Scannez et participez", qr: "Code QR d’inscription", noCode: "Le code QR apparaît ici tant qu’une affiche est valable.",
	steps: ["Visez le code avec votre téléphone", "Inscrivez-vous et recevez votre pin’s", "Scannez-vous pour échanger vos pin’s"],
	typed: (host, code) => `Sans application. Pas d’appareil photo ? Ouvrez ${host}\net saisissez ${code}`,
};

export const languages = { en, ja, fr };

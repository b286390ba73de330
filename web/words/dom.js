/** Text of the shared controls in lib/dom.js. */

export const en = { copied: "Copied", copyByHand: "Select and copy this text", close: "Close" };

/** @type {typeof en} */
export const ja = { copied: "コピーしました", copyByHand: "このテキストを選択してコピーしてください", close: "閉じる" };

/** @type {typeof en} */
export const fr = { copied: "Copié", copyByHand: "Sélectionnez et copiez ce texte", close: "Fermer" };

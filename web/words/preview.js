/** Text of the board's phone preview. The screens themselves use the companion's text. */

/** @typedef {string} S */

export const en = {
	preview: "Preview of an attendee’s phone", screens: { join: "Join", home: "Home", awards: "Awards", teams: "Teams" },
	show: (/** @type {S} */ screen) => `Preview: ${screen}`,
	invited: "A guest opens their invitation.", attendee: (/** @type {S} */ n) => `An attendee who has met ${n} ${n === "1" ? "person" : "people"}.`,
	noAlbum: "Without teams, attendees have no album.",
	firstName: "Ana", fullName: "Ana Silva", friends: ["Ben", "Chloé", "Dev", "Eva", "Farid", "Grace", "Hiro", "Inês", "Jonas"],
};

/** @type {typeof en} */
export const ja = {
	preview: "参加者のスマートフォンのプレビュー", screens: { join: "参加", home: "ホーム", awards: "メダル", teams: "チーム" },
	show: screen => `プレビュー：${screen}`,
	invited: "ゲストが招待を開いたところです。", attendee: n => `${n}人と出会った参加者の画面です。`,
	noAlbum: "チームがないと、アルバムは表示されません。",
	firstName: "あおい", fullName: "佐藤 あおい", friends: ["蓮", "陽菜", "湊", "結衣", "大和", "さくら", "悠真", "凛", "樹"],
};

/** @type {typeof en} */
export const fr = {
	preview: "Aperçu du téléphone d’un participant", screens: { join: "Invitation", home: "Accueil", awards: "Prix", teams: "Équipes" },
	show: screen => `Aperçu : ${screen}`,
	invited: "Un invité ouvre son invitation.", attendee: n => `Un participant qui a fait ${n} ${n === "1" ? "rencontre" : "rencontres"}.`,
	noAlbum: "Sans équipes, les participants n’ont pas d’album.",
	firstName: "Ana", fullName: "Ana Silva", friends: ["Ben", "Chloé", "Dev", "Eva", "Farid", "Grace", "Hiro", "Inès", "Jonas"],
};

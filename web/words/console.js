/** Text that the board's pages share. */

/** @typedef {string} S */

export const en = {
	menu: "Menu", justNow: "just now",
	pages: {
		overview: "Overview", guests: "Guests", mail: "Mail", print: "Print", poster: "Open joining", look: "Look and teams", rules: "Dates and awards",
		desk: "Help desk", moderation: "Moderation", results: "Results", staff: "Staff", services: "Services",
	},
	tellVolunteer: (/** @type {S} */ problems) => `If this lasts, tell the volunteer who runs the server: ${problems}`,
	loadFailed: "This page could not be loaded. Check the connection, then reload.",
	save: "Save", saved: "Saved.", cancel: "Cancel", close: "Close", discard: "Discard changes", unsaved: "Not saved yet",
	conflict: "Someone else saved changes while you were editing. Your own changes are still here. Saving them replaces theirs in the same fields.",
	theirValue: (/** @type {S} */ field, /** @type {S} */ value) => `${field}: they saved “${value}”`,
	theirChange: (/** @type {S} */ field) => `${field}: they changed this`,
	stale: "Nothing was saved, because someone else saved first. Check the form, then save again.",
};

/** @type {typeof en} */
export const ja = {
	menu: "メニュー", justNow: "たった今",
	pages: {
		overview: "概要", guests: "ゲスト", mail: "メール", print: "印刷", poster: "自由参加", look: "デザインとチーム", rules: "日程と賞",
		desk: "ヘルプデスク", moderation: "通報・制限", results: "結果", staff: "スタッフ", services: "サービス",
	},
	tellVolunteer: problems => `この状態が続く場合は、サーバー担当者に伝えてください：${problems}`,
	loadFailed: "このページを読み込めませんでした。接続を確認して再読み込みしてください。",
	save: "保存", saved: "保存しました。", cancel: "キャンセル", close: "閉じる", discard: "変更を破棄", unsaved: "未保存",
	conflict: "編集中に他の人が変更を保存しました。あなたの変更は残っています。保存すると、同じ項目の相手の変更は上書きされます。",
	theirValue: (field, value) => `${field}：相手は「${value}」を保存しました`,
	theirChange: field => `${field}：相手が変更しました`,
	stale: "他の人が先に保存したため、保存されませんでした。内容を確認して、もう一度保存してください。",
};

/** @type {typeof en} */
export const fr = {
	menu: "Menu", justNow: "à l’instant",
	pages: {
		overview: "Vue d’ensemble", guests: "Invités", mail: "E-mails", print: "Impression", poster: "Accès libre", look: "Style et équipes", rules: "Dates et récompenses",
		desk: "Accueil", moderation: "Modération", results: "Résultats", staff: "Personnel", services: "Services",
	},
	tellVolunteer: problems => `Si cela dure, prévenez la personne qui gère le serveur : ${problems}`,
	loadFailed: "Cette page n’a pas pu être chargée. Vérifiez la connexion, puis rechargez.",
	save: "Enregistrer", saved: "Enregistré.", cancel: "Annuler", close: "Fermer", discard: "Abandonner les modifications", unsaved: "Non enregistré",
	conflict: "Quelqu’un a enregistré des modifications pendant votre saisie. Les vôtres sont toujours là. Les enregistrer remplace les siennes dans les mêmes champs.",
	theirValue: (field, value) => `${field} : l’autre personne a enregistré « ${value} »`,
	theirChange: field => `${field} : modifié par l’autre personne`,
	stale: "Rien n’a été enregistré, car quelqu’un a enregistré avant vous. Vérifiez le formulaire, puis enregistrez à nouveau.",
};

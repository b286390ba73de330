/** Text for the recap and its picture. Numbers arrive formatted, and `n` selects the plural. */

/** @typedef {string} S */

export const en = {
	intro: "Made on your phone. It names nobody else.",
	offer: "Share my recap", share: "Share", save: "Save picture",
	named: "Show my name", hold: "No download? Press and hold the picture to save it.",
	drawing: "Drawing your recap…", failed: "The picture could not be drawn. Check your connection. The page keeps trying.",
	noPins: "Here to swap pins",
	pins: (/** @type {number} */ n) => /** @type {S} */ (n === 1 ? "pin" : "pins"),
	teams: "teams", collectibles: "collectibles",
	steps: (/** @type {number} */ n) => /** @type {S} */ (n === 1 ? "step" : "steps"),
	recentSteps: (/** @type {S} */ days) => `steps in ${days} days`,
	outOf: (/** @type {S} */ n, /** @type {S} */ all) => `${n} of ${all}`,
	figure: (/** @type {S} */ value, /** @type {S} */ label) => `${value} ${label}`,
	alt: (/** @type {S} */ event, /** @type {S} */ name, /** @type {S[]} */ facts) =>
		`${name ? `${name}’s` : "My"} pin collection at ${event}: ${facts.join(", ")}.`,
};

/** @type {typeof en} */
export const ja = {
	intro: "この端末で作る画像です。ほかの人の名前は載りません。",
	offer: "思い出をシェア", share: "シェア", save: "画像を保存",
	named: "自分の名前を載せる", hold: "保存できない場合は、画像を長押ししてください。",
	drawing: "画像を作成しています…", failed: "画像を作成できませんでした。接続を確認してください。自動で再試行します。",
	noPins: "ピンを交換しよう",
	pins: () => "ピン",
	teams: "チーム", collectibles: "コレクション",
	steps: () => "歩数",
	recentSteps: days => `${days}日間の歩数`,
	outOf: (n, all) => `${all}個中${n}個`,
	figure: (value, label) => `${label} ${value}`,
	alt: (event, name, facts) => `${event}で${name ? `${name}さんが` : ""}集めたピン：${facts.join("、")}。`,
};

/** @type {typeof en} */
export const fr = {
	intro: "Créé sur votre téléphone, sans nommer personne d’autre.",
	offer: "Partager mon récap", share: "Partager", save: "Enregistrer l’image",
	named: "Afficher mon nom", hold: "Pas de téléchargement\u00a0? Appuyez longuement sur l’image pour l’enregistrer.",
	drawing: "Création de votre récap…", failed: "L’image n’a pas pu être créée. Vérifiez votre connexion. La page réessaie automatiquement.",
	noPins: "On échange nos pin’s\u00a0?",
	pins: () => "pin’s",
	teams: "équipes", collectibles: "objets de collection",
	steps: () => "pas",
	recentSteps: days => `pas en ${days} jours`,
	outOf: (n, all) => `${n} sur ${all}`,
	figure: (value, label) => `${value} ${label}`,
	alt: (event, name, facts) => `${event}, ${name ? `les pin’s de ${name}` : "mes pin’s"}\u00a0: ${facts.join(", ")}.`,
};

/** Text of the board's leaderboards. */

/** @typedef {string} S */

export const en = {
	friends: "Most friends", steps: "Most steps", day: "Day",
	empty: "Nobody yet.", more: { friends: "Show more by friends", steps: "Show more by steps" }, first: (/** @type {S} */ n) => `These are the first ${n}.`,
	idsOnly: "To see names, and who must not be announced, sign in with the role support.",
	finished: "The event is finished, so its names are destroyed.",
	invitedAs: (/** @type {S} */ name) => `Invited as ${name}`,
	unlisted: "Do not announce: asked not to be listed",
	restricted: "Do not announce: hidden or suspended",
	unreadable: "Ask before announcing: their privacy settings are unavailable",
};

/** @type {typeof en} */
export const ja = {
	friends: "友だちの数", steps: "歩数", day: "日付",
	empty: "まだ誰もいません。", more: { friends: "友だちの順位をもっと見る", steps: "歩数の順位をもっと見る" }, first: n => `上位${n}人を表示しています。`,
	idsOnly: "名前と、発表してはいけない人を確認するには、support ロールでサインインしてください。",
	finished: "イベントは完了したため、名前は消去されています。",
	invitedAs: name => `招待時の名前：${name}`,
	unlisted: "発表しないでください：本人が掲載を希望していません",
	restricted: "発表しないでください：非表示または利用停止中です",
	unreadable: "発表前に本人に確認してください：公開設定を取得できません",
};

/** @type {typeof en} */
export const fr = {
	friends: "Le plus d’amis", steps: "Le plus de pas", day: "Jour",
	empty: "Personne pour l’instant.", more: { friends: "Voir la suite par amis", steps: "Voir la suite par pas" }, first: n => `Voici les ${n} premiers.`,
	idsOnly: "Pour voir les noms, et qui ne doit pas être annoncé, connectez-vous avec le rôle support.",
	finished: "L’événement est terminé : ses noms sont détruits.",
	invitedAs: name => `Nom sur l’invitation : ${name}`,
	unlisted: "Ne pas annoncer : a demandé à ne pas figurer au classement",
	restricted: "Ne pas annoncer : compte masqué ou suspendu",
	unreadable: "Demander avant d’annoncer : ses réglages de confidentialité sont indisponibles",
};

/** Text of the board's leaderboards. */

/** @typedef {string} S */

export const en = {
	friends: "Most friends", steps: "Most steps", day: "Day",
	empty: "Nobody yet.", more: (/** @type {S} */ n) => `These are the first ${n}. To list everyone, run pinfold admin leaderboard.`,
	idsOnly: "To see names, and who must not be announced, sign in with the role support.",
	invitedAs: (/** @type {S} */ name) => `Invited as ${name}`,
	unlisted: "Do not announce: asked not to be listed",
	restricted: "Do not announce: hidden or suspended",
	unreadable: "Ask before announcing: their privacy settings are unavailable",
};

/** @type {typeof en} */
export const ja = {
	friends: "友だちの数", steps: "歩数", day: "日付",
	empty: "まだ誰もいません。", more: n => `上位${n}人を表示しています。全員を見るには pinfold admin leaderboard を実行してください。`,
	idsOnly: "名前と、発表してはいけない人を確認するには、support ロールでサインインしてください。",
	invitedAs: name => `招待時の名前：${name}`,
	unlisted: "発表しないでください：本人が掲載を希望していません",
	restricted: "発表しないでください：非表示または利用停止中です",
	unreadable: "発表前に本人に確認してください：公開設定を取得できません",
};

/** @type {typeof en} */
export const fr = {
	friends: "Le plus d’amis", steps: "Le plus de pas", day: "Jour",
	empty: "Personne pour l’instant.", more: n => `Voici les ${n} premiers. Pour la liste complète, lancez pinfold admin leaderboard.`,
	idsOnly: "Pour voir les noms, et qui ne doit pas être annoncé, connectez-vous avec le rôle support.",
	invitedAs: name => `Nom sur l’invitation : ${name}`,
	unlisted: "Ne pas annoncer : a demandé à ne pas figurer au classement",
	restricted: "Ne pas annoncer : compte masqué ou suspendu",
	unreadable: "Demander avant d’annoncer : ses réglages de confidentialité sont indisponibles",
};

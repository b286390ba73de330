/** What the wall says. Numbers come as text, and one says whether it is one. */

/** @typedef {string} S */

export const en = {
	title: "Who met whom",
	friendships: /** @type {(one: boolean) => S} */ (one => one ? "friendship" : "friendships"),
	medals: { bronze: "Bronze", silver: "Silver", gold: "Gold" },
	latest: "Just met", honoured: "New medals", leaders: "Most friends", walkers: "Most steps today",
	somebody: "Somebody",
	how: "Connect with someone you meet, and you are friends.",
	spark: "A spark is two people who prefer not to be shown.",
	own: "Open the app",
	empty: "Connect with someone. The first friendship appears here.",
	away: "No connection. This is what was last seen.",
	light: "Light", dark: "Dark",
	friends: (/** @type {S} */ n, /** @type {boolean} */ one) => `${n} ${one ? "friend" : "friends"}`,
	picture: (/** @type {S} */ people, /** @type {S} */ ties) => `A picture of who met whom: ${people} people, ${ties} friendships between them`,
	news: (/** @type {S} */ n, /** @type {boolean} */ one) => one ? "A new friendship." : `${n} new friendships.`,
	met: (/** @type {S} */ a, /** @type {S} */ b) => `${a} and ${b} met.`,
};

/** @type {typeof en} */
export const ja = {
	title: "だれがだれと出会った？",
	friendships: () => "組の友だち",
	medals: { bronze: "銅", silver: "銀", gold: "金" },
	latest: "いま出会った人たち", honoured: "新しいメダル", leaders: "友だちの多い人", walkers: "今日の歩数",
	somebody: "だれか",
	how: "出会った人とつながると、友だちになれます。",
	spark: "火花は、表示を望まない人たちの出会いです。",
	own: "アプリを開く",
	empty: "だれかとつながってみましょう。最初の出会いがここに現れます。",
	away: "接続がありません。最後に分かった内容を表示しています。",
	light: "明るく", dark: "暗く",
	friends: n => `友だち${n}人`,
	picture: (people, ties) => `だれがだれと出会ったかの図：${people}人、友だち${ties}組`,
	news: n => `新しい友だちが${n}組できました。`,
	met: (a, b) => `${a}と${b}が出会いました。`,
};

/** @type {typeof en} */
export const fr = {
	title: "Qui a rencontré qui",
	friendships: one => one ? "amitié" : "amitiés",
	medals: { bronze: "Bronze", silver: "Argent", gold: "Or" },
	latest: "Viennent de se rencontrer", honoured: "Nouvelles médailles", leaders: "Le plus d’amis", walkers: "Le plus de pas aujourd’hui",
	somebody: "Quelqu’un",
	how: "Faites une rencontre, et devenez amis.",
	spark: "Une étincelle : deux personnes qui préfèrent ne pas être montrées.",
	own: "Ouvrir l’appli",
	empty: "Faites une rencontre. La première amitié apparaîtra ici.",
	away: "Pas de connexion. Voici ce qui a été vu en dernier.",
	light: "Clair", dark: "Sombre",
	friends: (n, one) => `${n} ${one ? "ami" : "amis"}`,
	picture: (people, ties) => `Qui a rencontré qui, en image : ${people} personnes, ${ties} amitiés entre elles`,
	news: (n, one) => one ? "Une nouvelle amitié." : `${n} nouvelles amitiés.`,
	met: (a, b) => `${a} et ${b} se sont rencontrés.`,
};

/** What the wall says. Numbers come as text, and one says whether it is one. */

/** @typedef {string} S */

export const en = {
	title: "Who met whom",
	friendships: /** @type {(one: boolean) => S} */ (one => one ? "friendship" : "friendships"),
	medals: { bronze: "Bronze", silver: "Silver", gold: "Gold" },
	latest: "Just met", honoured: "New medals", leaders: "Most friends", walkers: "Most steps today",
	somebody: "Somebody",
	teams: "Top teams", album: "Pins to collect",
	spark: "Only people who choose to be shown are named here.",
	join: "Get your pin", invited: "Open the link in your invitation, or ask at the help desk.",
	own: (/** @type {S} */ host) => `Open the app: ${host}`,
	invite: "Meet someone. Swap pins.", optIn: "Want your pin up here? Turn it on in the app, under Me.",
	swapped: "Pins swapped!", swappedAt: (/** @type {S} */ time) => `Swapped pins at ${time}`,
	swaps: (/** @type {S} */ n) => `New friendships: ${n}`, swapsSoFar: (/** @type {S} */ n) => `Friendships so far: ${n}`,
	won: { bronze: "Bronze medal!", silver: "Silver medal!", gold: "Gold medal!" },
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
	teams: "チームランキング", album: "集められるピン",
	spark: "表示を選んだ人の名前だけが出ます。",
	join: "ピンを受け取ろう", invited: "招待のリンクを開くか、ヘルプデスクでお尋ねください。",
	own: host => `アプリを開く：${host}`,
	invite: "出会って、ピンを交換しよう", optIn: "ここにピンを出すには、アプリの「自分」で表示をオンにしてください。",
	swapped: "ピンを交換！", swappedAt: time => `${time}にピンを交換`,
	swaps: n => `新しい友だち：${n}組`, swapsSoFar: n => `これまでの友だち：${n}組`,
	won: { bronze: "銅メダル！", silver: "銀メダル！", gold: "金メダル！" },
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
	teams: "Meilleures équipes", album: "Pin’s à collectionner",
	spark: "Seules les personnes qui l’ont choisi sont nommées ici.",
	join: "Obtenez votre pin’s", invited: "Ouvrez le lien de votre invitation, ou demandez à l’accueil.",
	own: host => `Ouvrir l’appli\u00a0: ${host}`,
	invite: "Une rencontre, un pin’s.", optIn: "Votre pin’s ici\u00a0? Activez-le dans l’appli, sous Moi.",
	swapped: "Pin’s échangés\u00a0!", swappedAt: time => `Pin’s échangés à ${time}`,
	swaps: n => `Nouvelles amitiés\u00a0: ${n}`, swapsSoFar: n => `Amitiés jusqu’ici\u00a0: ${n}`,
	won: { bronze: "Médaille de bronze\u00a0!", silver: "Médaille d’argent\u00a0!", gold: "Médaille d’or\u00a0!" },
	away: "Pas de connexion. Voici ce qui a été vu en dernier.",
	light: "Clair", dark: "Sombre",
	friends: (n, one) => `${n} ${one ? "ami" : "amis"}`,
	picture: (people, ties) => `Qui a rencontré qui, en image : ${people} personnes, ${ties} amitiés entre elles`,
	news: (n, one) => one ? "Une nouvelle amitié." : `${n} nouvelles amitiés.`,
	met: (a, b) => `${a} et ${b} se sont rencontrés.`,
};

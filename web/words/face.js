/** What a pin's pictures say, for those who do not see them. Numbers come as text, and one says whether it is one. */

/**
 * Captions drawn on the face. English has none here, because the page then draws exactly what a hardware pin draws.
 * @typedef {object} Drawn
 * @property {(one: boolean) => string} friends below their number
 * @property {(n: string) => string} steps
 * @property {(n: string, what: string) => string} next
 * @property {string} complete
 * @property {(n: string) => string[]} met
 * @property {Record<string, string[] | undefined>} scenes the lines of the scenes that a page shows
 */

export const en = {
	drawn: /** @type {Drawn | undefined} */ (undefined),
	friends: (/** @type {string} */ n, /** @type {boolean} */ one) => `${n} ${one ? "friend" : "friends"}`,
	medals: ["no medal", "bronze medal", "silver medal", "gold medal"],
	background: (/** @type {string} */ sport) => `background: ${sport}`,
	next: (/** @type {string} */ n, /** @type {string} */ what) => `${n} more for ${what}`,
	steps: (/** @type {string} */ n, /** @type {boolean} */ one) => `${n} ${one ? "step" : "steps"} today`,
	goal: (/** @type {string} */ n) => `goal: ${n}`,
	locked: (/** @type {string} */ sport) => `${sport}, locked`,
	comma: ", ",
	scenes: {
		searching: "Looking for a friend’s pin", waiting: "Waiting for your friend’s pin", friends: "Friends!", failed: "That did not work: tap again",
		full: "The pin is full: connect it to your phone", prove: "If your phone shows the same digits, press the button",
		wipe: "Erase everything? Press the button to reset the pin", broken: "The pin’s memory is faulty: take it to the help desk",
		retired: "This pin no longer works: take it to the help desk",
	},
};

/** @type {typeof en} */
export const ja = {
	drawn: {
		friends: () => "友だち", steps: n => `${n}歩`, next: (n, what) => `あと${n}人で${what}`, complete: "背景をすべて獲得！",
		met: n => ["新しい友だち！", `これで${n}人`],
		scenes: { prove: ["ピンにも同じ数字が", "出ていたら", "ボタンを押す"] },
	},
	friends: n => `友だち${n}人`,
	medals: ["メダルなし", "銅メダル", "銀メダル", "金メダル"],
	background: sport => `背景は${sport}`,
	next: (n, what) => `あと${n}人で${what}`,
	steps: n => `今日は${n}歩`,
	goal: n => `目標は${n}歩`,
	locked: sport => `${sport}（未獲得）`,
	comma: "、",
	scenes: {
		searching: "友だちのピンを探しています", waiting: "友だちのピンを待っています", friends: "友だちになりました！",
		failed: "うまくいきませんでした。もう一度タップしてください", full: "ピンがいっぱいです。スマートフォンに近づけてください",
		prove: "スマートフォンに同じ数字が出ていたら、ボタンを押してください", wipe: "すべて消去しますか？ 最初からやり直すには、ボタンを押してください",
		broken: "ピンのメモリーが故障しています。ヘルプデスクにお持ちください", retired: "このピンは使えなくなりました。ヘルプデスクにお持ちください",
	},
};

/** @type {typeof en} */
export const fr = {
	drawn: {
		friends: one => one ? "ami" : "amis", steps: n => `${n} pas`, next: (n, what) => `encore ${n} : ${what}`, complete: "tous les fonds !",
		met: n => ["Nouvel ami !", `${n} au total`],
		scenes: { prove: ["Mêmes chiffres", "sur le badge ?", "Appuyez sur son bouton"] },
	},
	friends: (n, one) => `${n} ${one ? "ami" : "amis"}`,
	medals: ["pas de médaille", "médaille de bronze", "médaille d’argent", "médaille d’or"],
	background: sport => `fond : ${sport}`,
	next: (n, what) => `encore ${n} pour ${what}`,
	steps: n => `${n} pas aujourd’hui`,
	goal: n => `objectif : ${n}`,
	locked: sport => `${sport}, verrouillé`,
	comma: ", ",
	scenes: {
		searching: "À la recherche du badge d’un ami", waiting: "En attente du badge de votre ami", friends: "Amis !",
		failed: "Cela n’a pas marché : réessayez", full: "Le badge est plein : connectez-le à votre téléphone",
		prove: "Si votre téléphone affiche les mêmes chiffres, appuyez sur le bouton",
		wipe: "Tout effacer ? Appuyez sur le bouton pour recommencer", broken: "La mémoire du badge est défaillante : apportez-le au point d’accueil",
		retired: "Ce badge est hors service : apportez-le au point d’accueil",
	},
};

/** Text for awards, celebrations, steps and rankings. Numbers arrive formatted, and `one` selects the singular. */

/** @typedef {string} S */

export const en = {
	medals: ["No medal", "Bronze medal", "Silver medal", "Gold medal"],
	left: (/** @type {S} */ n, /** @type {boolean} */ one) => `${n} more ${one ? "friend" : "friends"}`,
	backgrounds: "Backgrounds",
	chosen: (/** @type {S} */ name) => `Your pin shows ${name}.`,
	waiting: "Saved. Your pin changes when you are back online.",
	won: "You won a medal!", unlocked: "Background unlocked!", newAwards: "New awards",
	use: "Use it", inUse: "In use", saved: "Saved", close: "Close", cancel: "Cancel",
	share: "Share", certificate: "Certificate",
	download: (/** @type {S} */ name) => `${name}: download the certificate`,
	proofShort: "The short certificate shows your medal and your number of friends. The Share button sends this one.",
	proofFull: "The full certificate also shows an ID for each friend and their pin, and when you connected. It contains no names.",
	short: "Short", full: "Full", check: "View the certificate", shareThis: "Share this certificate",
	ranking: "Around you", rank: "Rank", who: "Name", you: "You", hidden: "Anonymous", units: { friends: "Friends", steps: "Steps" },
	noPlace: { friends: "Make a friend to join the ranking.", steps: "Today’s ranking appears after your first steps." },
	today: (/** @type {S} */ goal) => ` steps today. Your goal is ${goal}.`,
};

/** @type {typeof en} */
export const ja = {
	medals: ["メダルなし", "銅メダル", "銀メダル", "金メダル"],
	left: n => `あと${n}人`,
	backgrounds: "背景",
	chosen: name => `ピンの背景を「${name}」にしました。`,
	waiting: "保存しました。オンラインに戻るとピンに反映されます。",
	won: "メダル獲得！", unlocked: "背景を獲得！", newAwards: "新しく獲得したもの",
	use: "使う", inUse: "使用中", saved: "保存済み", close: "閉じる", cancel: "キャンセル",
	share: "共有", certificate: "証明書",
	download: name => `${name}の証明書をダウンロード`,
	proofShort: "簡易版には、メダルと友だちの人数が載ります。「共有」ボタンで送られるのはこちらです。",
	proofFull: "詳細版には、友だちとそのピンのID、友だちになった日時も載ります。名前は載りません。",
	short: "簡易版", full: "詳細版", check: "証明書を見る", shareThis: "この証明書を共有",
	ranking: "あなたの順位", rank: "順位", who: "名前", you: "あなた", hidden: "匿名", units: { friends: "友だち", steps: "歩数" },
	noPlace: { friends: "友だちができるとランキングに載ります。", steps: "歩数が記録されると、今日のランキングが表示されます。" },
	today: goal => `今日の歩数（目標：${goal}歩）`,
};

/** @type {typeof en} */
export const fr = {
	medals: ["Aucune médaille", "Médaille de bronze", "Médaille d’argent", "Médaille d’or"],
	left: (n, one) => `Encore ${n} ${one ? "ami" : "amis"}`,
	backgrounds: "Fonds",
	chosen: name => `Votre pin’s affiche le fond « ${name} ».`,
	waiting: "Enregistré. Votre pin’s changera au retour de la connexion.",
	won: "Médaille gagnée !", unlocked: "Fond débloqué !", newAwards: "Nouvelles récompenses",
	use: "Utiliser", inUse: "Utilisé", saved: "Enregistré", close: "Fermer", cancel: "Annuler",
	share: "Partager", certificate: "Certificat",
	download: name => `${name} : télécharger le certificat`,
	proofShort: "Le certificat court montre votre médaille et votre nombre d’amis. C’est celui qu’envoie le bouton Partager.",
	proofFull: "Le certificat complet montre aussi un identifiant pour chaque ami et son badge, et la date de vos rencontres. Il ne contient aucun nom.",
	short: "Court", full: "Complet", check: "Voir le certificat", shareThis: "Partager ce certificat",
	ranking: "Autour de vous", rank: "Rang", who: "Nom", you: "Vous", hidden: "Anonyme", units: { friends: "Amis", steps: "Pas" },
	noPlace: { friends: "Faites-vous un ami pour entrer au classement.", steps: "Le classement du jour apparaîtra après vos premiers pas." },
	today: goal => ` pas aujourd’hui. Votre objectif : ${goal}.`,
};

/** Text for scanning, groups and the person just met. */

/** @typedef {string} S @typedef {number} N */

export const en = {
	scan: "Scan", aim: "Point the camera at your friend’s QR code.", otherCode: "That is not a friend’s code for this event. Ask them to open their Pin tab.",
	camera: {
		denied: "This page is not allowed to use the camera. Allow it in your browser’s settings for this site, or scan with your camera app. Your friend can also scan you.",
		missing: "This browser has no camera. Scan with your camera app, or let your friend scan you.",
		busy: "Another app is using the camera. Close it and try again.",
		failed: "The camera could not start. Try again, or let your friend scan you.",
	},
	youShare: (/** @type {S} */ details) => `You share: ${details}`, youShareNoContact: "You share no contact, so they cannot reach you.", editCard: "Edit my card",
	newFriend: "New friend!", newFriends: (/** @type {N} */ n) => `${n} new friends`, nextFriend: (/** @type {S} */ name) => `Show the newest: ${name}`, close: "Close",
	requests: (/** @type {N} */ n) => `${n} friend ${n === 1 ? "request" : "requests"}`, requestFrom: (/** @type {S} */ name) => `Request from ${name}`, acceptAll: "Accept all",
	pinNumber: (/** @type {N} */ n) => `Pin number ${n.toLocaleString("en")}`, newTeamPin: (/** @type {N} */ n, /** @type {N} */ all) => `new team pin, ${n} of ${all}`,
	pins: (/** @type {N} */ n) => n ? `${n.toLocaleString("en")} ${n === 1 ? "pin" : "pins"}` : "No pins yet", teamCount: (/** @type {N} */ n, /** @type {N} */ all) => `${n} of ${all} teams`,
	groupMode: "Group mode", groupCount: (/** @type {N} */ n, /** @type {N} */ minutes) => `Everyone who scans gets your card.\n${n} accepted · ${minutes} min left`,
};

/** @type {typeof en} */
export const ja = {
	scan: "読み取る", aim: "友だちのQRコードにカメラを向けてください。", otherCode: "このイベントの友だちのコードではありません。「ピン」の画面を見せてもらってください。",
	camera: {
		denied: "カメラの使用が許可されていません。ブラウザーのサイト設定で許可するか、カメラアプリで読み取ってください。相手に読み取ってもらうこともできます。",
		missing: "このブラウザーではカメラを使えません。カメラアプリを使うか、相手に読み取ってもらってください。",
		busy: "別のアプリがカメラを使用中です。閉じてから再試行してください。",
		failed: "カメラを起動できませんでした。再試行するか、相手に読み取ってもらってください。",
	},
	youShare: details => `共有する内容：${details}`, youShareNoContact: "連絡先を共有していないため、相手から連絡できません。", editCard: "カードを編集",
	newFriend: "友だちになりました！", newFriends: n => `新しい友だち${n}人`, nextFriend: name => `最新の友だちを表示：${name}`, close: "閉じる",
	requests: n => `リクエスト${n}件`, requestFrom: name => `${name}さんからのリクエスト`, acceptAll: "すべて承認",
	pinNumber: n => `${n.toLocaleString("ja")}個目`, newTeamPin: (n, all) => `チームピン獲得 ${n}/${all}`,
	pins: n => n ? `ピン${n.toLocaleString("ja")}個` : "ピンはまだありません", teamCount: (n, all) => `チーム ${n}/${all}`,
	groupMode: "グループ", groupCount: (n, minutes) => `読み取った全員にカードを共有します。\n${n}人を承認・残り${minutes}分`,
};

/** @type {typeof en} */
export const fr = {
	scan: "Scanner", aim: "Visez le code QR de votre ami.", otherCode: "Ce n’est pas le code d’un participant. Demandez-lui d’ouvrir son onglet Pin’s.",
	camera: {
		denied: "Cette page n’a pas accès à la caméra. Autorisez-la dans les réglages du site, ou scannez avec l’appareil photo. Votre ami peut aussi scanner votre code.",
		missing: "Ce navigateur n’a pas de caméra. Scannez avec l’appareil photo, ou faites scanner votre code.",
		busy: "Une autre appli utilise la caméra. Fermez-la et réessayez.",
		failed: "La caméra n’a pas démarré. Réessayez, ou faites scanner votre code.",
	},
	youShare: details => `Vous partagez\u00a0: ${details}`, youShareNoContact: "Vous ne partagez aucun contact\u00a0: on ne peut pas vous joindre.", editCard: "Modifier ma carte",
	newFriend: "Nouvel ami\u00a0!", newFriends: n => `${n} nouveaux amis`, nextFriend: name => `Voir le plus récent\u00a0: ${name}`, close: "Fermer",
	requests: n => `${n} ${n < 2 ? "demande" : "demandes"}`, requestFrom: name => `Demande de ${name}`, acceptAll: "Tout accepter",
	pinNumber: n => `Pin’s nº\u00a0${n.toLocaleString("fr")}`, newTeamPin: (n, all) => `nouveau pin’s d’équipe, ${n} sur ${all}`,
	pins: n => n ? `${n.toLocaleString("fr")} pin’s` : "Pas encore de pin’s", teamCount: (n, all) => `${n} ${n < 2 ? "équipe" : "équipes"} sur ${all}`,
	groupMode: "Mode groupe", groupCount: (n, minutes) => `Quiconque scanne reçoit votre carte.\n${n} ${n < 2 ? "accepté" : "acceptés"} · encore ${minutes} min`,
};

/** What a page shows before it starts, or if it cannot. */

export const en = {
	loading: "Loading…",
	title: "Pinfold cannot start here",
	browser: "This browser lacks a feature that Pinfold needs. Open the link below in Safari 17 (iOS 17), Chrome 137, Firefox 129 or a newer version.",
	storage: "This browser does not let Pinfold save your account. Allow cookies and site data, or open the link below in Safari, Chrome or Firefox.",
	insecure: "Pinfold needs a secure connection. Ask the organiser for a link that starts with https://.",
	load: "The page did not load completely. Check your connection and reload it.",
	unspent: "Your code has not been used and still works.",
	link: "Link to this page",
};

/** @type {typeof en} */
export const ja = {
	loading: "読み込み中…",
	title: "ここではPinfoldを使えません",
	browser: "このブラウザーには必要な機能がありません。下のリンクを、Safari 17（iOS 17）、Chrome 137、Firefox 129 以降で開いてください。",
	storage: "このブラウザーではアカウントを保存できません。Cookieとサイトデータを許可するか、下のリンクをSafari、Chrome、Firefoxで開いてください。",
	insecure: "安全な接続が必要です。https:// で始まるリンクを主催者から受け取ってください。",
	load: "ページを読み込めませんでした。接続を確認して、再読み込みしてください。",
	unspent: "コードは未使用のままで、引き続き使えます。",
	link: "このページのリンク",
};

/** @type {typeof en} */
export const fr = {
	loading: "Chargement…",
	title: "Pinfold ne peut pas démarrer ici",
	browser: "Il manque une fonction à ce navigateur. Ouvrez le lien ci-dessous dans Safari 17 (iOS 17), Chrome 137, Firefox 129 ou une version plus récente.",
	storage: "Ce navigateur empêche Pinfold d’enregistrer votre compte. Autorisez les cookies et les données de site, ou ouvrez le lien ci-dessous dans Safari, Chrome ou Firefox.",
	insecure: "Pinfold a besoin d’une connexion sécurisée. Demandez à l’organisateur un lien qui commence par https://.",
	load: "La page ne s’est pas chargée entièrement. Vérifiez votre connexion et rechargez-la.",
	unspent: "Votre code n’a pas été utilisé et reste valable.",
	link: "Lien vers cette page",
};

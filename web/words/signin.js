/** Text of the board's sign-in. */

/** @typedef {string} S */

export const en = {
	title: "Sign in",
	openLink: "Open the sign-in link that you were sent. This browser then stays signed in.",
	paste: "Or paste the link or a token", file: "Or choose a token file", noToken: "This is not an operator token. If it is a link, copy all of it.",
	noLink: "No link? An organiser can create one on the Staff page. If no organiser is signed in, ask the volunteer who runs the server to run “pinfold admin staff-link”.",
	tokenExpired: (/** @type {S} */ name) => `The token for ${name} has expired. Sign in with a new one.`,
	tokenDenied: (/** @type {S} */ name) => `The gateway rejected the token for ${name}. Sign in with another one.`,
	waiting: "The server cannot be reached. This page keeps trying, and you do not need a new link.", signingIn: "Signing in…",

	organiser: "Organiser", desk: "Help desk",
	roles: { register: "Invitations", support: "Attendee support", audit: "Records", direct: "Rules and closing", organiser: "Set-up and staff" },
	access: (/** @type {S} */ access) => `Access: ${access}`,
	yourName: "Your name (optional)", yourNameHint: "Only the staff see it.", enrol: "Sign in on this browser",
	once: "This link works once, so open it in the browser that you will work in, not in a private window.",
	lasts: "You stay signed in until you sign out.", lastsUntil: (/** @type {S} */ time) => `You stay signed in until ${time}.`,
	signedIn: (/** @type {S} */ name) => `This browser is signed in as ${name}.`, forAnother: "The link is still unused. Open it on the device that it is meant for.",
	continueAs: (/** @type {S} */ name) => `Continue as ${name}`, replace: "Sign out and use the link here",
	insecure: "Signing in needs an https address. Ask the volunteer who runs the server. The link is still unused.",
	cannotStore: "This browser cannot store the sign-in. Allow site data, or open the link in an up-to-date browser. The link is still unused.",
	unusable: {
		unknown: "This link is not valid here. Check that you copied all of it, or ask for a new one.",
		active: "This link was already used in another browser. If that was not you, tell an organiser now.",
		signed_out: "This link was already used. Ask for a new one.",
		expired: "This link has expired. Ask for a new one.",
		revoked: "This link was revoked. Ask for a new one.",
	},
	ended: {
		signed_out: "You have signed out.", expired: "Your access has expired. Ask for a new link.", revoked: "Your access was revoked.",
		lapsed: "This sign-in is no longer valid, because the server was restored or its keys were replaced. Ask for a new link.",
	},
	signOutTitle: "Sign out of this browser?", signOut: "Sign out for good", stay: "Stay signed in",
	signOutMeans: "You will need a new link from an organiser to sign in again. On your own device, you can just close the tab.",
	lastOrganiser: "No other organiser is signed in, so nobody could manage the event afterwards. Only the volunteer who runs the server could give you a new link. Add your other device or another organiser on the Staff page first.",
};

/** @type {typeof en} */
export const ja = {
	title: "サインイン",
	openLink: "受け取ったサインイン用のリンクを開いてください。以後、このブラウザはサインインしたままになります。",
	paste: "またはリンクかトークンを貼り付ける", file: "またはトークンのファイルを選ぶ", noToken: "運営者のトークンではありません。リンクの場合は全体をコピーしてください。",
	noLink: "リンクは主催者が「スタッフ」ページで作成できます。サインイン中の主催者がいない場合は、サーバー担当者に「pinfold admin staff-link」の実行を依頼してください。",
	tokenExpired: name => `${name}のトークンは期限が切れました。新しいものを使ってください。`,
	tokenDenied: name => `ゲートウェイは${name}のトークンを受け付けません。別のものを使ってください。`,
	waiting: "サーバーに接続できません。自動的に再試行します。新しいリンクは不要です。", signingIn: "サインインしています…",

	organiser: "主催者", desk: "ヘルプデスク",
	roles: { register: "招待", support: "参加者サポート", audit: "記録", direct: "ルールと終了", organiser: "設定とスタッフ" },
	access: access => `権限：${access}`,
	yourName: "お名前（任意）", yourNameHint: "スタッフにのみ表示されます。", enrol: "このブラウザでサインイン",
	once: "このリンクは一度だけ使えます。プライベートウィンドウではなく、作業に使うブラウザで開いてください。",
	lasts: "サインアウトするまで有効です。", lastsUntil: time => `${time}まで有効です。`,
	signedIn: name => `このブラウザは${name}としてサインインしています。`, forAnother: "リンクはまだ未使用です。使う予定の端末で開いてください。",
	continueAs: name => `${name}として続ける`, replace: "サインアウトしてここでリンクを使う",
	insecure: "サインインにはhttpsのアドレスが必要です。サーバー担当者に確認してください。リンクはまだ未使用です。",
	cannotStore: "このブラウザではサインインを保存できません。サイトデータを許可するか、最新のブラウザで開いてください。リンクはまだ未使用です。",
	unusable: {
		unknown: "このリンクはここでは使えません。全体をコピーしたか確認するか、新しいリンクを依頼してください。",
		active: "このリンクは別のブラウザで使用済みです。心当たりがない場合は、すぐに主催者に知らせてください。",
		signed_out: "このリンクは使用済みです。新しいリンクを依頼してください。",
		expired: "このリンクは期限切れです。新しいリンクを依頼してください。",
		revoked: "このリンクは取り消されました。新しいリンクを依頼してください。",
	},
	ended: {
		signed_out: "サインアウトしました。", expired: "権限の期限が切れました。新しいリンクを依頼してください。", revoked: "権限が取り消されました。",
		lapsed: "サーバーの復元または鍵の交換により、このサインインは無効になりました。新しいリンクを依頼してください。",
	},
	signOutTitle: "このブラウザからサインアウトしますか？", signOut: "完全にサインアウト", stay: "サインインしたままにする",
	signOutMeans: "再びサインインするには、主催者からの新しいリンクが必要です。自分の端末であれば、タブを閉じるだけで構いません。",
	lastOrganiser: "他にサインイン中の主催者がいないため、誰もイベントを管理できなくなります。新しいリンクを発行できるのはサーバー担当者だけです。先に「スタッフ」ページで別の端末か主催者を追加してください。",
};

/** @type {typeof en} */
export const fr = {
	title: "Connexion",
	openLink: "Ouvrez le lien de connexion que vous avez reçu. Ce navigateur restera ensuite connecté.",
	paste: "Ou collez le lien ou un jeton", file: "Ou choisissez un fichier de jeton", noToken: "Ce n’est pas un jeton d’opérateur. S’il s’agit d’un lien, copiez-le en entier.",
	noLink: "Pas de lien ? Un organisateur peut en créer un sur la page Personnel. Si aucun n’est connecté, demandez au bénévole qui gère le serveur de lancer « pinfold admin staff-link ».",
	tokenExpired: name => `Le jeton de ${name} a expiré. Utilisez-en un nouveau.`,
	tokenDenied: name => `La passerelle a refusé le jeton de ${name}. Utilisez-en un autre.`,
	waiting: "Le serveur est injoignable. Cette page réessaie, et vous n’avez pas besoin d’un nouveau lien.", signingIn: "Connexion…",

	organiser: "Organisateur", desk: "Accueil",
	roles: { register: "Invitations", support: "Aide aux participants", audit: "Archives", direct: "Règles et clôture", organiser: "Réglages et personnel" },
	access: access => `Accès : ${access}`,
	yourName: "Votre nom (facultatif)", yourNameHint: "Seul le personnel le voit.", enrol: "Me connecter sur ce navigateur",
	once: "Ce lien ne sert qu’une fois : utilisez votre navigateur de travail, hors navigation privée.",
	lasts: "La connexion dure jusqu’à votre déconnexion.", lastsUntil: time => `La connexion dure jusqu’au ${time}.`,
	signedIn: name => `Ce navigateur est connecté en tant que ${name}.`, forAnother: "Le lien n’a pas encore servi. Ouvrez-le sur l’appareil auquel il est destiné.",
	continueAs: name => `Continuer en tant que ${name}`, replace: "Me déconnecter et utiliser le lien ici",
	insecure: "La connexion exige une adresse https. Adressez-vous au bénévole qui gère le serveur. Le lien n’a pas encore servi.",
	cannotStore: "Ce navigateur ne peut pas conserver la connexion. Autorisez les données de site, ou ouvrez le lien dans un navigateur à jour. Le lien n’a pas encore servi.",
	unusable: {
		unknown: "Ce lien n’est pas valable ici. Vérifiez qu’il est complet, ou demandez-en un nouveau.",
		active: "Ce lien a déjà servi dans un autre navigateur. Si ce n’était pas vous, prévenez tout de suite un organisateur.",
		signed_out: "Ce lien a déjà servi. Demandez-en un nouveau.",
		expired: "Ce lien a expiré. Demandez-en un nouveau.",
		revoked: "Ce lien a été révoqué. Demandez-en un nouveau.",
	},
	ended: {
		signed_out: "Vous avez quitté la session.", expired: "Votre accès a expiré. Demandez un nouveau lien.", revoked: "Votre accès a été révoqué.",
		lapsed: "Cette connexion n’est plus valable, car le serveur a été restauré ou ses clés remplacées. Demandez un nouveau lien.",
	},
	signOutTitle: "Vous déconnecter de ce navigateur ?", signOut: "Me déconnecter définitivement", stay: "Garder la connexion",
	signOutMeans: "Il vous faudra un nouveau lien d’un organisateur pour revenir. Sur votre propre appareil, fermez simplement l’onglet.",
	lastOrganiser: "Aucun autre organisateur n’est connecté : personne ne pourrait plus gérer l’événement. Seul le bénévole qui gère le serveur pourrait vous donner un nouveau lien. Ajoutez d’abord votre autre appareil ou un autre organisateur sur la page Personnel.",
};

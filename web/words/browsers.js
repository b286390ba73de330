/** Text for people who are in the wrong browser. */

export const en = {
	inApp: "Open this in your main browser",
	inAppMeans: "This app’s built-in browser may forget your account, and your camera will not open it. Copy the link and paste it into Safari or Chrome.",
	elsewhere: "You joined in another browser", move: "Continue here", useBoth: "Use both browsers",
	moveMeans: "You can move your new account here. The other browser is then signed out, and you fill in your card again.",
	elsewhereSteps: ["Open your invitation again in the app where you joined.", "Press “Add a device” there, then “Copy link”.", "Come back and paste that link here."],
	elsewhereGone: "If that app no longer has your account, use your recovery link or ask the help desk. Also ask the help desk if you have not joined yet.",
	scanKept: "Afterwards you can connect with the person you scanned.",
	handover: "Want to use your account in another browser too?", handoverAtDesk: "To use your account in another browser today, ask the help desk.",
};

/** @type {typeof en} */
export const ja = {
	inApp: "いつものブラウザーで開いてください",
	inAppMeans: "アプリ内ブラウザーではアカウントが消えることがあり、カメラからも開けません。リンクをコピーして、SafariかChromeに貼り付けてください。",
	elsewhere: "別のブラウザーで参加済みです", move: "ここで続ける", useBoth: "両方のブラウザーで使う",
	moveMeans: "新しいアカウントをここに移せます。元のブラウザーはサインアウトされ、カードは入力し直しになります。",
	elsewhereSteps: ["参加したアプリで、招待をもう一度開きます。", "「端末を追加」、「リンクをコピー」の順に押します。", "この画面に戻り、リンクを貼り付けます。"],
	elsewhereGone: "そのアプリにアカウントが残っていない場合は、復元リンクを使うか、ヘルプデスクにご相談ください。まだ参加していない場合もご相談ください。",
	scanKept: "その後、読み取った相手とつながれます。",
	handover: "別のブラウザーでもアカウントを使いますか？", handoverAtDesk: "今日中に別のブラウザーで使うには、ヘルプデスクにご相談ください。",
};

/** @type {typeof en} */
export const fr = {
	inApp: "Ouvrez ce lien dans votre navigateur principal",
	inAppMeans: "Le navigateur intégré à cette appli peut oublier votre compte, et l’appareil photo ne l’ouvre pas. Copiez le lien et collez-le dans Safari ou Chrome.",
	elsewhere: "Votre compte est dans un autre navigateur", move: "Continuer ici", useBoth: "Utiliser les deux navigateurs",
	moveMeans: "Vous pouvez transférer votre nouveau compte ici. L’autre navigateur sera déconnecté, et vous remplirez de nouveau votre carte.",
	elsewhereSteps: ["Rouvrez votre invitation dans l’appli de votre inscription.", "Appuyez sur «\u00a0Ajouter un appareil\u00a0», puis sur «\u00a0Copier le lien\u00a0».", "Revenez coller ce lien ici."],
	elsewhereGone: "Si cette appli n’a plus votre compte, utilisez votre lien de récupération ou adressez-vous à l’accueil. Allez aussi à l’accueil si vous n’avez jamais créé de compte.",
	scanKept: "Vous pourrez ensuite ajouter la personne scannée.",
	handover: "Utiliser aussi votre compte dans un autre navigateur\u00a0?", handoverAtDesk: "Pour utiliser votre compte dans un autre navigateur aujourd’hui, adressez-vous à l’accueil.",
};

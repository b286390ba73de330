/** Text of the board's Staff page. */

/** @typedef {string} S */

export const en = {
	members: "Signed in", nobody: "Nobody has signed in with a staff link yet.", links: "Unused links", you: "This browser",
	former: "Former staff", formerMeans: "The codes and links that they issued stay valid unless they were revoked.",
	states: { STAFF_STATE_SIGNED_OUT: "Signed out", STAFF_STATE_EXPIRED: "Expired", STAFF_STATE_LAPSED: "Needs a new link", STAFF_STATE_REVOKED: "Revoked" },
	alone: "This browser is the only one with organiser access. Add your other device or a second organiser, in case it is lost or its data is cleared.",
	addedBy: (/** @type {S} */ name, /** @type {S} */ time) => `Added by ${name}, ${time}`, addedOnServer: (/** @type {S} */ time) => `Link from the server, ${time}`,
	linkUntil: (/** @type {S} */ time) => `Link works until ${time}`, accessUntil: (/** @type {S} */ time) => `Access ends ${time}`,

	add: "Add someone", name: "Name", nameHint: "A person or a place, such as “Front desk”. Only the staff see it.", nameMissing: "Enter a name.",
	access: "Access", roles: "Roles", custom: "Choose roles", roleMissing: "Choose at least one role besides “Set-up and staff”.",
	deskMeans: "Finds people, adds walk-ins, recovers accounts and moderates.", organiserMeans: "Can do everything that you can.",
	roleMeans: {
		register: "Adds walk-ins and issues join codes.", support: "Finds people, recovers any account and moderates.", audit: "Reads the log, histories and the report.",
		direct: "Changes rules, erases accounts and ends the event.", organiser: "Manages guests, their links, mail, the look and this page.",
	},
	lastDay: "Last day of access (optional)", lastDayHint: "Without one, access lasts until you revoke it.", dayInvalid: "Enter today or a later date, or leave this empty.",
	create: "Create link", addDevice: "Add my other device", otherDevice: (/** @type {S} */ name) => `${name} (other device)`,
	linkFor: (/** @type {S} */ name) => `Link for ${name}`, shownOnce: "Scan it on the device, or send it privately. It signs in one browser, and is not shown again.",
	qr: "QR code of the sign-in link", copy: "Copy link", done: "Done", local: "This address works only on this computer",

	revoke: "Revoke", review: "Review", cancel: "Cancel", close: "Close",
	revokeTitle: (/** @type {S} */ name) => `Revoke ${name}?`, revokeLinkMeans: "The link stops working. You can create another.", linkRevoked: "The link was revoked.",
	revokeMeans: [
		"Their access ends within five seconds. This cannot be undone.",
		"Their unused staff links, recovery codes, walk-in links and reissued invitations stop working.",
		"Staff whom they added, and attendees who used their codes, keep their access. You will see them next.",
	],
	lastOrganiser: "This is the last organiser. Afterwards, only the volunteer who runs the server can give anyone lasting access.",
	voidImports: "Void the guest links that they imported", keepImports: "Make their guest links work again",
	voidImportsHint: "Only if those links have leaked: guests who have not joined could no longer use them. You can undo this.",
	revokedTitle: (/** @type {S} */ name) => `${name} is revoked`,
	enrolled: "Staff whom they added", enrolledAdvice: "These still have access. Revoke any that you do not recognise.", enrolledNobody: "Nobody whom they added has access.",
	linksVoided: (/** @type {S} */ n) => `Unused staff links voided: ${n}`,
	codesUsed: (/** @type {S} */ n) => `Codes already used: ${n}`, usedAdvice: "Check each recovery with the account’s owner. If it was someone else, recover the account again at the help desk.",
	codesVoided: (/** @type {S} */ n) => `Unused codes voided: ${n}`, voidedAdvice: "These people need a new code or link from the help desk.",
	kinds: { ISSUED_KIND_RECOVERY: "Recovery", ISSUED_KIND_INVITATION: "Invitation", ISSUED_KIND_JOIN: "Join code" },
	imports: (/** @type {S} */ kept, /** @type {S} */ voided, /** @type {S} */ used) => `Guest links that they imported: ${kept} still work, ${voided} are void, ${used} were used.`,
	codesHidden: "Someone with the role “Attendee support” can review their codes.",
};

/** @type {typeof en} */
export const ja = {
	members: "サインイン中", nobody: "スタッフ用リンクでサインインした人はまだいません。", links: "未使用のリンク", you: "このブラウザ",
	former: "以前のスタッフ", formerMeans: "取り消されていない限り、発行済みのコードとリンクは有効なままです。",
	states: { STAFF_STATE_SIGNED_OUT: "サインアウト済み", STAFF_STATE_EXPIRED: "期限切れ", STAFF_STATE_LAPSED: "新しいリンクが必要", STAFF_STATE_REVOKED: "取り消し済み" },
	alone: "主催者の権限があるのはこのブラウザだけです。紛失やデータの消去に備えて、別の端末か別の主催者を追加してください。",
	addedBy: (name, time) => `${time}に${name}が追加`, addedOnServer: time => `${time}にサーバーで発行`,
	linkUntil: time => `リンクは${time}まで有効`, accessUntil: time => `権限は${time}まで`,

	add: "スタッフを追加", name: "名前", nameHint: "人名や「正面受付」などの場所。スタッフにのみ表示されます。", nameMissing: "名前を入力してください。",
	access: "権限", roles: "役割", custom: "役割を選ぶ", roleMissing: "「設定とスタッフ」以外の役割を1つ以上選んでください。",
	deskMeans: "参加者の検索、当日参加の追加、アカウントの復旧、通報への対応ができます。", organiserMeans: "あなたと同じことがすべてできます。",
	roleMeans: {
		register: "当日参加の追加と参加コードの発行。", support: "参加者の検索、すべてのアカウントの復旧、通報への対応。", audit: "ログ、履歴、レポートの閲覧。",
		direct: "ルールの変更、アカウントの消去、イベントの終了。", organiser: "ゲストとそのリンク、メール、デザイン、このページの管理。",
	},
	lastDay: "権限の最終日（任意）", lastDayHint: "指定しない場合は、取り消すまで有効です。", dayInvalid: "今日以降の日付を入力するか、空欄にしてください。",
	create: "リンクを作成", addDevice: "自分の別の端末を追加", otherDevice: name => `${name}（別の端末）`,
	linkFor: name => `${name}のリンク`, shownOnce: "端末で読み取るか、本人だけに送ってください。1つのブラウザでのみ使え、再表示はできません。",
	qr: "サインイン用リンクのQRコード", copy: "リンクをコピー", done: "完了", local: "このアドレスはこのコンピューターでのみ使えます",

	revoke: "取り消す", review: "確認", cancel: "キャンセル", close: "閉じる",
	revokeTitle: name => `${name}を取り消しますか？`, revokeLinkMeans: "リンクは使えなくなります。新しく作成することはできます。", linkRevoked: "リンクを取り消しました。",
	revokeMeans: [
		"権限は5秒以内に無効になります。元には戻せません。",
		"未使用のスタッフ用リンク、復旧コード、当日参加のリンク、再発行した招待は使えなくなります。",
		"この人が追加したスタッフと、コードを使った参加者はそのまま利用できます。次の画面に表示されます。",
	],
	lastOrganiser: "最後の主催者です。取り消すと、継続的な権限を与えられるのはサーバー担当者だけになります。",
	voidImports: "この人が取り込んだゲストのリンクを無効にする", keepImports: "ゲストのリンクを再び有効にする",
	voidImportsHint: "リンクが漏れた場合のみ選んでください。未参加のゲストはリンクを使えなくなります。後で元に戻せます。",
	revokedTitle: name => `${name}を取り消しました`,
	enrolled: "この人が追加したスタッフ", enrolledAdvice: "これらの権限は有効なままです。心当たりのないものは取り消してください。", enrolledNobody: "この人が追加したスタッフで、権限のある人はいません。",
	linksVoided: n => `無効にした未使用のスタッフ用リンク：${n}`,
	codesUsed: n => `使用済みのコード：${n}`, usedAdvice: "復旧は本人に確認してください。別人だった場合は、ヘルプデスクで再度復旧してください。",
	codesVoided: n => `無効にした未使用のコード：${n}`, voidedAdvice: "これらの人にはヘルプデスクで新しいコードかリンクを発行してください。",
	kinds: { ISSUED_KIND_RECOVERY: "復旧", ISSUED_KIND_INVITATION: "招待", ISSUED_KIND_JOIN: "参加コード" },
	imports: (kept, voided, used) => `この人が取り込んだゲストのリンク：有効${kept}、無効${voided}、使用済み${used}。`,
	codesHidden: "コードは「参加者サポート」の役割がある人が確認できます。",
};

/** @type {typeof en} */
export const fr = {
	members: "Connectés", nobody: "Personne ne s’est encore connecté avec un lien du personnel.", links: "Liens inutilisés", you: "Ce navigateur",
	former: "Ancien personnel", formerMeans: "Leurs codes et leurs liens restent valables, sauf révocation.",
	states: { STAFF_STATE_SIGNED_OUT: "Déconnecté", STAFF_STATE_EXPIRED: "Expiré", STAFF_STATE_LAPSED: "Nouveau lien requis", STAFF_STATE_REVOKED: "Révoqué" },
	alone: "Seul ce navigateur a l’accès d’organisateur. Ajoutez votre autre appareil ou un second organisateur, au cas où il serait perdu ou ses données effacées.",
	addedBy: (name, time) => `Ajout par ${name}, ${time}`, addedOnServer: time => `Lien du serveur, ${time}`,
	linkUntil: time => `Lien valable jusqu’au ${time}`, accessUntil: time => `Fin de l’accès le ${time}`,

	add: "Ajouter quelqu’un", name: "Nom", nameHint: "Une personne ou un lieu, comme « Entrée ». Seul le personnel le voit.", nameMissing: "Saisissez un nom.",
	access: "Accès", roles: "Rôles", custom: "Choisir les rôles", roleMissing: "Choisissez au moins un rôle en plus de « Réglages et personnel ».",
	deskMeans: "Recherche les personnes, inscrit sur place, récupère les comptes et modère.", organiserMeans: "Peut faire tout ce que vous pouvez faire.",
	roleMeans: {
		register: "Inscrit sur place et émet des codes d’inscription.", support: "Recherche les personnes, récupère tout compte et modère.", audit: "Lit le journal, les historiques et le rapport.",
		direct: "Modifie les règles, efface des comptes et termine l’événement.", organiser: "Gère les invités, leurs liens, les e-mails, le style et cette page.",
	},
	lastDay: "Dernier jour d’accès (facultatif)", lastDayHint: "Sans date, l’accès dure jusqu’à sa révocation.", dayInvalid: "Saisissez la date du jour ou une date ultérieure, ou laissez vide.",
	create: "Créer le lien", addDevice: "Ajouter mon autre appareil", otherDevice: name => `${name} (autre appareil)`,
	linkFor: name => `Lien pour ${name}`, shownOnce: "Scannez-le sur l’appareil, ou envoyez-le en privé. Il connecte un seul navigateur et ne sera plus affiché.",
	qr: "Code QR du lien de connexion", copy: "Copier le lien", done: "Terminé", local: "Cette adresse ne fonctionne que sur cet ordinateur",

	revoke: "Révoquer", review: "Examiner", cancel: "Annuler", close: "Fermer",
	revokeTitle: name => `Révoquer ${name} ?`, revokeLinkMeans: "Le lien cesse de fonctionner. Vous pouvez en créer un autre.", linkRevoked: "Le lien a été révoqué.",
	revokeMeans: [
		"Son accès prend fin en cinq secondes au plus. C’est irréversible.",
		"Ses liens du personnel, codes de récupération, inscriptions sur place et invitations réémises cessent de fonctionner s’ils sont inutilisés.",
		"Le personnel qu’il a ajouté et les participants qui ont utilisé ses codes gardent leur accès. Vous les verrez ensuite.",
	],
	lastOrganiser: "C’est le dernier organisateur. Ensuite, seul le bénévole qui gère le serveur pourra donner un accès durable.",
	voidImports: "Annuler les liens d’invités qu’il a importés", keepImports: "Rétablir ses liens d’invités",
	voidImportsHint: "Seulement si ces liens ont fuité : les invités non inscrits ne pourraient plus les utiliser. C’est réversible.",
	revokedTitle: name => `Accès révoqué : ${name}`,
	enrolled: "Personnel ajouté par ce membre", enrolledAdvice: "Ces accès restent valables. Révoquez ceux que vous ne reconnaissez pas.", enrolledNobody: "Aucune personne ajoutée par ce membre n’a d’accès.",
	linksVoided: n => `Liens du personnel inutilisés annulés : ${n}`,
	codesUsed: n => `Codes déjà utilisés : ${n}`, usedAdvice: "Vérifiez chaque récupération avec le titulaire du compte. Si c’était quelqu’un d’autre, récupérez à nouveau le compte à l’accueil.",
	codesVoided: n => `Codes inutilisés annulés : ${n}`, voidedAdvice: "Ces personnes ont besoin d’un nouveau code ou lien de l’accueil.",
	kinds: { ISSUED_KIND_RECOVERY: "Récupération", ISSUED_KIND_INVITATION: "Invitation", ISSUED_KIND_JOIN: "Code d’inscription" },
	imports: (kept, voided, used) => `Liens d’invités importés par ce membre : ${kept} valables, ${voided} annulés, ${used} utilisés.`,
	codesHidden: "Une personne ayant le rôle « Aide aux participants » peut examiner ses codes.",
};

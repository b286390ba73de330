/** Text for the board's Guests page. */

/** @typedef {string} S */

export const en = {
	title: "Guests", export: "Export", add: "Add a person", import: "Import a list",
	search: "Search names, addresses and tickets", list: "List", allLists: "All lists", show: "Show",
	filters: {
		all: "All", "not-mailed": "Not mailed", "no-address": "No address", "not-joined": "Not joined", joined: "Joined", problems: "Problems", cancelled: "Cancelled",
	},
	columns: ["Name", "Email", "Team", "Lists", "Status"],
	anonymous: (/** @type {S} */ id) => `Anonymous ${id}`,
	range: (/** @type {S} */ first, /** @type {S} */ last, /** @type {S} */ all) => `${first}–${last} of ${all}`,
	previous: "Previous", next: "Next", noMatch: "No guests match.", showAll: "Show all guests",
	loading: "Loading the guests…", changing: "Saving the change…", exporting: "Preparing the file…",
	empty: "No guests yet", noneLeft: "This event has no guests",
	emptyAdvice: "Import the attendee list from your ticketing service or your own spreadsheet. Everyone gets a personal link, which you can then mail or print. Importing sends nothing.",
	emptyImport: "Import your first list", emptyPoster: "Run an event without a list",
	closed: "The event is closed, so nobody can join and the guest list can no longer be changed.",
	noURL: "The server does not know its web address, so it cannot create links. Ask the volunteer who runs it to set the public address.",
	localLinks: "The links work only on the computer that runs the server. Before you mail or print them, ask the volunteer who runs it to set the public address.",
	importRunning: "An import is running. You can close this page: the server continues.", importEnded: "The import has ended.",
	imported: (/** @type {S} */ list, /** @type {S} */ n) => `Imported into ${list}. New invitations: ${n}.`,
	nextMail: "Mail the invitations", nextPrint: "Print the slips", dismiss: "Dismiss",
	deleteList: "Delete this list", deleteTitle: (/** @type {S} */ list) => `Delete the list ${list}?`, deleteYes: "Delete the list", deleted: "The list is deleted.",
	deleteMeans: "Its guests stay invited and keep their links. Your choices for reading its file are forgotten.",

	legend: "What the statuses mean",
	/** A label, and its meaning with the remedy. */
	statuses: {
		NOT_SENT: ["Not mailed", "The link is ready. Send the invitation, or print a slip."],
		SENT: ["Mailed", "The mail server accepted the invitation. If it has not arrived, ask the guest to check their spam folder, or copy the link for them."],
		NO_ADDRESS: ["No address", "There is no valid email address. Add one, or print a slip."],
		JOINED: ["Joined", "The guest has used their link, and now edits their own card. If they lose their phone, the help desk can recover the account."],
		FAILED: ["Mail failed", "The last attempt did not get through. The next mailing tries again."],
		REJECTED: ["Address refused", "The mail server refused this address. Correct it and send again, or print a slip."],
		WITHHELD: ["Ticket withdrawn", "An import found the ticket cancelled or transferred. The link still works, but is not mailed or printed. Cancel the invitation, or confirm it if the guest is coming."],
		DOUBTFUL: ["Check the address", "An import had a similar row with another address, so the link is not mailed or printed. Correct the address, or confirm it."],
		UNCONFIRMED: ["Address changed", "Someone who is not an organiser changed the address, so the link is not mailed or printed. Correct the address, or confirm it."],
		NO_LINK: ["No link to send", "The link was handed out at the help desk, came from an older import, or was stopped when a staff member was revoked. If the guest has no working link, give them a new one."],
		CANCELLED: ["Cancelled", "The link does not work. Reinstating the invitation makes the same link work again."],
	},
	mailed: (/** @type {S} */ when) => `Mailed ${when}`, reminded: (/** @type {S} */ when) => `Reminded ${when}`,

	selectPage: "Select this page", select: (/** @type {S} */ name) => `Select ${name}`, selectNone: "Clear",
	selected: (/** @type {S} */ n) => `${n} selected`, selectedMost: (/** @type {S} */ n) => `${n} selected, the most that you can tick`,
	selectAll: (/** @type {S} */ n) => `Select all ${n} matching`, appliesTo: (/** @type {S} */ n) => `Selected guests to whom this applies: ${n}.`,
	print: "Print", printSelected: "Print for the selected guests", send: "Send invitations", sendOne: "Send invitation", goBack: "Go back",
	actions: {
		CONFIRM: {
			one: "Confirm", many: "Confirm", yes: "Release the link", done: (/** @type {S} */ n) => `Guests confirmed: ${n}`,
			effect: "The link can then be printed, and mailed to the address that is shown. Whoever gets it can join as this guest.",
		},
		REINSTATE: {
			one: "Reinstate", many: "Reinstate", yes: "Make the link work again", done: (/** @type {S} */ n) => `Invitations reinstated: ${n}`,
			effect: "The earlier link and slip work again.",
		},
		NEW_LINK: {
			one: "New link", many: "New links", yes: "Replace the link", done: (/** @type {S} */ n) => `Links replaced: ${n}`,
			effect: "Links and slips that were sent or handed out stop working. You then need to mail or print the new ones.",
		},
		CANCEL: {
			one: "Cancel invitation", many: "Cancel invitations", yes: "Stop the link", done: (/** @type {S} */ n) => `Invitations cancelled: ${n}`,
			effect: "The link stops working, also after later imports. You can reinstate it. Guests who have joined are not affected.",
		},
	},

	fields: { name: "Name", email: "Email", organisation: "Organisation", ticket: "Order or ticket" },
	mailingRuns: "Invitations are being sent, and new guests may get theirs at once. To prevent that, pause the mailing on the Mail page first.",
	saveFirst: "Save or discard your changes first.",
	addMeans: "They get their own link. If a later import has them too, they keep it.", addYes: "Add", added: (/** @type {S} */ name) => `${name} is added.`,
	keepLink: "Keep the current link", keepLinkHint: "A new address normally gets a new link, because the earlier address may have this one. Keep it if the slip is already printed.",
	copyLink: "Copy link", atDesk: "Open at the help desk", noList: "On no list", serverSaid: "The mail server said:",
	earlierAddress: "An earlier address may have the same link. If that was someone else’s, give the guest a new link.",
	gone: "This invitation has been removed.", joinedMeanwhile: "Nothing was saved, because the guest has just joined.",

	leftover: {
		found: (/** @type {S} */ n) => `An earlier import left invitations in this browser: ${n}. This may be the only copy of their links.`,
		finish: "Finish the import", finishing: "Storing the links…",
		finished: (/** @type {S} */ n) => `Links that are now in the guest list: ${n}. Download them if you need a file, then erase this browser’s copy.`,
		table: "Download the links", slips: "Download the slips", erase: "Erase this browser’s copy", eraseYes: "Erase",
		eraseStored: "The invitations stay valid, and an organiser can still mail and print them.",
		eraseOnly: "The import is not finished. Links that you have not downloaded may be lost, and their guests then need new ones.",
	},
};

/** @type {typeof en} */
export const ja = {
	title: "ゲスト", export: "エクスポート", add: "ゲストを追加", import: "リストをインポート",
	search: "氏名・アドレス・チケットで検索", list: "リスト", allLists: "すべてのリスト", show: "表示",
	filters: { all: "すべて", "not-mailed": "未送信", "no-address": "アドレスなし", "not-joined": "未参加", joined: "参加済み", problems: "要対応", cancelled: "キャンセル済み" },
	columns: ["氏名", "メールアドレス", "チーム", "リスト", "状態"],
	anonymous: id => `匿名 ${id}`,
	range: (first, last, all) => `${all}件中 ${first}～${last}件`,
	previous: "前へ", next: "次へ", noMatch: "該当するゲストはいません。", showAll: "すべてのゲストを表示",
	loading: "ゲストを読み込んでいます…", changing: "変更を保存しています…", exporting: "ファイルを準備しています…",
	empty: "ゲストはまだいません", noneLeft: "このイベントにゲストはいません",
	emptyAdvice: "チケットサービスや表計算ソフトの参加者リストをインポートしてください。全員に専用リンクが作成され、メールや印刷で渡せます。インポートだけでは何も送信されません。",
	emptyImport: "最初のリストをインポート", emptyPoster: "リストなしで開催する",
	closed: "イベントは終了しました。新たな参加やゲストリストの変更はできません。",
	noURL: "サーバーにウェブアドレスが設定されていないため、リンクを作成できません。サーバー担当者に公開アドレスの設定を依頼してください。",
	localLinks: "リンクはサーバーのコンピューターでしか開けません。送信や印刷の前に、サーバー担当者に公開アドレスの設定を依頼してください。",
	importRunning: "インポートを実行中です。このページを閉じてもサーバーで続行されます。", importEnded: "インポートが終了しました。",
	imported: (list, n) => `「${list}」にインポートしました。新しい招待：${n}件。`,
	nextMail: "招待をメールで送る", nextPrint: "招待票を印刷する", dismiss: "閉じる",
	deleteList: "このリストを削除", deleteTitle: list => `リスト「${list}」を削除しますか？`, deleteYes: "リストを削除", deleted: "リストを削除しました。",
	deleteMeans: "ゲストの招待とリンクはそのまま残ります。ファイルの読み取り設定は消去されます。",

	legend: "状態の意味",
	statuses: {
		NOT_SENT: ["未送信", "リンクの準備ができています。招待を送信するか、招待票を印刷してください。"],
		SENT: ["送信済み", "メールサーバーが招待を受け付けました。届かない場合は迷惑メールフォルダーを確認してもらうか、リンクをコピーして渡してください。"],
		NO_ADDRESS: ["アドレスなし", "有効なメールアドレスがありません。追加するか、招待票を印刷してください。"],
		JOINED: ["参加済み", "リンクは使用済みで、カードは本人が編集します。スマートフォンをなくした場合は、ヘルプデスクでアカウントを復旧できます。"],
		FAILED: ["送信失敗", "前回は送信できませんでした。次回の送信で再試行されます。"],
		REJECTED: ["アドレス拒否", "メールサーバーがこのアドレスを拒否しました。修正して再送するか、招待票を印刷してください。"],
		WITHHELD: ["チケット取消", "インポートでチケットのキャンセルまたは譲渡が見つかりました。リンクは有効ですが、送信も印刷もされません。招待をキャンセルするか、参加する場合は承認してください。"],
		DOUBTFUL: ["アドレス要確認", "アドレスの異なる似た行がインポートされたため、リンクは送信も印刷もされません。アドレスを修正するか、承認してください。"],
		UNCONFIRMED: ["アドレス変更あり", "主催者以外がアドレスを変更したため、リンクは送信も印刷もされません。アドレスを修正するか、承認してください。"],
		NO_LINK: ["送れるリンクなし", "リンクはヘルプデスクで渡されたか、以前のインポートのものか、スタッフの権限取り消しで無効になりました。有効なリンクを持っていなければ、新しいリンクを作成してください。"],
		CANCELLED: ["キャンセル済み", "リンクは使えません。招待を復元すると、同じリンクが再び使えます。"],
	},
	mailed: when => `送信済み（${when}）`, reminded: when => `再案内済み（${when}）`,

	selectPage: "このページを選択", select: name => `${name}を選択`, selectNone: "選択を解除",
	selected: n => `${n}件を選択中`, selectedMost: n => `${n}件を選択中（個別選択の上限）`,
	selectAll: n => `該当する${n}件をすべて選択`, appliesTo: n => `選択したゲストのうち対象：${n}件`,
	print: "印刷", printSelected: "選択したゲストの印刷", send: "招待を送信", sendOne: "招待を送信", goBack: "戻る",
	actions: {
		CONFIRM: {
			one: "承認", many: "承認", yes: "リンクの保留を解除", done: n => `${n}件を承認しました`,
			effect: "リンクを印刷したり、表示中のアドレスに送信したりできるようになります。受け取った人はこのゲストとして参加できます。",
		},
		REINSTATE: { one: "復元", many: "復元", yes: "リンクを再び有効にする", done: n => `${n}件の招待を復元しました`, effect: "以前のリンクと招待票が再び使えます。" },
		NEW_LINK: {
			one: "新しいリンク", many: "新しいリンク", yes: "リンクを置き換える", done: n => `${n}件のリンクを置き換えました`,
			effect: "送信済みのリンクや配布済みの招待票は使えなくなります。新しいものを送信または印刷してください。",
		},
		CANCEL: {
			one: "招待をキャンセル", many: "招待をキャンセル", yes: "リンクを無効にする", done: n => `${n}件の招待をキャンセルしました`,
			effect: "リンクは使えなくなり、以後のインポートでも戻りません。後で復元できます。参加済みのゲストには影響しません。",
		},
	},

	fields: { name: "氏名", email: "メールアドレス", organisation: "所属", ticket: "注文番号・チケット番号" },
	mailingRuns: "招待メールを送信中のため、新しいゲストにもすぐに届くことがあります。避けるには、先に「メール」ページで送信を一時停止してください。",
	saveFirst: "先に変更を保存するか破棄してください。",
	addMeans: "専用のリンクが作成されます。後のインポートに同じ人がいても、リンクは変わりません。", addYes: "追加", added: name => `${name}を追加しました。`,
	keepLink: "現在のリンクを維持する", keepLinkHint: "以前のアドレスにリンクが届いている可能性があるため、通常は新しいリンクになります。招待票を印刷済みの場合は維持してください。",
	copyLink: "リンクをコピー", atDesk: "ヘルプデスクで開く", noList: "リストなし", serverSaid: "メールサーバーの応答：",
	earlierAddress: "以前のアドレスに同じリンクが届いている可能性があります。別の人のアドレスだった場合は、新しいリンクを作成してください。",
	gone: "この招待は削除されました。", joinedMeanwhile: "ゲストが参加したため、保存されませんでした。",

	leftover: {
		found: n => `以前のインポートの招待が${n}件、このブラウザーに残っています。リンクはここにしかない可能性があります。`,
		finish: "インポートを完了する", finishing: "リンクを保存しています…",
		finished: n => `${n}件のリンクをゲストリストに保存しました。必要ならダウンロードしてから、このブラウザーのコピーを消去してください。`,
		table: "リンクをダウンロード", slips: "招待票をダウンロード", erase: "このブラウザーのコピーを消去", eraseYes: "消去",
		eraseStored: "招待は有効なままで、主催者は引き続き送信や印刷ができます。",
		eraseOnly: "インポートは完了していません。ダウンロードしていないリンクは失われ、新しいリンクが必要になることがあります。",
	},
};

/** @type {typeof en} */
export const fr = {
	title: "Invités", export: "Exporter", add: "Ajouter une personne", import: "Importer une liste",
	search: "Chercher un nom, une adresse ou un billet", list: "Liste", allLists: "Toutes les listes", show: "Afficher",
	filters: {
		all: "Tous", "not-mailed": "Non envoyés", "no-address": "Sans adresse", "not-joined": "Pas inscrits", joined: "Inscrits", problems: "Problèmes", cancelled: "Annulés",
	},
	columns: ["Nom", "E-mail", "Équipe", "Listes", "État"],
	anonymous: id => `Anonyme ${id}`,
	range: (first, last, all) => `${first}–${last} sur ${all}`,
	previous: "Précédent", next: "Suivant", noMatch: "Aucun invité ne correspond.", showAll: "Afficher tous les invités",
	loading: "Chargement des invités…", changing: "Enregistrement…", exporting: "Préparation du fichier…",
	empty: "Pas encore d’invités", noneLeft: "Cet événement n’a pas d’invités",
	emptyAdvice: "Importez la liste des participants de votre billetterie ou de votre tableur. Chacun reçoit un lien personnel, à envoyer ou à imprimer ensuite. L’import n’envoie rien.",
	emptyImport: "Importer votre première liste", emptyPoster: "Organiser sans liste",
	closed: "L’événement est clos : personne ne peut plus s’inscrire et la liste des invités ne peut plus être modifiée.",
	noURL: "Le serveur ne connaît pas son adresse web et ne peut pas créer de liens. Demandez au bénévole qui le gère de définir l’adresse publique.",
	localLinks: "Les liens ne fonctionnent que sur l’ordinateur du serveur. Avant de les envoyer ou de les imprimer, demandez au bénévole qui le gère de définir l’adresse publique.",
	importRunning: "Un import est en cours. Vous pouvez fermer cette page : le serveur continue.", importEnded: "L’import est terminé.",
	imported: (list, n) => `Importé dans ${list}. Nouvelles invitations : ${n}.`,
	nextMail: "Envoyer par e-mail", nextPrint: "Imprimer les coupons", dismiss: "Masquer",
	deleteList: "Supprimer cette liste", deleteTitle: list => `Supprimer la liste ${list} ?`, deleteYes: "Supprimer la liste", deleted: "La liste est supprimée.",
	deleteMeans: "Ses invités restent invités et gardent leurs liens. Vos choix de lecture du fichier sont oubliés.",

	legend: "Signification des états",
	statuses: {
		NOT_SENT: ["Non envoyé", "Le lien est prêt. Envoyez l’invitation ou imprimez un coupon."],
		SENT: ["Envoyé", "Le serveur de messagerie a accepté l’invitation. Si elle n’arrive pas, demandez à l’invité de vérifier ses indésirables, ou copiez-lui le lien."],
		NO_ADDRESS: ["Sans adresse", "Il n’y a pas d’adresse e-mail valide. Ajoutez-en une ou imprimez un coupon."],
		JOINED: ["Inscrit", "L’invité a utilisé son lien et modifie lui-même sa carte. S’il perd son téléphone, l’accueil peut récupérer son compte."],
		FAILED: ["Échec d’envoi", "La dernière tentative a échoué. Le prochain envoi réessaiera."],
		REJECTED: ["Adresse refusée", "Le serveur de messagerie a refusé cette adresse. Corrigez-la et renvoyez l’invitation, ou imprimez un coupon."],
		WITHHELD: ["Billet retiré", "Un import a trouvé le billet annulé ou cédé. Le lien fonctionne encore, mais n’est ni envoyé ni imprimé. Annulez l’invitation, ou confirmez-la si l’invité vient."],
		DOUBTFUL: ["Adresse à vérifier", "Un import contenait une ligne semblable avec une autre adresse : le lien n’est ni envoyé ni imprimé. Corrigez l’adresse ou confirmez-la."],
		UNCONFIRMED: ["Adresse modifiée", "Une personne qui n’est pas organisatrice a modifié l’adresse : le lien n’est ni envoyé ni imprimé. Corrigez l’adresse ou confirmez-la."],
		NO_LINK: ["Aucun lien à envoyer", "Le lien a été remis à l’accueil, vient d’un ancien import, ou a été désactivé à la révocation d’un membre du personnel. Si l’invité n’a pas de lien valide, donnez-lui-en un nouveau."],
		CANCELLED: ["Annulé", "Le lien ne fonctionne pas. Rétablir l’invitation réactive le même lien."],
	},
	mailed: when => `Envoyé ${when}`, reminded: when => `Relancé ${when}`,

	selectPage: "Sélectionner cette page", select: name => `Sélectionner ${name}`, selectNone: "Désélectionner",
	selected: n => `Sélection : ${n}`, selectedMost: n => `Sélection : ${n}, le maximum à cocher`,
	selectAll: n => `Sélectionner les ${n} résultats`, appliesTo: n => `Invités sélectionnés concernés : ${n}.`,
	print: "Imprimer", printSelected: "Imprimer pour les invités sélectionnés", send: "Envoyer les invitations", sendOne: "Envoyer l’invitation", goBack: "Retour",
	actions: {
		CONFIRM: {
			one: "Confirmer", many: "Confirmer", yes: "Débloquer le lien", done: n => `Invités confirmés : ${n}`,
			effect: "Le lien pourra être imprimé, et envoyé à l’adresse affichée. Quiconque le reçoit peut s’inscrire au nom de cet invité.",
		},
		REINSTATE: {
			one: "Rétablir", many: "Rétablir", yes: "Réactiver le lien", done: n => `Invitations rétablies : ${n}`, effect: "L’ancien lien et son coupon fonctionnent à nouveau.",
		},
		NEW_LINK: {
			one: "Nouveau lien", many: "Nouveaux liens", yes: "Remplacer le lien", done: n => `Liens remplacés : ${n}`,
			effect: "Les liens et coupons déjà envoyés ou remis cessent de fonctionner. Il faudra envoyer ou imprimer les nouveaux.",
		},
		CANCEL: {
			one: "Annuler l’invitation", many: "Annuler les invitations", yes: "Désactiver le lien", done: n => `Invitations annulées : ${n}`,
			effect: "Le lien cesse de fonctionner, même après un nouvel import. Vous pouvez le rétablir. Les invités déjà inscrits ne sont pas concernés.",
		},
	},

	fields: { name: "Nom", email: "E-mail", organisation: "Organisation", ticket: "Commande ou billet" },
	mailingRuns: "Des invitations sont en cours d’envoi, et les nouveaux invités peuvent recevoir la leur aussitôt. Pour l’éviter, mettez d’abord l’envoi en pause sur la page E-mails.",
	saveFirst: "Enregistrez ou abandonnez d’abord vos modifications.",
	addMeans: "Cette personne reçoit son propre lien, et le garde si un import la contient plus tard.", addYes: "Ajouter", added: name => `${name} est sur la liste.`,
	keepLink: "Garder le lien actuel", keepLinkHint: "Une nouvelle adresse reçoit normalement un nouveau lien, car l’ancienne a peut-être celui-ci. Gardez-le si le coupon est déjà imprimé.",
	copyLink: "Copier le lien", atDesk: "Ouvrir à l’accueil", noList: "Sur aucune liste", serverSaid: "Réponse du serveur de messagerie :",
	earlierAddress: "Une ancienne adresse a peut-être le même lien. Si c’était celle d’une autre personne, donnez un nouveau lien à l’invité.",
	gone: "Cette invitation a été supprimée.", joinedMeanwhile: "Rien n’a été enregistré, car l’invité vient de s’inscrire.",

	leftover: {
		found: n => `Un ancien import a laissé des invitations dans ce navigateur : ${n}. C’est peut-être la seule copie de leurs liens.`,
		finish: "Terminer l’import", finishing: "Enregistrement des liens…",
		finished: n => `Liens désormais dans la liste des invités : ${n}. Téléchargez-les si besoin, puis effacez la copie de ce navigateur.`,
		table: "Télécharger les liens", slips: "Télécharger les coupons", erase: "Effacer la copie de ce navigateur", eraseYes: "Effacer",
		eraseStored: "Les invitations restent valides, et un organisateur peut toujours les envoyer et les imprimer.",
		eraseOnly: "L’import n’est pas terminé. Les liens non téléchargés peuvent être perdus, et il faudra alors les remplacer.",
	},
};

/** The text of the Open joining page. Numbers arrive formatted. */

/** @typedef {string} S */

export const en = {
	title: "Let people join with a poster",
	states: { off: "Off", on: "On", paused: "Paused", full: "Full", closed: "Closed" },
	means: {
		off: "Turn this on to print a poster with a QR code. Anyone who scans it can join, so you need no guest list.",
		on: "Anyone who scans the poster can join.", paused: "Nobody can join with the poster until you resume.",
		full: "Nobody else can join with the poster until there are more places.", closed: "The event has closed, so nobody can join.",
	},
	joined: (/** @type {S} */ joined, /** @type {S} */ cap) => `${joined} of ${cap} joined`,
	cap: "Maximum number of people", capHint: "This counts everyone who has joined with any of your posters. Invited guests do not count, and can always join.",
	badCap: (/** @type {S} */ max) => `Enter a whole number from 1 to ${max}.`,
	turnOn: "Turn on open joining", pause: "Pause", resume: "Resume", copyLink: "Copy link", print: "Print the poster",
	revoke: "Revoke the poster", revokeAsk: "Revoke the poster?", revokeNow: "Revoke for good", revoked: "The poster is revoked.",
	revokeMeans: ["Every printed copy and photo of it stops working for good. People who have joined keep their accounts.", "You can then turn open joining on again and print a new poster."],
	stale: "Nothing was changed, because someone else changed open joining first. Check the page, then try again.",
	restored: "The server was restored from a backup, which paused the poster. Resume only if the poster shown here is the one on your walls. If you have revoked or replaced it since the backup, revoke it again.",
	noGuestPins: "This server accepts only invited guests, so a poster will not work yet. Ask the volunteer who runs the server to raise --guest-pins above 0.",
	littleRoom: (/** @type {S} */ room, /** @type {S} */ needed) => `The server’s own limit leaves room for ${room} more, which is fewer than you allow. Ask the volunteer who runs the server to raise --guest-pins to at least ${needed}.`,
	localLink: "Phones cannot open this poster’s link, because it works only on this computer. Before you print, ask the volunteer who runs the server to set --public-url.",
	limitsTitle: "Good to know",
	limits: [
		"Open joining cannot stop one person from joining twice, with another phone or browser. If prizes matter, use invitations.",
		"Anyone who has a photo of the poster can join, from anywhere. If it spreads, revoke it and print a new one.",
		"People who join this way have no team. The help desk can find them only by a name that they share with everyone, or by their support ID.",
	],
	preview: "Your poster", language: "Language of the poster",
};

/** @type {typeof en} */
export const ja = {
	title: "ポスターから参加してもらう",
	states: { off: "オフ", on: "オン", paused: "一時停止中", full: "満員", closed: "終了" },
	means: {
		off: "オンにすると、QRコード付きのポスターを印刷できます。読み取れば誰でも参加できるので、ゲストリストは不要です。",
		on: "ポスターを読み取れば誰でも参加できます。", paused: "再開するまで、ポスターからは参加できません。",
		full: "定員を増やすまで、ポスターからは参加できません。", closed: "イベントが終了したため、参加できません。",
	},
	joined: (joined, cap) => `${cap}人中${joined}人が参加`,
	cap: "定員", capHint: "これまでのすべてのポスターから参加した人を数えます。招待したゲストは含まれず、いつでも参加できます。",
	badCap: max => `1から${max}までの整数を入力してください。`,
	turnOn: "自由参加をオンにする", pause: "一時停止", resume: "再開", copyLink: "リンクをコピー", print: "ポスターを印刷",
	revoke: "ポスターを無効にする", revokeAsk: "ポスターを無効にしますか？", revokeNow: "完全に無効にする", revoked: "ポスターを無効にしました。",
	revokeMeans: ["印刷したポスターもその写真も、二度と使えなくなります。参加済みの人のアカウントは残ります。", "そのあと自由参加をもう一度オンにすれば、新しいポスターを印刷できます。"],
	stale: "他の人が先に自由参加の設定を変更したため、変更されませんでした。ページを確認して、もう一度お試しください。",
	restored: "サーバーがバックアップから復元されたため、ポスターは一時停止しています。ここに表示されたポスターが掲示中のものと同じ場合だけ再開してください。バックアップ後に無効にしたり差し替えたりした場合は、もう一度無効にしてください。",
	noGuestPins: "このサーバーは招待したゲストだけを受け付けるため、ポスターはまだ使えません。サーバーの担当者に --guest-pins を1以上にするよう依頼してください。",
	littleRoom: (room, needed) => `サーバーの上限により、参加できるのはあと${room}人で、定員に届きません。サーバーの担当者に --guest-pins を${needed}以上にするよう依頼してください。`,
	localLink: "このポスターのリンクはこのコンピューター専用のため、スマートフォンでは開けません。印刷する前に、サーバーの担当者に --public-url の設定を依頼してください。",
	limitsTitle: "知っておくこと",
	limits: [
		"自由参加では、同じ人が別のスマートフォンやブラウザーで2回参加するのを防げません。賞品が重要な場合は招待を使ってください。",
		"ポスターの写真があれば、誰でもどこからでも参加できます。広まってしまったら、無効にして新しく印刷してください。",
		"この方法で参加した人にはチームがありません。ヘルプデスクは、全員に公開された名前かサポートIDでのみ検索できます。",
	],
	preview: "ポスター", language: "ポスターの言語",
};

/** @type {typeof en} */
export const fr = {
	title: "Inscrire les gens avec une affiche",
	states: { off: "Désactivé", on: "Activé", paused: "Suspendu", full: "Complet", closed: "Terminé" },
	means: {
		off: "Activez l’accès libre pour imprimer une affiche avec un code QR. Quiconque la scanne peut participer, sans liste d’invités.",
		on: "Quiconque scanne l’affiche peut participer.", paused: "Personne ne peut s’inscrire avec l’affiche avant la reprise.",
		full: "Personne d’autre ne peut s’inscrire avec l’affiche sans places supplémentaires.", closed: "L’événement est terminé : personne ne peut plus s’inscrire.",
	},
	joined: (joined, cap) => `Inscriptions : ${joined} sur ${cap}`,
	cap: "Nombre maximal de personnes", capHint: "Il compte les inscriptions de toutes vos affiches. Les invités ne comptent pas et peuvent toujours s’inscrire.",
	badCap: max => `Saisissez un nombre entier de 1 à ${max}.`,
	turnOn: "Activer l’accès libre", pause: "Suspendre", resume: "Reprendre", copyLink: "Copier le lien", print: "Imprimer l’affiche",
	revoke: "Révoquer l’affiche", revokeAsk: "Révoquer l’affiche ?", revokeNow: "Révoquer définitivement", revoked: "L’affiche est révoquée.",
	revokeMeans: ["Tous ses exemplaires et toutes ses photos cessent définitivement de fonctionner. Les personnes inscrites gardent leur compte.", "Vous pourrez ensuite réactiver l’accès libre et imprimer une nouvelle affiche."],
	stale: "Rien n’a changé, car quelqu’un a modifié l’accès libre avant vous. Vérifiez la page, puis réessayez.",
	restored: "Le serveur a été restauré depuis une sauvegarde, ce qui a suspendu l’affiche. Ne reprenez que si l’affiche présentée ici est celle de vos murs. Si vous l’avez révoquée ou remplacée depuis la sauvegarde, révoquez-la à nouveau.",
	noGuestPins: "Ce serveur n’accepte que les invités : une affiche ne fonctionnera pas encore. Demandez au bénévole qui gère le serveur de régler --guest-pins au-dessus de 0.",
	littleRoom: (room, needed) => `La limite du serveur laisse moins de places que vous n’en autorisez : il en reste ${room}. Demandez au bénévole qui gère le serveur de porter --guest-pins à ${needed} au moins.`,
	localLink: "Les téléphones ne peuvent pas ouvrir le lien de cette affiche, qui ne fonctionne que sur cet ordinateur. Avant d’imprimer, demandez au bénévole qui gère le serveur de définir --public-url.",
	limitsTitle: "Bon à savoir",
	limits: [
		"L’accès libre ne peut pas empêcher une personne de s’inscrire deux fois, avec un autre téléphone ou navigateur. Si des prix sont en jeu, utilisez des invitations.",
		"Quiconque a une photo de l’affiche peut s’inscrire, de n’importe où. Si elle circule, révoquez-la et imprimez-en une autre.",
		"Les personnes inscrites ainsi n’ont pas d’équipe. L’accueil ne les retrouve que par un nom partagé avec tout le monde, ou par leur identifiant d’assistance.",
	],
	preview: "Votre affiche", language: "Langue de l’affiche",
};

/** Text for printed badges and NFC tags. Dates arrive formatted. */

/** @typedef {string} S */

export const en = { badge: {
	joinFirst: "You scanned a badge. A badge is not an invitation, even if it is yours. Open your invitation link or enter your code, and the badge opens again once you have joined.",
	notACode: "This is a badge’s link, which cannot open an account. Use your invitation link or code.",
	checking: "Checking the badge…", open: "Open",
	damaged: "This badge link is incomplete or damaged. Scan the badge again.",
	unknown: "This badge does not work", unknownMeans: "It was disabled, or it is from another event. Scan the code on their phone instead. If the badge is yours, ask the help desk for a new one.",
	own: "This is your badge", ownMeans: "People can scan it while your phone is in your pocket. You accept their requests later.",
	blank: "This badge has no owner yet", blankMeans: "Make it yours and wear it. People who scan it can then send you a friend request.",
	claim: "Make it mine", taken: "Someone else has just claimed this badge. Take another blank one.",
	tooMany: "You have too many badges. Disable one under Me, and try again.",
	owner: "The owner of this badge", notJoined: "They are not ready for badge requests yet. This page sends your request when they are, if you open it within 48 hours.",
	unchecked: "The badge cannot be checked now. Connect saves your request, and this page sends it later.",
	limited: "You have scanned many badges in a short time. Connect saves your request, and this page sends it shortly.",
	scannedYours: "Scanned your badge",

	title: "My badge", none: "People can scan a badge or an NFC tag while your phone is in your pocket. Scan a blank badge to make it yours, or create a link for your own tag.",
	create: "Create a badge link", another: "Add another badge", name: (/** @type {S} */ id) => `Badge ${id}`, since: (/** @type {S} */ date) => `Yours since ${date}`,
	printPin: "Print my pin on my badge",
	printPinMeans: "The organiser and anyone who sees your badge will see your pin. Ask the help desk to print a new badge. In ghost mode, your pin is not printed.",
	show: "Show", qr: "QR code of the badge", isPublic: "Anyone at the event can use this link to send you a friend request. It cannot open your account.",
	disable: "Disable", disableAsk: "Disable this badge?", disableMeans: "Its QR code and NFC tags stop working for good, and its unanswered requests disappear. You keep your friends.",
	replace: "Replace", replaceAsk: "Replace this badge?", replaceMeans: "You get a new link. The help desk can print a new badge.",
	write: "Write to NFC tag", hold: "Hold the tag against the back of your phone. This overwrites the tag.", written: "The tag is ready. Hold it against another phone to test it.",
	noNFC: "To put the link on an NFC tag, copy it into an NFC writing app as a URL.",
	nfc: {
		denied: "This page is not allowed to use NFC. Allow it in your browser’s settings for this site, and try again.",
		off: "NFC is turned off or unavailable. Turn it on in your phone’s settings, and try again.",
		unsupported: "This phone or tag cannot be used. Check that NFC is on, and use an unlocked NTAG213 or larger tag.",
		failed: "The tag could not be written. Hold it still and try again. If it is locked or too small, use a new NTAG213 or larger tag.",
		tooLong: "The tag could not be written. This event’s link is too long for an NTAG213, so use an unlocked NTAG215 or NTAG216.",
	},
} };

/** @type {typeof en} */
export const ja = { badge: {
	joinFirst: "名札を読み取りました。名札は、自分のものでも招待状の代わりにはなりません。招待リンクを開くか、コードを入力してください。参加すると、この名札がもう一度開きます。",
	notACode: "これは名札のリンクで、アカウントは開けません。招待リンクかコードを使ってください。",
	checking: "名札を確認しています…", open: "開く",
	damaged: "名札のリンクが不完全か、壊れています。もう一度読み取ってください。",
	unknown: "この名札は使えません", unknownMeans: "無効にされたか、別のイベントの名札です。相手のスマートフォンのコードを読み取ってください。自分の名札の場合は、ヘルプデスクで再発行できます。",
	own: "あなたの名札です", ownMeans: "スマートフォンをしまったままでも読み取ってもらえます。リクエストはあとで承認できます。",
	blank: "この名札にはまだ持ち主がいません", blankMeans: "自分の名札にして身につけると、読み取った人から友だちリクエストが届きます。",
	claim: "自分の名札にする", taken: "この名札は、たった今ほかの人のものになりました。別の名札を使ってください。",
	tooMany: "名札が多すぎます。「自分」でどれかを無効にしてから、もう一度お試しください。",
	owner: "この名札の持ち主", notJoined: "相手はまだ名札のリクエストを受け取れません。48時間以内にこのページを開くと、相手の準備ができしだい送信します。",
	unchecked: "今は名札を確認できません。「つながる」を押すとリクエストを保存し、あとでこのページから送信します。",
	limited: "短時間に多くの名札を読み取りました。「つながる」を押すとリクエストを保存し、まもなく送信します。",
	scannedYours: "あなたの名札から",

	title: "自分の名札", none: "名札やNFCタグがあれば、スマートフォンをしまったままでも読み取ってもらえます。持ち主のいない名札を読み取るか、自分のタグ用のリンクを作成してください。",
	create: "名札のリンクを作成", another: "名札を追加", name: id => `名札 ${id}`, since: date => `登録日時：${date}`,
	printPin: "名札に自分のピンを印刷する",
	printPinMeans: "主催者と、名札を見た人にあなたのピンが見えます。これから印刷する名札だけに反映されるので、ヘルプデスクで印刷を依頼してください。ゴーストモード中は印刷されません。",
	show: "表示", qr: "名札のQRコード", isPublic: "イベントの参加者は誰でも、このリンクから友だちリクエストを送れます。アカウントは開けません。",
	disable: "無効にする", disableAsk: "この名札を無効にしますか？", disableMeans: "QRコードとNFCタグは二度と使えなくなり、未承認のリクエストは消えます。友だちはそのまま残ります。",
	replace: "作り直す", replaceAsk: "この名札を作り直しますか？", replaceMeans: "新しいリンクが作成されます。新しい名札はヘルプデスクで印刷できます。",
	write: "NFCタグに書き込む", hold: "タグをスマートフォンの背面に当ててください。タグの内容は上書きされます。", written: "書き込みました。別のスマートフォンにかざして確認できます。",
	noNFC: "NFCタグに書き込むには、リンクをコピーして、NFC書き込みアプリにURLとして貼り付けてください。",
	nfc: {
		denied: "NFCの使用が許可されていません。ブラウザーのサイト設定で許可してから、もう一度お試しください。",
		off: "NFCがオフか、使用できません。スマートフォンの設定でオンにしてから、もう一度お試しください。",
		unsupported: "このスマートフォンまたはタグは使えません。NFCがオンであることを確認し、ロックされていないNTAG213以上のタグを使ってください。",
		failed: "書き込めませんでした。タグを動かさずにもう一度お試しください。ロック済みや容量不足の場合は、新しいNTAG213以上のタグを使ってください。",
		tooLong: "書き込めませんでした。このイベントのリンクはNTAG213には長すぎます。ロックされていないNTAG215かNTAG216を使ってください。",
	},
} };

/** @type {typeof en} */
export const fr = { badge: {
	joinFirst: "Vous avez scanné un badge. Un badge n’est pas une invitation, même si c’est le vôtre. Ouvrez votre lien d’invitation ou saisissez votre code\u00a0: le badge se rouvrira après votre inscription.",
	notACode: "C’est le lien d’un badge, qui n’ouvre aucun compte. Utilisez votre lien ou votre code d’invitation.",
	checking: "Vérification du badge…", open: "Ouvrir",
	damaged: "Ce lien de badge est incomplet ou abîmé. Scannez de nouveau le badge.",
	unknown: "Ce badge ne fonctionne pas", unknownMeans: "Il a été désactivé ou vient d’un autre événement. Scannez plutôt le code sur son téléphone. Si c’est le vôtre, demandez-en un autre à l’accueil.",
	own: "C’est votre badge", ownMeans: "On peut le scanner même si votre téléphone est dans votre poche. Vous acceptez les demandes plus tard.",
	blank: "Ce badge n’appartient encore à personne", blankMeans: "Prenez-le et portez-le. Les personnes qui le scannent pourront vous envoyer une demande d’ami.",
	claim: "Prendre ce badge", taken: "Quelqu’un vient de prendre ce badge. Choisissez un autre badge vierge.",
	tooMany: "Vous avez trop de badges. Désactivez-en un dans Moi, puis réessayez.",
	owner: "La personne qui porte ce badge", notJoined: "Cette personne ne peut pas encore recevoir de demande par badge. Cette page enverra la vôtre dès que possible, si vous l’ouvrez dans les 48\u00a0heures.",
	unchecked: "Impossible de vérifier ce badge pour le moment. Votre demande sera enregistrée, et cette page l’enverra plus tard.",
	limited: "Vous avez scanné beaucoup de badges en peu de temps. Votre demande sera enregistrée, et cette page l’enverra bientôt.",
	scannedYours: "A scanné votre badge",

	title: "Mon badge", none: "On peut scanner un badge ou une puce NFC même si votre téléphone est dans votre poche. Scannez un badge vierge pour le prendre, ou créez un lien pour votre propre puce.",
	create: "Créer un lien de badge", another: "Ajouter un badge", name: id => `Badge ${id}`, since: date => `À vous depuis le ${date}`,
	printPin: "Imprimer mon pin sur mon badge",
	printPinMeans: "L’organisateur et toute personne qui voit votre badge verront votre pin. Seules les prochaines impressions changent\u00a0: demandez-en une à l’accueil. En mode fantôme, votre pin n’est pas imprimé.",
	show: "Afficher", qr: "Code QR du badge", isPublic: "Tout participant peut utiliser ce lien pour vous envoyer une demande d’ami. Il n’ouvre pas votre compte.",
	disable: "Désactiver", disableAsk: "Désactiver ce badge\u00a0?", disableMeans: "Son code QR et ses puces NFC cessent définitivement de fonctionner, et ses demandes sans réponse disparaissent. Vous gardez vos amis.",
	replace: "Remplacer", replaceAsk: "Remplacer ce badge\u00a0?", replaceMeans: "Vous recevez un nouveau lien. L’accueil peut imprimer un nouveau badge.",
	write: "Écrire sur une puce NFC", hold: "Tenez la puce contre le dos du téléphone. Son contenu sera remplacé.", written: "La puce est prête. Approchez-la d’un autre téléphone pour l’essayer.",
	noNFC: "Pour écrire le lien sur une puce NFC, copiez-le comme URL dans une appli d’écriture NFC.",
	nfc: {
		denied: "Cette page n’a pas accès au NFC. Autorisez-le dans les réglages du site, puis réessayez.",
		off: "Le NFC est désactivé ou indisponible. Activez-le dans les réglages du téléphone, puis réessayez.",
		unsupported: "Ce téléphone ou cette puce ne convient pas. Vérifiez que le NFC est activé, et utilisez une puce NTAG213 ou plus grande, non verrouillée.",
		failed: "L’écriture a échoué. Tenez la puce immobile et réessayez. Si elle est verrouillée ou trop petite, utilisez une puce neuve NTAG213 ou plus grande.",
		tooLong: "L’écriture a échoué. Le lien de cet événement est trop long pour une NTAG213\u00a0: utilisez une NTAG215 ou NTAG216 non verrouillée.",
	},
} };

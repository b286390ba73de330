/** Text for the board's Print page. */

/** @typedef {string} S */

export const en = {
	title: "Print", what: "What to print", who: "For whom", paper: "Paper", language: "Language", files: "Download and print",
	/** A name, a description and the button's label. */
	kinds: {
		slips: ["Invitation slips", "Each guest’s private link to join, 8 on a sheet.", "Download slips"],
		badges: ["Name badges", "A name, and a public code that others scan to connect.", "Download badges"],
		buttons: ["Round buttons", "The same code for a 58 mm button press, 6 on a sheet.", "Download buttons"],
		table: ["Table for mail merge", "Names, addresses and private links for your own mail program.", "Download table"],
	},
	groups: { all: "Everyone", "not-mailed": "Guests who have not been mailed", "no-address": "Guests without an email address", "not-joined": "Guests who have not joined" },
	onList: (/** @type {S} */ list) => `The list ${list}`, selected: "The guests that you selected",
	sample: "Sample", sampleAlt: "A sample for a fictitious guest", sampleNote: "With a fictitious guest. The name, logo and colour are your event’s.",
	samplePins: "A guest’s own pin appears only if they have joined and chosen “Print my pin on my badge”. A team’s pin appears if the organisation matches the team.",
	included: (/** @type {S} */ n) => `Guests included: ${n}`, leftOut: (/** @type {S} */ n) => `Left out: ${n}`,
	noName: "No name, or a disabled badge", nobody: "There are no guests to print yet.", problems: "Review the problems",
	preparing: "Preparing…", receiving: (/** @type {S} */ n, /** @type {S} */ all) => `Preparing file ${n} of ${all}…`,
	downloaded: (/** @type {S} */ name) => `${name} is in your downloads. Open it from there.`,
	severalFiles: (/** @type {S} */ n) => `There are ${n} files, because a browser prints long ones slowly. Download and print each.`,
	howToPrint: "Open the downloaded file in your browser, and print it on one side at 100% scale. It is in alphabetical order.",
	keepSlips: "Keep slips private: whoever scans one first joins as that guest.",
	howToMerge: "The file opens in Excel. Keep it private, and delete it after sending: whoever opens a link first joins as that guest.",
	closed: "The event is closed, so slips and links no longer work.", badLink: "The link to this page was incomplete, so everyone is selected.",
};

/** @type {typeof en} */
export const ja = {
	title: "印刷", what: "印刷するもの", who: "対象", paper: "用紙", language: "言語", files: "ダウンロードと印刷",
	kinds: {
		slips: ["招待票", "参加用の専用リンク。1枚に8名分。", "招待票をダウンロード"],
		badges: ["名札", "名前と、つながるために読み取る公開コード。", "名札をダウンロード"],
		buttons: ["缶バッジ", "同じコードの58 mm缶バッジ用。1枚に6名分。", "缶バッジをダウンロード"],
		table: ["差し込み用の表", "お使いのメールソフト用の氏名、アドレス、専用リンク。", "表をダウンロード"],
	},
	groups: { all: "全員", "not-mailed": "未送信のゲスト", "no-address": "メールアドレスのないゲスト", "not-joined": "未参加のゲスト" },
	onList: list => `リスト「${list}」`, selected: "選択したゲスト",
	sample: "見本", sampleAlt: "架空のゲストの見本", sampleNote: "架空のゲストです。イベント名、ロゴ、色は実際のものです。",
	samplePins: "本人のピンは、参加済みで「名札に自分のピンを印刷する」を選んだゲストにだけ印刷されます。所属がチームと一致すると、チームのピンも印刷されます。",
	included: n => `対象のゲスト：${n}`, leftOut: n => `対象外：${n}`,
	noName: "名前がない、またはバッジが無効", nobody: "印刷できるゲストはまだいません。", problems: "要対応のゲストを確認",
	preparing: "準備しています…", receiving: (n, all) => `ファイルを準備しています（${n}/${all}）…`,
	downloaded: name => `${name}をダウンロードしました。ダウンロードフォルダーから開いてください。`,
	severalFiles: n => `長いファイルは印刷に時間がかかるため、${n}個に分かれています。それぞれダウンロードして印刷してください。`,
	howToPrint: "ダウンロードしたファイルをブラウザーで開き、片面・倍率100%で印刷してください。名前順です。",
	keepSlips: "招待票は最初に読み取った人がそのゲストとして参加できるため、大切に扱ってください。",
	howToMerge: "ファイルはExcelで開けます。リンクを最初に開いた人がそのゲストとして参加できるため、他人に見せず、送信後は削除してください。",
	closed: "イベントは終了したため、招待票とリンクは使えません。", badLink: "このページへのリンクが不完全だったため、全員を選択しました。",
};

/** @type {typeof en} */
export const fr = {
	title: "Impression", what: "Quoi imprimer", who: "Pour qui", paper: "Papier", language: "Langue", files: "Télécharger et imprimer",
	kinds: {
		slips: ["Coupons d’invitation", "Le lien privé d’inscription de chaque invité, 8 par feuille.", "Télécharger les coupons"],
		badges: ["Badges nominatifs", "Un nom, et un code public à scanner pour se connecter.", "Télécharger les badges"],
		buttons: ["Badges ronds", "Le même code pour une presse de 58 mm, 6 par feuille.", "Télécharger les badges ronds"],
		table: ["Tableau de publipostage", "Noms, adresses et liens privés pour votre propre messagerie.", "Télécharger le tableau"],
	},
	groups: { all: "Tout le monde", "not-mailed": "Les invités qui n’ont pas reçu d’e-mail", "no-address": "Les invités sans adresse e-mail", "not-joined": "Les invités pas encore inscrits" },
	onList: list => `La liste ${list}`, selected: "Les invités sélectionnés",
	sample: "Exemple", sampleAlt: "Un exemple pour un invité fictif", sampleNote: "Avec un invité fictif. Le nom, le logo et la couleur sont ceux de votre événement.",
	samplePins: "Le pin d’un invité n’apparaît que s’il s’est inscrit et a choisi «\u00a0Imprimer mon pin sur mon badge\u00a0». Le pin d’une équipe apparaît si l’organisation correspond à l’équipe.",
	included: n => `Invités inclus : ${n}`, leftOut: n => `Exclus : ${n}`,
	noName: "Sans nom, ou badge désactivé", nobody: "Il n’y a pas encore d’invités à imprimer.", problems: "Voir les problèmes",
	preparing: "Préparation…", receiving: (n, all) => `Préparation du fichier ${n} sur ${all}…`,
	downloaded: name => `${name} est dans vos téléchargements. Ouvrez-le depuis ce dossier.`,
	severalFiles: n => `Il y a ${n} fichiers, car un navigateur imprime lentement les longs documents. Téléchargez et imprimez chacun.`,
	howToPrint: "Ouvrez le fichier téléchargé dans votre navigateur, et imprimez-le en recto à 100 %. Il est dans l’ordre alphabétique.",
	keepSlips: "Gardez les coupons privés : le premier qui en scanne un s’inscrit au nom de cet invité.",
	howToMerge: "Le fichier s’ouvre dans Excel. Gardez-le privé et supprimez-le après l’envoi : le premier qui ouvre un lien s’inscrit au nom de cet invité.",
	closed: "L’événement est clos : les coupons et les liens ne fonctionnent plus.", badLink: "Le lien vers cette page était incomplet : tout le monde est sélectionné.",
};

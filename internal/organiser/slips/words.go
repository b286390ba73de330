package slips

// words is the text of a document in one language.
type words struct {
	Title, Print              string // shown only on screen; Print takes the paper's name
	Anonymous, Ticket, Action string
	Private, Warning          string
	MovableWarning            string // replaces Warning
}

// Languages returns the languages in which slips can be written.
func Languages() []string { return []string{"en", "ja", "fr"} }

var translations = map[string]words{
	"en": {
		Title:     "Invitation slips",
		Print:     "Print on %s paper, on one side, at 100%% scale. Cut along the dashed lines. Keep this file private.",
		Anonymous: "Your invitation",
		Ticket:    "Ticket",
		Action:    "To join, scan the QR code, or open this address and enter the code.",
		Private:   "This slip is private.",
		Warning:   "Whoever scans it first gets the account. Do not wear it on your badge or share a photo of it.",

		MovableWarning: "Anyone who scans it can take the account, even up to an hour after you join. Do not wear it or share a photo.",
	},
	"ja": {
		Title:     "招待状",
		Print:     "%s用紙に倍率100%%で片面印刷し、破線に沿って切り離してください。このファイルは公開しないでください。",
		Anonymous: "ご招待",
		Ticket:    "チケット",
		Action:    "QRコードを読み取るか、このアドレスでコードを入力してご参加ください。",
		Private:   "ご本人専用です。",
		Warning:   "最初に読み取った人のアカウントになります。名札に付けたり、写真を共有したりしないでください。",

		MovableWarning: "参加後も最長1時間は他人がアカウントを移せます。名札に付けたり写真を共有したりしないでください。",
	},
	"fr": {
		Title:     "Coupons d’invitation",
		Print:     "Imprimez sur papier %s, en recto seul, à 100\u00a0%%. Découpez selon les pointillés. Ne diffusez pas ce fichier.",
		Anonymous: "Votre invitation",
		Ticket:    "Billet",
		Action:    "Scannez le code QR, ou ouvrez cette adresse et saisissez le code.",
		Private:   "Ce coupon est personnel.",
		Warning:   "La première personne qui le scanne obtient le compte. Ne le portez pas sur un badge, n’en partagez pas de photo.",

		MovableWarning: "Il donne accès au compte jusqu’à 1\u00a0h après l’inscription. Ne le montrez pas, même en photo.",
	},
}

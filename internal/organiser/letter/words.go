package letter

// words is the text of a letter in one language.
type words struct {
	Invitation, Reminder string // the default messages
	NoName               string // replaces {name} if the list has none
	Ticket, Join         string
	Open, Scan, Type, QR string
	Private, Warning     string
	MovableWarning       string // replaces Warning
	SampleName           string
	SampleOrganisation   string
	Test, TestNote       string
}

var translations = map[string]words{
	"en": {
		Invitation: `Subject: Your invitation to {event}

Dear {name},

Your digital pin for {event} is ready. Use it to swap pins and contact details with the people you meet. It works in your phone’s browser, with no app to install.

{link}

We look forward to seeing you.
`,
		Reminder: `Subject: Reminder: your pin for {event} is waiting

Dear {name},

You have not picked up your digital pin for {event} yet. Joining takes a minute, and then you can swap pins and contact details with the people you meet.

{link}

We look forward to seeing you.
`,
		NoName:  "attendee",
		Ticket:  "Ticket",
		Join:    "Get your pin",
		Open:    "Open this link on the phone that you will bring:",
		Scan:    "Reading this on a computer? Scan the QR code with the phone that you will bring.",
		Type:    "Or open this address and enter the code:",
		QR:      "QR code of your invitation",
		Private: "This invitation is private.",
		Warning: "Whoever opens or scans it first gets the account. Do not forward it or share a photo of it.",

		MovableWarning: "Anyone who opens or scans it can take the account, even up to an hour after you join. Do not forward it or share a photo.",

		SampleName: "Alex Example", SampleOrganisation: "Example Ltd",
		Test: "[Test]", TestNote: "This is a sample. Its link and QR code do not work. Each attendee gets their own.",
	},
	"ja": {
		Invitation: `件名: {event}へのご招待

{name} 様

{event}のデジタルピンをご用意しました。会場で出会った方と、ピンや連絡先を交換できます。スマートフォンのブラウザで使えるため、アプリのインストールは不要です。

{link}

会場でお会いできることを楽しみにしております。
`,
		Reminder: `件名: 【再送】{event}のピンをお受け取りください

{name} 様

{event}のデジタルピンをまだお受け取りいただいていないため、改めてご案内します。登録は1分ほどで終わり、会場で出会った方とピンや連絡先を交換できるようになります。

{link}

会場でお会いできることを楽しみにしております。
`,
		NoName:  "ご参加者",
		Ticket:  "チケット",
		Join:    "ピンを受け取る",
		Open:    "当日お持ちになるスマートフォンで、このリンクを開いてください。",
		Scan:    "パソコンでご覧の場合は、当日お持ちになるスマートフォンでQRコードを読み取ってください。",
		Type:    "次のアドレスでコードを入力することもできます。",
		QR:      "招待のQRコード",
		Private: "ご本人専用です。",
		Warning: "最初に開いた人、または読み取った人のアカウントになります。転送したり、写真を共有したりしないでください。",

		MovableWarning: "参加後も最長1時間は他人がアカウントを移せます。転送したり、写真を共有したりしないでください。",

		SampleName: "見本 花子", SampleOrganisation: "見本株式会社",
		Test: "[テスト]", TestNote: "これは見本です。リンクとQRコードは使えません。参加者にはそれぞれ専用のものが届きます。",
	},
	"fr": {
		Invitation: `Objet : {event} – votre invitation

Bonjour {name},

Votre pin’s numérique pour {event} est prêt. Sur place, échangez pin’s et coordonnées avec les personnes que vous rencontrez. Tout se passe dans le navigateur de votre téléphone, sans application à installer.

{link}

Au plaisir de vous accueillir.
`,
		Reminder: `Objet : Rappel – votre pin’s pour {event} vous attend

Bonjour {name},

Vous n’avez pas encore récupéré votre pin’s numérique pour {event}. L’inscription prend une minute. Vous pourrez ensuite échanger pin’s et coordonnées avec les personnes que vous rencontrerez.

{link}

Au plaisir de vous accueillir.
`,
		Ticket:  "Billet",
		Join:    "Recevoir mon pin’s",
		Open:    "Ouvrez ce lien sur le téléphone que vous apporterez\u00a0:",
		Scan:    "Vous êtes sur un ordinateur\u00a0? Scannez le code QR avec le téléphone que vous apporterez.",
		Type:    "Ou ouvrez cette adresse et saisissez le code\u00a0:",
		QR:      "Code QR de votre invitation",
		Private: "Cette invitation est personnelle.",
		Warning: "La première personne qui l’ouvre ou la scanne obtient le compte. Ne la transférez pas, n’en partagez pas de photo.",

		MovableWarning: "Elle donne accès au compte jusqu’à 1\u00a0h après l’inscription. Ne la transférez pas et ne la montrez pas, même en photo.",

		SampleName: "Camille Modèle", SampleOrganisation: "Modèle SARL",
		Test: "[Test]", TestNote: "Ceci est un aperçu. Son lien et son code QR ne fonctionnent pas. Chaque personne reçoit les siens.",
	},
}

// DefaultMessage returns the text that an organiser starts from. The language is one of slips.Languages.
func DefaultMessage(language string, reminder bool) string {
	if reminder {
		return translations[language].Reminder
	}
	return translations[language].Invitation
}

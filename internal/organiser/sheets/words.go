package sheets

// words is the text of a document in one language.
type words struct {
	Titles map[Kind]string
	// Instructions are shown only on screen. They take the paper's name.
	Instructions map[Kind]string
	Scan, Blank  string
}

var translations = map[string]words{
	"en": {
		Titles: map[Kind]string{NameBadges: "Name badges", Buttons: "Buttons"},
		Instructions: map[Kind]string{
			NameBadges: "Print on %s paper, on one side, at 100%% scale. Cut at the crop marks.",
			Buttons:    "Print on %s paper, on one side, at 100%% scale. Cut along the 70 mm circles for a 58 mm button press.",
		},
		Scan:  "Scan to swap pins",
		Blank: "Write your name, then scan the code to make this badge yours.",
	},
	"ja": {
		Titles: map[Kind]string{NameBadges: "名札", Buttons: "缶バッジ"},
		Instructions: map[Kind]string{
			NameBadges: "%s用紙に倍率100%%で片面印刷し、トンボに合わせて切り離してください。",
			Buttons:    "%s用紙に倍率100%%で片面印刷し、直径70 mmの円に沿って切り抜いてください。58 mmの缶バッジ用です。",
		},
		Scan:  "スキャンしてピン交換",
		Blank: "名前を書き、コードを読み取って 自分のバッジにしてください。",
	},
	"fr": {
		Titles: map[Kind]string{NameBadges: "Badges nominatifs", Buttons: "Badges ronds"},
		Instructions: map[Kind]string{
			NameBadges: "Imprimez sur papier %s, en recto seul, à 100\u00a0%%. Découpez selon les traits de coupe.",
			Buttons:    "Imprimez sur papier %s, en recto seul, à 100\u00a0%%. Découpez les cercles de 70\u00a0mm pour une presse de 58\u00a0mm.",
		},
		Scan:  "Échangeons nos pins",
		Blank: "Écrivez votre nom, puis scannez le code pour activer ce badge.",
	},
}

/** Text for the board's report panel. */

export const en = {
	title: "Report",
	about: "One page of charts to print or send to sponsors, with its figures as CSV files.",
	names: "Name people who chose to appear on the wall",
	create: "Create the report",
	working: "Creating the report… If you close this tab, you have to start again.",
	ready: "The report is ready. Choose a file to download.",
	files: {
		"report.html": "Report page", "report-totals.csv": "Totals (CSV)", "report-days.csv": "By day (CSV)", "report-hours.csv": "By hour (CSV)",
		"report-friends.csv": "Friends per person (CSV)", "report-people.csv": "Named people (CSV)",
	},
};

/** @type {typeof en} */
export const ja = {
	title: "レポート",
	about: "印刷やスポンサーへの送付に使えるグラフ入りのページと、その数値のCSVファイルです。",
	names: "ウォールへの表示に同意した人の名前を載せる",
	create: "レポートを作成",
	working: "レポートを作成しています… このタブを閉じると最初からやり直しになります。",
	ready: "レポートができました。ダウンロードするファイルを選んでください。",
	files: {
		"report.html": "レポートのページ", "report-totals.csv": "合計（CSV）", "report-days.csv": "日別（CSV）", "report-hours.csv": "時間別（CSV）",
		"report-friends.csv": "1人あたりの友だち（CSV）", "report-people.csv": "名前の一覧（CSV）",
	},
};

/** @type {typeof en} */
export const fr = {
	title: "Rapport",
	about: "Une page de graphiques à imprimer ou à envoyer aux sponsors, avec ses chiffres en fichiers CSV.",
	names: "Nommer les personnes qui ont choisi de figurer sur le mur",
	create: "Créer le rapport",
	working: "Création du rapport… Si vous fermez cet onglet, il faudra recommencer.",
	ready: "Le rapport est prêt. Choisissez un fichier à télécharger.",
	files: {
		"report.html": "Page du rapport", "report-totals.csv": "Totaux (CSV)", "report-days.csv": "Par jour (CSV)", "report-hours.csv": "Par heure (CSV)",
		"report-friends.csv": "Amis par personne (CSV)", "report-people.csv": "Personnes nommées (CSV)",
	},
};

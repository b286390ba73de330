/** Text of the page "Look and teams". Numbers arrive formatted, and `one` selects the singular. */

/** @typedef {string} S */

export const en = {
	logo: "Logo", theLogo: "the logo", noLogo: "No logo", saveLogo: "Save logo",
	logoHint: "It appears beside the event’s name, on badges and in mail, and becomes the app’s icon. Use a PNG, JPEG or SVG file.",
	choose: "Choose an image", replace: "Replace", remove: "Remove", removed: "Removed.", noPicture: "No picture", savePicture: "Save picture",
	removeAsk: (/** @type {S} */ what) => `Remove the image: ${what}?`, removeMeans: "To get it back, you will have to upload it again.",
	converting: "Preparing the image…", saving: "Saving…",
	stalePicture: "Nothing was saved, because someone else changed this image first. To replace theirs, save again.",
	savedBy: (/** @type {S} */ who, /** @type {S} */ when) => `Saved by ${who}, ${when}.`,
	overrides: (/** @type {S} */ file) => ` This overrides the file ${file} on the server.`,
	fromFile: (/** @type {S} */ file) => `From the file ${file} on the server.`, useFile: "Go back to the file", fileInUse: "The file is in use again.",

	colour: "Colour", theColour: "the colour", colourCode: "Colour code", pickColour: "Pick a colour", saveColour: "Save colour",
	colourHint: "Buttons get this colour, and links a readable shade of it. Leave it empty for Pinfold’s own colours.",
	badColour: "Enter a colour code such as #0b63ce, or pick a colour.",

	collectibles: "Pictures of the collectibles", pictureOf: (/** @type {S} */ name) => `Picture of ${name}`,
	collectiblesHint: "Select a collectible to give it your own picture. A photo is cropped to a circle.", editCollectibles: "Add or rename collectibles",

	teams: "Teams", theTeams: "the teams", saveTeams: "Save teams", addTeam: "Add a team", noTeams: "There are no teams yet.",
	teamsHint: "Attendees collect a team’s pin by meeting a guest from that organisation. Add other spellings from your guest list as aliases, separated by semicolons. Select a pin to give it a logo or a flag.",
	name: "Name", aliases: "Aliases", members: "Members", memberUnit: (/** @type {number} */ n) => ` ${n === 1 ? "member" : "members"}`,
	team: (/** @type {S} */ name) => `the team ${name}`, teamNumber: (/** @type {S} */ n) => `number ${n}`,
	nameOf: (/** @type {S} */ n) => `Name of team ${n}`, aliasesOf: (/** @type {S} */ name) => `Aliases of ${name}`, teamPicture: (/** @type {S} */ name) => `Pin of ${name}`,
	changePicture: "Change the picture", saveFirst: "Save the teams first, then add a picture.",
	searchTeams: "Search teams", onlyEmpty: "Only without members", showMore: "Show more teams", showing: (/** @type {S} */ n, /** @type {S} */ all) => `Showing ${n} of ${all}`,
	useFileAsk: "Go back to the team list on the server?", useFileMeans: "The teams and aliases that were saved here are deleted.",
	listTooLarge: "The team list on the server has too many aliases to be edited here. Ask the volunteer who runs the server to shorten it.",
	nearMisses: "These organisations in your guest list resemble a team. Their guests are not members until you add the alias.",
	resembles: (/** @type {S} */ teams, /** @type {S} */ n, /** @type {boolean} */ one) => `resembles ${teams} (${n} ${one ? "guest" : "guests"})`,
	addAlias: "Add as alias", addTo: (/** @type {S} */ team) => `Add as alias of ${team}`, allMisses: (/** @type {S} */ n) => `Show all ${n}`,
	withoutMembers: (/** @type {S} */ n, /** @type {boolean} */ one) => `${one ? "1 team has" : `${n} teams have`} no members, so nobody can complete the album. Add an alias, invite a member or remove the team.`,
	showEmpty: "Show teams without members", noMembersYet: "No guest belongs to a team yet. Members come from the organisations in your guest list.", openGuests: "Open the guest list",

	addPictures: "Add pictures", savingPictures: (/** @type {S} */ n, /** @type {S} */ all) => `Saving picture ${n} of ${all}. Keep this page open.`,
	picturesSaved: (/** @type {S} */ n, /** @type {S} */ all) => `Pictures saved: ${n} of ${all}.`, matchesNoTeam: "Name the file after a saved team or one of its aliases.",

	importList: "Import a list", importTitle: (/** @type {S} */ file) => `Import teams from ${file}`, reading: "Reading the file…",
	sheet: "Sheet", namesColumn: "Column with the names", aliasesColumn: "Column with the aliases", none: "None", column: (/** @type {S} */ n) => `Column ${n}`,
	skipRows: (/** @type {S} */ column) => `Skip rows by “${column}”`, emptyCell: "empty",
	maybeHeader: (/** @type {S} */ line) => `Line ${line} is read as a team. Is it a header?`, isHeader: "It is a header",
	maybeOtherColumn: "The names may be in another column. Check the teams below.", useColumn: (/** @type {S} */ n) => `Use column ${n}`,
	found: (/** @type {S} */ n, /** @type {boolean} */ one) => `${n} ${one ? "team" : "teams"} found`, andMore: (/** @type {S} */ n) => `and ${n} more`,
	skipped: (/** @type {S} */ n) => `Skipped rows: ${n}`, line: (/** @type {S} */ n) => `Line ${n}`,
	addTeams: "Add these teams", replaceTeams: (/** @type {S} */ n) => `Replace the current list (${n})`,
};

/** @type {typeof en} */
export const ja = {
	logo: "ロゴ", theLogo: "ロゴ", noLogo: "ロゴなし", saveLogo: "ロゴを保存",
	logoHint: "イベント名の横、バッジ、メールに表示され、アプリのアイコンにもなります。PNG、JPEG、SVGを使えます。",
	choose: "画像を選ぶ", replace: "差し替える", remove: "削除", removed: "削除しました。", noPicture: "画像なし", savePicture: "画像を保存",
	removeAsk: what => `画像（${what}）を削除しますか？`, removeMeans: "元に戻すには、もう一度アップロードする必要があります。",
	converting: "画像を準備しています…", saving: "保存しています…",
	stalePicture: "他の人が先にこの画像を変更したため、保存されませんでした。上書きするには、もう一度保存してください。",
	savedBy: (who, when) => `${who}が保存（${when}）。`,
	overrides: file => `サーバーのファイル${file}より優先されます。`,
	fromFile: file => `サーバーのファイル${file}を使用しています。`, useFile: "ファイルに戻す", fileInUse: "ファイルに戻しました。",

	colour: "色", theColour: "色", colourCode: "カラーコード", pickColour: "色を選ぶ", saveColour: "色を保存",
	colourHint: "ボタンはこの色に、リンクは読みやすく調整した色になります。空欄にするとPinfoldの標準色になります。",
	badColour: "#0b63ceのようなカラーコードを入力するか、色を選んでください。",

	collectibles: "コレクションの画像", pictureOf: name => `${name}の画像`,
	collectiblesHint: "コレクションを選ぶと、独自の画像を設定できます。写真は円形に切り抜かれます。", editCollectibles: "コレクションの追加・名前の変更",

	teams: "チーム", theTeams: "チーム", saveTeams: "チームを保存", addTeam: "チームを追加", noTeams: "チームはまだありません。",
	teamsHint: "参加者は、その組織のゲストと出会うとチームのピンを獲得します。ゲストリストにある別の表記は、セミコロンで区切って別名に追加してください。ピンを選ぶと、ロゴや旗を設定できます。",
	name: "名前", aliases: "別名", members: "メンバー", memberUnit: () => "人",
	team: name => `チーム「${name}」`, teamNumber: n => `${n}番`,
	nameOf: n => `チーム${n}の名前`, aliasesOf: name => `${name}の別名`, teamPicture: name => `${name}のピン`,
	changePicture: "画像を変更", saveFirst: "チームを保存してから画像を追加してください。",
	searchTeams: "チームを検索", onlyEmpty: "メンバーなしのみ", showMore: "さらに表示", showing: (n, all) => `${all}件中${n}件を表示`,
	useFileAsk: "サーバーのチームリストに戻しますか？", useFileMeans: "ここで保存したチームと別名は削除されます。",
	listTooLarge: "サーバーのチームリストは別名が多すぎるため、ここでは編集できません。サーバーの担当者に短くするよう依頼してください。",
	nearMisses: "ゲストリストの次の組織はチーム名に似ています。別名に追加するまで、そのゲストはメンバーになりません。",
	resembles: (teams, n) => `は${teams}に似ています（${n}人）`,
	addAlias: "別名に追加", addTo: team => `${team}の別名に追加`, allMisses: n => `${n}件すべて表示`,
	withoutMembers: n => `${n}チームにメンバーがいないため、だれもアルバムを完成できません。別名の追加、メンバーの招待、チームの削除のいずれかを行ってください。`,
	showEmpty: "メンバーのいないチームを表示", noMembersYet: "チームに属するゲストはまだいません。メンバーはゲストリストの組織名で決まります。", openGuests: "ゲストリストを開く",

	addPictures: "画像をまとめて追加", savingPictures: (n, all) => `${all}枚中${n}枚目を保存しています。このページを閉じないでください。`,
	picturesSaved: (n, all) => `${all}枚中${n}枚を保存しました。`, matchesNoTeam: "ファイル名を、保存済みのチーム名か別名にしてください。",

	importList: "リストを取り込む", importTitle: file => `${file}からチームを取り込む`, reading: "ファイルを読み込んでいます…",
	sheet: "シート", namesColumn: "名前の列", aliasesColumn: "別名の列", none: "なし", column: n => `${n}列目`,
	skipRows: column => `「${column}」の値で行を除外`, emptyCell: "空欄",
	maybeHeader: line => `${line}行目をチームとして読み込んでいます。見出し行ですか？`, isHeader: "見出し行にする",
	maybeOtherColumn: "名前は別の列にあるかもしれません。下のチームを確認してください。", useColumn: n => `${n}列目を使う`,
	found: n => `${n}チームが見つかりました`, andMore: n => `ほか${n}件`,
	skipped: n => `除外した行：${n}`, line: n => `${n}行目`,
	addTeams: "これらのチームを追加", replaceTeams: n => `現在のリスト（${n}件）と置き換える`,
};

/** @type {typeof en} */
export const fr = {
	logo: "Logo", theLogo: "le logo", noLogo: "Aucun logo", saveLogo: "Enregistrer le logo",
	logoHint: "Il figure à côté du nom de l’événement, sur les badges et dans les e-mails, et devient l’icône de l’application. Utilisez un fichier PNG, JPEG ou SVG.",
	choose: "Choisir une image", replace: "Remplacer", remove: "Supprimer", removed: "Image supprimée.", noPicture: "Aucune image", savePicture: "Enregistrer l’image",
	removeAsk: what => `Supprimer l’image : ${what} ?`, removeMeans: "Pour la retrouver, il faudra l’envoyer de nouveau.",
	converting: "Préparation de l’image…", saving: "Enregistrement…",
	stalePicture: "Rien n’a été enregistré, car quelqu’un a modifié cette image avant vous. Pour remplacer la sienne, enregistrez de nouveau.",
	savedBy: (who, when) => `Enregistré par ${who}, ${when}.`,
	overrides: file => ` Ceci remplace le fichier ${file} du serveur.`,
	fromFile: file => `Provient du fichier ${file} du serveur.`, useFile: "Revenir au fichier", fileInUse: "Le fichier est de nouveau utilisé.",

	colour: "Couleur", theColour: "la couleur", colourCode: "Code de la couleur", pickColour: "Choisir une couleur", saveColour: "Enregistrer la couleur",
	colourHint: "Les boutons prennent cette couleur, et les liens une nuance lisible. Laissez le champ vide pour garder les couleurs de Pinfold.",
	badColour: "Saisissez un code tel que #0b63ce, ou choisissez une couleur.",

	collectibles: "Images des objets à collectionner", pictureOf: name => `Image de ${name}`,
	collectiblesHint: "Sélectionnez un objet pour lui donner votre propre image. Une photo est recadrée en cercle.", editCollectibles: "Ajouter ou renommer des objets",

	teams: "Équipes", theTeams: "les équipes", saveTeams: "Enregistrer les équipes", addTeam: "Ajouter une équipe", noTeams: "Il n’y a pas encore d’équipe.",
	teamsHint: "Les participants gagnent le pin’s d’une équipe en rencontrant un invité de cette organisation. Ajoutez comme alias les autres graphies de votre liste d’invités, séparées par des points-virgules. Sélectionnez un pin’s pour lui donner un logo ou un drapeau.",
	name: "Nom", aliases: "Alias", members: "Membres", memberUnit: n => n < 2 ? " membre" : " membres",
	team: name => `l’équipe ${name}`, teamNumber: n => `numéro ${n}`,
	nameOf: n => `Nom de l’équipe ${n}`, aliasesOf: name => `Alias de ${name}`, teamPicture: name => `Pin’s de ${name}`,
	changePicture: "Changer l’image", saveFirst: "Enregistrez d’abord les équipes, puis ajoutez une image.",
	searchTeams: "Rechercher une équipe", onlyEmpty: "Sans membres seulement", showMore: "Afficher plus d’équipes", showing: (n, all) => `${n} sur ${all}`,
	useFileAsk: "Revenir à la liste d’équipes du serveur ?", useFileMeans: "Les équipes et les alias enregistrés ici sont supprimés.",
	listTooLarge: "La liste d’équipes du serveur a trop d’alias pour être modifiée ici. Demandez à la personne qui gère le serveur de la raccourcir.",
	nearMisses: "Ces organisations de votre liste d’invités ressemblent à une équipe. Leurs invités n’en sont membres qu’une fois l’alias ajouté.",
	resembles: (teams, n, one) => `ressemble à ${teams} (${n} ${one ? "invité" : "invités"})`,
	addAlias: "Ajouter comme alias", addTo: team => `Ajouter comme alias de ${team}`, allMisses: n => `Afficher les ${n}`,
	withoutMembers: (n, one) => `${one ? "1 équipe n’a" : `${n} équipes n’ont`} aucun membre : personne ne peut compléter l’album. Ajoutez un alias, invitez un membre ou supprimez l’équipe.`,
	showEmpty: "Afficher les équipes sans membres", noMembersYet: "Aucun invité n’appartient encore à une équipe. Les membres viennent des organisations de votre liste d’invités.", openGuests: "Ouvrir la liste d’invités",

	addPictures: "Ajouter des images", savingPictures: (n, all) => `Enregistrement de l’image ${n} sur ${all}. Gardez cette page ouverte.`,
	picturesSaved: (n, all) => `Images enregistrées : ${n} sur ${all}.`, matchesNoTeam: "Donnez au fichier le nom ou un alias d’une équipe enregistrée.",

	importList: "Importer une liste", importTitle: file => `Importer les équipes de ${file}`, reading: "Lecture du fichier…",
	sheet: "Feuille", namesColumn: "Colonne des noms", aliasesColumn: "Colonne des alias", none: "Aucune", column: n => `Colonne ${n}`,
	skipRows: column => `Ignorer des lignes selon « ${column} »`, emptyCell: "vide",
	maybeHeader: line => `La ligne ${line} est lue comme une équipe. Est-ce un en-tête ?`, isHeader: "C’est un en-tête",
	maybeOtherColumn: "Les noms sont peut-être dans une autre colonne. Vérifiez les équipes ci-dessous.", useColumn: n => `Utiliser la colonne ${n}`,
	found: (n, one) => `${n} ${one ? "équipe trouvée" : "équipes trouvées"}`, andMore: n => `et ${n} de plus`,
	skipped: n => `Lignes ignorées : ${n}`, line: n => `Ligne ${n}`,
	addTeams: "Ajouter ces équipes", replaceTeams: n => `Remplacer la liste actuelle (${n})`,
};

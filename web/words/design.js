/** Text for the pin editor. The names of the parts come from the catalogue. */

export const en = {
	myPin: "My pin", everyoneGetsOne: "Everyone you meet gets a copy.", editPin: "Redesign", notSaved: "Not saved",
	parts: { shape: "Shape", metal: "Metal", palette: "Colours", pattern: "Pattern", motif: "Motif", ribbon: "Ribbon" },
	noRibbon: "No ribbon", locked: (/** @type {string} */ name) => `${name} (locked)`, shuffle: "Shuffle", wear: "Wear it", keepPin: "Keep my current pin",
	notWorn: "Press “Wear it” to keep this design.", worn: "This is your pin now.", wornOffline: "Saved. Friends see it once you are online.",
	notEarned: "Not saved: you do not have this motif or ribbon. Choose another.", refusedPin: "This design could not be saved. Choose other parts.",
};

/** @type {typeof en} */
export const ja = {
	myPin: "自分のピン", everyoneGetsOne: "出会った人全員にこのピンが届きます。", editPin: "デザイン", notSaved: "未保存",
	parts: { shape: "形", metal: "金属", palette: "配色", pattern: "模様", motif: "モチーフ", ribbon: "リボン" },
	noRibbon: "リボンなし", locked: name => `${name}（未獲得）`, shuffle: "シャッフル", wear: "これをつける", keepPin: "今のピンのままにする",
	notWorn: "「これをつける」で保存します。", worn: "このピンをつけました。", wornOffline: "保存しました。接続が戻ると届きます。",
	notEarned: "このモチーフかリボンは未獲得のため、保存できません。別のものを選んでください。", refusedPin: "このデザインは保存できませんでした。別のパーツを選んでください。",
};

/** @type {typeof en} */
export const fr = {
	myPin: "Mon pin’s", everyoneGetsOne: "Chaque personne rencontrée le reçoit.", editPin: "Modifier", notSaved: "À revoir",
	parts: { shape: "Forme", metal: "Métal", palette: "Couleurs", pattern: "Décor", motif: "Motif", ribbon: "Ruban" },
	noRibbon: "Sans ruban", locked: name => `${name} (à gagner)`, shuffle: "Au hasard", wear: "Le porter", keepPin: "Garder mon pin’s actuel",
	notWorn: "Appuyez sur «\u00a0Le porter\u00a0» pour le garder.", worn: "C’est votre nouveau pin’s.", wornOffline: "Enregistré. Envoi au retour de la connexion.",
	notEarned: "Non enregistré\u00a0: vous n’avez pas ce motif ou ce ruban. Choisissez-en un autre.", refusedPin: "Impossible d’enregistrer ce pin’s. Choisissez d’autres éléments.",
};

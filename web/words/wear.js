/** Text for Wear my pin and its pictures. */

/** @typedef {string} S */

export const en = {
	title: "Wear my pin",
	displays: { phone: "Lock screen", round: "Round badge", paper: "E-paper" },
	pictures: { lock: "Lock screen", roundPin: "Frame 1: pin", roundCode: "Frame 2: code", smallPaper: "2.9 inches, 296 × 128", largePaper: "4.2 inches, 400 × 300" },
	help: {
		phone: "Save the picture, then choose it as your lock screen’s wallpaper. The top stays free for the clock.",
		round: "For round displays of 360 × 360 pixels. Load the frames with your badge’s own app, as a slide show.",
		paper: "Load the picture with your badge’s own app. Turn off its scaling and dithering if you can.",
	},
	isPublic: "Anyone who scans your code can send you a request. You connect only if you accept it.",
	noCode: "Add a code that people can scan. You connect only if you accept their request.", addCode: "Add my code",
	offline: "Adding a code needs a connection. You can save the pictures without it.",
	notCreated: "Your code cannot be created right now. Try again later, or save the pictures without it.",
	tooMany: "You have created too many badges. Ask the help desk for a new one.",
	needsPhonePin: "To add a code, first turn on QR codes for this phone in the Pin tab.",
	ended: "The event has ended, so the pictures have no code.",
	source: (/** @type {S} */ badge) => `The code is also under Me, as “${badge}”. If you disable or replace it, save the pictures again.`,
	noName: "To show your name, share it with friends on your card under Me.",
	share: (/** @type {S} */ picture) => `Share: ${picture}`, save: (/** @type {S} */ picture) => `Save picture: ${picture}`,
	drawing: "Drawing…", scanMe: "Scan to swap pins", pin: "My pin", code: "QR code of my badge",
};

/** @type {typeof en} */
export const ja = {
	title: "ピンを身につける",
	displays: { phone: "ロック画面", round: "丸型バッジ", paper: "電子ペーパー" },
	pictures: { lock: "ロック画面", roundPin: "1枚目：ピン", roundCode: "2枚目：コード", smallPaper: "2.9インチ（296 × 128）", largePaper: "4.2インチ（400 × 300）" },
	help: {
		phone: "画像を保存して、ロック画面の壁紙に設定してください。上部は時計のために空けてあります。",
		round: "360 × 360ピクセルの丸型ディスプレイ用です。バッジの専用アプリで、スライドショーとして転送してください。",
		paper: "バッジの専用アプリで転送してください。できれば拡大縮小とディザリングをオフにしてください。",
	},
	isPublic: "コードを読み取った人は誰でもリクエストを送れます。承認した相手とだけつながります。",
	noCode: "読み取ってもらえるコードを追加できます。リクエストを承認した相手とだけつながります。", addCode: "コードを追加",
	offline: "コードの追加には接続が必要です。コードなしの画像は保存できます。",
	notCreated: "今はコードを作成できません。あとでもう一度試すか、コードなしで保存してください。",
	tooMany: "作成した名札が多すぎます。ヘルプデスクで新しい名札を依頼してください。",
	needsPhonePin: "コードを追加するには、先に「ピン」タブでこの端末のQRコードを有効にしてください。",
	ended: "イベントが終了したため、画像にコードは入りません。",
	source: badge => `このコードは「自分」の「${badge}」です。無効にしたり作り直したりした場合は、画像を保存し直してください。`,
	noName: "名前を載せるには、「自分」のカードで名前を友だちに公開してください。",
	share: picture => `シェア：${picture}`, save: picture => `画像を保存：${picture}`,
	drawing: "作成中…", scanMe: "スキャンして ピン交換", pin: "自分のピン", code: "名札のQRコード",
};

/** @type {typeof en} */
export const fr = {
	title: "Porter mon pin’s",
	displays: { phone: "Fond d’écran", round: "Badge rond", paper: "E-paper" },
	pictures: { lock: "Écran verrouillé", roundPin: "Image 1\u00a0: pin’s", roundCode: "Image 2\u00a0: code", smallPaper: "2,9 pouces, 296 × 128", largePaper: "4,2 pouces, 400 × 300" },
	help: {
		phone: "Enregistrez l’image, puis choisissez-la comme fond de l’écran verrouillé. Le haut reste libre pour l’heure.",
		round: "Pour les écrans ronds de 360 × 360 pixels. Chargez les images en diaporama avec l’application de votre badge.",
		paper: "Chargez l’image avec l’application de votre badge. Désactivez si possible le redimensionnement et le tramage.",
	},
	isPublic: "Quiconque scanne votre code peut vous envoyer une demande. C’est vous qui l’acceptez ou non.",
	noCode: "Ajoutez un code à scanner. C’est vous qui acceptez ou non chaque demande.", addCode: "Ajouter mon code",
	offline: "Il faut une connexion pour ajouter un code. Vous pouvez enregistrer les images sans code.",
	notCreated: "Votre code ne peut pas être créé pour le moment. Réessayez plus tard, ou enregistrez les images sans code.",
	tooMany: "Vous avez créé trop de badges. Demandez-en un nouveau à l’accueil.",
	needsPhonePin: "Pour ajouter un code, activez d’abord les codes QR sur ce téléphone, dans l’onglet Pin’s.",
	ended: "L’événement est terminé, les images n’ont donc pas de code.",
	source: badge => `Ce code figure aussi dans Moi\u00a0: «\u00a0${badge}\u00a0». Si vous le désactivez ou le remplacez, enregistrez à nouveau les images.`,
	noName: "Pour afficher votre nom, partagez-le avec vos amis sur votre carte, dans Moi.",
	share: picture => `Partager\u00a0: ${picture}`, save: picture => `Enregistrer l’image\u00a0: ${picture}`,
	drawing: "Création…", scanMe: "Scannez, on échange\u00a0!", pin: "Mon pin’s", code: "Code QR de mon badge",
};

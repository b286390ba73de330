package attendees

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// topics is a set of things that the words of a header refer to.
type topics uint32

const (
	aboutName topics = 1 << iota
	aboutFirst
	aboutLast
	aboutFull
	aboutParticle // the "van der" of a Dutch name
	aboutAlias    // a name or address that is used only if there is no other
	aboutEmail
	aboutOrganisation
	aboutStatus
	aboutState // a status, or a province
	aboutAttending
	aboutCancelling
	aboutRefund
	aboutValidity
	aboutDate
	aboutNumber
	aboutQuantity
	aboutProduct
	aboutKind

	aboutAttendee
	aboutTicket
	aboutGuest
	aboutBuyer
	aboutOrder
	aboutStranger  // a person who neither attends nor bought the ticket
	aboutCompanion // a person who comes with the attendee
	aboutThing

	filler
	unknownWord
)

func (t topics) any(of topics) bool { return t&of != 0 }

// only reports whether the header has no other topics, apart from filler.
func (t topics) only(of topics) bool { return t&^(of|filler) == 0 }

// vocabulary has the words of headers. Words may be run together, as in "AttendeeEmail", "Firmenname" and "購入者氏名".
//
//nolint:misspell // the words are in many languages
var vocabulary = indexWords(map[topics]string{
	aboutName:              "name nom nombre nome naam navn namn nimi jméno meno név nama имя 名 氏名 名前 姓名 이름 성명 성함",
	aboutName | aboutFirst: "firstname fname forename vorname prénom prénoms voornaam förnamn fornavn etunimi imię keresztnév",
	aboutName | aboutLast: "lastname lname surname surnames nachname familienname apellido apellidos cognome sobrenome apelido achternaam " +
		"efternamn efternavn etternavn sukunimi nazwisko příjmení priezvisko vezetéknév soyad soyadı фамилия 姓 名字 苗字",
	aboutFirst:             "first given vor primeiro",
	aboutLast:              "last family famille",
	aboutFull:              "full complete complet completo vollständiger voller volledige フルネーム",
	aboutParticle:          "tussenvoegsel tussenvoegsels",
	aboutAlias:             "preferred display badge contact kontakt 表示 連絡先",
	aboutAlias | aboutName: "nickname ニックネーム",
	aboutEmail:             "email mail courriel mél correo epost sähköposti sähköpostiosoite eposta почта メール eメール メアド 邮箱 郵箱 电子邮件 電子郵件 이메일",
	aboutOrganisation: "company organisation organization employer affiliation institution university firma firmen unternehmen société " +
		"entreprise organisme empresa organización azienda bedrijf organisatie företag 会社 所属 組織 団体 企業 勤務先 貴社 公司 회사 소속",
	aboutStatus: "status statut rsvp ステータス 状態 状況 状态",
	aboutState:  "state validity état estado stato response answer réponse antwort",
	aboutAttending: "attend attending coming come going join joining participate participating participation teilnahme teilnehmen " +
		"zusage kommst kommen dabei présence présent participer participerez venez asistir asistirás asistencia presença presenza " +
		"parteciperai aanwezig udział deltar 参加 出席 참석",
	aboutCancelling: "cancelled canceled cancellation cancel void voided deleted storniert storno stornierung annulé annulation supprimé キャンセル 取消 " +
		"abgesagt abgemeldet geannuleerd afgemeld cancelado cancelada anulado anulada annullato annullata anulowano anulowany",
	aboutRefund: "refunded refund erstattet remboursé 返金",
	aboutValidity: "valid active approved confirmed accepted gültig bestätigt valide confirmé aktiv actif válido válida activo ativo confirmado " +
		"geldig 有効 有效 유효 صالح",
	aboutDate:     "date time datum 日 日時",
	aboutNumber:   "id no nr number ref reference référence nummer numéro 番号",
	aboutQuantity: "qty quantity tickets seats places billets",
	aboutProduct:  "product produkt item lineitem artikel produit tarif",
	aboutKind:     "type class tier category typ art catégorie 種別 種類",

	aboutAttendee: "attendee participant participante partecipante registrant invitee delegate holder teilnehmer teilnehmerin teilnehmers " +
		"asistente deelnemer titulaire 参加者",
	aboutTicket: "ticket billet チケット",
	aboutGuest:  "guest gast invité",
	aboutBuyer: "buyer purchaser payer booker customer billing invoice cardholder placed purchased ordered booked bought käufer käufers besteller kunde kunden rechnung rechnungs " +
		"acheteur payeur client facturation comprador acquirente koper 購入者 注文者 申込者 代表者 請求先",
	aboutOrder: "order booking purchase registration payment transaction bestell bestellung buchung buchungs anmelde anmeldung zahlungs commande réservation " +
		"inscription paiement pedido pago pagamento inscripción inscrição 注文 申込 申し込み 予約 支払 支払い 決済",
	aboutStranger: "manager supervisor boss approver emergency kin parent guardian mother father " +
		"assistant secretary teacher advisor cc bcc referrer referred referral invited inviter host sponsor organiser organizer owner admin " +
		"agent staff added created registered submitted notfall notfallkontakt vorgesetzter vorgesetzten eltern urgence responsable " +
		"tuteur emergencia 緊急 上司 上長 保護者 紹介者 担当者",
	aboutStranger | aboutCompanion: "spouse partner companion accompanying plus friend colleague teammate additional begleitung begleitperson " +
		"accompagnant acompañante 同伴者 同行者",
	aboutThing: "check checkin checked attendance marital visa employment membership delivery 出欠 懇親会 event dinner lunch party session workshop talk team group project venue hotel room table seat street city country school course job user file " +
		"form campaign discount promo code coupon card bank account domain middle maiden kana phonetic pronunciation twitter github " +
		"discord slack url link veranstaltung veranstaltungs benutzer événement utilisateur usuario イベント ユーザー 枠 カナ かな フリガナ ふりがな " +
		"ローマ字 部署 役職",

	filler: "what whats which is are your you my our the a an of on in at to for as and or it s e do will be we us should can use please enter " +
		"provide tell give type write here would like want printed appear appears shown best work business personal primary main " +
		"by data info details employee member current legal real address adress required optional able " +
		"ihr ihre dein deine wie ist lautet bitte des der die und adresse pflichtfeld " +
		"quel quelle est votre vos ton de du d la le l et électronique obligatoire facultatif professionnel professionnelle " +
		"cuál es tu su y del dirección electrónico o seu qual eletrônico endereço indirizzo di il tuo adres je uw van i " +
		"アドレス お ご の を 入力 記入 教えて して ください 必須 任意 漢字 您的 地址 电子 電子 주소 여부",
})

func indexWords(lists map[topics]string) map[string]topics {
	index := map[string]topics{}
	for t, list := range lists {
		for word := range strings.FieldsSeq(list) {
			index[headerKey(word)] |= t
		}
	}
	return index
}

// words returns the headerKey of each word. Digits separate words, and are dropped. It ignores the end of a text that is too long for
// a name or a header, because callers compare every word with every other.
func words(text string) []string {
	text = text[:min(len(text), 2*MaxDetail)]
	all := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsMark(r) })
	for i, word := range all {
		all[i] = headerKey(word)
	}
	return all
}

// genderSuffix matches the endings of "Teilnehmer*in" and "participant·e".
var genderSuffix = regexp.MustCompile(`[*:/_(]in(nen)?\b|[·(]s?e\b`)

var camelCase = regexp.MustCompile(`([a-z])([A-Z][a-z])`)

// topicsOf returns the topics of a header's words.
func topicsOf(header string) (all topics) {
	if len(header) > MaxDetail || isEmail(header) {
		return unknownWord
	}
	for _, word := range words(camelCase.ReplaceAllString(genderSuffix.ReplaceAllString(header, ""), "$1 $2")) {
		all |= topicsOfWord(word)
	}
	if all.any(aboutKind) && all.any(aboutName|aboutEmail) && !all.any(aboutTicket|aboutProduct) { // "Type your name"
		all &^= aboutKind
	}
	return all
}

// topicsOfWord splits a word into the longest known parts. In an alphabet the parts must make up the whole word, or "tournament" would be a
// name. Chinese and Japanese have no spaces, so their known parts always count.
func topicsOfWord(word string) (all topics) {
	if t, ok := vocabulary[word]; ok {
		return t
	}
	const longest = 24
	for rest := word; rest != ""; {
		n := min(len(rest), longest)
		for n > 0 && (vocabulary[rest[:n]] == 0 || n < 3 && rest[:n] != "id") {
			n--
		}
		if n > 0 {
			all |= vocabulary[rest[:n]]
		} else if r, size := utf8.DecodeRuneInString(rest); isEastAsian(r) || r == 'ー' {
			all, n = all|unknownWord, size
		} else if strings.HasSuffix(word, "status") { // a compound in a language that the vocabulary lacks
			return unknownWord | aboutStatus
		} else {
			return unknownWord
		}
		rest = rest[n:]
	}
	return all
}

// A reading is what a header's words suggest.
type reading struct {
	meaning // its field is empty if the words suggest none
	// sure is false if the header has words that could change its meaning, as in "Name of your dog".
	sure   bool
	topics topics
}

const aboutOwner = aboutAttendee | aboutTicket | aboutGuest | aboutBuyer | aboutOrder

// interpret reads a header that is not among the knownHeaders.
func interpret(header string) reading {
	t := topicsOf(header)
	r := reading{meaning: meaning{owner: ownerOf(t)}, topics: t}
	const names = aboutName | aboutFirst | aboutLast | aboutFull | aboutAlias
	switch {
	case t.any(aboutEmail):
		r.field, r.sure = Email, t.only(aboutEmail|aboutFull|aboutAlias|aboutOwner)
	case t.any(aboutOrganisation):
		r.field, r.sure = Organisation, t.only(aboutOrganisation|aboutName|aboutOwner)
	case t.any(aboutParticle):
		r.field, r.sure = particle, t.only(aboutParticle|aboutAttendee)
	case t.any(aboutProduct|aboutTicket) && t.only(aboutProduct|aboutTicket|aboutKind|aboutName): // "Ticket name" is "Early bird"
		r.field, r.sure = product, true
	case t.any(aboutName) && !t.any(aboutThing|aboutProduct|aboutKind):
		r.field, r.sure = nameField(t), t.only(names|aboutOwner)
	case t.any(aboutCancelling | aboutRefund):
		r.field, r.sure = cancelled, t.only(aboutCancelling|aboutRefund|aboutStatus|aboutDate|aboutOwner)
	case isAbsence(header): // not sure, because "Transferred" may be about the payment
		r.field = cancelled
	case t.any(aboutStatus|aboutState) && shippingWord.MatchString(header):
		r.topics |= aboutThing
	case t.any(aboutStatus) && headerKey(header) == "financialstatus":
		r.field, r.sure = Status, true
	case t.any(aboutStatus | aboutState | aboutAttending):
		r.field, r.sure = Status, t.only(aboutStatus|aboutState|aboutAttending|aboutOwner) || t.only(aboutAttending|aboutThing) && endsWithEvent(header)
		if !r.sure && t.any(aboutAttending|aboutStatus) && !t.any(aboutThing|aboutDate|aboutStranger) { // "Joining us in Lisbon?"
			r.field, r.sure = validity, true
		}
	case t.any(aboutValidity):
		r.field, r.sure = validity, t.only(aboutValidity|aboutOwner)
	case t.any(aboutQuantity):
		r.field, r.sure = quantity, t.only(aboutQuantity|aboutNumber|aboutTicket)
	case t.any(aboutNumber) && t.any(aboutOrder) && orderWord.MatchString(headerKey(header)):
		r.field, r.sure = booking, t.only(aboutNumber|aboutOrder)
	case addOnHeader.MatchString(headerKey(header)):
		r.field, r.sure = addOn, true
	}
	return r
}

var (
	// orderWord excludes registration and payment numbers, which may admit a person or identify a card.
	orderWord    = regexp.MustCompile(`order|booking|bestell|buchung|commande|reservation`)
	shippingWord = regexp.MustCompile(`(?i)fulfil|shipping|shipment|versand|liefer|livraison|expédition|配送|発送`)
	addOnHeader  = regexp.MustCompile(`^(addonto|addonzu|zusatzproduktzu)position`)
)

// endsWithEvent tells "Will you attend the event?" from "Will you attend the workshop?".
func endsWithEvent(header string) bool { return strings.HasSuffix(headerKey(header), "event") }

func ownerOf(t topics) owner {
	switch {
	case t.any(aboutStranger):
		return stranger
	case t.any(aboutBuyer):
		return buyer
	case t.any(aboutAttendee | aboutTicket):
		return attendee
	case t.any(aboutOrder):
		return buyer
	case t.any(aboutGuest):
		return doubtful
	}
	return unspecified
}

func nameField(t topics) Field {
	switch first, last := t.any(aboutFirst), t.any(aboutLast); {
	case first == last:
		return Name
	case first:
		return FirstName
	}
	return LastName
}

package attendees

import (
	"regexp"
	"strings"
)

// owner says whose detail a column holds. Lower values are preferred.
type owner int

const (
	attendee owner = iota
	unspecified
	doubtful // next to "Name", a column "Guest" may be about a companion
	buyer
	stranger // for example a manager or an emergency contact
)

type meaning struct {
	field Field
	owner owner
}

// knownHeaders are the headers of pretix, Eventbrite and Luma, and those that people type in English, German, French and Japanese.
// headerKey decides which differences matter. Other headers are left to inference.
// Identities depend on the ticket and id columns, so another header for those makes running events invite people twice.
var knownHeaders = indexHeaders(map[meaning]string{
	{Name, attendee}: "Attendee name|Attendee full name|Participant name|Ticket holder|" +
		"Name Teilnehmer*in|Name Teilnehmer|Name des Teilnehmers|Teilnehmername|Nom du participant|参加者名|参加者氏名",
	{FirstName, attendee}: "Attendee first name|Attendee name: Given name|Attendee name: First name|Name Teilnehmer*in: Vorname|" +
		"Vorname Teilnehmer*in|Prénom du participant",
	{LastName, attendee}: "Attendee last name|Attendee surname|Attendee name: Family name|Name Teilnehmer*in: Nachname|" +
		"Nachname Teilnehmer*in|Nom de famille du participant",
	{Email, attendee}: "Attendee email|Attendee email address|Participant email|E-Mail Teilnehmer*in|E-Mail Teilnehmer|" +
		"E-Mail des Teilnehmers|Teilnehmer-E-Mail|E-mail du participant|参加者のメールアドレス|参加者メールアドレス",

	{Name, unspecified}: "Name|Names|Full name|Your name|Display name|Vollständiger Name|Vor- und Nachname|Nom|Nom complet|Nom et prénom|" +
		"Prénom et nom|Nom prénom|Prénom nom|氏名|名前|お名前|姓名",
	{FirstName, unspecified}: "First name|First|Given name|Forename|Vorname|Prénom|名",
	{LastName, unspecified}:  "Last name|Last|Family name|Surname|Nachname|Familienname|Nom de famille|姓|名字|苗字",
	{Email, unspecified}: "Email|Emails|Email address|Mail|Mail address|Your email|E-Mail-Adresse|Mailadresse|Courriel|Mél|Adresse e-mail|Adresse mail|" +
		"Adresse courriel|Adresse électronique|メール|メールアドレス|Eメール|Eメールアドレス|電子メール",
	{Organisation, unspecified}: "Organisation|Organization|Organisation name|Organization name|Org|Company|Company name|Affiliation|Institution|" +
		"Employer|Firma|Unternehmen|Société|Entreprise|Organisme|会社|会社名|所属|ご所属|組織|組織名|団体名|企業名",

	{Name, doubtful}:  "Attendee|Participant|Guest|Guest name|Teilnehmer|Teilnehmer*in|Invité|参加者",
	{Email, doubtful}: "Guest email",
	// Luma names a column after the registration question.
	{Organisation, doubtful}: "What company do you work for?|Where do you work?|Your company",

	{Name, buyer}:      "Buyer|Buyer name|Purchaser name|Invoice address name|Rechnungsadresse: Name|Nom de l'acheteur|購入者名",
	{FirstName, buyer}: "Buyer first name|Purchaser first name|Prénom de l'acheteur",
	{LastName, buyer}:  "Buyer last name|Buyer surname|Purchaser last name",
	{Email, buyer}:     "Buyer email|Purchaser email|Order email|E-mail de l'acheteur|購入者メールアドレス",

	// An order number is preferred to a column that may hold a ticket type.
	{Ticket, attendee}: "Order code|Order #|Order ID|Order no.|Order number|Ticket reference|Ticket ref|Booking reference|Bestellnummer|Bestellnr.|" +
		"N° de commande|Numéro de commande|Code de commande|注文番号|申込番号|予約番号",
	{Ticket, unspecified}: "Ticket|Order|Booking|Reference|Ref|Bestellung|Billet|Commande|チケット",
	{ID, unspecified}: "Attendee #|Attendee ID|Attendee no.|Attendee number|Ticket #|Ticket ID|Ticket no.|Ticket number|Registration ID|api_id|guest_id|" +
		"Ticketnummer|Teilnehmernummer|Teilnehmernr.|N° de billet|Numéro de billet|N° de participant|チケット番号|受付番号",
	{position, unspecified}: "Position ID|Position",
	{addOn, unspecified}:    "Add-on to position ID",
	{quantity, unspecified}: "Quantity|Ticket quantity|Tickets|Positions|Positionen|Anzahl|Quantité|枚数",

	{Status, unspecified}: "Status|Attendee status|Order status|Ticket status|Registration status|Payment status|RSVP|Attending|Teilnehmerstatus|" +
		"Bestellstatus|Statut|Statut du participant|ステータス|参加ステータス|状態|出欠",
	{approval, unspecified}:  "approval_status",
	{cancelled, unspecified}: "Cancelled|Canceled|Refunded|Storniert|Annulé|キャンセル",
})

func indexHeaders(lists map[meaning]string) map[string]meaning {
	index := map[string]meaning{}
	for m, list := range lists {
		for header := range strings.SplitSeq(list, "|") {
			index[headerKey(header)] = m
		}
	}
	return index
}

// remark matches a harmless note after a header, as in "Email (required)". Other notes, as in "Name (emergency contact)", change the meaning.
var remark = regexp.MustCompile(`(required|optional|pflichtfeld|obligatoire|facultatif|必須|任意|漢字)$`)

func lookUpHeader(text string) (meaning, bool) {
	if isEmail(text) {
		return meaning{}, false
	}
	m, ok := knownHeaders[remark.ReplaceAllString(headerKey(text), "")]
	return m, ok
}

func isPretixOrder(header string) bool {
	key := headerKey(header)
	return key == "ordercode" || key == "bestellnummer"
}

// secretHeader matches the keys of columns whose values admit a person to the event.
var secretHeader = regexp.MustCompile(`^(ticket)?(secret|geheimnis)$|qrcode|^(position)?orderlink$|^unique(ticket|order)url$`)

func isSecret(header string) bool { return secretHeader.MatchString(headerKey(header)) }

var barcodeHeader = regexp.MustCompile(`barcode|codebarre|codeabarre|strichcode|` + headerKey("バーコード"))

// isBarcode reports whether a column has barcodes. An override can make them tell tickets apart, but they are never stored or shown.
func isBarcode(header string) bool { return barcodeHeader.MatchString(headerKey(header)) }

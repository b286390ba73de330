package attendees

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"pinfold/internal/organiser/notice"
)

// Statuses say whether rows with a status value are invited, in place of what the reader would decide. Use ParseStatuses to make them.
type Statuses map[string]statusChoice

type statusChoice struct {
	value  string // as it was typed
	invite bool
}

func (c statusChoice) String() string {
	if c.invite {
		return c.value + "=invite"
	}
	return c.value + "=skip"
}

// ParseStatuses parses values of the form VALUE=skip and VALUE=invite.
func ParseStatuses(values []string) (Statuses, error) {
	statuses := Statuses{}
	for _, value := range values {
		i := strings.LastIndex(value, "=")
		action := headerKey(value[i+1:])
		if i < 0 || action != "skip" && action != "invite" {
			return nil, fmt.Errorf("status %.80q: want VALUE=skip or VALUE=invite", value)
		}
		value = clean(value[:i])
		statuses[statusKey(value)] = statusChoice{value, action == "invite"}
	}
	return statuses, nil
}

// statusKey is the headerKey of a value, or the value itself if it is a symbol.
func statusKey(value string) string { return cmp.Or(headerKey(value), value) }

// verdict is what a value says about a ticket.
type verdict int

const (
	unclear verdict = iota // the row gets an invitation and a warning, because a spare slip does less harm than a missing one
	coming
	notComing
)

// These match the statusKey of a value. An order whose payment is pending counts as coming.
//
//nolint:misspell // the values are in many languages
var (
	notComingStatus = regexp.MustCompile(`^(order|ticket|fully|wc|registration|booking|commande|billet)?(` +
		`cancell?ed|refunded|declined|rejected|denied|expired|deleted|void|transferred|withdrawn|abandoned|not(attending|going|coming|approved)|` +
		`(on)?(waitlist|waitinglist)|pendingapproval|approvalpending|awaitingapproval|revoked|removed|invalid|chargeback|regrets|` +
		`(no|sorry)?i?(cant|cannot|wont|willnot|unableto)(make|attend|come|be|go)|survey(preview|test)|spam$|` +
		`storniert|(zuruck)?erstattet|ruckerstattet|abgelaufen|abgelehnt|abgesagt|abgemeldet|geloscht|nimmtnichtteil|warteliste|freigabeausstehend|` +
		`annul|rembourse(e|s|es)?$|refus|decline|expire|desiste|neparticipepas|listedattente|` +
		`cancelad|anulad|reembolsad|rechazad|estornad|listadeespera|rimborsat|geannuleerd|afgemeld|wachtlijst|anulowan|` +
		`(参加|申込|申し込み|注文)?` + headerKey("キャンセル") + `|取消|取り消|返金済|払い戻し済|辞退|欠席|不参加|参加しない|参加しません|補欠|落選|期限切れ|已取消|已退款|` + headerKey("불참") + `|` +
		`(notvalid|ungultig|ongeldig|無効|无效|` + headerKey("취소") + `|` + headerKey("취소됨") + `|ملغ(ى|ي|اة))$|` +
		`(cancel|cancellation|refund|storno|absage|no|nein|non|false|falsch|faux|いいえ)$)`)
	comingStatus = regexp.MustCompile(`^(order|ticket|fully|wc|registration|booking|payment|commande|billet)?(` +
		`paid|unpaid|free|comp|complimentary|completed?|confirmed|registered|attending|attended|going|coming|accepted|approved|active|valid|ok|` +
		`issued|assigned|unassigned|booked|reserved|placed|purchased|sold|success(ful)?|succeeded|processing|pending(payment)?|awaitingpayment|` +
		`authori[sz]ed|ipaddress|imported|offline|invoiced|notpaid|(not)?checked(in|out)|(guest|attendee)?attending|part(ial)?(ly)?(refunded|refund|paid)|notrefunded|` +
		`bezahlt|unbezahlt|offen|ausstehend|bestatigt|angemeldet|zugesagt|zusage|nimmtteil|gultig|eingecheckt|abgeschlossen|kostenlos|` +
		`(paye|valide|confirme|inscrit|accepte|termine|present)e?|gratuit|participe|enattente(depaiement)?|` +
		`(pagad|confirmad|aprobad|aprovad|pagat|confermat)[oa]|pago|betaald|bevestigd|` +
		`(参加|出席|確定|当選|有効|未払い|(参加|申込|申し込み|受付|購入|支払|支払い|入金|決済)(済|済み|完了|確定|待ち|予定|します|する))|已付款|已确认)$|` +
		`^(yes|oui)|^(ill|iwill)(be|attend|come)`)
	moneyBack   = regexp.MustCompile(`^(fully)?(refunded|voided|chargeback)$`)
	approved    = regexp.MustCompile(`^(approved|going|session|checkedin|yes|true)$`)
	affirmative = regexp.MustCompile(`^(yes|y|x|true|1|ja|wahr|oui|vrai|si|sim|tak|да|はい|是|` + headerKey("참석") + `|[✓✔✅☑]\x{fe0f}?)$`)
	negative    = regexp.MustCompile(`^(no|n|false|0+|none|nein|falsch|non|faux|nao|nie|nee|nej|nei|ne|нет|否|いいえ|なし)$`)
	startsNo    = regexp.MustCompile(`^(?i:no|nein|non|sorry|いいえ)\s*[,、]`)
	amount      = regexp.MustCompile(`^\D{0,5}\d[\d.,' ]{0,11}\D{0,5}$`)
	date        = regexp.MustCompile(`^\d{1,4}[-/.年] ?\d{1,2}[-/.月] ?\d{1,4}|\pL{3}.* 20\d\d\b`)
)

func statusMeaning(key string) verdict {
	switch {
	case notComingStatus.MatchString(key):
		return notComing
	case comingStatus.MatchString(key) || affirmative.MatchString(key) && key != "x": // a cross may mean either
		return coming
	}
	return unclear
}

// cancels reports whether a value says more than "no". "Transferred" does not, because it may be about the payment.
func cancels(value string) bool {
	key := statusKey(value)
	return notComingStatus.MatchString(key) && !negative.MatchString(key) && !strings.HasPrefix(key, "transferred")
}

// isAbsence reports whether a header is itself a status of people who are not coming, such as "Withdrawn". "Ticket no." is a number.
func isAbsence(header string) bool {
	key := strings.TrimPrefix(headerKey(header), "is")
	found := notComingStatus.FindString(key)
	return found != "" && !negative.MatchString(key) && !strings.HasSuffix(key, "no") && (found == key || len(words(header)) == 1)
}

// judge returns the meaning of a value in a column of one of the statusFields.
func judge(c Column, value string) verdict {
	key := statusKey(value)
	if c.exported && exportedStates[key] != unclear {
		return exportedStates[key]
	}
	switch c.Field {
	case approval:
		if approved.MatchString(key) {
			return coming
		}
		return notComing
	case validity:
		if c.isStatus && moneyBack.MatchString(key) || c.affirms && cancels(value) {
			return notComing
		}
		// "Confirmed: no" may only mean "not yet".
		if v := statusMeaning(key); v == notComing || negative.MatchString(key) || startsNo.MatchString(value) || v == unclear && c.isStatus {
			return unclear
		}
		return coming
	case refund:
		if amount.MatchString(value) && strings.ContainsAny(value, "123456789") || cancellationIn(value) != "" {
			return unclear
		}
		return coming
	case cancelled:
		switch {
		case negative.MatchString(key) || strings.HasPrefix(key, "not") && !notComingStatus.MatchString(key) || strings.HasPrefix(key, "0000"):
			return coming
		case affirmative.MatchString(key) || key == headerKey(c.Header):
			return notComing
		case date.MatchString(value) && topicsOf(c.Header).any(aboutCancelling): // a refund with a date may be a partial one
			return notComing
		}
	}
	if c.Field == Status && startsNo.MatchString(value) {
		return notComing
	}
	return statusMeaning(key)
}

// reason explains that a row is skipped because of its value in the column.
func (c Column) reason(code, value string) Skipped {
	return Skipped{
		Code: code, Reason: fmt.Sprintf("%s is %.40q", cmp.Or(c.Header, c.label()), value), Column: c.Number, Header: abbreviate(c.Header), Value: abbreviate(value),
	}
}

var statusFields = []Field{Status, approval, cancelled, validity, refund}

// statusReader decides who is coming, and remembers the values that it does not understand.
type statusReader struct {
	chosen  Statuses
	answers answers
	// By column number.
	unknown map[int]*unknownStatuses
}

type unknownStatuses struct {
	tally
	values []string // the first few
}

// cancellation returns why the holder of the row's ticket is not coming. The result has no code if they are.
func (s *statusReader) cancellation(line int, r row) Skipped {
	var doubts []Column
	for _, field := range statusFields {
		for _, column := range r.layout[field] {
			value := r.cell(column)
			if value == "" {
				continue
			}
			v := judge(column, value)
			if choice, ok := s.chosen[statusKey(value)]; choice.invite {
				v = coming
			} else if ok {
				v = notComing
			}
			switch v {
			case notComing:
				return column.reason("status", value)
			case unclear:
				if !s.answers.keeps("unclear_status", column.Number, value) {
					doubts = append(doubts, column)
				}
			}
		}
	}
	for _, column := range doubts {
		if s.unknown[column.Number] == nil {
			s.unknown[column.Number] = &unknownStatuses{}
		}
		u, value := s.unknown[column.Number], r.cell(column)
		if u.add(line); len(u.values) < 5 && !slices.Contains(u.values, value) {
			u.values = append(u.values, value)
		}
	}
	return Skipped{}
}

// notices warns of the unclear values, in a list with this many tickets.
func (s *statusReader) notices(l layout, tickets int) (notices []notice.Notice) {
	for _, column := range l.columns() {
		if u := s.unknown[column.Number]; u != nil && slices.Contains(statusFields, column.Field) {
			first := shorten(u.values[0])
			n := u.notices("unclear_status", column.Number, "Rows with an unclear status in "+column.label(),
				fmt.Sprintf("They are invited. The values include %.40q.", u.values), statusFix("To skip a value's rows", first+"=skip"),
				statusFix("To invite them", first+"=invite"), columnFix("To ignore all statuses", "status="))[0]
			// Skipping a value that every row has would leave nobody.
			if (len(u.values) > 1 || u.rows < tickets) && abbreviate(first) == first {
				n = asking(n, skipFix("To skip these rows", skipChoice(s.answers.labels, column.Number, first)))
			}
			notices = append(notices, naming(n, "value", first))
		}
	}
	return notices
}

// cancellationWords suggest a cancellation in any column.
var cancellationWords = []string{
	"cancelled", "canceled", "cancelad", "refunded", "voided", "declined", "withdrawn", "withdrew", "waitlist", "wait list", "waiting list",
	"not attending", "not coming", "storniert", "abgesagt", "warteliste", "annulé", "annullat", "remboursé", "geannuleerd", "キャンセル済", "キャンセル待ち",
}

var negation = regexp.MustCompile(`\b(not|non|partially|partly|nicht|un)[ -]?$`)

// cancellationIn returns the word in a short cell that suggests a cancellation, or "".
func cancellationIn(cell string) string {
	if len(cell) < len("void") || len(cell) > 80 {
		return ""
	}
	if cell = strings.ToLower(cell); cell == "void" || cell == "キャンセル" {
		return cell
	}
	for _, word := range cancellationWords {
		if before, _, found := strings.Cut(cell, word); found && !negation.MatchString(before) {
			return word
		}
	}
	return ""
}

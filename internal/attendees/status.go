package attendees

import (
	"fmt"
	"regexp"
)

// These match the headerKey of a value. An unknown status gets an invitation, because a spare slip does less harm than a missing one.
// So does an order whose payment is pending.
var (
	notComing = regexp.MustCompile(`^(order|ticket|fully)?(` +
		`cancell?ed|refunded|declined|rejected|denied|expired|deleted|void|transferred|withdrawn|abandoned|not(attending|going|coming)|` +
		`waitlist|waitinglist|pendingapproval|approvalpending|` +
		`storniert|(zuruck)?erstattet|ruckerstattet|abgelaufen|abgelehnt|abgesagt|geloscht|nimmtnichtteil|warteliste|freigabeausstehend|` +
		`annul|rembourse(e|s|es)?$|refus|decline|expire|desiste|neparticipepas|listedattente|` +
		headerKey("キャンセル") + `|取消|取り消|返金済|払い戻し済|辞退|欠席|不参加|補欠|期限切れ|` +
		`(cancel|cancellation|refund|storno|absage|no|nein|non|false|いいえ)$)`)
	approved    = regexp.MustCompile(`^(approved|going|session|checkedin|yes|true)$`)
	affirmative = regexp.MustCompile(`^(yes|y|x|true|1|ja|wahr|oui|vrai|はい)$`)
)

// cancellation returns why the holder of the row's ticket is not coming, or "".
func (r row) cancellation() string {
	for _, field := range []Field{Status, approval, cancelled} {
		for _, column := range r.layout[field] {
			value := r.cell(column)
			key := headerKey(value)
			if key == "" {
				continue
			}
			if field == Status && notComing.MatchString(key) || field == approval && !approved.MatchString(key) ||
				field == cancelled && (affirmative.MatchString(key) || key == headerKey(column.Header)) {
				return fmt.Sprintf("%s is %.40q", column.Header, value)
			}
		}
	}
	return ""
}

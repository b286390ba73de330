package mailer

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/mail"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	gomail "github.com/wneessen/go-mail"
)

// step is the part of the dialogue at which an error occurred.
type step int

const (
	atConnect step = iota
	atGreeting
	atLogin
	atMail
	atRcpt
	atData
)

const codeClosing = 421

// anyOf returns a test for any of the regular expressions.
func anyOf(patterns ...string) func(string) bool {
	return regexp.MustCompile(strings.Join(patterns, "|")).MatchString
}

// status matches the enhanced status codes (RFC 3463) with this subject and detail, such as 5.1.1 and 4.1.1 for `1\.1`.
func status(pattern string) string { return `^\d+ #?[45]\.(?:` + pattern + `)\b` }

// These examine the result of normalise. Providers use the same status for different causes, so the words count too.
var (
	saysGreeting = anyOf(`\b(helo|ehlo)\b.*(reject|refus|invalid|denied|requires|qualified|fqdn)`, `(invalid|bad|reject\w*).* (helo|ehlo)\b`,
		`qualified host`)
	saysNoPasswords = anyOf(`basic auth`, `\bapp(lication)?([ -]specific)? password`, `smtp ?(client)? ?auth\w* is (disabled|not enabled)`)
	// At other steps, these statuses have other meanings.
	saysNoPasswordsAtLogin = anyOf(status(`7\.(4|9|14|30|139)`), `^534 `, `oauth`, `web browser`, `access rights`)
	saysWrongPassword      = anyOf(`credentials were incorrect`)
	saysLoginRequired      = anyOf(`^530 `, status(`7\.(8|9|57)`), `authentication (is )?required`, `unauthenticated senders`, `not logged in`,
		`(must|please) (be )?authenticate`, `turn on smtp auth`)

	saysSenderQuota = anyOf(status(`4\.5 .*(limit|quota)|1\.90`), `throttl`, `credits`, `submission.*(quota|mailbox ?full)`, `mailbox full.*submission`,
		`\b(send|sending|sender|daily|hourly|monthly|relay|outgoing|outbound|submission)\b.{0,20}\b(quota|limit|rate)`, `rate.?limit`,
		`(recipient|message)s? (limit|rate)`, `too (many|much) (e-?)?(mail|message|recipient)`, `per (minute|hour|day)`, `send.* too (fast|quickly)`,
		`you('ve| have) (exceeded|reached)`, `\byour (\w+ ){0,3}(quota|limit)|your mailbox is full`, `policy.*quota`, status(`7\.\d+ .*quota`))
	saysShortLimit = anyOf(`per (second|minute)`, `too (fast|quickly)`, `\brate\b|ratelimit`)
	saysLongLimit  = anyOf(`daily|hourly|monthly|\b(day|hour|month)s?\b`)
	saysReceiving  = anyOf(`receiv(e|ing) (mail|limit)`, `you (are trying|tried) to (contact|reach)`)
	saysTooLarge   = anyOf(status(`3\.4|2\.3`), `message (size|(file |is )?too (big|large))`)
	saysSender     = anyOf(status(`1\.[78]|2\.252|7\.60`), `send ?as ?denied`, `\bfrom:? (address|header|domain)`, `(bad|invalid|unknown) sender`,
		`\bsender('s)? (address|verif|domain|identity|mailbox|reject|denied|refused|unknown|not\b|is\b)`)
	saysAccount = anyOf(`\byour (\w+ )?(account|mailbox|domain|ip)\b`, `storedrv\.submission`)
	saysNoRelay = anyOf(`relay\w* (access |is )?(denied|not (permitted|allowed)|prohibited)`, `(no|not|unable to|permitted to|allowed to) relay`)
	saysPolicy  = anyOf(`spam`, `unsolicited`, `\b(spf|dkim|dmarc)\b`, `client host`, `blocked using`, `unauthori[sz]ed ip`, `bad outbound sender`,
		`not (allowed|authori[sz]ed) to send[^ ]*( mail|:|$)`, `account.*(activated|suspended|locked|paused)`, `sandbox`, `only send`)

	saysNoSuchRecipient = anyOf(status(`1\.([1-46]|10)`), `(user|recipient|mailbox)>? (is )?(unknown|not found|does not exist)`,
		`(no such|unknown|invalid) (user|recipient|mailbox)\b`, `unroute?able address`, `suppression list`,
		`recipient address rejected: (domain not found|need fully)`)
	saysBadMailbox = anyOf(status(`2\.[12]`), `mailbox (is )?(full|disabled)`, `over quota`, `^552 .*(quota|storage)`)
	saysRecipient  = anyOf(`recipient`, `storedrv\.deliver`)
	// Amazon SES gives these replies after DATA, and does not say which address it means.
	saysMalformed = anyOf(`invalid (domain name|email address)`, `(domain|local address) (contains|starts with|ends with)`, `illegal address`)

	// These decide only if nothing clearer does.
	suggestsGreeting = anyOf(`^504 5\.5\.2\b`)
	suggestsPolicy   = anyOf(status(`7\.\d+`), `policy`)
	suggestsQuota    = anyOf(status(`2\.[02]`), `quota`, `mailbox (is )?full`)
)

var addressOrURL = regexp.MustCompile(`https?://\S+|[^\s<>()\[\],;:"]+@[\pL\pN.-]*[\pL\pN]`)

// normalise returns a reply in lower case, with its addresses replaced by <from> and <recipient>. It drops other addresses, URLs and the
// recipient's domain, because their words say nothing about the cause.
func normalise(reply *textproto.Error, m *Message) string {
	text := addressOrURL.ReplaceAllStringFunc(strings.ToLower(describe(reply)), func(found string) string {
		switch found = strings.TrimPrefix(found, "'"); {
		case strings.EqualFold(found, m.To.Address):
			return "<recipient>"
		case strings.EqualFold(found, m.From.Address):
			return "<from>"
		}
		return ""
	})
	if domain := strings.ToLower(Domain(m.To)); strings.Contains(domain, ".") {
		text = strings.ReplaceAll(text, domain, "")
	}
	return text
}

// classify returns the kind and the cause of an error at MAIL, RCPT or DATA, or of a reply at an earlier step.
func classify(at step, err error, m *Message) (Kind, cause) {
	reply, ok := replyIn(err)
	if !ok {
		return temporary(at)
	}
	text := normalise(reply, m)
	if saysGreeting(text) { // Postfix refuses a name that is not in the DNS with 450
		return Fatal, badGreeting
	}
	why, known := senderCause(at, text)
	switch {
	case known && transient(err), why.code == overQuota.code && saysShortLimit(text) && !saysLongLimit(text):
		return Unavailable, why
	case known:
		return Fatal, why
	case transient(err):
		return temporary(at)
	case at >= atRcpt && saysMalformed(text) && mayBeMalformedSender(text, m):
		return Fatal, badSender
	case at >= atRcpt && saysMalformed(text), blamesRecipient(at, text):
		return BadRecipient, badRecipient
	case at == atGreeting, suggestsGreeting(text) && !saysRecipient(text):
		return Fatal, badGreeting
	case at == atLogin:
		return Fatal, badLogin
	case at == atMail:
		return Fatal, badSender
	case at == atRcpt && reply.Code/100 == 5 && (saysRecipient(text) || !suggestsPolicy(text)):
		return Refused, unclear
	case at == atData && suggestsQuota(text):
		return Fatal, overQuota
	}
	return Fatal, againstPolicy
}

func temporary(at step) (Kind, cause) {
	if at < atRcpt {
		return Unavailable, unavailable
	}
	return Deferred, deferred
}

// senderCause returns the cause of a reply that is clearly about the sender or the content. Many servers report it only at RCPT or DATA.
func senderCause(at step, text string) (cause, bool) {
	switch {
	case saysNoPasswords(text), at == atLogin && saysNoPasswordsAtLogin(text) && !saysWrongPassword(text):
		return noPasswords, true
	case saysTooLarge(text):
		return tooLarge, true
	case saysSenderQuota(text) && !saysReceiving(text):
		return overQuota, true
	case at > atLogin && saysLoginRequired(text):
		return loginRequired, true
	case saysNoRelay(text):
		return noRelay, true
	case saysPolicy(text) && !blamesRecipient(at, text):
		return againstPolicy, true
	case at > atLogin && (saysSender(text) || strings.Contains(text, "<from>") && !strings.Contains(text, "<recipient>")):
		return badSender, true
	}
	return cause{}, false
}

// blamesRecipient reports whether a reply is about the recipient's address. After DATA, a full mailbox may be the sender's.
func blamesRecipient(at step, text string) bool {
	return at >= atRcpt && !saysAccount(text) && (saysNoSuchRecipient(text) || saysBadMailbox(text) && (at == atRcpt || saysRecipient(text)))
}

// mayBeMalformedSender reports whether a reply about a malformed address may mean the sender or the address for replies.
func mayBeMalformedSender(text string, m *Message) bool {
	suspect := func(a *mail.Address) bool {
		return a != nil && (needsUTF8(a) || !IsDeliverable(a.Address) || strings.Contains(text, "'"+Domain(a)+"'"))
	}
	return suspect(m.From) || suspect(m.ReplyTo)
}

// connectFailure classifies an error of connect. A server that has never replied probably has another address, so that is fatal.
func (c *Client) connectFailure(err error, m *Message) (failure *Failure) {
	defer func() { failure.Connecting = true }()
	text := err.Error() // go-mail has error values for few of these cases
	if _, replied := replyIn(err); replied {
		at := atConnect
		if strings.HasPrefix(text, "SMTP AUTH") {
			at = atLogin
		} else if strings.HasPrefix(text, "smtp: EHLO") {
			at = atGreeting
		}
		return c.failureAt(at, err, m)
	}
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case errors.Is(err, ErrNotPublic): // the error would reveal the address behind an internal name
		return c.fail(Fatal, privateServer, "", m)
	case c.Server.mayBeBlocked(err) && c.Reached:
		return c.fail(Unavailable, blockedPort, describe(err), m)
	case c.Server.mayBeBlocked(err):
		return c.fail(Fatal, blockedPort, describe(err), m)
	case c.Reached && transient(err):
		return c.fail(Unavailable, unreachable, describe(err), m)
	case unverified:
		return c.fail(Fatal, untrusted, describe(err), m)
	case notTLS:
		return c.fail(Fatal, noImplicitTLS, "", m)
	case strings.Contains(text, "does not support STARTTLS"):
		return c.fail(Fatal, noStartTLS, "", m)
	case strings.Contains(text, "does not support SMTP AUTH"):
		return c.fail(Fatal, noLogin, "", m)
	case errors.Is(err, gomail.ErrNoSupportedAuthDiscovered): // such as a server that offers only OAuth
		return c.fail(Fatal, noPasswords, "", m)
	case strings.HasPrefix(text, "SMTP AUTH"):
		return c.fail(Fatal, badLogin, describe(err), m)
	}
	return c.fail(Fatal, unreachable, describe(err), m)
}

// mayBeBlocked reports whether an error is a failure to open a connection to one of the ports that hosting providers block.
func (s Server) mayBeBlocked(err error) bool {
	operation, ok := errors.AsType[*net.OpError](err)
	_, unknownHost := errors.AsType[*net.DNSError](err)
	return ok && operation.Op == "dial" && !unknownHost && !s.Loopback && slices.Contains([]int{25, 465, 587}, s.Port)
}

func (c *Client) failureAt(at step, err error, m *Message) *Failure {
	kind, why := classify(at, err, m)
	return c.fail(kind, why, describe(err), m)
}

func replyIn(err error) (*textproto.Error, bool) { return errors.AsType[*textproto.Error](err) }

// transient reports whether an error is a 4xx reply or a network error.
func transient(err error) bool {
	if reply, ok := replyIn(err); ok {
		return reply.Code/100 == 4
	}
	_, network := errors.AsType[net.Error](err)
	return network || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

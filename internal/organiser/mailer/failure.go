package mailer

import (
	"cmp"
	"slices"

	"pinfold/internal/organiser/notice"
)

// Kind says what a caller should do about a [Failure].
type Kind int

// The kinds of failure.
const (
	// Fatal failures would affect every message, such as a wrong password, a refused sender or an exhausted quota.
	Fatal Kind = iota
	// Unavailable means that the server accepts no messages from this sender for now.
	Unavailable
	// Deferred means that this message may be accepted later.
	Deferred
	// Unconfirmed means that the connection was lost after the whole message was sent. The server may have accepted it.
	Unconfirmed
	// BadRecipient means that the server has permanently refused this address, and clearly blames it.
	BadRecipient
	// Refused means that the server has permanently refused RCPT for an unclear reason, or cannot carry the recipient's address.
	Refused
)

// Failure says why the server did not accept a message.
type Failure struct {
	Kind Kind
	// Text is one line of valid UTF-8, of at most 500 bytes. It contains neither the password nor a personal link. It names no flag,
	// except in [NotPublicRemedy].
	Text string
	// Connecting is true if the connection or the login failed, so the message cannot be the cause.
	Connecting bool

	cause cause
}

// IsTransient reports whether the same message may be accepted later, without a change of the settings.
func (f *Failure) IsTransient() bool {
	return f.Kind == Unavailable || f.Kind == Deferred || f.Kind == Unconfirmed
}

// mayBeConnectionLimit reports whether a new connection may succeed. Servers close idle connections, and limit the messages on each.
// Some then stay connected, with a reply that reads like the sender's rate limit.
func (f *Failure) mayBeConnectionLimit() bool {
	return f.Kind == Unavailable || f.cause.code == overQuota.code
}

// Notice returns the failure with its code, and the settings that may resolve it.
func (f *Failure) Notice() notice.Notice {
	return notice.Notice{Code: cmp.Or(f.cause.code, "mail_failed"), Text: f.Text, Fixes: slices.Clone(f.cause.fixes)}
}

// Error returns the text, followed by the flags that may resolve the failure.
func (f *Failure) Error() string { return f.Notice().Error() }

// Unwrap returns the notice.
func (f *Failure) Unwrap() error { return f.Notice() }

// cause explains a failure. The problem goes before the server's reply, and the remedy after it. Together they have at most 250 bytes.
type cause struct {
	code, problem, remedy string
	fixes                 []notice.Fix
}

func fix(purpose, setting, value string) notice.Fix {
	return notice.Fix{Purpose: purpose, Setting: setting, Values: []string{value}}
}

var (
	otherServer = fix("To send through another server", "smtp", "HOST:PORT")
	otherPort   = fix("To change the host or the port", "smtp", "HOST:PORT")
	logIn       = fix("To log in", "smtp-user", "NAME")
)

// A problem may contain {user} and {sender}.
var (
	// These failures concern one message, and are listed next to its recipient.
	badRecipient = cause{code: "mail_recipient"}
	unclear      = cause{code: "mail_refused"}
	deferred     = cause{code: "mail_deferred"}
	unconfirmed  = cause{code: "mail_unconfirmed", problem: "no reply to the message, which may have been delivered"}

	unavailable = cause{code: "mail_unavailable"}
	unreachable = cause{
		"mail_connection", "cannot connect",
		"check the host and the port, and write smtps://HOST:PORT if the port starts with TLS",
		[]notice.Fix{otherPort},
	}
	blockedPort = cause{
		"mail_connection", "cannot connect",
		"if the host name is right, this computer's hosting provider or network probably blocks the mail ports 25, 465 and 587. " +
			"Use port 2525 if your mail provider offers it, or ask for the port to be unblocked",
		[]notice.Fix{fix("To use the alternative port", "smtp", "HOST:2525")},
	}
	noImplicitTLS = cause{"mail_connection", "the port does not start with TLS", "omit smtps://, or use port 465", []notice.Fix{otherPort}}
	noStartTLS    = cause{"mail_connection", "the server does not offer TLS, which is required", "use its port 587 or 465", []notice.Fix{otherPort}}
	untrusted     = cause{
		"mail_certificate", "cannot verify the server", "use the host name on the certificate, or trust its CA",
		[]notice.Fix{otherPort, fix("To trust a private CA", "smtp-ca", "FILE")},
	}
	privateServer = cause{"mail_private", ErrNotPublic.Error(), NotPublicRemedy, []notice.Fix{otherServer}}
	badGreeting   = cause{
		"mail_greeting", "the server refuses the name that this computer greets it with (EHLO)",
		"give this computer a fully qualified host name that is in the DNS, or ask the provider to accept it",
		[]notice.Fix{otherServer},
	}

	loginRequired = cause{"mail_login", "the server requires a login", "use an account that may send mail", []notice.Fix{logIn}}
	noLogin       = cause{"mail_login", "the server offers no login on this port", "use its port 587 or 465, or send without a user", []notice.Fix{otherPort}}
	badLogin      = cause{
		"mail_login", "the login as {user} failed", "check the user and the password. Some providers accept only an app password",
		[]notice.Fix{fix("To change the user", "smtp-user", "NAME"), fix("To change the password", "smtp-password-file", "FILE")},
	}
	noPasswords = cause{
		"mail_password_disabled", "the provider has disabled password login for this account, or needs an app password",
		"create an app password, ask the account's administrator to allow SMTP login, or use another provider",
		[]notice.Fix{fix("To log in with an app password", "smtp-password-file", "FILE"), otherServer},
	}

	overQuota = cause{
		"mail_quota", "the sender has reached a quota or rate limit",
		"wait until the limit resets, which can take a day, or have the provider raise it. If the sender's mailbox is full, free some space",
		[]notice.Fix{otherServer},
	}
	badSender = cause{
		code: "mail_sender", problem: "the server refuses mail from {sender}",
		remedy: "send from an address that belongs to the account, or verify this address with the provider",
	}
	noRelay = cause{
		"mail_policy", "the server does not relay this sender's mail to other domains",
		"log in with an account that may send to any address",
		[]notice.Fix{logIn, otherServer},
	}
	againstPolicy = cause{
		"mail_policy", "the provider refuses this account or its messages",
		"check that the account is active and may send bulk mail to any address, or ask the provider about this reply",
		[]notice.Fix{otherServer},
	}
	tooLarge   = cause{code: "mail_message", problem: "the message is too large for the server", remedy: "shorten the text, or use a simpler logo"}
	badMessage = cause{code: "mail_message"}
)

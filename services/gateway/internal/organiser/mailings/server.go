package mailings

import (
	"cmp"
	"context"
	"net/mail"
	"slices"
	"strings"
	"unicode"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/smtpstore"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
)

const (
	maxValue = 1024 // bytes of one setting
	maxRate  = 1_000_000
)

// SaveMailServer implements MailService.
func (h *Handler) SaveMailServer(ctx context.Context, req *gatewayv1.SaveMailServerRequest) (*gatewayv1.MailSetup, error) {
	if !slices.Contains(gate.CallerOf(ctx).Operator.Roles, access.Support) {
		return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED,
			"mail server: changing it needs the role support, because it sees every link: ask an organiser who has that role")
	}
	next, check := &vaultv1.SMTPSettings{}, h.CatchUp
	if req.HasServer() {
		var err error
		if next, err = h.parseServer(req.GetServer(), req.GetPassword()); err != nil {
			return nil, err
		}
		next.SetSavedBy(staffstore.IssuerOf(*gate.CallerOf(ctx).Operator))
		check = h.refuseIfFinished
	}
	if err := check(ctx); err != nil {
		return nil, err
	}
	if err := smtpstore.Update(ctx, h.Vault, func(stored *vaultv1.SMTPSettings) error { return replaceServer(stored, next, req.GetVersion()) }); err != nil {
		return nil, guestlist.Error(err)
	}
	if req.HasServer() {
		h.log(ctx, "an organiser saved the SMTP settings", "server", next.GetServer().GetAddress())
	} else {
		h.log(ctx, "an organiser reset the SMTP settings")
	}
	return h.GetMailSetup(ctx, nil)
}

// refuseIfFinished fails once the finish has begun, because nothing would destroy a password that is saved later.
func (h *Handler) refuseIfFinished(ctx context.Context) error {
	if err := h.CheckOpen(ctx); serve.Reason(err) != "CLOSED" {
		return err
	}
	if begun, err := lifecycle.FinishBegun(h.Vault); !begun {
		return guestlist.Error(err)
	}
	return guestlist.Refuse(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, eventmail.ErrFinished)
}

// replaceServer changes the stored settings to the next ones. If they are equal, only who saved them changes. It keeps a password only for its own host.
func replaceServer(stored, next *vaultv1.SMTPSettings, version uint32) error {
	server, password := next.GetServer(), next.GetPassword()
	if password == "" && server.GetUser() != "" && sameHost(stored.GetServer(), server) {
		password = stored.GetPassword()
	}
	stored.SetSavedBy(next.GetSavedBy())
	switch {
	case proto.Equal(stored.GetServer(), server) && stored.GetPassword() == password:
		return nil
	case stored.GetVersion() != version:
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "mail server: someone else has changed the settings: check them, then save again")
	case password == "" && server.GetUser() != "":
		return eventmail.Mistake("password", "no_password", "enter the password for this server")
	}
	stored.SetVersion(version + 1)
	if password == "" {
		stored.SetPasswordVersion(0)
	} else if password != stored.GetPassword() {
		stored.SetPasswordVersion(version + 1)
	}
	stored.SetServer(server)
	stored.SetPassword(password)
	return nil
}

// sameHost reports whether two addresses have the same owner. A certificate proves that for another port, but loopback needs none.
func sameHost(a, b *gatewayv1.MailServer) bool {
	x, errX := mailer.ParseServer(a.GetAddress())
	y, errY := mailer.ParseServer(b.GetAddress())
	return errX == nil && errY == nil && x.Host == y.Host && (x.Port == y.Port || !x.Loopback)
}

// parseServer checks the values of a form, and returns them in their stored form. It contacts no server.
func (h *Handler) parseServer(given *gatewayv1.MailServer, password string) (*vaultv1.SMTPSettings, error) {
	b := gatewayv1.MailServer_builder{
		Address: given.GetAddress(), User: given.GetUser(), Sender: given.GetSender(), ReplyTo: given.GetReplyTo(), Rate: given.GetRate(),
	}
	for field, value := range map[string]*string{"address": &b.Address, "user": &b.User, "password": &password, "sender": &b.Sender, "reply_to": &b.ReplyTo} {
		if *value = mailer.TidyPasted(*value); len(*value) > maxValue || strings.ContainsFunc(*value, func(r rune) bool { return r != '\t' && unicode.IsControl(r) }) {
			return nil, eventmail.Mistake(field, "one_line", "enter one line of at most %d bytes", maxValue)
		}
	}
	server, err := mailer.ParsePastedServer(b.Address)
	switch {
	case err != nil: // the value may contain a password
		return nil, eventmail.Mistake("address", "server_name", "enter a server name, such as smtp.example.org or smtp.example.org:465")
	case server.IsPrivate() && !h.Flags.AllowPrivate:
		return nil, eventmail.Mistake("address", "mail_private", "%v: %s", mailer.ErrNotPublic, mailer.NotPublicRemedy)
	case password != "" && b.User == "":
		return nil, eventmail.Mistake("user", "no_user", "enter the user name that belongs to the password")
	case b.Rate > maxRate:
		return nil, eventmail.Mistake("rate", "too_high", "enter at most %d", maxRate)
	case cmp.Or(b.Sender, b.User) == "" || b.Sender == "" && !strings.Contains(b.User, "@"):
		return nil, eventmail.Mistake("sender", "no_sender", "enter the address that the mail comes from")
	}
	b.Address = server.Address()
	if _, _, err := eventmail.ParseSenders(b.Build()); err != nil {
		return nil, err
	}
	return vaultv1.SMTPSettings_builder{Server: b.Build(), Password: server.PastedPassword(password)}.Build(), nil
}

// GetMailSetup implements MailService.
func (h *Handler) GetMailSetup(ctx context.Context, _ *gatewayv1.GetMailSetupRequest) (*gatewayv1.MailSetup, error) {
	var problem error
	if err := h.CheckOpen(ctx); serve.Reason(err) == "CLOSED" {
		problem = errClosed
	} else if err != nil {
		return nil, err
	} else if h.URL == "" {
		problem = eventmail.ErrNoURL
	}
	saved, err := h.Saved()
	if err != nil {
		return nil, guestlist.Error(err)
	}
	b := gatewayv1.MailSetup_builder{
		Server: saved.GetServer(), ServerVersion: saved.GetVersion(), ServerSaved: saved.HasServer(), PasswordVersion: saved.GetPasswordVersion(),
		HasFlags: h.Flags.Settings != nil, Defaults: defaultMessages(),
	}
	settings, err := h.SettingsWith(saved)
	if !b.ServerSaved {
		b.Server = &gatewayv1.MailServer{}
		if err == nil {
			b.Server = describeServer(settings)
		}
	}
	b.Server.SetRate(uint32(settings.Rate))
	if problem = cmp.Or(problem, err, h.CheckLinks(settings)); problem != nil {
		b.Problem = eventmail.ProblemOf(problem)
	}
	if err := h.CheckSendable(); err != nil {
		b.AnnouncementProblem = eventmail.ProblemOf(err)
	}
	if b.Messages, b.MessagesVersion, err = h.SavedMessages(); err != nil {
		return nil, err
	}
	return b.Build(), nil
}

func describeServer(s mailing.Settings) *gatewayv1.MailServer {
	typed := func(a *mail.Address) string {
		switch {
		case a == nil:
			return ""
		case a.Name == "":
			return a.Address
		}
		return a.Name + " <" + a.Address + ">"
	}
	return gatewayv1.MailServer_builder{Address: s.Server.Address(), User: s.Server.User, Sender: typed(s.From), ReplyTo: typed(s.ReplyTo)}.Build()
}

// refuseIfClosed is CheckOpen with a text for an organiser.
func (h *Handler) refuseIfClosed(ctx context.Context) error {
	err := h.CheckOpen(ctx)
	if serve.Reason(err) == "CLOSED" {
		return guestlist.Refuse(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, errClosed)
	}
	return err
}

var errClosed = notice.Notice{Code: "event_closed", Text: "The event has closed, so the links no longer work."}

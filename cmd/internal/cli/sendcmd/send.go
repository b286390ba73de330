// Package sendcmd implements "pinfold admin send", which emails invitations to attendees. It reads them from the output directory of
// "pinfold admin invite".
package sendcmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/i18n"
	"pinfold/internal/input/text"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/file"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The files that this command adds to the directory, besides the journal.
const (
	messageName  = "message.txt"
	reminderName = "reminder.txt"
	previewName  = "preview.html"
)

// run is one run of the command.
type run struct {
	*Flags
	addresses

	env      *cmdutil.Env
	gateway  invitecmd.Gateway
	event    invitecmd.Event
	dates    letter.Dates
	server   mailer.Server
	outbox   mailing.Outbox
	composer *letter.Composer
	message  mailing.Round
	journal  *invitecmd.Journal
	report   *report
	sharing
}

// Send previews, tests or sends the mailing, and prints a report.
func (f *Flags) Send(s *cmdutil.Env, g invitecmd.Gateway) error {
	m := &run{Flags: f, env: s, gateway: g, report: newReport(f)}
	defer m.outbox.Close()
	return cmdutil.Interrupted(m.send())
}

func (m *run) send() (err error) {
	if err := m.configure(); err != nil {
		return err
	}
	dir, err := invitecmd.OpenDirectory(m.env, m.Dir, m.event)
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := m.loadMessage(cmp.Or(dir.Language, "en")); err != nil {
		return err
	}
	if m.test != nil {
		return m.sendTest()
	}
	var deletion string
	if m.journal, deletion, err = dir.OpenJournal(m.Preview); err != nil {
		return err
	}
	defer m.journal.Close()
	again := deletion != "" && !m.Remind
	if again { // no earlier message has this digest, so everyone is due
		m.message.Resend, m.message.Digest = true, mailing.Digest(deletion, m.from, m.server)
	}
	if !m.Preview {
		if err := dir.BeginMailing(m.env, m.gateway, m.journal); err != nil {
			return err
		}
	}
	queue, err := m.choose(dir.Invitations)
	if err != nil {
		return err
	}
	if m.Preview {
		return m.preview(queue)
	}
	if err = cmdutil.Interrupted(m.deliver(queue)); err == nil && again && m.report.Remaining == 0 {
		err = dir.FinishResend()
	}
	if m.report.Remaining > 0 && err != nil {
		err = fmt.Errorf("%s; %d not sent yet: run the same command again to continue", strings.TrimSuffix(err.Error(), "."), m.report.Remaining)
	} else if n := len(m.report.Rejected); n > 0 && err == nil {
		err = fmt.Errorf("%d of the messages could not be sent: correct the addresses and import the list again, or hand out slips", n)
	}
	if err != nil {
		m.report.Error = err.Error()
	}
	return cmp.Or(err, m.report.print(m.env))
}

// configure reads the flags and describes the event.
func (m *run) configure() (err error) {
	if m.addresses, err = m.Flags.addresses(); err != nil {
		return err
	}
	if m.Preview {
		m.server, _ = mailer.ParseServer(m.SMTP) // only for the digest
	} else if m.server, err = m.Server(); err != nil {
		return err
	}
	if m.event, err = m.gateway.Event(m.env); err != nil {
		return err
	}
	if m.event.URL == "" {
		return invitecmd.ErrNoURL
	}
	if m.dates, err = m.readDates(); err != nil {
		return err
	}
	if err := m.checkLinks(); err != nil {
		return err
	}
	if m.from != nil && m.from.Name == "" {
		m.from, err = mailer.NewAddress(m.event.Look.Name, m.from.Address)
	}
	return err
}

func (m *run) readDates() (d letter.Dates, err error) {
	err = m.gateway.Call(m.env, func(ctx context.Context, o *client.Operator) error {
		games, err := gatewayv1.NewGatewayServiceClient(o).GetGames(ctx, &gatewayv1.GetGamesRequest{})
		if d.Opens, d.Closes = fact.UnixMilli(games.GetOpensMs()), fact.UnixMilli(games.GetClosesMs()); d.Opens != 0 || d.Closes != 0 {
			d.Zone, err = cmdutil.ZoneAt(ctx, o)
		}
		return invitecmd.CallError(err)
	})
	return d, err
}

// checkLinks refuses to mail links that phones cannot open. A server on loopback may be a trial's mail catcher, so that gets a warning.
func (m *run) checkLinks() error {
	for _, warning := range m.event.LinkWarnings() {
		if !m.Preview && m.test == nil && !m.server.Loopback {
			return errors.New("nothing was sent. " + warning)
		}
		m.warn(warning)
	}
	return nil
}

// loadMessage creates the message files if necessary, and reads the one for this mailing.
func (m *run) loadMessage(language string) error {
	invitation, reminder := filepath.Join(m.Dir, messageName), filepath.Join(m.Dir, reminderName)
	if err := cmp.Or(writeDefault(invitation, language, false), writeDefault(reminder, language, true)); err != nil {
		return err
	}
	path := invitation
	if m.Remind {
		path = reminder
	}
	m.report.MessageFile = path
	content, err := text.ReadFile(path, maxMessage)
	if err != nil {
		return err
	}
	message, err := letter.ParseMessage(content) // first, so that an error names the file's own line
	if err == nil {
		content = letter.FillDates(content, m.dates.In(language))
		message, err = letter.ParseMessage(content)
	}
	if err != nil {
		return fmt.Errorf("%s: %w; deleting the file restores the default message", path, err)
	}
	m.message = mailing.Round{Number: m.round(), Digest: mailing.Digest(content, m.from, m.server), Resend: m.Resend, RetryRejected: m.RetryRejected}
	m.composer, err = letter.NewComposer(m.event.Look, language, message)
	return err
}

const maxMessage = 64 << 10

// writeDefault writes the default message, unless the organiser has edited the file. An unedited file follows the directory's language.
func writeDefault(path, language string, reminder bool) error {
	content, err := file.Read(path, maxMessage)
	inOtherLanguage := slices.ContainsFunc(i18n.Languages(), func(other string) bool {
		text := letter.DefaultMessage(other, reminder) // earlier releases wrote it without the dates
		return other != language && (string(content) == text || string(content) == letter.FillDates(text, ""))
	})
	if !errors.Is(err, fs.ErrNotExist) && !inOtherLanguage {
		return nil
	}
	return writeFile(path, letter.DefaultMessage(language, reminder))
}

func writeFile(path, content string) error {
	return file.Replace(path, 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, content)
		return err
	})
}

func (m *run) preview(queue []*recipient) error {
	sample, err := m.composer.Sample(m.event.URL)
	if err != nil {
		return err
	}
	p := &preview{File: filepath.Join(m.Dir, previewName), Subject: sample.Subject, Text: sample.Text, Recipients: []person{}}
	for _, r := range queue {
		p.Recipients = append(p.Recipients, r.person(""))
	}
	if err := writeFile(p.File, letter.Standalone(sample)); err != nil {
		return err
	}
	m.report.Preview = p
	return m.report.print(m.env)
}

func (m *run) sendTest() error {
	sample, err := m.composer.Sample(m.event.URL)
	if err != nil {
		return err
	}
	message := &mailer.Message{Content: sample, From: m.from, ReplyTo: m.replyTo, To: m.test, ID: rand.Text()}
	if err := m.outbox.Try(m.env.Ctx, mailing.Test, func() (mailing.Settings, *mailer.Message, error) {
		return mailing.Settings{Server: m.server}, message, nil
	}); err != nil {
		return cmp.Or(m.env.Ctx.Err(), mailing.ServerError(m.server, err))
	}
	if advice, ok := mailer.AdviceAfterTest(m.from, m.test); ok {
		m.warn(advice.Error())
	}
	m.report.Test = m.test.Address
	return m.report.print(m.env)
}

func (m *run) warn(warning string) {
	m.report.Warnings = append(m.report.Warnings, warning)
	fmt.Fprintln(m.env.Stderr, warning) // the report may be hours away
}

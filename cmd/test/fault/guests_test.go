package fault

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/backupcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/testseed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var guestSeeds = flag.Int("guest-seeds", 1, "number of seeds for TestGuestModel")

// TestGuestModel changes the guest list and injects faults in a seeded order, while two gateway processes mail it through an SMTP server.
// In the end everyone has had their working link, once apart from messages in flight, and no link has reached another person.
func TestGuestModel(t *testing.T) {
	t.Parallel()
	for i := range *guestSeeds {
		seed := testseed.Default() + uint64(i)
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := newGuestModel(t, seed)
			steps := []struct {
				name string
				do   func()
			}{
				{"kill the sender", m.killSender},
				{"import from two clients", m.importTwice},
				{"transfer a ticket", m.transfer},
				{"transfer a ticket", m.transfer},
				{"change an address", m.changeAddress},
				{"change an address", m.changeAddress},
				{"refund a ticket", m.refund},
				{"delete a guest", m.deleteGuest},
				{"delete guests who are joining", m.deleteDuringJoins},
				{"undo an import", m.undoImport},
				{"undo an import during a crash", m.undoDuringCrash},
				{"pause", m.pause},
				{"back up", m.backUp},
				{"restore", m.restore},
			}
			m.rng.Shuffle(len(steps), func(a, b int) { steps[a], steps[b] = steps[b], steps[a] })
			for _, step := range steps {
				m.sendSome()
				t.Log(step.name)
				step.do()
			}
			m.finish()
		})
	}
}

// ticket is a row of the list. No name or address is used twice.
type ticket struct {
	id          int
	name, email string
	refunded    bool
}

type guestModel struct {
	t       *testing.T
	rng     *rand.Rand
	program string
	smtp    *smtptest.Server
	// The SMTP server receives each message, reports its sender and recipient, and replies only when it may proceed.
	arrivals chan arrival
	proceed  chan struct{}
	inFlight *arrival

	data, backups, directory, token string
	nats                            *natsd.Embedded
	gateways                        [2]*gatewayProcess
	organiser                       *client.Operator
	conn                            *client.Gateway

	people    int
	lists     map[string][]*ticket // Attendees is imported by the API, and Speakers by the command
	nameAt    map[string]string    // by address
	dead      map[string]bool      // addresses to which no new message may go
	mayRepeat map[string]int       // by address
	deleted   []string             // the links of deleted guests
}

type arrival struct{ from, to string }

type gatewayProcess struct {
	*exec.Cmd
	address, data string
	log           harness.Buffer
}

func newGuestModel(t *testing.T, seed uint64) *guestModel {
	m := &guestModel{
		t: t, rng: rand.New(rand.NewPCG(seed, 0)), program: harness.AsProgram(t, t.TempDir(), "pinfold"),
		smtp: smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS}), arrivals: make(chan arrival), proceed: make(chan struct{}),
		data: t.TempDir(), backups: filepath.Join(t.TempDir(), "backups"), directory: filepath.Join(t.TempDir(), "speakers"),
		lists: map[string][]*ticket{}, nameAt: map[string]string{}, dead: map[string]bool{}, mayRepeat: map[string]int{},
	}
	var from string
	m.smtp.Follow(func(step smtptest.Step, address string) error {
		switch step {
		case smtptest.Mail:
			from = address
		case smtptest.Stored:
			select {
			case m.arrivals <- arrival{from, address}:
				select {
				case <-m.proceed:
				case <-t.Context().Done():
				}
			case <-t.Context().Done():
			}
		}
		return nil
	})
	harness.CopyAll(t, harness.SecretsOf(t), m.keys())
	m.start("--begin")
	t.Cleanup(m.stop)
	m.add("Attendees", 66)
	m.add("Speakers", 10)
	m.importAll()
	m.backUp()
	m.startMailing()
	return m
}

func (m *guestModel) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *guestModel) call(f func(context.Context) error) {
	m.t.Helper()
	m.must(client.Persist(m.t.Context(), f, nil))
}

func (m *guestModel) keys() string { return filepath.Join(m.data, "keys") }

// start starts NATS and the gateways. The data directory has the layout of "pinfold up", which can be restored without a wait.
func (m *guestModel) start(first string) {
	var err error
	m.nats, err = natsd.StartEmbedded(filepath.Join(m.data, "log"), -1, slog.New(slog.DiscardHandler))
	m.must(err)
	for n, flag := range []string{first, "--join"} {
		m.gateways[n] = &gatewayProcess{address: harness.FreeAddress(m.t), data: m.t.TempDir()}
		m.startGateway(n, flag)
	}
	token := harness.MustRun(m.t, "admin", "token", "--role", "register", "--organiser", "--name", "organiser", "--key", filepath.Join(m.keys(), "operator.key"))
	m.token = harness.WriteFile(m.t, filepath.Join(m.t.TempDir(), "token"), token)
	m.conn, err = client.Dial(m.addresses())
	m.must(err)
	m.organiser = m.conn.Operator(client.TokenFile(m.token))
}

func (m *guestModel) addresses() string { return m.gateways[0].address + "," + m.gateways[1].address }

func senderOf(n int) string { return fmt.Sprintf("gateway%d@example.org", n) }

func (m *guestModel) startGateway(n int, flag string) {
	g := m.gateways[n]
	g.Cmd = exec.CommandContext(m.t.Context(), m.program, "gateway", flag, "--nats", m.nats.URL(), "--data", g.data, "--secrets", m.keys(),
		"--listen", g.address, "--http=", "--admin=", "--public-url", "https://pins.example.org",
		"--smtp", m.smtp.Address, "--smtp-ca", m.smtp.CAFile, "--mail-from", senderOf(n), "--mail-rate", "1000000")
	g.Stderr = &g.log
	m.must(g.Start())
	ctx, cancel := context.WithTimeout(m.t.Context(), harness.Timeout)
	defer cancel()
	if err := cmdutil.AwaitServing(ctx, g.address); err != nil {
		m.t.Fatal(err, g.log.String())
	}
}

func (g *gatewayProcess) kill() {
	_ = g.Process.Kill() // it may have ended
	_ = g.Wait()
}

func (m *guestModel) stop() {
	_ = m.conn.Close()
	for _, g := range m.gateways {
		if g.kill(); m.t.Failed() {
			m.t.Logf("%s", harness.Tail([]byte(g.log.String()), 3000))
		}
		if log := g.log.String(); strings.Contains(log, "@host") || strings.Contains(log, "pin=") {
			m.t.Errorf("the log has an address or a link: %s", log)
		}
	}
	m.nats.Stop()
}

// newHolder gives a ticket to a new person.
func (m *guestModel) newHolder(t *ticket) {
	word := func() string {
		letters := make([]byte, 8)
		for i := range letters {
			letters[i] = 'a' + byte(m.rng.IntN(26))
		}
		return strings.ToUpper(string(letters[:1])) + string(letters[1:])
	}
	t.name = word() + " " + word()
	m.newAddress(t)
}

func (m *guestModel) newAddress(t *ticket) {
	m.people++
	t.email = fmt.Sprintf("%08x@host%d.example.org", m.rng.Uint32(), m.people)
	m.nameAt[t.email] = t.name
}

func (m *guestModel) add(list string, n int) {
	for range n {
		t := &ticket{id: 1000 + m.people}
		m.newHolder(t)
		m.lists[list] = append(m.lists[list], t)
	}
}

func (m *guestModel) file(list string) []byte {
	file := []byte("Order #,Attendee #,Name,Email,Attendee Status\n")
	for _, t := range m.lists[list] {
		file = fmt.Appendf(file, "%d,%[1]d,%s,%s,%s\n", t.id, t.name, t.email, map[bool]string{false: "Attending", true: "Refunded"}[t.refunded])
	}
	return file
}

// importAttendees previews and applies until no other import gets in between.
func (m *guestModel) importAttendees() error {
	file, options := m.file("Attendees"), gatewayv1.ImportOptions_builder{List: "Attendees", Sync: true}.Build()
	for {
		err := client.Persist(m.t.Context(), func(ctx context.Context) error {
			preview, err := m.organiser.PreviewImport(ctx, file, options)
			if err == nil {
				_, err = m.organiser.ApplyImport(ctx, file, options, preview.GetToken())
			}
			return err
		}, nil)
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_STALE {
			return err
		}
	}
}

func (m *guestModel) importSpeakers() {
	path := harness.WriteFile(m.t, filepath.Join(m.t.TempDir(), "speakers.csv"), string(m.file("Speakers")))
	harness.MustRun(m.t, "admin", "invite", path, "--out", m.directory, "--sync", "--yes", "--gateway", m.addresses(), "--token", m.token)
}

func (m *guestModel) importAll() {
	m.must(m.importAttendees())
	m.importSpeakers()
}

// importTwice adds people while two clients import one list and the command imports the other, from a directory that may be lost.
func (m *guestModel) importTwice() {
	m.add("Attendees", 5)
	m.add("Speakers", 2)
	if m.rng.IntN(2) == 0 {
		m.must(os.RemoveAll(m.directory))
	}
	var clients sync.WaitGroup
	defer clients.Wait()
	for range 2 {
		clients.Go(func() {
			if err := m.importAttendees(); err != nil {
				m.t.Error(err)
			}
		})
	}
	m.importSpeakers()
}

// changeTicket changes a random ticket and imports the lists. From then on its earlier address must get no new message.
func (m *guestModel) changeTicket(change func(*ticket)) {
	list := m.lists[[]string{"Attendees", "Speakers"}[m.rng.IntN(2)]]
	list = slices.DeleteFunc(slices.Clone(list), func(t *ticket) bool { return t.refunded })
	t := list[m.rng.IntN(len(list))]
	earlier := t.email
	change(t)
	m.importAll()
	m.dead[earlier] = true
}

func (m *guestModel) transfer()      { m.changeTicket(m.newHolder) }
func (m *guestModel) changeAddress() { m.changeTicket(m.newAddress) }
func (m *guestModel) refund()        { m.changeTicket(func(t *ticket) { t.refunded = true }) }

func (m *guestModel) startMailing() {
	m.call(func(ctx context.Context) error { _, err := m.organiser.StartMailing(ctx, nil); return err })
}

func (m *guestModel) mailing() (state *gatewayv1.Mailing) {
	m.call(func(ctx context.Context) (err error) { state, err = m.organiser.Mailing(ctx); return err })
	return state
}

func (m *guestModel) receive(a arrival) {
	if m.inFlight = &a; m.dead[a.to] {
		m.t.Errorf("%s was mailed after their ticket had changed", a.to)
	}
}

func (m *guestModel) reply() {
	if m.inFlight != nil {
		m.proceed <- struct{}{}
	}
	m.inFlight = nil
}

// sendSome lets a few messages through, and holds the next one in flight.
func (m *guestModel) sendSome() {
	for range 1 + m.rng.IntN(4) {
		m.reply()
		harness.Await(m.t, "a message", m.poll)
	}
}

// poll reports whether a message is in flight.
func (m *guestModel) poll() bool {
	select {
	case a := <-m.arrivals:
		m.receive(a)
	default:
	}
	return m.inFlight != nil
}

func (m *guestModel) sender() int {
	return slices.Index([]string{senderOf(0), senderOf(1)}, m.inFlight.from)
}

func (m *guestModel) killSender() {
	n := m.sender()
	m.gateways[n].kill()
	m.mayRepeat[m.inFlight.to]++
	m.sendSome()
	if m.inFlight.from == senderOf(n) {
		m.t.Error("the other gateway has not taken over")
	}
	m.startGateway(n, "--join")
}

func (m *guestModel) pause() {
	m.call(func(ctx context.Context) error { _, err := m.organiser.PauseMailing(ctx); return err })
	m.reply()
	m.resume()
}

func (m *guestModel) resume() (plan *gatewayv1.MailingPlan) {
	m.call(func(ctx context.Context) (err error) { plan, err = m.organiser.ResumeMailing(ctx, false); return err })
	return plan
}

func (m *guestModel) withdrawals() (files []string) {
	for _, g := range m.gateways {
		files = append(files, filepath.Join(g.data, "withdrawals"))
	}
	return files
}

// backUp does not rotate the key, which would wait half a minute for a killed gateway.
func (m *guestModel) backUp() {
	nc, err := m.nats.Connect()
	m.must(err)
	defer nc.Close()
	job := backupcmd.Job{Games: "tokyo2020", Keys: m.keys(), Lists: m.withdrawals(), Out: m.backups, KeepKey: true, Logger: slog.New(slog.DiscardHandler)}
	_, err = job.Run(m.t.Context(), nc, nc)
	m.must(err)
}

// restore loses the cluster, and follows the steps of the manual.
func (m *guestModel) restore() {
	m.stop()
	m.reply()
	lostKeys := m.keys()
	m.data = m.t.TempDir()
	harness.CopyAll(m.t, lostKeys, m.keys())
	harness.MustRun(m.t, "restore", m.backups, "--data", m.data, "--withdrawals", m.withdrawals()[0], "--withdrawals", m.withdrawals()[1])
	m.start("--join")
	m.checkDeleted()
	m.importAll()
	m.call(func(ctx context.Context) error {
		without := gatewayv1.GuestSelection_builder{States: []gatewayv1.GuestState{gatewayv1.GuestState_GUEST_STATE_NO_LINK}}.Build()
		_, err := m.organiser.ChangeGuests(ctx, without, gatewayv1.GuestAction_GUEST_ACTION_NEW_LINK)
		return err
	})
	var plan *gatewayv1.MailingPlan
	if state := m.mailing(); m.poll() || state.GetState() == gatewayv1.MailingState_MAILING_STATE_RUNNING {
		m.t.Fatalf("the restored event is sending: %v", state)
	} else if state.GetState() == gatewayv1.MailingState_MAILING_STATE_PAUSED {
		plan = m.resume()
	} else { // the backup is older than the mailing
		m.call(func(ctx context.Context) (err error) { plan, err = m.organiser.StartMailing(ctx, nil); return err })
	}
	if !slices.ContainsFunc(plan.GetNotices(), func(n *gatewayv1.Notice) bool { return n.GetCode() == "mail_may_repeat" }) {
		m.t.Errorf("got no warning of repeated messages: %v", plan.GetNotices())
	}
	for _, g := range plan.GetRecipients() {
		m.mayRepeat[g.GetAttendee().GetEmail()]++
	}
}

var mailedLink = regexp.MustCompile(`https://\S+#pin=\w+`)

func codeIn(link string) string { return link[strings.Index(link, "=")+1:] }

func (m *guestModel) inspect(link string) (r *gatewayv1.InspectCodeResponse, err error) {
	err = client.Persist(m.t.Context(), func(ctx context.Context) (err error) {
		r, err = gatewayv1.NewAccountServiceClient(m.conn.Conn()).InspectCode(ctx, gatewayv1.InspectCodeRequest_builder{Code: codeIn(link)}.Build())
		return err
	}, nil)
	return r, err
}

func (m *guestModel) finish() {
	for m.reply(); m.mailing().GetState() == gatewayv1.MailingState_MAILING_STATE_RUNNING; m.reply() {
		m.poll()
	}
	m.checkDeleted()
	copies, addressOf := map[string]int{}, map[string]string{}
	for _, message := range m.smtp.Take(m.t) {
		link, to := mailedLink.FindString(message.Text), message.Recipient
		if copies[link]++; copies[link] > 1+m.mayRepeat[to] || copies[link] > 1 && addressOf[link] != to || message.To.Name != m.nameAt[to] {
			m.t.Errorf("%v got copy %d of a link that %q had", message.To, copies[link], addressOf[link])
		}
		addressOf[link] = to
	}
	working := map[string]int{} // by address
	for link, to := range addressOf {
		r, err := m.inspect(link)
		if err != nil {
			continue
		}
		if working[to]++; r.GetInvitedName() != m.nameAt[to] || m.dead[to] {
			m.t.Errorf("%s (%s) has a working link of %s", to, m.nameAt[to], r.GetInvitedName())
		}
	}
	for _, t := range slices.Concat(m.lists["Attendees"], m.lists["Speakers"]) {
		if !t.refunded && working[t.email] != 1 {
			m.t.Errorf("%+v has %d working links", t, working[t.email])
		}
	}
	m.t.Logf("%d links were mailed, of which %d work", len(addressOf), len(working))
}

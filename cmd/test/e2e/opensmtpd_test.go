//go:build long

package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/testkit/eventtest"
)

// smtpdConfig sets no limit and has no relay action: every message goes to one local maildir.
const smtpdConfig = `listen on 127.0.0.1 port %s hostname mail.example.org
table everyone { "@" = nobody }
action store maildir "/var/spool/test/inbox" virtual <everyone>
match from local for any action store
`

// smtpdScript runs in its own mount namespace. It hides the machine's resolver, mail queue and control socket, whose paths are fixed.
const smtpdScript = `cd "$0"
echo 'lookup file' >resolv.conf
mount --bind resolv.conf /etc/resolv.conf
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs -o mode=755 tmpfs /var/spool
mount --bind --mkdir . /var/spool/test
chmod 755 .
install -d -o nobody inbox
exec /usr/sbin/smtpd -d -f "$0/smtpd.conf"
`

// startOpenSMTPD returns the server's address, and the directory of the delivered messages.
func startOpenSMTPD(t *testing.T) (address, inbox string) {
	t.Helper()
	if _, err := os.Stat("/usr/sbin/smtpd"); err != nil || os.Geteuid() != 0 {
		t.Fatal("this test needs root and Debian's package opensmtpd")
	}
	address, dir := harness.FreeAddress(t), t.TempDir()
	_, port, err := net.SplitHostPort(address)
	eventtest.NoError(t, err)
	harness.WriteFile(t, filepath.Join(dir, "smtpd.conf"), fmt.Sprintf(smtpdConfig, port))
	smtpd := harness.NewProcess(t, "unshare", "--mount", "sh", "-ec", smtpdScript, dir)
	smtpd.Start(t)
	t.Cleanup(func() { smtpd.Stop(t) })
	eventtest.Await(t, "OpenSMTPD", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return address, filepath.Join(dir, "inbox", "new")
}

// TestOpenSMTPD sends invitations from a gateway, and reminders with the command. OpenSMTPD accepts 100 messages on a connection.
func TestOpenSMTPD(t *testing.T) {
	const guests = 250
	address, inbox := startOpenSMTPD(t)
	wantEach := func(want int) {
		t.Helper()
		var files []os.DirEntry
		eventtest.Await(t, "the deliveries", func() bool {
			files, _ = os.ReadDir(inbox) // the first delivery creates it
			return len(files) >= want*guests
		})
		received := map[string]int{}
		for _, f := range files {
			data, err := os.ReadFile(filepath.Join(inbox, f.Name()))
			eventtest.NoError(t, err)
			m, err := smtptest.Parse(data)
			eventtest.NoError(t, err)
			if received[m.To.Address]++; received[m.To.Address] > want || !eventtest.MailedLink.MatchString(m.Text) {
				t.Fatalf("%v got a duplicate, or no link: %s", m.To, m.Text)
			}
		}
	}

	binary, dir := harness.BuildBinary(t), filepath.Join(t.TempDir(), "invitations")
	e := startTwoMailGateways(t, gatewayProcesses(binary), &smtptest.Server{Address: address}, "--mail-rate", "1000000")[0]
	admin := func(args ...string) {
		t.Helper()
		args = append([]string{"admin"}, append(args, "--gateway", e.At.Gateway, "--token", e.At.Token)...)
		if out, err := exec.CommandContext(t.Context(), binary, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
	}
	admin("invite", harness.WriteFile(t, dir+".csv", eventtest.GuestHeader+eventtest.GuestRows(guests)), "--yes", "--out", dir)
	_, err := e.Host.StartMailing(t.Context(), nil)
	e.Must(err)
	if m := e.Settled(); m.GetSent() != guests || m.HasProblem() {
		t.Fatalf("got %v", m)
	}
	wantEach(1)
	admin("send", dir, "--remind", "--from", "team@example.org", "--smtp", address, "--rate", "1000000", "--retry-for", "1m")
	wantEach(2)
}

//go:build docker

package docker

import (
	"crypto/tls"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const smtpHost, smtpUser, smtpPassword = "smtp", "team", "pa$$ word"

// mailEnvironment gives a cluster the SMTP server that checkMail starts.
var mailEnvironment = []string{
	"PINFOLD_PUBLIC_URL=https://pins.example.org", "PINFOLD_MAIL_FROM=Harbour Days <team@example.org>", "PINFOLD_SMTP=" + smtpHost + ":2525",
	"PINFOLD_SMTP_USER=" + smtpUser, "PINFOLD_SMTP_PASSWORD=" + smtpPassword, "PINFOLD_SMTP_CA=/certs/ca.crt",
}

// organiser returns a client with the organiser permission.
func (c *containers) organiser(t *testing.T) *client.Operator {
	t.Helper()
	token := docker(t, "run", "--rm", "--network", "none", "--user", "0:0", "--volume", c.folder+":/cluster:ro", image(),
		"admin", "token", "--role", "register", "--organiser", "--name", "organiser", "--key", "/cluster/operator.key", "--output", "json")
	var issued struct{ Token string }
	check(t, json.Unmarshal([]byte(token[strings.Index(token, "{"):]), &issued))
	gateways, _ := c.dial(t)
	return gateways.Operator(func() (string, error) { return issued.Token, nil })
}

// checkMail mails an invitation to an SMTP server on the cluster's network, over TLS with a certificate from the cluster's CA.
func (c *containers) checkMail(t *testing.T) {
	server := c.startSMTP(t)
	organiser := c.organiser(t)

	guest, err := organiser.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: "Ana Silva", Email: "ana@example.org"}.Build())
	check(t, err)
	_, err = organiser.StartMailing(t.Context(), nil)
	check(t, err)
	harness.Await(t, "the mailing", func() bool {
		mailing, err := organiser.Mailing(t.Context())
		if err != nil || mailing.HasProblem() {
			t.Fatalf("got the mailing %v, %v\n%s", mailing, err, docker(t, "logs", server))
		}
		return mailing.GetSent() == 1
	})

	var received struct{ To, Data string }
	harness.Await(t, "the message in the SMTP server's log", func() bool {
		line, err := exec.Command("docker", "logs", server).Output()
		return err == nil && json.Unmarshal(line, &received) == nil
	})
	message, err := smtptest.Parse([]byte(received.Data))
	check(t, err)
	if received.To != "ana@example.org" || guest.GetLink() == "" || !strings.Contains(message.Text, guest.GetLink()) {
		t.Errorf("%s got %q, want Ana's link %q", received.To, message.Text, guest.GetLink())
	}
}

// startSMTP runs testdata/smtpd in a container until the test ends, and returns the container's name.
func (c *containers) startSMTP(t *testing.T) string {
	t.Helper()
	program, name := filepath.Join(t.TempDir(), "smtpd"), c.name+"-smtp"
	build := exec.Command("go", "build", "-trimpath", "-ldflags", "-s -w", "-o", program, "./testdata/smtpd")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build smtpd: %v\n%s", err, output)
	}
	ca, err := tls.LoadX509KeyPair(filepath.Join(c.folder, "certs", "ca.crt"), filepath.Join(c.folder, "certs", "ca.key"))
	check(t, err)
	pair := writePair(t, certify(t, smtpHost, ca.Leaf, ca.PrivateKey))

	// With the labels, Compose removes the container as an orphan if a killed test has left it.
	docker(t, "run", "--detach", "--name", name, "--network", c.name+"_default", "--network-alias", smtpHost,
		"--label", projectLabel+c.name, "--label", serviceLabel+smtpHost, "--label", "com.docker.compose.oneoff=False",
		"--volume", program+":/smtpd:ro", "--volume", pair+":/pair.pem:ro", "--entrypoint", "/smtpd", image(), ":2525", "/pair.pem", smtpUser, smtpPassword)
	t.Cleanup(func() { docker(t, "rm", "--force", name) })
	harness.Await(t, "the SMTP server", func() bool { return strings.Contains(docker(t, "logs", name), "listening") })
	return name
}

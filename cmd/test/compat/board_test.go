package compat

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// boardResults is what a release reported about an event that was organised through the board's API.
type boardResults struct {
	Dir         string // where the fixture was recorded
	Sessions    map[string]client.Kept
	Staff       map[string]string // enrolment ids by label
	SMTP        string            // the saved address of the mail server
	Poster      string            // its code
	Invitation  string            // the code that Cho was mailed
	Unsubscribe string            // the path of the link in Ada's notice

	InPlace, Restored boardState
}

type boardState struct {
	Reads []exchange
	Uses  object // the results of [boardResults.use], after Reads
}

const (
	boardGames   = "regate"
	smtpPassword = "mot de passe é"
	adaAddress   = "ada.private@example.org"
)

func TestBoardRecords(t *testing.T) {
	eachRelease(t, "board", writeBoard, func(t *testing.T, f fixture, want boardResults) {
		// The subtests run in turn, because both need the saved address of the mail server.
		subtest := func(name string, state boardState, serve func(t *testing.T, dir string, flags ...string) *server) {
			t.Run(name, func(t *testing.T) {
				dir, smtp := f.unpack(t), startSavedSMTP(t, want.SMTP)
				relocate(t, want.Dir, dir)
				s := serve(t, dir, "--smtp-allow-private").asOrganiser(t, dir)
				s.replay(t, want.Sessions, state.Reads)
				s.checkTeamPicture(t, pictureTeam)
				compare(t, "uses", want.use(t, s, smtp), state.Uses)
			})
		}
		subtest("in place", want.InPlace, up)
		subtest("restored with the key copy", want.Restored, restoreEvent)
	})
}

// asOrganiser adds the organiser permission to the server's token.
func (s *server) asOrganiser(t *testing.T, dir string) *server {
	s.token = strings.TrimSpace(string(run(t, dir, "admin token --data data --name organiser --role register,support,audit,direct --organiser")))
	return s
}

// replay repeats recorded reads.
func (s *server) replay(t *testing.T, sessions map[string]client.Kept, reads []exchange) {
	t.Helper()
	ask := s.asker(t, sessions)
	for _, e := range reads {
		compare(t, fmt.Sprintf("%s %s(%s)", e.As, e.Method, encode(t, e.Request)), ask(e), e.Response)
	}
}

// startSavedSMTP starts a mail server that needs the saved password. It waits until the address is free, so that no mail reaches
// another test's server.
func startSavedSMTP(t *testing.T, address string) *smtptest.Server {
	smtp := smtptest.Start(t, smtptest.Options{User: "team", Password: smtpPassword})
	var listener net.Listener
	eventually(t, address+" to be free", func() bool {
		var err error
		listener, err = net.Listen("tcp", address)
		return err == nil
	})
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // the gateway reports a lost connection
		_ = to.Close()
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			if backend, err := net.Dial("tcp", smtp.Address); err == nil {
				go forward(backend, conn)
				go forward(conn, backend)
			}
		}
	}()
	return smtp
}

// staffBrowser returns a browser whose key derives from the label.
func staffBrowser(label string) *harness.StaffBrowser {
	return &harness.StaffBrowser{Signer: access.NewSigner(sha256.Sum256([]byte(label))), Epoch: 1}
}

var mailedCode = regexp.MustCompile(`#\w+=[\w-]+`)

// use returns the results of actions that depend on stored state that no query shows, such as keys, passwords and taken places.
func (want boardResults) use(t *testing.T, s *server, smtp *smtptest.Server) object {
	staff := object{}
	for label, id := range want.Staff {
		b := staffBrowser(label)
		b.StaffMember = gatewayv1.StaffMember_builder{Id: id, Games: boardGames}.Build()
		err := b.Renew(t, s.Conn())
		if client.ReasonOf(err) == gatewayv1.Reason_REASON_EPOCH_CHANGED { // after the restore
			b.Epoch++
			err = b.Renew(t, s.Conn())
		}
		staff[label] = outcome(err)
	}

	var mailed []string
	s.mail(t)
	for _, m := range smtp.Take(t) {
		mailed = append(mailed, fmt.Sprint(m.Recipient, ": ", m.Subject))
	}
	slices.Sort(mailed)

	check(t, s.EmailLink(t.Context(), adaAddress))
	link := mailedCode.FindString(nextMessage(t, smtp).Text)
	signedIn := must(s.redeem(t, "ada-by-mail", seededPin(90), must(client.ParseCode("https://pins.example.org/"+link))(t)))(t)
	page, _ := fetch(t, http.MethodGet, s.url+want.Unsubscribe, nil, "")
	form := http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	oneClick, _ := fetch(t, http.MethodPost, s.url+want.Unsubscribe, form, "List-Unsubscribe=One-Click")
	choices := must(signedIn.Email(t.Context()))(t).GetChoices()

	var joins []string
	for i, code := range []string{want.Invitation, want.Poster, want.Poster} {
		_, err := s.redeem(t, fmt.Sprint("newcomer ", i), seededPin(byte(91+i)), code)
		joins = append(joins, outcome(err))
	}

	branding := s.call(t, s.token, "BrandingService/GetBranding", object{})
	for _, team := range branding["teams"].([]any) {
		team.(object)["aliases"] = fmt.Sprintf("%x", sha256.Sum256(encode(t, team.(object)["aliases"]))) // they fill several chunks
	}
	return object{
		"renewals": staff, "mailed": mailed, "signed in by mail": signedIn.Wearer(), "joins": joins, "branding": branding, "audit": s.audit(t),
		"unsubscribing": object{
			"GET": page.status, "POST": oneClick.status, "signIn": choices.GetSignIn(), "requests": choices.GetRequests(), "contacts": choices.GetContacts(),
		},
	}
}

func outcome(err error) string {
	if err == nil {
		return "ok"
	}
	return client.ReasonOf(err).String()
}

// mail sends the invitations that are due.
func (s *server) mail(t *testing.T) {
	must(s.operator.StartMailing(t.Context(), nil))(t)
	s.awaitMailing(t)
}

func (s *server) awaitMailing(t *testing.T) {
	eventually(t, "the mailing", func() bool {
		mailing := must(s.operator.Mailing(t.Context()))(t)
		if mailing.GetState() == gatewayv1.MailingState_MAILING_STATE_PAUSED {
			t.Fatalf("the mailing has paused: %v", mailing)
		}
		return mailing.GetState() == gatewayv1.MailingState_MAILING_STATE_DONE
	})
}

// audit runs the server's audit job, and returns its verdict.
func (s *server) audit(t *testing.T) any {
	var audit object
	s.do(t, s.token, "ResultService/StartAudit", object{})
	eventually(t, "the audit", func() bool {
		audit = s.call(t, s.token, "ResultService/GetAudit", object{})
		return audit["state"] != "AUDIT_STATE_RUNNING"
	})
	result, _ := audit["result"].(object)
	return result["verdict"]
}

// nextMessage waits for a message, which must be the only one.
func nextMessage(t *testing.T, smtp *smtptest.Server) smtptest.Message {
	t.Helper()
	var messages []smtptest.Message
	eventually(t, "a message", func() bool {
		messages = smtp.Take(t)
		return len(messages) > 0
	})
	if len(messages) > 1 {
		t.Fatalf("got %d messages, want one: %v", len(messages), messages)
	}
	return messages[0]
}

package admincmd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// desk is a cluster whose log a test writes to as well, for what people and operators order.
type desk struct {
	*harness.LocalGateway
	t     *testing.T
	log   *eventlog.JetStream
	count int
}

func startDesk(t *testing.T) *desk {
	t.Helper()
	nats := harness.StartNATS(t, t.TempDir())
	flags := append([]string{"--begin"}, harness.StartServices(t, nats.URL())...)
	d := &desk{t: t, LocalGateway: harness.StartGateway(t, nats.URL(), t.TempDir(), flags...)}
	nc, err := nats.Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	if d.log, err = eventlog.Open(t.Context(), nc, "tokyo2020"); err != nil {
		t.Fatal(err)
	}
	return d
}

// person returns somebody new, with a pin.
func (d *desk) person() *harness.Person {
	d.count++
	p := harness.NewPerson(d.count)
	d.Enrol(d.t, p)
	return p
}

// order appends what somebody ordered.
func (d *desk) order(f fact.Fact) fact.Seq {
	d.t.Helper()
	seq, err := d.log.Append(d.t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: f}}})
	if err != nil {
		d.t.Fatal(err)
	}
	return seq
}

// bring delivers statements by a person's phone, and returns the sequence of the last once all that follows is there.
func (d *desk) bring(p *harness.Person, statements ...client.Signed) fact.Seq {
	d.t.Helper()
	r, err := d.Deliver(d.t.Context(), p.Pin, statements...)
	if err != nil {
		d.t.Fatal(err)
	}
	for _, a := range r.GetAnswers() {
		if err := client.Refusal(a); err != nil {
			d.t.Fatal(err)
		}
	}
	if _, err := p.Session.Face(d.t.Context(), r.GetSeq()); err != nil {
		d.t.Fatal(err)
	}
	return fact.Seq(r.GetSeq())
}

// meet lets two people become friends, and returns the friendship's name.
func (d *desk) meet(a, b *harness.Person) fact.Seq {
	d.t.Helper()
	one, other := harness.TapPins(d.t, a, b)
	return d.bring(a, one, other)
}

// deskQuestions live what people come to a help desk with, in the order of docs/guides/help-desk.md, and return whose pin it is about.
var deskQuestions = []func(d *desk, me *harness.Person) client.PinID{
	func(d *desk, me *harness.Person) client.PinID { // a child's pin, paired in the parent's app
		d.count++
		child := harness.NewPerson(d.count)
		d.Register(d.t, child)
		pairing, err := me.Session.BeginAnother(d.t.Context(), child.Pin.ID())
		if err != nil {
			d.t.Fatal(err)
		}
		if child.Session, err = me.Session.Open(d.t.Context(), pairing, child.Pin.Prove(pairing.Challenge, client.Now())); err != nil {
			d.t.Fatal(err)
		}
		d.meet(me, child)
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		mine, _ := harness.TapPins(d.t, me, d.person())
		d.bring(me, mine)
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		d.bring(me, me.Pin.Count(client.SlotAt(crowd.Midnight), []uint16{500, 700}))
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		d.meet(me, d.person())
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		var last fact.Seq
		for range 5 {
			last = d.meet(me, d.person())
		}
		head, err := d.log.Head(d.t.Context())
		if err != nil {
			d.t.Fatal(err)
		}
		for seq := head.Last; seq > last; seq-- {
			m, _, err := d.log.At(d.t.Context(), seq)
			if err != nil {
				d.t.Fatal(err)
			}
			if e, err := m.Decode(); err == nil && m.Family == fact.Award {
				d.order(fact.AwardRevoked{Cause: e.Derivation.Cause, Index: e.Derivation.Index, Reason: fact.RevokedError, Order: fact.Order{Operator: "desk-9"}})
				break
			}
		}
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		one, other := d.person(), d.person()
		d.order(fact.Unfriended{Wearer: one.Wearer, Pin: one.Pin.ID(), Friendship: d.meet(me, one)})
		d.meet(me, other)
		d.order(fact.Blocked{Wearer: other.Wearer, Pin: other.Pin.ID(), Other: me.Wearer})
		d.meet(me, other)
		return me.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID { return d.lose(me) },
	func(d *desk, me *harness.Person) client.PinID { return d.lose(me) },
	func(d *desk, _ *harness.Person) client.PinID {
		d.count++
		fresh := harness.NewPerson(d.count)
		d.Register(d.t, fresh)
		return fresh.Pin.ID()
	},
	func(d *desk, me *harness.Person) client.PinID {
		other := d.person()
		d.meet(me, other)
		d.meet(me, other)
		return me.Pin.ID()
	},
}

func (d *desk) lose(p *harness.Person) client.PinID {
	d.t.Helper()
	if err := p.Session.ReportLost(d.t.Context(), p.Pin.ID()); err != nil {
		d.t.Fatal(err)
	}
	return p.Pin.ID()
}

// deskToken makes the token of a help desk, in a file.
func (d *desk) deskToken() string {
	d.t.Helper()
	path := filepath.Join(harness.SecretsOf(d.t), "desk.token")
	made := harness.MustRun(d.t, "admin", "token", "--role", "support", "--name", "desk-3", "--key", filepath.Join(harness.SecretsOf(d.t), "operator.key"))
	if err := os.WriteFile(path, []byte(made), 0o600); err != nil {
		d.t.Fatal(err)
	}
	return path
}

// TestHelpDesk lives each question of docs/guides/help-desk.md, asks what the page says to ask, and wants the lines that it shows.
func TestHelpDesk(t *testing.T) {
	t.Parallel()
	d := startDesk(t)
	flags := []string{"--gateway", d.At.Gateway, "--token", d.deskToken()}
	sections := regexp.MustCompile("(?s)\n## \\d+\\. ([^\n]*)\n\n`pinfold (admin \\w+) PIN`\n\n```\n(.*?)```\n").FindAllStringSubmatch(harness.ReadText(t, "../../../../docs/guides/help-desk.md"), -1)
	if len(sections) != len(deskQuestions) {
		t.Fatalf("docs/guides/help-desk.md has %d questions with their answers, want %d", len(sections), len(deskQuestions))
	}
	for i, section := range sections {
		t.Run(section[1], func(t *testing.T) {
			pin := deskQuestions[i](d, d.person())
			printed := harness.MustRun(t, append(append(strings.Fields(section[2]), pin.String()), flags...)...)
			for line := range strings.Lines(section[3]) {
				pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), `\.\.\.`, `.*`)
				if !regexp.MustCompile(regexp.MustCompile(` {2,}`).ReplaceAllString(pattern, ` +`)).MatchString(printed) {
					t.Errorf("want a line %q in\n%s", line, printed)
				}
			}
		})
	}

	me := d.person()
	d.meet(me, d.person())
	for line, want := range map[string]int{"": 3, "--last 1": 1, "--since 1h": 3, "--since 2d": 3, "--since 2100-01-01": 0, "--since 2100-01-01T00:00:00Z": 0} {
		args := append(append(strings.Fields("admin timeline "+me.Wearer.String()+" "+line), flags...), "--output", "json")
		if events, ok := harness.OneObject(t, harness.MustRun(t, args...))["events"].([]any); !ok || len(events) != want {
			t.Errorf("%q: got %v, want %d events", line, events, want)
		}
	}
	code, _, stderr := harness.Run(t, append([]string{"admin", "find", harness.NewPerson(999).Pin.ID().String()}, flags...)...)
	if code != cmdutil.ExitFailed || !strings.Contains(stderr, "not registered") {
		t.Errorf("a pin that nobody has made: exit code %d, %s", code, stderr)
	}
}

// TestState: operators are told how the Games are doing, and of nobody.
func TestState(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	friendship := w.Befriend(t, alice, bob)
	if _, err := w.OperatorWith(t, "direct").RevokeFriendship(t.Context(), friendship, logv1.Revocation_REVOCATION_ERROR); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Deliver(t.Context(), alice.Pin, alice.Pin.Count(client.SlotAt(crowd.Midnight), []uint16{500, 700})); err != nil {
		t.Fatal(err)
	}
	again := w.Befriend(t, alice, bob)
	if _, err := alice.Session.Face(t.Context(), again); err != nil {
		t.Fatal(err)
	}
	var state *gatewayv1.GetStateResponse
	// A gateway asks the others each second, and leaves out what they do not answer within one.
	for fresh := 0; fresh < 5 || !state.HasOutcomes() || !state.HasSteps(); <-time.After(20 * time.Millisecond) {
		var err error
		if state, err = w.OperatorWith(t, "audit").State(t.Context()); err != nil {
			t.Fatal(err)
		}
		fresh = 0
		for _, p := range state.GetParts() {
			fresh += int(harness.Count(p.GetStanding() == gatewayv1.Standing_STANDING_FRESH && p.GetLag() == 0))
		}
	}
	o, halves := state.GetOutcomes(), uint32(0)
	for _, m := range state.GetMinutes() {
		halves += m.GetHalves()
	}
	if o.GetHalves() != 4 || halves != 4 || o.GetMatched() != 2 || state.GetSteps().GetSteps() != 1200 || len(state.GetProblems()) > 0 {
		t.Errorf("got %v, want 4 halves, of which 2 matched, and 1200 steps", state)
	}
	if r := o.GetRefused(); len(r) != 1 || r[0].GetText() != "An operator permanently revoked this friendship. Tapping again does not restore it." {
		t.Errorf("got %v, want that a revoked friendship has refused halves, in the words of the timeline", r)
	}
	for _, p := range []*harness.Person{alice, bob} {
		if text := state.String(); strings.Contains(text, p.Wearer.String()) || strings.Contains(text, p.Pin.ID().String()) {
			t.Errorf("it names somebody: %s", text)
		}
	}
	_, err := w.OperatorWith(t, "register").State(t.Context())
	harness.WantRefused(t, "who registers pins", err, codes.PermissionDenied, "NOT_ALLOWED")
}

// TestDeskRefuses: what a help desk asks wrongly is refused by name.
func TestDeskRefuses(t *testing.T) {
	w := harness.StartUp(t, t.TempDir())
	alice := harness.NewPerson(1)
	w.Enrol(t, alice)
	calls := gatewayv1.NewOperatorServiceClient(w.Operator(func() (string, error) { return w.OperatorToken(t, "audit"), nil }))
	wearer, pin := alice.Wearer.String(), alice.Pin.ID().String()
	for name, tt := range map[string]struct {
		ask    gatewayv1.GetTimelineRequest_builder
		code   codes.Code
		reason string
	}{
		"nobody":            {gatewayv1.GetTimelineRequest_builder{}, codes.InvalidArgument, "MALFORMED"},
		"both":              {gatewayv1.GetTimelineRequest_builder{Wearer: wearer, Pin: pin}, codes.InvalidArgument, "MALFORMED"},
		"no wearer's id":    {gatewayv1.GetTimelineRequest_builder{Wearer: "x"}, codes.InvalidArgument, "MALFORMED"},
		"no pin's id":       {gatewayv1.GetTimelineRequest_builder{Pin: "x"}, codes.InvalidArgument, "MALFORMED"},
		"an unknown wearer": {gatewayv1.GetTimelineRequest_builder{Wearer: client.WearerID{1}.String()}, codes.FailedPrecondition, "UNPAIRED_PIN"},
		"an unknown pin":    {gatewayv1.GetTimelineRequest_builder{Pin: harness.NewPerson(2).Pin.ID().String()}, codes.FailedPrecondition, "UNKNOWN_PIN"},
		"a large page":      {gatewayv1.GetTimelineRequest_builder{Pin: pin, PageSize: 501}, codes.InvalidArgument, "MALFORMED"},
		"a page's token":    {gatewayv1.GetTimelineRequest_builder{Pin: pin, PageToken: "0"}, codes.InvalidArgument, "MALFORMED"},
	} {
		_, err := calls.GetTimeline(t.Context(), tt.ask.Build())
		harness.WantRefused(t, name, err, tt.code, tt.reason)
		if tt.ask.PageSize == 0 && tt.ask.PageToken == "" {
			_, err := calls.FindWearer(t.Context(), gatewayv1.FindWearerRequest_builder{Wearer: tt.ask.Wearer, Pin: tt.ask.Pin}.Build())
			harness.WantRefused(t, name+", to be found", err, tt.code, tt.reason)
		}
	}
}

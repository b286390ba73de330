package fault

import (
	"path/filepath"
	"slices"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func (e *invitedEvent) moveCode(name string) string {
	e.T.Helper()
	code := client.NewCode()
	e.Must(e.MoveAccount(e.T.Context(), e.slips[name], code))
	return code
}

func (e *invitedEvent) wantUnmovable(name, moveCode string) {
	e.T.Helper()
	if _, err := e.InspectCode(e.T.Context(), e.slips[name]); client.SpentCodeOf(err) != (client.SpentCode{Joined: true}) {
		e.T.Errorf("%s: got %v, want joined and not movable", name, err)
	}
	e.Refuses(name, client.NewPin(), moveCode, gatewayv1.Reason_REASON_CODE_SPENT)
}

// wantWait checks that a protected action waits for as long as the update stream says.
func (e *invitedEvent) wantWait(name string, s *client.Session) {
	e.T.Helper()
	wait, waits := client.WaitOf(s.EraseMe(e.T.Context()))
	for state, err := range s.Updates(e.T.Context(), client.State{}, "account") {
		if e.Must(err); state.Account == nil {
			continue
		}
		if until := state.Account.GetYoungUntilMs(); !waits || until != int64(wait.Due) {
			e.T.Errorf("%s: the stream says to wait until %d, and EraseMe says %+v", name, until, wait)
		}
		return
	}
}

// TestRestoreMoves moves accounts before and after a backup.
func TestRestoreMoves(t *testing.T) {
	t.Parallel()
	ctx, lost, backups := t.Context(), t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &invitedEvent{CodeEvent: harness.CodeEvent{T: t}, slips: map[string]string{}}
	first, moved := map[string]*harness.CodeHolder{}, map[string]*harness.CodeHolder{}
	named := func(h *harness.CodeHolder, name string) *harness.CodeHolder {
		_, err := h.Session.ChangeCard(ctx, func(c *cardv1.Card) { c.SetName(cardv1.Field_builder{Text: name}.Build()) })
		e.Must(err)
		return h
	}
	join := func(names ...string) {
		e.invite(created, names...)
		for _, name := range names {
			first[name] = named(e.RedeemOnNewPhone(e.slips[name]), "typed in the first browser")
		}
	}
	e.Start(lost)
	join("Early", "Later", "Scanner")
	moved["Early"] = named(e.RedeemOnNewPhone(e.moveCode("Early")), "Early")
	later, scanner := e.moveCode("Later"), e.moveCode("Scanner")
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	t.Log("a sent request prevents a move, and a received one does not")
	half, err := first["Scanner"].Pin.Connect(first["Later"].Pin.Offer(client.Now()), client.Now())
	e.Must(err)
	delivered, err := first["Scanner"].Session.Deliver(ctx, half)
	e.Must(err)
	e.Must(client.Refusal(delivered.GetAnswers()[0]))
	e.wantUnmovable("Scanner", scanner)
	join("Newcomer")
	moved["Later"], moved["Newcomer"] = e.RedeemOnNewPhone(later), e.RedeemOnNewPhone(e.moveCode("Newcomer"))
	var marked []gatewayv1.EventType
	for event, err := range e.OperatorWith(t, "support").Timeline(ctx, moved["Later"].Wearer.String()) {
		if e.Must(err); event.GetDetail().GetMoved() && event.GetOperator() == "" {
			marked = append(marked, event.GetDetail().GetType())
		}
	}
	if want := []gatewayv1.EventType{gatewayv1.EventType_EVENT_TYPE_PIN_RETIRED, gatewayv1.EventType_EVENT_TYPE_PIN_PAIRED}; !slices.Equal(marked, want) {
		t.Errorf("the timeline marks %v as a move, want %v", marked, want)
	}
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data)
	e.wantUnmovable("Scanner", scanner) // although the restore has lost the request
	for name, card := range map[string]string{"Early": "Early", "Later": "", "Newcomer": ""} {
		if _, err := e.Begin(ctx, client.NewApp(), first[name].Pin.ID()); !client.MovedAway(err) {
			t.Errorf("%s: the first browser got %v, want moved", name, err)
		}
		e.Returns(name, moved[name])
		if mine, err := moved[name].Session.MyCard(ctx); err != nil || mine.GetCard().GetName().GetText() != card {
			t.Errorf("%s: got card %v, %v, want the name %q", name, mine, err, card)
		}
		e.wantWait(name, moved[name].Session)
	}
}

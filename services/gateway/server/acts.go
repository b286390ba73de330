package server

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/access"
	"pinfold/internal/access/gate"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/kv"
	"pinfold/internal/roster"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
)

const (
	// dayOfGrace is how old a session must be to do what cannot be taken back while an older one lives: whoever finds a pin can
	// open one (docs/design.md section 11).
	dayOfGrace = 24 * time.Hour
	// actsKept is for how long older sessions are told what was asked for or done.
	actsKept = 7 * 24 * time.Hour
	// actsEvery is how often it is seen whether something is due.
	actsEvery = 10 * time.Second
)

var (
	errSelf    = errors.New("want another wearer")
	errNoBlock = errors.New("want the Block that it takes back")
)

// want is what an app has to consent to.
type want struct {
	act  access.Act
	kind vault.ActKind
	text string // what it is about, as the app signs it,
	id   []byte // and as the vault keeps it
}

// consent returns an error unless the app of the calling session has just signed that it wants the act, and the session may have it done
// now. Where it may not yet, the act waits.
func (s *sessions) consent(ctx context.Context, w want, signed string) error {
	t := gate.CallerOf(ctx).Token
	own, err := s.vault.Find(ctx, t.Session)
	if err != nil {
		return vaultError(err)
	}
	if err := (access.Consent{Session: t.Session, Act: w.act, Target: w.text}).Check(signed, s.games, s.epoch, own.Thumbprint, s.time()); err != nil {
		return s.signedError("consent", err)
	}
	for _, a := range s.vault.Acts(t.Wearer) { // by what it is about, in whatever way it is to be done
		if a.State == vault.ActRefused && a.Session == t.Session && a.Kind == w.kind && targetText(a) == w.text {
			return actRefused()
		}
	}
	may, young := s.young(own)
	if !young {
		return nil
	}
	a, err := s.vault.Ask(ctx, vault.Act{ID: actOf(t.Session, w), Wearer: t.Wearer, Session: t.Session, Kind: w.kind, Target: w.id, Due: may})
	switch {
	case errors.Is(err, vault.ErrEnded):
		return actRefused()
	case err != nil:
		return vaultError(err)
	case a.State == vault.ActRefused:
		return actRefused()
	}
	return serve.ErrorTelling(map[string]string{"act": a.ID.String(), "due_ms": strconv.FormatInt(int64(a.Due), 10)},
		codes.FailedPrecondition, gatewayv1.Reason_REASON_YOUNG_SESSION,
		"session: made at %v: while an older one lives, that waits until %v, and the older one may refuse it", own.Made, a.Due)
}

func actRefused() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_ACT_REFUSED, "an older session of the wearer has refused it")
}

// young returns whether the session is younger than a day while an older one lives, and from when on it is not.
func (s *sessions) young(own vault.Session) (may fact.UnixMilli, young bool) {
	may = own.Made.Add(dayOfGrace)
	if s.now() >= may {
		return may, false
	}
	for _, other := range s.vault.Sessions(own.Wearer) {
		young = young || other.Made < own.Made
	}
	return may, young
}

// actOf names what a session asks for: who asks again asks for the same.
func actOf(session fact.SessionID, w want) vault.ActID {
	sum := sha256.Sum256([]byte("PFA1" + string(session[:]) + string(w.act) + string(w.id)))
	return vault.ActID(sum[:16])
}

// tellOlder leaves word of what the calling session has done, if it is young.
func (s *sessions) tellOlder(ctx context.Context, kind vault.ActKind, target []byte) error {
	t := gate.CallerOf(ctx).Token
	own, known := s.vault.Session(t.Session)
	if _, young := s.young(own); !known || !young {
		return nil
	}
	a := vault.Act{Wearer: t.Wearer, Session: t.Session, Kind: kind, Target: target, Due: s.now(), State: vault.ActDone}
	_, _ = rand.Read(a.ID[:]) // never fails
	if _, err := s.vault.Ask(ctx, a); err != nil {
		return vaultError(err)
	}
	return nil
}

// ListActs implements GatewayService.
func (a *api) ListActs(ctx context.Context, _ *gatewayv1.ListActsRequest) (*gatewayv1.ListActsResponse, error) {
	if err := a.sessions.vault.Ready(); err != nil {
		return nil, vaultError(err)
	}
	var b gatewayv1.ListActsResponse_builder
	for _, one := range a.sessions.vault.Acts(gate.CallerOf(ctx).Token.Wearer) {
		b.Acts = append(b.Acts, gatewayv1.Act_builder{
			Id: one.ID.String(), Kind: gatewayv1.ActKind(one.Kind), State: gatewayv1.ActState(one.State), Session: one.Session.String(),
			Target: targetText(one), DueMs: int64(one.Due),
		}.Build())
	}
	return b.Build(), nil
}

// targetText returns what the act is about, as the API names it.
func targetText(a vault.Act) string {
	switch {
	case a.Kind == vault.ActReportLost, a.Kind == vault.ActPair:
		return fact.PinID(a.Target).String()
	case a.Kind == vault.ActCreateCode:
		return strings.ToValidUTF8(string(a.Target), "")
	case len(a.Target) != len(fact.WearerID{}):
		return ""
	case a.Kind == vault.ActEndSession:
		return fact.SessionID(a.Target).String()
	}
	return fact.WearerID(a.Target).String()
}

// RefuseAct implements GatewayService.
func (a *api) RefuseAct(ctx context.Context, req *gatewayv1.RefuseActRequest) (*gatewayv1.RefuseActResponse, error) {
	t, v := gate.CallerOf(ctx).Token, a.sessions.vault
	own, err := v.Find(ctx, t.Session)
	if err != nil {
		return nil, vaultError(err)
	}
	for _, one := range v.Acts(t.Wearer) {
		if one.ID.String() != req.GetId() {
			continue
		}
		if by, known := v.Session(one.Session); known && by.Made <= own.Made {
			return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED,
				"id: the session that asked for it was made at %v: only an older one can refuse it", by.Made)
		}
		if err := v.Refuse(ctx, one.ID); errors.Is(err, vault.ErrTooLate) {
			return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "id: it is done, or being done")
		} else if err != nil && !errors.Is(err, vault.ErrEnded) {
			return nil, vaultError(err)
		}
		return &gatewayv1.RefuseActResponse{}, nil
	}
	return nil, serve.Errorf(codes.NotFound, gatewayv1.Reason_REASON_NOT_ALLOWED, "id %.80q: no act of the wearer's has it", req.GetId())
}

// keepPaired stands behind the pin in a report that waits, where the pins are to be kept that its sessions had paired.
const keepPaired = 1

// ReportLost implements GatewayService.
func (a *api) ReportLost(ctx context.Context, req *gatewayv1.ReportLostRequest) (*gatewayv1.ReportLostResponse, error) {
	t := gate.CallerOf(ctx).Token
	pin, err := fact.ParsePinID(req.GetPin())
	if err != nil {
		return nil, serve.Malformed("pin", err)
	}
	if err := a.check(ctx, func(r kv.Reader) error { // before an act may wait for it
		_, err := gateway.ReportLost(r, []fact.PinID{pin}, t.Wearer, fact.Order{})
		return err
	}); err != nil {
		return nil, refusalError(err)
	}
	about := pin[:]
	if req.GetKeepPaired() { // for when it is done after a wait
		about = append(about, keepPaired)
	}
	if err := a.sessions.consent(ctx, want{access.ReportLost, vault.ActReportLost, pin.String(), about}, req.GetConsent()); err != nil {
		return nil, err
	}
	seq, pins, err := a.reportLost(ctx, t.Wearer, t.Session, t.Pin, pin, req.GetKeepPaired())
	b := gatewayv1.ReportLostResponse_builder{Seq: uint64(seq)}
	for _, id := range pins {
		b.Pins = append(b.Pins, id.String())
	}
	return b.Build(), err
}

// reportLost retires the pin, and those that its sessions have had paired, unless they are to be kept, or it is the pin of who reports it.
// What is written is what was listed: a pin that was paired meanwhile is found by the next look.
func (a *api) reportLost(
	ctx context.Context, w fact.WearerID, session fact.SessionID, own, lost fact.PinID, keepPaired bool,
) (seq fact.Seq, pins []fact.PinID, err error) {
	by := fact.Order{Session: session}
	// A phone that reports its own pin was not found by a stranger. Retiring the devices that it added would lock out a wearer who
	// has just moved to a new phone.
	if own == lost && !keepPaired {
		if keepPaired, err = a.handedOver(ctx, w, lost); err != nil {
			return 0, nil, err
		}
	}
	for {
		more := []fact.PinID{lost}
		if err := a.check(ctx, func(r kv.Reader) error {
			if !keepPaired {
				more = gateway.PairedBy(r, lost, own)
			}
			more = slices.DeleteFunc(more, func(id fact.PinID) bool { return slices.Contains(pins, id) })
			_, err := gateway.ReportLost(r, more, w, by)
			return err
		}); err != nil {
			return 0, nil, refusalError(err)
		}
		if len(more) == 0 {
			return seq, pins, nil
		}
		for _, id := range more {
			if err := a.list(vault.Withdrawal{Kind: vault.PinRetired, Pin: id, Reason: fact.RetiredLost, Session: session}); err != nil {
				return 0, nil, err
			}
		}
		if seq, err = a.withdrawRoster(ctx, w, func(r kv.Reader) ([]fact.Fact, error) { return gateway.ReportLost(r, more, w, by) }); err != nil {
			return 0, nil, err
		}
		pins = append(pins, more...)
	}
}

// retire retires a pin in the name of an operator, and ends the sessions that were opened with it. It also returns whether the pin was
// retired before.
func (a *api) retire(ctx context.Context, f fact.PinRetired) (seq fact.Seq, already bool, err error) {
	retire := func(r kv.Reader) ([]fact.Fact, error) { return gateway.Retire(r, f) }
	var pin roster.Pin
	if err := a.check(ctx, func(r kv.Reader) error {
		pin, _ = roster.PinByID(r, f.Pin)
		_, err := retire(r)
		return err
	}); err != nil {
		return 0, false, refusalError(err)
	}
	if err := a.list(vault.Withdrawal{Kind: vault.PinRetired, Pin: f.Pin, Reason: f.Reason}); err != nil {
		return 0, false, err
	}
	seq, err = a.withdrawRoster(ctx, pin.Wearer, retire)
	return seq, pin.Retired != 0, err
}

// list writes the withdrawal down, which comes before anything else that it does.
func (a *api) list(w vault.Withdrawal) error {
	w.At, w.Epoch = a.config.Now(), a.epoch
	return unavailable(a.sessions.vault.Withdrawals.Append(w))
}

// withdrawRoster writes what ends sessions or the wearer's part, and has it hold everywhere before it is answered.
func (a *api) withdrawRoster(ctx context.Context, w fact.WearerID, decide func(kv.Reader) ([]fact.Fact, error)) (fact.Seq, error) {
	seq, _, err := a.roster.write(ctx, decide)
	if err != nil {
		return 0, refusalError(err)
	}
	v := a.sessions.vault
	if err := errors.Join(v.Sweep(ctx, w), v.Report(ctx, seq)); err != nil {
		return 0, vaultError(err)
	}
	return seq, nil
}

// EraseMe implements GatewayService.
func (a *api) EraseMe(ctx context.Context, req *gatewayv1.EraseMeRequest) (*gatewayv1.EraseMeResponse, error) {
	t := gate.CallerOf(ctx).Token
	if err := a.sessions.consent(ctx, want{access.EraseMe, vault.ActErase, t.Wearer.String(), t.Wearer[:]}, req.GetConsent()); err != nil {
		return nil, err
	}
	seq, err := a.erase(ctx, t.Wearer, fact.Order{Session: t.Session})
	return gatewayv1.EraseMeResponse_builder{Seq: uint64(seq)}.Build(), err
}

// erase ends the wearer's part in the Games.
func (a *api) erase(ctx context.Context, w fact.WearerID, by fact.Order) (fact.Seq, error) {
	erase := func(r kv.Reader) ([]fact.Fact, error) { return gateway.Erase(r, w, by) }
	if err := a.check(ctx, func(r kv.Reader) error { _, err := erase(r); return err }); err != nil {
		return 0, refusalError(err)
	}
	if err := a.list(vault.Withdrawal{Kind: vault.WearerErased, Wearer: w}); err != nil {
		return 0, err
	}
	return a.withdrawRoster(ctx, w, erase)
}

// keepActs does what was waited for, and forgets what is long past, until the context ends.
func (a *api) keepActs(ctx context.Context) error {
	ticker := time.NewTicker(actsEvery)
	defer ticker.Stop()
	failures := 0
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil
		}
		if a.sessions.vault.Ready() != nil {
			continue
		}
		err := a.doDue(ctx)
		if err == nil {
			failures = 0
			continue
		}
		if eventlog.Noteworthy(failures) {
			a.config.Logger.Warn("what a session had asked for was not done, trying again", "error", err)
		}
		failures++
	}
}

func (a *api) doDue(ctx context.Context) error {
	v, now := a.sessions.vault, a.config.Now()
	var failed []error
	for _, one := range v.Past(now.Add(-actsKept)) {
		failed = append(failed, v.Finish(ctx, one.ID))
	}
	for _, one := range v.Due(now) {
		if one.Kind == vault.ActPair || one.Kind == vault.ActExport || one.Kind == vault.ActCreateCode { // their app asks again
			continue
		}
		if err := a.do(ctx, one.ID, now); err != nil && !errors.Is(err, vault.ErrEnded) && !errors.Is(err, vault.ErrRefused) {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// do does an act that was waited for. Two gateways may do the same, which changes nothing.
func (a *api) do(ctx context.Context, id vault.ActID, now fact.UnixMilli) error {
	v := a.sessions.vault
	act, err := v.Start(ctx, id, now)
	if err != nil {
		return err
	}
	by, _ := v.Session(act.Session)
	switch act.Kind {
	case vault.ActErase:
		_, err = a.erase(ctx, act.Wearer, fact.Order{Session: act.Session})
	case vault.ActReportLost:
		_, _, err = a.reportLost(ctx, act.Wearer, act.Session, by.Pin, fact.PinID(act.Target), len(act.Target) > len(fact.PinID{}))
	case vault.ActEndSession:
		var own bool
		if own, err = a.sessions.owns(ctx, act.Wearer, fact.SessionID(act.Target)); own && err == nil {
			err = v.EndSession(ctx, fact.SessionID(act.Target), now)
		}
	}
	if status.Code(err) == codes.FailedPrecondition { // it was refused, and would be for ever
		a.config.Logger.Warn("what a session had asked for cannot be done, and is given up", "error", err)
		err = nil
	}
	if err != nil {
		return err
	}
	return v.Finish(ctx, id)
}

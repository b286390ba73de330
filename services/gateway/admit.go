package gateway

import (
	"errors"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
	"pinfold/internal/domain/statement"
)

// MaxStepsPerSlot is the largest step count that admission accepts for one slot (quarter hour) of a step report. It equals five steps a
// second, the pace of a sprint.
const MaxStepsPerSlot = 4500

// Admission checks statements before they enter the log (see [Admission.Admit]). The checks use the gateway's view and the fields of this
// struct.
type Admission struct {
	Now       fact.UnixMilli // current time on the gateway's clock
	Tolerance time.Duration  // how far a pin's clock may be ahead of Now
	Caller    Caller         // the client's rate limit on invalid signatures; nil means no limit

	Suspensions Suspensions // reports which wearers are suspended; if nil, no wearer is suspended
}

// Caller is one client's rate limiter for invalid signatures. Verifying a signature is expensive even if it is invalid, so a client without
// a limit could waste the gateway's CPU time. The limit is per client instead of per pin, because anyone can submit an invalid signature in
// any pin's name. See docs/reference/errors.md#rate-limits.
type Caller interface {
	// Allowed reports whether the client's rate limit permits another signature check.
	Allowed() bool
	// Failed records that the client submitted an invalid signature.
	Failed()
}

// checkSignature checks that the pin with the key signed these bytes, as far as the caller may ask that.
func checkSignature(c Caller, id fact.PinID, key fact.PublicKey, raw []byte, sig fact.Signature) error {
	if c != nil && !c.Allowed() {
		return refuse(RateLimited, "signature: not checked because this caller sent too many invalid signatures: deliver the rest later")
	}
	if statement.Verify(key, raw, sig) {
		return nil
	}
	if c != nil {
		c.Failed()
	}
	return refuse(BadSignature, "signature: not a valid signature of these bytes by pin %v", id)
}

// ClockAhead returns how far a pin's clock was ahead of the gateway's clock. It compares a.Now with the timestamp in raw, which is an
// encoded half. It returns 0 if the timestamp is at most a.Tolerance ahead, or if raw is not a valid half.
//
// The result is only informational. [Admission.Admit] accepts a half with a future timestamp, because no fold uses that timestamp.
func (a Admission) ClockAhead(raw []byte) time.Duration {
	half, err := statement.ParseHalf(raw)
	if err != nil || half.Time <= a.latest() {
		return 0
	}
	return between(a.Now, half.Time)
}

// latest is the latest time that a pin may tell.
func (a Admission) latest() fact.UnixMilli { return a.Now.Add(a.Tolerance) }

// Admit checks a signed half or step report and returns the fact to append for it. The raw argument is the encoded statement, and signature
// is the pin's signature over raw. The carrier argument is the pin whose session delivered the statement.
//
// Admit runs the checks in the order of docs/architecture.md#admission, and returns a [*Refusal] for the first one that fails.
//
// A fold may still refuse an accepted statement, because the view in r may lag behind the log.
func (a Admission) Admit(r kv.Reader, carrier fact.PinID, raw, signature []byte) (fact.Fact, error) {
	kind, err := statement.KindOf(raw)
	if err != nil {
		return nil, layoutRefusal(err)
	}
	sig, err := ParseSignature(signature)
	if err != nil {
		return nil, err
	}
	switch kind {
	case statement.KindHalf:
		half, err := statement.ParseHalf(raw)
		if err != nil {
			return nil, layoutRefusal(err)
		}
		return a.admitHalf(r, fact.HalfReported{Half: half, Signature: sig, Carrier: carrier}, raw)
	case statement.KindStepReport:
		report, err := statement.ParseStepReport(raw)
		if err != nil {
			return nil, layoutRefusal(err)
		}
		return a.admitSteps(r, fact.StepsReported{Report: report, Signature: sig, Carrier: carrier}, raw)
	}
	return nil, refuse(Malformed, "statement: %v cannot be delivered: want a half or a step report", kind)
}

// ParseSignature converts b to an Ed25519 signature. It returns a [*Refusal] if b is not 64 bytes long.
func ParseSignature(b []byte) (fact.Signature, error) {
	var sig fact.Signature
	if len(b) != len(sig) {
		return sig, refuse(Malformed, "signature: %d bytes: want %d", len(b), len(sig))
	}
	return fact.Signature(b), nil
}

func (a Admission) admitHalf(r kv.Reader, f fact.HalfReported, raw []byte) (fact.Fact, error) {
	if err := a.checkAuthor(r, f.Half.Pin, raw, f.Signature); err != nil {
		return nil, err
	}
	if _, known := roster.PinByID(r, f.Half.Peer); !known {
		return nil, unknownPeer(f.Half.Peer)
	}
	if err := a.checkSuspensions(r, f); err != nil {
		return nil, err
	}
	if f.Half.Link == fact.LinkQR {
		if err := CheckQRTaps(r); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// Suspensions reports which wearers the help desk has suspended.
type Suspensions interface {
	// Suspended reports whether the wearer's account is currently suspended.
	Suspended(fact.WearerID) bool
}

// checkSuspensions refuses a half that a suspended wearer signed or that names one. Only that wearer's own sessions learn why. Anyone
// else gets the refusal for a pin that is not registered.
func (a Admission) checkSuspensions(r kv.Reader, f fact.HalfReported) error {
	if a.Suspensions == nil {
		return nil
	}
	author, _ := roster.PinByID(r, f.Half.Pin)
	peer, _ := roster.PinByID(r, f.Half.Peer)
	signed, named := a.Suspensions.Suspended(author.Wearer), a.Suspensions.Suspended(peer.Wearer)
	if !signed && !named {
		return nil
	}
	switch carrier, _ := roster.PinByID(r, f.Carrier); {
	case signed && carrier.Wearer == author.Wearer, named && carrier.Wearer == peer.Wearer:
		return refuse(Suspended, "account: suspended, so it cannot make new friends: ask the help desk")
	case signed:
		return unknownPin(f.Half.Pin)
	}
	return unknownPeer(f.Half.Peer)
}

func unknownPin(id fact.PinID) error { return refuse(UnknownPin, "pin %v: not registered", id) }

func unknownPeer(id fact.PinID) error { return refuse(UnknownPeer, "peer %v: not registered", id) }

// NotOffering returns the [*Refusal] to report when someone scans the QR code of a pin that cannot make friends, such as a retired pin. The
// reason is always [UnknownPeer], so the refusal does not reveal the pin's state.
func NotOffering(id fact.PinID) error {
	return refuse(UnknownPeer, "pin %v: not in use at this event: ask for a new code", id)
}

// OfferingWearer returns the owner of a scanned QR code, that is, the wearer who is offering a tap. The id argument is the pin ID in the QR
// code.
//
// OfferingWearer returns a [*Refusal] if the current rules disable QR taps. It returns the [NotOffering] refusal if the pin is
// unregistered, unpaired or retired, or if its wearer has been erased.
func OfferingWearer(r kv.Reader, id fact.PinID) (fact.WearerID, error) {
	if err := CheckQRTaps(r); err != nil {
		return fact.WearerID{}, err
	}
	pin, _ := roster.PinByID(r, id)
	if pin.Paired == 0 || pin.Retired != 0 || roster.Erased(r, pin.Wearer) {
		return fact.WearerID{}, NotOffering(id)
	}
	return pin.Wearer, nil
}

// CheckQRTaps returns a [*Refusal] unless the current rules allow taps by QR code.
func CheckQRTaps(r kv.Reader) error {
	if r.Get(bucketRules, qrTapsKey) == nil {
		return refuse(QRTapsOff, `QR taps are off: try again after the organiser adopts rules with "qr_taps": true`)
	}
	return nil
}

func (a Admission) admitSteps(r kv.Reader, f fact.StepsReported, raw []byte) (fact.Fact, error) {
	if err := a.checkAuthor(r, f.Report.Pin, raw, f.Signature); err != nil {
		return nil, err
	}
	last := f.Report.FirstSlot + fact.Slot(len(f.Report.Steps)) - 1 // a slot that there is: see statement.ParseStepReport
	if begins := last.Start(); begins > a.latest() {
		return nil, refuse(FromFuture, "last slot: %v: later than %v, which is the current time plus a tolerance of %v", begins, a.latest(), a.Tolerance).
			until(a.Now, begins.Add(fact.SlotLength))
	}
	for i, n := range f.Report.Steps {
		if n > MaxStepsPerSlot {
			return nil, refuse(ImplausibleSteps, "steps[%d]: %d: exceeds the limit of %d steps in 15 minutes", i, n, MaxStepsPerSlot)
		}
	}
	return f, nil
}

// checkAuthor checks that the pin is one in service and paired, that statements are taken at all, and that the pin signed
// these bytes.
func (a Admission) checkAuthor(r kv.Reader, id fact.PinID, raw []byte, sig fact.Signature) error {
	pin, known := roster.PinByID(r, id)
	switch {
	case !known:
		return unknownPin(id)
	case pin.Retired != 0:
		return refuse(RetiredPin, "pin %v: retired", id)
	case pin.Paired == 0:
		return refuse(UnpairedPin, "pin %v: not paired with a wearer yet", id)
	case roster.Erased(r, pin.Wearer):
		return refuse(RetiredPin, "pin %v: its wearer was erased", id)
	}
	if err := checkOpen(r); err != nil {
		return err
	}
	return checkSignature(a.Caller, id, pin.Key, raw, sig)
}

// checkOpen refuses what the folds would refuse as closed: it goes by their time and the rules in force. Their time can be
// wrong and be corrected, and so can the rules, so that trying again can always help.
func checkOpen(r kv.Reader) error {
	window, adopted := windowInForce(r)
	now := roster.Now(r)
	switch {
	case !adopted:
		return refuse(Closed, "closed: no rules are in force yet")
	case rules.Open(window, now):
		return nil
	case now < window.Opens:
		return refuse(Closed, "closed until %v: the log's time is %v", window.Opens, now).until(now, window.Opens)
	}
	return refuse(Closed, "closed since %v, and the upload grace period of %v is over: the log's time is %v", window.Closes, window.UploadGrace, now)
}

// layoutRefusal says a statement's error in the words of admission.
func layoutRefusal(err error) error {
	var e *statement.Error
	if !errors.As(err, &e) {
		return err
	}
	reasons := map[statement.Rule]Reason{
		statement.UnknownMagic:    UnknownMagic,
		statement.Malformed:       Malformed,
		statement.ReservedNotZero: ReservedNotZero,
		statement.SelfTap:         SelfTap,
	}
	return &Refusal{Reason: reasons[e.Rule], Detail: e.Error()}
}

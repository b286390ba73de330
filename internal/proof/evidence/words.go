package evidence

import (
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// tell puts the line into words: what happened, why, and what to do about it.
func (l *line) tell() Event {
	ev := Event{Seq: l.Seq, Stored: l.Stored, Fact: l.Fact, Detail: l.detail()}
	switch f := l.Fact.(type) {
	case fact.HalfReported:
		l.tellTap(&ev, f.Half)
	case fact.FriendshipEnded:
		l.tellEnd(&ev, f)
	case fact.Blocked:
		ev.Kind, ev.Other, ev.Order = AboutFriendship, f.Other, f.Order
		ev.Text = "Blocked the other wearer: their taps form no friendship until the block is removed in the app. " + secret
	case fact.Unblocked:
		ev.Kind, ev.Other, ev.Order = AboutFriendship, f.Other, f.Order
		ev.Text = "Removed a block: the next tap can make the two friends again. " + secret
	case fact.StepsReported, fact.StepGoalReached:
		l.tellSteps(&ev)
	case fact.PinRegistered, fact.PinPaired, fact.PinRetired, fact.WearerErased:
		l.tellPin(&ev)
	case fact.CopyIssued, fact.CopyOffered, fact.OfferEnded, fact.CopiesTraded, fact.TradeRefused:
		l.tellTrading(&ev)
	default:
		l.tellAward(&ev)
	}
	return ev
}

// secret stands in what a help desk reads and must not tell.
const secret = "The other wearer is not notified: do not tell them."

func (l *line) tellTap(ev *Event, h fact.Half) {
	ev.Kind, ev.Pin, ev.Other, ev.Friendship = AboutTap, h.Pin, l.fate.peer.Wearer, l.fate.formed
	what, outcome := "Tapped pin ", l.fate.inWords()
	if h.Link == fact.LinkQR {
		what, outcome = "QR tap with pin ", l.fate.ofQRTap()
	}
	ev.Text = what + h.Peer.String()
	if h.Time != 0 {
		ev.Text += " on " + l.day(h.Time)
	}
	ev.Text += ": " + outcome
}

// ofQRTap describes the outcome of a QR half, whose mate depends on the other wearer accepting it.
func (f fate) ofQRTap() string {
	switch {
	case f.formed != 0:
		return f.inWords() + " A " + qrCaveat + "."
	case f.refusal == fact.RefusedExpired:
		return "no friendship. The other person did not accept it in time. Scan their code again."
	case f.refusal != 0 || f.repeats != 0 || f.friends || f.refused != 0 || f.mate != 0:
		return f.inWords()
	case f.peer.Retired != 0:
		return "no friendship: the other person's pin was retired before they accepted. Scan the code on their current phone."
	}
	return "no friendship yet: the other person has not accepted it yet, or their phone is offline. If they are friends already, there is nothing to accept."
}

func (f fate) inWords() string {
	switch {
	case f.formed != 0:
		return "they became friends."
	case f.refusal != 0:
		return "no friendship. " + RefusalInWords(f.refusal)
	case f.repeats != 0:
		return fmt.Sprintf("a duplicate of an earlier tap, which changes nothing. See sequence %d.", f.repeats)
	case f.friends:
		return "they were friends already. A friend counts once."
	case f.refused != 0:
		return "no friendship: the other pin's half was refused. " + RefusalInWords(f.refused)
	case f.mate != 0:
		return "both halves have arrived but are not processed yet. Check again in a minute."
	case f.peer.Retired != 0:
		return "no friendship yet: the other pin's half has not arrived, and that pin is retired. Tap the person's current pin."
	case f.peer.Paired == 0:
		return "no friendship yet: the other pin is not paired. Once its wearer pairs it in the app, its half arrives automatically."
	}
	return "no friendship yet: the other pin's half has not arrived. That pin has not been near its phone, " +
		"or the phone is offline. They become friends when the half arrives."
}

// RefusalInWords says why a half was refused, and what to do.
func RefusalInWords(r fact.Refusal) string {
	switch r {
	case fact.RefusedUnpairedPin:
		return "The pin was not paired when its half arrived. Pair it in the app, then tap again."
	case fact.RefusedRetiredPin:
		return "One of the pins is retired, or its wearer was erased. Tap again with the current pins."
	case fact.RefusedClosed:
		return "The tap arrived before the event opened or too long after it closed. If it has not opened yet, tap again once it does."
	case fact.RefusedSameWearer:
		return "Both pins are paired with the same wearer. If one is somebody else's, it was paired in the wrong app: that person needs a new pin."
	case fact.RefusedBlocked:
		return "One wearer has blocked the other, who is not notified: say only that this tap made no friendship. The blocker can remove the block in the app."
	case fact.RefusedRevoked:
		return "An operator permanently revoked this friendship. Tapping again does not restore it."
	case fact.RefusedUnfriended:
		return "The tap happened before their friendship ended. Tap again."
	case fact.RefusedExpired:
		return "The other pin's half did not arrive in time. Tap again, and bring both pins near their phones."
	}
	return "The reason is " + r.String() + "."
}

// tellEnd tells the end of a friendship by what was ordered.
func (l *line) tellEnd(ev *Event, f fact.FriendshipEnded) {
	ev.Kind, ev.Other, ev.Friendship = AboutFriendship, f.Lo, f.Friendship
	if f.Lo == l.of {
		ev.Other = f.Hi
	}
	switch by := l.command.Fact.(type) {
	case fact.Unfriended:
		ev.Text = "The other wearer ended the friendship. A new tap makes them friends again."
		if by.Wearer == l.of {
			ev.Text, ev.Order = "Ended the friendship. A new tap makes them friends again.", by.Order
		}
	case fact.Blocked:
		ev.Text = "The friendship ended because the other wearer blocked this wearer, who is not notified. Say only that the friendship has ended."
		if by.Wearer == l.of {
			ev.Text, ev.Order = "The friendship ended because this wearer blocked the other. "+secret, by.Order
		}
	case fact.FriendshipRevoked:
		ev.Text, ev.Order = "An operator permanently revoked the friendship: "+revocationInWords(by.Reason)+".", by.Order
	}
}

func revocationInWords(r fact.Revocation) string {
	switch r {
	case fact.RevokedFraud:
		return "it was not earned by meeting people"
	case fact.RevokedError:
		return "it was given by operator error"
	}
	return r.String()
}

func (l *line) tellSteps(ev *Event) {
	ev.Kind = AboutSteps
	switch f := l.Fact.(type) {
	case fact.StepGoalReached:
		ev.Text = fmt.Sprintf("Reached the step goal on %v.", f.Day)
	case fact.StepsReported:
		ev.Pin, ev.Text = f.Report.Pin, "Steps arrived: "
		var steps uint32
		day := rules.LocalDay(l.zone, f.Report.FirstSlot)
		for i, n := range f.Report.Steps {
			if next := rules.LocalDay(l.zone, f.Report.FirstSlot+fact.Slot(i)); next != day {
				ev.Text += fmt.Sprintf("%d on %v, ", steps, day)
				steps, day = 0, next
			}
			steps += uint32(n)
		}
		ev.Text += fmt.Sprintf("%d on %v.", steps, day)
	}
}

func (l *line) tellPin(ev *Event) {
	ev.Kind = AboutPin
	switch f := l.Fact.(type) {
	case fact.PinRegistered:
		ev.Pin, ev.Order, ev.Text = f.Key.PinID(), f.Order, "The pin was registered for the event."
	case fact.PinPaired:
		ev.Pin, ev.Order, ev.Text = f.Proof.Pin, f.Order, "The pin was permanently paired with the wearer."
	case fact.PinRetired:
		ev.Pin, ev.Order = f.Pin, f.Order
		ev.Text = "The pin was permanently retired: " + retirementInWords(f.Reason) + ". The wearer keeps all friends and awards, and can pair another pin."
	case fact.WearerErased:
		ev.Order, ev.Text = f.Order, "The wearer was permanently erased."
	}
}

func retirementInWords(r fact.Retirement) string {
	switch r {
	case fact.RetiredLost:
		return "it was reported lost"
	case fact.RetiredReturned:
		return "it was returned"
	case fact.RetiredFaulty:
		return "it is faulty"
	case fact.RetiredCompromised:
		return "its key was compromised"
	}
	return r.String()
}

func (l *line) tellAward(ev *Event) {
	ev.Kind = AboutAward
	switch f := l.Fact.(type) {
	case fact.BackgroundChosen:
		ev.Order, ev.Text = f.Order, "Chose the background "+f.Background+"."
	case fact.AwardRevoked:
		ev.Order, ev.Text = f.Order, "An operator permanently revoked "+l.revoked.inWords()+": "+revocationInWords(f.Reason)+"."
	default:
		_, what, friends, _ := given(f)
		ev.Text = fmt.Sprintf("Was given %s, with %s.", what.inWords(), plural(friends, "friend"))
	}
}

// day returns the local day of an instant.
func (l *line) day(t fact.UnixMilli) string {
	slot := max(0, min(int64(t)/fact.SlotLength.Milliseconds(), 1<<32-1))
	return rules.LocalDay(l.zone, fact.Slot(slot)).String()
}

package backup

import (
	"log/slog"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	"pinfold/services/tap"
)

// What was withdrawn and is in force again in a log that was restored is withdrawn anew, before anybody is served. Sequences
// in the list are those of the log that it was written for; what they name may be lost.

// tail is what a restored log gets behind the facts that it takes over.
type tail struct {
	next     fact.Seq
	stored   fact.UnixMilli
	operator string
	restored []fact.Restored // of all epochs

	records  []fact.Record
	messages []eventlog.Message
	unknown  int // pins that were withdrawn and that the log does not know
	// awaited is the set of wearers with a pin that the log does not know, and that can redeem its code again.
	awaited map[fact.WearerID]bool
}

// add appends a fact, and folds it.
func (t *tail) add(tx kv.Tx, f fact.Fact) (fact.Seq, error) {
	r := fact.Record{Fact: f}
	payload, err := eventlog.Encode(r)
	if err != nil {
		return 0, err
	}
	seq := t.next
	t.next++
	t.records = append(t.records, r)
	t.messages = append(t.messages, eventlog.Message{Seq: seq, Stored: t.stored, Family: f.Family(), Payload: payload})
	tap.Core{}.Step(tx, fact.Entry{Seq: seq, Stored: t.stored, Record: r})
	return seq, nil
}

// rejoin adds the wearers who joined by code after the backup, and returns how many there are. It must come before withdraw: a block
// or a retirement has no effect on a wearer whom the log does not know, and their phone will deliver its taps again.
func (t *tail) rejoin(tx kv.Tx, games string, list []vault.Withdrawal, logger *slog.Logger) (rejoined int, err error) {
	t.awaited = map[fact.WearerID]bool{}
	for _, w := range invitationstore.WithoutAbandonedJoins(list) {
		pin, _ := roster.PinByID(tx, w.Pin)
		if w.Kind != vault.CodeSpent || pin.Paired != 0 || pin.Retired != 0 || roster.Erased(tx, w.Wearer) {
			continue
		}
		if w.Join == (vault.Join{}) {
			t.awaited[w.Code.Wearer()] = true
			continue
		}
		facts, err := w.JoinFacts(games)
		if err != nil {
			logger.Warn("skipped a join in the withdrawals list: the phone must redeem its code again", "listed", w.At, "error", err)
			continue
		}
		if pin.Key == w.Join.Key { // already registered
			facts = facts[1:]
		}
		for _, f := range facts {
			if _, err := t.add(tx, f); err != nil {
				return rejoined, err
			}
		}
		rejoined++
	}
	return rejoined, nil
}

// withdraw appends what of the list has no effect yet, in the order of its times.
func (t *tail) withdraw(tx kv.Tx, list []vault.Withdrawal) error {
	for _, w := range list {
		if err := t.withdrawOne(tx, w); err != nil {
			return err
		}
	}
	return nil
}

func (t *tail) withdrawOne(tx kv.Tx, w vault.Withdrawal) (err error) {
	by := fact.Order{Operator: t.operator}
	switch w.Kind {
	case vault.WearerErased:
		if !roster.Erased(tx, w.Wearer) {
			_, err = t.add(tx, fact.WearerErased{Wearer: w.Wearer, Order: by})
		}
	case vault.PinRetired:
		switch pin, known := roster.PinByID(tx, w.Pin); {
		case !known:
			t.unknown++
		case pin.Retired == 0:
			by.Session = w.Session
			_, err = t.add(tx, fact.PinRetired{Pin: w.Pin, Reason: w.Reason, Order: by})
		}
	case vault.Unfriended:
		err = t.unfriend(tx, w, by)
	case vault.Blocked, vault.Unblocked:
		err = t.block(tx, w, by)
	case vault.SessionEnded, vault.CodeSpent, vault.CodeRevoked, vault.InvitationRevoked, vault.StaffEnrolled, vault.StaffEnded,
		vault.BadgeAssigned, vault.BadgeDisabled, vault.BadgeRemoved, vault.RestrictionSet, vault.ComplaintClosed: // these are the vault's
	}
	return err
}

// reach returns up to which sequence the logs of that epoch and of the restored one hold the same facts.
func (t *tail) reach(epoch uint32) fact.Seq {
	last := t.restored[len(t.restored)-1]
	if len(t.restored) > 1 && epoch > t.restored[len(t.restored)-2].Epoch || len(t.restored) == 1 && epoch > 1 {
		return 0 // of an epoch that the backup knows nothing of
	}
	to := last.Kept
	for _, r := range t.restored {
		if r.Epoch > epoch {
			to = min(to, r.Kept)
		}
	}
	return to
}

// unfriend ends the friendship. Where it is lost, phones will bring its halves again: then marks are left, by which these form none.
func (t *tail) unfriend(tx kv.Tx, w vault.Withdrawal, by fact.Order) error {
	pin := pinOf(tx, w)
	if pin == (fact.PinID{}) {
		return nil // without a pin, a wearer has no friends
	}
	lost := w.After > t.reach(w.Epoch)
	if f, friends := tap.FriendshipOf(tx, w.Wearer, w.Other); friends {
		if !lost && f.Cause != w.After {
			return nil // they became friends again since
		}
		_, err := t.add(tx, fact.Unfriended{Wearer: w.Wearer, Pin: pin, Counter: w.Counter, Friendship: f.Cause, Order: by})
		return err
	}
	last, blocked := tap.LastBlock(tx, w.Wearer, w.Other)
	if !lost || blocked {
		return nil
	}
	seq, err := t.add(tx, fact.Blocked{Wearer: w.Wearer, Pin: pin, Counter: w.Counter, Other: w.Other, After: last, Order: by})
	// A browser does not know the pin's counter, and nobody can tell then which halves came before: the wearer unblocks the other.
	// The same applies if a pin of the wearer will be paired again, because marks do not cover pins that are paired later.
	covered := w.Counter > 0 && pin == w.Pin && !t.awaited[w.Wearer]
	if now, took := tap.LastBlock(tx, w.Wearer, w.Other); err == nil && covered && took && now == seq {
		_, err = t.add(tx, fact.Unblocked{Wearer: w.Wearer, Other: w.Other, After: seq, Order: by})
	}
	return err
}

// block repeats a Blocked or an Unblocked, unless the log has it, or what came after it.
func (t *tail) block(tx kv.Tx, w vault.Withdrawal, by fact.Order) (err error) {
	last, blocked := tap.LastBlock(tx, w.Wearer, w.Other)
	if w.After <= t.reach(w.Epoch) && w.After != last {
		return nil
	}
	pin := pinOf(tx, w)
	switch {
	case w.Kind == vault.Unblocked && blocked:
		_, err = t.add(tx, fact.Unblocked{Wearer: w.Wearer, Other: w.Other, After: last, Order: by})
	case w.Kind == vault.Blocked && pin != fact.PinID{}:
		_, err = t.add(tx, fact.Blocked{Wearer: w.Wearer, Pin: pin, Counter: w.Counter, Other: w.Other, After: last, Order: by})
	}
	return err
}

// pinOf returns the pin that the withdrawal names, or another one of the wearer's where the log does not know of that one; zero =
// there is none.
func pinOf(r kv.Reader, w vault.Withdrawal) fact.PinID {
	var pins []fact.PinID
	for id := range roster.PinsOf(r, w.Wearer) {
		pins = append(pins, id)
	}
	if len(pins) == 0 || slices.Contains(pins, w.Pin) {
		return w.Pin
	}
	return pins[0]
}

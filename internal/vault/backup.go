package vault

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// How often a restore tries what was not answered, and after which pause.
const (
	restoreTries = 10
	restorePause = 2 * time.Second
)

// Record is a vault record as a backup stores it. Encrypted records stay encrypted. A removed invitation or badge has no value.
type Record struct {
	Key   string `json:"key"`
	Value []byte `json:"value"`
}

// IsCard reports whether it is a card.
func (r Record) IsCard() bool { return strings.HasPrefix(r.Key, cardPrefix) }

// IsNote reports whether it is a private note.
func (r Record) IsNote() bool { return strings.HasPrefix(r.Key, notePrefix) }

// IsSession reports whether it is a session. A backup also holds records that are no card, note, session or code.
func (r Record) IsSession() bool { return strings.HasPrefix(r.Key, sessionPrefix) }

// IsCode reports whether it is the hash and state of a one-time code.
func (r Record) IsCode() bool { return strings.HasPrefix(r.Key, codePrefix) }

// IsInvitation reports whether it is an invitation that has not been removed.
func (r Record) IsInvitation() bool {
	return strings.HasPrefix(r.Key, invitationPrefix) && len(r.Value) > 0
}

// IsDesign reports whether it is the design of an enamel pin.
func (r Record) IsDesign() bool { return strings.HasPrefix(r.Key, designPrefix) }

// IsBadge reports whether it is a badge that has not been removed. It may be disabled.
func (r Record) IsBadge() bool { return strings.HasPrefix(r.Key, badgePrefix) && len(r.Value) > 0 }

func (r Record) isPhones() bool { return strings.HasPrefix(r.Key, phonesPrefix) }

func (r Record) isRestriction() bool { return strings.HasPrefix(r.Key, restrictionPrefix) }

func (r Record) isComplaint() bool { return strings.HasPrefix(r.Key, complaintPrefix) }

// keepsTombstone reports whether a backup records the removal of this record.
func (r Record) keepsTombstone() bool {
	return strings.HasPrefix(r.Key, invitationPrefix) || strings.HasPrefix(r.Key, badgePrefix)
}

// BackUp turns the keys, as TurnFrom does, and has save keep the records, with the number of the key under which the cards
// are: what was removed before is not among them. Once they are kept, what is left of it in older backups opens for nobody, nor do the
// cards there; where save fails they open until the next turn. With that, the cards of this one do not open either.
func BackUp(ctx context.Context, c Config, log eventlog.Log, save func(records []Record, key uint32) error) error {
	return keep(ctx, c, log, func(ctx context.Context, v *Vault, _ *logRoster) error {
		_, err := v.turn(ctx, func(key uint32) error { return save(v.records(), key) })
		return err
	})
}

// records returns what a backup keeps, in the order of the keys.
func (v *Vault) records() (list []Record) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	list = []Record{{Key: codesMarker}}
	for key, e := range v.mem.entries {
		r := Record{key, e.value}
		wanted := r.IsCard() || r.IsNote() || r.IsDesign() || r.isPhones() || r.IsSession() || r.IsCode() || r.isRestriction() || r.isComplaint() ||
			key == invitationSecretKey || key == invitationCountsKey
		if wanted && !e.gone || r.keepsTombstone() {
			list = append(list, r)
		}
	}
	v.revokeDeniedIn(list)
	slices.SortFunc(list, func(a, b Record) int { return strings.Compare(a.Key, b.Key) })
	return list
}

// Restored is what a restore has made of a backup.
type Restored struct {
	Cards    int `json:"cards"` // that are there again, shown to nobody until they are set anew
	Sessions int `json:"sessions"`
	Lost     int `json:"cards_lost"` // cards whose key is gone
	LeftOut  int `json:"left_out"`   // records that the log or the list of withdrawals forbids, or that the log does not know of

	Notes     int `json:"notes"`
	NotesLost int `json:"notes_lost"` // notes whose key is gone

	Invitations     int `json:"invitations"`
	InvitationsLost int `json:"invitations_lost"` // invitations whose key is gone; their codes still work

	Designs     int `json:"designs"`
	DesignsLost int `json:"designs_lost"` // designs whose key is gone

	Badges         int `json:"badges"` // that are enabled
	BadgesDisabled int `json:"badges_disabled"`

	Restrictions   int `json:"restrictions"` // hidden or suspended accounts
	Complaints     int `json:"complaints"`
	ComplaintsLost int `json:"complaints_lost"` // complaints whose key is gone

	Codes      int `json:"codes"`       // unused one-time codes that still work
	CodesSpent int `json:"codes_spent"` // codes spent since the backup, which work only for the key that spent them
	CodesVoid  int `json:"codes_void"`  // codes that were unused at the backup or spent since, and no longer work
	// CodesNotStored is true if the release that made the backup stored no codes. Every unused code is then lost.
	CodesNotStored bool `json:"codes_not_stored"`
}

// Since is what a restore knows about the time after the backup.
type Since struct {
	Kept        fact.Seq // the last fact of the backup
	Withdrawals []Withdrawal
	// Incomplete is true if withdrawals may be missing. Every code that opens an existing account is then void.
	Incomplete bool
	Now        fact.UnixMilli
}

// Restore fills the vault of a restored log, which Create has made, from a backup, and opens it: until then no gateway serves anybody.
// Ended sessions stay ended, and codes stay spent or revoked. What must have happened before it opens, opening does.
//
// Cards whose key is still in the folder are sealed under a new one and hidden. There are no acts any more. It is
// done once: who is cut off begins again with a newer epoch.
func Restore(ctx context.Context, c Config, log eventlog.Log, records []Record, since Since, opening func(context.Context) error) (done Restored, err error) {
	err = keep(ctx, c, log, func(ctx context.Context, v *Vault, folded *logRoster) error {
		head, err := log.Head(ctx)
		if err == nil {
			err = folded.Wait(ctx, head.Last)
		}
		if err != nil {
			return err
		}
		key, err := nextKey(v.Keys)
		if err != nil {
			return err
		}
		r := restoring{v: v, roster: folded, since: since, ended: map[string]bool{}, to: key, from: map[keyID]*dayKey{}}
		for _, w := range since.Withdrawals {
			if w.Kind == SessionEnded {
				r.ended[sessionKey(w.Session)] = true
			}
			if w.Kind == ComplaintClosed {
				r.ended[w.Complaint.key()] = true
			}
			if w.Kind == InvitationRevoked {
				r.ended[w.Invitation.key()] = true
			}
		}
		for _, one := range records {
			if one.keepsTombstone() && len(one.Value) == 0 {
				r.ended[one.Key] = true
			}
		}
		if err := r.fill(ctx, records); err != nil {
			return err
		}
		done = r.done
		if err := opening(ctx); err != nil {
			return err
		}
		return r.open(ctx, head.Last)
	})
	return done, err
}

// nextKey makes a key that is newer than all in the folder.
func nextKey(folder string) (dayKey, error) {
	numbers, err := keyNumbers(folder)
	if err != nil {
		return dayKey{}, err
	}
	return makeKey(folder, slices.Max(append(numbers, 0))+1)
}

type restoring struct {
	v      *Vault
	roster *logRoster
	since  Since
	ended  map[string]bool // keys of ended sessions, closed complaints and removed invitations and badges
	to     dayKey
	from   map[keyID]*dayKey // that cards are under; of those that are gone, one without a secret
	done   Restored
}

// fill writes what is to be there, and a tombstone in the place of each card that must never be there again. An ended session gets
// a tombstone too, which tells it from one that the restore has lost.
func (r *restoring) fill(ctx context.Context, records []Record) error {
	updates, err := r.codes(records)
	if err != nil {
		return err
	}
	badges, err := r.badges(records, updates)
	if err != nil {
		return err
	}
	restrictions, err := r.restrictions(records)
	if err != nil {
		return err
	}
	updates = slices.Concat(updates, badges, restrictions)
	for _, one := range records {
		value, err := r.value(one)
		if err != nil {
			return fmt.Errorf("vault: restore %s: %w", one.Key, err)
		}
		if value != nil {
			updates = append(updates, update{key: one.Key, value: value})
		}
	}
	for some := range slices.Chunk(updates, batchOfCards) {
		if err := surely(ctx, func() error { _, err := r.v.putAll(ctx, some); return err }); err != nil {
			return err
		}
	}
	for some := range slices.Chunk(slices.Collect(maps.Keys(r.ended)), batchOfCards) {
		if err := surely(ctx, func() error { _, err := r.v.buryAll(ctx, some); return err }); err != nil {
			return err
		}
	}
	for _, w := range r.roster.AllErased() {
		if err := surely(ctx, func() error { return r.v.remove(ctx, cardKey(w)) }); err != nil {
			return err
		}
	}
	return nil
}

// surely does what may be done again until it is answered. A server may be away for a while, and a restore that gives up has to begin again.
func surely(ctx context.Context, do func() error) error {
	for try := 1; ; try++ {
		err := do()
		if !errors.Is(err, ErrRetry) || try == restoreTries {
			return err
		}
		if !retry.Sleep(ctx, restorePause) {
			return err
		}
	}
}

// value returns the record as it is to be, nil = it stays out.
func (r *restoring) value(one Record) (value []byte, err error) {
	switch {
	case one.IsCard(), one.IsNote(), one.IsDesign():
		return r.card(one)
	case one.IsSession():
		return r.session(one)
	case one.isPhones():
		return r.phones(one)
	case one.isComplaint():
		return r.complaint(one)
	case one.IsCode(), one.Key == codesMarker, one.keepsTombstone(), one.isRestriction(): // see codes, badges and restrictions
		return nil, nil
	case one.Key == invitationSecretKey:
		secret, _, err := decodeCard(one.Value)
		if err != nil {
			return nil, err
		}
		return r.reencrypt(one.Key, secret), nil
	case one.Key == invitationCountsKey:
		return one.Value, nil
	}
	return nil, errors.New("unknown kind of record: restore with the release that made the backup, or a newer one")
}

// card returns a card, a note or a design, encrypted under the new key.
func (r *restoring) card(one Record) ([]byte, error) {
	at, err := slotOf(one.Key)
	if err != nil {
		return nil, err
	}
	if r.roster.Erased(at.wearer) || !r.roster.knows(at.wearer) {
		r.done.LeftOut++
		return nil, nil
	}
	card, _, err := decodeCard(one.Value)
	if err != nil {
		return nil, err
	}
	card.SetHidden(one.IsCard()) // only a card has fields that its owner may have withdrawn
	value := r.reencrypt(one.Key, card)
	restored, lost := &r.done.Cards, &r.done.Lost
	if at.isNote() {
		restored, lost = &r.done.Notes, &r.done.NotesLost
	} else if at.isDesign() {
		restored, lost = &r.done.Designs, &r.done.DesignsLost
	}
	if value == nil {
		*lost++
	} else {
		*restored++
	}
	return value, nil
}

// reencrypt moves the record to the new key and returns it encoded. It returns nil if the record's key is lost.
func (r *restoring) reencrypt(key string, record *vaultv1.Card) []byte {
	under, err := idOfKey(record.GetKey())
	if err != nil {
		return nil
	}
	if r.from[under] == nil {
		k, err := readKey(r.v.Keys, under.number)
		if err != nil || k.keyID != under {
			k = dayKey{}
		}
		r.from[under] = &k
	}
	if r.from[under].aead == nil {
		return nil
	}
	return r.v.reseal(key, record, *r.from[under], r.to)
}

func (r *restoring) session(one Record) ([]byte, error) {
	s, message, err := decodeSession(one.Key, one.Value)
	if err != nil {
		return nil, err
	}
	if r.roster.pin(s.Pin).Wearer != s.Wearer || r.v.forbids(one.Key, one.Value) || r.ended[one.Key] {
		r.done.LeftOut++
		return nil, nil
	}
	r.done.Sessions++
	message.SetRenewals(nil) // they were of another epoch
	return proto.Marshal(message)
}

// open puts the new key into force.
func (r *restoring) open(ctx context.Context, end fact.Seq) (err error) {
	first := keyring{message: vaultv1.Keys_builder{Log: uint64(end)}.Build()}
	err = surely(ctx, func() error { return r.v.putKeys(ctx, first, []keyID{r.to.keyID}, r.to.number) })
	if errors.Is(err, errConflict) { // of an earlier try, or of another restore
		e, lookErr := r.v.look(ctx, keysKey)
		if lookErr != nil {
			return lookErr
		}
		if ring, decodeErr := decodeKeys(e); decodeErr == nil && slices.Equal(ring.living, []keyID{r.to.keyID}) {
			return nil
		}
	}
	return err
}

// knows reports whether a pin was ever paired with the wearer.
func (r *logRoster) knows(w fact.WearerID) (known bool) {
	r.look(func(v kv.Reader) {
		for range roster.PinsOf(v, w) {
			known = true
			break
		}
	})
	return known
}

// pin returns the roster's entry for the pin, which is zero if the pin is not registered.
func (r *logRoster) pin(id fact.PinID) (pin roster.Pin) {
	r.look(func(v kv.Reader) { pin, _ = roster.PinByID(v, id) })
	return pin
}

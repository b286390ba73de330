package vault

import (
	"strings"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// The families of records, by how their keys begin.
const (
	gatewayPrefix = "gw."
	sessionPrefix = "session."
	codePrefix    = "code."
	actPrefix     = "act."
	cardPrefix    = "card."
	notePrefix    = "note."
	designPrefix  = "design."
	badgePrefix   = "badge."
	phonesPrefix  = "phones."

	restrictionPrefix = "restriction."
	complaintPrefix   = "complaint."

	invitationPrefix    = "invitation."
	invitationSecretKey = "invitation-secret" //nolint:gosec // the name of a record
	invitationCountsKey = "invitation-counts"
)

// memory is the bucket as the watch has brought it. Records stay encoded until they are asked for: there are many.
type memory struct {
	entries  map[string]entry
	of       map[fact.WearerID]map[string]struct{} // the keys of what concerns the wearer, but for tombstones
	acts     map[string]struct{}
	gateways map[string]struct{}
	cards    map[string]struct{} // but for tombstones
	notes    map[string]struct{} // without tombstones
	designs  map[string]struct{} // without tombstones
	lastCard uint64              // the revision of the last record of a card or a restriction, tombstones too
	keys     keyring
	position uint64
	exact    uint64           // the position at which the watch last had nothing more to bring; 0 = never
	need     fact.Seq         // the largest that a gateway folded or answered with
	answered fact.Seq         // the largest that a gateway answered with
	unread   map[string]error // records of gateways and of the keys that cannot be read, for which need may be too small

	invitations          map[string]struct{}       // without tombstones
	sortedInvitations    []string                  // a cache of the same keys; nil if it is out of date
	lastInvitation       uint64                    // the revision of the last invitation record or tombstone
	invitationOf         map[fact.WearerID]string  // the key of the invitation that the wearer claimed
	badgesOf             map[string][]string       // the keys of badges by the key of their invitation, without tombstones
	cancelledCodes       map[string]InvitationID   // by the key of the code, which may have been replaced
	recognised           map[uint64][]InvitationID // by the recognition hashes of their codes, once for each code
	spentInvitationCodes int64

	restrictions map[fact.WearerID]Restriction // of hidden and suspended wearers
	complaints   map[string]struct{}           // without tombstones
}

func newMemory() *memory {
	return &memory{
		entries: map[string]entry{}, of: map[fact.WearerID]map[string]struct{}{}, acts: map[string]struct{}{},
		gateways: map[string]struct{}{}, cards: map[string]struct{}{}, notes: map[string]struct{}{}, unread: map[string]error{},
		designs: map[string]struct{}{}, invitations: map[string]struct{}{}, invitationOf: map[fact.WearerID]string{}, badgesOf: map[string][]string{},
		cancelledCodes: map[string]InvitationID{}, recognised: map[uint64][]InvitationID{},
		restrictions: map[fact.WearerID]Restriction{}, complaints: map[string]struct{}{},
	}
}

// set takes a record that the watch has brought.
func (m *memory) set(key string, e entry) {
	m.position = e.revision
	before := m.entries[key]
	if before.exists() {
		m.index(key, before.value, false)
	}
	if strings.HasPrefix(key, invitationPrefix) {
		m.lastInvitation = e.revision
	}
	if before.exists() != e.exists() && strings.HasPrefix(key, invitationPrefix) {
		m.sortedInvitations = nil
	}
	m.entries[key] = e
	if strings.HasPrefix(key, cardPrefix) || strings.HasPrefix(key, restrictionPrefix) {
		m.lastCard = e.revision
	}
	delete(m.unread, key)
	if !e.gone {
		m.index(key, e.value, true)
	}
	var log, answered uint64
	var err error
	switch {
	case e.gone:
		return
	case strings.HasPrefix(key, gatewayPrefix):
		m.gateways[key] = struct{}{}
		var r *vaultv1.Gateway
		r, err = decodeGateway(key, e)
		log, answered = r.GetLog(), r.GetAnswered()
	case key == keysKey:
		m.keys, err = decodeKeys(e)
		log = m.keys.message.GetLog()
		answered = log
	default:
		return
	}
	m.need, m.answered = max(m.need, fact.Seq(log)), max(m.answered, fact.Seq(answered))
	if err != nil {
		m.unread[key] = err
	}
}

// index notes, or forgets, whom the record concerns.
func (m *memory) index(key string, value []byte, there bool) {
	for prefix, of := range map[string]map[string]struct{}{
		actPrefix: m.acts, cardPrefix: m.cards, notePrefix: m.notes, designPrefix: m.designs, invitationPrefix: m.invitations,
		complaintPrefix: m.complaints,
	} {
		if !strings.HasPrefix(key, prefix) {
			continue
		}
		if of[key] = struct{}{}; !there {
			delete(of, key)
		}
	}
	m.indexBadge(key, value, there)
	wearer, _, _ := concerns(key, value)
	if wearer == (fact.WearerID{}) {
		m.indexInvitationCode(key, value, there)
		return
	}
	if strings.HasPrefix(key, invitationPrefix) {
		if m.invitationOf[wearer] = key; !there {
			delete(m.invitationOf, wearer)
		}
	}
	m.indexRestriction(key, wearer, value, there)
	m.indexWearer(wearer, key, there)
	if subject := complaintSubject(key, value); subject != (fact.WearerID{}) {
		m.indexWearer(subject, key, there)
	}
}

func (m *memory) indexWearer(wearer fact.WearerID, key string, there bool) {
	if m.of[wearer] == nil {
		m.of[wearer] = map[string]struct{}{}
	}
	if m.of[wearer][key] = struct{}{}; !there {
		delete(m.of[wearer], key)
	}
	if len(m.of[wearer]) == 0 {
		delete(m.of, wearer)
	}
}

func (m *memory) indexInvitationCode(key string, value []byte, there bool) {
	if !strings.HasPrefix(key, codePrefix) {
		return
	}
	c, r, err := decodeCode(value)
	if err != nil {
		return
	}
	if delete(m.cancelledCodes, key); there && c.Cancelled {
		m.cancelledCodes[key] = c.Invitation
	}
	m.indexRecognition(c.Invitation, r.GetRecognition(), there)
	if c.Joined == (fact.WearerID{}) {
		return
	}
	if there {
		m.spentInvitationCodes++
	} else {
		m.spentInvitationCodes--
	}
}

// concerns returns whom the record concerns, zero = nobody, and of a session its pin and its id.
func concerns(key string, value []byte) (wearer fact.WearerID, pin fact.PinID, session fact.SessionID) {
	switch family, _, _ := strings.Cut(key, "."); family + "." {
	case sessionPrefix:
		if s, _, err := decodeSession(key, value); err == nil {
			return s.Wearer, s.Pin, s.ID
		}
	case codePrefix:
		if c, _, err := decodeCode(value); err == nil {
			return c.Wearer, pin, session
		}
	case actPrefix:
		if a, _, err := decodeAct(key, value); err == nil {
			return a.Wearer, pin, session
		}
	case cardPrefix, designPrefix, phonesPrefix, restrictionPrefix:
		_ = idOf(wearer[:], key, family+".") // zero where it is none
	case badgePrefix:
		if b, err := decodeBadge(key, value); err == nil {
			wearer = b.Wearer
		}
	case complaintPrefix:
		r, _, _ := decodeCard(value)
		wearer, _ = partiesOf(r)
	case notePrefix:
		if at, err := slotOf(key); err == nil {
			wearer = at.wearer
		}
	case invitationPrefix:
		if i, _, err := decodeInvitation(key, value); err == nil {
			wearer = i.Wearer
		}
	}
	return wearer, pin, session
}

// forbids reports whether the roster forbids the record: its wearer was erased, or its pin retired, but for the session
// that lives on. What is unknown to a roster, which may lag, is not forbidden.
func (v *Vault) forbids(key string, value []byte) bool {
	wearer, pin, session := concerns(key, value)
	if wearer == (fact.WearerID{}) {
		return false
	}
	if subject := complaintSubject(key, value); v.Roster.Erased(wearer) || subject != (fact.WearerID{}) && v.Roster.Erased(subject) {
		return true
	}
	if session == (fact.SessionID{}) {
		return false
	}
	lives, retired := v.Roster.Retired(pin)
	return retired && lives != session
}

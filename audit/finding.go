package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"pinfold/internal/domain/fact"
)

// Kind classifies a [Finding] by the check that failed.
type Kind string

// These are the kinds of [Finding]. Unless stated otherwise, a finding's Seq is the sequence of the offending fact.
const (
	// Sequence means that the log's sequences are not consecutive. The finding's Seq is the first missing sequence, or the sequence that is
	// repeated or out of order. A repeated or out-of-order fact is excluded from all other checks.
	Sequence Kind = "SEQUENCE"
	// Beginning means that the log's first two facts are not RulesAdopted and TimePassed.
	Beginning Kind = "BEGINNING"
	// Unreadable means that reading the log failed at the finding's sequence. Nothing from there on was checked.
	Unreadable Kind = "UNREADABLE"
	// Undecodable means that a message in the log cannot be decoded as a known fact.
	Undecodable Kind = "UNDECODABLE"
	// FoldStopped means that a fold's input contains a fact that cannot be decoded. The replay of that fold stopped there, so its later
	// derived facts were not checked.
	FoldStopped Kind = "FOLD_STOPPED"
	// BadSignature means that a statement's signature does not verify with its pin's registered key.
	BadSignature Kind = "BAD_SIGNATURE"
	// BadProof means that a pin was paired with a wearer without a valid proof of possession. A valid proof is the pin's signature over a
	// challenge that was created for that wearer and these Games.
	BadProof Kind = "BAD_PROOF"
	// Surplus means that a message contains extra bytes besides its encoded fact. The folds ignore such bytes, so a writer could use them
	// to hide arbitrary data in the log.
	Surplus Kind = "SURPLUS"
	// RestoredDiffers means that the Restored fact, which marks a restore from a backup, is missing, misplaced or wrong. That fact must
	// directly follow the facts that came from the backup, and must contain their Merkle root and the new epoch.
	RestoredDiffers Kind = "RESTORED_DIFFERS"
	// OtherRules means that the log adopted rules that are not among the published rules in [Options.Rules].
	OtherRules Kind = "OTHER_RULES"
	// Unverifiable means that a half or a pairing names a pin with no registered key, so its signature cannot be checked. A half is not
	// reported if the log records that it was refused.
	Unverifiable Kind = "UNVERIFIABLE"
	// WeakKey means that a pin was registered with an insecure Ed25519 key (a point of small order). Anyone can forge signatures for such a
	// key.
	WeakKey Kind = "WEAK_KEY"
	// InventedPin means that a registered pin is not on the factory's list in [Options.Factory].
	InventedPin Kind = "INVENTED_PIN"
	// ClonedKey means that a pin signed two different statements with the same counter, which suggests that its key was copied.
	ClonedKey Kind = "CLONED_KEY"
	// Missing means that the log lacks a derived fact that the replay produced. The finding's Seq is the sequence of the input fact from
	// which it was derived.
	Missing Kind = "MISSING"
	// Extra means that the log contains a derived fact that the replay did not derive, or contains a derived fact twice.
	Extra Kind = "EXTRA"
	// Changed means that a derived fact in the log differs from the fact that the replay derived from the same input fact.
	Changed Kind = "CHANGED"
	// Moved means that a derived fact is out of order: it appears after derived facts that should follow it.
	Moved Kind = "MOVED"
	// Shifted means that facts appear to have been inserted or removed, and the log renumbered. Each derived fact records the sequence of
	// the input fact that caused it. After a renumbering, these recorded sequences are all wrong by the same offset. [Verify] reports the
	// first derived fact of each family that has a new offset, and corrects for the offset in later facts.
	Shifted Kind = "SHIFTED"
	// RewrittenSince means that the log does not match a checkpoint in [Options.Checkpoints]. A fact was rewritten, inserted, removed or
	// moved after the checkpoint was signed. If several checkpoints fail to match, only the one that covers the fewest facts is reported.
	// The finding's Seq is the first sequence that may have changed, which is the one after the last earlier checkpoint that matches.
	RewrittenSince Kind = "REWRITTEN"
	// Cut means that the log has fewer facts than a checkpoint in [Options.Checkpoints] covers. The finding's Seq is the first missing
	// sequence.
	Cut Kind = "CUT"
	// Equivocation means that two checkpoints in [Options.Checkpoints] contradict each other, so they were signed for two different logs.
	// The finding's Seq is the last sequence that both checkpoints cover.
	Equivocation Kind = "EQUIVOCATION"
	// LostByRestore means that a checkpoint in [Options.Checkpoints] covers facts that were lost when the log was restored from a backup.
	// Those facts can no longer be verified. The finding's Seq is the sequence of the Restored fact. If several checkpoints cover facts
	// that one restore lost, only the checkpoint with the most facts is reported.
	//
	// A restore can also discard a whole epoch. For example, restoring a backup of epoch 1 during epoch 2 discards epoch 2. Checkpoints of
	// a discarded epoch that do not match the log get a separate finding. Its Found field gives the first sequence that may differ, which
	// can be long before the Restored fact.
	LostByRestore Kind = "LOST_BY_RESTORE"
	// Unwitnessed means that witnesses have not cosigned the latest checkpoint in [Options.Checkpoints] that matches the log. The latest
	// checkpoint is the one that covers the most facts. This kind is reported only if [Options.RequireCosigned] is set. The finding's Seq
	// is the first sequence that no cosigned checkpoint covers.
	Unwitnessed Kind = "UNWITNESSED"
	// ViewDiffers means that a view digest in [Options.Views] does not match the result of replaying the log up to the view's sequence. It
	// is also reported if that sequence lies beyond the end of the log.
	ViewDiffers Kind = "VIEW_DIFFERS"
	// Inconsistent means that a fold's final state fails its internal consistency checks. The finding's Seq is the log's last sequence.
	Inconsistent Kind = "INCONSISTENT"
	// CopyDuplicated means that a trading pin has two owners: it was issued twice, or traded by a wearer who did not own it.
	CopyDuplicated Kind = "COPY_DUPLICATED"
	// CopyOverIssued means that a trading pin does not match the adopted editions, for example because its number exceeds the limit.
	CopyOverIssued Kind = "COPY_OVER_ISSUED"
	// CopyLost means that an edition's numbers skip a copy, or that a copy went to an erased wearer.
	CopyLost Kind = "COPY_LOST"
	// LimitChanged means that an edition with copies was removed, or that its limit was raised or set below the issued copies.
	LimitChanged Kind = "LIMIT_CHANGED"
	// BadTrade means that a trade lacks a matching offer, its recipient's acceptance or a friendship, or that it moved a copy that was
	// retired or never issued.
	BadTrade Kind = "BAD_TRADE"
	// WrongDay means that the day of a pack or a visit does not match the log's time. A gateway with a wrong clock can cause it.
	WrongDay Kind = "WRONG_DAY"
)

// allowed are the kinds of what owners of pins can bring about through a gateway and services that do all that they must: it
// is to be looked at, and no fault of the log. One counter on two statements is written by whoever copied a pin's key. So is
// what a restore lost: the log says openly that it was restored, and from where on.
//
// All other kinds are of what a gateway refuses to write, a service never derives, or what contradicts a signed checkpoint, or
// a list or rules that were published and given to compare with.
var allowed = []Kind{ClonedKey, LostByRestore, WrongDay}

// Verdict returns the verdict that a finding of kind k implies for the log. It is [Suspect] for [ClonedKey], [LostByRestore] and
// [WrongDay], which can occur even if gateways and services work correctly. It is [Broken] for all other kinds.
func (k Kind) Verdict() string {
	if slices.Contains(allowed, k) {
		return Suspect
	}
	return Broken
}

// Finding is one problem that [Verify] found in the log. Its Expected and Found fields identify wearers and pins only by their pseudonymous
// ids.
type Finding struct {
	Seq      fact.Seq `json:"seq"`      // log sequence of the problem; see the Kind constants
	Kind     Kind     `json:"kind"`     // check that failed
	Verdict  string   `json:"verdict"`  // Suspect or Broken, as returned by Kind.Verdict
	Expected string   `json:"expected"` // human-readable description of what a valid log would contain
	Found    string   `json:"found"`    // human-readable description of what the log contains instead
}

// String formats the finding as one line with its sequence, its kind, and what was expected and found.
func (f Finding) String() string {
	return fmt.Sprintf("sequence %d: %s: expected %s, found %s", f.Seq, f.Kind, f.Expected, f.Found)
}

// MaxFindings is the maximum number of findings in a [Report]. If there are more, the report keeps [Broken] findings before [Suspect] ones,
// so an attacker cannot hide a Broken finding behind many Suspect ones. Among findings with the same verdict, it keeps those with the
// lowest sequences.
const MaxFindings = 10_000

// findings collects findings from all stages, and keeps the first ones by sequence. It has any number of users.
type findings struct {
	mu      sync.Mutex
	list    []Finding
	leftOut uint64
}

func (fs *findings) add(seq fact.Seq, kind Kind, expected, found string) {
	expected, found = printable(expected, maxFindingText), printable(found, maxFindingText)
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.list = append(fs.list, Finding{Seq: seq, Kind: kind, Verdict: kind.Verdict(), Expected: expected, Found: found})
	if len(fs.list) >= 2*MaxFindings {
		fs.cut()
	}
}

// cut sorts the findings, those that break the log first, and keeps as many as are reported.
func (fs *findings) cut() {
	slices.SortFunc(fs.list, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Verdict, b.Verdict), cmp.Compare(a.Seq, b.Seq), cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(a.Expected, b.Expected), cmp.Compare(a.Found, b.Found))
	})
	if over := len(fs.list) - MaxFindings; over > 0 {
		fs.leftOut += uint64(over)
		fs.list = fs.list[:MaxFindings]
	}
}

// sorted returns the findings, those that break the log first, each by sequence, and how many more there were.
func (fs *findings) sorted() ([]Finding, uint64) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.cut()
	return fs.list, fs.leftOut
}

// maxFindingText is the length, in bytes, of the longest text of a finding. What a forged fact says may be a million long.
const maxFindingText = 1000

// printable returns the text with at most so many bytes, and without what moves the cursor of a terminal: who wrote the log
// may have wanted to say something else to its auditor.
func printable(text string, size int) string {
	if len(text) > size {
		text = strings.ToValidUTF8(text[:size], "") + "..."
	}
	return strings.Map(func(c rune) rune {
		if !unicode.IsPrint(c) {
			return unicode.ReplacementChar
		}
		return c
	}, text)
}

// describe says a fact for people: its name and its fields.
func describe(f fact.Fact) string {
	return strings.TrimPrefix(fmt.Sprintf("%T%+v", f, f), "fact.")
}

// describeRecord says a derived fact with its place among the facts of its cause.
func describeRecord(r fact.Record) string {
	d := r.Derivation
	return fmt.Sprintf("%s (%d of %d derived from sequence %d)", describe(r.Fact), d.Index+1, d.Count, d.Cause)
}

// describeStatement says of a half or a step report who signed it and which of the pin's it is.
func describeStatement(f fact.Fact) string {
	switch f := f.(type) {
	case fact.HalfReported:
		return fmt.Sprintf("half of pin %v with pin %v, counter %d", f.Half.Pin, f.Half.Peer, f.Half.Counter)
	case fact.StepsReported:
		return fmt.Sprintf("step report of pin %v, counter %d", f.Report.Pin, f.Report.Counter)
	}
	return describe(f)
}

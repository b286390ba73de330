// Package evidence finds the facts in the log that justify an award:
//   - the rules of the Games;
//   - the friendships that count towards the award;
//   - the two signed halves of each friendship's tap;
//   - the registration and pairing of each pin that signed one of those halves.
//
// [Enter] builds an index of those facts from the log, and [Collect] uses the index to gather the [Evidence] for one award. [Explain] turns
// the evidence into a human-readable [Story]. [Issue] turns the evidence into a certificate. Anyone can verify a certificate offline with
// [Certificate.Check], given the public key for the log's checkpoints.
package evidence

import (
	"errors"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// Award is a medal, a background or a copy of a trading pin. Exactly one field is set.
type Award struct {
	Medal      fact.Medal
	Background string // the sport's id
	Copy       fact.Copy
}

// IsCopy reports whether the award is a copy of a trading pin.
func (a Award) IsCopy() bool { return a.Copy != fact.Copy{} }

// ParseAward reads bronze, silver, gold, or the id of a sport as the rules have it.
func ParseAward(text string) (Award, error) {
	for _, m := range fact.Medals() {
		if text == m.String() {
			return Award{Medal: m}, nil
		}
	}
	a := Award{Background: text}
	if a.check() != nil {
		return Award{}, fmt.Errorf("award %.80q: want bronze, silver, gold, or the id of a background (1 to %d of a-z, 0-9 and -)", text, maxBackground)
	}
	return a, nil
}

// String returns the text that ParseAward reads, or a copy's edition and number.
func (a Award) String() string {
	if a.IsCopy() {
		return a.Copy.String()
	}
	if a.Medal != 0 {
		return a.Medal.String()
	}
	return a.Background
}

// maxBackground is the length of the longest id of a sport in rules, in bytes.
const maxBackground = 32

func (a Award) check() error {
	switch {
	case a.IsCopy():
		if a != (Award{Copy: a.Copy}) {
			return errors.New("award: want a copy without a medal or a background")
		}
	case (a.Medal != 0) == (a.Background != ""):
		return errors.New("award: want either a medal or a background")
	case a.Medal > fact.Gold:
		return fmt.Errorf("medal %v: want bronze, silver or gold", a.Medal)
	case len(a.Background) > maxBackground:
		return fmt.Errorf("background %.80q: want at most %d bytes", a.Background, maxBackground)
	}
	for _, c := range a.Background {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return fmt.Errorf("background %.80q: want a-z, 0-9 and -", a.Background)
		}
	}
	return nil
}

// given returns what the fact gives to whom, with how many friends; false if it gives nothing.
func given(f fact.Fact) (w fact.WearerID, what Award, friends uint32, ok bool) {
	switch f := f.(type) {
	case fact.MedalAwarded:
		return f.Wearer, Award{Medal: f.Medal}, f.Friends, true
	case fact.BackgroundUnlocked:
		return f.Wearer, Award{Background: f.Background}, f.Friends, true
	case fact.CopyReceived:
		return f.Wearer, Award{Copy: f.Copy}, 0, true
	}
	return fact.WearerID{}, Award{}, 0, false
}

// Placed is a fact of a known type in its place in the log.
type Placed[T fact.Fact] struct {
	Seq    fact.Seq
	Stored fact.UnixMilli
	Fact   T
}

// Evidence is what an award rests on, in the order in which the log has it. It holds together: see assemble.
type Evidence struct {
	Wearer  fact.WearerID
	What    Award
	Friends uint32 // as the award's fact has it: the number of Friendships

	Award fact.Entry // MedalAwarded, BackgroundUnlocked, or CopyReceived, which needs no other fact
	Cause fact.Entry // FriendshipFormed, which is one of Friendships; FriendshipEnded; or PinPaired
	Rules Placed[fact.RulesAdopted]

	Friendships []Friendship // that the award counts, in the order in which they were formed

	paired   *Pin               // that was paired, where that is the cause
	messages []eventlog.Message // all of the above, by sequence
	look     Look               // of a copy
}

// Messages returns every fact that the award rests on, itself among them, by sequence. They must not be changed.
func (ev *Evidence) Messages() []eventlog.Message { return ev.messages }

// Friendship is one that an award counts.
type Friendship struct {
	Other  fact.WearerID
	Formed Placed[fact.FriendshipFormed]
	First  Half // the mate
	Later  Half // the friendship's cause
}

// Half is one side of a tap, and whose.
type Half struct {
	Placed[fact.HalfReported]
	Pin Pin // that signed it
}

// Pin is who signs.
type Pin struct {
	Registered Placed[fact.PinRegistered]
	Paired     Placed[fact.PinPaired]
}

// Rule is what evidence breaks.
type Rule string

// The rules. Those from Missing to Superfluous are about the facts alone.
const (
	BadCheckpoint Rule = "checkpoint"  // not signed by a known key, of other Games, or it covers less
	NotInLog      Rule = "inclusion"   // the fact does not stand in the log at its sequence
	Missing       Rule = "missing"     // a fact that the award rests on
	Unreadable    Rule = "fact"        // it cannot be decoded, or is not what has to stand there
	BadAward      Rule = "award"       // the award's fact says something else, or its cause is none
	BadFriendship Rule = "friendship"  // not one of the wearer's, or the same friend twice
	BadTap        Rule = "tap"         // the two halves do not meet
	BadPin        Rule = "pin"         // registered or paired twice, paired with somebody else, or its key is no secret
	BadOrder      Rule = "order"       // a fact stands before what it needs
	BadCount      Rule = "count"       // not as many friendships as the award counts
	Threshold     Rule = "threshold"   // the rules do not give the award for so many friends
	Superfluous   Rule = "superfluous" // the award does not rest on this fact
	BadSignature  Rule = "signature"   // a half or a proof is not signed with the pin's key
	BadProof      Rule = "proof"       // it is for another wearer or other Games
	BadAppearance Rule = "appearance"  // a copy's name or artwork does not match its hash
)

// Error says which rule evidence breaks, and where.
type Error struct {
	Rule Rule
	Seq  fact.Seq // of the fact; 0 = none
	Err  error
}

func (e *Error) Error() string {
	if e.Seq == 0 {
		return fmt.Sprintf("evidence: %s: %v", e.Rule, e.Err)
	}
	return fmt.Sprintf("evidence: sequence %d: %s: %v", e.Seq, e.Rule, e.Err)
}

func (e *Error) Unwrap() error { return e.Err }

func flaw(r Rule, seq fact.Seq, format string, args ...any) error {
	return &Error{Rule: r, Seq: seq, Err: fmt.Errorf(format, args...)}
}

// Package fact defines the facts of the log as plain Go types, together with the ids and quantities that they contain.
//
// A [Fact] is an immutable event. A gateway appends reported facts, such as [HalfReported], for input from outside. The other services
// append derived facts, such as [FriendshipFormed]. Each derived fact responds to an earlier fact, called its cause. A [Record] is a fact
// that is ready to be appended, and an [Entry] is a fact that was read from the log.
//
// Package eventlog encodes and stores facts. Each service's fold defines how facts change that service's state.
package fact

// Family is a group of fact types that one service appends to the log. Each family has its own NATS subject.
type Family string

// The families of facts, with their contents and the service that appends them. See docs/reference/formats/log.md.
const (
	Roster     Family = "roster"     // pin registrations, pairings, retirements, erasures and rules; appended by gateways, with fencing
	Clock      Family = "time"       // updates of the log's time, and restores; appended by gateways, with fencing
	Tap        Family = "tap"        // halves, and commands that end or block friendships; appended by gateways
	Step       Family = "step"       // step reports; appended by gateways
	Wearer     Family = "wearer"     // background choices, award revocations and trading commands; appended by gateways
	Friendship Family = "friendship" // formed and ended friendships, and refused halves; derived by the tap service
	Award      Family = "award"      // backgrounds, medals and trading pins; derived by the rewards service
	Goal       Family = "goal"       // daily step goals that were reached; derived by the steps service
)

// Families returns all families of facts, both reported and derived.
func Families() []Family {
	return []Family{Roster, Clock, Tap, Step, Wearer, Friendship, Award, Goal}
}

// Derived reports whether a service derives the family's facts from other facts. It is true for [Friendship], [Award] and [Goal].
func (f Family) Derived() bool { return f == Friendship || f == Award || f == Goal }

// Fact is an immutable event in the log. Only the fact types of this package, such as [PinPaired], are valid implementations.
type Fact interface {
	// Family returns the family to which the fact's type belongs.
	Family() Family
}

// Derivation identifies a derived fact by its cause, which is the fact that a service derived it from. One cause can have several derived
// facts. A reported fact has the zero Derivation.
type Derivation struct {
	Cause Seq    // the log sequence of the fact from which this fact was derived
	Index uint32 // the position of this fact among the facts derived from Cause, starting at 0
	Count uint32 // the number of facts derived from Cause
}

// After reports whether the derived fact d comes after the derived fact o of the same family. Derived facts are ordered by Cause, then by
// Index.
func (d Derivation) After(o Derivation) bool {
	return d.Cause > o.Cause || d.Cause == o.Cause && d.Index > o.Index
}

// Record is a fact and its derivation, in the form in which they are appended to the log. Unlike an [Entry], it has no sequence yet.
type Record struct {
	Fact       Fact       // the event itself
	Derivation Derivation // the origin of a derived fact; zero for a reported fact
}

// Entry is a [Record] as read from the log, with its position and the time at which it was stored.
type Entry struct {
	Seq    Seq       // the fact's position in the log
	Stored UnixMilli // when the log stored the fact
	Record
}

// Order identifies who requested a fact: a wearer's session, an operator, or both. The zero value means that the requester is unknown.
// Order exists for support staff and audits, and does not affect what the tap, rewards and steps folds derive.
type Order struct {
	// Session is the session that requested the fact. It is zero if no session did.
	Session SessionID
	// Operator is the name of the operator token that requested the fact, or empty if no operator did. It names a desk, never a person, and
	// matches [a-z0-9-]{1,32}.
	Operator string
}

// PinRegistered adds a pin to the roster of the Games. The pin's id is derived from its key: see [PublicKey.PinID].
type PinRegistered struct {
	Key  PublicKey // the pin's public key
	Kind PinKind   // whether the pin is hardware or software
	Order
}

// PinPaired permanently assigns a registered pin to a wearer. Anyone can use Proof, Signature and Random to verify that the pin took part
// in the pairing.
type PinPaired struct {
	// Wearer is the wearer to whom the pin now belongs.
	Wearer WearerID
	// Proof is the pin's proof of possession. Proof.Pin is the pin that is paired.
	Proof Proof
	// Signature is the pin's signature over the encoded Proof.
	Signature Signature
	// Random holds the random bytes that are hashed with the Games id and Wearer to produce Proof.Challenge.
	Random [16]byte
	// AskedBy is the wearer's existing pin whose session requested the pairing, directly or by issuing a device or recovery code. It is
	// zero if no such session was involved.
	AskedBy PinID
	Order
}

// PinRetired permanently takes a pin out of service. Statements of that pin that appear later in the log have no effect.
type PinRetired struct {
	Pin    PinID      // the pin that is retired
	Reason Retirement // why the pin is retired
	Order
}

// WearerErased permanently ends a wearer's participation in the Games. It ends no friendships, so the erased wearer still counts as a
// friend of other wearers.
type WearerErased struct {
	Wearer WearerID // the wearer who is erased
	Order
}

// RulesAdopted sets the rules of the Games. The rules apply to the facts that follow it in the log, until the next RulesAdopted.
type RulesAdopted struct {
	Rules Rules // the complete new rules
	Order
}

// TimePassed records a reading of a gateway's clock, because folds get the time only from the log. Folds advance the log's time to Time, or
// to the time at which the log stored this fact if that is earlier. TimePassed never moves the log's time backwards.
type TimePassed struct {
	Time UnixMilli // the time on the gateway's clock
}

// TimeCorrected is an operator's command that sets the log's time, which folds use as their clock. Unlike [TimePassed], it can also move
// the time backwards.
type TimeCorrected struct {
	Time UnixMilli // the new time; folds use the time at which the log stored this fact if that is earlier
	Order
}

// Restored marks a restore from a backup. It is the first new fact of the restored log. All facts before it were copied from the log of an
// earlier epoch.
type Restored struct {
	Epoch    uint32   // the epoch of the restored log, at least 2
	Kept     Seq      // the number of copied facts, which is this fact's sequence minus 1
	Root     [32]byte // the Merkle root of the copied facts
	Operator string   // the name of the operator who ran the restore, as in [Order]; may be empty
	// WithoutWithdrawals reports whether the restore ran without any withdrawals list. If so, the restore may have undone withdrawals that
	// were made after the backup, such as the erasure of a wearer.
	WithoutWithdrawals bool
}

// HalfReported records one signed half of a tap that a gateway accepted.
type HalfReported struct {
	Half      Half      // the statement that the pin signed
	Signature Signature // the signature of Half.Pin over the encoded Half
	Carrier   PinID     // the pin whose phone uploaded the half, which may differ from Half.Pin
}

// StepsReported records one signed step report that a gateway accepted.
type StepsReported struct {
	Report    StepReport // the statement that the pin signed
	Signature Signature  // the signature of Report.Pin over the encoded Report
	Carrier   PinID      // the pin whose phone uploaded the report
}

// Unfriended is a wearer's command to end one of their friendships. It has no effect if that friendship has already ended.
type Unfriended struct {
	// Wearer is the wearer who ends the friendship.
	Wearer WearerID
	// Pin is one of Wearer's pins. The command has no effect if the pin was not paired with Wearer.
	Pin PinID
	// Counter is Pin's counter at the time of the command. A half from Pin can form the friendship again only if it has a higher counter,
	// so a delayed half cannot undo the command.
	Counter Counter
	// Friendship identifies the friendship to end. It is the [Derivation.Cause] of the [FriendshipFormed] fact.
	Friendship Seq
	Order
}

// Blocked is a wearer's command to block another wearer. It ends their friendship, if they have one. The two cannot become friends until an
// [Unblocked] fact lifts the block.
type Blocked struct {
	// Wearer is the wearer who blocks Other.
	Wearer WearerID
	// Pin is one of Wearer's pins. The command has no effect if the pin was not paired with Wearer.
	Pin PinID
	// Counter is Pin's counter at the time of the command. Even after the block is lifted, a half from Pin can make the two wearers friends
	// only if it has a higher counter.
	Counter Counter
	// Other is the wearer who is blocked.
	Other WearerID
	// After is the sequence of Wearer's latest effective Blocked or Unblocked fact about Other, as known to the sender, or 0 if there is
	// none. The command has no effect if After is out of date, so a delayed command cannot override a newer one.
	After Seq
	Order
}

// Unblocked is a wearer's command to lift their own block of another wearer. It does not restore a friendship that the block ended.
type Unblocked struct {
	// Wearer is the wearer who lifts the block.
	Wearer WearerID
	// Other is the wearer who was blocked.
	Other WearerID
	// After is the sequence of the [Blocked] fact to undo. The command has no effect unless that fact is Wearer's current block of Other.
	After Seq
	Order
}

// FriendshipRevoked is an operator's command that ends a friendship. The two wearers can never become friends again. The command has no
// effect if that friendship has already ended.
type FriendshipRevoked struct {
	Friendship Seq        // the friendship to revoke, identified by the [Derivation.Cause] of its [FriendshipFormed] fact
	Reason     Revocation // why the operator revoked the friendship
	Order
}

// BackgroundChosen is a wearer's command that selects the background for their pin's display. It has no effect if the wearer has not
// unlocked that background, or if the background was revoked.
type BackgroundChosen struct {
	Wearer     WearerID // the wearer who chooses the background
	Background string   // the [Sport.ID] of the chosen background
	Order
}

// AwardRevoked is an operator's command that takes a medal or background away from a wearer. The wearer cannot earn that award again. Cause
// and Index identify the [MedalAwarded] or [BackgroundUnlocked] fact that granted the award.
type AwardRevoked struct {
	Cause  Seq        // the [Derivation.Cause] of the fact that granted the award
	Index  uint32     // the [Derivation.Index] of the fact that granted the award
	Reason Revocation // why the operator revoked the award
	Order
}

// FriendshipFormed records that two wearers became friends, because both halves of their tap are in the log. The tap service derives it
// from the half that arrived second. That half's sequence is the [Derivation.Cause] of this fact, and identifies the friendship.
type FriendshipFormed struct {
	Lo, Hi WearerID // the two wearers, in ascending order of their id bytes
	Tap    TapID    // the tap that formed the friendship
	Mate   Seq      // the log sequence of the half that arrived first
}

// FriendshipEnded records that a friendship ended. The tap service derives it from an [Unfriended], [Blocked] or [FriendshipRevoked] fact.
type FriendshipEnded struct {
	Lo, Hi     WearerID // the two wearers, in ascending order of their id bytes
	Friendship Seq      // the friendship that ended, identified by the [Derivation.Cause] of its [FriendshipFormed] fact
	Ending     Ending   // why the friendship ended
}

// HalfRefused records that the tap service refused a half in the log, so the half forms no friendship.
type HalfRefused struct {
	Half    Seq     // the log sequence of the refused [HalfReported] fact
	Refusal Refusal // why the half was refused
}

// BackgroundUnlocked records that the rewards service awarded a wearer a background for their pin's display.
type BackgroundUnlocked struct {
	Wearer     WearerID // the wearer who receives the background
	Background string   // the [Sport.ID] of the background
	Friends    uint32   // the wearer's friend count at the time of the award
}

// MedalAwarded records that the rewards service awarded a wearer a medal for their number of friends.
type MedalAwarded struct {
	Wearer  WearerID // the wearer who receives the medal
	Medal   Medal    // bronze, silver or gold
	Friends uint32   // the wearer's friend count at the time of the award
}

// StepGoalReached records that a wearer's step count for one local day reached [Rules.StepGoal]. The steps service derives it at most once
// for each wearer and day.
type StepGoalReached struct {
	Wearer WearerID // the wearer who reached the goal
	Day    Day      // the day, in the time zone of the Games
	Steps  uint32   // the wearer's step count for that day when the goal was reached
}

// Family returns [Roster], the family to which PinRegistered facts are appended.
func (PinRegistered) Family() Family { return Roster }

// Family returns [Roster], the family to which PinPaired facts are appended.
func (PinPaired) Family() Family { return Roster }

// Family returns [Roster], the family to which PinRetired facts are appended.
func (PinRetired) Family() Family { return Roster }

// Family returns [Roster], the family to which WearerErased facts are appended.
func (WearerErased) Family() Family { return Roster }

// Family returns [Roster], the family to which RulesAdopted facts are appended.
func (RulesAdopted) Family() Family { return Roster }

// Family returns [Clock], the family to which TimePassed facts are appended.
func (TimePassed) Family() Family { return Clock }

// Family returns [Clock], the family to which TimeCorrected facts are appended.
func (TimeCorrected) Family() Family { return Clock }

// Family returns [Clock], the family to which Restored facts are appended.
func (Restored) Family() Family { return Clock }

// Family returns [Tap], the family to which HalfReported facts are appended.
func (HalfReported) Family() Family { return Tap }

// Family returns [Tap], the family to which Unfriended facts are appended.
func (Unfriended) Family() Family { return Tap }

// Family returns [Tap], the family to which Blocked facts are appended.
func (Blocked) Family() Family { return Tap }

// Family returns [Tap], the family to which Unblocked facts are appended.
func (Unblocked) Family() Family { return Tap }

// Family returns [Tap], the family to which FriendshipRevoked facts are appended.
func (FriendshipRevoked) Family() Family { return Tap }

// Family returns [Step], the family to which StepsReported facts are appended.
func (StepsReported) Family() Family { return Step }

// Family returns [Wearer], the family to which BackgroundChosen facts are appended.
func (BackgroundChosen) Family() Family { return Wearer }

// Family returns [Wearer], the family to which AwardRevoked facts are appended.
func (AwardRevoked) Family() Family { return Wearer }

// Family returns [Friendship], the family to which FriendshipFormed facts are appended.
func (FriendshipFormed) Family() Family { return Friendship }

// Family returns [Friendship], the family to which FriendshipEnded facts are appended.
func (FriendshipEnded) Family() Family { return Friendship }

// Family returns [Friendship], the family to which HalfRefused facts are appended.
func (HalfRefused) Family() Family { return Friendship }

// Family returns [Award], the family to which BackgroundUnlocked facts are appended.
func (BackgroundUnlocked) Family() Family { return Award }

// Family returns [Award], the family to which MedalAwarded facts are appended.
func (MedalAwarded) Family() Family { return Award }

// Family returns [Goal], the family to which StepGoalReached facts are appended.
func (StepGoalReached) Family() Family { return Goal }

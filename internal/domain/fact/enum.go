package fact

import "fmt"

// Medal is an award for reaching a number of friends. The rules set that number for each medal (see [Thresholds]). The zero value means no
// medal.
type Medal uint8

// The medals, in ascending order of the number of friends that they require.
const (
	Bronze Medal = iota + 1 // the lowest medal
	Silver                  // the middle medal
	Gold                    // the highest medal
)

// Medals returns all medals in ascending order: [Bronze], [Silver] and [Gold].
func Medals() []Medal { return []Medal{Bronze, Silver, Gold} }

// String returns "bronze", "silver" or "gold". For any other value, it returns the type and number, such as "Medal(0)".
func (m Medal) String() string {
	return name(uint8(m), "Medal", "bronze", "silver", "gold")
}

// Refusal is the reason why a half in the log formed no friendship. A [HalfRefused] fact records it.
type Refusal uint8

// The reasons why the tap service refuses a half. See docs/architecture.md#the-tap-fold for the order in which it checks them.
const (
	RefusedUnpairedPin Refusal = iota + 1 // the pin that signed the half was not registered, or not paired with a wearer
	RefusedRetiredPin                     // the pin that signed the half was retired, or one of the two wearers was erased
	RefusedClosed                         // the half arrived before the Games opened, or after they closed and the grace period ended
	RefusedSameWearer                     // both pins belong to the same wearer
	RefusedBlocked                        // one of the two wearers has blocked the other
	RefusedRevoked                        // an operator revoked the friendship of the two wearers
	RefusedUnfriended                     // the tap happened before the friendship of the two wearers was ended
	RefusedExpired                        // the other pin's half did not arrive in time
)

// Refusals returns all valid [Refusal] values, in ascending order.
func Refusals() []Refusal {
	return []Refusal{
		RefusedUnpairedPin, RefusedRetiredPin, RefusedClosed, RefusedSameWearer,
		RefusedBlocked, RefusedRevoked, RefusedUnfriended, RefusedExpired,
	}
}

// String returns the refusal's reason code, such as "UNPAIRED_PIN". For an invalid value, it returns the type and number, such as
// "Refusal(0)".
func (r Refusal) String() string {
	return name(uint8(r), "Refusal", "UNPAIRED_PIN", "RETIRED_PIN", "CLOSED", "SAME_WEARER",
		"BLOCKED", "REVOKED", "UNFRIENDED", "EXPIRED")
}

// Ending is the reason why a friendship ended. A [FriendshipEnded] fact records it.
type Ending uint8

// The reasons why a friendship ends, one for each command that can end it.
const (
	EndedUnfriended Ending = iota + 1 // one wearer unfriended the other
	EndedBlocked                      // one wearer blocked the other
	EndedRevoked                      // an operator revoked the friendship
)

// String returns "UNFRIENDED", "BLOCKED" or "REVOKED". For any other value, it returns the type and number, such as "Ending(0)".
func (e Ending) String() string {
	return name(uint8(e), "Ending", "UNFRIENDED", "BLOCKED", "REVOKED")
}

// PinKind distinguishes hardware pins from software pins. The zero value means a hardware pin that was registered before software pins
// existed.
type PinKind uint8

// The kinds of pin that can be registered.
const (
	HardwarePin PinKind = iota + 1 // a physical device
	SoftwarePin                    // a web page or phone app that holds the pin's key
)

// String returns "HARDWARE" or "SOFTWARE". For any other value, it returns the type and number, such as "PinKind(0)".
func (k PinKind) String() string {
	return name(uint8(k), "PinKind", "HARDWARE", "SOFTWARE")
}

// Retirement is the reason why a pin was permanently taken out of service. A [PinRetired] fact records it.
type Retirement uint8

// The reasons why an operator or a wearer retires a pin.
const (
	RetiredLost        Retirement = iota + 1 // the pin was lost
	RetiredReturned                          // the wearer returned the pin, or moved their new account to another browser
	RetiredFaulty                            // the pin is broken, or has lost its counter
	RetiredCompromised                       // someone else has the pin's private key
)

// String returns "LOST", "RETURNED", "FAULTY" or "COMPROMISED". For any other value, it returns the type and number, such as
// "Retirement(0)".
func (r Retirement) String() string {
	return name(uint8(r), "Retirement", "LOST", "RETURNED", "FAULTY", "COMPROMISED")
}

// Revocation is the reason why an operator revoked a friendship or an award.
type Revocation uint8

// The reasons why an operator revokes a friendship or an award.
const (
	RevokedFraud Revocation = iota + 1 // the friendship or award was not earned by meeting people
	RevokedError                       // the friendship or award resulted from an operator's mistake
)

// String returns "FRAUD" or "ERROR". For any other value, it returns the type and number, such as "Revocation(0)".
func (r Revocation) String() string {
	return name(uint8(r), "Revocation", "FRAUD", "ERROR")
}

// name returns the i-th of the names, counted from 1.
func name(i uint8, kind string, names ...string) string {
	if i == 0 || int(i) > len(names) {
		return fmt.Sprintf("%s(%d)", kind, i)
	}
	return names[i-1]
}

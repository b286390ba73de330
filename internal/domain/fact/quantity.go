package fact

import (
	"fmt"
	"strconv"
	"time"
)

// Seq is a fact's position in the log. The first fact has sequence 1, and sequences have no gaps. Zero is the position before the first
// fact.
type Seq uint64

// String returns the sequence as a decimal number.
func (s Seq) String() string { return strconv.FormatUint(uint64(s), 10) }

// UnixMilli is an instant in milliseconds since the Unix epoch, UTC.
type UnixMilli int64

// Add returns the instant t+d. The duration d is truncated to whole milliseconds.
func (t UnixMilli) Add(d time.Duration) UnixMilli { return t + UnixMilli(d.Milliseconds()) }

// String formats the instant as RFC 3339 in UTC with milliseconds, such as "2021-07-23T11:00:00.000Z".
func (t UnixMilli) String() string {
	return time.UnixMilli(int64(t)).UTC().Format("2006-01-02T15:04:05.000Z")
}

// Counter numbers the halves and step reports that one pin signs. The pin increases it by one for each of those statements.
type Counter uint32

// Slot identifies a 15-minute interval in which a pin counts steps. Its value is the number of quarter hours between the Unix epoch and the
// start of the interval.
type Slot uint32

// SlotLength is the duration of one [Slot].
const SlotLength = 15 * time.Minute

// Start returns the instant at which the slot begins.
func (s Slot) Start() UnixMilli { return UnixMilli(int64(s) * SlotLength.Milliseconds()) }

// Day is a calendar day in the time zone of the Games, counted in days since 1970-01-01.
type Day int32

// String formats the day as a date, such as "2021-07-23".
func (d Day) String() string {
	return time.Unix(int64(d)*86400, 0).UTC().Format(time.DateOnly)
}

// Link is the medium over which the two pins of a tap communicated.
type Link uint8

// The valid links, numbered as in the signed bytes of a half (docs/reference/formats/statements.md). Zero is not a valid link.
const (
	LinkNFC         Link = 1 // near-field communication
	LinkBluetoothLE Link = 2 // Bluetooth Low Energy
	LinkWire        Link = 3 // a wired connection, used in tests
	LinkQR          Link = 4 // a QR code or shared link between phone pins; proves consent, not proximity
)

// String returns the link's display name: "NFC", "Bluetooth LE", "wire" or "QR code". For any other value, it returns the type and number,
// such as "Link(0)".
func (l Link) String() string {
	switch l {
	case LinkNFC:
		return "NFC"
	case LinkBluetoothLE:
		return "Bluetooth LE"
	case LinkWire:
		return "wire"
	case LinkQR:
		return "QR code"
	}
	return fmt.Sprintf("Link(%d)", uint8(l))
}

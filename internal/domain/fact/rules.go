package fact

import "time"

// Rules is the configuration of one Games, as a [RulesAdopted] fact stores it in the log. Package rules parses, validates and applies it.
type Rules struct {
	// Name is the display name of the Games.
	Name string
	// Sports lists the sports in the order in which wearers unlock their backgrounds.
	Sports []Sport
	// FriendsPerBackground is the number of friends needed to unlock each further background.
	FriendsPerBackground uint32
	// StarterBackgrounds is the number of backgrounds that a wearer gets when their first pin is paired.
	StarterBackgrounds uint32
	// Medals gives the number of friends needed for each medal.
	Medals Thresholds
	// Zone is the time zone of the Games, as UTC offsets in chronological order. The first entry also applies to all earlier times.
	Zone []ZoneOffset
	// StepGoal is the number of steps that a wearer needs in one local day to reach the daily goal.
	StepGoal uint32
	// PendingFor is how long a half waits for the other pin's half before it expires.
	PendingFor time.Duration
	// Opens is the time from which taps and step reports are accepted. It is 0 if the Games have no opening time.
	Opens UnixMilli
	// Closes is the time at which the Games close. Taps and step reports are accepted until Closes plus UploadGrace. Closes is 0 if the
	// Games never close.
	Closes UnixMilli
	// UploadGrace is how long uploads are still accepted after Closes, so that phones can deliver earlier taps and steps late.
	UploadGrace time.Duration
	// QRTaps reports whether gateways accept halves with [LinkQR]. JSON omits the field if it is false, so that the stored JSON of older
	// rules does not change.
	QRTaps bool `json:",omitempty"`
}

// Sport is one sport of the Games. Each sport has one background that wearers can unlock.
type Sport struct {
	ID       string // a stable id, such as "aquatics", which also identifies the sport's background
	English  string // the display name in English
	Japanese string // the display name in Japanese
	French   string // the display name in French
}

// Thresholds gives the minimum number of friends for each medal.
type Thresholds struct {
	Bronze uint32 // friends needed for the bronze medal
	Silver uint32 // friends needed for the silver medal
	Gold   uint32 // friends needed for the gold medal
}

// ZoneOffset is a UTC offset of the Games' time zone, and the time from which that offset applies.
type ZoneOffset struct {
	From     Slot // the first 15-minute slot to which the offset applies
	Quarters int8 // how far local time is ahead of UTC, in quarter hours; negative if it is behind
}

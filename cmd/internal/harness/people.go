package harness

import (
	"time"

	"pinfold/internal/testkit/eventtest"
)

// The types that system tests share with tests of the handlers. See [eventtest].
type (
	Apps         = eventtest.Apps
	CodeHolder   = eventtest.CodeHolder
	Person       = eventtest.Person
	Retrying     = eventtest.Retrying
	StaffBrowser = eventtest.StaffBrowser
)

// The functions that system tests share with tests of the handlers. See [eventtest].
var (
	Await           = eventtest.Await
	EnrolStaff      = eventtest.EnrolStaff
	NewApps         = eventtest.NewApps
	NewPerson       = eventtest.NewPerson
	NewStaffBrowser = eventtest.NewStaffBrowser
	NewStaffSecret  = eventtest.NewStaffSecret
	People          = eventtest.People
	SlotOfToday     = eventtest.SlotOfToday
	TapPins         = eventtest.TapPins
	WantRefused     = eventtest.WantRefused
	Watch           = eventtest.Watch
	WithToken       = eventtest.WithToken
)

// Timeout limits every wait.
const Timeout = eventtest.Timeout

// PollInterval is how often a test checks a condition that has no notification.
const PollInterval = 20 * time.Millisecond

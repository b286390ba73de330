// Package report summarises the Games for organisers and sponsors. A [Fold] reads the facts of the log and computes a [Report]. The report
// is written as one self-contained HTML page and several CSV files. docs/reference/report.md defines each figure.
package report

import (
	"bytes"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// PageName is the file name of the page.
const PageName = "report.html"

// Report holds everything that the page and the CSV files show. It contains no wearer ids.
type Report struct {
	Rules   fact.Rules // the current rules
	Created time.Time  // in the time zone of the Games
	Totals  *gatewayv1.ReportTotals
	Days    []Day    // the days that have a friendship or steps, in order
	Friends []uint64 // Friends[n] is the number of wearers with n current friends; the last element is never 0
	People  []Person // the wearers who may be named, most friends first
	Places  []Place  // in the organiser's order
}

// Day is a calendar day in the time zone of the Games.
type Day struct {
	Date         fact.Day
	Formed       uint64 // friendships
	Hours        []Hour // 24, unless the clocks changed on that day
	Steps        uint64
	Walkers      uint64
	GoalsReached uint64
}

// Hour is an hour on the local clock.
type Hour struct {
	Start  time.Time // with the UTC offset of that hour
	Formed uint64    // friendships
}

// Person is a wearer who consents to be named.
type Person struct {
	Name, Organisation string
	Friends            uint64     // current friends
	Medal              fact.Medal // the highest that is not revoked; 0 = none
}

// File is one file of a report.
type File struct {
	Name    string
	Content []byte
}

// Files renders the page, followed by the CSV files. The set of names depends only on whether trading was ever turned on.
func (r *Report) Files(look brand.Look, language Language) ([]File, error) {
	var page bytes.Buffer
	if err := r.writePage(&page, look, language); err != nil {
		return nil, err
	}
	tables, err := r.csvFiles()
	return append([]File{{PageName, page.Bytes()}}, tables...), err
}

// Figure is one of the totals, under its field name in the API.
type Figure struct {
	Name  string
	Value uint64
}

// Figures lists all totals, including those that are 0. It omits the totals of trading if they are absent.
func Figures(totals *gatewayv1.ReportTotals) []Figure {
	message := totals.ProtoReflect()
	fields := message.Descriptor().Fields()
	var list []Figure
	for i := range fields.Len() {
		if field := fields.Get(i); field.Kind() == protoreflect.Uint64Kind && (!field.HasPresence() || message.Has(field)) {
			list = append(list, Figure{string(field.Name()), message.Get(field).Uint()})
		}
	}
	return list
}

package guests

import (
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/importer"
	"pinfold/internal/organiser/notice"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// maxShown limits the rows and people of each group in a response.
const maxShown = 200

func describeFile(r *gatewayv1.ImportGuestsResponse, list *attendees.List) {
	r.SetSheet(list.Sheet)
	r.SetSample(list.Sample.Proto())
	r.SetChoices(list.Choices.Proto())
	r.SetAttendees(uint32(len(list.Attendees)))
	r.SetSkipped(uint32(len(list.Skipped)))
	for _, c := range list.Columns {
		used := gatewayv1.UsedColumn_builder{
			Number: uint32(c.Number), Header: c.Header, Field: string(c.Field), Values: attendees.ValueProtos(list.Sample.Statuses[c.Number]),
		}
		r.SetColumns(append(r.GetColumns(), used.Build()))
	}
	for _, c := range list.Unused {
		r.SetUnusedColumns(append(r.GetUnusedColumns(), c.Proto()))
	}
	for _, s := range list.Skipped[:min(len(list.Skipped), maxShown)] {
		r.SetSkippedRows(append(r.GetSkippedRows(), s.Proto()))
	}
}

func describeReport(r *gatewayv1.ImportGuestsResponse, report *importer.Report) {
	r.SetNotices(notice.Protos(report.Notices))
	r.SetCreated(uint32(report.New))
	var removed []importer.Person
	for _, line := range report.Removed {
		removed = append(removed, importer.Person{Line: line})
	}
	for _, g := range append(report.Groups(), importer.Group{Name: "removed", People: &removed}) {
		if all := *g.People; len(all) > 0 {
			group := gatewayv1.ImportGroup_builder{Result: g.Name, Total: uint32(len(all)), People: people(all[:min(len(all), maxShown)])}
			r.SetGroups(append(r.GetGroups(), group.Build()))
		}
	}
}

func people(all []importer.Person) (converted []*gatewayv1.ImportedPerson) {
	for _, p := range all {
		b := gatewayv1.ImportedPerson_builder{Line: uint32(p.Line), Id: p.ID, Attendee: p.Proto(), Reason: p.Reason, Others: people(p.Others), Lists: p.Lists}
		if p.Was != nil {
			b.Was = p.Was.Proto()
		}
		converted = append(converted, b.Build())
	}
	return converted
}

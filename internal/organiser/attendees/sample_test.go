package attendees_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/organiser/attendees"
)

func TestSample(t *testing.T) {
	text := "Order #,Name,Status,Ticket secret,Notes\n" + strings.Repeat("1234567,Ana,paid,Apple,\n", 10) + strings.Repeat("2,Cy,refunded\n", 5) + "3,Di,Frozen,Pear,vegan\n"
	s := parse(t, text).Sample
	var lines []int
	for _, r := range s.Rows {
		lines = append(lines, r.Line)
	}
	if want := []int{2, 3, 4, 5, 6, 7, 12, 13, 14, 17}; !slices.Equal(lines, want) {
		t.Errorf("got the lines %v, want %v", lines, want)
	}
	const want = "[Order # Name Status Ticket secret Notes] [1234567 Ana paid •••] map[3:[{paid 10} {refunded 5} {Frozen 1}]]"
	if got := fmt.Sprint(s.Headers, s.Rows[0].Cells, s.Statuses); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSampleHidesSecrets(t *testing.T) {
	for _, text := range []string{
		"Name,Secret\nAna,Apple\nBen,Pear\n", "Wer,Secret\nAna,Apple\nBen,Pear\n", "Title\nWer,Koodi\nAna,KQZMX\nBen,PWTRB\n", "Ana,KQZMX\nBen,PWTRB\n",
		"Name,Notes\nAna,vegan\nBen,vegan\nCy,use s3cr3t1\n", "Name,Barcode\nAna,KQZMX\n", "Name,City,Secret\nBen,Lima,Pear\nSilva,Ana,Lima,Apple\n",
		"Name,Ticket #,Ticket ID\nAna,1,KQZMX\nBen,2,PWTRB\n", "Name,Email\nAna,ana@example.org\n\nName,Secret,Email\nAna,Apple,x\n",
		"Name,Koodi\nAna,KQZMX\nBen,PWTRB\nCy,TEST\nDi,ABEKO\n", "Name,Access code\nAna,KQZMX\nBen,APE\n",
	} {
		opts := attendees.Options{}
		if strings.Contains(text, "Barcode") {
			opts.Columns = attendees.Overrides{attendees.ID: "2"}
		}
		samples := []*attendees.Sample{attendees.SampleOf([]byte(text), opts)}
		if list, err := attendees.Parse([]byte(text), opts); err == nil {
			samples = append(samples, &list.Sample)
		}
		for _, s := range samples {
			got := fmt.Sprint(s.Rows)
			has := func(value string) bool { return strings.Contains(got, value) }
			if slices.ContainsFunc([]string{"Apple", "Pear", "KQZMX", "PWTRB", "s3cr3t"}, has) || !has("Ana") && !has("Ben") {
				t.Errorf("%q: got %s", text, got)
			}
		}
	}
}

func TestSampleShowsUpperCaseWords(t *testing.T) {
	for _, text := range []string{
		"Name,Ville\nAna,DUPONT\nBen,MARTIN\n", "Name,Labo\nAna,CNRS\nBen,INRIA\n", "Name,Firmen-Kürzel\nAna,CNRS\nBen,CERN\n",
		"Qui,Labo\nDUPONT,CERN\nMARTIN,INRIA\n",
	} {
		s := attendees.SampleOf([]byte(text), attendees.Options{})
		if list, err := attendees.Parse([]byte(text), attendees.Options{}); err == nil {
			s = &list.Sample
		}
		if got := fmt.Sprint(s.Rows); strings.Contains(got, attendees.Masked) {
			t.Errorf("%q: got %s", text, got)
		}
	}
}

func TestSampleNamesEverySheet(t *testing.T) {
	list, err := attendees.Read("testdata/own-two-sheets.xlsx", attendees.Options{Sheet: "Cancelled"})
	if err != nil {
		t.Fatal(err)
	}
	if s := list.Sample; s.Sheet != "Cancelled" || !slices.Equal(slices.Sorted(slices.Values(s.Sheets)), []string{"Attendees", "Cancelled"}) {
		t.Errorf("got %+v", s)
	}
}

func FuzzSampleOf(f *testing.F) {
	for _, text := range []string{shopify, qualtrics, notion, guestExport, "a\nb,c\n"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		s := attendees.SampleOf(data, attendees.Options{})
		if list, err := attendees.Parse(data, attendees.Options{}); err == nil {
			s = &list.Sample
		}
		for _, r := range s.Proto().GetRows() {
			if len(r.GetCells()) > len(s.Headers) {
				t.Errorf("line %d is wider than the table", r.GetLine())
			}
		}
	})
}

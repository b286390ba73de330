package access

import (
	"slices"
	"testing"
)

// FuzzDenials checks that whatever is read from a deny list or a pasted link can be written to the list and read back.
func FuzzDenials(f *testing.F) {
	f.Add("# lost\n0123456789abcdef0123456789abcdef\n#pinfold: name=north until=2027-03-01T09:30:00Z imports=void\n")
	f.Add("#token=eyJhbGciOiJFZERTQSJ9.eyJqdGkiOiIwMTIzNDU2Nzg5YWJjZGVmMDEyMzQ1Njc4OWFiY2RlZiIsIm5hbWUiOiJhIiwiaWF0IjoxLCJleHAiOjJ9.x")
	f.Fuzz(func(t *testing.T, text string) {
		list, _ := parseDenials(text)
		if o, found := FindOperator(text); found {
			list = append(list, o.Denial())
		}
		for _, d := range list {
			if again, err := parseDenials(d.lines()); d != (Denial{}) && (err != nil || !slices.Contains(again, d)) {
				t.Errorf("%+v: read back %+v, %v", d, again, err)
			}
		}
	})
}

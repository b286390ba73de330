package attendees_test

import (
	"strings"
	"testing"
)

// TestReleasedIdentities has the identity and alias that release 5f59c00 gives the one attendee of each list.
func TestReleasedIdentities(t *testing.T) {
	for _, tt := range []struct{ text, overrides, want string }{
		{
			"Name,Email,Order reference,Ticket name,Contact name,Work email\nJosé Díaz,JOSE@example.org,R1,Early bird,Pat Other,w@example.org\n", "",
			"3f35a70bd76751f4ff2b33d0b3721d6b",
		},
		{
			"Order #,Attendee #,First Name,Last Name,Email,Preferred first name\n0111,9001,Ada,Großmann,ada@example.org,Addy\n", "",
			"b718ddc00b0eec9c0c5ddba3f9597521 c7379699ddd44508dc4038f4c8c8f93c",
		},
		{
			"Order code,Position ID,Email,Attendee name,Invoice address name\nAB3CD,2,bea@example.org,,Bea Buyer\n", "",
			"bb51af113d3040899384620dd7371b7b 88cf54ccd945a42e9eef3c7718b850f6",
		},
		{
			"Name,Surname,Ticket\nAna Silva,Silva,Standard\n", "",
			"9b5cbb199de323abbb754eb6cace3c4a",
		},
		{
			"Vorname;Name;Firmen-E-Mail\nJörg;Weiß;joerg@example.org\n", "",
			"a18ec900681067b81f184022d66e982a",
		},
		{
			"Name,Email,Customer name,Billing email\n,ana@example.org,Bea Buyer,bea@example.org\n", "",
			"3d4002c449cd7c7d1ff276202076578a",
		},
		{
			"Name,Email,Customer name,Billing email\nAna Silva,,Bea Buyer,bea@example.org\n", "",
			"e2047f62f127d4451be8c5edfe4df64a",
		},
		{
			"姓,名,受付番号\n山田,太郎,7\n", "",
			"8bc3cc498d109f95c3857c99fe4d3ca6 5d2edad974a5456c5b8365bc6e2fc6c0",
		},
		{
			"Ana Silva,ana@example.org\n", "",
			"88b4e76ad316fe96938b472b159dec89",
		},
		{
			"Order #,Nombre,Correo\n7,Ana,ana@example.org\n", "name=2 email=3",
			"095c2b29a891271c8d85f51b2ef9c257",
		},
		{
			"Order #,Nombre,Correo\n7,Ana,ana@example.org\n", "name=Nombre email=Correo",
			"072b4cecf7cbdef87f62353fd01839a7",
		},
		{
			"Name,Barcode number\nAna,123456\n", "id=2",
			"b5a6f98d64bbcd2647bf048fa51d8d5d 514382c483c1822caece5d03ebae550e",
		},
	} {
		list := parse(t, tt.text, strings.Fields(tt.overrides)...).Attendees
		if len(list) != 1 || strings.TrimSpace(list[0].Identity+" "+list[0].Alias) != tt.want {
			t.Errorf("%q: got %v, want %s", tt.text, list, tt.want)
		}
	}
}

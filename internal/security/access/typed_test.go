package access_test

import (
	"regexp"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

const typedCode = "abcdoibh234567yz"

var codeInputs = map[string]bool{
	typedCode:                        true,
	"ABCD-OIBH-2345-67YZ":            true,
	" abcd oibh\t2345\u00a067yz\r\n": true,
	"abcd-018h-2345-67yz":            true,
	"ＡＢＣＤーＯＩＢＨ－２３４５\u3000６７ＹＺ":                                                           true,
	"\u200babcd–oibh—2345−67yz\ufeff":                                                    true,
	"https://a.example/#pin=" + typedCode:                                                true,
	"Join: <https://a.example/?lang=fr#pin=ABCD-OIBH-2345-67YZ>.":                        true,
	"https://mail.example/?url=https%3A%2F%2Fa.example%2F%23pin%3D" + typedCode + "&x=1": true,
	"https://a.example/#pin%3D" + typedCode:                                              true,

	"":                                    false,
	typedCode[1:]:                         false,
	typedCode + "a":                       false,
	"abcd-oibh-2345-67y9":                 false,
	"https://a.example/#pin=":             false,
	"https://a.example/#tap=" + typedCode: false,
	typedCode + "\xff":                    false,
}

func TestParseCode(t *testing.T) {
	for text, valid := range codeInputs {
		if got, err := access.ParseCode(text); (err == nil) != valid || valid && got != typedCode {
			t.Errorf("%q: got %q, %v; want valid: %t", text, got, err, valid)
		}
	}
}

// FuzzParseCode checks that an accepted code is canonical, and survives being displayed and linked.
func FuzzParseCode(f *testing.F) {
	for text := range codeInputs {
		f.Add(text)
	}
	canonical := regexp.MustCompile(`^[a-z2-7]{16}$`)
	f.Fuzz(func(t *testing.T, text string) {
		code, err := access.ParseCode(text)
		if err != nil {
			return
		}
		if !canonical.MatchString(code) {
			t.Fatalf("%q: got %q", text, code)
		}
		for _, shown := range []string{code, inGroups(code, "-"), "https://a.example/#pin=" + code} {
			if again, err := access.ParseCode(shown); err != nil || again != code {
				t.Errorf("%q: got %q, %v; want %q", shown, again, err, code)
			}
		}
	})
}

func inGroups(text, separator string) string {
	return strings.ToUpper(strings.Join([]string{text[:4], text[4:8], text[8:12], text[12:]}, separator))
}

func TestParseSupportID(t *testing.T) {
	want := fact.PinID{0x01, 0x23, 0x45, 0x67, 0x89, 0xab, 0xcd, 0xef}
	for _, text := range []string{want.String(), "0123-4567-89AB-CDEF", " 0123 4567 89ab cdef\n", "01:23:45:67:89:AB:CD:EF", "Ol23-4567-89AB-CDEF"} {
		if got, err := access.ParseSupportID(text); err != nil || got != want {
			t.Errorf("%q: got %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "0123-4567-89AB", "0123-4567-89AB-CDEG", fact.WearerID{1}.String()} {
		if got, err := access.ParseSupportID(text); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}

// FuzzParseSupportID checks that an accepted id survives being displayed.
func FuzzParseSupportID(f *testing.F) {
	f.Add("0123-4567-89AB-CDEF")
	f.Fuzz(func(t *testing.T, text string) {
		id, err := access.ParseSupportID(text)
		if err != nil {
			return
		}
		for _, separator := range []string{"", "-", " ", ":"} {
			if again, err := access.ParseSupportID(inGroups(id.String(), separator)); err != nil || again != id {
				t.Errorf("%q with %q: got %v, %v; want %v", text, separator, again, err, id)
			}
		}
	})
}

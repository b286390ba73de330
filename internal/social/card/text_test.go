package card_test

import (
	"fmt"
	"strings"
	"testing"
	"unicode"

	"pinfold/internal/social/card"
)

// honest are what people write, in the form that it is kept in.
var honest = []string{
	"Nguyễn Thị Ánh", "Đặng Văn Lâm", "Zoë Müller-Łukasz", "Þórdís Sigurðardóttir", "O’Neill & Sons", "Владимир Ёлкин", "Ἀθηνᾶ",
	"山田 花子", "渡邉 さくら", "葛\U000e0100飾 太郎", "김연아", "李小龙", "มานี ใจดี", "မြန်မာ ကို", "ខ្មែរ សុខា", "བོད་ཡིག", "ሃይሌ ገብረሥላሴ",
	"नीरज चोपड़ा", "कार्त्स्न्य", "क्\u200dष", "র\u200d্যাব", "শ্রী", "தமிழ் செல்வி", "ശ്രീജേഷ് അനില്\u200d", "ශ්\u200dරී ලංකා", // with joiners
	"محمد صلاح", "علی\u200cرضا", "می\u200cخواهم", "مُحَمَّدٌ", "נטע ריבקין", "בְּרֵאשִׁ֖ית", "שָׁלוֹם",
	"👨‍👩‍👧‍👦", "👩🏽‍❤️‍💋‍👨🏾", "👨🏿‍👩🏿‍👧🏿‍👦🏿", "🏳️‍🌈", "🏴󠁧󠁢󠁥󠁮󠁧󠁿 🏴󠁧󠁢󠁳󠁣󠁴󠁿 🏴󠁧󠁢󠁷󠁬󠁳󠁿", "🇯🇵🇺🇦", "1️⃣", "🙂‍↔️", "☺︎",
	"\U0001fae9", "\U0001f9d1\u200d\U0001fa70", // newer than the tables of Go
	"<script>alert(1)</script>", `"; DROP TABLE cards; --`, "=1+1", "../../etc/passwd", "%s%n", "a:b", "@ana:example.org", // harmless where text is text
}

func TestHonestText(t *testing.T) {
	for path, place := range places {
		for _, text := range honest {
			if path == "card.handles[0].text" && text == "a:b" {
				continue // is a label and a text there
			}
			want := place(text)
			if got, err := card.Clean(want); err != nil || got.String() != want.String() {
				t.Errorf("%s: %q: got %v, %v", path, text, got, err)
			}
		}
	}
}

// hostile are texts with the rule that refuses each.
var hostile = []struct{ name, text, rule string }{
	{"invalid UTF-8", "Ana\xff\xfe", "must not contain U+FFFD, the replacement character for invalid UTF-8"},
	{"half a character", "Ana\xe3\x81", "must not contain U+FFFD, the replacement character for invalid UTF-8"},
	{"surrogate", "Ana\xed\xa0\x80", "must not contain U+FFFD, the replacement character for invalid UTF-8"},
	{"terminal escape", "\x1b[2J\x1b]0;root\x07Ana", "must not contain U+001B, a control character"},
	{"C1 escape", "Ana\u009b31m", "must not contain U+009B, a control character"},
	{"null", "Ana\x00", "must not contain U+0000, a control character"},
	{"carriage return", "Ana\rBob", "must not contain U+000D, a control character"},
	{"line separator", "Ana\u2028Bob", "must not contain U+2028, a control character"},
	{"override", "Ana \u202egpj.exe", "must not contain U+202E, a text direction control"},
	{"embedding", "\u202a+81 3\u202c", "must not contain U+202A, a text direction control"},
	{"isolate", "Ana\u2067", "must not contain U+2067, a text direction control"},
	{"left-to-right mark", "Ana\u200e", "must not contain U+200E, a text direction control"},
	{"Arabic letter mark", "Ana\u061c", "must not contain U+061C, a text direction control"},
	{"zero width space", "A\u200bna", "must not contain U+200B, an invisible character"},
	{"byte order mark", "\ufeffAna", "must not contain U+FEFF, an invisible character"},
	{"soft hyphen", "A\u00adna", "must not contain U+00AD, an invisible character"},
	{"filler", "\u3164", "must not contain U+3164, an invisible character"},
	{"braille blank", "\u2800", "must not contain U+2800, an invisible character"},
	{"hidden letters", "Ana\U000e0041\U000e0042", "must not contain U+E0041, an invisible character"},
	{"hidden letters in a flag", "🏴\U000e0061\U000e0062\U000e007f", "must not contain U+E0061, an invisible character"},
	{"hidden bytes", "😊\ufe00\U000e0101", "must not contain U+E0101, a variation selector with nothing to modify"},
	{"joiner in Latin", "A\u200dna", "must not contain U+200D, an invisible joiner with nothing to join"},
	{"non-joiner alone", "\u200c", "must not contain U+200C, an invisible joiner with nothing to join"},
	{"joiners in a row", "ن\u200c\u200cن", "must not contain U+200C, an invisible joiner with nothing to join"},
	{"joiner behind a picture", "👩\u200d Ana", "must not contain U+200D, an invisible joiner with nothing to join"},
	{"private use", "Ana\uf8ff", "must not contain U+F8FF, an unassigned or private-use code point"},
	{"unassigned", "Ana\u0378", "must not contain U+0378, an unassigned or private-use code point"},
	{"noncharacter", "Ana\uffff", "must not contain U+FFFF, an unassigned or private-use code point"},
	{"combining flood", "A" + strings.Repeat("\u0336", 7), "must not have more than 6 combining marks or 12 code points in one character"},
	{"endless family", "👨" + strings.Repeat("\u200d👨", 500), "must not have more than 6 combining marks or 12 code points in one character"},
	{"mark on what is before", "\u0338Ana", "must not start a line with the combining mark U+0338"},
}

func TestHostileText(t *testing.T) {
	for path, place := range places {
		for _, test := range hostile {
			got, err := card.Clean(place(test.text))
			if got != nil || err == nil || !strings.HasPrefix(err.Error(), path+` "`) || !strings.HasSuffix(err.Error(), `": `+test.rule) {
				t.Errorf("%s: %s: got %v, %v\nwant %s", path, test.name, got, err, test.rule)
				continue
			}
			if strange := strings.IndexFunc(err.Error(), func(c rune) bool { return c > unicode.MaxASCII || !unicode.IsPrint(c) }); strange >= 0 {
				t.Errorf("%s: %s: the error holds what it refuses: %q", path, test.name, err)
			}
		}
	}
	for path, place := range places {
		if _, err := card.Clean(place("Ana\nBob")); (err == nil) != (path == "card.note.text") {
			t.Errorf("%s: two lines: got %v", path, err)
		}
	}
	if _, err := card.Clean(places["card.note.text"]("Ana\n\u0338Bob")); err == nil {
		t.Error("a mark stands on the end of a line")
	}
}

func TestLinks(t *testing.T) {
	const (
		strange = "must be a link with a host name, and without a user name or spaces"
		foreign = "starts with the URL scheme %q: must be an http or https link, or plain text"
	)
	for _, test := range []struct{ text, want, rule string }{
		{text: "https://example.com/ana?x=1#y", want: "https://example.com/ana?x=1#y"},
		{text: "HTTP://example.com:8080", want: "HTTP://example.com:8080"},
		{text: "https://[2001:db8::1]/", want: "https://[2001:db8::1]/"},
		{text: "https://ja.example.org/wiki/東京?q=夏#あ", want: "https://ja.example.org/wiki/東京?q=夏#あ"},
		{text: "https://例え.jp:443/東京", want: "https://xn--r8jz45g.jp:443/東京"},
		{text: "https://аpple.example", want: "https://xn--pple-43d.example"}, // the first letter is Cyrillic
		{text: "https://%D0%B0pple.example?a/b", want: "https://xn--pple-43d.example?a/b"},
		{text: "//example.com/x", want: "//example.com/x"}, // text
		{text: "ftp://example.com/x", rule: fmt.Sprintf(foreign, "ftp")},
		{text: "javascript:alert(1)", rule: fmt.Sprintf(foreign, "javascript")},
		{text: " JavaScript://example.com/%0aalert(1)", rule: fmt.Sprintf(foreign, "javascript")},
		{text: "data:text/html,<script>alert(1)</script>", rule: fmt.Sprintf(foreign, "data")},
		{text: "file:///etc/passwd", rule: fmt.Sprintf(foreign, "file")},
		{text: "https:", rule: strange},
		{text: "https:example.com", rule: strange},
		{text: "https:///example.com", rule: strange},
		{text: "https://:443/", rule: strange},
		{text: "https://bank.example@evil.example/", rule: strange},
		{text: `https://bank.example\@evil.example/`, rule: strange},
		{text: `https://evil.example\.bank.example/`, rule: strange},
		{text: "https://example.com/ and more", rule: strange},
		{text: "https://example.com/%zz", rule: strange},
		{text: "https://例_え.jp", rule: "must be a link with a valid host name"},
		{text: "https://" + strings.Repeat("例.", 40) + "jp/" + strings.Repeat("a", 100), rule: "has 431 characters: must have at most 200"},
	} {
		got, err := card.Clean(places["card.handles[0].text"](test.text))
		if test.rule == "" && (err != nil || got.GetHandles()[0].GetText() != test.want) {
			t.Errorf("%q: got %v, %v; want %q", test.text, got, err, test.want)
		}
		if test.rule != "" && (err == nil || !strings.HasSuffix(err.Error(), ": "+test.rule)) {
			t.Errorf("%q: got %v, %v; want %s", test.text, got, err, test.rule)
		}
	}
}

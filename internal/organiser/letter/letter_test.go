package letter_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/mail"
	"regexp"
	"strings"
	"testing"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/testkit/qrtest"
)

const link = "https://pins.example.org/#pin=abcdefghijklmnop"

func invitation(name string) attendees.Invitation {
	return attendees.Invitation{
		Details: attendees.Details{Name: name, Organisation: "Harbour Works", Ticket: "K7Q2M"}, Code: "abcdefghijklmnop", Link: link, Movable: true,
	}
}

// branded returns a look whose logo has three waves.
func branded(t testing.TB, name string) brand.Look {
	t.Helper()
	logo := image.NewRGBA(image.Rect(0, 0, 512, 256))
	for i := range 512 * 256 {
		x, y := i%512, i/512
		if logo.Set(x, y, color.White); (y+(x%128-64)*(x%128-64)/128)%86 > 42 {
			logo.Set(x, y, color.RGBA{194, 24, 91, 255})
		}
	}
	var b bytes.Buffer
	if err := png.Encode(&b, logo); err != nil {
		t.Fatal(err)
	}
	return brand.Look{Name: name, Accent: "#c2185b", Logo: b.Bytes()}
}

func compose(t testing.TB, look brand.Look, language, text string, to attendees.Invitation) mailer.Content {
	t.Helper()
	message, err := letter.ParseMessage(text)
	if err != nil {
		t.Fatal(err)
	}
	composer, err := letter.NewComposer(look, language, message)
	if err != nil {
		t.Fatal(err)
	}
	content, err := composer.Compose(to, false)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestDefaultMessages(t *testing.T) {
	look := branded(t, "Harbour Days")
	hour := map[string]string{"en": "up to an hour", "ja": "最長1時間", "fr": "jusqu’à 1\u00a0h"}
	nameless := map[string]string{"en": "Dear attendee,\n", "ja": "ご参加者 様\n", "fr": "Bonjour,\n"}
	for _, language := range i18n.Languages() {
		if hour[language] == "" {
			hour[language] = i18n.Format(language, "invitation/movableWarning")
		}
		c := compose(t, look, language, letter.DefaultMessage(language, false), invitation("Ana Silva"))
		for _, want := range []string{"Ana Silva", "Harbour Days", link, "ABCD-EFGH-IJKL-MNOP", hour[language]} {
			if want == "" || !strings.Contains(c.Text, want) || !strings.Contains(c.HTML, want) {
				t.Errorf("%s: %q is missing from\n%s\n%s", language, want, c.Text, c.HTML)
			}
		}
		if len(c.Images) != 2 || strings.Count(c.HTML, `src="cid:`) != 2 || strings.Contains(letter.Standalone(c), "cid:") || !strings.Contains(c.HTML, look.Accent) {
			t.Fatalf("%s: %d images for\n%s", language, len(c.Images), c.HTML)
		}
		if got, err := qrtest.Decode(c.Images[1].PNG); got != link {
			t.Errorf("%s: the QR code has %q, %v", language, got, err)
		}

		fixed := invitation("")
		fixed.Movable = false
		c = compose(t, brand.Look{}, language, letter.DefaultMessage(language, true), fixed)
		if !strings.HasPrefix(c.Text, nameless[language]) || strings.Contains(c.Text+c.HTML, hour[language]) || len(c.Images) != 1 {
			t.Errorf("%s: %d images and\n%s", language, len(c.Images), c.Text)
		}
	}
}

func messageOf(c mailer.Content) *mailer.Message {
	return &mailer.Message{Content: c, From: &mail.Address{Address: "team@example.org"}, To: &mail.Address{Address: "ana@example.org"}, ID: "1"}
}

func TestContentIDsAreUnique(t *testing.T) {
	const name = `src="cid:qr.png"`
	c := compose(t, branded(t, "Harbour Days"), "en", letter.DefaultMessage("en", false), invitation(name))
	seen := map[string]bool{}
	for range 2 {
		data, err := messageOf(c).Encode()
		if err != nil {
			t.Fatal(err)
		}
		got, err := smtptest.Parse(data)
		sources := regexp.MustCompile(`src="(cid:\w+@example\.org)"`).FindAllStringSubmatch(got.HTML, -1)
		if err != nil || len(sources) != 2 || !strings.Contains(got.HTML, "src=&#34;cid:qr.png&#34;") {
			t.Fatalf("got %v and\n%s", err, got.HTML)
		}
		for i, source := range sources {
			if id := source[1]; seen[id] || !bytes.Equal(got.Images[id], c.Images[i].PNG) {
				t.Errorf("%s is repeated, or is not %s", id, c.Images[i].Name)
			}
			seen[source[1]] = true
		}
	}
}

func TestMessages(t *testing.T) {
	const warning = "Do not forward it or share a photo.\n"
	for _, c := range []struct{ text, subject, start, end, html string }{
		{"subject:Hi {Name}\nNo link here.", "Hi Ana", "No link here.\n\nOpen this link", warning, ""},
		{"\n件名：　｛event｝\n\n{{ name }}\n{organization}\n \n{link}\n\n\nBye {ticket}", "Pinfold", "Ana\nHarbour Works\n\nOpen", warning + "\nBye K7Q2M\n", "<br>"},
		{"Objet\u00a0: A\n\nJoin at {link}.\n\nBye", "A", "Join at " + link + ".\n\nOpen", "\nBye\n", `>` + link + `</a>.`},
		{"Subject: A\n\n<b>50%</b> (https://example.org/a?b=1&c=2).", "A", "<b>50%</b>", warning, `&lt;b&gt;50%&lt;/b&gt; (<a href="https://example.org/a?b=1&amp;c=2"`},
	} {
		got := compose(t, brand.Look{}, "en", c.text, invitation("Ana"))
		if got.Subject != c.subject || !strings.HasPrefix(got.Text, c.start) || !strings.HasSuffix(got.Text, c.end) || !strings.Contains(got.HTML, c.html) {
			t.Errorf("%q: got %q and\n%s\n%s", c.text, got.Subject, got.Text, got.HTML)
		}
	}
}

func TestMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "no text",
		"Subject: A\n\n":                "no text",
		"Dear {name},":                  `line 1: "Dear {name}," is not a subject`,
		"Subject:\n\nA":                 "line 1",
		"Subject: {link}\n\nA":          "line 1: the subject cannot contain {link}",
		"Subject: {evnt}\n\nA":          "line 1: unknown placeholder {evnt}: use {name}",
		"Subject: A\n\nDear {nane},":    "line 3: unknown placeholder {nane}",
		"Subject: A\n\nDear {name,":     "line 3: \"Dear {name,\" has an unmatched {",
		"Subject: A\n\nDear (name},":    "unmatched }",
		"Subject: A\n\nDear [Name],":    `"[Name]" is not a placeholder`,
		"Subject: A\n\nDear *|FNAME|*,": `"*|FNAME|*" is not a placeholder`,
		"Subject: A\n\n" + link:         "line 3: everyone would get this invitation link",
	} {
		if _, err := letter.ParseMessage(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		} else if n := notice.Of(err, ""); n.Code != "mail_text" || strings.Contains(n.Text, "file") ||
			strings.HasPrefix(n.Text, "line") != strings.HasPrefix(n.Text, fmt.Sprintf("line %d:", n.Line)) {
			t.Errorf("%q: got %#v", text, n)
		}
	}
}

func TestNamesAreOnlyText(t *testing.T) {
	c := compose(t, brand.Look{Name: "<i>Days</i>"}, "en", "Subject: {name}\n\n{name}", invitation("<i>A</i>\r\n\u202e{link} https://example.com"))
	if want := "<i>A</i> {link} https://example.com"; c.Subject != want || !strings.HasPrefix(c.Text, want+"\n") {
		t.Errorf("got %q and\n%s", c.Subject, c.Text)
	}
	if strings.Contains(c.HTML, "<i>") || strings.Count(c.HTML, "<a ") != 1 {
		t.Errorf("got\n%s", c.HTML)
	}
}

func FuzzParseMessage(f *testing.F) {
	for _, language := range i18n.Languages() {
		f.Add(letter.DefaultMessage(language, false))
	}
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := letter.ParseMessage(text); err != nil {
			return
		}
		c := compose(t, brand.Look{}, "en", text, invitation(""))
		if !strings.Contains(c.Text, link) || strings.Contains(c.Subject, link) || strings.ContainsAny(c.Subject, "\r\n") || strings.ContainsAny(c.Subject+c.Text, "{}") {
			t.Errorf("got %q and\n%s", c.Subject, c.Text)
		}
	})
}

// Mail programs do not support text-align:start.
func TestAlignmentFollowsLanguage(t *testing.T) {
	personal, err := letter.NewPersonal(brand.Look{})
	if err != nil {
		t.Fatal(err)
	}
	for language, want := range map[string][2]string{"ar": {"right", "left"}, "de": {"left", "right"}} {
		content, err := personal.Confirmation(language, "123456")
		if err != nil || !strings.Contains(content.HTML, "text-align:"+want[0]) || strings.Contains(content.HTML, "text-align:"+want[1]) {
			t.Errorf("%s: got %v and %s", language, err, content.HTML)
		}
	}
}

func TestControlsInMessage(t *testing.T) {
	got := compose(t, brand.Look{}, "en", "Subject: Hi\n\nDoors\x00\x1b\u202e at\u200f 8\n", invitation("Ana"))
	if !strings.Contains(got.Text, "Doors at\u200f 8") {
		t.Errorf("got %+q", got.Text)
	}
}

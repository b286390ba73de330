//go:build browser

package letter_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/testkit/browsertest"
)

func TestPersonalMailFits(t *testing.T) {
	look, b := branded(t, "Harbour Days 2027"), browsertest.Start(t, browsertest.Chromium)
	p, err := letter.NewPersonal(look)
	if err != nil {
		t.Fatal(err)
	}
	html := func(content mailer.Content, err error) string {
		if err != nil || strings.ContainsAny(content.Subject+content.Text, "{}") {
			t.Fatalf("got %v in %s: %s", err, content.Subject, content.Text)
		}
		return letter.Standalone(content)
	}
	b.Resize(360, 900)
	for _, language := range i18n.Languages() {
		page, err := letter.UnsubscribePage(look, language, "requests", letter.UnsubscribeAsk)
		for name, document := range map[string]string{
			"confirmation": html(p.Confirmation(language, "123456")),
			"sign-in":      html(p.SignIn(language, link, "ABCDEFGHJKMNPQRS", "")),
			"requests":     html(p.Requests(language, 3, link, link)),
			"contacts":     html(p.Contacts(language, letter.ContactList{Friends: 12, Hidden: 2, Update: language == "fr", VCard: []byte("BEGIN")}, link)),
			"unsubscribe":  html(mailer.Content{HTML: page}, err),
		} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, document) }))
			t.Cleanup(server.Close)
			b.Open(server.URL)
			var cut []string
			if b.Eval(overflowing, &cut); len(cut) > 0 {
				t.Errorf("%s in %s: these do not fit: %q", name, language, cut)
			}
			if *keep != "" {
				if err := os.WriteFile(filepath.Join(*keep, language+"-"+name+".png"), b.Screenshot(), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

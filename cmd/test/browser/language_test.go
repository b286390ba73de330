//go:build browser

package browser

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/mailer/smtptest"
)

func (v guest) selectLanguage(tag string) {
	v.Helper()
	v.paste(usable("main .language select", "true"), tag)
}

// switchTo chooses a language and waits for the page to reload in it.
func (h *handset) switchTo(tag string) {
	h.Helper()
	h.selectLanguage(tag)
	h.until(fmt.Sprintf(`document.documentElement.lang === %q && document.dir === %q`, tag, i18n.Direction(tag)))
	h.lang, h.address = tag, evaluate[string](h.window, `location.origin + location.pathname + location.search`)
}

// TestCompanionLanguage follows an attendee whose phone is set to English, and who prefers first German and then Arabic.
func TestCompanionLanguage(t *testing.T) {
	t.Parallel()
	const address = "amal@example.org"
	smtp := smtptest.Start(t, smtptest.Options{})
	v := startVenueWithMail(t, smtp.Address)
	in := func(language, key string) *regexp.Regexp {
		return regexp.MustCompile(regexp.QuoteMeta(i18n.Format(language, "mail/"+key)))
	}

	t.Log("The invitation survives the choice, and the confirmation is in German")
	amal := v.smallPhone("en")
	amal.open(v.invite("Amal Haddad", address))
	amal.sees("deskFinds")
	amal.switchTo("de")
	amal.press("redeem.CODE_KIND_JOIN.action")
	amal.press("shareAndContinue")
	amal.press("mail.use")
	confirmation := awaitMail(t, smtp, address, regexp.MustCompile(in("de", "confirmation/prompt").String()+`\s+\d{6}`))
	arabicDigits := strings.Map(func(r rune) rune { return r - '0' + '\u0660' }, mailedDigits.FindString(confirmation))
	amal.enter("digits", arabicDigits, "mail.confirm")
	amal.until(`!document.querySelector("dialog")`)

	t.Log("Mail follows the next choice, whoever asks for it")
	amal.openMe("email")
	amal.until(usable(".my-email .address", "true"))
	amal.openMe("card")
	amal.paste(usable(".card textarea", "true"), "Rower")
	amal.showView("me")
	amal.selectLanguage("ar")
	amal.visitor.sees(amal.textIn("saveFirst", "language"))
	amal.openMe("card")
	amal.click(usable(".card > .act", "true"))
	amal.sees("saved")
	amal.showView("me")
	amal.checkMeFits()
	amal.switchTo("ar")
	amal.sees("devices")
	v.smallPhone("en").askForLink(address)
	awaitMail(t, smtp, address, in("ar", "signIn/intro"))

	t.Log("Offline, the page opens in Arabic and cannot change")
	amal.until(`caches.open("pages").then(cache => cache.keys()).then(all => all.some(({ url }) => url.includes("/words-ar-")))`)
	amal.goOffline()
	amal.open("#me")
	amal.sees("devices")
	amal.selectLanguage("ko")
	amal.visitor.sees(amal.textIn("offline", "language"))
	amal.goOnline()

	t.Log("The board has no Arabic, so it stays in the browser's language")
	amal.address += "board"
	amal.open("")
	amal.until(`document.querySelector("main h1") && document.documentElement.lang === "en" && document.dir === "ltr"`)
}

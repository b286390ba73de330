package card

import (
	"regexp"
	"strings"
	"unicode"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// A service is one kind of contact.
type service struct {
	kind     cardv1.Kind
	label    string         // selects the kind; web/lib/contact.js has the same list
	aliases  string         // other labels that people use, in lower case
	domains  string         // a link to one of these, or to a subdomain, is of this kind
	username *regexp.Regexp // its first group is the name without decoration
	profile  string         // followed by the name, the URL of a profile; "" if the service has none
}

var chatID = regexp.MustCompile(`^@?([\w.-]+)$`)

var services = []service{
	{kind: cardv1.Kind_KIND_EMAIL, label: "Email", aliases: "mail e-mail courriel メール"},
	{kind: cardv1.Kind_KIND_PHONE, label: "Phone", aliases: "tel tél telephone téléphone mobile cell portable sms 電話 電話番号 携帯"},
	{kind: cardv1.Kind_KIND_WEBSITE, label: "Website", aliases: "web site blog homepage ウェブサイト"},
	{
		kind: cardv1.Kind_KIND_LINKEDIN, label: "LinkedIn", domains: "linkedin.com",
		username: regexp.MustCompile(`^(?:@|/?in/)?([\pL\pN-]{3,100})/?$`), profile: "https://www.linkedin.com/in/",
	},
	{
		kind: cardv1.Kind_KIND_INSTAGRAM, label: "Instagram", aliases: "insta ig インスタ インスタグラム 인스타 인스타그램 инстаграм", domains: "instagram.com",
		username: regexp.MustCompile(`^@?(\w[\w.]{0,29})$`), profile: "https://www.instagram.com/",
	},
	{
		kind: cardv1.Kind_KIND_X, label: "X", aliases: "twitter 𝕏 ツイッター", domains: "x.com twitter.com",
		username: regexp.MustCompile(`^@?(\w{1,15})$`), profile: "https://x.com/",
	},
	{
		kind: cardv1.Kind_KIND_BLUESKY, label: "Bluesky", aliases: "bsky", domains: "bsky.app",
		username: regexp.MustCompile(`^@?([A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)*)$`), profile: "https://bsky.app/profile/",
	},
	{kind: cardv1.Kind_KIND_MASTODON, label: "Mastodon", aliases: "fediverse"},
	{
		kind: cardv1.Kind_KIND_GITHUB, label: "GitHub", aliases: "gh", domains: "github.com",
		username: regexp.MustCompile(`^@?(\w[\w-]{0,38})$`), profile: "https://github.com/",
	},
	{kind: cardv1.Kind_KIND_WHATSAPP, label: "WhatsApp", domains: "wa.me whatsapp.com"},
	{kind: cardv1.Kind_KIND_LINE, label: "LINE", aliases: "ライン", domains: "line.me lin.ee", username: chatID},
	{kind: cardv1.Kind_KIND_WECHAT, label: "WeChat", aliases: "weixin 微信 微信号", domains: "wechat.com weixin.qq.com", username: chatID},
}

// unknown is the service of a label that names none.
var unknown = &service{kind: cardv1.Kind_KIND_OTHER}

var byName, byDomain = func() (names, domains map[string]*service) {
	names, domains = map[string]*service{}, map[string]*service{}
	for i, s := range services {
		for name := range strings.FieldsSeq(strings.ToLower(s.label) + " " + s.aliases) {
			names[name] = &services[i]
		}
		for domain := range strings.FieldsSeq(s.domains) {
			domains[domain] = &services[i]
		}
	}
	return names, domains
}()

// fillers are words of a label that say nothing about its service.
var fillers = map[string]bool{
	"id": true, "handle": true, "username": true, "account": true, "profile": true, "number": true, "address": true, "url": true, "link": true,
}

// serviceOf returns the service that a label such as "LINE ID" or "Twitter/X" names, unknown if it has other words,
// and nil if it is empty or has only fillers.
func serviceOf(label string) (named *service) {
	for word := range strings.FieldsFuncSeq(foldLabel(label), func(c rune) bool {
		return unicode.IsSpace(c) || strings.ContainsRune("/():.", c)
	}) {
		if fillers[word] {
			continue
		}
		if s := byName[word]; s == nil || named != nil && named != s {
			return unknown
		}
		named = byName[word]
	}
	return named
}

// lookUpDomain returns the entry of the host or of its closest parent domain.
func lookUpDomain[T any](entries map[string]T, host string) (entry T, ok bool) {
	for more := true; more && !ok; _, host, more = strings.Cut(host, ".") {
		entry, ok = entries[host]
	}
	return entry, ok
}

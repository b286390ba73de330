package card

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/publicsuffix"
	"golang.org/x/text/width"
)

// Words in labels that decide whether a dotted name such as "wei.li" is a username or a website.
var (
	isAccountWord = anyOf(`id handle username user account nick nickname pseudo identifiant compte utilisateur usuario usuário benutzername
		facebook fb messenger tiktok douyin threads snapchat snap telegram tg signal discord skype youtube yt twitch reddit pinterest
		kakao kakaotalk viber zalo vk weibo xiaohongshu rednote qq bereal gitlab slack venmo paypal
		ユーザー アカウント フェイスブック メッセンジャー ティックトック スレッズ テレグラム ディスコード ユーチューブ インスタ ツイッター
		用户名 账号 帳號 脸书 臉書 抖音 小红书 小紅書 微博 微信 아이디 페이스북 페북 틱톡 카카오 카톡 인스타
		фейсбук тикток телеграм инстаграм вконтакте فيسبوك`)
	isSiteWord = anyOf(`web website webpage site blog homepage hp www url link lien portfolio cv shop boutique company entreprise société
		webseite sitio sito サイト ホームページ ブログ ポートフォリオ 会社 网站 網站 官网 博客 사이트 홈페이지 블로그 сайт блог موقع`)
	// The addresses of these networks look like email addresses.
	isFederated = anyOf(`xmpp jabber matrix misskey pixelfed lemmy peertube nostr`)
)

// labelWords returns the runs of letters in a label, after foldLabel.
func labelWords(label string) []string {
	return strings.FieldsFunc(foldLabel(label), func(c rune) bool { return !unicode.IsLetter(c) })
}

// anyOf returns a function that reports whether a word of a label is in the list. Japanese and Chinese use no spaces, so an entry
// also matches if only non-Latin letters surround it.
func anyOf(list string) func(word string) bool {
	entries := strings.Fields(list)
	return func(word string) bool {
		latin := strings.TrimFunc(word, func(c rune) bool { return !unicode.Is(unicode.Latin, c) })
		return slices.ContainsFunc(entries, func(e string) bool { return e == latin || e[0] > unicode.MaxASCII && strings.Contains(word, e) })
	}
}

func namesAccount(word string) bool {
	return isAccountWord(word) || byName[word] != nil && byName[word] != byName["website"]
}

// foldLabel removes differences of case and width, and invisible characters.
func foldLabel(label string) string {
	return strings.Map(func(c rune) rune {
		if isInvisible(c) {
			return -1
		}
		return unicode.ToLower(c)
	}, width.Fold.String(label))
}

// mayBeUsername reports whether the label makes it doubtful that a web address without a scheme is one.
func mayBeUsername(label, address string) bool {
	end := strings.IndexAny(address+"/", "/?#")
	host := strings.ToLower(address[:end])
	if label == "" || strings.HasPrefix(address[end:], "/") || strings.HasPrefix(host, "www.") {
		return false
	}
	words, names := labelWords(label), strings.Split(host, ".")
	switch {
	case len(names) > 2 && slices.Contains(words, names[len(names)-2]): // "GitHub" and "maria.github.io"
		return false
	case slices.ContainsFunc(words, namesAccount):
		return true
	case slices.ContainsFunc(words, isSiteWord):
		return false
	}
	// The label may name a network that is not listed, so accept only endings that are unlikely in a username.
	suffix, _ := publicsuffix.PublicSuffix(host)
	return !strings.Contains(suffix, ".") && !slices.Contains([]string{"com", "org", "net", "edu", "gov"}, suffix)
}

package i18n

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/language"
)

// formsOf returns the plural forms that a language's whole numbers need.
func formsOf(lang string) []string {
	forms, tag := map[string]bool{"other": true}, language.Make(lang)
	for n := range 120 {
		forms[pluralForm(tag, n)] = true
	}
	return slices.Sorted(maps.Keys(forms))
}

// problems compares a translation with its English source. wantForms are the plural forms of its language.
func problems(wantForms []string, path string, own, english any) (found []string) {
	fail := func(format string, args ...any) []string { return []string{path + ": " + fmt.Sprintf(format, args...)} }
	if own == nil {
		return fail("missing")
	}
	if group, ok := english.(map[string]any); ok && !IsPlural(english) {
		ownGroup, _ := own.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(ownGroup)) {
			if group[key] == nil {
				found = append(found, fail("English has no key %q", key)...)
			}
		}
		for _, key := range slices.Sorted(maps.Keys(group)) {
			if path+key != Board || ownGroup[key] != nil {
				found = append(found, problems(wantForms, strings.TrimPrefix(path+"/"+key, "/"), ownGroup[key], group[key])...)
			}
		}
		return found
	}
	if list, ok := english.([]any); ok {
		ownList, _ := own.([]any)
		if len(ownList) != len(list) {
			return fail("want a list of %d", len(list))
		}
		for i := range list {
			found = append(found, problems(wantForms, fmt.Sprint(path, "/", i), ownList[i], list[i])...)
		}
		return found
	}
	forms, isPlural := own.(map[string]any)
	source := english
	if englishForms, ok := english.(map[string]any); ok {
		source = englishForms["other"]
	}
	switch {
	case !isPlural:
		forms = map[string]any{"other": own}
	case !slices.Contains(Placeholders(english), count):
		return fail("has plural forms, but no {n} selects one")
	case !slices.Equal(slices.Sorted(maps.Keys(forms)), wantForms):
		return fail("want the plural forms %v", wantForms)
	}
	for _, name := range slices.Sorted(maps.Keys(forms)) {
		got, want := Placeholders(forms[name]), Placeholders(source)
		if slices.Contains([]string{"zero", "one", "two"}, name) && !slices.Contains(got, count) { // a word can express these numbers
			want = slices.DeleteFunc(want, func(p string) bool { return p == count })
		}
		text, isText := forms[name].(string)
		switch {
		case !isText:
			found = append(found, fail("want a string")...)
		case text == "" && source != "" && path != "invitation/noName":
			found = append(found, fail("empty")...)
		case !slices.Equal(got, want):
			found = append(found, fail("has the placeholders %v, want %v", got, want)...)
		case strings.ContainsAny(placeholder.ReplaceAllString(text, ""), "{}"):
			found = append(found, fail("has a stray brace")...)
		}
	}
	return found
}

func TestCatalogues(t *testing.T) {
	english := read(English)
	for _, lang := range Languages() {
		t.Run(lang, func(t *testing.T) {
			for _, problem := range problems(formsOf(lang), "", read(lang), english) {
				t.Error(problem)
			}
			if d := Direction(lang); d != "ltr" && d != "rtl" {
				t.Errorf("language/direction is %q, want ltr or rtl", d)
			}
		})
	}
}

// retired matches the words that a catalogue must not use, because the thing has another name. Every catalogue must avoid the English
// ones, and digits other than Latin.
var retired = map[string]string{
	"en": `collectible|pins? to collect|leaderboard|somebody|swap|album|my pins|[^\P{Nd}0-9]`,
	"de": `sammelstück|sammelobjekt|pins zum sammeln`,
	"es": `álbum|coleccionable|pines para coleccionar`,
	"pt": `álbum|colecionáve|pins para colecionar`,
	"fr": `objets? de collection|à collectionner|(^| )pins?([ .,]|$)`,
	"ja": `アルバム|ピンを?交換|アイテム|集められるピン|(^|[^缶])バッジ`,
	"ko": `앨범|수집품|모을 수 있는 핀`,
	"zh": `图鉴|收藏品|可收集的徽章`,
	"ar": `ألبوم|مقتنيات|دبابيس للجمع`,
}

// eachText calls visit for every string in a catalogue.
func eachText(path string, value any, visit func(path, text string)) {
	switch value := value.(type) {
	case string:
		visit(path, value)
	case []any:
		for _, item := range value {
			eachText(path, item, visit)
		}
	case object:
		for key, item := range value {
			eachText(path+"/"+key, item, visit)
		}
	}
}

func TestRetiredWords(t *testing.T) {
	for _, lang := range Languages() {
		words := regexp.MustCompile("(?i)" + retired[English] + "|" + cmp.Or(retired[lang], retired[English]))
		eachText(lang, read(lang), func(path, text string) {
			if word := words.FindString(text); word != "" {
				t.Errorf("%s: %q is retired: use the word that the rest of the catalogue has for it", path, word)
			}
		})
	}
}

// People are friends, whom one meets. Only pins are traded.
func TestMeetingIsNotTrading(t *testing.T) {
	trade := regexp.MustCompile(`(?i)\btrad(e|ing)|tausch|intercambi|cambi\S* (de )?pines|échang|tro(c|qu)\S* (de )?pins|交換|トレード|교환|交换|تبادل`)
	pin := regexp.MustCompile(`(?i)\bpin|ピン|핀|徽章|دبوس|دبابيس`)
	aboutMeeting := regexp.MustCompile(`^../(companion/redeem|invitation|poster|sheets)/`)
	aboutPeople := regexp.MustCompile(`^../((meeting|recap)/(pins|noPins|pinNumber)|friends/(count|noFriends)|\w+/scanMe|sheets/scan|wall/(invite|swap\w+))(/|$)`)
	for _, lang := range Languages() {
		eachText(lang, read(lang), func(path, text string) {
			people := aboutPeople.MatchString(path)
			if (people || aboutMeeting.MatchString(path)) && trade.MatchString(text) {
				t.Errorf("%s: %q calls a meeting a trade", path, text)
			}
			if people && pin.MatchString(text) {
				t.Errorf("%s: %q calls friends pins", path, text)
			}
		})
	}
}

// The log is pseudonymous, and outlasts both erasure and the finish.
func TestNoPromiseOfAnonymity(t *testing.T) {
	promise := regexp.MustCompile(`(?i)anonym|an[óô]nim|匿名|익명|مجهول|all personal data|everyone’s details`)
	aboutTheLog := regexp.MustCompile(`^../(companion|keepsake|mail|invitation|board/results|board/overview)/`)
	for _, lang := range Languages() {
		eachText(lang, read(lang), func(path, text string) {
			if aboutTheLog.MatchString(path) && promise.MatchString(text) {
				t.Errorf("%s: %q promises too much: say what remains", path, text)
			}
		})
	}
}

type object = map[string]any

func TestProblems(t *testing.T) {
	english := object{"hello": "Hello, {name}", "pins": object{"one": "{n} pin", "other": "{n} pins"}, "steps": []any{"a", "b"}}
	for want, edit := range map[string]object{
		"":                                       {"pins": object{"one": "ein Pin", "other": "{n} Pins"}},
		"hello: missing":                         {"hello": nil},
		"hello: empty":                           {"hello": ""},
		`: English has no key "helo"`:            {"helo": "Hallo"},
		"hello: has the placeholders [Name]":     {"hello": "Hallo, {Name}"},
		"hello: has a stray brace":               {"hello": "Hallo, {{name}}"},
		"hello: has plural forms, but no {n}":    {"hello": object{"one": "{name}", "other": "{name}"}},
		"pins: want the plural forms [one other": {"pins": object{"other": "{n} Pins"}},
		"pins: has the placeholders []":          {"pins": object{"one": "{n} Pin", "other": "Pins"}},
		"steps: want a list of 2":                {"steps": []any{"a"}},
	} {
		own := maps.Clone(english)
		maps.Copy(own, edit)
		if got := strings.Join(problems(formsOf("de"), "", own, english), "\n"); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%v: got %q, want %q", edit, got, want)
		}
	}
}

func TestFallback(t *testing.T) {
	english := object{"page": object{"title": "Pins", "close": "Close", "pins": object{"one": "pin", "other": "pins"}}, "mail": object{"hi": "Hi"}}
	got := complete(object{"page": object{"title": "Pin’s", "pins": "pin’s"}}, english)
	want := object{"page": object{"title": "Pin’s", "close": "Close", "pins": object{"other": "pin’s"}}, "mail": object{"hi": "Hi"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFormat(t *testing.T) {
	for _, c := range []struct {
		language string
		n        int
		want     string
	}{
		{"en", 1, "1 friend"},
		{"en", 0, "0 friends"},
		{"en", 1234, "1,234 friends"},
		{"fr-CA", 0, "0 ami"},
		{"FR", 2, "2 amis"},
		{"ja", 1, "友だち1人"},
		{"ar", 1200, "1,200 صديق"},
		{"xx", 2, "2 friends"},
	} {
		if got := Format(c.language, "face/friends", "n", c.n); got != c.want {
			t.Errorf("%s, %d: got %q, want %q", c.language, c.n, got, c.want)
		}
	}
	if got, want := Format("en", "wall/met", "a", "{b}", "b", "Ben"), "{b} and Ben met."; got != want {
		t.Errorf("a value was read as a placeholder: got %q, want %q", got, want)
	}
}

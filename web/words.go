package web

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"pinfold/internal/i18n"
)

// The modules under words/ are generated from the catalogues of package i18n. words/modules.d.ts has their types.
//
//	words/SECTION.js      a section, such as "meeting" or "board/guests", in the page's language
//	words/all/SECTION.js  a section in every language, by tag
//	words/languages.js    each language's name and direction, and whether it has the board's text
const (
	wordsDir     = "words/"
	allLanguages = "all/"
	languageList = "languages"
)

// wordsGlobal is where a language's file puts the text for the page's scripts, by section.
const wordsGlobal = "globalThis.pinfoldWords"

// sectionOf returns the section that a module has in the page's language, if it is such a module.
func sectionOf(module string) (string, bool) {
	section, ok := strings.CutPrefix(strings.TrimSuffix(module, ".js"), wordsDir)
	return section, ok && i18n.Lookup(i18n.English, section) != nil
}

// wordsModule returns the source of a module under words/, if there is one. If split is true, a section's text comes from wordsGlobal.
// Otherwise the module contains every language.
func wordsModule(module string, split bool) (string, bool) {
	name, ok := strings.CutPrefix(strings.TrimSuffix(module, ".js"), wordsDir)
	if !ok {
		return "", false
	}
	if name == languageList {
		return fmt.Sprintf("export default %s;", marshal(describeLanguages())), true
	}
	section, all := strings.CutPrefix(name, allLanguages)
	if i18n.Lookup(i18n.English, section) == nil {
		return "", false
	}
	imports := fmt.Sprintf(`import { compile } from "%[1]slib/message.js"; import { lang, languages } from "%[1]slib/words.js";`,
		strings.Repeat("../", strings.Count(module, "/")))
	if split && !all {
		return fmt.Sprintf("%s export default compile(%s[%q], lang, languages[lang].direction);", imports, wordsGlobal, section), true
	}
	texts := map[string]any{}
	for _, language := range i18n.Languages() {
		texts[language] = i18n.Lookup(language, section)
	}
	value := "of(lang)"
	if all {
		value = "Object.fromEntries(Object.keys(texts).map(tag => [tag, of(tag)]))"
	}
	return fmt.Sprintf("%s const texts = %s, of = tag => compile(texts[tag], tag, languages[tag].direction); export default %s;", imports, marshal(texts), value), true
}

func describeLanguages() map[string]any {
	described := map[string]any{}
	for _, language := range i18n.Languages() {
		described[language] = map[string]any{
			"name": i18n.Format(language, "language/name"), "direction": i18n.Direction(language), "board": slices.Contains(i18n.BoardLanguages(), language),
		}
	}
	return described
}

// languageFile returns the script that sets wordsGlobal, and names its language for lib/words.js.
func languageFile(language string, sections []string) []byte {
	text := map[string]any{}
	for _, section := range sections {
		text[section] = i18n.Lookup(language, section)
	}
	return fmt.Appendf(nil, "globalThis.pinfoldLanguage=%q;%s=%s", language, wordsGlobal, marshal(text))
}

// serveWords serves the generated modules to the unbundled scripts.
func serveWords(w http.ResponseWriter, r *http.Request) {
	served := map[string]file{}
	if source, ok := wordsModule(strings.TrimPrefix(r.URL.Path, "/web/"), false); ok && strings.HasSuffix(r.URL.Path, ".js") {
		served[r.URL.Path] = newFile(r.URL.Path, []byte(source))
	}
	serveFrom(served, w, r)
}

package web_test

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinfold/web"
)

// pageRules keep the companion and the board on the primitives in lib/ui. An exception is a file, or a directory with a final slash.
var pageRules = []struct {
	pattern  string
	rejected []string
	except   []string
	remedy   string
}{
	{
		pattern:  `lib/dom\.js|createElement(NS)?\((?:[^"]|"[^c]|"c[^a]|"ca[^n])|new Text\(|\.cloneNode\(`, // a canvas is allowed
		rejected: []string{`import { make } from "../lib/dom.js"`, `document.createElement("p")`, `document.createElement(tag)`},
		except:   []string{"companion/start.js"}, // it runs in browsers that cannot load the page
		remedy:   "describe the element with h()",
	},
	{
		pattern:  `[^.]\.(replaceChildren|replaceWith|append|appendChild|prepend|before|after|insertBefore|insertAdjacent\w+|removeChild)\(|\.remove\(\)`,
		rejected: []string{`list.replaceChildren(row)`, `input.after(message)`, `link.remove()`},
		except:   []string{"companion/start.js"},
		remedy:   "return the content from a view",
	},
	{
		pattern:  `\.(textContent|innerText|innerHTML|hidden|disabled|className|aria[A-Z]\w*)(, [^=;()]*)?\]? (\|\||&&|\+)?= |\.(set|remove|toggle)Attribute\(|\.classList\.(add|remove|toggle)\(`,
		rejected: []string{`save.ariaDisabled = "true"`, `[a.hidden, b.title] = [true, ""]`, `row.classList.toggle("own")`},
		except:   []string{"companion/start.js", "companion/view/navigation.js"}, // the header is outside every view
		remedy:   "change the state, and let the view describe the property",
	},
	{
		pattern:  `(?i)\+\+(this\.#?)?\w*(turn|request|reload|generation|version)s?\b|(turn|request|reload|generation)s?\+\+`,
		rejected: []string{`const mine = ++turn`, `turn++`, `const n = ++this.#requests`},
		remedy:   "order responses with a Resource",
	},
	{
		pattern:  `\b(busy|saving|sending|submitting|working|loading) = (true|false)|ariaDisabled ===|addEventListener\("submit"`,
		rejected: []string{`let busy = false`, `if (submit.ariaDisabled === "true") return`},
		except:   []string{"companion/model/"}, // the outbox and the stream are not driven by presses
		remedy:   "run the work in an Action, with button() or form()",
	},
}

func TestPagesUsePrimitives(t *testing.T) {
	scripts := pageScripts(t)
	for _, rule := range pageRules {
		pattern := regexp.MustCompile(rule.pattern)
		for _, example := range rule.rejected {
			if !pattern.MatchString(example) {
				t.Errorf("%s does not reject %s", pattern, example)
			}
		}
		for name, source := range scripts {
			if slices.ContainsFunc(rule.except, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
				continue
			}
			for _, at := range pattern.FindAllStringIndex(source, -1) {
				line := 1 + strings.Count(source[:at[0]], "\n")
				t.Errorf("%s:%d has %q: %s (see docs/web-pages.md)", name, line, source[at[0]:at[1]], rule.remedy)
			}
		}
	}
}

// pageScripts returns the sources of the companion and the board, by file name.
func pageScripts(t *testing.T) map[string]string {
	t.Helper()
	scripts := map[string]string{}
	for _, dir := range []string{"board", "companion"} {
		if err := fs.WalkDir(web.Sources, dir, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(name) != ".js" {
				return err
			}
			source, err := fs.ReadFile(web.Sources, name)
			scripts[name] = string(source)
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
	return scripts
}

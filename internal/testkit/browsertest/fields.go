//go:build browser || firmware

package browsertest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/chromedp/chromedp/kb"
)

// dateFormats has the layouts of a field's value, and of the keys that enter it in an American browser.
var dateFormats = map[string]struct {
	value, keys string
	parts       int
}{
	"date":           {time.DateOnly, "01022006", 3},
	"time":           {"15:04", "0304PM", 3},
	"datetime-local": {"2006-01-02T15:04", "01022006" + kb.ArrowRight + "0304PM", 6},
}

// Fill replaces the value of a field, which keeps the focus. It pastes text, and uses keys for a select, a date or a time.
// The element is an expression, as for ClickElement. Fill needs Chromium.
func (b *Browser) Fill(element, value string) {
	b.t.Helper()
	var field finding
	b.await(fmt.Sprintf("a chance to fill in %.1000s", element), func(ctx context.Context) (err error) {
		field, err = b.callInput(ctx, "inspect(() => (%s), %s)", element, quote(value))
		return err
	})
	switch _, isDate := dateFormats[field.Type]; {
	case isDate:
		b.typeDate(element, field.Type, value)
	case field.Type == "select-one":
		b.chooseOption(element, field.Option)
	default:
		if !field.Focused {
			b.ClickElement(element)
		}
		b.do("select all", b.driver.selectAll)
		b.Paste(value)
	}
}

// Paste replaces the selection in the focused field. It needs Chromium.
func (b *Browser) Paste(text string) {
	b.t.Helper()
	c := b.needChromium("paste")
	b.do("paste", func(ctx context.Context) error { return c.insertText(ctx, text) })
}

// DropFile drags a file onto an element. It needs Chromium.
func (b *Browser) DropFile(element, name, content string) {
	b.t.Helper()
	c := b.needChromium("drop a file")
	path := filepath.Join(b.t.TempDir(), name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		b.t.Fatal(err)
	}
	at := b.Locate(element)
	b.do("drop "+name, func(ctx context.Context) error { return c.dropFile(ctx, path, at) })
}

// focus moves the focus to the first part of a field, as Tab does.
func (b *Browser) focus(element string) {
	b.t.Helper()
	b.Wait(fmt.Sprintf("(field => (field.blur(), field.focus(), field === document.activeElement))(%s)", element))
}

// chooseOption opens the list first, because a closed select reports a change for each option on the way.
func (b *Browser) chooseOption(element string, index int) {
	b.t.Helper()
	b.Eval("testNetwork.pause()", nil)
	b.focus(element)
	b.KeysNow(" ")
	b.Wait(`document.activeElement.matches(":open")`)
	b.KeysNow(kb.Home + strings.Repeat(kb.ArrowDown, index) + kb.Enter)
	b.Wait(`(globalThis.testNetwork?.resume(), !document.querySelector("select:open"))`)
}

func (b *Browser) typeDate(element, fieldType, value string) {
	b.t.Helper()
	format := dateFormats[fieldType]
	keys := kb.Backspace + strings.Repeat(kb.ArrowRight+kb.Backspace, format.parts-1)
	if value != "" {
		date, err := time.Parse(format.value, value)
		if err != nil {
			b.t.Fatal(err)
		}
		keys = date.Format(format.keys)
	}
	b.focus(element)
	b.KeysNow(keys)
	var got string
	if b.Eval("document.activeElement.value", &got); got != value {
		b.t.Fatalf("typed the %s %q, but the focused field has %q", fieldType, value, got)
	}
}

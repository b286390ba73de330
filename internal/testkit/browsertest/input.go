//go:build browser || firmware

package browsertest

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// In this file, an element is a JavaScript expression. It is evaluated again until it yields an element that is ready.

//go:embed input.js
var inputScript string

// Point is a position in the viewport, in CSS pixels.
type Point struct {
	X int `json:"x"`
	Y int `json:"y"`
}

// finding is the result of a method of input.js.
type finding struct {
	Problem  string
	Needless bool
	Point    Point
	Type     string // of a field
	Focused  bool
	Option   int // an index among the options that can be chosen
}

func quote(value any) string {
	text, _ := json.Marshal(value) // strings and points always marshal
	return string(text)
}

// input returns an expression for the object of input.js, which it installs if necessary.
func (b *Browser) input() string {
	return fmt.Sprintf("(%s)({ network: %s, redraws: %t })", inputScript, network(b.t), disturbed())
}

// callInput calls a method of input.js. A problem that the method reports is also an error.
func (b *Browser) callInput(ctx context.Context, format string, args ...any) (finding, error) {
	var found finding
	err := b.eval(ctx, b.input()+"."+fmt.Sprintf(format, args...), &found)
	if found.Problem != "" {
		err = errors.New(found.Problem)
	}
	return found, err
}

// Click is like ClickElement for the first visible match of a CSS selector.
func (b *Browser) Click(selector string) {
	b.t.Helper()
	b.ClickElement(fmt.Sprintf("[...document.querySelectorAll(%s)].find(e => e.getClientRects().length)", quote(selector)))
}

// ClickElement waits until an element is enabled, settled, at rest and uncovered. It then presses the mouse button once, redraws the page
// and releases the button. The test fails if the element does not get the click.
func (b *Browser) ClickElement(element string) {
	b.t.Helper()
	b.ClickUnless(element, "false")
}

// ClickUnless is like ClickElement, but stops waiting for the element if a condition becomes true. It reports whether it clicked.
func (b *Browser) ClickUnless(element, condition string) bool {
	b.t.Helper()
	if !b.pressUnless(element, condition) {
		return false
	}
	b.Release()
	return true
}

// PressDown is the first half of ClickElement. Responses reach the page while the button is down.
func (b *Browser) PressDown(element string) {
	b.t.Helper()
	b.pressUnless(element, "false")
	b.Eval("testNetwork.resume()", nil)
}

func (b *Browser) pressUnless(element, condition string) bool {
	b.t.Helper()
	var target finding
	b.await(fmt.Sprintf("a chance to click %.1000s", element), func(ctx context.Context) (err error) {
		target, err = b.callInput(ctx, "approach(() => (%s), () => (%s))", element, condition)
		if err != nil || target.Needless {
			return err
		}
		if err := b.driver.mouse(ctx, pointerMove, target.Point); err != nil {
			return err
		}
		_, err = b.callInput(ctx, "aim(() => (%s), %s)", element, quote(target.Point))
		return err
	})
	if target.Needless {
		return false
	}
	b.mouse(target.Point, pointerDown)
	return true
}

// Release is the second half of ClickElement. It releases the button on the pressed element, even if that has moved.
func (b *Browser) Release() {
	b.t.Helper()
	var target finding
	b.do("redraw during a press", func(ctx context.Context) (err error) {
		target, err = b.callInput(ctx, "follow()")
		return err
	})
	b.mouse(target.Point, pointerUp)
	b.checkPress()
}

func (b *Browser) checkPress() {
	b.t.Helper()
	b.do("the press was lost", func(ctx context.Context) error {
		if found, err := b.callInput(ctx, "finish()"); found.Problem != "" {
			return err
		}
		return ctx.Err() // any other error means that the press has unloaded the page
	})
}

func (b *Browser) mouse(at Point, actions ...mouseAction) {
	b.t.Helper()
	for _, action := range actions {
		b.do(string(action), func(ctx context.Context) error { return b.driver.mouse(ctx, action, at) })
	}
}

// Locate waits until an element is uncovered, and returns its centre. The element may be busy or settling.
func (b *Browser) Locate(element string) (at Point) {
	b.t.Helper()
	b.wait(element, fmt.Sprintf("%s.reach(%s)", b.input(), element), &at)
	return at
}

// ClickAt clicks whatever is at a point, without waiting or checking.
func (b *Browser) ClickAt(at Point) {
	b.t.Helper()
	b.mouse(at, pointerDown, pointerUp)
}

// ReleaseAt releases the button at a point, without a redraw or a check.
func (b *Browser) ReleaseAt(at Point) {
	b.t.Helper()
	b.mouse(at, pointerUp)
}

// Keys presses keys. If Enter ("\r") or Space would click a control, Keys waits and checks as ClickElement does.
func (b *Browser) Keys(keys string) {
	b.t.Helper()
	for {
		i := strings.IndexAny(keys, "\r ")
		if i < 0 {
			b.KeysNow(keys)
			return
		}
		b.KeysNow(keys[:i])
		b.activate(keys[i : i+1])
		keys = keys[i+1:]
	}
}

func (b *Browser) activate(key string) {
	b.t.Helper()
	var target finding
	b.await("a chance to press "+quote(key), func(ctx context.Context) (err error) {
		target, err = b.callInput(ctx, "aimKey(%s)", quote(key))
		return err
	})
	b.KeysNow(key)
	if !target.Needless {
		b.checkPress()
	}
}

// KeysNow presses keys without waiting or checking.
func (b *Browser) KeysNow(keys string) {
	b.t.Helper()
	if keys != "" {
		b.do("type "+quote(keys), func(ctx context.Context) error { return b.driver.keys(ctx, keys) })
	}
}

// Type clicks a field and types over its content with the keyboard.
func (b *Browser) Type(selector, text string) {
	b.t.Helper()
	b.Click(selector)
	b.do("select all", b.driver.selectAll)
	b.KeysNow(text)
}

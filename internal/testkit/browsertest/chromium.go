//go:build browser || firmware

package browsertest

import (
	"context"
	"os"
	"os/exec"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/css"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/target"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// chromium speaks the Chrome DevTools Protocol.
type chromium struct {
	tab context.Context //nolint:containedctx // chromedp identifies a tab by its context
}

func startChromium(ctx context.Context, t testing.TB, proxy string, extra []chromedp.ExecAllocatorOption) (driver, error) {
	options := append([]chromedp.ExecAllocatorOption{chromedp.WSURLReadTimeout(timeout), chromedp.ProxyServer(proxy)}, extra...)
	// The default options create a temporary profile and turn off background networking.
	tab, cancel := chromedp.NewContext(t.Context(), WithChromium(options...))
	t.Cleanup(cancel)
	defer context.AfterFunc(ctx, cancel)()
	if err := prepareTab(tab, t); err != nil {
		return nil, err
	}
	return chromium{tab}, chromedp.Do(tab, chromedp.EmulateViewport(width, height))
}

// NewTab is like chromedp.NewContext, but opens the tab at once, delays its API responses and keeps the debugger away from its service
// workers. Use it for every tab that loads one of the pages.
func NewTab(ctx context.Context, t testing.TB, options ...chromedp.ContextOption) (context.Context, context.CancelFunc) {
	t.Helper()
	logSeedOnFailure(t)
	tab, cancel := chromedp.NewContext(ctx, options...)
	if err := prepareTab(tab, t); err != nil {
		cancel()
		t.Fatalf("open a tab: %v", err)
	}
	return tab, cancel
}

// Attach returns a Browser that drives an open chromedp tab.
func Attach(tab context.Context, t testing.TB) *Browser {
	return &Browser{t: t, engine: Chromium, driver: chromium{tab}, waitTimeout: timeout / 3}
}

func prepareTab(tab context.Context, t testing.TB) error {
	if err := detachWorkers(tab); err != nil {
		return err
	}
	// chromedp enables the inspector of style sheets, which costs time on every load. A benchmark keeps it, as earlier releases did.
	if disturbed() {
		if _, err := chromedp.Call(tab, css.Disable, cdp.Empty{}); err != nil {
			return err
		}
	}
	_, err := chromedp.Call(tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: network(t)})
	return err
}

// detachWorkers undoes chromedp's auto-attach. While a debugger is attached to a service worker, a navigation can hang forever if a
// newer worker takes over at that moment.
func detachWorkers(tab context.Context) error {
	_, err := chromedp.Call(tab, target.SetAutoAttach, target.SetAutoAttachParams{AutoAttach: false})
	return err
}

// run runs an action in the tab until ctx ends.
func run[T any](ctx context.Context, c chromium, action chromedp.Action[T]) (T, error) {
	tab, cancel := context.WithCancel(c.tab)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	return chromedp.Run(tab, action)
}

func (c chromium) do(ctx context.Context, action chromedp.Action[chromedp.Void]) error {
	_, err := run(ctx, c, action)
	return err
}

func (c chromium) navigate(ctx context.Context, url string) error {
	return c.do(ctx, chromedp.Navigate(url))
}

func (c chromium) reload(ctx context.Context) error { return c.do(ctx, chromedp.Reload()) }

func (c chromium) eval(ctx context.Context, js string) (string, error) {
	return run(ctx, c, chromedp.Evaluate[string](js, chromedp.EvalAwaitPromise))
}

func (c chromium) mouse(ctx context.Context, action mouseAction, at Point) error {
	x, y := float64(at.X), float64(at.Y)
	switch action {
	case pointerDown:
		return c.do(ctx, chromedp.MouseEvent(chromedp.MousePressed, x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	case pointerUp:
		return c.do(ctx, chromedp.MouseEvent(chromedp.MouseReleased, x, y, chromedp.ButtonLeft, chromedp.ClickCount(1)))
	default:
		return c.do(ctx, chromedp.MouseEvent(chromedp.MouseMoved, x, y))
	}
}

func (c chromium) selectAll(ctx context.Context) error {
	return c.do(ctx, chromedp.KeyEvent("a", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
}

func (c chromium) insertText(ctx context.Context, text string) error {
	return c.do(ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.InsertText, input.InsertTextParams{Text: text})
		return err
	}))
}

// keys sends a key's text with its keydown, as a keyboard does. chromedp.KeyEvent would send the text even after a cancelled keydown.
func (c chromium) keys(ctx context.Context, text string) error {
	var events []*input.DispatchKeyEventParams
	for _, key := range text {
		for _, event := range kb.Encode(key) {
			if event.Type == kb.KeyChar {
				down := events[len(events)-1]
				down.Text, down.UnmodifiedText = event.Text, event.UnmodifiedText
			} else {
				events = append(events, event)
			}
		}
	}
	return c.do(ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		for _, event := range events {
			if _, err := cdp.Call(ctx, tab, input.DispatchKeyEvent, *event); err != nil {
				return err
			}
		}
		return nil
	}))
}

func (c chromium) screenshot(ctx context.Context) ([]byte, error) {
	return run(ctx, c, chromedp.CaptureScreenshot())
}

func (c chromium) dropFile(ctx context.Context, path string, at Point) error {
	const copyOperation = 1
	data := &input.DragData{Items: []*input.DragDataItem{}, Files: []string{path}, DragOperationsMask: copyOperation}
	return c.do(ctx, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		for _, step := range []input.DispatchDragEventType{"dragEnter", "dragOver", "drop"} {
			event := input.DispatchDragEventParams{Type: step, X: float64(at.X), Y: float64(at.Y), Data: data}
			if _, err := cdp.Call(ctx, tab, input.DispatchDragEvent, event); err != nil {
				return err
			}
		}
		return nil
	}))
}

func (b *Browser) needChromium(operation string) chromium {
	b.t.Helper()
	c, ok := b.driver.(chromium)
	if !ok {
		b.t.Fatalf("%s cannot %s", b.engine, operation)
	}
	return c
}

// Resize sets the size of the page in CSS pixels. It needs Chromium.
func (b *Browser) Resize(width, height int64) {
	b.t.Helper()
	c := b.needChromium("resize its page")
	b.do("resize", func(ctx context.Context) error { return c.do(ctx, chromedp.EmulateViewport(width, height)) })
}

// WithChromium is like chromedp.WithAllocatorOptions, but turns off the parts of the browser's own interface that are web pages.
// They take a second of CPU time for each profile.
//
// It runs the program that PINFOLD_TEST_CHROMIUM names. The default is Chromium's headless shell if that is installed. The shell has the
// same engine without the interface, and needs a third less CPU time.
func WithChromium(options ...chromedp.ExecAllocatorOption) chromedp.ContextOption {
	const features = "Translate,BlinkGenPropertyTrees," + // chromedp's defaults
		"InitialWebUI,WebUIReloadButton,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,PreloadTopChromeWebUI,SpareRendererForSitePerProcess"
	if program := os.Getenv("PINFOLD_TEST_CHROMIUM"); program != "" {
		options = append(options, chromedp.ExecPath(program))
	} else if shell, err := exec.LookPath("chromium-headless-shell"); err == nil {
		options = append(options, chromedp.ExecPath(shell))
		if disturbed() { // fewer processes need less CPU time, but a benchmark keeps those of a real browser
			options = append(options, chromedp.Flag("disable-gpu", true), chromedp.Flag("in-process-gpu", true), chromedp.Flag("enable-features", "NetworkServiceInProcess2"))
		}
	}
	// Chromium sets these while its other threads read the environment. Adding a variable moves the environment, which can crash them.
	options = append(options, chromedp.Env("FC_FONTATIONS=1", "VK_ICD_FILENAMES="+os.DevNull))
	return chromedp.WithAllocatorOptions(append(options, chromedp.Flag("disable-features", features))...)
}

//go:build browser || firmware

package browsertest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"strconv"
	"testing"
)

// webKit speaks W3C WebDriver to WebKitGTK. Automation sessions hold their storage in memory, so it lasts until the browser stops.
type webKit struct {
	client *http.Client
	url    string
	server process
}

// launcher runs MiniBrowser and reports its exit, which the driver does not: it would wait for ever.
const launcher = `"$0" --automation; echo "MiniBrowser exited with code $?"`

var errBrowserExited = errors.New("MiniBrowser exited")

// startWebKit launches WebKit again if it crashes during startup, as version 2.50 does up to one time in four.
func startWebKit(ctx context.Context, t testing.TB, proxy string) (driver, error) {
	for attempt := 1; ; attempt++ {
		d, err := launchWebKit(ctx, t, proxy)
		if !errors.Is(err, errBrowserExited) || attempt == 20 {
			return d, err
		}
		t.Logf("launching WebKit again: %v", err)
	}
}

func launchWebKit(ctx context.Context, t testing.TB, proxy string) (driver, error) {
	binaries, _ := filepath.Glob("/usr/lib/*/webkit2gtk-4.*/MiniBrowser") // the pattern is valid
	if len(binaries) == 0 {
		return nil, errors.New("MiniBrowser not found: install webkit2gtk-driver")
	}
	w, err := startWebKitDriver(ctx, t)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		if code, err := w.server.await(ctx, `MiniBrowser exited with code (\d+)\n`); err == nil {
			cancel(fmt.Errorf("%w with code %s", errBrowserExited, code))
		}
	}()
	var session struct{ SessionID string }
	if err := w.call(ctx, http.MethodPost, "/session", object{"capabilities": object{"alwaysMatch": object{
		"webkitgtk:browserOptions": object{"binary": "/bin/sh", "args": []string{"-c", launcher, binaries[0]}},
		"proxy":                    object{"proxyType": "manual", "httpProxy": proxy, "sslProxy": proxy, "noProxy": []string{"127.0.0.1", "localhost", "::1"}},
		"timeouts":                 object{"script": timeout.Milliseconds()},
	}}}, &session); err != nil {
		return nil, err
	}
	w.url += "/session/" + session.SessionID
	// The window includes a toolbar, which also keeps it from being narrower than about 450 pixels.
	toolbar, err := w.eval(ctx, "Promise.resolve(String(outerHeight - innerHeight))")
	if err != nil {
		return nil, err
	}
	extra, err := strconv.Atoi(toolbar)
	if err != nil {
		return nil, err
	}
	return w, w.call(ctx, http.MethodPost, "/window/rect", object{"width": width, "height": height + extra}, nil)
}

// startWebKitDriver starts a virtual display and the WebDriver server.
func startWebKitDriver(ctx context.Context, t testing.TB) (*webKit, error) {
	home, err := newHome(t)
	if err != nil {
		return nil, err
	}
	// With -displayfd, Xvfb picks a free display and prints its number. Without -noreset, it restarts whenever its last client
	// disconnects, and a browser that connects just then exits.
	xvfb, err := startProcess(t, home, nil, "Xvfb", "-displayfd", "1", "-noreset", "-nolisten", "tcp", "-nolisten", "unix", "-screen", "0", "800x1100x24")
	if err != nil {
		return nil, err
	}
	display, err := xvfb.await(ctx, `(?m)^(\d+)\n`)
	if err != nil {
		return nil, err
	}
	// The driver cannot report a port of its own choice.
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	port := strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)
	if err := listener.Close(); err != nil {
		return nil, err
	}
	env := []string{"DISPLAY=:" + display, "GSETTINGS_BACKEND=memory"}
	server, err := startProcess(t, home, env, "WebKitWebDriver", "--host=127.0.0.1", "--port="+port)
	if err != nil {
		return nil, err
	}
	w := &webKit{client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}, url: "http://127.0.0.1:" + port, server: server}
	return w, poll(ctx, func() error { return w.call(ctx, http.MethodGet, "/status", nil, nil) })
}

// call sends a command and unmarshals its value.
func (w *webKit) call(ctx context.Context, method, path string, params object, value any) error {
	var body []byte
	if params != nil {
		var err error
		if body, err = json.Marshal(params); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, w.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := w.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %s", path, response.Status, body)
	}
	return json.Unmarshal(body, &struct{ Value any }{value})
}

func (w *webKit) navigate(ctx context.Context, url string) error {
	return w.call(ctx, http.MethodPost, "/url", object{"url": url}, nil)
}

func (w *webKit) reload(ctx context.Context) error {
	return w.call(ctx, http.MethodPost, "/refresh", object{}, nil)
}

func (w *webKit) eval(ctx context.Context, js string) (result string, err error) {
	err = w.call(ctx, http.MethodPost, "/execute/async", object{"script": "(" + js + ").then(arguments[0])", "args": []any{}}, &result)
	return result, err
}

func (w *webKit) mouse(ctx context.Context, action mouseAction, at Point) error {
	return w.call(ctx, http.MethodPost, "/actions", object{"actions": mouseActions(action, at)}, nil)
}

func (w *webKit) selectAll(ctx context.Context) error {
	return w.call(ctx, http.MethodPost, "/actions", object{"actions": selectAllActions()}, nil)
}

func (w *webKit) keys(ctx context.Context, text string) error {
	return w.call(ctx, http.MethodPost, "/actions", object{"actions": keyActions(text)}, nil)
}

func (w *webKit) screenshot(ctx context.Context) (png []byte, err error) {
	err = w.call(ctx, http.MethodGet, "/screenshot", nil, &png)
	return png, err
}

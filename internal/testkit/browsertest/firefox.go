//go:build browser || firmware

package browsertest

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/net/websocket"
)

// firefox speaks WebDriver BiDi.
type firefox struct {
	conn   *websocket.Conn
	lastID int
	tab    string
}

// firefoxPreferences adds to the automation defaults, which already turn off updates and telemetry.
const firefoxPreferences = `
user_pref("network.proxy.type", 1);
user_pref("network.proxy.http", %[1]q);
user_pref("network.proxy.http_port", %[2]s);
user_pref("network.proxy.ssl", %[1]q);
user_pref("network.proxy.ssl_port", %[2]s);
user_pref("network.proxy.allow_bypass", false);
user_pref("network.proxy.failover_direct", false);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("network.dns.disablePrefetch", true);
user_pref("network.trr.mode", 5);
user_pref("dom.push.connection.enabled", false);
`

func startFirefox(ctx context.Context, t testing.TB, proxy string) (driver, error) {
	home, err := newHome(t)
	if err != nil {
		return nil, err
	}
	host, port, err := net.SplitHostPort(proxy)
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(home, "user.js"), fmt.Appendf(nil, firefoxPreferences, host, port), 0o600); err != nil {
		return nil, err
	}
	// The websocket package always sends an Origin header. No page can have this origin.
	const origin = "http://browsertest.invalid"
	p, err := startProcess(t, home, nil, "firefox-esr", "--headless", "--no-remote", "--profile", home, "--remote-debugging-port", "0", "--remote-allow-origins", origin)
	if err != nil {
		return nil, err
	}
	address, err := p.await(ctx, `WebDriver BiDi listening on (ws://\S+)\n`)
	if err != nil {
		return nil, err
	}
	config, err := websocket.NewConfig(address+"/session", origin)
	if err != nil {
		return nil, err
	}
	f := &firefox{}
	if f.conn, err = config.DialContext(ctx); err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = f.conn.Close() })
	if err := f.call(ctx, "session.new", object{"capabilities": object{}}, nil); err != nil {
		return nil, err
	}
	var created struct{ Context string }
	if err := f.call(ctx, "browsingContext.create", object{"type": "tab"}, &created); err != nil {
		return nil, err
	}
	f.tab = created.Context
	return f, f.call(ctx, "browsingContext.setViewport", object{"context": f.tab, "viewport": object{"width": width, "height": height}}, nil)
}

// call sends a command and unmarshals its result.
func (f *firefox) call(ctx context.Context, method string, params object, result any) error {
	deadline, _ := ctx.Deadline()
	if err := f.conn.SetDeadline(deadline); err != nil {
		return err
	}
	f.lastID++
	if err := websocket.JSON.Send(f.conn, object{"id": f.lastID, "method": method, "params": params}); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	// Nothing subscribes to events, so the next message is the response. A decoder joins fragmented messages.
	response := struct {
		Result         any
		Error, Message string
	}{Result: result}
	if err := json.NewDecoder(f.conn).Decode(&response); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	if response.Error != "" {
		return fmt.Errorf("%s: %s: %s", method, response.Error, response.Message)
	}
	return nil
}

func (f *firefox) navigate(ctx context.Context, url string) error {
	return f.call(ctx, "browsingContext.navigate", object{"context": f.tab, "url": url, "wait": "complete"}, nil)
}

func (f *firefox) reload(ctx context.Context) error {
	return f.call(ctx, "browsingContext.reload", object{"context": f.tab, "wait": "complete"}, nil)
}

func (f *firefox) eval(ctx context.Context, js string) (string, error) {
	var outcome struct {
		Result           struct{ Value string }
		ExceptionDetails *struct{ Text string }
	}
	err := f.call(ctx, "script.evaluate", object{"expression": js, "target": object{"context": f.tab}, "awaitPromise": true}, &outcome)
	if outcome.ExceptionDetails != nil {
		return "", fmt.Errorf("script failed: %s", outcome.ExceptionDetails.Text)
	}
	return outcome.Result.Value, err
}

func (f *firefox) mouse(ctx context.Context, action mouseAction, at Point) error {
	return f.call(ctx, "input.performActions", object{"context": f.tab, "actions": mouseActions(action, at)}, nil)
}

func (f *firefox) selectAll(ctx context.Context) error {
	return f.call(ctx, "input.performActions", object{"context": f.tab, "actions": selectAllActions()}, nil)
}

func (f *firefox) keys(ctx context.Context, text string) error {
	return f.call(ctx, "input.performActions", object{"context": f.tab, "actions": keyActions(text)}, nil)
}

func (f *firefox) screenshot(ctx context.Context) ([]byte, error) {
	var shot struct{ Data []byte }
	err := f.call(ctx, "browsingContext.captureScreenshot", object{"context": f.tab}, &shot)
	return shot.Data, err
}

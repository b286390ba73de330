//go:build browser

package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"google.golang.org/grpc/codes"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// officer is somebody at a desk, with the operators' board open.
type officer struct{ visitor }

// reads waits until the page says all of it.
func (o officer) reads(texts ...string) {
	o.Helper()
	for _, text := range texts {
		o.sees(text)
	}
}

// groupedID formats a pin id or a code as the pages show it.
func groupedID(id string) string {
	return strings.ToUpper(id[:4] + "-" + id[4:8] + "-" + id[8:12] + "-" + id[12:])
}

// TestBoard: a desk finds out why two people did not become friends, and retires a pin. What takes another role is not offered, nor done.
func TestBoard(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	alice, bob, carol := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob, carol)
	w.Befriend(t, alice, bob)
	w.SetCard(t, carol, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Carol Ünal", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()})
	half, _ := harness.TapPins(t, alice, carol)
	if _, err := w.Deliver(ctx, alice.Pin, half); err != nil {
		t.Fatal(err)
	}

	ctx = startBrowser(ctx, t, chromedp.WindowSize(1280, 900))
	o := officer{visitor{&window{TB: t, ctx: ctx}}}
	console := chromedp.Console(ctx)
	if err := chromedp.Do(ctx, chromedp.Navigate("http://"+at+"/board?lang=en")); err != nil {
		t.Fatal(err)
	}
	o.picture("board-token")
	o.fills("#token", "eyJ.e30.x")
	o.reads("This is not a sign-in link.")
	support := w.OperatorToken(t, "support")
	o.fills("#token", support)
	o.reads("desk-1", "All is well")
	o.opens("Live status")
	o.reads("1 ever formed", "Waiting for the other person")
	o.checkPage("services")
	o.opens("Help desk")
	o.checkPage("desk-empty")

	pin := alice.Pin.ID().String()
	o.fills("#who", " "+strings.ReplaceAll(groupedID(pin), "-", " – "))
	o.reads("Friends: 1", "They became friends.", "Not friends yet: the other pin has not synced")
	o.checkPage("desk-person")
	o.wantTexts(".timeline .other", "Carol Ünal", "Person 2")
	o.wantNoIDs()
	o.until(`!document.querySelector("[value=EVENT_KIND_STEPS]")`)
	o.fills("#desk header input", "unal")
	o.wantTexts(".timeline .other", "Carol Ünal")
	o.fills("#desk header input", groupedID(carol.Pin.ID().String()))
	if got := evaluate[string](o.window, `document.querySelector(".timeline").innerText`); !strings.Contains(got, "Not friends yet") || strings.Contains(got, "became friends") {
		t.Errorf("with one of the two, this has happened: %s", got)
	}
	o.fills("#desk header input", "")
	w.SetCard(t, carol, cardv1.Card_builder{}) // the reload after the next action drops her name
	o.clicks("Retire")
	o.reads("To confirm, type " + strings.ToUpper(pin[12:]))
	o.fills("dialog input", pin[12:])
	o.fills("dialog select", "RETIREMENT_FAULTY")
	o.picture("board-retire")
	o.clicks("Retire")
	o.reads("Retire: done.", "The pin was permanently retired. It is faulty.", "By desk-1")
	o.lacks("Carol")

	const direct = `[...document.querySelectorAll("#desk button")].map(one => one.textContent).filter(name => /Erase|Revoke/.test(name)).join()`
	if got := evaluate[string](o.window, direct); got != "" {
		t.Errorf("a desk with the role support is offered %s, which take the role direct", got)
	}
	_, err := w.Operator(func() (string, error) { return support, nil }).Erase(ctx, bob.Wearer)
	harness.WantRefused(t, "an erasure that is ordered all the same", err, codes.PermissionDenied, "NOT_ALLOWED")
	o.clicks("Sign out")
	o.fills("#token", support)
	o.reads("All is well")
	evaluate[string](o.window, fmt.Sprintf(`location.hash = "token=%s"`, w.OperatorToken(t, "support", "direct"))) // a link replaces the token in use
	o.reads("support, direct")
	o.fills("#who", bob.Wearer.String())
	o.reads("Friends: 1")
	if got := evaluate[string](o.window, direct); got != "Revoke award,Erase,Revoke friendship" {
		t.Errorf("a token that also has the role direct is offered %s", got)
	}
	o.picture("board-direct")

	evaluate[bool](o.window, `console.log("the end") ?? true`)
	for message, err := range console {
		if err != nil {
			t.Fatal(err)
		}
		if message.Text == "the end" {
			break
		}
		t.Errorf("console: %v", message)
	}

	o.fills("#who", strings.Repeat("0", 16))
	o.reads("Nobody at this event has this ID")
	o.picture("board-not-found")
	o.fills("#who", strings.ToLower(groupedID(pin)))
	o.reads("Friends: 1")
	if got := evaluate[string](o.window, `document.querySelector("#not-found").textContent`); got != "" {
		t.Errorf("after a successful search, the field still reports %q", got)
	}
	w.Stop()
	o.reads("The server has not answered since")
}

//go:build long

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestDay: one day is lived in four languages, and comes to the same face: in Go with package client; in Python, with curl and in a
// browser through JSON over HTTP alone, by the programs of examples/. The wearer meets five people, and shows what they unlock.
func TestDay(t *testing.T) {
	page := httptest.NewServer(http.FileServer(http.Dir("../../../examples/browser")))
	defer page.Close()
	w := harness.StartUp(t, t.TempDir(), func(up *servecmd.UpCommand) {
		up.HTTP, up.GuestPins, up.WebOrigin = "127.0.0.1:0", 6, []serve.Origin{serve.Origin(page.URL)}
	})
	gateway := "http://" + w.At.HTTP
	for _, day := range []struct {
		in   string
		live func(context.Context, *testing.T) string
	}{
		{"Go", func(ctx context.Context, t *testing.T) string { return day(ctx, w, t) }},
		{"Python", func(ctx context.Context, t *testing.T) string {
			return lastLine(ctx, t, "python3", "../../../examples/python/day.py", "--gateway", gateway, "--token", w.At.Token)
		}},
		{"curl", func(ctx context.Context, t *testing.T) string {
			return lastLine(ctx, t, "bash", "../../../examples/curl/day.sh", gateway, w.At.Token)
		}},
		{"browser", func(ctx context.Context, t *testing.T) string {
			var codes []string
			for range 6 {
				code, err := w.Desk.PinCode(ctx, 0)
				if err != nil {
					t.Fatal(err)
				}
				codes = append(codes, code)
			}
			return browse(ctx, t, page.URL+"?gateway="+gateway+"#"+strings.Join(codes, ","))
		}},
	} {
		t.Run(day.in, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
			defer cancel()
			if got, want := day.live(ctx, t), "friends 5, background aquatics, next archery with 5 more"; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// day is that day in Go.
func day(ctx context.Context, w *harness.Fixture, t *testing.T) string {
	var people []*harness.Person
	for i := range 6 {
		people = append(people, harness.NewPerson(i))
	}
	w.Enrol(t, people...)
	own := people[0].Session
	var seq uint64
	for face, err := range own.Watch(ctx, 0) {
		if err != nil {
			t.Fatal(err)
		}
		if face.GetFriends() == 5 {
			break
		}
		if seq > 0 {
			continue
		}
		var halves []client.Signed
		for _, friend := range people[1:] {
			one, other := harness.TapPins(t, people[0], friend)
			halves = append(halves, one, other)
		}
		delivered, err := own.Deliver(ctx, halves...)
		if err != nil {
			t.Fatal(err)
		}
		seq = delivered.GetSeq()
	}
	awards, err := own.Awards(ctx, seq)
	if err != nil {
		t.Fatal(err)
	}
	chosen, err := gatewayv1.NewGatewayServiceClient(own).ChooseBackground(ctx, gatewayv1.ChooseBackgroundRequest_builder{
		Background: awards.GetBackgrounds()[0].GetBackground(),
	}.Build())
	if err != nil {
		t.Fatal(err)
	}
	face, err := own.Face(ctx, chosen.GetSeq())
	if err != nil {
		t.Fatal(err)
	}
	next := face.GetNextBackground()
	return fmt.Sprintf("friends %d, background %s, next %s with %d more", face.GetFriends(), face.GetBackground(), next.GetBackground(), next.GetFriendsMore())
}

// TestDayOfACard: a card is lived with in three languages, by the programs of examples/, each of which says at each step what the friend sees.
func TestDayOfACard(t *testing.T) {
	w := harness.StartUp(t, t.TempDir(), withHTTP)
	gateway := "http://" + w.At.HTTP
	const want = `set: Bob sees no friend
friends: Bob sees Alice
changed: Bob sees Alice L.
ghost mode: Bob sees nothing
no ghost: Bob sees Alice L.
unfriended: Bob sees no friend
friends again: Bob sees Alice L.
blocked: Bob sees no friend
unblocked: Bob sees no friend
friends again: Bob sees Alice L.
erased: Bob sees nothing`
	for in, program := range map[string][]string{
		"Go":     {buildExample(t, "card"), "--gateway", w.At.Gateway, "--token", w.At.Token},
		"Python": {"python3", "-B", "../../../examples/python/card.py", "--gateway", gateway, "--token", w.At.Token},
		"curl":   {"bash", "../../../examples/curl/card.sh", gateway, w.At.Token},
	} {
		t.Run(in, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
			defer cancel()
			lines := slices.DeleteFunc(printed(ctx, t, program[0], program[1:]...), func(line string) bool { return !strings.Contains(line, "Bob sees") })
			if got := strings.Join(lines, "\n"); got != want {
				t.Errorf("got:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}

// lastLine runs a program, and returns the last line that it prints.
func lastLine(ctx context.Context, t *testing.T, name string, args ...string) string {
	t.Helper()
	lines := printed(ctx, t, name, args...)
	return lines[len(lines)-1]
}

// printed runs a program, and returns the lines that it prints.
func printed(ctx context.Context, t *testing.T, name string, args ...string) []string {
	t.Helper()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %v: %v: %s", name, args, err, out)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// browse opens the page, presses the button of its pin, and returns what it says in the end.
func browse(ctx context.Context, t *testing.T, address string) string {
	t.Helper()
	ctx, cancel := chromedp.NewContext(ctx, chromedp.WithAllocatorOptions(chromedp.WSURLReadTimeout(harness.Timeout)))
	defer cancel()
	if err := chromedp.Do(ctx, chromedp.Navigate(address), chromedp.Click(chromedp.CSS("#pin button"), chromedp.NodeVisible)); err != nil {
		t.Fatal(err)
	}
	const says = `document.querySelector("#result").textContent || document.querySelector("#problem").textContent`
	said, err := chromedp.Run(ctx, chromedp.Poll[string](says, chromedp.WithPollingTimeout(harness.Timeout)))
	if err != nil {
		t.Fatal(err)
	}
	return said
}

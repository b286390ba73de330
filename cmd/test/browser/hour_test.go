//go:build browser

package browser

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/cdproto/systeminfo"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/browsertest"
)

var (
	hour      = flag.String("hour", "", "folder for the pictures of an hour of the demo")
	hourPages = flag.String("hour-pages", "/", "what is looked at, with commas between")
	hourTimes = flag.String("hour-times", "10s,1m,10m,1h", "when pictures are taken")
)

// screens are the sizes at which the hour is watched, in CSS pixels.
var screens = map[string][2]int64{"big": {1920, 1080}, "laptop": {1280, 800}, "phone": {390, 844}}

// TestHour watches an hour of the demo on screens of each size. It takes pictures, and prints what each tab needs.
func TestHour(t *testing.T) {
	browsertest.Undisturbed(t)
	if *hour == "" {
		t.Skip("nobody wants to watch: make hour")
	}
	var moments []time.Duration
	for text := range strings.SplitSeq(*hourTimes, ",") {
		moment, err := time.ParseDuration(text)
		if err != nil {
			t.Fatal(err)
		}
		moments = append(moments, moment)
	}
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	star := star(t, w, 3)
	tabs := map[string]visitor{}
	for path := range strings.SplitSeq(*hourPages, ",") {
		for name, size := range screens {
			// A browser of its own, so that its processes are this tab's.
			v := wear(startBrowser(t.Context(), t), t, at, star)
			if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(size[0], size[1]), chromedp.Navigate("http://"+at+path)); err != nil {
				t.Fatal(err)
			}
			tabs[cmp.Or(strings.Trim(path, "/"), "companion")+"-"+name] = v
		}
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	people := crowd.New(crowd.Config{
		Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: crowd.Synthetic(400, 1, 1), Cards: true, Seed: 1,
		Speed: (14 * time.Hour).Seconds() / moments[len(moments)-1].Seconds(), // from 8 to 22
	})
	go func() {
		if _, err := people.Play(ctx); err != nil && ctx.Err() == nil {
			t.Error(err)
		}
	}()
	began, minute := time.Now(), time.NewTicker(time.Minute)
	defer minute.Stop()
	for friends := 1000; len(moments) > 0; {
		select {
		case <-minute.C: // a new friend, for those who watch the pin
			friend := harness.NewPerson(friends)
			friends++
			w.Enrol(t, friend)
			w.Befriend(t, star, friend)
		case <-time.After(time.Until(began.Add(moments[0]))):
			for name, v := range tabs {
				v.remember(fmt.Sprintf("%s-%v", name, moments[0]))
			}
			moments = moments[1:]
		}
	}
}

// remember takes a picture, and prints what the tab needs.
func (v visitor) remember(name string) {
	v.Helper()
	picture, err := chromedp.Run(v.ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.WriteFile(filepath.Join(*hour, name+".png"), picture, 0o600)
	}
	if err != nil {
		v.Fatal(err)
	}
	if _, err := chromedp.Call(v.ctx, performance.Enable, performance.EnableParams{}); err != nil {
		v.Fatal(err)
	}
	counted, err := chromedp.Call(v.ctx, performance.GetMetrics, cdp.Empty{})
	if err != nil {
		v.Fatal(err)
	}
	of := map[string]float64{}
	for _, metric := range counted.Metrics {
		of[metric.Name] = metric.Value
	}
	processes, err := chromedp.CallBrowser(v.ctx, systeminfo.GetProcessInfo, cdp.Empty{})
	if err != nil {
		v.Fatal(err)
	}
	var resident, seconds float64
	for _, p := range processes.ProcessInfo {
		if p.Type == "renderer" {
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.ID)) // it may have ended
			for line := range strings.Lines(string(status)) {
				var kilobytes float64
				if n, _ := fmt.Sscanf(line, "RssAnon: %f kB", &kilobytes); n == 1 {
					resident += kilobytes / 1000
				}
			}
			seconds += p.CPUTime
		}
	}
	v.Logf("%-24s %6.1f MB of memory, %5.1f MB of them JavaScript's, %6.0f nodes, %6.1f s of computing", name, resident, of["JSHeapUsedSize"]/1e6, of["Nodes"], seconds)
}

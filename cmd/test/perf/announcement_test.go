//go:build long

package perf

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// earlierAnnouncements are already in the apps when the measured one is posted.
	earlierAnnouncements = 20
	// announcingSeconds is how long people tap in each phase. It covers the five seconds that a delivery may take.
	announcingSeconds = 6
)

var companionTopics = []string{"face", "awards", "days", "card", "design", "account", "games", "scans", "friends", "requests", "announcements", "brand"}

// TestAnnouncement posts an announcement to -viewers open apps while they make -taps taps a second. It prints how long the delivery took,
// and the taps' latency with and without it. It fails if a request fails or an app misses the announcement, but asserts no duration.
func TestAnnouncement(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	data := t.TempDir()
	up, token := []string{harness.BuildBinary(t), "up", "--data", data, "--log-level", "error"}, filepath.Join(data, "keys", access.OperatorTokenFile)
	a := letIn(t, startStage(t, up, nil), token)
	s := startStage(t, up, nil)
	organiser := gatewayv1.NewOrganiserServiceClient(harness.NewApps(s.phones[0], token).Organiser(t))
	post := func(id string) error {
		text := strings.Repeat("Lunch is in hall B. ", 14) // the longest text
		_, err := organiser.PostAnnouncement(t.Context(), gatewayv1.PostAnnouncementRequest_builder{Id: id, Text: text}.Build())
		return err
	}
	for n := range earlierAnnouncements {
		if err := post(fmt.Sprintf("%032x", 1+n)); err != nil {
			t.Fatal(err)
		}
	}
	apps := &openApps{awaited: strings.Repeat("a", 32), tapped: make(chan struct{})}
	leave := a.watch(t, s, apps.watch)
	a.tap(t, tapsWarm**tapsLoad)
	without := a.tap(t, announcingSeconds**tapsLoad)

	var posted time.Time
	var posting sync.WaitGroup
	posting.Go(func() {
		<-apps.tapped // the pins sign their taps first, which takes a while
		posted = time.Now()
		if err := post(apps.awaited); err != nil {
			t.Errorf("post: %v", err)
		}
	})
	during := a.tap(t, announcingSeconds**tapsLoad)
	posting.Wait()
	harness.Await(t, "the announcement in every app", func() bool { return t.Failed() || len(apps.delivered(posted)) == len(a.viewers) })
	leave()
	if took := apps.delivered(posted); len(took) > 0 {
		t.Logf("%d of %d apps on %d cores have the announcement; from the start of the post: %v; the last after %v",
			len(took), len(a.viewers), runtime.NumCPU(), took, slices.Max(took))
	}
	t.Logf("taps at %d/s without an announcement: %v; the worst %v", *tapsLoad, without, slices.Max(without))
	t.Logf("taps at %d/s during the announcement: %v; the worst %v", *tapsLoad, during, slices.Max(during))
	t.Logf("a request or a stream failed: %t; load of the last minute: %s", t.Failed(), load1(t))
	s.up.Stop(t)
}

// openApps records when the awaited announcement reaches each app.
type openApps struct {
	awaited string        // the announcement's id
	tapped  chan struct{} // a receive waits for the next new friend in any app

	mu      sync.Mutex
	arrived []time.Time
}

func (o *openApps) delivered(since time.Time) (took spread) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, at := range o.arrived {
		took = append(took, at.Sub(since))
	}
	return took
}

// watch follows the update stream as the companion does. It counts a friend once both the face and the friends list have them.
func (o *openApps) watch(v *viewer, ctx context.Context, s *stage, show func(*gatewayv1.Face) error) error {
	v.phone = gatewayv1.NewGatewayServiceClient(s.phones[v.Wearer[0]%pageWays])
	listed, counted := map[string]bool{}, uint32(0)
	return v.followByPage(ctx, s, func(update *gatewayv1.Update) error {
		for _, a := range update.GetAnnouncements().GetChanged() {
			if a.GetId() == o.awaited {
				o.mu.Lock()
				o.arrived = append(o.arrived, time.Now())
				o.mu.Unlock()
			}
		}
		for _, f := range update.GetFriends().GetChanged() {
			listed[f.GetWearer()] = true
			select {
			case o.tapped <- struct{}{}:
			default:
			}
		}
		if update.HasFace() {
			counted = update.GetFace().GetFriends()
		}
		return show(gatewayv1.Face_builder{Friends: min(counted, uint32(len(listed)))}.Build())
	})
}

// followByPage reads updates in JSON over a connection of its own, until there is an error.
func (v *viewer) followByPage(ctx context.Context, s *stage, apply func(*gatewayv1.Update) error) error {
	body, err := protojson.Marshal(gatewayv1.WatchUpdatesRequest_builder{Topics: companionTopics}.Build())
	if err != nil {
		return err
	}
	body = append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(body))), body...)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+s.page+gatewayv1.UpdateService_WatchUpdates_FullMethodName, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/connect+json")
	request.Header.Set("Authorization", "Bearer "+v.token)
	browser := &http.Transport{DisableCompression: true, ReadBufferSize: 1 << 10, WriteBufferSize: 1 << 10}
	defer browser.CloseIdleConnections()
	response, err := browser.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	for {
		var head [5]byte // flags and length
		if _, err := io.ReadFull(response.Body, head[:]); err != nil {
			return err
		}
		text := make([]byte, binary.BigEndian.Uint32(head[1:]))
		if _, err := io.ReadFull(response.Body, text); err != nil {
			return err
		}
		if head[0] != 0 {
			return fmt.Errorf("the stream ended: %s", text)
		}
		update := &gatewayv1.Update{}
		if err := protojson.Unmarshal(text, update); err != nil {
			return err
		}
		if err := apply(update); err != nil {
			return err
		}
	}
}

package e2e

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/encoding/protodelim"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestWallInCluster checks that a gateway reads the log once for all screens, and empties them when it loses NATS.
func TestWallInCluster(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	nc, err := nats.Connect(l.nats)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	log, err := eventlog.Open(t.Context(), nc, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	// Each process has one consumer once its readers have caught up. The server keeps abandoned ones for a while, without a request.
	awaitOneConsumerEach := func() {
		const services = 3
		harness.Await(t, "one active consumer per process", func() bool {
			stream, err := js.Stream(t.Context(), log.Name())
			if err != nil {
				t.Fatal(err)
			}
			active := 0
			for c := range stream.ListConsumers(t.Context()).Info() {
				active += min(c.NumWaiting, 1)
			}
			return active == services+len(l.at)
		})
	}
	awaitOneConsumerEach()
	var screens []<-chan string
	for range 5 {
		for _, g := range l.at {
			screens = append(screens, eventtest.LookAt(t, g.GRPC))
		}
	}
	l.at[0].SetCard(t, l.alice, wallCard("Alice"))
	l.at[0].SetCard(t, l.bob, wallCard("Bob"))
	l.app().CarryTap(l.alice, l.bob)
	eventtest.AwaitScreens(t, screens, "both allow it", "Alice Alice-Bob Bob", "Carol")
	awaitOneConsumerEach()
	l.server.Stop()
	eventtest.AwaitScreens(t, screens, "who knows whether Bob still allows it", "", "Carol")
}

// TestFilm: a film shows those who allow it when it is made, and without their consents nobody.
func TestFilm(t *testing.T) {
	t.Parallel()
	w, dir := harness.StartUp(t, t.TempDir()), t.TempDir()
	alice, bob, carol := harness.NewPerson(1), harness.NewPerson(2), harness.NewPerson(3)
	w.Enrol(t, alice, bob, carol)
	for _, other := range []*harness.Person{bob, carol} {
		one, half := harness.TapPins(t, alice, other)
		if _, err := w.Deliver(t.Context(), alice.Pin, one, half); err != nil {
			t.Fatal(err)
		}
	}
	for p, name := range map[*harness.Person]string{alice: "Alice</script><script>alert(1)</script>", bob: "Bob"} {
		card := cardv1.Card_builder{Name: eventtest.Field(name, cardv1.Audience_AUDIENCE_EVERYONE), OnWall: true, PinOnWall: p == bob}.Build()
		if _, err := p.Session.SetCard(t.Context(), card, 0); err != nil {
			t.Fatal(err)
		}
	}
	token, consents := filepath.Join(dir, "token"), filepath.Join(dir, "consents.json")
	if err := os.WriteFile(token, []byte(w.OperatorToken(t, "audit")), 0o600); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "admin", "consents", "--out", consents, "--token", token, "--gateway", w.At.Gateway)
	w.Stop()
	for want, flags := range map[string][]string{
		"Alice</script><script>alert(1)</script> Alice</script><script>alert(1)</script>-Bob Bob": {"--consents", consents},
		"": nil,
	} {
		film := filepath.Join(dir, "film.html")
		harness.MustRun(t, append([]string{"wall", "film", "--data", w.Data, "--out", film, "--force"}, flags...)...)
		page, err := os.ReadFile(film)
		if err != nil {
			t.Fatal(err)
		}
		messages, err := filmIn(page)
		if err != nil || bytes.Contains(page, []byte("alert(1)")) {
			t.Errorf("%v, or the page has a script of a name", err)
		}
		var s eventtest.Screen
		var sparks uint32
		for _, m := range messages {
			s.Take(m)
			sparks += m.GetSparks()
			for _, p := range m.GetPeople() {
				if hasPin := p.GetDesign().GetMotif() != ""; hasPin != (p.GetName() == "Bob") {
					t.Errorf("got %v, want a pin only for Bob", p)
				}
			}
		}
		if got := s.String(); got != want || sparks != 2-min(1, uint32(len(flags))) {
			t.Errorf("%q: it shows %q and %d sparks, want %q", flags, got, sparks, want)
		}
	}
}

// filmIn returns all messages of a film.
func filmIn(page []byte) (all []*gatewayv1.WatchWallResponse, err error) {
	_, text, _ := bytes.Cut(page, []byte(` id="film"`))
	_, text, _ = bytes.Cut(text, []byte(">"))
	text, _, _ = bytes.Cut(text, []byte("<"))
	film, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(text)))
	if err != nil {
		return nil, err
	}
	whole, err := io.ReadAll(film)
	for from := bytes.NewReader(whole); err == nil && from.Len() > 0; {
		m := &gatewayv1.WatchWallResponse{}
		err = protodelim.UnmarshalFrom(from, m)
		all = append(all, m)
	}
	return all, err
}

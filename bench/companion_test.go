package main

import (
	"context"
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// appAfter returns an app that has received the messages. Its own requests fail without connecting.
func appAfter(t *testing.T, newPage func(*companion) pageModel, messages ...string) *companion {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	c := &companion{pageClient: pageClient{tally: &tally{}, dialing: make(chan struct{})}}
	c.page = newPage(c)
	for _, message := range messages {
		c.receive(ctx, []byte(message))
	}
	return c
}

// TestVenueCheck checks that a wrong face or friends list fails the measurement.
func TestVenueCheck(t *testing.T) {
	const face, noFace, friend = `{"epoch":1,"face":{"friends":1}}`, `{"epoch":1,"face":{}}`, `"changed":[{"wearer":"b","card":{"name":"Wearer 1"}}]`
	list := func(fields string) string { return `{"epoch":1,"friends":{` + fields + `}}` }
	polling := func(faces ...string) *companion { return appAfter(t, newPollingPage, faces...) }
	streaming := func(updates ...string) *companion { return appAfter(t, newStreamingPage, updates...) }
	for name, tt := range map[string]struct {
		app   *companion
		valid bool
	}{
		"polling, right":     {polling(`{"friends":1}`), true},
		"polling, lost":      {polling(`{"friends":0}`), false},
		"polling, extra":     {polling(`{"friends":2}`), false},
		"polling, went back": {polling(`{"friends":1}`, `{"friends":0}`, `{"friends":1}`), false},
		"right":              {streaming(face, list(friend)), true},
		"chunks":             {streaming(face, list(friend), list(`"replace":true,"more":true`), list(friend)), true},
		"stored card":        {streaming(face, list(friend), list(`"replace":true,"withoutCards":true,"changed":[{"wearer":"b"}]`)), true},
		"stale face":         {streaming(noFace, list(friend)), false},
		"face went back":     {streaming(face, noFace, face, list(friend)), false},
		"no list":            {streaming(face), false},
		"incomplete list":    {streaming(face, list(`"more":true,`+friend)), false},
		"wrong friend":       {streaming(face, list(`"changed":[{"wearer":"c","card":{"name":"Wearer 1"}}]`)), false},
		"no name":            {streaming(face, list(`"changed":[{"wearer":"b"}]`)), false},
		"list went back":     {streaming(face, list(friend), list(`"replace":true`), list(friend)), false},
		"removed friend":     {streaming(face, list(friend), list(`"removed":["b"]`)), false},
		"corrupt":            {streaming(face, list(friend), `{`), false},
	} {
		v := &venue{apps: []*companion{tt.app, polling(`{"friends":1}`)}, wearerIDs: []string{"a", "b"}}
		if err := v.check([]tap{{people: [2]int{0, 1}}}); (err == nil) != tt.valid {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

// TestReconnectRequest checks that a new stream continues from the stored data, which excludes a brand that failed to load.
func TestReconnectRequest(t *testing.T) {
	c := appAfter(t, newStreamingPage,
		`{"epoch":2,"seq":"7","versions":{"face":"f1","card":"c1","brand":"b1"},"face":{},"card":{},"brand":{}}`,
		`{"epoch":2,"seq":"9","versions":{"face":"f2"},"face":{}}`,
		`{"epoch":0,"seq":"0"}`) // a heartbeat
	c.mu.Lock()
	defer c.mu.Unlock()
	for attempt, minSeq := range []uint64{9, 9, 9, 0} {
		c.phonePin = attempt%2 == 0
		var r gatewayv1.WatchUpdatesRequest
		text, err := c.page.begin()
		if err == nil {
			err = protojson.Unmarshal(text, &r)
		}
		if err != nil || r.GetMinSeq() != minSeq || (r.GetEpoch() == 2) != (minSeq > 0) || r.GetFastHeartbeatSeconds() == 0 ||
			!maps.Equal(r.GetVersions(), map[string]string{"face": "f2", "card": "c1"}) || slices.Contains(r.GetTopics(), "requests") != c.phonePin {
			t.Errorf("attempt %d: got %s, %v", attempt+1, text, err)
		}
	}
}

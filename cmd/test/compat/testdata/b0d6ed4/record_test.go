// This file wrote the fixtures in this directory. It compiles only as cmd/pinfold/record_test.go in a checkout of b0d6ed4:
//
//	go test ./cmd/pinfold -run TestRecord -record DIR
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/internal/crowd"
	"pinfold/internal/domain/fact"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

var recordDir = flag.String("record", "", "directory for the fixtures")

const recordedRules = `{
	"name": "Harbour Games",
	"sports": [
		{"id": "rowing", "english": "Rowing", "japanese": "ボート", "french": "Aviron"},
		{"id": "sailing", "english": "Sailing", "japanese": "セーリング", "french": "Voile"}
	],
	"friends_per_background": 1, "starter_backgrounds": 1, "medals": {"bronze": 1, "silver": 2, "gold": 3},
	"time_zone": "Asia/Tokyo", "step_goal": 2000, "pending_for": "8784h",
	"opens": %q, "closes": %q, "upload_grace": "1h"
}
`

func TestRecord(t *testing.T) {
	now := time.Now().UTC().Truncate(time.Second)
	t.Run("opens", func(t *testing.T) {
		recordEvent(t, "opens", now.Add(45*time.Second), time.Date(2099, 12, 1, 0, 0, 0, 0, time.UTC), true)
	})
	t.Run("closes", func(t *testing.T) { recordEvent(t, "closes", now.AddDate(0, 0, -4), now.AddDate(0, 0, -2), false) })
}

func recordEvent(t *testing.T, name string, opens, closes time.Time, awaitOpening bool) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(t.TempDir())
	check(os.WriteFile("rules.json", fmt.Appendf(nil, recordedRules, opens.Format(time.RFC3339), closes.Format(time.RFC3339)), 0o600))
	w := startUp(t, "data", func(c *upCommand) { c.Rules, c.CheckpointEvery = "rules.json", 10 })
	var people []person
	for seed := byte(1); seed <= 3; seed++ {
		people = append(people, person{wearer: fact.WearerID{seed}, pin: crowd.NewPin([32]byte{seed})})
	}
	w.enrol(t, people...)
	deliver := func(p person, statements ...crowd.Signed) {
		response, err := w.deliver(t.Context(), p.pin, statements...)
		check(err)
		t.Log(response)
	}
	walk := func(p person, daysAgo int, steps ...uint16) {
		deliver(p, p.pin.Count(fact.Slot(time.Now().AddDate(0, 0, -daysAgo).UnixMilli()/fact.SlotLength.Milliseconds()), steps))
	}
	meet := func(a, b person) {
		first, second := tapPins(t, a, b)
		deliver(a, first, second)
	}

	// These statements reach the log while the event is not open.
	walk(people[0], 5, 1500, 1500)
	walk(people[0], 3, 2500)
	walk(people[0], 1, 2100)
	walk(people[1], 1, 700)
	meet(people[0], people[1])
	if awaitOpening {
		time.Sleep(75 * time.Second) // The gateway writes the time once a minute.
		walk(people[1], 3, 2200)
		walk(people[2], 0, 900)
		meet(people[0], people[1])
		meet(people[0], people[2])
	}
	time.Sleep(5 * time.Second)

	type exchange struct {
		Method            string
		Request, Response json.RawMessage
	}
	results := struct {
		Commands map[string]json.RawMessage
		Reads    []exchange
	}{Commands: map[string]json.RawMessage{}}
	without := func(text []byte, keys ...string) json.RawMessage {
		var fields map[string]json.RawMessage
		check(json.Unmarshal(text, &fields))
		for _, key := range keys {
			delete(fields, key)
		}
		text, err := json.Marshal(fields)
		check(err)
		return text
	}
	for _, p := range people {
		request := stepsv1.ListDaysRequest_builder{Wearer: p.wearer.String()}.Build()
		response, err := w.gateway.ListDays(t.Context(), request)
		check(err)
		results.Reads = append(results.Reads, exchange{"ListDays", []byte(protojson.Format(request)), without([]byte(protojson.Format(response)), "seq")})
	}
	w.stop()

	run := func(args string) []byte {
		code, stdout, stderr := pinfold(t, strings.Fields(args)...)
		if code != 0 {
			t.Fatalf("%s: exit code %d: %s%s", args, code, stdout, stderr)
		}
		return []byte(stdout)
	}
	run("audit export --data data --out event.pinfold")
	for _, args := range []string{
		"audit verify event.pinfold",
		"audit whatif event.pinfold --set step_goal=500",
		"audit wearer " + people[0].wearer.String() + " event.pinfold",
	} {
		args += " --output json"
		results.Commands[args] = without(run(args), "seconds", "facts_per_second")
	}
	text, err := json.MarshalIndent(results, "", "\t")
	check(err)
	path := filepath.Join(*recordDir, name)
	check(os.WriteFile(path+".json", append(text, '\n'), 0o644))
	check(exec.Command("tar", "--sort=name", "-I", "zstd -19", "-cf", path+".tar.zst", "data", "event.pinfold", "rules.json").Run())
}

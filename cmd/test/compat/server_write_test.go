package compat

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pinfold/client"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// rulesFormat takes pending_for and opens. The event closes in the last year that rules allow.
const rulesFormat = `{
	"name": "Harbour Games",
	"sports": [
		{"id": "rowing", "english": "Rowing", "japanese": "ボート", "french": "Aviron"},
		{"id": "sailing", "english": "Sailing"}, {"id": "surfing", "english": "Surfing"}, {"id": "canoe", "english": "Canoe"}
	],
	"friends_per_background": 2, "starter_backgrounds": 1, "medals": {"bronze": 2, "silver": 4, "gold": 7},
	"time_zone": "Asia/Tokyo", "step_goal": 2000, "pending_for": %q,
	"opens": %q, "closes": "2099-12-01T00:00:00Z", "upload_grace": "24h"
}
`

const (
	keyFlag        = " --checkpoint-key data/keys/checkpoint.pub"
	checkpointFlag = "--checkpoint-every 25"
)

// event generates the server and event fixtures.
type event struct {
	*server
	serverResults
	t       *testing.T
	dir     string
	opens   time.Time
	pins    map[string]*client.Pin
	code    string        // one-time code that registered Gus's pin
	counted client.Signed // step report that is in the log
	mate    client.Signed // undelivered mate of the pending half
}

var wearers = []string{"ada", "ben", "cho", "dev", "eva", "fay", "gus"}

func writeServer(t *testing.T, dir string) serverResults {
	e := &event{t: t, dir: dir, opens: time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -2), pins: map[string]*client.Pin{}}
	e.Sessions, e.Commands = map[string]client.Kept{}, map[string]any{}
	for name, pendingFor := range map[string]string{"first-rules.json": "1m", "rules.json": "8784h"} {
		check(t, os.WriteFile(filepath.Join(dir, name), fmt.Appendf(nil, rulesFormat, pendingFor, e.opens.Format(time.RFC3339)), 0o600))
	}
	e.server = up(t, dir, checkpointFlag, "--rules first-rules.json")
	e.enrol()
	e.backUp()
	e.play()
	e.backUp()
	e.withdraw()
	e.settle(t)
	run(t, dir, "audit checkpoint --all --keep checkpoints.txt --gateway "+e.address+keyFlag)
	e.Reads = e.record(append(e.stateQueries(), e.historyQueries()...))
	e.stop()
	e.Caches = readCaches(t, copyData(t, dir, t.TempDir()))
	e.writeAuditFiles()

	e.server = up(t, copyData(t, dir, t.TempDir()))
	e.Writes = e.record(e.writes())
	e.stop()

	restored := copyData(t, dir, filepath.Join(dir, "restored"))
	restore(t, dir, "restored/data")
	e.server = up(t, restored)
	e.Restored = e.record(e.stateQueries())
	for _, r := range e.Restored {
		omit(r.Response, "blockedMs") // a block from the withdrawals gets the time of the restore
	}
	e.stop()
	return e.serverResults
}

// copyData copies from/data to to/data with its file modes, and returns to.
func copyData(t *testing.T, from, to string) string {
	check(t, os.MkdirAll(to, 0o700))
	check(t, exec.Command("cp", "-Rp", filepath.Join(from, "data"), to).Run())
	return to
}

func (e *event) backUp() {
	e.settle(e.t)
	e.stop()
	run(e.t, e.dir, "backup --data data --out backup")
	e.server = up(e.t, e.dir, checkpointFlag)
}

func (e *event) as(name string) *client.Session { return e.Resume(seededApp(name), e.Sessions[name]) }

// callAs makes a call that must succeed, with the named session or else as the operator.
func (e *event) callAs(name, method string, request object) object {
	e.t.Helper()
	token := e.token
	if name != "" {
		token = must(e.as(name).AccessToken(e.t.Context()))(e.t)
	}
	response := e.call(e.t, token, method, request)
	if response["code"] != nil {
		e.t.Fatalf("%s: %v", method, response)
	}
	return response
}

func (e *event) id(name string) client.WearerID { return e.Sessions[name].Wearer }

func (e *event) friendship(a, b string) uint64 {
	return must(e.as(a).Pair(e.t.Context(), e.id(b), 0))(e.t).GetFriendship()
}

// at returns the time that many hours after the opening.
func (e *event) at(hours time.Duration) client.UnixMilli {
	return client.UnixMilli(e.opens.Add(hours * time.Hour).UnixMilli())
}

func (e *event) tap(a, b string) []client.Signed { return tap(e.t, e.pins[a], e.pins[b], client.Now()) }

func (e *event) deliver(statements ...client.Signed) {
	e.t.Helper()
	for _, answer := range must(e.as("ada").Deliver(e.t.Context(), statements...))(e.t).GetAnswers() {
		check(e.t, client.Refusal(answer))
	}
	e.settle(e.t)
}

// enrol fills the vault with sessions, cards, a used code and a refused act.
func (e *event) enrol() {
	t, ctx := e.t, e.t.Context()
	e.code = must(e.operator.PinCode(ctx, 0))(t)
	for i, name := range wearers {
		pin := seededPin(byte(i))
		if name == "gus" {
			check(t, e.RegisterSoftwarePin(ctx, pin.Key(), e.code))
		} else {
			check(t, e.operator.Register(ctx, pin.Key()))
		}
		session := e.enter(t, name, pin)
		e.pins[name], e.Sessions[name] = pin, session.Kept()
		e.do(t, must(session.AccessToken(ctx))(t), "SetCard", object{"card": object{
			"name":         object{"text": name + " 山田", "audience": "AUDIENCE_EVERYONE"},
			"organisation": object{"text": "Équipe " + name, "audience": "AUDIENCE_FRIENDS"},
			"note":         object{"text": "private note"},
			"handles":      []object{{"label": "web", "text": "https://example.org/" + name, "audience": "AUDIENCE_FRIENDS"}},
			"onWall":       name == "ada", "unlisted": name == "cho", "ghost": name == "dev",
		}})
	}
	e.Sessions["ada-tablet"] = e.enter(t, "ada-tablet", e.pins["ada"]).Kept()
	e.Sessions["ben-tablet"] = e.enter(t, "ben-tablet", e.pins["ben"]).Kept()
	// A refused act is the only kind that never expires.
	wait, _ := client.WaitOf(e.as("ada-tablet").EraseMe(ctx))
	check(t, e.as("ada").RefuseAct(ctx, wait.Act))
}

// play fills the log.
func (e *event) play() {
	t, ctx := e.t, e.t.Context()
	// One half expires under the first rules, and one stays pending under the second.
	e.do(t, e.token, "OperatorService/CorrectTime", object{"timeMs": e.at(1)})
	e.deliver(e.tap("dev", "eva")[0])
	e.do(t, e.token, "OperatorService/CorrectTime", object{"timeMs": client.Now()})
	token := filepath.Join(t.TempDir(), "token")
	check(t, os.WriteFile(token, []byte(e.token), 0o600))
	run(t, e.dir, "admin rules rules.json --yes --gateway "+e.address+" --token "+token)
	halves := e.tap("cho", "dev")
	e.deliver(halves[0])
	e.mate = halves[1]

	for _, name := range wearers[1:] {
		e.deliver(e.tap("ada", name)...)
	}
	e.deliver(slices.Concat(e.tap("ada", "ben"), e.tap("ben", "cho"), e.tap("ben", "dev"), e.tap("ben", "eva"), e.tap("cho", "eva"))...)
	// The first report spans the opening, the second local midnight.
	e.counted = e.pins["ada"].Count(client.SlotAt(e.at(0))-1, []uint16{700, 1100, 1200})
	e.deliver(e.counted, e.pins["ben"].Count(client.SlotAt(e.at(15))-1, []uint16{300, 400}))
	e.callAs("ada", "ChooseBackground", object{"background": "sailing"})

	must(e.as("ben").Block(ctx, e.id("dev"), 0, e.pins["ben"].Counter()))(t)
	e.deliver(e.tap("ben", "dev")...)
	block := must(e.as("cho").Block(ctx, e.id("gus"), 0, 0))(t)
	must(e.as("cho").Unblock(ctx, e.id("gus"), block.GetLastBlock()))(t)
	must(e.operator.RevokeFriendship(ctx, e.friendship("cho", "eva"), logv1.Revocation_REVOCATION_FRAUD))(t)
	must(e.operator.RevokeMedal(ctx, e.id("cho"), logv1.Medal_MEDAL_BRONZE, logv1.Revocation_REVOCATION_ERROR))(t)
}

// withdraw runs after the last backup, so a restore must repeat these changes from the withdrawals file.
func (e *event) withdraw() {
	t, ctx := e.t, e.t.Context()
	must(e.as("ben").Unfriend(ctx, e.friendship("ben", "eva"), e.pins["ben"].Counter()))(t)
	must(e.as("cho").Block(ctx, e.id("ben"), 0, e.pins["cho"].Counter()))(t)
	must(e.operator.Retire(ctx, e.pins["eva"].ID(), logv1.Retirement_RETIREMENT_LOST))(t)
	check(t, e.as("fay").EraseMe(ctx))
	check(t, e.as("ben-tablet").End(ctx))
}

func (e *event) writeAuditFiles() {
	ada := e.id("ada").String()
	run(e.t, e.dir, "audit export --data data --out archive.pinfold")
	certify := "audit certificate --archive archive.pinfold --checkpoint checkpoints.txt --wearer " + ada + keyFlag
	run(e.t, e.dir, certify+" --medal silver --out certificate.json")
	run(e.t, e.dir, certify+" --background sailing --short --out short-certificate.json")
	e.recordCommands(
		"rules show rules.json",
		"audit verify archive.pinfold --rules first-rules.json --rules rules.json --checkpoint checkpoints.txt"+keyFlag,
		"audit leaderboard archive.pinfold",
		"audit wearer "+ada+" archive.pinfold",
		"audit check certificate.json"+keyFlag,
		"audit check short-certificate.json"+keyFlag,
	)
}

// recordCommands records the JSON output of each command, without prose and timings.
func (e *event) recordCommands(commands ...string) {
	for _, args := range commands {
		args += " --output json"
		output := decode[object](e.t, run(e.t, e.dir, args))
		omit(output, "seconds", "facts_per_second", "proven", "not_proven")
		omit(output["story"], "award", "cause", "rule")
		e.Commands[args] = output
	}
}

func query(as, method string, request object) exchange {
	return exchange{As: as, Method: method, Request: request}
}

// stateQueries have the same responses after every restore.
func (e *event) stateQueries() []exchange {
	list := []exchange{
		query("ada", "ListStepsLeaderboard", object{"day": e.opens.Format(time.DateOnly)}),
		query("", "AuditService/ProveInclusion", object{"seq": 30, "size": 75}),
		query("ada", "GetFriendship", object{"friendship": e.friendship("ada", "ben")}),
		query("ada", "ListActs", object{}),
		query("cho", "GetPair", object{"wearer": e.id("gus")}),
	}
	for _, method := range []string{"GetGames", "GetOutcomes", "GetTotals", "ListLeaderboard", "OperatorService/GetRules", "WallService/ListConsents"} {
		list = append(list, query("", method, object{}))
	}
	for _, name := range slices.Sorted(maps.Keys(e.Sessions)) {
		list = append(list, query(name, "GetMyCard", object{}))
	}
	for _, name := range wearers {
		list = append(list, query("", "OperatorService/FindWearer", object{"wearer": e.id(name)}))
	}
	for _, name := range []string{"ada", "ben", "cho", "dev", "gus"} {
		for _, method := range []string{"ListFriends", "ListBlocked", "GetAwards", "ListDays"} {
			list = append(list, query(name, method, object{}))
		}
	}
	return list
}

// historyQueries have responses that a restore changes depending on when it runs.
func (e *event) historyQueries() []exchange {
	return []exchange{
		query("", "AuditService/ListCheckpoints", object{}),
		query("", "OperatorService/GetTimeline", object{"wearer": e.id("ben")}),
		query("", "OperatorService/GetTimeline", object{"wearer": e.id("fay")}),
	}
}

// writes depend on stored state that no query shows: the used code, the pending half, a counted report and a block.
func (e *event) writes() []exchange {
	var statements []object
	for _, s := range append(e.tap("ben", "dev"), e.mate, e.counted) {
		statements = append(statements, object{"statement": s.Statement, "signature": s.Signature[:]})
	}
	key := seededPin(99).Key()
	return []exchange{
		query("", "RegisterSoftwarePin", object{"publicKey": key[:], "code": e.code}),
		query("ada", "Deliver", object{"statements": statements}),
		query("", "GetOutcomes", object{}),
		query("ada", "ListLeaderboard", object{}),
		query("ada", "ListDays", object{}),
	}
}

// record fills in the responses, without prose and without fields that depend on the clock or on the length of the log.
func (e *event) record(list []exchange) []exchange {
	ask := e.asker(e.t, e.Sessions)
	for i, x := range list {
		response := ask(x)
		delete(response, "seq")
		delete(response, "logo") // its bytes depend on the PNG encoder
		omit(response, "timeMs", "logTimeMs", "usedMs", "oldestPendingMs", "message", "detail")
		omit(response["events"], "text")
		omit(response["refused"], "text")
		omit(response["blocked"], "seq")
		omit(response["answers"], "seq", "clockAheadMs", "status") // status depends on the deduplication cache
		omit(response["details"], "value")
		list[i].Response = response
		e.settle(e.t)
	}
	return list
}

// omit deletes the keys at every depth of a JSON value.
func omit(v any, keys ...string) {
	switch v := v.(type) {
	case object:
		maps.DeleteFunc(v, func(key string, _ any) bool { return slices.Contains(keys, key) })
		omit(slices.Collect(maps.Values(v)), keys...)
	case []any:
		for _, element := range v {
			omit(element, keys...)
		}
	}
}

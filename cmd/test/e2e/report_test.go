package e2e

import (
	"encoding/csv"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// savedReport is the output of one `pinfold admin report`.
type savedReport struct {
	t      *testing.T
	dir    string
	totals map[string]uint64
}

func reportToken(t *testing.T, w *harness.Fixture, role string) string {
	t.Helper()
	return harness.WriteFile(t, filepath.Join(t.TempDir(), "token"), w.OperatorToken(t, role))
}

func runReport(t *testing.T, w *harness.Fixture, flags ...string) savedReport {
	t.Helper()
	r := savedReport{t, filepath.Join(t.TempDir(), "new", "report"), map[string]uint64{}}
	args := []string{"admin", "report", "--out", r.dir, "--output", "json", "--gateway", w.At.Gateway, "--token", reportToken(t, w, "audit")}
	for name, value := range harness.OneObject(t, harness.MustRun(t, append(args, flags...)...)) {
		if n, ok := value.(float64); ok {
			r.totals[name] = uint64(n)
		}
	}
	return r
}

// rows returns a CSV file without its header.
func (r savedReport) rows(name string) [][]string {
	r.t.Helper()
	rows, err := csv.NewReader(strings.NewReader(harness.ReadText(r.t, filepath.Join(r.dir, name)))).ReadAll()
	if err != nil {
		r.t.Fatal(err)
	}
	return rows[1:]
}

func (r savedReport) sum(name string, column int) (sum uint64) {
	r.t.Helper()
	for _, row := range r.rows(name) {
		n, err := strconv.ParseUint(row[column], 10, 64)
		if err != nil {
			r.t.Fatal(err)
		}
		sum += n
	}
	return sum
}

// wantNames checks that the files contain these of the people's names, and no others.
func (r savedReport) wantNames(people map[string]*harness.CodeHolder, want ...string) {
	r.t.Helper()
	for name, p := range people {
		for _, file := range []string{"report.html", "report-people.csv"} {
			text := harness.ReadText(r.t, filepath.Join(r.dir, file))
			if got := strings.Contains(text, name); got != slices.Contains(want, name) {
				r.t.Errorf("%s names %s: %t", file, name, got)
			}
			if strings.Contains(text, p.Wearer.String()) {
				r.t.Errorf("%s has the wearer id of %s", file, name)
			}
		}
	}
}

// wantSameCounts compares all totals except the length of the log.
func (r savedReport) wantSameCounts(when string, before savedReport) {
	r.t.Helper()
	for name, want := range before.totals {
		if got := r.totals[name]; got != want && name != "facts" {
			r.t.Errorf("%s: %s is %d, want %d", when, name, got, want)
		}
	}
	if got, want := r.rows("report-hours.csv"), before.rows("report-hours.csv"); !reflect.DeepEqual(got, want) {
		r.t.Errorf("%s: the hours are %v, want %v", when, got, want)
	}
}

// inviteAnonymously stores n anonymous invitations and returns their codes.
func inviteAnonymously(t *testing.T, w *harness.Fixture, n int) (codes []string) {
	t.Helper()
	var req gatewayv1.CreateInvitationsRequest_builder
	for i := range n {
		codes = append(codes, client.NewCode())
		req.Invitations = append(req.Invitations, gatewayv1.NewInvitation_builder{Identity: strconv.Itoa(i), Code: codes[i]}.Build())
	}
	if _, err := gatewayv1.NewInvitationServiceClient(w.Desk).CreateInvitations(t.Context(), req.Build()); err != nil {
		t.Fatal(err)
	}
	return codes
}

func wallCard(name string) cardv1.Card_builder {
	return cardv1.Card_builder{Name: cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(), OnWall: true}
}

// TestReport follows one event through unfriending, revocation, erasure, a restore and wind-down, and compares the report with the
// audit and the services.
func TestReport(t *testing.T) {
	t.Parallel()
	ctx, data := t.Context(), t.TempDir()
	file := harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), strings.NewReplacer(
		`"bronze": 50, "silver": 100, "gold": 151`, `"bronze": 2, "silver": 3, "gold": 4`, `"upload_grace": "168h"`, `"upload_grace": "0s"`,
		`"step_goal": 10000`, `"step_goal": 800`, `"starter_backgrounds": 0`, `"starter_backgrounds": 1`).Replace(string(rules.Default())))
	e := &harness.CodeEvent{T: t}
	e.Start(data, func(c *servecmd.UpCommand) { c.Rules = cmdutil.RulesFile(file) })
	for name, n := range runReport(t, e.Fixture).totals {
		if n != 0 && name != "facts" {
			t.Errorf("before anybody has joined, %s is %d", name, n)
		}
	}

	people := map[string]*harness.CodeHolder{}
	join := func(name, code string, change func(*cardv1.Card_builder)) *harness.Person {
		people[name] = e.RedeemOnNewPhone(code)
		card := wallCard(name)
		e.SetCard(t, &people[name].Person, card)
		change(&card)
		e.SetCard(t, &people[name].Person, card)
		return &people[name].Person
	}
	invitations := inviteAnonymously(t, e.Fixture, 3)
	ana := join("Anastasia", invitations[0], func(*cardv1.Card_builder) {})
	erased := join("Erasmus", invitations[1], func(*cardv1.Card_builder) {})
	withdrawn := join("Wilhelmina", e.JoinCode(), func(c *cardv1.Card_builder) { c.OnWall = false })
	ghost := join("Gottfried", e.JoinCode(), func(c *cardv1.Card_builder) { c.Ghost = true })
	unlisted := join("Ursula", e.JoinCode(), func(c *cardv1.Card_builder) { c.Unlisted = true })
	private := join("Priyanka", e.JoinCode(), func(c *cardv1.Card_builder) { c.Name.SetAudience(cardv1.Audience_AUDIENCE_FRIENDS) })
	join("Lonnie", e.JoinCode(), func(c *cardv1.Card_builder) { c.OnWall = false })
	laptop := &e.RedeemOnNewPhone(e.DeviceCode(people["Anastasia"])).Person

	// All taps are uploaded now, but happened earlier.
	tapped := time.Now().Add(-50 * time.Hour)
	tap := func(a, b *harness.Person) uint64 {
		at := client.UnixMilli(tapped.UnixMilli())
		one, other, err := client.Tap(a.Pin.Approach(), b.Pin.Approach(), at, at)
		e.Must(err)
		r, err := a.Session.Deliver(ctx, one, other)
		e.Must(err)
		_, err = a.Session.Awards(ctx, r.GetSeq())
		e.Must(err)
		return r.GetSeq()
	}
	walk := func(p *harness.Person, steps ...uint16) {
		r, err := p.Session.Deliver(ctx, p.Pin.Count(client.SlotAt(client.UnixMilli(tapped.UnixMilli())), steps))
		e.Must(err)
		e.Must(client.Refusal(r.GetAnswers()[0]))
	}
	tap(ana, erased)
	tap(laptop, withdrawn)
	tap(ana, withdrawn) // already friends
	tap(ana, ghost)
	unfriended, revoked := tap(ana, private), tap(ghost, unlisted)
	tap(erased, unlisted)
	walk(ana, 900, 300)
	walk(laptop, 400, 500)
	walk(erased, 70)
	_, err := private.Session.Unfriend(ctx, unfriended, private.Pin.Counter())
	e.Must(err)
	director := e.OperatorWith(t, "direct")
	_, err = director.RevokeFriendship(ctx, revoked, logv1.Revocation_REVOCATION_FRAUD)
	e.Must(err)
	_, err = director.RevokeMedal(ctx, ana.Wearer, logv1.Medal_MEDAL_GOLD, logv1.Revocation_REVOCATION_ERROR)
	e.Must(err)
	last, err := director.Erase(ctx, erased.Wearer)
	e.Must(err)
	held, err := e.API.GetTotals(ctx, rewardsv1.GetTotalsRequest_builder{MinSeq: last.GetSeq()}.Build())
	e.Must(err)
	outcomes, err := e.API.GetOutcomes(ctx, tapv1.GetOutcomesRequest_builder{MinSeq: last.GetSeq()}.Build())
	e.Must(err)

	r := runReport(t, e.Fixture)
	r.wantNames(people, "Anastasia")
	runReport(t, e.Fixture, "--no-names").wantNames(people)
	state, err := director.State(ctx)
	e.Must(err)
	e.Stop()
	audited := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data)
	for _, c := range []struct {
		name      string
		got, want uint64
	}{
		{"invited", r.totals["invited"], uint64(len(invitations) - 1)}, // erasure removes an invitation
		{"joined by invitation", r.totals["joined_by_invitation"], 1},
		{"joined", r.totals["joined"], uint64(len(people))},
		{"made a first friend", r.totals["made_first_friend"], uint64(len(people) - 1)},
		{"friendships formed", r.totals["friendships_formed"], audited.Friendships},
		{"friendships by day", r.sum("report-days.csv", 1), audited.Friendships},
		{"friendships by hour", r.sum("report-hours.csv", 3), audited.Friendships},
		{"friendships ended", r.totals["friendships_ended"], 2},
		{"current friendships", r.totals["friendships_current"], outcomes.GetFriendships()},
		{"people by friends", r.sum("report-friends.csv", 1), uint64(len(people))},
		{"medals awarded", r.totals["medals_awarded"], audited.Medals},
		{"medals by grade", r.totals["bronze_awarded"] + r.totals["silver_awarded"] + r.totals["gold_awarded"], audited.Medals},
		{"medals held", r.totals["medals_awarded"] - r.totals["medals_revoked"], held.GetBronze() + held.GetSilver() + held.GetGold()},
		{"medals revoked", r.totals["medals_revoked"], 1},
		{"backgrounds", r.totals["backgrounds_unlocked"], audited.Backgrounds},
		{"steps", r.totals["steps"], state.GetSteps().GetSteps()},
		{"steps by day", r.sum("report-days.csv", 2), 900 + 500 + 70},
		{"step goals", r.totals["step_goals_reached"], state.GetSteps().GetGoals()},
		{"walkers", r.totals["walkers"], 2},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, c.got, c.want)
		}
	}
	local := tapped.In(time.FixedZone("Tokyo", 9*60*60))
	hour := []string{local.Format(time.DateOnly), local.Format("15:00"), "UTC+09:00", strconv.FormatUint(audited.Friendships, 10)}
	if rows := r.rows("report-hours.csv"); !slices.ContainsFunc(rows, func(row []string) bool { return slices.Equal(row, hour) }) {
		t.Errorf("the hours are %v, want %v among them", rows, hour)
	}
	if got, want := r.rows("report-people.csv"), [][]string{{"Anastasia", "", "3", "silver"}}; !reflect.DeepEqual(got, want) {
		t.Errorf("the people are %v, want %v", got, want)
	}

	backups := filepath.Join(t.TempDir(), "backups")
	harness.MustRun(t, "backup", "--data", data, "--out", backups)
	restored, _ := e.Restore(backups, data, "--withdrawals", filepath.Join(data, "withdrawals"))
	e.Start(restored)
	after := runReport(t, e.Fixture)
	after.wantSameCounts("after a restore", r)
	after.wantNames(people) // restored cards stay hidden until their owners save them again
	ana.Session = ana.Session.Over(e.Gateway)
	e.SetCard(t, ana, wallCard("Anastasia"))

	windDown := []string{"admin", "wind-down", "--yes", "--gateway", e.At.Gateway, "--token", reportToken(t, e.Fixture, "direct")}
	harness.MustRun(t, windDown...)
	after = runReport(t, e.Fixture)
	after.wantSameCounts("after wind-down", r)
	after.wantNames(people, "Anastasia")
	_, _, err = e.OperatorWith(t, "direct").CorrectTime(ctx, client.Now()) // the log's time would pass the closing only within a minute
	e.Must(err)
	harness.MustRun(t, append(windDown, "--finish")...)
	after = runReport(t, e.Fixture)
	after.wantSameCounts("after wind-down --finish", r)
	after.wantNames(people)
}

// TestReportCommand covers an event with hardware pins and no invitations, and the command's errors.
func TestReportCommand(t *testing.T) {
	t.Parallel()
	w := harness.StartUp(t, t.TempDir())
	w.Enrol(t, harness.People(1, 2)...)
	r := runReport(t, w, "--lang", "ja")
	page := filepath.Join(r.dir, "report.html")
	if r.totals["joined"] != 2 || r.totals["invited"] != 0 || !strings.Contains(harness.ReadText(t, page), `<html lang="ja">`) {
		t.Errorf("got %v, want a Japanese page for two people without invitations", r.totals)
	}
	run := func(out string, flags ...string) (int, string, string) {
		return harness.Run(t, append([]string{"admin", "report", "--out", out, "--gateway", w.At.Gateway, "--token", reportToken(t, w, "audit")}, flags...)...)
	}
	if code, _, stderr := run(r.dir); code == cmdutil.ExitOK || !strings.Contains(stderr, "--force") {
		t.Errorf("over an earlier report: exit code %d, %q", code, stderr)
	}
	if code, _, stderr := run(page); code == cmdutil.ExitOK || !strings.Contains(stderr, "must be a directory") {
		t.Errorf("with a file as --out: exit code %d, %q", code, stderr)
	}
	if err := os.Remove(page); err != nil {
		t.Fatal(err)
	}
	code, _, stderr := run(r.dir)
	if _, err := os.Stat(page); err == nil || code == cmdutil.ExitOK || !strings.Contains(stderr, "--force") {
		t.Errorf("over earlier CSV files: exit code %d, %q; want a refusal before the page is written", code, stderr)
	}
	if code, stdout, stderr := run(r.dir, "--force"); code != cmdutil.ExitOK || !strings.Contains(stdout, "friendships formed") || !strings.Contains(stdout, page) {
		t.Errorf("with --force: exit code %d, %q, %q", code, stdout, stderr)
	}
}

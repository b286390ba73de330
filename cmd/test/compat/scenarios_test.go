package compat

// The scenarios of TestCommandOutput. A command line is the key of its recorded shape, so add lines but do not change them.
// A field is compared only if a scenario makes a command print it.

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/storage/natsd"
)

// runEventCommands runs the organiser's commands on an event with invitations, badges, moderation and a witness.
func runEventCommands(sh *shell) {
	t := sh.t
	dir, recorded := unpackEvent(t)
	s := upWithoutBackups(t, dir, "")
	sh.vars["dir"], sh.vars["event"], sh.vars["key"] = dir, filepath.Join(dir, "data"), filepath.Join(dir, "data", "keys", "checkpoint.pub")
	for name, kept := range recorded.Sessions {
		sh.vars[name] = kept.Wearer
	}
	smtp := smtptest.Start(t, smtptest.Options{})
	smtp.Follow(func(step smtptest.Step, address string) error {
		if step == smtptest.Rcpt && address == "zoe@example.org" {
			return smtptest.Reply(550, "5.1.1 no such user")
		}
		return nil
	})
	sh.vars["smtp"] = smtp.Address
	list := string(must(os.ReadFile(filepath.Join(dir, "attendees.csv")))(t))
	list = strings.NewReplacer("Hal Berg,", "Hal Bergen,", "Ivy Bounce,ivy@example.org,\n", "").Replace(list)
	sh.write("$tmp/list.csv", list+"Zoe Late,zoe@example.org,Northwind\nZoe Late,zoe@example.org,Northwind\nYan Post,,\nXia Post,xia@example.org,\n")
	sh.write("$tmp/teams.csv", "Stall,Paid,Alias\nNorthwind Labs,yes,NWL\nAcme,yes,\nContoso,no,\n")
	sh.write("$tmp/press.csv", "Name,Email,Paper,Seat\nUma Press,uma@example.org,The Times,4\n")
	const send = "admin send $dir/invitations --data $event --from team@example.org --rate 6000 --smtp $smtp"
	sh.run(
		"admin invite $tmp/list.csv --out $dir/invitations --data $event --dry-run",
		"admin invite $tmp/list.csv --out $dir/invitations --data $event --sync --yes",
		send+" --preview",
		send+" --test team@example.org",
	)
	sh.exits(1, send)
	sh.run(
		send+" --limit 1",
		"admin badges --out $dir/badges --count 4 --data $event",
		"admin find ben --data $event",
		"admin find $ben --data $event",
		"admin leaderboard --data $event",
		"admin invite $tmp/press.csv --list Press --column organisation=Paper --out $tmp/press --data $event",
		"admin lists --data $event",
		"admin teams --data $event",
		"admin teams $tmp/teams.csv --column name=Stall --skip Paid=no --data $event",
		"admin restrictions --data $event",
		"admin hide $gus --data $event",
		"admin suspend $gus --data $event",
		"admin lift $gus --data $event",
		"admin reissue hal@example.org --data $event",
		"admin reissue ben@example.org --data $event",
		"admin revoke invitation cho@example.org --yes --data $event",
		"admin code --data $event",
		"admin code --wearer $ada --data $event",
		"admin desk-link door --data $event",
		"admin staff-link --data $event",
		"admin token --name door --role support --data $event",
		"admin deny stolen --data $event",
		"admin report --out $tmp/report --data $event",
		"rules check --data $event",
		"audit verify $dir/archive.pinfold --checkpoint $dir/checkpoints.txt --witness-key $dir/witness.txt --checkpoint-key $key",
		"audit check $dir/certificate.json --witness-key $dir/witness.txt --checkpoint-key $key",
	)
	s.asker(t, recorded.Sessions)(query("ada", "ModerationService/FileComplaint", object{ // its card differs from the stored one
		"wearer": sh.vars["ben"], "kind": "COMPLAINT_KIND_SPAM", "card": object{"name": "Someone Else"},
	}))
	sh.vars["complaint"] = at(sh.run("admin complaints --data $event"), "complaints", 0, "id")
	sh.vars["badge"] = readCSV(t, dir, "badges/badges.csv")[0]["link"]
	sh.run(
		"admin complaints --close $complaint --data $event",
		"admin revoke badge $badge --yes --data $event",
		"admin deny desk --data $event",
		"backup --data $event",
		"backup --verify --data $event --out $dir/backup --key-copy $dir/key-copy",
		"vault turn --data $event",
	)
	s.stop()
	sh.run("restore $dir/backup --data $tmp/restored --key-copy $dir/key-copy --withdrawals $event/withdrawals " +
		"--checkpoint $dir/checkpoints.txt --checkpoint-key $key")
}

// runHistoryCommands runs the auditor's and the help desk's commands on a log with every kind of fact.
func runHistoryCommands(sh *shell) {
	t, f := sh.t, fixtureOf("5f59c00", "server")
	dir, recorded := f.unpack(t), results[serverResults](t, f)
	s := up(t, dir, "--admin 127.0.0.1:0")
	sh.vars["dir"], sh.vars["data"], sh.vars["key"] = dir, filepath.Join(dir, "data"), filepath.Join(dir, "data", "keys", "checkpoint.pub")
	sh.vars["archive"], sh.vars["day"] = filepath.Join(dir, "archive.pinfold"), recorded.Reads[0].Request["day"]
	for i, name := range wearers {
		sh.vars[name], sh.vars[name+"_pin"] = recorded.Sessions[name].Wearer, seededPin(byte(i)).ID()
	}
	sh.vars["friendship"] = recorded.Reads[2].Request["friendship"]
	key := seededPin(99).Key()
	sh.write("$tmp/pins.csv", fmt.Sprintf("%x\n", key[:]))
	sh.run(
		"rules show $dir/rules.json",
		"audit leaderboard $archive",
		"audit wearer $ada $archive",
		"audit wearer $cho $archive",
		"audit wearer $fay $archive",
		"audit whatif $archive --set medals.bronze=1 --set friends_per_background=1 --set step_goal=100",
		"audit whatif $archive --set medals.silver=6 --set medals.bronze=5 --set friends_per_background=6 --set step_goal=9000",
		"audit explain $archive --wearer $ada --medal silver",
		"audit certificate --archive $archive --checkpoint $dir/checkpoints.txt --checkpoint-key $key --wearer $ada --medal silver --out $tmp/medal.json",
		"audit certificate --data $data --wearer $ada --background sailing --short --out $tmp/background.json",
		"audit check $tmp/medal.json --checkpoint-key $key",
		"audit check $tmp/background.json --checkpoint-key $key",
		"audit checkpoint --data $data --checkpoint-key $key --keep $dir/checkpoints.txt --all",
		"admin consents --out $tmp/consents.json --data $data",
		"wall film $archive --consents $tmp/consents.json --out $tmp/film.html",
		"admin find $ada --data $data",
		"admin find $eva_pin --data $data",
		"admin timeline $ada --data $data",
		"admin timeline $ben --data $data",
		"admin leaderboard --steps $day --data $data",
		"admin outcomes --data $data",
		"admin rules --data $data",
		"admin report --out $tmp/report --data $data",
		"admin register $tmp/pins.csv --data $data",
		"admin revoke friendship $friendship --reason fraud --yes --data $data",
		"admin revoke award $ada bronze --reason error --yes --data $data",
		"admin retire $cho_pin --reason lost --yes --data $data",
		"admin replace $dev_pin --yes --data $data",
		"admin end-sessions $ben --data $data",
		"admin erase $gus --yes --data $data",
		"admin rules $dir/first-rules.json --yes --data $data",
		"admin correct-time now --yes --data $data",
		"checkpoint-keys witness --data $data",
	)
	s.settle(t)
	s.stop()
	sh.run(
		"audit verify --data $data --checkpoint $dir/checkpoints.txt --checkpoint-key $key",
		"audit export --data $data --out $tmp/later.pinfold",
		"audit compare $archive $tmp/later.pinfold",
		"audit compare $tmp/later.pinfold $archive",
	)
	sh.exits(4, "audit verify $archive --roster $tmp/pins.csv")
	sh.vars["name"] = at(sh.run("checkpoint-keys list --data $data"), "keys", 0, "name")
	sh.run("checkpoint-keys remove $name --data $data")
}

// runNewServer runs the simulations and the wind-down on an empty server, and the commands that need no server.
func runNewServer(sh *shell) {
	sh.vars["day"] = time.Now().AddDate(0, 1, 0).Format(time.DateOnly)
	sh.write("$tmp/rules.json", `{"name": "Fair", "medals": {"bronze": 0}}`)
	sh.exits(1, "rules check $tmp/rules.json")
	sh.exits(1, "audit leaderboard $tmp/rules.json")
	sh.exits(2, "version --no-such-flag")
	sh.run(
		"init $tmp/event --name Fair --dates $day --no-input",
		"audit leaderboard --print-config",
		"certs --out $tmp/certs --host gw.example",
		"compose-setup $tmp/compose --host gw.example",
		"version", "manual", "completion bash", "complete -- sta",
		"demo --exit --people 4 --days 1 --listen 127.0.0.1:0 --http 127.0.0.1:0",
	)
	sh.vars["admin"] = sh.serve("up --data $tmp/up --listen 127.0.0.1:0 --http 127.0.0.1:0 --admin 127.0.0.1:0 --metrics 127.0.0.1:0 " +
		"--tap-listen 127.0.0.1:0 --rewards-listen 127.0.0.1:0 --steps-listen 127.0.0.1:0")["admin"]
	rules := sh.run("rules show")
	rules["upload_grace"] = "0s"
	sh.write("$tmp/no-grace.json", string(encode(sh.t, rules)))
	sh.run(
		"crowd --people 4 --days 1 --data $tmp/up",
		"try --data $tmp/up",
	)
	sh.retry("status --admin $admin", "status --admin $admin --ready tap")
	sh.run(
		"admin rules $tmp/no-grace.json --yes --data $tmp/up",
		"admin wind-down --yes --data $tmp/up",
	)
	// The log's time must pass the closing, and would otherwise advance only once a minute.
	sh.retry("admin correct-time now --yes --data $tmp/up", "admin wind-down --finish --yes --data $tmp/up")
}

// runCluster starts each service on its own.
func runCluster(sh *shell) {
	nats := must(natsd.StartEmbedded(sh.t.TempDir(), -1, slog.New(slog.DiscardHandler)))(sh.t)
	sh.t.Cleanup(nats.Stop)
	sh.vars["nats"] = nats.URL()
	sh.run(
		"admin secrets $tmp/secrets",
		"admin secrets $tmp/secrets --turn",
		"vault key-copy $tmp/key-copy --secrets $tmp/secrets",
		"moved --secrets $tmp/secrets",
		"vault key-copy --off --secrets $tmp/secrets",
	)
	const flags = " --nats $nats --secrets $tmp/secrets --admin 127.0.0.1:0 --metrics 127.0.0.1:0 --data $tmp/"
	services := []string{"tap", "rewards", "steps"}
	for _, service := range services {
		sh.vars[service] = harness.FreeAddress(sh.t)
	}
	sh.serve("gateway --begin --listen 127.0.0.1:0 --http 127.0.0.1:0 --tap $tap --rewards $rewards --steps $steps" + flags + "gateway")
	for _, service := range services {
		sh.serve(service + " --listen $" + service + flags + service)
	}
	sh.run("vault turn --nats $nats --secrets $tmp/secrets")
}

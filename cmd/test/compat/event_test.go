package compat

import (
	"bytes"
	"encoding/csv"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// eventResults is what a release reported about its event fixture.
type eventResults struct {
	serverResults
	Dir        string            // where the fixture was recorded
	Unused     []unusedCode      // in an order in which none revokes a later one
	Invalid    map[string]string // spent and revoked codes by description
	Checkpoint string            // the last cosigned checkpoint

	// Release 5f59c00 has none of the following.
	Reruns, RestoredReruns []rerun
	Mailed                 []string // the addresses that got their invitation
	TeamPicture            string   // the team that has a picture

	ServerHasLinks bool // from release 571d9c1 on, an import gives them to the server
}

type unusedCode struct {
	Name, Code string
	Account    string // the session whose account the code opens, or "" for a new account
}

func TestEventDirectory(t *testing.T) {
	eachRelease(t, "event", writeEvent, func(t *testing.T, f fixture, want eventResults) {
		subtest := func(name string, test func(t *testing.T, dir string)) {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				dir := f.unpack(t)
				relocate(t, want.Dir, dir)
				test(t, dir)
			})
		}
		subtest("in place", func(t *testing.T, dir string) {
			// This witness cosigns nothing, so a cosignature can come only from storage.
			witness := httptest.NewServer(http.NotFoundHandler())
			t.Cleanup(witness.Close)
			s := up(t, dir, "--witness "+witness.URL+"="+string(must(os.ReadFile(filepath.Join(dir, "witness.txt")))(t)))
			compare(t, "checkpoint", s.cosigned(t, want.Checkpoint), want.Checkpoint)
			if want.TeamPicture != "" { // The backups of release c08d237 have no team pictures.
				s.checkTeamPicture(t, want.TeamPicture)
			}
			want.use(t, s, dir, want.Reads, want.Reruns)
			s.stop()
			checkKeyCopy(t, dir)
		})
		subtest("restored with the key copy", func(t *testing.T, dir string) {
			want.use(t, restoreEvent(t, dir), dir, want.Restored, want.RestoredReruns)
		})
		subtest("taken over by the guest list", want.takeOver)
		subtest("witnessed files", func(t *testing.T, dir string) {
			for args, output := range want.Commands {
				compare(t, args, decode[any](t, run(t, dir, args)), output)
			}
		})
	})
}

// unpackEvent extracts the event on which the commands and routes of all releases are compared.
func unpackEvent(t *testing.T) (dir string, recorded eventResults) {
	f := fixtureOf("c08d237", "event")
	dir, recorded = f.unpack(t), results[eventResults](t, f)
	relocate(t, recorded.Dir, dir)
	return dir, recorded
}

// relocate updates the absolute paths of the backup and the key copy after the fixture has moved.
func relocate(t *testing.T, from, dir string) {
	for _, name := range []string{"pinfold-event.env", "keys/key-copy.json", "keys/backup-targets.json"} {
		path := filepath.Join(dir, "data", name)
		check(t, os.WriteFile(path, bytes.ReplaceAll(must(os.ReadFile(path))(t), []byte(from), []byte(dir)), 0o600))
	}
	relocateOwner(t, from, dir)
}

// cosigned requests a checkpoint of the same size as the given one.
func (s *server) cosigned(t *testing.T, checkpoint string) any {
	return s.call(t, s.token, "AuditService/GetCheckpoint", object{"size": strings.Split(checkpoint, "\n")[1]})["checkpoint"]
}

// restoreEvent deletes the event directory with its keys, restores it and serves it.
func restoreEvent(t *testing.T, dir string, flags ...string) *server {
	check(t, os.Rename(filepath.Join(dir, "data", "withdrawals"), filepath.Join(dir, "withdrawals")))
	check(t, os.RemoveAll(filepath.Join(dir, "data")))
	run(t, dir, "restore backup --data data --key-copy key-copy --withdrawals withdrawals")
	return up(t, dir, append(flags, "--join")...)
}

// use repeats the recorded reads and commands, imports a longer attendee list and redeems every code.
func (want eventResults) use(t *testing.T, s *server, dir string, reads []exchange, reruns []rerun) {
	s.replay(t, want.Sessions, reads)
	want.repeat(t, dir, reruns)

	before := invitedCodes(t, dir)
	report := invite(t, dir, string(must(os.ReadFile(filepath.Join(dir, "attendees.csv")))(t))+"Zoe Late,zoe@example.org,\n")
	compare(t, "import", report, object{"new": 1, "restored": 0})
	after := invitedCodes(t, dir)
	compare(t, "codes", after, before)
	compare(t, "number of codes", len(after), len(before)+1)

	for _, name := range slices.Sorted(maps.Keys(want.Invalid)) {
		if _, err := s.redeem(t, name, seededPin(99), want.Invalid[name]); client.ReasonOf(err) != gatewayv1.Reason_REASON_CODE_SPENT {
			t.Errorf("%s: got %v, want CODE_SPENT", name, err)
		}
	}
	for i, c := range want.Unused {
		session, err := s.redeem(t, c.Name, seededPin(byte(100+i)), c.Code)
		if err != nil {
			t.Errorf("%s: %v", c.Name, err)
		} else if c.Account != "" {
			compare(t, c.Name, session.Wearer(), want.Sessions[c.Account].Wearer)
		}
	}
}

// checkKeyCopy makes a backup, which rotates the vault key, and checks that the key copy decrypts it.
func checkKeyCopy(t *testing.T, dir string) {
	run(t, dir, "backup --data data")
	verified := decode[object](t, run(t, dir, "backup --verify --out backup --key-copy key-copy --output json"))
	compare(t, "keys", verified["keys"], []object{{"undecryptable": 0}})
}

// invite imports an attendee list into dir/invitations and returns the report.
func invite(t *testing.T, dir, list string, flags ...string) object {
	check(t, os.WriteFile(filepath.Join(dir, "attendees.csv"), []byte(list), 0o600))
	return decode[object](t, run(t, dir, "admin invite attendees.csv --data data --out invitations --output json "+strings.Join(flags, " ")))
}

// invitedCodes returns the codes in invitations.csv by email address.
func invitedCodes(t *testing.T, dir string) map[string]string {
	codes := map[string]string{}
	for _, row := range readCSV(t, dir, "invitations/invitations.csv") {
		codes[row["email"]] = must(client.ParseCode(row["link"]))(t)
	}
	return codes
}

// readCSV returns the cells of each row by their header.
func readCSV(t *testing.T, dir, path string) (rows []map[string]string) {
	text := must(os.ReadFile(filepath.Join(dir, path)))(t)
	records := must(csv.NewReader(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff")))).ReadAll())(t)
	for _, cells := range records[1:] {
		row := map[string]string{}
		for i, header := range records[0] {
			row[header] = cells[i]
		}
		rows = append(rows, row)
	}
	return rows
}

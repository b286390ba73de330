package compat

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"image"
	"image/png"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/torchwood"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/mod/sumdb/note"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/storage/natsd"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const attendeeList = `Name,Email,Company
Ada Silva,ada@example.org,Équipe Remo
Ben Okafor,ben@example.org,NW
山田 蝶,cho@example.org,港大学
Dev Rao,dev@example.org,
Eva Novak,eva@example.org,
Fay Wong,fay@example.org,
Hal Berg,hal@example.org,
Ivy Bounce,ivy@example.org,
Kim Moved,kim@example.org,
`

// cancelledTicket is in the first import only.
const cancelledTicket = "Jon Gone,jon@example.org,\n"

func writeEvent(t *testing.T, dir string) eventResults {
	e := &event{t: t, dir: dir, pins: map[string]*client.Pin{}}
	e.Sessions, e.Commands = map[string]client.Kept{}, map[string]any{}
	initEvent(t, dir)
	flags := "--witness " + startWitness(t, dir)
	e.server = upWithoutBackups(t, dir, flags)
	want := eventResults{Dir: dir, TeamPicture: pictureTeam, ServerHasLinks: true}
	invite(t, dir, attendeeList+cancelledTicket, "--language fr")
	cancelled := invitedCodes(t, dir)["jon@example.org"]
	want.Mailed = mailInvitations(t, dir)
	want.Unused, want.Invalid = e.issueCodes()
	e.meet()
	e.design()
	e.issueBadges()
	e.moderate()
	e.stop()
	extendCodes(t, dir)
	run(t, dir, "backup --data data")

	// Only the withdrawals file tells a restore that this code is spent.
	e.server = upWithoutBackups(t, dir, flags)
	late := invitedCodes(t, dir)["fay@example.org"]
	must(e.redeem(t, "fay", seededPin(50), late))(t)
	want.Invalid["invitation spent after the backup"] = late
	e.withdrawBadges()
	e.withdrawModeration()
	queries := slices.Concat(e.eventQueries(want.Unused), e.collectionQueries(), e.badgeQueries(), e.moderationQueries())
	queries = append(queries, query("ada", "AccountService/InspectCode", object{"code": cancelled}))
	e.Reads = e.record(slices.Clone(queries))
	eventually(t, "a cosignature", func() bool {
		want.Checkpoint, _ = e.call(t, e.token, "AuditService/GetCheckpoint", object{})["checkpoint"].(string)
		return strings.Contains(want.Checkpoint, witnessName)
	})
	run(t, dir, "audit checkpoint --data data --keep checkpoints.txt"+keyFlag)
	e.stop()
	e.writeWitnessedFiles()

	spare := copyEvent(t, dir)
	e.server = up(t, spare, flags)
	want.Reruns = recordReruns(t, spare)
	e.stop()

	spare = copyEvent(t, dir)
	e.server = restoreEvent(t, spare)
	e.Restored = e.record(queries)
	want.RestoredReruns = recordReruns(t, spare)
	e.stop()
	want.serverResults = e.serverResults
	return want
}

// copyEvent returns a copy of the fixture that is being recorded in dir.
func copyEvent(t *testing.T, dir string) string {
	spare := shortTempDir(t)
	check(t, exec.Command("cp", "-Rp", dir+"/.", spare).Run())
	relocate(t, dir, spare)
	return spare
}

// initEvent creates the event directory dir/data, with a logo, a colour and teams. Its address appears only in links.
func initEvent(t *testing.T, dir string) {
	run(t, dir, "init data --name Régate --time-zone Tokyo --size 10 --address pins.example.org --proxy --backup backup --key-copy key-copy --no-input")
	var logo bytes.Buffer
	check(t, png.Encode(&logo, image.NewGray(image.Rect(0, 0, 512, 512))))
	check(t, os.WriteFile(filepath.Join(dir, "data", "branding", "logo.png"), logo.Bytes(), 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "data", "branding", "accent.txt"), []byte("#0a7d5c\n"), 0o600))
	writeTeams(t, filepath.Join(dir, "data", "branding"))
}

// upWithoutBackups hides PINFOLD_BACKUP while the server starts, so that the recording decides what the backup contains.
func upWithoutBackups(t *testing.T, dir, flags string) *server {
	path := filepath.Join(dir, "data", "pinfold-event.env")
	settings := must(os.ReadFile(path))(t)
	check(t, os.WriteFile(path, bytes.ReplaceAll(settings, []byte("\nPINFOLD_BACKUP="), []byte("\n#")), 0o600))
	s := up(t, dir, flags)
	check(t, os.WriteFile(path, settings, 0o600))
	return s
}

const witnessName = "witness.example"

// startWitness starts a witness that cosigns every checkpoint. It writes the key to dir/witness.txt and returns the value for --witness.
func startWitness(t *testing.T, dir string) string {
	signer := must(torchwood.NewCosignatureSigner(witnessName, ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))))(t)
	witness := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the gateway verifies the response
		_, checkpoint, _ := strings.Cut(string(body), "\n\n")
		text, _, _ := strings.Cut(checkpoint, "\n\n")
		signed, err := note.Sign(&note.Note{Text: text + "\n"}, signer)
		if err != nil {
			t.Error(err)
		}
		_, cosignature, _ := bytes.Cut(signed, []byte("\n\n"))
		_, _ = w.Write(cosignature)
	}))
	t.Cleanup(witness.Close)
	key := signer.Verifier().String()
	check(t, os.WriteFile(filepath.Join(dir, "witness.txt"), []byte(key), 0o600))
	return witness.URL + "=" + key
}

// issueCodes lets Ada, Ben, Gus and Kim join, moves Kim's account, and issues every kind of code.
func (e *event) issueCodes() (unused []unusedCode, invalid map[string]string) {
	t, ctx := e.t, e.t.Context()
	join := func(name, code string) string {
		e.join(name, code)
		return code
	}
	deviceCode := func() string {
		code, _, err := e.as("ada").DeviceCode(ctx)
		check(t, err)
		return code
	}
	invitation := func(email string) object {
		found := e.call(t, e.token, "InvitationService/FindInvitations", object{"query": email})
		return object{"id": found["invitations"].([]any)[0].(object)["id"]}
	}
	run(t, e.dir, "admin invite --count 1 --data data --out invitations")
	codes := invitedCodes(t, e.dir)
	join("ben", codes["ben@example.org"])
	join("kim-first", codes["kim@example.org"])
	const moveCode = "MOVEMOVEMOVEMOVE"
	e.callAs("", "MoveService/MoveAccount", object{"code": codes["kim@example.org"], "newCode": moveCode})
	invalid = map[string]string{
		"spent move code":               join("kim", moveCode),
		"invitation of a moved account": codes["kim@example.org"],
		"code of a revoked desk":        e.revokeDesk(),
		"spent invitation":              join("ada", codes["ada@example.org"]),
		"spent join code":               join("gus", must(e.operator.PinCode(ctx, 0))(t)),
		"spent device code":             join("ada-tablet", deviceCode()),
		"replaced recovery code":        must(e.as("ben").RecoveryCode(ctx))(t),
		"replaced invitation":           codes["dev@example.org"],
		"revoked invitation":            codes["eva@example.org"],
	}
	e.do(t, e.token, "InvitationService/RevokeInvitation", invitation("eva@example.org"))
	unused = []unusedCode{
		{"invitation", codes["cho@example.org"], ""},
		{"anonymous invitation", codes[""], ""},
		{"reissued invitation", e.call(t, e.token, "InvitationService/ReissueInvitation", invitation("dev@example.org"))["code"].(string), ""},
		{"join code", must(e.operator.PinCode(ctx, 0))(t), ""},
		{"device code", deviceCode(), "ada"},
		{"recovery code", must(e.as("ben").RecoveryCode(ctx))(t), "ben"},
		{"desk code", e.call(t, e.token, "OperatorService/MakePairingCode", object{"wearer": e.id("gus")})["code"].(string), "gus"},
	}
	invite(t, e.dir, attendeeList, "--sync --yes") // cancels Jon's ticket, and records the revocation and the reissue in the directory
	return unused, invalid
}

// revokeDesk revokes a desk by name, and returns a join code that the desk had issued.
func (e *event) revokeDesk() string {
	token := strings.TrimSpace(string(run(e.t, e.dir, "admin token --data data --name stolen --role register")))
	code := must(e.Operator(func() (string, error) { return token, nil }).PinCode(e.t.Context(), 0))(e.t)
	run(e.t, e.dir, "admin deny stolen --data data")
	return code
}

// meet connects Ada with Ben and Gus by QR code, and stores their cards and her notes.
func (e *event) meet() {
	t, ctx := e.t, e.t.Context()
	for _, name := range []string{"ben", "gus"} {
		e.do(t, must(e.as(name).AccessToken(ctx))(t), "SetCard", sharedCard(name))
		e.deliver(must(e.pins["ada"].Connect(e.pins[name].Offer(client.Now()), client.Now()))(t))
		acceptRequest(t, e.as(name), e.pins[name].Accept)
		e.settle(t)
		must(e.as("ada").SetNote(ctx, e.id(name), fmt.Sprintf("Send %s the slides\n金曜日まで", name)))(t)
	}
}

// sharedCard returns a SetCard request with a public name, and an organisation and an email address for friends.
func sharedCard(name string) object {
	return object{"card": object{
		"name":         object{"text": name + " 山田", "audience": "AUDIENCE_EVERYONE"},
		"organisation": object{"text": pictureTeam, "audience": "AUDIENCE_FRIENDS"},
		"handles":      []object{{"text": name + "@example.org", "audience": "AUDIENCE_FRIENDS"}},
	}}
}

// acceptRequest waits for a QR tap request to the session's pin and accepts it.
func acceptRequest(t *testing.T, session *client.Session, accept func(*gatewayv1.TapRequest, client.UnixMilli) (client.Signed, error)) {
	t.Helper()
	eventually(t, "a tap request", func() (accepted bool) {
		for request, err := range session.TapRequests(t.Context(), 0) {
			var response *gatewayv1.DeliverResponse
			if err == nil {
				response, err = session.Deliver(t.Context(), must(accept(request, client.Now()))(t))
			}
			if err != nil && client.Passes(err) {
				return false
			}
			check(t, err)
			check(t, client.Refusal(response.GetAnswers()[0]))
			accepted = true
		}
		return accepted
	})
}

// extendCodes moves the expiry of the unused codes in a stopped server's vault to December 2099. No API issues a code for so long.
func extendCodes(t *testing.T, dir string) {
	ctx := t.Context()
	store := must(natsd.StartEmbedded(filepath.Join(dir, "data", "log"), 0, slog.New(slog.DiscardHandler)))(t)
	defer store.Stop()
	conn := must(store.Connect())(t)
	defer conn.Close()
	js := must(jetstream.New(conn))(t)
	vault := must(js.KeyValue(ctx, "PINFOLD_VAULT_regate_1"))(t)
	for _, key := range must(vault.Keys(ctx))(t) {
		if !strings.HasPrefix(key, "code.") {
			continue
		}
		code := &vaultv1.Code{}
		check(t, proto.Unmarshal(must(vault.Get(ctx, key))(t).Value(), code))
		if len(code.GetUse()) == 0 {
			code.SetEnds(time.Date(2099, 12, 1, 0, 0, 0, 0, time.UTC).UnixMilli())
			must(vault.Put(ctx, key, must(proto.Marshal(code))(t)))(t)
		}
	}
}

func (e *event) eventQueries(unused []unusedCode) []exchange {
	list := []exchange{
		query("", "BrandService/GetLook", object{}),
		query("", "OperatorService/GetRules", object{}),
		query("", "InvitationService/FindInvitations", object{"query": "example.org"}),
		query("ada", "InvitationService/GetMyInvitation", object{}),
		query("ada", "ListFriends", object{"withDetails": true}),
		query("ada-tablet", "AccountService/GetAccount", object{}),
		query("ben", "AccountService/GetAccount", object{}),
		query("ben", "GetMyCard", object{}),
		query("kim-first", "AccountService/GetAccount", object{}),
		query("kim", "AccountService/GetAccount", object{}),
	}
	for _, c := range unused {
		list = append(list, query("ada", "AccountService/InspectCode", object{"code": c.Code}))
	}
	return list
}

func (e *event) writeWitnessedFiles() {
	run(e.t, e.dir, "audit export --data data --out archive.pinfold")
	run(e.t, e.dir, "audit certificate --archive archive.pinfold --checkpoint checkpoints.txt --medal bronze --out certificate.json --wearer "+e.id("ada").String()+keyFlag)
	e.recordCommands(
		"audit verify archive.pinfold --checkpoint checkpoints.txt --witness-key witness.txt"+keyFlag,
		"audit check certificate.json --witness-key witness.txt"+keyFlag,
	)
}

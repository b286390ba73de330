//go:build long

package perf

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/organiser/attendees"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// boardUploadLimit is the size of the largest list that the board accepts.
const boardUploadLimit = 16 << 20

// TestUpdateInvitations prints how long the gateway takes to compare a list with as many invitations, and to change them all.
func TestUpdateInvitations(t *testing.T) {
	path, at := filepath.Join(t.TempDir(), "attendees.csv"), harness.FreeAddress(t)
	writeAttendees(t, path, *inviteRows)
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	list, err := attendees.Parse(file, attendees.Options{})
	if err != nil {
		t.Fatal(err)
	}
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	operator := w.OperatorWith(t, "register")
	imports, ids, codes := gatewayv1.NewImportServiceClient(operator), map[string]string{}, map[string]string{}
	measure := func(name string, size int, call func([]attendees.Attendee) error) {
		began, cpu := time.Now(), ownCPU(t)
		for batch := range slices.Chunk(list.Attendees, size) {
			if err := call(batch); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		t.Logf("%d rows, %s: %.1f s, %.1f s of CPU", *inviteRows, name, time.Since(began).Seconds(), (ownCPU(t) - cpu).Seconds())
	}
	update := func(name string, change func(attendees.Attendee, *gatewayv1.InvitationChange_builder)) {
		measure(name, 200, func(batch []attendees.Attendee) error {
			var b gatewayv1.UpdateInvitationsRequest_builder
			for _, a := range batch {
				c := gatewayv1.InvitationChange_builder{Id: ids[a.Identity], Code: codes[a.Identity]}
				change(a, &c)
				b.Changes = append(b.Changes, c.Build())
			}
			r, err := imports.UpdateInvitations(t.Context(), b.Build())
			if slices.ContainsFunc(r.GetOutcomes(), func(o gatewayv1.ChangeOutcome) bool { return o != gatewayv1.ChangeOutcome_CHANGE_OUTCOME_APPLIED }) {
				t.Fatalf("%s: got %v", name, r)
			}
			return err
		})
	}

	measure("create", 200, func(batch []attendees.Attendee) error {
		var b gatewayv1.CreateInvitationsRequest_builder
		for _, a := range batch {
			codes[a.Identity] = client.NewCode()
			b.Invitations = append(b.Invitations, gatewayv1.NewInvitation_builder{Identity: a.Identity, Attendee: a.Proto(), Code: codes[a.Identity]}.Build())
		}
		r, err := gatewayv1.NewInvitationServiceClient(operator).CreateInvitations(t.Context(), b.Build())
		for n, result := range r.GetResults() {
			ids[batch[n].Identity] = result.GetId()
		}
		return err
	})
	measure("MatchInvitations", 200, func(batch []attendees.Attendee) error {
		var b gatewayv1.MatchInvitationsRequest_builder
		for _, a := range batch {
			b.Rows = append(b.Rows, gatewayv1.ListRow_builder{Identity: a.Identity, Alias: a.Alias, Attendee: a.Proto()}.Build())
		}
		_, err := imports.MatchInvitations(t.Context(), b.Build())
		return err
	})
	update("correct", func(a attendees.Attendee, c *gatewayv1.InvitationChange_builder) {
		a.Name += "x"
		c.Attendee, c.Identity = a.Proto(), a.Alias
	})
	if len(file) <= boardUploadLimit {
		measure("compare for the board", *inviteRows, func([]attendees.Attendee) error {
			r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+at+"/invitations/read?compare=true", bytes.NewReader(file))
			if err != nil {
				return err
			}
			r.Header.Set("Authorization", "Bearer "+w.OperatorToken(t, "register"))
			response, err := http.DefaultClient.Do(r)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			body, err := io.ReadAll(response.Body)
			if n := bytes.Count(body, []byte(`"kind":"changed"`)); n != *inviteRows {
				t.Fatalf("got %d changed rows in %.300s", n, body)
			}
			return err
		})
	}
	update("cancel", func(_ attendees.Attendee, c *gatewayv1.InvitationChange_builder) {
		c.State = gatewayv1.InvitationState_INVITATION_STATE_CANCELLED
	})
	update("reinstate with a new code", func(_ attendees.Attendee, c *gatewayv1.InvitationChange_builder) {
		c.State, c.NewCode = gatewayv1.InvitationState_INVITATION_STATE_UNUSED, client.NewCode()
	})
}

// ownCPU returns the CPU time of this process, which includes the server's.
func ownCPU(t *testing.T) time.Duration {
	t.Helper()
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

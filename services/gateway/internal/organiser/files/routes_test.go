package files

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/xuri/excelize/v2"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/security/access"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/badge"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

const invitation = `{"name":"=Ana","email":"ana@example.org","id":"01","code":"abcdefghijklmnop","link":"https://pins.example.org/#pin=abcdefghijklmnop"}` + "\n"

// server accepts the name of a role as a token.
type server struct{ *http.ServeMux }

func newServer() server {
	mux := http.NewServeMux()
	Add(mux, gate.New(func(_ context.Context, token string) (gate.Caller, error) {
		for _, role := range access.Roles() {
			if role.String() == token {
				return gate.Caller{Operator: &access.Operator{Roles: []access.Role{role}}}, nil
			}
		}
		return gate.Caller{}, nil
	}, nil, nil), func() *brand.Event { return &brand.Event{Look: brand.Look{Name: "Harbour Days"}} }, nil,
		func(context.Context, badge.ID) (*cardv1.Design, error) { return nil, nil })
	return server{mux}
}

func (s server) postAs(token, path string, body io.Reader) *httptest.ResponseRecorder {
	r, w := httptest.NewRequestWithContext(context.Background(), http.MethodPost, "/invitations/"+path, body), httptest.NewRecorder()
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	s.ServeHTTP(w, r)
	return w
}

func (s server) post(path, body string) *httptest.ResponseRecorder {
	return s.postAs("register", path, strings.NewReader(body))
}

func wantResponse(t *testing.T, w *httptest.ResponseRecorder, status int, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if w.Code != status || !strings.Contains(w.Body.String(), text) {
			t.Errorf("got %d %.300s, want %d with %q", w.Code, w.Body, status, text)
		}
	}
}

func TestRoleIsCheckedBeforeTheBodyIsRead(t *testing.T) {
	s := newServer()
	for _, path := range []string{"read", "csv", "slips"} {
		for token, status := range map[string]int{"": http.StatusUnauthorized, "support": http.StatusForbidden} {
			body := strings.NewReader(invitation)
			wantResponse(t, s.postAs(token, path, body), status, "register")
			if body.Len() != len(invitation) {
				t.Errorf("%s read the body for the token %q", path, token)
			}
		}
	}
}

func TestReadGivesTheCommandsIdentities(t *testing.T) {
	book := excelize.NewFile()
	for i, row := range [][]string{{"Name", "Email", "Team", "Status"}, {"Ana", "ana@example.org", "Acme", "paid"}, {"Bo", "bo@example.org", "", "refunded"}} {
		if err := book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row); err != nil {
			t.Fatal(err)
		}
	}
	file, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	want, err := attendees.Parse(file.Bytes(), attendees.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sameReason := func(a, b attendees.Skipped) bool { return a.Line == b.Line && a.Reason == b.Reason }
	var got list
	if err := json.Unmarshal(newServer().post("read?column=organisation%3D3", file.String()).Body.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if len(got.Attendees) != 1 || got.Attendees[0].Identity != want.Attendees[0].Identity || got.Attendees[0].Attendee.Organisation != "Acme" ||
		!slices.EqualFunc(got.Skipped, want.Skipped, sameReason) || len(got.Cancelled) != 1 || !slices.Equal(got.Labels, []string{"Name", "Email", "Team", "Status"}) {
		t.Errorf("got %+v, want Ana of Acme as in %+v", got, want)
	}
}

func TestFiles(t *testing.T) {
	s := newServer()
	wantResponse(t, s.post("csv", invitation), http.StatusOK, "name,email,link", "ana@example.org,https://pins.example.org/#pin=abcdefghijklmnop")
	wantResponse(t, s.post("slips?paper=letter&language=fr", invitation), http.StatusOK, "Harbour Days", "size: Letter", `lang="fr"`, "ABCD-EFGH-IJKL-MNOP")

	w := s.post("slips", strings.Repeat(invitation, slips.PerFile+1))
	archive, err := zip.NewReader(bytes.NewReader(w.Body.Bytes()), int64(w.Body.Len()))
	if err != nil {
		t.Fatal(err)
	}
	var counts []int
	for _, f := range archive.File {
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		document, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		counts = append(counts, bytes.Count(document, []byte("<article>")))
	}
	if !slices.Equal(counts, []int{slips.PerFile, 1}) {
		t.Errorf("the archive's documents have %v slips", counts)
	}
}

func TestBadRequests(t *testing.T) {
	s := newServer()
	for _, c := range []struct{ path, body, want string }{
		{"read", "", "no attendees"},
		{"read", "Who,Where,Why\nAna,Lima,talk\n", "no header names a column"},
		{"read?column=colour%3D1", "Name\nAna\n", "want FIELD=HEADER"},
		{"read", strings.Repeat("x", maxListBytes+1), "limit of 16 MiB"},
		{"read", "Name\n" + strings.Repeat("A\n", maxInvitations+1), "limit of 25000 rows"},
		{"csv", "", "one JSON object per invitation"},
		{"csv", invitation + `{"code":"abc"}`, "invitation 2: code"},
		{"csv", `{"code":"abcdefghijklmnop"}`, "invitation 1: link"},
		{"csv", invitation[:40], "unexpected EOF"},
		{"csv", strings.Repeat(`{"code":"abcdefghijklmnop","link":"x"}`, maxInvitations+1), "limit of 25000 invitations"},
		{"slips?paper=a5", invitation, "use a4 or letter"},
		{"slips?language=xx", invitation, "one of en, "},
	} {
		wantResponse(t, s.post(c.path, c.body), http.StatusBadRequest, c.want)
	}
	unknownLength := io.MultiReader(strings.NewReader(strings.Repeat("x", maxListBytes+1)))
	wantResponse(t, s.postAs("register", "read", unknownLength), http.StatusBadRequest, "limit of 16 MiB")
}

func TestOneRequestAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, responses := newServer(), make(chan *httptest.ResponseRecorder)
		slow, rest := io.Pipe()
		go func() { responses <- s.postAs("register", "csv", slow) }()
		synctest.Wait()
		wantResponse(t, s.post("csv", invitation), http.StatusServiceUnavailable, "busy with another file")

		go func() { responses <- s.post("csv", invitation) }()
		synctest.Wait()
		_, _ = io.WriteString(rest, invitation)
		_ = rest.Close()
		for range 2 {
			wantResponse(t, <-responses, http.StatusOK, "ana@example.org")
		}
	})
}

func TestPageAndProxyHaveTheSameLimits(t *testing.T) {
	for path, want := range map[string]string{
		"web/board/pages/guests/import.js": fmt.Sprintf("maxListMiB = %d;\nconst maxInvitations = %d_%03d;", maxListBytes>>20, maxInvitations/1000, maxInvitations%1000),
		"deploy/proxy/nginx.conf":          fmt.Sprintf("client_max_body_size %dm;", max(maxListBytes, maxInvitationsBytes)>>20),
	} {
		if text, err := os.ReadFile("../../../../../" + path); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: %v: want %q", path, err, want)
		}
	}
}

// FuzzRoutes checks that every body gives a complete file or a client error.
func FuzzRoutes(f *testing.F) {
	f.Add(invitation)
	f.Add("Name,Email\nAna,ana@example.org\n")
	s := newServer()
	f.Fuzz(func(t *testing.T, body string) {
		for _, path := range []string{"read", "csv", "slips"} {
			if w := s.post(path, body); w.Code != http.StatusOK && w.Code != http.StatusBadRequest {
				t.Errorf("%s: got %d %s", path, w.Code, w.Body)
			}
		}
	})
}

func TestBadgeImage(t *testing.T) {
	const link = `"link":"https://pins.example.org/#badge=0123456789abcdef01234567"`
	s := newServer()
	post := func(body string) *httptest.ResponseRecorder {
		return s.postAs("support", "badge", strings.NewReader(body))
	}
	wantResponse(t, post(`{"name":"Ana","organisation":"Acme",`+link+`}`), http.StatusOK, "Ana", "Acme", "Harbour Days", "104mm")
	wantResponse(t, post(`{"kind":"buttons",`+link+`}`), http.StatusOK, "textPath")
	wantResponse(t, s.post("badge", `{`+link+`}`), http.StatusForbidden, "support")
	for body, message := range map[string]string{
		`{"link":"https://pins.example.org/#pin=abcdefghijklmnop"}`:          "want a badge's link",
		`{"kind":"hats",` + link + `}`:                                       "use badges or buttons",
		`{"design":{},` + link + `}`:                                         "unknown field",
		`{"email":"ana@example.org",` + link + `}`:                           "unknown field",
		`{"name":"` + strings.Repeat("x", maxBadgeBytes) + `",` + link + `}`: "too large",
	} {
		wantResponse(t, post(body), http.StatusBadRequest, message)
	}
}

package files

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"pinfold/internal/organiser/attendees"
)

func TestExpandingBodies(t *testing.T) {
	book, name := excelize.NewFile(), strings.Repeat("x", excelize.TotalCellChars)
	for row := range 200 {
		if err := book.SetCellStr("Sheet1", fmt.Sprint("A", row+2), name); err != nil {
			t.Fatal(err)
		}
	}
	var file bytes.Buffer
	if err := book.SetCellStr("Sheet1", "A1", "Name"); err != nil || book.Write(&file) != nil {
		t.Fatal("cannot write the workbook")
	}
	s := newServer()
	wantResponse(t, s.post("read", file.String()), http.StatusBadRequest, "more than 4 MiB of text: delete the long texts")
	for _, path := range []string{"csv", "slips"} {
		wantResponse(t, s.post(path, strings.Replace(invitation, "=Ana", name, 1)), http.StatusBadRequest, "invitation 1: a value has 32767 bytes: shorten it")
		wantResponse(t, s.post(path, strings.Replace(invitation, "=Ana", name[:attendees.MaxDetail], 1)), http.StatusOK, "xxx")
	}
}

func TestReadStopsWithItsClient(t *testing.T) {
	ctx, leave := context.WithCancel(t.Context())
	r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/invitations/read", strings.NewReader("Name\nAna\n"))
	leave()
	w := httptest.NewRecorder()
	if err := (&routes{}).readList(w, r); !strings.Contains(fmt.Sprint(err), "Canceled") || w.Body.Len() > 0 {
		t.Errorf("got %v and %q", err, w.Body)
	}
}

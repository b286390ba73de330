package files

import (
	"archive/zip"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
)

// maxLink limits a link, in bytes. It fits any host name.
const maxLink = 512

// maxDetail limits each detail of an invitation, in bytes. It is more than a gateway stores.
const maxDetail = 4 * attendees.MaxDetail

// readInvitations decodes the body, which has one JSON object per invitation.
func readInvitations(body io.Reader) ([]attendees.Invitation, error) {
	decoder := json.NewDecoder(body)
	decoder.DisallowUnknownFields()
	var all []attendees.Invitation
	for {
		var one attendees.Invitation
		switch err := decoder.Decode(&one); {
		case errors.Is(err, io.EOF) && len(all) == 0:
			return nil, badBody(errors.New("empty: want one JSON object per invitation"))
		case errors.Is(err, io.EOF):
			return all, nil
		case err != nil:
			return nil, badBody(err)
		case len(all) == maxInvitations:
			return nil, tooLarge(maxInvitations, "invitations")
		}
		code, err := access.ParseCode(one.Code)
		if err != nil {
			return nil, badBody(fmt.Errorf("invitation %d: code: %w", len(all)+1, err))
		}
		if one.Link == "" || len(one.Link) > maxLink {
			return nil, badBody(fmt.Errorf("invitation %d: link: %d bytes: want 1 to %d", len(all)+1, len(one.Link), maxLink))
		}
		if n := max(len(one.ID), len(one.Name), len(one.Email), len(one.Organisation), len(one.Ticket)); n > maxDetail {
			return nil, badBody(fmt.Errorf("invitation %d: a value has %d bytes: shorten it to %d", len(all)+1, n, maxDetail))
		}
		one.Code = code
		all = append(all, one)
	}
}

func writeCSV(w http.ResponseWriter, r *http.Request) error {
	invitations, err := readInvitations(r.Body)
	if err != nil {
		return err
	}
	attach(w, attendees.FileName, "text/csv; charset=utf-8")
	return started(attendees.WriteCSV(w, invitations))
}

// writeSlips responds with one document, or with a zip archive of several if a browser could not print them at once.
func (s *routes) writeSlips(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	look, paper, language := s.event().Look, slips.Paper(cmp.Or(query.Get("paper"), string(slips.A4))), cmp.Or(query.Get("language"), "en")
	if err := slips.Write(io.Discard, look, paper, language, nil); err != nil {
		return serve.Malformed("query", err)
	}
	invitations, err := readInvitations(r.Body)
	if err != nil {
		return err
	}
	all := slips.Of(invitations)
	if len(all) <= slips.PerFile {
		attach(w, slips.FileName(paper, 0, len(all)), "text/html; charset=utf-8")
		return started(slips.Write(w, look, paper, language, all))
	}
	attach(w, fmt.Sprintf("slips-%s.zip", paper), "application/zip")
	archive := zip.NewWriter(w)
	for part, some := range slices.Collect(slices.Chunk(all, slips.PerFile)) {
		header := &zip.FileHeader{Name: slips.FileName(paper, part, len(all)), Method: zip.Deflate, Modified: time.Now()}
		header.SetMode(0o600)
		file, err := archive.CreateHeader(header)
		if err == nil {
			err = slips.Write(file, look, paper, language, some)
		}
		if err != nil {
			return started(err)
		}
	}
	return started(archive.Close())
}

func attach(w http.ResponseWriter, name, contentType string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name))
}

// started marks an error from writing the response, so that the client cannot mistake a truncated file for a complete one.
func started(err error) error {
	if err == nil {
		return nil
	}
	return errors.Join(serve.ErrResponseStarted, err)
}

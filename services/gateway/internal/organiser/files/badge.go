package files

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// maxBadgeBytes is enough for the longest details and link, with every character escaped.
const maxBadgeBytes = 8 * (2*attendees.MaxDetail + maxLink)

// DesignFunc returns the design to print on a badge, or nil.
type DesignFunc func(context.Context, badge.ID) (*cardv1.Design, error)

// writeBadge responds with the image of one name badge or button. Its body is small, so it does not queue behind the lists.
func (s *routes) writeBadge(w http.ResponseWriter, r *http.Request) error {
	request := struct {
		Name, Organisation, Link string

		Kind     sheets.Kind
		Paper    slips.Paper
		Language string
	}{Kind: sheets.NameBadges, Paper: slips.A4, Language: "en"}
	decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBadgeBytes))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&request); err != nil {
		return serve.Malformed("request body", err)
	}
	id, err := badge.ParseID(request.Link)
	if err != nil || len(request.Link) > maxLink {
		return serve.Malformed("link", fmt.Errorf("want a badge's link of at most %d bytes", maxLink))
	}
	event := s.event()
	one := sheets.Badge{Name: request.Name, Organisation: request.Organisation, Link: request.Link, Team: event.TeamOf(request.Organisation)}
	if one.Design, err = s.design(r.Context(), id); err != nil {
		return err
	}
	var image strings.Builder
	options := sheets.Options{Look: event.Look, Artwork: sheets.ArtworkOf(event), Kind: request.Kind, Paper: request.Paper, Language: request.Language}
	if err := sheets.WriteSVG(&image, options, one); err != nil {
		return serve.Malformed("request body", err)
	}
	w.Header().Set("Content-Type", "application/json")
	return started(json.NewEncoder(w).Encode(map[string]string{"svg": image.String()}))
}

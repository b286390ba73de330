package invitationfiles

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/sheets"
	"pinfold/internal/organiser/slips"
	"pinfold/internal/serve"
	"pinfold/internal/social/badge"
)

// maxBadgeBytes is enough for the longest details and link, with every character escaped.
const maxBadgeBytes = 8 * (2*attendees.MaxDetail + maxLink)

// writeBadge responds with the image of one name badge or button. Its body is small, so it does not queue behind the lists.
func (s *routes) writeBadge(w http.ResponseWriter, r *http.Request) error {
	request := struct {
		sheets.Badge
		Kind     sheets.Kind
		Paper    slips.Paper
		Language string
	}{Kind: sheets.NameBadges, Paper: slips.A4, Language: "en"}
	decoder := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBadgeBytes))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&request); err != nil {
		return serve.Malformed("request body", err)
	}
	if _, err := badge.ParseID(request.Link); err != nil || len(request.Link) > maxLink {
		return serve.Malformed("link", fmt.Errorf("want a badge's link of at most %d bytes", maxLink))
	}
	var image strings.Builder
	options := sheets.Options{Look: s.look(), Kind: request.Kind, Paper: request.Paper, Language: request.Language}
	if err := sheets.WriteSVG(&image, options, request.Badge); err != nil {
		return serve.Malformed("request body", err)
	}
	w.Header().Set("Content-Type", "application/json")
	return started(json.NewEncoder(w).Encode(map[string]string{"svg": image.String()}))
}

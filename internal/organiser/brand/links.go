package brand

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"pinfold/internal/i18n"
	"pinfold/internal/input/text"
	"pinfold/internal/social/card"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	linksRole role = "the links"
	// linksFile is not "links", because a directory from an earlier release may have private notes under that name.
	linksFile = "public-links"

	maxLinks     = 4
	maxLabel     = 40 // characters
	maxLinksSize = 64 << 10

	privacyKind = "privacy"
)

// linkKinds are the keys of the catalogue's section "links".
var linkKinds = []string{privacyKind, "conduct", "programme"}

// Link is a web page that the organiser wants attendees to find. This is also its uploaded, stored and served form.
type Link struct {
	Kind  string `json:"kind,omitempty"` // "" if the organiser wrote the label
	Label string `json:"label"`
	URL   string `json:"url"`
}

// LabelIn returns the name of the link's kind in a language, or else the organiser's label.
func (l Link) LabelIn(language string) string {
	if slices.Contains(linkKinds, l.Kind) {
		return i18n.Format(language, "links/"+l.Kind)
	}
	return l.Label
}

// HasPrivacyNotice reports whether one of the links is the privacy notice.
func (l Look) HasPrivacyNotice() bool { return hasKind(l.Links, privacyKind) }

func hasKind(links []Link, kind string) bool {
	return slices.ContainsFunc(links, func(l Link) bool { return l.Kind == kind })
}

// LinkProtos returns the links for a response.
func (l Look) LinkProtos() (protos []*gatewayv1.EventLink) {
	for _, link := range l.Links {
		protos = append(protos, gatewayv1.EventLink_builder{Kind: link.Kind, Label: link.Label, Url: link.URL}.Build())
	}
	return protos
}

// LinkError is a mistake in one link of an upload.
type LinkError struct {
	error
	Index   int
	Problem string // see BrandingService.SaveBranding
}

// appendLink validates a link, and appends it in its stored form. Its errors are of type [text.Cause].
func appendLink(links []Link, l Link) (_ []Link, err error) {
	l.Label = card.TidyName(l.LabelIn(i18n.English))
	switch {
	case len(links) == maxLinks:
		return nil, text.Because("too_many", fmt.Errorf("there are more than %d links: remove one", maxLinks))
	case l.Kind != "" && (!slices.Contains(linkKinds, l.Kind) || hasKind(links, l.Kind)):
		return nil, text.Because("kind", fmt.Errorf("%.40q is repeated or unknown: use each of %s at most once", l.Kind, strings.Join(linkKinds, ", ")))
	case l.Label == "" || utf8.RuneCountInString(l.Label) > maxLabel:
		return nil, text.Because("label", fmt.Errorf("the label is empty or too long: use 1 to %d characters", maxLabel))
	}
	l.URL, err = parseAddress(l.URL)
	return append(links, l), err
}

// convertSavedLinks converts an upload to the stored form.
func convertSavedLinks(data []byte) (_ []byte, err error) {
	var uploaded, links []Link
	if err := json.Unmarshal(data, &uploaded); err != nil {
		return nil, fmt.Errorf("the links are not a JSON array of objects with kind, label and url: %w", err)
	}
	for i, l := range uploaded {
		if links, err = appendLink(links, l); err != nil {
			cause, _ := errors.AsType[text.Cause](err)
			return nil, LinkError{fmt.Errorf("link %d: %w", i+1, err), i, cause.Kind}
		}
	}
	return json.Marshal(links)
}

// convertLinksFile converts lines of the form "KIND = ADDRESS" or "LABEL = ADDRESS" to the stored form.
func convertLinksFile(_ context.Context, data []byte) ([]byte, error) {
	content, err := text.Decode(data)
	if err != nil {
		return nil, err
	}
	var links []Link
	for i, line := range strings.Split(content, "\n") {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		label, address, ok := strings.Cut(line, "=")
		if !ok {
			return nil, text.AtLine(i+1, errors.New(`there is no "=": write a line such as "privacy = example.org/privacy"`))
		}
		l := Link{Label: label, URL: address}
		if kind := simplified(label); slices.Contains(linkKinds, kind) {
			l.Kind = kind
		}
		if links, err = appendLink(links, l); err != nil {
			return nil, text.AtLine(i+1, err)
		}
	}
	return json.Marshal(links)
}

func decodeLinks(content []byte) (links []Link) {
	_ = json.Unmarshal(content, &links) // it is empty or in the stored form
	return links
}

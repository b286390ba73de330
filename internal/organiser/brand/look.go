// Package brand loads an event's branding. The event's name and its list of collectible backgrounds come from the rules. The logo, accent
// colour and pictures come from a directory, or from a [Store] of the items that organisers have saved. A [Source] combines them into an [Event].
//
// Supplied images are decoded and encoded again, so an organiser's files never reach a browser unchanged.
package brand

import (
	"encoding/base64"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Look is what a page or a printed document needs to carry the event's identity. The zero Look is usable.
type Look struct {
	Name   string // plain text, which must be escaped in HTML
	Accent string // "#rrggbb"; "" = the default colour
	Logo   []byte // an opaque PNG; nil = none

	LogoHasName bool // whether the logo spells out the name

	Links []Link `json:",omitempty"` // so that gateways of earlier releases compute the same version of a look without links
}

// LogoOnly reports whether the logo takes the place of the name, which then becomes its alternative text.
func (l Look) LogoOnly() bool { return l.LogoHasName && len(l.Logo) > 0 }

// LookFromProto converts a GetLook response. It drops an invalid colour, so the result is safe to put in a style sheet.
func LookFromProto(r *gatewayv1.GetLookResponse) Look {
	l := Look{Name: r.GetName(), LogoHasName: r.GetLogoHasName()}
	if c, err := parseColour(r.GetAccent()); err == nil {
		l.Accent = c.String()
	}
	if len(r.GetLogo()) > 0 {
		l.Logo = r.GetLogo()
	}
	for _, link := range r.GetLinks() {
		l.Links = append(l.Links, Link{Kind: link.GetKind(), Label: link.GetLabel(), URL: link.GetUrl()})
	}
	return l
}

// LogoURI returns the logo as a data: URI, or "" if there is none.
func (l Look) LogoURI() string {
	if len(l.Logo) == 0 {
		return ""
	}
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(l.Logo)
}

// Fill returns the accent colour for filled areas, as "#rrggbb". It may be too pale or too dark for text.
func (l Look) Fill() string { return l.accent().String() }

// TextOnFill returns black or white, whichever is more readable on [Look.Fill].
func (l Look) TextOnFill() string { return l.accent().text().String() }

// OnLight returns the accent, darkened if necessary to be readable as text on paper or on a light page.
func (l Look) OnLight() string { return l.accent().readableOn(lightSurface).String() }

// OnDark returns the accent, lightened if necessary to be readable as text on a dark page.
func (l Look) OnDark() string { return l.accent().readableOn(darkSurface).String() }

func (l Look) accent() colour {
	if c, err := parseColour(l.Accent); err == nil {
		return c
	}
	return defaultAccent
}

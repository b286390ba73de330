package compat

import (
	"bytes"
	"image"
	"image/color"
	"image/color/palette"
	_ "image/jpeg"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// pictureTeam is Ben's team in the event fixture. His invitation and the file of its picture use the alias NW.
const pictureTeam = "Northwind"

var teamColour = color.RGBA{R: 0xcc, G: 0x33, B: 0x66, A: 255}

func writeTeams(t *testing.T, branding string) {
	picture := image.NewPaletted(image.Rect(0, 0, 256, 256), color.Palette{teamColour})
	var encoded bytes.Buffer
	check(t, png.Encode(&encoded, picture))
	check(t, os.MkdirAll(filepath.Join(branding, "teams"), 0o700))
	check(t, os.WriteFile(filepath.Join(branding, "teams", "NW.png"), encoded.Bytes(), 0o600))
	check(t, os.WriteFile(filepath.Join(branding, "teams.csv"), []byte("name,aliases\nNorthwind,Northwind Traders; NW\nCôte d'Ivoire,CIV\n"), 0o600))
}

// checkTeamPicture checks that the server has the picture that writeTeams stored.
func (s *server) checkTeamPicture(t *testing.T, name string) {
	type team struct{ Name, Picture string }
	_, description := fetch(t, http.MethodGet, s.url+"/web/brand.json", nil, "")
	teams := decode[struct{ Teams []team }](t, description).Teams
	i := slices.IndexFunc(teams, func(other team) bool { return other.Name == name && other.Picture != "" })
	if i < 0 {
		t.Fatalf("got the teams %q, want %s with a picture", teams, name)
	}
	s.checkPicture(t, teams[i].Picture)
}

// checkPicture checks that the path serves a picture in teamColour.
func (s *server) checkPicture(t *testing.T, path string) {
	_, encoded := fetch(t, http.MethodGet, s.url+path, nil, "")
	picture, _, err := image.Decode(bytes.NewReader(encoded))
	check(t, err)
	// The server may compress the picture with loss.
	compare(t, path, color.Palette(palette.WebSafe).Convert(picture.At(picture.Bounds().Dx()/2, picture.Bounds().Dy()/2)), teamColour)
}

// design gives Ada a design with every part, and Ben one with a single part. Gus keeps his default design.
func (e *event) design() {
	parts, full := e.callAs("", "CollectionService/ListParts", object{}), object{"ribbon": "bronze"}
	for _, part := range []string{"shape", "metal", "palette", "pattern", "motif"} {
		full[part] = parts[part+"s"].([]any)[1]
	}
	full["background"] = e.callAs("ada", "GetAwards", object{})["backgrounds"].([]any)[0].(object)["background"]
	e.callAs("ada", "CollectionService/SetDesign", object{"design": full})
	e.callAs("ben", "CollectionService/SetDesign", object{"design": object{"metal": full["metal"]}})
}

func (e *event) collectionQueries() []exchange {
	return []exchange{
		query("ada", "CollectionService/GetDesign", object{}),
		query("ben", "CollectionService/GetDesign", object{}),
		query("gus", "CollectionService/GetDesign", object{}),
		query("ada", "CollectionService/GetAlbum", object{}),
	}
}

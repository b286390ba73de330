//go:build browser

package web_test

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/internal/organiser/brand"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/web"
)

// collecting stands in for the page of the wall: it keeps what it is to show.
const collecting = `export const play = async source => {
	globalThis.shown = (async () => {
		const all = [];
		for await (const change of source) all.push(change);
		return all;
	})();
};`

// TestFilmPlays opens a film from a disk: its page is given what a gateway would tell it, in the same form.
func TestFilmPlays(t *testing.T) {
	films := []*gatewayv1.WatchWallResponse{
		gatewayv1.WatchWallResponse_builder{Time: 1.7e12, Anew: true, Totals: &gatewayv1.WallTotals{}}.Build(),
		gatewayv1.WatchWallResponse_builder{
			Time: 1.7e12 + 60_000,
			People: []*gatewayv1.WallPerson{gatewayv1.WallPerson_builder{
				Number: 300, Name: "</script><img src=x onerror=alert(1)> Ελένη", Organisation: "Oz", Medal: "gold", Background: "judo", Friends: 1 << 31,
				Design: cardv1.Design_builder{Shape: "arch", Metal: "gold", Palette: "ruby", Pattern: "rays", Motif: "fox", Background: "judo"}.Build(), Team: "oz",
			}.Build(), {}},
			Gone: []uint32{1, 500}, Sparks: 7,
			Friendships: []*gatewayv1.WallFriendship{gatewayv1.WallFriendship_builder{A: 1, B: 300, Time: 1.7e12}.Build()},
			Ended:       []*gatewayv1.WallFriendship{gatewayv1.WallFriendship_builder{A: 2, B: 3}.Build()},
			Totals:      gatewayv1.WallTotals_builder{Friendships: 1 << 40, Bronze: 3, Silver: 2, Gold: 1}.Build(),
			Leaders:     []*gatewayv1.WallPlace{gatewayv1.WallPlace_builder{Rank: 1, Friends: 9, Number: 300}.Build()},
		}.Build(),
	}
	files := editedSources(t, map[string]string{"wall/wall.js": collecting})
	path := filepath.Join(t.TempDir(), "film.html")
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var want []map[string]any
	if err := web.FilmOf(files, file, 1000, func(w io.Writer) (*brand.Event, error) {
		for _, m := range films {
			if _, err := protodelim.MarshalTo(w, m); err != nil {
				return nil, err
			}
			text, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(m)
			if err != nil {
				return nil, err
			}
			one := map[string]any{}
			if err := json.Unmarshal(text, &one); err != nil {
				return nil, err
			}
			want = append(want, one)
		}
		return &brand.Event{}, nil
	}); err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, "file://"+path)
	if got := evaluate[[]map[string]any](ctx, t, "globalThis.shown"); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

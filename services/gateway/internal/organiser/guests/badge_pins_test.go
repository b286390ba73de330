package guests

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
)

func TestArtworkFitsInMessages(t *testing.T) {
	picture := make([]byte, 200<<10)
	event := &brand.Event{Pictures: map[string][]byte{"harbour": picture}}
	var got, want []string
	for i := range 100 {
		event.Teams, want = append(event.Teams, brand.Team{ID: fmt.Sprint(i), Picture: picture}), append(want, fmt.Sprint(i))
	}
	for token, more := "", true; more; more = token != "" {
		page, err := artworkPage(event, token)
		if err != nil || proto.Size(page) > 2<<20 {
			t.Fatalf("got %d bytes, %v, want at most 2 MiB", proto.Size(page), err)
		}
		for _, one := range page.GetArtwork() {
			got = append(got, one.GetTeam()+one.GetBackground())
		}
		token = page.GetNextPageToken()
	}
	if want = append(want, "harbour"); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := artworkPage(event, "-1"); serve.Reason(err) != "MALFORMED" {
		t.Errorf("got %v, want MALFORMED", err)
	}
}

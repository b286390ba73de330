package harness

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
)

// AdminGet fetches a path from an admin listener.
func AdminGet(t testing.TB, address, path string) (code int, body string) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + address + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

// IDsOf returns all pin and wearer ids in the log of a stopped server. The first is a pin's, and the second a wearer's.
func IDsOf(t *testing.T, data string) [][]byte {
	t.Helper()
	log, closeLog := OpenLog(t, data)
	defer closeLog()
	var pins, wearers [][]byte
	for e := range Entries(t, log) {
		if f, ok := e.Fact.(fact.PinPaired); ok {
			pins, wearers = append(pins, f.Proof.Pin[:]), append(wearers, f.Wearer[:])
		}
	}
	if len(pins) < 2 {
		t.Fatalf("%d pins in the log", len(pins))
	}
	return slices.Concat(pins[:1], wearers, pins[1:])
}

// LeakedID returns an id that appears in the text in any of its encodings, or "".
func LeakedID(text string, ids [][]byte) string {
	for _, id := range ids {
		ways := []string{
			hex.EncodeToString(id), fmt.Sprintf("%d", id), fmt.Sprintf("%q", id), fmt.Sprintf("%#v", id),
			base64.StdEncoding.EncodeToString(id), base64.RawURLEncoding.EncodeToString(id), string(id),
		}
		if len(id) == len(fact.WearerID{}) {
			ways = append(ways, fact.WearerID(id).String())
		}
		for _, way := range ways {
			if strings.Contains(text, way) {
				return way
			}
		}
	}
	return ""
}

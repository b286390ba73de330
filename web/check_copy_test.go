//go:build browser

package web_test

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/i18n"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
)

// TestCopyText compares the page's verdicts on a copy's changed certificate with Go's.
func TestCopyText(t *testing.T) {
	const name, picture = `"name":"R\u0026D café",`, `},"picture":"YSBwaWN0dXJl"`
	key, whole := readData(t, "golden-2.pub"), readData(t, "golden-2-copy.json")
	var certificates []certificate
	for _, edit := range [][2]string{
		{name, name},
		{name, ``},
		{name, `"name":"",`},
		{name, `"name":7,`},
		{name, `"name":"\ud800",`},
		{`certificate":2`, `certificate":1`},
		{`"short"`, `"full"`},
		{`"copy"`, `"medal":"gold","copy"`},
		{`"901/1"`, `"901/01"`},
		{`"901/1"`, `"901/4294967297"`},
		{picture, `}`},
		{picture, `},"picture":""`},
		{picture, `,"motif":"fox"` + picture},
		{picture, `,"ribbon":"gold"` + picture},
		{picture, fmt.Sprintf(`,"motif":"%x"}`, sha256.Sum256([]byte("a picture")))},
	} {
		certificates = append(certificates, certificate{edit[0] + " to " + edit[1], key, []byte(strings.Replace(whole, edit[0], edit[1], 1))})
	}
	for at := range strings.Index(whole, `"checkpoint"`) {
		flipped := []byte(whole)
		flipped[at] ^= 1
		certificates = append(certificates, certificate{fmt.Sprintf("byte %d flipped", at), key, flipped})
	}
	if n := compare(t, certificates); n != 2 {
		t.Errorf("%d are valid: want the original, and the one without a name", n)
	}
}

// TestCopyCaveats checks what the page says about a restore, and about a missing name and artwork.
func TestCopyCaveats(t *testing.T) {
	whole := readData(t, "golden-2-copy.json")
	c, err := evidence.Parse([]byte(whole))
	if err != nil {
		t.Fatal(err)
	}
	leaf, leafErr := merkle.Leaf(c.Facts[0])
	private, public, keyErr := merkle.GenerateKey(c.Games) // the restored event has a new key
	signer, signerErr := note.NewSigner(private)
	if err := errors.Join(leafErr, keyErr, signerErr); err != nil {
		t.Fatal(err)
	}
	bare := whole[:strings.Index(whole, `"name"`)] + whole[strings.Index(whole, `"award"`):]
	ctx := startBrowser(t)
	for _, tt := range []struct {
		file string
		site merkle.Checkpoint // zero if the site has none
		leaf merkle.Hash
		want []string
	}{
		{whole, merkle.Checkpoint{Size: 99}, leaf, []string{"holdsMeans", "copy/limits"}},
		{whole, merkle.Checkpoint{Size: 99, Epoch: 2}, leaf, []string{"holdsMeans", "copy/restored", "copy/limits"}},
		{whole, merkle.Checkpoint{Size: 99, Epoch: 2, LogID: "9f86d081884c7d65"}, merkle.Hash{}, []string{"copy/lostMeans"}},
		{whole, merkle.Checkpoint{Size: 3, Epoch: 2}, leaf, []string{"copy/lostMeans"}},
		{bare, merkle.Checkpoint{}, leaf, []string{"holdsMeans", "copy/notCompared", "copy/noName", "copy/noArt", "copy/limits"}},
	} {
		tt.site.Games = c.Games
		signed, err := tt.site.Sign(signer)
		if err != nil && tt.site.Size != 0 {
			t.Fatal(err)
		}
		open(ctx, t, startPages(t, func(mux *http.ServeMux) {
			mux.HandleFunc("POST /pinfold.gateway.v1.AuditService/{method}", func(w http.ResponseWriter, _ *http.Request) {
				_ = json.NewEncoder(w).Encode(map[string]any{"checkpoint": signed, "publicKey": public, "leafHash": tt.leaf[:]})
			})
		})+"/check?lang=en")
		enter(ctx, t, "#key", strings.TrimSpace(readData(t, "golden-2.pub")))
		enter(ctx, t, "#text", tt.file)
		var lines []string
		for _, key := range tt.want {
			lines = append(lines, i18n.Format("en", "check/"+key))
		}
		wait(ctx, t, fmt.Sprintf(`Array.from(document.querySelectorAll("#verdict h2 ~ p"), p => p.textContent).join() === %q`, strings.Join(lines, ",")))
	}
}

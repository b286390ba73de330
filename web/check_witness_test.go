//go:build browser

package web_test

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"filippo.io/torchwood"
	"github.com/chromedp/chromedp"
	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/proof/merkle"
	"pinfold/internal/testkit/browsertest"
)

func witnessSigner(t *testing.T, name string, seed byte) *torchwood.CosignatureSigner {
	t.Helper()
	s, err := torchwood.NewCosignatureSigner(name, ed25519.NewKeyFromSeed(append(make([]byte, 31), seed)))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// cosignedCertificate signs a golden certificate's checkpoint again, under a unique origin and with the witnesses' cosignatures.
// It returns the new checkpoint key in both forms.
func cosignedCertificate(t *testing.T, witnesses ...note.Signer) (certificate, key, originKey string) {
	t.Helper()
	certificate = readData(t, "golden-1-short.json")
	var file struct {
		Checkpoint string `json:"checkpoint"`
	}
	golden, err := merkle.NewVerifier(readData(t, "golden-1.pub"), "")
	if err := errors.Join(err, json.Unmarshal([]byte(certificate), &file)); err != nil {
		t.Fatal(err)
	}
	c, openErr := merkle.OpenCheckpoint(file.Checkpoint, "", note.VerifierList(golden))
	c.Epoch, c.LogID = 2, "0123456789abcdef"
	private, key, keyErr := merkle.GenerateKey(c.Games)
	signer, _, signerErr := merkle.NewSigner(private, c.Games)
	renamed, renameErr := c.Log().Signer(signer, key)
	originKey, err = c.Log().Key(key)
	if err := errors.Join(openErr, keyErr, signerErr, renameErr, err); err != nil {
		t.Fatal(err)
	}
	text, err := c.SignWith(signer, append([]note.Signer{renamed}, witnesses...)...)
	if err != nil {
		t.Fatal(err)
	}
	escape := strings.NewReplacer("\n", `\n`).Replace
	return strings.Replace(certificate, escape(file.Checkpoint), escape(text), 1), key, originKey
}

// forger has a witness's name and key hash, but signs with another key.
type forger struct {
	note.Signer
	other note.Signer
}

func (f forger) Sign(message []byte) ([]byte, error) { return f.other.Sign(message) }

func TestCheckWitnesses(t *testing.T) {
	a, b, c, alias := witnessSigner(t, "a.example", 1), witnessSigner(t, "b.example", 2), witnessSigner(t, "c.example", 3), witnessSigner(t, "alias.example", 1)
	certificate, key, originKey := cosignedCertificate(t, a, alias, b, forger{c, a})
	keyA, keyB, keyC, keyAlias := a.Verifier().String(), b.Verifier().String(), c.Verifier().String(), alias.Verifier().String()
	address := startGateway(t, key)
	ctx := startBrowser(t)
	console := chromedp.Console(ctx)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		t.Fatal(err)
	}
	start := func(lang string) {
		open(ctx, t, address+"/check?lang="+lang)
		wait(ctx, t, `!document.querySelector("main").hidden`)
		browsertest.Attach(ctx, t).Click("#witnessing > summary")
		enter(ctx, t, "#text", certificate)
	}
	shows := func(kind, text string) {
		t.Helper()
		wait(ctx, t, fmt.Sprintf(`document.querySelector("#verdict[class='%s']:not([hidden]) header")?.innerText.includes(%q)`, kind, text))
	}
	start("en")
	verdictIs(ctx, t, "word", "Confirmed by this site")
	wait(ctx, t, `!document.querySelector("#verdict").innerText.includes("Witnesses")`) // keys never come from the certificate
	enter(ctx, t, "#key", originKey)
	verdictIs(ctx, t, "holds", "This certificate is valid")
	enter(ctx, t, "#key", key)
	for _, tt := range []struct{ keys, quorum, kind, text string }{
		{keyA + "\n" + keyB, "", "holds", "2 of 2 (a.example, b.example)"},
		{keyA + "," + keyB + "," + keyC, "", "broken", "2 of 3. You require 3"},
		{"# trusted\n" + keyA[:30] + "\n" + keyA[30:] + " " + keyB + " " + keyC, " ２", "holds", "pinfold/tokyo2020/2/0123456789abcdef"},
		{keyA + " " + keyA + " " + keyAlias + " " + keyC, "2", "broken", "1 of 2. You require 2"},
	} {
		enter(ctx, t, "#witnesses", tt.keys)
		enter(ctx, t, "#quorum", tt.quorum)
		shows(tt.kind, tt.text)
	}
	for _, tt := range []struct{ keys, quorum, field string }{
		{keyA + " " + keyAlias, "2", "quorum"},
		{key, "", "witnesses"},
		{keyA, "0", "quorum"},
		{keyA[:len(keyA)-1], "", "witnesses"},
		{"", "1", "quorum"},
		{"# witness " + keyA, "", "witnesses"},
	} {
		enter(ctx, t, "#witnesses", tt.keys)
		enter(ctx, t, "#quorum", tt.quorum)
		wait(ctx, t, fmt.Sprintf(`document.querySelector("#%s").ariaInvalid === "true" && document.querySelector("#witness-wrong").textContent !== "" &&
			document.querySelector("#verdict").hidden`, tt.field))
	}
	for _, lang := range []string{"en", "ja", "fr"} {
		start(lang)
		enter(ctx, t, "#witnesses", keyA+"\n"+keyB+"\n"+keyC)
		shows("broken", "3")
		enter(ctx, t, "#quorum", "2")
		shows("word", "a.example, b.example")
		checkManners(ctx, t, lang)
	}
	checkSilent(ctx, t, console)
}

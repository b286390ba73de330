package witness

import (
	"slices"
	"strings"
	"testing"

	"pinfold/internal/proof/merkle"
)

// signed is a checkpoint with a signature of an unknown key.
const signed = "pinfold/games/1/0123456789abcdef\n3\n47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\n\n— pinfold/games AAAAAAAA\n"

var keyA, keyB = keyOf(signerOf("a.example", 1)).String(), keyOf(signerOf("b.example/w", 2)).String()

func TestList(t *testing.T) {
	want := "https://a.example/p=" + keyA + ",http://127.0.0.1:7380=" + keyB
	for _, text := range []string{
		want,
		want + "," + want,
		" https://a.example/p/ " + keyA + "\n'http://127.0.0.1:7380/add-checkpoint'," + keyB + ",",
		"https://a.example/p= " + keyA[:30] + "\n" + keyA[30:] + ", http://127.0.0.1:7380/=" + keyB,
	} {
		var l List
		if err := l.UnmarshalText([]byte(text)); err != nil || l.String() != want {
			t.Errorf("%q: got %s, %v", text, l, err)
		}
	}
}

func TestListErrors(t *testing.T) {
	private, public, err := merkle.GenerateKey("games")
	if err != nil {
		t.Fatal(err)
	}
	const url = "https://a.example="
	for text, want := range map[string]string{
		"https://a.example":      "key is missing",
		keyA:                     "URL must come first",
		"a.example=" + keyA:      "start with https://",
		url + "secret":           "name+hash+key",
		url + keyA[:len(keyA)-4]: "incomplete",
		url + "c" + keyA:         "does not match its hash",
		url + public:             "a log's key",
		url + private:            "private key",
		url + keyA + "," + url + keyOf(signerOf("c.example", 1)).String(): "same name or key",
	} {
		err := new(List).UnmarshalText([]byte(text))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "PRIVATE") {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestPolicy(t *testing.T) {
	a, b, alias := signerOf("a.example", 1), signerOf("b.example/w", 2), signerOf("alias.example", 1)
	keys := must(ParseKeys("# trusted\n" + keyA + "\n" + keyB + " " + keyA + "," + alias.Verifier().String()))
	all, one := must(NewPolicy(keys, 0)), must(NewPolicy(keys, 1))
	if _, err := NewPolicy(keys, 3); err == nil || all.Trusted != 2 || all.Quorum != 2 {
		t.Fatalf("two distinct keys: got %+v, and %v for a quorum of 3", all, err)
	}
	forged := cosign(b, strings.Replace(signed, "\n3\n", "\n4\n", 1))
	for name, tt := range map[string]struct {
		lines string
		want  []string
	}{
		"none":              {"", nil},
		"both":              {cosign(b, signed) + cosign(a, signed), []string{"a.example", "b.example/w"}},
		"one twice":         {cosign(a, signed) + cosign(a, signed), []string{"a.example"}},
		"one by two names":  {cosign(a, signed) + cosign(alias, signed), []string{"a.example"}},
		"only by its alias": {cosign(alias, signed), []string{"alias.example"}},
		"one forged":        {forged + cosign(a, signed), []string{"a.example"}},
		"an impostor":       {cosign(signerOf("a.example", 3), signed), nil},
	} {
		names, enough := all.Cosigners(signed + tt.lines)
		_, some := one.Cosigners(signed + tt.lines)
		if !slices.Equal(names, tt.want) || enough != (len(tt.want) == 2) || some != (len(tt.want) > 0) {
			t.Errorf("%s: got %v, all %t, one %t: want %v", name, names, enough, some, tt.want)
		}
	}
}

func FuzzList(f *testing.F) {
	f.Add("https://a.example=" + keyA + ",http://b.example/x " + keyB)
	f.Add("https://a.example=")
	f.Fuzz(func(t *testing.T, text string) {
		var l, again List
		if l.UnmarshalText([]byte(text)) != nil {
			return
		}
		if err := again.UnmarshalText([]byte(l.String())); err != nil || len(again) != len(l) {
			t.Errorf("%q is read as %s, and that as %s, %v", text, l, again, err)
		}
	})
}

func FuzzParseKeys(f *testing.F) {
	f.Add("# two\n" + keyA + "\n" + keyB[:20] + " " + keyB[20:])
	f.Fuzz(func(t *testing.T, text string) {
		keys, _ := ParseKeys(text)
		for _, k := range keys {
			if again, err := ParseKey(k.String()); err != nil || again.public != k.public {
				t.Errorf("%q has the key %s, which is read as %v, %v", text, k, again, err)
			}
		}
	})
}

package access_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"pinfold/internal/security/access"
)

// TestSavedFolder checks that the files of a secrets directory mean the same after an editor has saved them.
func TestSavedFolder(t *testing.T) {
	for name, save := range map[string]func(string) string{
		"BOM and CRLF":     func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
		"no final newline": strings.TrimSpace,
		"blank lines":      func(s string) string { return "\n" + strings.ReplaceAll(s, "\n", " \n\n") },
		"wrapped":          strings.NewReplacer("Z ", "Z\n").Replace,
	} {
		clean, saved := folder(t), folder(t)
		for _, file := range []string{"ticket.key", "token.key", "operator.pub", "operator.denied"} {
			content, err := os.ReadFile(filepath.Join(clean, file))
			if err != nil {
				t.Fatal(err)
			}
			write(t, saved, file, save(string(content)))
		}
		var secrets []access.Secrets
		for _, dir := range []string{clean, saved} {
			if err := access.Deny(dir, access.Denial{Token: access.TokenID{7}}); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			f, err := access.OpenFolder(dir)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			secrets = append(secrets, f.Secrets())
		}
		if !reflect.DeepEqual(secrets[0], secrets[1]) {
			t.Errorf("%s: the secrets differ", name)
		}
	}
}

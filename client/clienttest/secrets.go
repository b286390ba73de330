package clienttest

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"pinfold/internal/security/access"
)

// keys are the secrets that gateways share, and the key of their operators.
type keys struct {
	access.Secrets
	operators access.OperatorKey
}

// secrets returns those of every Gateway. They are made once, since it takes a folder.
var secrets = sync.OnceValue(func() (k keys) {
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	path, err := os.MkdirTemp("", "secrets")
	must(err)
	defer os.RemoveAll(path)
	must(access.MakeFolder(path, time.Now()))
	folder, err := access.OpenFolder(path)
	must(err)
	k.Secrets = folder.Secrets()
	k.operators, err = access.ReadOperatorKey(filepath.Join(path, access.OperatorKeyFile))
	must(err)
	return k
})

package certs

import (
	"io/fs"
	"os"
	"regexp"
	"strconv"
)

// logStream matches the log's stream in accounts.conf, which names it in every release.
var logStream = regexp.MustCompile(`\bPINFOLD_[a-z0-9-]+_(\d+)\b`)

// EpochIn returns the epoch for which Make last wrote the NATS configuration in a directory, or 0 if there is no configuration.
func EpochIn(path string) (epoch uint32, err error) {
	dir := os.DirFS(path)
	names, _ := fs.Glob(dir, "nats/*/accounts.conf") // the pattern is valid
	for _, name := range names {
		accounts, err := fs.ReadFile(dir, name)
		if err != nil {
			return 0, err
		}
		if found := logStream.FindSubmatch(accounts); found != nil {
			n, _ := strconv.ParseUint(string(found[1]), 10, 32)
			epoch = max(epoch, uint32(n)) // a server that has left the cluster keeps an older file
		}
	}
	return epoch, nil
}

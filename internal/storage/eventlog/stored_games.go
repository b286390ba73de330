package eventlog

import (
	"io/fs"
	"os"
	"path"
	"slices"
)

// StoredGames returns the ids of the Games that have a log in an embedded server's directory. It only lists files, so the server may be
// running or stopped. An unreadable directory has none.
func StoredGames(dir string) (games []string) {
	streams, _ := fs.Glob(os.DirFS(dir), "jetstream/*/streams/"+streamPrefix+"*") // the pattern is valid
	for _, stream := range streams {
		if id, ok := gamesOf(path.Base(stream)); ok {
			games = append(games, id)
		}
	}
	slices.Sort(games)
	return slices.Compact(games)
}

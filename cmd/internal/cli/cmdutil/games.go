package cmdutil

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/storage/eventlog"
)

// GamesAt returns the value of --games if anything set it, and otherwise the id that the gateway reports.
func (s *Env) GamesAt(gateway *client.Gateway, flag string) (string, error) {
	if s.Source("games") != "default" {
		return flag, nil
	}
	games, err := gateway.Games(s.Ctx)
	if status.Code(err) == codes.Unimplemented { // a server that offers only the audit service
		return flag, nil
	}
	if err != nil {
		return "", err
	}
	return games.GetGames(), eventlog.CheckGames(games.GetGames())
}

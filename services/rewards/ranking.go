package rewards

import (
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/ranking"
	"pinfold/internal/domain/roster"
)

// board is the ranking of the wearers who have a friend and are not erased. The score is the friend count.
var board = ranking.Board{Index: ranks, Counts: counts}

// Place is one wearer's entry on the leaderboard. Its Score is the wearer's friend count.
type Place = ranking.Place

// Leaderboard returns a page of at most limit leaderboard entries, highest friend count first. Pass the zero [Place] as after for the first
// page. For the next page, pass the last entry of the previous page. Only its Score and Wearer are used, so paging works even if that
// wearer has since moved.
func Leaderboard(r kv.Reader, after Place, limit int) []Place { return board.Page(r, after, limit) }

// Rank returns the wearer's entry on the leaderboard. It returns false if the wearer has no friends or has been erased.
func Rank(r kv.Reader, w fact.WearerID) (Place, bool) {
	friends := recordOf(r, w).friends
	if friends == 0 || roster.Erased(r, w) {
		return Place{}, false
	}
	return Place{Rank: board.Rank(r, friends), Score: friends, Wearer: w}, true
}

// Neighbours returns the wearer's leaderboard entry with up to n entries on each side, in leaderboard order. It returns nil if the wearer
// has no friends or has been erased.
func Neighbours(r kv.Reader, w fact.WearerID, n int) []Place {
	own, ok := Rank(r, w)
	if !ok {
		return nil
	}
	return board.Around(r, w, own.Score, n)
}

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

// Leaderboard returns one page of the leaderboard, highest friend count first. The page has at most limit entries. The "after" argument is
// the page cursor: the zero [Place] for the first page, or the previous page's last entry. Only after.Score and after.Wearer are used, so
// paging works even if that wearer's rank has since changed.
func Leaderboard(r kv.Reader, after Place, limit int) []Place { return board.Page(r, after, limit) }

// Rank returns the wearer's entry on the leaderboard. It returns false if the wearer has no friends or has been erased.
func Rank(r kv.Reader, w fact.WearerID) (Place, bool) {
	friends := recordOf(r, w).friends
	if friends == 0 || roster.Erased(r, w) {
		return Place{}, false
	}
	return Place{Rank: board.Rank(r, friends), Score: friends, Wearer: w}, true
}

// Neighbours returns the part of the leaderboard around wearer w: up to n entries above w, the entry for w, and up to n entries below. It
// returns nil if w has no friends or has been erased.
func Neighbours(r kv.Reader, w fact.WearerID, n int) []Place {
	own, ok := Rank(r, w)
	if !ok {
		return nil
	}
	return board.Around(r, w, own.Score, n)
}

package peer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// Awards are numbers in the databases: 1 to 33 are backgrounds in the order in which they are unlocked, and medals follow this one.
const noMedal = 100

// books are all that a store keeps for good.
type books struct {
	friends map[int32][]int32 // of each person who has one
	awards  map[int32][]int32
	board   []place // as the leaderboard has them, from the top
}

// place is one on the leaderboard.
type place struct{ person, friends int32 }

// check returns an error unless the books are those of so many friendships.
func (b *books) check(friendships int) error {
	in, sides := rules.Tokyo2020(), 0
	for person, friends := range b.friends {
		sides += len(friends)
		slices.Sort(friends)
		slices.Sort(b.awards[person])
		if due := awardsDue(in, uint32(len(friends))); !slices.Equal(b.awards[person], due) {
			return fmt.Errorf("person %d with %d friends has the awards %v, want %v", person, len(friends), b.awards[person], due)
		}
	}
	if sides != 2*friendships {
		return fmt.Errorf("all have %d friends together, want %d", sides, 2*friendships)
	}
	for person, friends := range b.friends {
		for _, friend := range friends {
			if _, mutual := slices.BinarySearch(b.friends[friend], person); !mutual || friend == person {
				return fmt.Errorf("person %d has the friend %d, who has not", person, friend)
			}
		}
		if len(slices.Compact(friends)) != len(friends) {
			return fmt.Errorf("person %d has a friend twice", person)
		}
	}
	return errors.Join(b.checkAwards(), b.checkBoard())
}

// checkAwards returns an error if somebody without friends has an award.
func (b *books) checkAwards() error {
	for person, awards := range b.awards {
		if len(b.friends[person]) == 0 {
			return fmt.Errorf("person %d without friends has the awards %v", person, awards)
		}
	}
	return nil
}

// checkBoard returns an error unless all who have friends stand on the leaderboard, in the order of their number.
func (b *books) checkBoard() error {
	if len(b.board) != len(b.friends) {
		return fmt.Errorf("%d stand on the leaderboard, and %d have friends", len(b.board), len(b.friends))
	}
	seen := make(map[int32]bool, len(b.board))
	for _, p := range b.board {
		if seen[p.person] || int(p.friends) != len(b.friends[p.person]) {
			return fmt.Errorf("person %d with %d friends stands on the leaderboard with %d, or twice", p.person, len(b.friends[p.person]), p.friends)
		}
		seen[p.person] = true
	}
	if !slices.IsSortedFunc(b.board, func(x, y place) int { return cmp.Compare(y.friends, x.friends) }) {
		return errors.New("the leaderboard is not in order")
	}
	return nil
}

// awardsDue returns the awards of a person with so many friends, as Pinfold itself has it.
func awardsDue(in fact.Rules, friends uint32) (due []int32) {
	for i := range rules.BackgroundsDue(in, friends) {
		due = append(due, int32(i+1))
	}
	for _, m := range fact.Medals() {
		if rules.MedalDue(in, m, friends) {
			due = append(due, noMedal+int32(m))
		}
	}
	return due
}

// faceOf returns the face of a person with these friends and awards.
func faceOf(friends uint32, awards []int32) Face {
	f := Face{Friends: friends}
	for _, award := range awards {
		if award > noMedal {
			f.Medal = max(f.Medal, fact.Medal(award-noMedal))
		} else {
			f.Backgrounds++
		}
	}
	return f
}

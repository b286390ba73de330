package wall_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/wall"
)

// BenchmarkViewing tells one who looks what a busy quarter of a second has changed, 25 taps among 2,000 people; and, for one who comes, all
// of their 10,000 friendships.
func BenchmarkViewing(b *testing.B) {
	w, random := wall.New(rand.New(rand.NewPCG(1, 1))), rand.New(rand.NewPCG(1, 2))
	name := func(i int) fact.WearerID { return id(fmt.Sprintf("%04d", i)) }
	for i := range 2000 {
		w.Step(fact.Entry{Record: fact.Record{Fact: fact.PinPaired{Wearer: name(i)}}})
		w.Allow(name(i), wall.Card{Name: "Somebody with a name", Organisation: "Atlantis"})
	}
	meet := func(taps int) {
		for range taps {
			one, other := random.IntN(2000), random.IntN(2000)
			w.Step(fact.Entry{Stored: 1.7e12, Record: fact.Record{Fact: fact.FriendshipFormed{Lo: name(min(one, other)), Hi: name(max(one, other))}}})
		}
	}
	meet(10_000)
	w.Next()
	whole := w.Whole()
	meet(25)
	change, _ := w.Next()
	var viewing wall.Viewing
	for range viewing.Messages(whole) {
	}
	for _, bench := range []struct {
		name   string
		change wall.Change
	}{{"Frame", change}, {"Whole", whole}} {
		b.Run(bench.name, func(b *testing.B) {
			b.ReportAllocs()
			size := 0
			for b.Loop() {
				size = 0
				for m := range viewing.Messages(bench.change) {
					text, err := proto.Marshal(m)
					if err != nil {
						b.Fatal(err)
					}
					size += len(text)
				}
			}
			b.ReportMetric(float64(size), "bytes")
		})
	}
}

package evidence_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/evidence"
)

func TestTimelineOfTrading(t *testing.T) {
	w := newWorld(t, easyRules())
	anaPin, benPin, cleoPin := w.wearer(), w.wearer(), w.wearer()
	w.meet(anaPin, benPin)
	ana, ben, cleo := wearerOf(anaPin), wearerOf(benPin), wearerOf(cleoPin)
	names := map[fact.WearerID]string{ana: "Ana", ben: "Ben", cleo: "Cleo"}
	common, place := fact.Copy{Edition: 101, Number: 1}, fact.Copy{Edition: 900, Number: 1}
	offer := func(from, to fact.WearerID, c fact.Copy, wanted fact.EditionID) fact.Seq {
		seq := w.next
		w.add(fact.CopyOffered{Wearer: from, Friend: to, Copy: c, Wanted: wanted})
		return seq
	}
	w.add(fact.EditionsAdopted{Editions: fact.Editions{
		Packs: fact.Packs{Size: 1, Waiting: 1, PerDay: 1},
		List:  []fact.Edition{{ID: 101, Series: 1, Weight: 1}, {ID: 900, Limit: 1, Appearance: fact.Appearance{Name: [32]byte{1}, Art: [32]byte{2}}}},
	}})
	w.add(fact.PackOpened{Wearer: ana, Pack: 1})
	w.add(fact.PackOpened{Wearer: ana, Pack: 2})
	w.add(fact.PlaceVisited{Wearer: ben, Edition: 900})
	w.add(fact.PlaceVisited{Wearer: ana, Edition: 900})
	w.meet(anaPin, cleoPin)
	declined := offer(ana, ben, common, 0)
	w.add(fact.OfferAnswered{Wearer: ben, Offer: declined})
	w.add(fact.OfferAnswered{Wearer: ben, Offer: offer(ana, ben, common, 900), Accept: true})
	offer(ana, cleo, common, 0)
	w.add(fact.OfferAnswered{Wearer: cleo, Offer: offer(ana, cleo, place, 0), Accept: true})
	w.add(fact.OfferAnswered{Wearer: ben, Offer: declined, Accept: true})

	for _, tt := range []struct {
		of   evidence.Of
		want []string
	}{
		{of(anaPin), []string{
			"COPY_FROM_PACK  Opened a pack and received copy 101/1.",
			"PACK_REFUSED  A pack was not opened: no pack was waiting.",
			"VISIT_REFUSED  Place 900 gave no pin: no copy was left.",
			"OFFER_SENT Ben Offered copy 101/1 as a gift.",
			"OFFER_ENDED Ben The offer of copy 101/1 as a gift ended: the recipient declined it.",
			"OFFER_SENT Ben Offered copy 101/1 for a copy of edition 900.",
			"SWAPPED Ben Gave copy 101/1 and received copy 900/1.",
			"TRADE_REFUSED Cleo The offer of copy 101/1 as a gift was refused: the sender no longer owned the copy.",
			"OFFER_SENT Cleo Offered copy 900/1 as a gift.",
			"GIFT_GIVEN Cleo Gave away copy 900/1.",
		}},
		{of(cleoPin), []string{"OFFER_RECEIVED Ana Was offered copy 900/1 as a gift.", "GIFT_RECEIVED Ana Received copy 900/1 as a gift."}},
		{evidence.Of{Copy: place}, []string{
			"COPY_FROM_PLACE Ben Visited a place and received copy 900/1.",
			"SWAPPED Ana Gave copy 101/1 and received copy 900/1.",
			"GIFT_RECEIVED Cleo Received copy 900/1 as a gift.",
		}},
		{evidence.Of{Copy: fact.Copy{Edition: 900, Number: 2}}, nil},
	} {
		events, err := evidence.Timeline(t.Context(), w.view, w.log, tt.of, 0, 100)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, e := range slices.Backward(events) {
			if e.Kind == evidence.AboutTrading {
				got = append(got, fmt.Sprint(strings.TrimPrefix(e.Detail.GetType().String(), "EVENT_TYPE_"), " ", names[e.Other], " ", e.Text))
			}
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%+v: got\n%s\nwant\n%s", tt.of, strings.Join(got, "\n"), strings.Join(tt.want, "\n"))
		}
	}
	last, err := evidence.Timeline(t.Context(), w.view, w.log, of(benPin), 0, 1)
	if want := fmt.Sprintf("The answer to the offer at sequence %d was refused: the offer had ended.", declined); err != nil || last[0].Text != want {
		t.Errorf("got %+v, %v, want %q", last, err, want)
	}
	if got := w.collect(ana, medal(fact.Bronze)); len(got.Friendships) != 2 {
		t.Errorf("a medal that was earned between trades rests on %+v", got.Friendships)
	}
}

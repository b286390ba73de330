package rewards

import (
	"fmt"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/services/rewards/trading"
)

// trade runs a transcript's trading command, and reports whether the line is one. A COPY is EDITION/NUMBER.
//
//	editions ID:WEIGHT:LIMIT...        adopts packs of two, one a day. A weight of 0 makes a place
//	open WEARER PACK DAY, visit WEARER EDITION
//	offer WEARER FRIEND COPY WANTED    the offer's id is its sequence
//	accept WEARER OFFER, decline WEARER OFFER
//	pins WEARER
func (p *player) trade(command string, args []string) bool {
	number := func(s string) uint32 { return uint32(p.number(s)) }
	switch command {
	case "editions":
		f := fact.EditionsAdopted{Editions: fact.Editions{Packs: fact.Packs{Size: 2, Waiting: 3, PerDay: 1}}}
		for _, arg := range args {
			n := strings.Split(arg, ":")
			f.Editions.List = append(f.Editions.List, fact.Edition{
				ID: fact.EditionID(number(n[0])), Series: min(number(n[1]), 1), Weight: number(n[1]), Limit: number(n[2]),
			})
		}
		p.world.read(func(r kv.Reader) { _, f.After = trading.InForce(r) })
		p.fold(f)
	case "open":
		p.fold(fact.PackOpened{Wearer: wearer(args[0]), Pack: number(args[1]), Day: fact.Day(number(args[2])), Random: wearer(args[0] + args[1])})
	case "visit":
		p.fold(fact.PlaceVisited{Wearer: wearer(args[0]), Edition: fact.EditionID(number(args[1]))})
	case "offer":
		edition, n, _ := strings.Cut(args[2], "/")
		p.printf("offer %d: ", len(p.world.log)+1)
		p.fold(fact.CopyOffered{
			Wearer: wearer(args[0]), Friend: wearer(args[1]), Copy: fact.Copy{Edition: fact.EditionID(number(edition)), Number: number(n)},
			Wanted: fact.EditionID(number(args[3])),
		})
	case "accept", "decline":
		p.fold(fact.OfferAnswered{Wearer: wearer(args[0]), Offer: fact.Seq(number(args[1])), Accept: command == "accept"})
	case "pins":
		p.world.read(func(r kv.Reader) {
			packs, _, _ := trading.PacksOf(r, wearer(args[0]), 0)
			p.printf("%v, packs: %d, offers: %d\n", trading.CopiesOf(r, wearer(args[0])), packs, len(trading.OffersOf(r, wearer(args[0]))))
		})
	default:
		return false
	}
	return true
}

func tellTrade(f fact.Fact) (about, text string) {
	switch f := f.(type) {
	case fact.CopyIssued:
		return nameOf(f.Wearer), fmt.Sprintf("gets %v", f.Copy)
	case fact.CopiesTraded:
		return nameOf(f.From), fmt.Sprintf("gives %v to %s for %v", f.Given, nameOf(f.To), f.Returned)
	case fact.OfferEnded:
		return nameOf(f.From), fmt.Sprintf("offer %d ends: %v", f.Offer, f.Ending)
	case fact.TradeRefused:
		if f.Wearer == (fact.WearerID{}) {
			return "edition", fmt.Sprintf("%d refused: %v", f.Edition, f.Refusal)
		}
		return nameOf(f.Wearer), fmt.Sprintf("refused: %v", f.Refusal)
	}
	return "", fmt.Sprintf("%#v", f)
}

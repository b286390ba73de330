package eventlog

import (
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	logv1 "pinfold/proto/pinfold/log/v1"
)

func tradingToProto(f fact.Fact) (*logv1.Fact, error) {
	var b logv1.Fact_builder
	var err error
	switch f := f.(type) {
	case fact.EditionsAdopted:
		err = rules.CheckEditions(f.Editions)
		b.EditionsAdopted = ordered(&err, f.Order, EditionsToProto(f.Editions, f.After))
	case fact.PackOpened:
		b.PackOpened = ordered(&err, f.Order, logv1.PackOpened_builder{
			Wearer: f.Wearer[:], Pack: f.Pack, Day: int32(f.Day), Random: f.Random[:], Early: f.Early,
		}.Build())
	case fact.PlaceVisited:
		b.PlaceVisited = ordered(&err, f.Order, logv1.PlaceVisited_builder{Wearer: f.Wearer[:], Edition: uint32(f.Edition), Day: int32(f.Day)}.Build())
	case fact.CopyOffered:
		b.CopyOffered = ordered(&err, f.Order, logv1.CopyOffered_builder{
			Wearer: f.Wearer[:], Friend: f.Friend[:], Copy: CopyToProto(f.Copy), Wanted: uint32(f.Wanted),
		}.Build())
	case fact.OfferAnswered:
		b.OfferAnswered = ordered(&err, f.Order, logv1.OfferAnswered_builder{Wearer: f.Wearer[:], Offer: uint64(f.Offer), Accept: f.Accept}.Build())
	case fact.CopyIssued:
		b.CopyIssued = logv1.CopyIssued_builder{Wearer: f.Wearer[:], Copy: CopyToProto(f.Copy), Series: f.Series, Limit: f.Limit}.Build()
	case fact.CopyReceived:
		b.CopyReceived = logv1.CopyReceived_builder{
			Wearer: f.Wearer[:], Copy: CopyToProto(f.Copy), Limit: f.Limit, Appearance: appearanceToProto(f.Appearance),
		}.Build()
	case fact.CopiesTraded:
		b.CopiesTraded = logv1.CopiesTraded_builder{
			Offer: uint64(f.Offer), Sender: f.From[:], Recipient: f.To[:], Given: CopyToProto(f.Given), Returned: CopyToProto(f.Returned),
		}.Build()
	case fact.OfferEnded:
		b.OfferEnded = logv1.OfferEnded_builder{
			Offer: uint64(f.Offer), Sender: f.From[:], Recipient: f.To[:], Ending: number[logv1.OfferEnding](&err, f.Ending),
		}.Build()
	case fact.TradeRefused:
		b.TradeRefused = logv1.TradeRefused_builder{
			Wearer: f.Wearer[:], Edition: uint32(f.Edition), Refusal: number[logv1.TradeRefusal](&err, f.Refusal),
		}.Build()
	default:
		return nil, fmt.Errorf("%T is not a fact", f)
	}
	return b.Build(), err
}

func (d *decoder) trading(m *logv1.Fact) fact.Fact {
	switch m.WhichFact() {
	case logv1.Fact_EditionsAdopted_case:
		p := m.GetEditionsAdopted()
		f := fact.EditionsAdopted{Editions: EditionsFromProto(p), After: fact.Seq(p.GetAfter()), Order: d.order(p)}
		if err := rules.CheckEditions(f.Editions); err != nil {
			d.fail("editions: %w", err)
		}
		for _, e := range p.GetEditions() {
			d.appearance(e.GetAppearance())
		}
		return f
	case logv1.Fact_PackOpened_case:
		p := m.GetPackOpened()
		return fact.PackOpened{
			Wearer: d.wearer("wearer", p.GetWearer()), Pack: p.GetPack(), Day: fact.Day(p.GetDay()),
			Random: fixed[[16]byte](d, "random", p.GetRandom()), Early: p.GetEarly(), Order: d.order(p),
		}
	case logv1.Fact_PlaceVisited_case:
		p := m.GetPlaceVisited()
		return fact.PlaceVisited{Wearer: d.wearer("wearer", p.GetWearer()), Edition: fact.EditionID(p.GetEdition()), Day: fact.Day(p.GetDay()), Order: d.order(p)}
	case logv1.Fact_CopyOffered_case:
		p := m.GetCopyOffered()
		return fact.CopyOffered{
			Wearer: d.wearer("wearer", p.GetWearer()), Friend: d.wearer("friend", p.GetFriend()), Copy: CopyFromProto(p.GetCopy()),
			Wanted: fact.EditionID(p.GetWanted()), Order: d.order(p),
		}
	case logv1.Fact_OfferAnswered_case:
		p := m.GetOfferAnswered()
		return fact.OfferAnswered{Wearer: d.wearer("wearer", p.GetWearer()), Offer: fact.Seq(p.GetOffer()), Accept: p.GetAccept(), Order: d.order(p)}
	case logv1.Fact_CopyIssued_case:
		p := m.GetCopyIssued()
		return fact.CopyIssued{Wearer: d.wearer("wearer", p.GetWearer()), Copy: CopyFromProto(p.GetCopy()), Series: p.GetSeries(), Limit: p.GetLimit()}
	case logv1.Fact_CopyReceived_case:
		p := m.GetCopyReceived()
		return fact.CopyReceived{
			Wearer: d.wearer("wearer", p.GetWearer()), Copy: CopyFromProto(p.GetCopy()), Limit: p.GetLimit(), Appearance: d.appearance(p.GetAppearance()),
		}
	case logv1.Fact_CopiesTraded_case:
		p := m.GetCopiesTraded()
		return fact.CopiesTraded{
			Offer: fact.Seq(p.GetOffer()), From: d.wearer("sender", p.GetSender()), To: d.wearer("recipient", p.GetRecipient()),
			Given: CopyFromProto(p.GetGiven()), Returned: CopyFromProto(p.GetReturned()),
		}
	case logv1.Fact_OfferEnded_case:
		p := m.GetOfferEnded()
		return fact.OfferEnded{
			Offer: fact.Seq(p.GetOffer()), From: d.wearer("sender", p.GetSender()), To: d.wearer("recipient", p.GetRecipient()),
			Ending: enum[fact.OfferEnding](d, "ending", p.GetEnding()),
		}
	case logv1.Fact_TradeRefused_case:
		p := m.GetTradeRefused()
		return fact.TradeRefused{
			Wearer: d.wearer("wearer", p.GetWearer()), Edition: fact.EditionID(p.GetEdition()), Refusal: enum[fact.TradeRefusal](d, "refusal", p.GetRefusal()),
		}
	default:
		d.fail("no decoder for fact %v", m.WhichFact())
		return fact.TimePassed{}
	}
}

func (d *decoder) appearance(m *logv1.Appearance) fact.Appearance {
	if m == nil {
		return fact.Appearance{}
	}
	return fact.Appearance{Name: fixed[[32]byte](d, "appearance.name", m.GetName()), Art: fixed[[32]byte](d, "appearance.art", m.GetArt())}
}

func appearanceToProto(a fact.Appearance) *logv1.Appearance {
	if !a.Recorded() {
		return nil
	}
	return logv1.Appearance_builder{Name: a.Name[:], Art: a.Art[:]}.Build()
}

// CopyToProto returns nil for the zero copy.
func CopyToProto(c fact.Copy) *logv1.Copy {
	if c == (fact.Copy{}) {
		return nil
	}
	return logv1.Copy_builder{Edition: uint32(c.Edition), Number: c.Number}.Build()
}

// CopyFromProto is the inverse of [CopyToProto].
func CopyFromProto(m *logv1.Copy) fact.Copy {
	return fact.Copy{Edition: fact.EditionID(m.GetEdition()), Number: m.GetNumber()}
}

// EditionsToProto returns the rules of trading in the form that the log stores, without their author.
func EditionsToProto(e fact.Editions, after fact.Seq) *logv1.EditionsAdopted {
	b := logv1.EditionsAdopted_builder{PackSize: e.Packs.Size, WaitingPacks: e.Packs.Waiting, PacksPerDay: e.Packs.PerDay, Off: e.Off, After: uint64(after)}
	if p := e.Pacing; p.On() {
		b.Pacing = logv1.Pacing_builder{Attendees: p.Attendees, FirstDay: int32(p.First), LastDay: int32(p.Last)}.Build()
	}
	for _, one := range e.List {
		b.Editions = append(b.Editions, logv1.EditionRules_builder{
			Id: uint32(one.ID), Series: one.Series, Limit: one.Limit, Weight: one.Weight, FirstDay: int32(one.First), LastDay: int32(one.Last),
			Appearance: appearanceToProto(one.Appearance),
		}.Build())
	}
	return b.Build()
}

// EditionsFromProto is the inverse of [EditionsToProto]. It checks nothing.
func EditionsFromProto(m *logv1.EditionsAdopted) fact.Editions {
	e := fact.Editions{Off: m.GetOff(), Packs: fact.Packs{Size: m.GetPackSize(), Waiting: m.GetWaitingPacks(), PerDay: m.GetPacksPerDay()}}
	p := m.GetPacing()
	e.Pacing = fact.Pacing{Attendees: p.GetAttendees(), First: fact.Day(p.GetFirstDay()), Last: fact.Day(p.GetLastDay())}
	for _, one := range m.GetEditions() {
		e.List = append(e.List, fact.Edition{
			ID: fact.EditionID(one.GetId()), Series: one.GetSeries(), Limit: one.GetLimit(), Weight: one.GetWeight(),
			First: fact.Day(one.GetFirstDay()), Last: fact.Day(one.GetLastDay()), Appearance: new(decoder).appearance(one.GetAppearance()),
		})
	}
	return e
}

package eventtest

import gatewayv1 "pinfold/proto/pinfold/gateway/v1"

// EditPaced returns the request that saves changes with pacing for so many attendees, or for the saved number if that is 0. Before the
// first save, it turns on the default series.
func (b TradingBoard) EditPaced(attendees uint32, changes ...func(*gatewayv1.Editions)) *gatewayv1.SaveTradingRequest {
	b.T.Helper()
	const paced = gatewayv1.Draw_DRAW_PACED
	setup := b.Get(0)
	if !setup.GetAdopted() {
		var err error
		setup, err = b.GetTrading(b.T.Context(), gatewayv1.GetTradingRequest_builder{Attendees: attendees, Draw: paced}.Build())
		NoError(b.T, err)
		setup.GetEditions().SetOn(true)
	}
	for _, change := range changes {
		change(setup.GetEditions())
	}
	return gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions(), Attendees: attendees, Draw: paced}.Build()
}

// SavePaced saves changes, as in [TradingBoard.EditPaced]. After SavePaced(1, RareLimits(40)), the first dozens of earned packs each
// hold a rare pin.
func (b TradingBoard) SavePaced(attendees uint32, changes ...func(*gatewayv1.Editions)) *gatewayv1.TradingSetup {
	b.T.Helper()
	setup, err := b.SaveTrading(b.T.Context(), b.EditPaced(attendees, changes...))
	NoError(b.T, err)
	return setup
}

// RareLimits returns a change that types a limit for every rare pin in a series.
func RareLimits(limit uint32) func(*gatewayv1.Editions) {
	return func(all *gatewayv1.Editions) {
		for _, s := range all.GetSeries() {
			for _, e := range s.GetEditions() {
				if e.GetLimit() != 0 {
					e.SetLimit(limit)
				}
			}
		}
	}
}

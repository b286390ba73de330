package main

// Row is a line of the table: a figure of Pinfold, and its goal.
type Row struct {
	reached figure
	goal    goal
}

// goal is what a figure is held against.
type goal struct {
	value float64 // in the unit of the figure, or as a multiple of other
	other *figure // a figure of the same round; nil = none
	upper bool    // value is a maximum, not a minimum
}

func atMost(value float64) goal              { return goal{value: value, upper: true} }
func times(value float64, other figure) goal { return goal{value: value, other: &other} }

// atMostTimes returns a row that limits a figure to a multiple of another.
func atMostTimes(f figure, multiple float64, other figure) Row {
	return Row{f, goal{value: multiple, other: &other, upper: true}}
}

// atMostReleased returns a row that limits a figure to a multiple of the released build's.
func atMostReleased(f figure, multiple float64) Row { return atMostTimes(f, multiple, f.released()) }

var table = []Row{
	{pinfold.singly(), times(1, postgresService.singly())},
	{pinfold.singly(), times(1, redisService.singly())},
	{pinfold.singly(), times(0.95, pinfold.singly().released())},
	{pinfold.inUploads(), times(0.95, pinfold.inUploads().released())},
	{pinfold.inUploads(), times(0.7, postgresService.inUploads())},
	{pinfoldReplicated.singly(), times(0.8, postgresReplicated.singly())},
	{pinfoldReplicated.inUploads(), times(0.6, postgresReplicated.inUploads())},
	atMostReleased(gamesMedian.onOneServer(), 1.1),
	atMostReleased(gamesP99.onOneServer(), 1.1),
	{gamesErrors.onOneServer(), atMost(0)},
	{gamesMemory.onOneServer(), atMost(1024)},
	atMostReleased(serverKilled.slowestTap().onOneServer(), 1.1),
	atMostReleased(serverKilled.failures().onOneServer(), 1.1),
	atMostReleased(serverKilled.memory().onOneServer(), 1.1),
	atMostTimes(serverStopped.slowestTap().onOneServer(), 1, serverKilled.slowestTap().onOneServer()),
	atMostTimes(wifiReturns.slowestTap().onOneServer(), 1, serverKilled.slowestTap().onOneServer()),
	atMostReleased(gamesMedian, 1.1),
	{gamesP99, atMost(100)},
	{gamesErrors, atMost(0)},
	{gatewayKilled.untilLive(), atMost(30)},
	atMostReleased(gatewayKilled.slowestTap(), 1.1),
	atMostTimes(acceptMedian, 1.5, gamesQRMedian.withTrading()),
	atMostReleased(acceptMedian, 1.1),
	{sparesMedian, atMost(50)},
	atMostTimes(gamesP99.withTrading(), 1.2, gamesP99.onOneServer()),
	atMostTimes(gamesMemory.withTrading(), 1.2, gamesMemory.onOneServer()),
	{gamesErrors.withTrading(), atMost(0)},
	{signErrors, atMost(0)},
	atMostTimes(newFriendCPU(manyFriends), 2, newFriendCPU(fewFriends)),
	atMostReleased(idleTap, 1.1),
	{mixedCalls, times(0.9, mixedCalls.released())},
	atMostReleased(coldList, 1.1),
	atMostReleased(restartTime, 1.1),
	atMostReleased(rebuildTime, 1.1),
	{readRate, times(0.9, readRate.released())},
	{audited, times(0.6, verifications)},
	{tapRebuilt, times(0.9, tapRebuilt.released())},
	{tapRebuildMemory, atMost(1024)},
}

package main

// Row is a line of the table: a figure of Pinfold, and its goal.
type Row struct {
	reached figure
	goal    goal
}

// goal is what a figure is held against.
type goal struct {
	value float64 // at most, in the unit of the figure; or at least, as a share of another one
	other *figure // that one, of a peer or a limit of the machine, in the same round; nil = none
}

func atMost(value float64) goal              { return goal{value: value} }
func times(value float64, other figure) goal { return goal{value: value, other: &other} }

var table = []Row{
	{pinfoldReplicated.singly(), times(1, postgresReplicated.singly())},
	{gamesP99, atMost(100)},
	{gamesErrors, atMost(0)},
	{failoverSeconds, atMost(30)},
	{pinfold.singly(), times(0.8, postgresService.singly())},
	{readRate, times(1.5, readRate.released())},
	{audited, times(0.6, verifications)},
	{tapRebuilt, times(1, tapRebuilt.released())},
	{tapRebuildMemory, atMost(1024)},
}

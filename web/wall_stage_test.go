//go:build browser

package web_test

import (
	"slices"
	"testing"
)

// stageScript drives a stage frame by frame, and returns the names and titles that it shows at each step.
const stageScript = `(async () => {
	const { Graph } = await import("/web/wall/graph.js"), { Stage } = await import("/web/wall/stage.js");
	const element = document.createElement("div"), graph = new Graph(), stage = new Stage(element), seen = [];
	const look = () => seen.push(Array.from(element.querySelectorAll(".title, bdi:first-child"), e => e.textContent).join(" ").trim());
	const next = () => stage.run(performance.now() + 60_000);
	for (let number = 1; number <= 1001; number++) graph.put({ number, name: "P" + number });
	stage.begin(graph);
	for (let b = 2; b <= 1001; b++) {
		graph.meet({ a: 1, b });
		stage.meet(1, b);
	}
	stage.spark(500);
	next(), look();
	graph.leave([999]), stage.refresh(), look();
	graph.put({ number: 1000 }), stage.refresh(), look();
	graph.part({ a: 1, b: 1001 });
	const winner = { number: 1, name: "P1", medal: "gold" };
	graph.put(winner), stage.medal(winner);
	next(), look();
	next(), look();
	return seen;
})()`

// TestWallStage: of a burst, the stage shows only the latest meetings. It drops a withdrawn name or friendship, on screen or waiting.
func TestWallStage(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check?lang=en")
	want := []string{"Pins swapped! P1 P999", "Pins swapped! P1 P1000", "Pins swapped! P1 Somebody", "Gold medal! P1", "New friendships: 500"}
	if got := evaluate[[]string](ctx, t, stageScript); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

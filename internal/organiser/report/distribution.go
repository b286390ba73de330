package report

import "fmt"

// The histogram has this many bars, besides the one for people without friends.
const minBins, maxBins = 5, 10

// histogram groups the numbers of people by their numbers of friends, in ranges of a round width. People without friends have
// their own bar.
func histogram(people []uint64) []datum {
	most := max(len(people)-1, minBins)
	width := binWidth(most)
	bins := []datum{{label: "0", name: "0", value: people[0]}}
	for low := 1; low <= most; low += width {
		bin := datum{label: fmt.Sprint(low)}
		if width > 1 {
			bin.label = fmt.Sprintf("%d–%d", low, low+width-1)
		}
		bin.name = bin.label
		for _, n := range people[min(low, len(people)):min(low+width, len(people))] {
			bin.value += n
		}
		bins = append(bins, bin)
	}
	return bins
}

func binWidth(most int) int {
	for scale := 1; ; scale *= 10 {
		for _, width := range [...]int{scale, 2 * scale, 5 * scale} {
			if width*maxBins >= most {
				return width
			}
		}
	}
}

// median returns the median number of friends among total people, which must not be 0.
func median(people []uint64, total uint64) float64 {
	at := func(rank uint64) (friends int) {
		for ; rank >= people[friends]; friends++ {
			rank -= people[friends]
		}
		return friends
	}
	return float64(at((total-1)/2)+at(total/2)) / 2
}

package crowd

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/input/table"
)

// columnsOf splits a line of contact data at tabs, semicolons or commas, or else at white space.
func columnsOf(line string) ([]string, error) {
	cells, separator, err := table.Split(line)
	if err == nil && cells == nil {
		return nil, nil
	}
	spacedNumbers := func(cell string) bool { return numeric(cell) && strings.Contains(cell, " ") }
	switch {
	case err != nil && strings.ContainsAny(line, "\t;,"):
		return nil, err
	case err != nil, len(cells) == 1, spacedNumbers(cells[0]):
	case separator != '\t':
		return cells, nil
	case len(cells) >= 3 && !spacedNumbers(cells[1]) && !slices.Contains(cells[1:3], "") && (cells[0] != "" || !numeric(cells[1])):
		return cells, nil // other lines use tabs for alignment
	}
	cells = strings.Fields(line)
	for i := range cells {
		cells[i] = strings.Trim(cells[i], `"`)
	}
	return cells, nil
}

var (
	timeHeading   = regexp.MustCompile(`^(?i)(t|ts|when|sec(ond)?s?|(contact[ _-]?)?time([ _-]?stamp)?)([ _-]?\(?(s|secs?|seconds)\)?)?$`)
	personHeading = regexp.MustCompile(`^(?i)([ijabuv]|source|target|src|dst|from|to|(id|person|user|node|badge|tag|p)[ _-]?(id)?[ _-]?[12abij])$`)
)

func isOtherHeading(name string) bool {
	return !timeHeading.MatchString(name) && !personHeading.MatchString(name)
}

// headerColumns returns the columns of the time and the two people in a header. named reports that it knows all three names.
// An unnamed first column holds row numbers, as R and pandas write them.
func headerColumns(header []string) (at [3]int, named bool) {
	var people, others []int
	for i, name := range header {
		if personHeading.MatchString(name) {
			people = append(people, i)
		} else if name != "" || i > 0 {
			others = append(others, i)
		}
	}
	t := slices.IndexFunc(header, timeHeading.MatchString)
	first := 0
	if header[0] == "" {
		first = 1
	}
	switch {
	case len(people) >= 2 && t >= 0:
		return [3]int{t, people[0], people[1]}, true
	case len(people) >= 2 && len(others) > 0:
		return [3]int{others[0], people[0], people[1]}, false
	case t > first && t+2 < len(header) && t != first+2:
		return [3]int{t, t + 1, t + 2}, false
	case t == first+1:
		return [3]int{t, first, first + 2}, false
	case t == first+2:
		return [3]int{t, first, first + 1}, false
	}
	return [3]int{first, first + 1, first + 2}, false
}

var exponentForm = regexp.MustCompile(`^(\d)[.,](\d+)[eE]\+?(\d\d?)$`)

// wholeNumber undoes the zero decimals and exponents with which spreadsheets, pandas and NumPy write whole numbers. It leaves three
// decimals, which may be thousands, and a number such as 1.24765E+09, which has lost digits.
func wholeNumber(cell string) string {
	i := strings.IndexAny(cell, ".,")
	if i <= 0 {
		return cell
	}
	if cell[i+1:] == "0" || cell[i+1:] == "00" {
		return cell[:i]
	}
	if m := exponentForm.FindStringSubmatch(cell); m != nil {
		if n, _ := strconv.Atoi(m[3]); n <= len(m[2]) && strings.Trim(m[2][n:], "0") == "" {
			return m[1] + m[2][:n]
		}
	}
	return cell
}

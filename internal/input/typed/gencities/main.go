// Command gencities prints the table in which package typed looks up a city's time zone. Its input is cities15000.txt from GeoNames, which
// Debian's libtimezonemap-data contains.
//
//	go run ./internal/input/typed/gencities <cities15000.txt >internal/input/typed/cities.txt
package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/input/typed"
)

const (
	minPeople = 100_000
	// dominance is how many times larger a city must be to hide a namesake in another zone.
	dominance = 3
)

// These select the other names of a city. GeoNames writes transliterations in lower case and codes in upper case.
var (
	otherName = regexp.MustCompile(`^(\p{Lu}\p{Ll}+([ -]\p{L}+)?|[\p{Katakana}ー・]+)$`)
	script    = regexp.MustCompile(`^[\p{Latin}\p{Katakana}ー・ -]+$`)
	kanji     = regexp.MustCompile(`^\p{Han}+$`)
)

// index has the population of the largest city with a name in each zone.
type index map[string]map[string]int

func (x index) add(name, zone string, people int) {
	key := typed.CityKey(name)
	if x[key] == nil {
		x[key] = map[string]int{}
	}
	x[key][zone] = max(x[key][zone], people)
}

func main() {
	if err := run(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "gencities:", err)
		os.Exit(1)
	}
}

func run(in io.Reader, out io.Writer) error {
	data, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	own, all := index{}, index{}
	for line := range strings.Lines(string(data)) {
		f := strings.Split(line, "\t")
		if len(f) != 19 {
			return fmt.Errorf("%.40q is not a line of cities15000.txt", line)
		}
		country, zone := f[8], f[17]
		people, err := strconv.Atoi(f[14])
		if err != nil {
			return err
		}
		if people < minPeople {
			continue
		}
		own.add(f[1], zone, people)
		own.add(f[2], zone, people)
		translated := people >= 1_000_000 || strings.HasPrefix(zone, "Europe/") && country != "RU" // as Geneva and Genf are
		for name := range strings.SplitSeq(f[3], ",") {
			if translated && otherName.MatchString(name) && script.MatchString(name) || country == "JP" && kanji.MatchString(name) {
				all.add(strings.TrimSuffix(name, "市"), zone, people)
			}
		}
	}
	maps.Copy(all, own) // a city's own name hides another city's nickname

	names := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(all)) {
		largest := slices.Max(slices.Collect(maps.Values(all[key])))
		for zone, people := range all[key] {
			if key != "" && people*dominance > largest {
				names[zone] = append(names[zone], key)
			}
		}
	}
	for _, zone := range slices.Sorted(maps.Keys(names)) {
		if _, err := fmt.Fprintln(out, zone, strings.Join(names[zone], " ")); err != nil {
			return err
		}
	}
	return nil
}

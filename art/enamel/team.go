package enamel

import (
	"regexp"
	"slices"
	"strings"
)

// TeamSVG draws a team's pin as a square, self-contained SVG image. The team's id determines the colours. If the picture argument is a PNG
// or JPEG, the pin shows that image. Otherwise the pin shows the initials of the team's name.
func TeamSVG(id, name string, picture []byte) []byte {
	c, image := parts(), dataURL(picture)
	stack := []part{c.Base, pick("palette", c.Palettes, id), pick("field", c.Fields, id), c.Team}
	if image != "" {
		stack = append(stack, c.TeamPicture)
	}
	return render(stack, image, initials(name))
}

var (
	companyForm = regexp.MustCompile(`株式会社|有限会社|合同会社|(一般|公益)[社財]団法人|[(（]株[)）]`)
	word        = regexp.MustCompile(`[\p{L}\p{N}][\p{L}\p{N}\p{M}]*`)
	letter      = regexp.MustCompile(`[\p{L}\p{N}]\p{M}*`)
	acronym     = regexp.MustCompile(`^[\p{Lu}\p{N}]{2,4}`)
	lowerCase   = regexp.MustCompile(`^\p{Ll}`)
	eastAsian   = regexp.MustCompile(`^[\p{Han}\p{Hiragana}\p{Katakana}\p{Hangul}]`)
	cased       = regexp.MustCompile(`^[\p{Lu}\p{Ll}\p{N}]`)
)

// initials returns up to four letters, each with its combining marks, that stand for a name.
func initials(name string) []string {
	words := word.FindAllString(companyForm.ReplaceAllString(name, " "), -1)
	if capitalised := slices.DeleteFunc(slices.Clone(words), lowerCase.MatchString); len(capitalised) > 0 {
		words = capitalised
	}
	if len(words) == 0 {
		return []string{"★"}
	}
	first := letter.FindAllString(words[0], 4)
	short := acronym.FindString(words[0])
	switch {
	case eastAsian.MatchString(words[0]):
		if len(first) > 3 {
			return first[:2]
		}
		return first
	case short != "" && !cased.MatchString(words[0][len(short):]):
		return strings.Split(short, "")
	case !cased.MatchString(words[0]):
		return first[:1]
	}
	var letters []string
	for _, w := range words[:min(len(words), 3)] {
		letters = append(letters, strings.ToUpper(letter.FindString(w)))
	}
	return letters
}

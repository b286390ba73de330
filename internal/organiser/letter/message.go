package letter

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/social/card"
)

// Message is the organiser's part of a letter: a subject, and paragraphs with placeholders.
type Message struct {
	subject line
	// The attendee's link, QR code and warning go between these.
	before, after []paragraph
}

type (
	paragraph []line
	line      []span
)

// span is a placeholder, a web address or plain text.
type span struct {
	placeholder string
	Text        string
	IsURL       bool
	IsValue     bool // Text has replaced a placeholder
}

var placeholders = []string{"name", "event", "dates", "organisation", "ticket", "link"}

const (
	noticeCode      = "mail_text"
	placeholderHelp = "use {name}, {event}, {dates}, {organisation}, {ticket} or {link}"
)

// subjectLine matches a subject after its label in any language.
var subjectLine = sync.OnceValue(func() *regexp.Regexp {
	var labels []string
	for _, language := range i18n.Languages() {
		labels = append(labels, regexp.QuoteMeta(strings.TrimRight(wordsIn(language).SubjectLabel, " :：")))
	}
	return regexp.MustCompile(`(?i)^[\s\pZ]*(?:` + strings.Join(labels, "|") + `)[\s\pZ]*[:：][\s\pZ]*(.+)$`)
})

var (
	// special matches a placeholder, a stray brace or a web address.
	special = regexp.MustCompile(`[{｛]+([^{}｛｝]*)[}｝]+|[{}｛｝]|` + webAddress.String())
	// foreignPlaceholder matches the placeholders of other mail merge programs.
	foreignPlaceholder = regexp.MustCompile(`(?i)(?:[\[<«%$]+|\*\|)(?:f|l|first[ _]?|last[ _]?)?(?:name|event|organi[sz]ation|ticket|link)(?:[\]>»%]+|\|\*)|\$(?:name|event|link)\b`)
)

// mistake returns an error that the board can translate. found is the part of the text that the translation names.
func mistake(code, found, format string, args ...any) error {
	return notice.Notice{Code: code, Text: fmt.Sprintf(format, args...), Values: map[string]string{"found": fmt.Sprintf("%.60s", found)}}
}

func placeholderName(typed string) string {
	return strings.Replace(strings.ToLower(strings.TrimSpace(norm.NFKC.String(typed))), "organization", "organisation", 1)
}

// ParseMessage parses a "Subject:" line, followed by paragraphs that blank lines separate. Errors are notices that name the line.
// {dates} stays empty, unless [FillDates] has replaced it.
func ParseMessage(text string) (*Message, error) {
	var subject line
	paragraphs := []paragraph{nil}
	for i, raw := range strings.Split(card.WithoutUnsafe(text), "\n") {
		var err error
		switch last := len(paragraphs) - 1; {
		case strings.TrimSpace(raw) == "":
			paragraphs = append(paragraphs, nil)
		case subject == nil:
			subject, err = parseSubject(strings.TrimSpace(raw))
		default:
			var l line
			l, err = parseLine(strings.TrimSpace(raw))
			paragraphs[last] = append(paragraphs[last], l)
		}
		if err != nil {
			return nil, notice.Notice{Code: noticeCode, Text: fmt.Sprintf("line %d: %v", i+1, err), Line: i + 1}
		}
	}
	paragraphs = slices.DeleteFunc(paragraphs, func(p paragraph) bool { return p == nil })
	if len(paragraphs) == 0 {
		return nil, notice.Notice{Code: noticeCode, Text: "the message has no text: write some below the subject"}
	}
	m := &Message{subject: subject, before: paragraphs}
	if i := slices.IndexFunc(paragraphs, paragraph.hasLink); i >= 0 {
		m.before, m.after = paragraphs[:i+1], paragraphs[i+1:]
		if p := paragraphs[i]; len(p) == 1 && len(p[0]) == 1 { // nothing but {link}
			m.before = paragraphs[:i]
		}
	}
	return m, nil
}

func parseSubject(raw string) (line, error) {
	match := subjectLine().FindStringSubmatch(raw)
	if match == nil {
		return nil, fmt.Errorf(`%.60q is not a subject: start the message with a line such as "Subject: Your invitation to {event}"`, raw)
	}
	subject, err := parseLine(match[1])
	if subject.has("link") {
		return nil, mistake("link_in_subject", "{link}", "the subject cannot contain {link}, because the link is private: move it to the text")
	}
	return subject, err
}

func parseLine(raw string) (l line, err error) {
	if found := foreignPlaceholder.FindString(raw); found != "" {
		return nil, mistake("unknown_placeholder", found, "%q is not a placeholder: %s", found, placeholderHelp)
	}
	if strings.Contains(raw, "#pin=") {
		return nil, mistake("personal_link", "{link}", "everyone would get this invitation link: replace it with {link}")
	}
	end := 0
	for _, at := range special.FindAllStringSubmatchIndex(raw, -1) {
		if at[0] > end {
			l = append(l, span{Text: raw[end:at[0]]})
		}
		end = at[1]
		switch found := raw[at[0]:end]; {
		case !strings.ContainsAny(found, "{}｛｝"):
			l = append(l, span{Text: found, IsURL: true})
		case at[2] < 0:
			return nil, mistake("unmatched_brace", found, "%.60q has an unmatched %s: %s", raw, found, placeholderHelp)
		default:
			name := placeholderName(raw[at[2]:at[3]])
			if !slices.Contains(placeholders, name) {
				return nil, mistake("unknown_placeholder", found, "unknown placeholder %.60s: %s", found, placeholderHelp)
			}
			l = append(l, span{placeholder: name})
		}
	}
	if end < len(raw) {
		l = append(l, span{Text: raw[end:]})
	}
	return l, nil
}

func (l line) has(placeholder string) bool {
	return slices.ContainsFunc(l, func(s span) bool { return s.placeholder == placeholder })
}

func (p paragraph) hasLink() bool {
	return slices.ContainsFunc(p, func(l line) bool { return l.has("link") })
}

// fill replaces the placeholders. An empty value also removes the space before it, so that "Bonjour {name}," becomes "Bonjour,".
func (l line) fill(values map[string]string) line {
	filled := slices.Clone(l)
	for i, s := range l {
		if s.placeholder == "" {
			continue
		}
		filled[i] = span{Text: values[s.placeholder], IsURL: s.placeholder == "link", IsValue: true}
		if filled[i].Text == "" && i > 0 {
			filled[i-1].Text = strings.TrimSuffix(filled[i-1].Text, " ")
		}
	}
	return filled
}

func fill(paragraphs []paragraph, values map[string]string) []paragraph {
	filled := make([]paragraph, len(paragraphs))
	for i, p := range paragraphs {
		for _, l := range p {
			filled[i] = append(filled[i], l.fill(values))
		}
	}
	return filled
}

// String returns the text of a line whose placeholders are filled.
func (l line) String() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.Text)
	}
	return b.String()
}

package letter

import (
	"pinfold/internal/organiser/slips"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Preview returns the parts of letter.html for the attendee of [Composer.Sample], for a page that cannot show HTML.
func (c *Composer) Preview(eventURL string) *gatewayv1.MailPreview {
	p := c.samplePage(eventURL)
	w := p.Words
	return gatewayv1.MailPreview_builder{
		Subject: p.Subject, Event: p.Look.Name, Before: previewParagraphs(p.Before), After: previewParagraphs(p.appendLinks(p.After, p.Language)),
		Name: p.Name, Details: []string{p.Organisation, w.Ticket + " " + p.Ticket}, Button: w.Join, Scan: w.Scan, Link: p.Link,
		Type: w.Type, Address: slips.Address(p.Link), Code: slips.Grouped(p.Code), WarningTitle: w.Private, Warning: w.MovableWarning,
	}.Build()
}

// appendLinks adds a paragraph for each of the organiser's links.
func (p *page) appendLinks(paragraphs []paragraph, language string) []paragraph {
	for _, link := range p.Look.Links {
		paragraphs = append(paragraphs, paragraph{{{Text: link.LabelIn(language), IsURL: true}}})
	}
	return paragraphs
}

func previewParagraphs(paragraphs []paragraph) (all []*gatewayv1.MailParagraph) {
	for _, p := range paragraphs {
		var spans []*gatewayv1.MailSpan
		for i, l := range p {
			if i > 0 {
				spans = append(spans, gatewayv1.MailSpan_builder{Text: "\n"}.Build())
			}
			for _, s := range l {
				spans = append(spans, gatewayv1.MailSpan_builder{Text: s.Text, IsLink: s.IsURL}.Build())
			}
		}
		all = append(all, gatewayv1.MailParagraph_builder{Spans: spans}.Build())
	}
	return all
}

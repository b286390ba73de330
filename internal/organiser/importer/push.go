package importer

import (
	"context"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/attendees/match"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// push stores the entries that the server's guest list lacks or has in another state. A link goes together with its mail record, so that
// the server never mails it again.
func (g Gateway) push(l *Ledger, o Options) error {
	if o.Target.Name == "" {
		return nil
	}
	var links []*gatewayv1.DirectoryLink
	for _, e := range l.Entries {
		if e.ID == "" || e.Removed || e.remote.shared == e.share() {
			continue
		}
		link := e.link()
		if o.Mail != nil {
			link.SetMail(o.Mail(e))
		}
		links = append(links, link)
	}
	err := g.store(l.List, links)
	if err == nil && len(links) > 0 {
		o.Target.Name, o.Target.stem = l.List, ""
		err = g.saveList(l, o) // outdates the previews that saw only a part of this import
	}
	if err == nil {
		l.SharedIn = o.Epoch
	}
	return err
}

// withholdForeign stops the server from mailing the cancelled and transferred tickets that the ledger lacks. They join no list.
func (g Gateway) withholdForeign(p *plan, t Target) error {
	var links []*gatewayv1.DirectoryLink
	for _, st := range p.steps {
		if t.Name != "" && st.foreign && st.Withheld && st.ID != "" && st.state() == match.StateUnused {
			links = append(links, gatewayv1.DirectoryLink_builder{Id: st.ID, Withheld: true}.Build())
		}
	}
	return g.store("", links)
}

func (g Gateway) store(list string, links []*gatewayv1.DirectoryLink) error {
	spans := batches(links, func(link *gatewayv1.DirectoryLink) int { return proto.Size(link) })
	return g.each(spans, g.progress("guest list"), func(ctx context.Context, o Server, b span) error {
		request := gatewayv1.StoreLinksRequest_builder{List: list, Links: links[b.from:b.to]}.Build()
		_, err := o.StoreLinks(ctx, request)
		return err
	})
}

// Share stores a ledger's links in the server's guest list, without creating or changing any invitation.
func (g Gateway) Share(l *Ledger, o Options) error {
	o.Target.organiser = false // downloaded links would be missing from the directory's files
	if err := g.pull(l, o); err != nil {
		return err
	}
	if err := g.saveList(l, o); err != nil {
		return err
	}
	return g.push(l, o)
}

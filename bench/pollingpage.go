package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	brandTicks = 2  // brand.json: every minute
	rulesTicks = 10 // the rules and the account reminder: every 5 minutes
)

// pollingPage is the page of release 5f59c00, which has no UpdateService. It watches the face, reloads data when the face changes, and polls.
type pollingPage struct {
	*companion
	endRequests   context.CancelCauseFunc // of the current ListTapRequests
	friendsLoaded bool
	sent          []client.PinID // the pins whose offers wait for an answer
}

func newPollingPage(c *companion) pageModel { return &pollingPage{companion: c} }

func (p *pollingPage) method() string { return gatewayv1.GatewayService_WatchFace_FullMethodName }

func (p *pollingPage) begin() ([]byte, error) {
	f := p.face
	if f.Seq == 0 {
		return []byte("{}"), nil
	}
	return fmt.Appendf(nil, `{"minSeq":"%d","seen":{"awards":%q,"steps":%q}}`, f.Seq, cmp.Or(f.Reflected.Awards, "0"), cmp.Or(f.Reflected.Steps, "0")), nil
}

func (p *pollingPage) stallAfter(time.Duration) time.Duration { return laterStall }

// stalled keeps the connection.
func (p *pollingPage) stalled() {}

// checkLists has nothing to compare, because this model discards the lists that it loads.
func (p *pollingPage) checkLists(map[string]string) error { return nil }

func (p *pollingPage) scan(ctx context.Context, pin client.PinID) { p.preview(ctx, pin) }

func (p *pollingPage) connect(ctx context.Context, to client.PinID, half client.Signed) {
	p.mu.Lock()
	p.sent = append(p.sent, to)
	p.mu.Unlock()
	p.deliver(ctx, half)
}

func (p *pollingPage) apply(ctx context.Context, message []byte, first bool) error {
	var face pageFace
	if err := json.Unmarshal(message, &face); err != nil {
		return err
	}
	before := p.face
	if err := p.show(face); err != nil {
		return err
	}
	opened, befriended := before.Seq == 0, face.Friends != before.Friends
	prepended := p.friendsLoaded && face.Friends == before.Friends+1
	if befriended && !opened {
		go func() {
			if p.call(ctx, "GatewayService/ListFriends", nil, `{"pageSize":2,"withDetails":true,"minSeq":"%d"}`, face.Seq) != nil && prepended {
				p.loadFriends(ctx)
			}
		}()
	}
	if p.tab == awardsTab && (opened || befriended) || p.tab == stepsTab && opened {
		go p.refreshTab(ctx, face)
	}
	if befriended && !prepended || !p.friendsLoaded {
		p.friendsLoaded = true
		go p.loadFriends(ctx)
	}
	if p.phonePin && (first || face.TapRequestSeq > before.TapRequestSeq) {
		p.followRequests(ctx)
	} else if befriended {
		p.checkSent(ctx)
	}
	if face.Backgrounds > 0 && (face.Backgrounds != before.Backgrounds || face.Medal != before.Medal) {
		go repeatCall(ctx, func() error {
			return p.call(ctx, "GatewayService/GetAwards", nil, `{"minSeq":%q}`, face.Reflected.Awards)
		})
	}
	return nil
}

// loadFriends fetches the whole friends list. After a failure, the next face causes another attempt.
func (p *pollingPage) loadFriends(ctx context.Context) {
	if p.call(ctx, "GatewayService/ListFriends", nil, `{"withDetails":true,"pageSize":200,"pageToken":""}`) != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.friendsLoaded = false
	}
}

// followRequests reloads the received and sent QR requests. The caller holds the lock.
func (p *pollingPage) followRequests(ctx context.Context) {
	if p.endRequests != nil {
		p.endRequests(errAborted)
	}
	loading, end := context.WithCancelCause(ctx)
	p.endRequests = end
	minSeq := max(p.face.Seq, p.face.TapRequestSeq)
	go func() {
		defer end(nil)
		var list gatewayv1.ListTapRequestsResponse
		if repeatCall(loading, func() error {
			return p.call(loading, "QRService/ListTapRequests", &list, `{"minSeq":"%d","pageToken":"","pageSize":500}`, minSeq)
		}) {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.accept(ctx, list.GetRequests())
		}
	}()
	p.checkSent(ctx)
}

// checkSent drops the sent QR requests that became friendships. The caller holds the lock.
func (p *pollingPage) checkSent(ctx context.Context) {
	for _, pin := range p.sent {
		go func() {
			if p.preview(ctx, pin) == gatewayv1.Relation_RELATION_FRIEND {
				p.mu.Lock()
				defer p.mu.Unlock()
				p.sent = slices.DeleteFunc(p.sent, func(other client.PinID) bool { return other == pin })
			}
		}()
	}
}

func (p *pollingPage) tick(ctx context.Context, n int) {
	p.mu.Lock()
	face := p.face
	if len(p.sent) > 0 {
		p.followRequests(ctx)
	}
	if n%tokenTicks == tokenTicks/2 {
		p.endStream(errExpired)
	}
	p.mu.Unlock()
	if n%tokenTicks == 0 {
		p.renew(ctx)
	}
	if n%brandTicks == 0 {
		go p.loadBrand(ctx)
	}
	if n%rulesTicks == 0 && p.tab == tapTab {
		go p.get(ctx, "AccountService/GetAccount", "{}")
		go p.get(ctx, "GatewayService/ListActs", "{}")
		if p.phonePin {
			go p.get(ctx, "GatewayService/GetGames", "{}")
		}
	}
	p.refreshTab(ctx, face)
}

// refreshTab fetches what the open tab shows.
func (p *pollingPage) refreshTab(ctx context.Context, face pageFace) {
	switch p.tab {
	case friendsTab:
		p.loadFriends(ctx)
	case awardsTab:
		go p.loadBrand(ctx)
		p.get(ctx, "GatewayService/GetAwards", `{"minSeq":"%d"}`, face.Seq)
		p.get(ctx, "GatewayService/GetStanding", `{"neighbours":3}`)
	case stepsTab:
		go p.get(ctx, "GatewayService/GetStepsStanding", `{"neighbours":3}`)
		p.get(ctx, "GatewayService/ListDays", `{"pageSize":14,"minSeq":"%d"}`, face.Seq)
	}
}

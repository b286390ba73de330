// Package editions connects a gateway to trading. It joins the rules of the editions, which the rewards service folds from the log, with
// their labels in the vault, and submits trading commands.
package editions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/profile"
	"pinfold/services/gateway/internal/core/rpcerr"
	"pinfold/services/gateway/internal/core/watch"
)

// Setting is the name of the setting that holds the labels.
const Setting = settingstore.Trading

// Source is one gateway's access to the editions.
type Source struct {
	Services  *backend.Services
	Log       eventlog.Log
	Committer *commit.Committer
	Hub       *watch.Hub
	Vault     *vault.Vault

	latest  atomic.Pointer[Catalogue]
	written atomic.Uint64 // the sequence of this gateway's last command
}

// Catalogue is one state of the editions. It is shared, and must not be modified.
type Catalogue struct {
	fact.Editions
	Adopted        fact.Seq // 0 if trading was never turned on
	Labels         *vaultv1.TradingLabels
	LabelsVersion  uint64
	LabelsBy       string            // the operator who saved them
	Issued, Visits map[uint32]uint32 // by edition

	seq      fact.Seq // that the rules reflect
	revision uint64   // of the vault's settings
}

// Current returns the catalogue from a cache. Its counts may be out of date.
func (s *Source) Current(ctx context.Context) (*Catalogue, error) {
	if c := s.latest.Load(); c != nil && c.seq >= s.Hub.LastEditions() && c.revision == settingstore.Revision(s.Vault) {
		return c, nil
	}
	return s.Read(ctx, 0)
}

// At is like [Source.Current], but the rules reflect minSeq even if this gateway has not read that far.
func (s *Source) At(ctx context.Context, minSeq fact.Seq) (*Catalogue, error) {
	if s.Hub.Position() >= minSeq {
		return s.Current(ctx)
	}
	return s.Read(ctx, minSeq)
}

// Read returns the catalogue with its counts at minSeq or later.
func (s *Source) Read(ctx context.Context, minSeq fact.Seq) (*Catalogue, error) {
	return s.read(ctx, minSeq, s.Vault.Ready)
}

// read calls awaitVault between reading the rules and the labels.
func (s *Source) read(ctx context.Context, minSeq fact.Seq, awaitVault func() error) (*Catalogue, error) {
	minSeq = max(minSeq, s.Hub.LastEditions())
	r, err := s.Services.Ownership.GetEditions(ctx, rewardsv1.GetEditionsRequest_builder{MinSeq: uint64(minSeq)}.Build())
	if err != nil && status.Code(err) != codes.Unimplemented { // a rewards service from before trading has no editions
		return nil, err
	}
	if err := awaitVault(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	c := &Catalogue{
		Editions: eventlog.EditionsFromProto(r.GetEditions()), Adopted: fact.Seq(r.GetEditions().GetAfter()), Labels: &vaultv1.TradingLabels{},
		Issued: r.GetIssued(), Visits: r.GetVisits(), seq: max(minSeq, fact.Seq(r.GetSeq())), revision: settingstore.Revision(s.Vault),
	}
	setting, err := settingstore.Get(s.Vault, Setting)
	if err := cmp.Or(err, proto.Unmarshal(setting.Value, c.Labels)); err != nil {
		return nil, fmt.Errorf("read the labels of the editions: %w", err)
	}
	c.LabelsVersion, c.LabelsBy = setting.Version, setting.By
	if r != nil { // another replica may already be upgraded
		s.latest.Store(c)
	}
	return c, nil
}

// Latest returns the catalogue with every change that any gateway has confirmed. The labels are at least as new as the rules.
func (s *Source) Latest(ctx context.Context) (*Catalogue, error) {
	head, err := s.Head(ctx)
	if err != nil {
		return nil, err
	}
	return s.read(ctx, head, func() error { return s.Vault.CatchUp(ctx) })
}

// Label returns an edition's label, or nil.
func (c *Catalogue) Label(id fact.EditionID) *vaultv1.EditionLabel {
	return c.Labels.GetEditions()[uint32(id)]
}

// Design returns an edition's saved or default design.
func (c *Catalogue) Design(id fact.EditionID) enamel.Design {
	if label := c.Label(id); label.HasDesign() {
		return profile.DesignFromProto(label.GetDesign())
	}
	return c.defaultDesign(id)
}

// Has reports whether the event has the edition.
func (c *Catalogue) Has(id fact.EditionID) bool {
	return slices.ContainsFunc(c.List, func(e fact.Edition) bool { return e.ID == id })
}

// Find returns an edition's rules, and whether the event has it.
func (c *Catalogue) Find(id fact.EditionID) (fact.Edition, bool) {
	if i := slices.IndexFunc(c.List, func(e fact.Edition) bool { return e.ID == id }); i >= 0 {
		return c.List[i], true
	}
	return fact.Edition{}, false
}

// Describe returns the catalogue for the API, without the places' codes.
func (c *Catalogue) Describe(withCounts bool) *gatewayv1.Editions {
	b := gatewayv1.Editions_builder{On: c.Adopted != 0 && !c.Off, PackSize: c.Packs.Size, WaitingPacks: c.Packs.Waiting, PacksPerDay: c.Packs.PerDay}
	if c.Pacing.On() {
		b.Paced = new(true)
	}
	series := map[uint32]*gatewayv1.Series{}
	for _, e := range c.List {
		edition := gatewayv1.Edition_builder{
			Id: uint32(e.ID), Name: c.Label(e.ID).GetName(), Design: profile.DesignToProto(c.Design(e.ID)), Limit: e.Limit, Weight: e.Weight,
		}
		if e.Limit != 0 && e.Appearance.Recorded() {
			edition.Certified = new(true)
		}
		if withCounts {
			edition.Issued = c.Issued[uint32(e.ID)]
		}
		if e.Series == 0 {
			edition.FirstDay, edition.LastDay = dayText(e.First), dayText(e.Last)
			b.Places = append(b.Places, edition.Build())
			continue
		}
		if series[e.Series] == nil {
			series[e.Series] = gatewayv1.Series_builder{
				Number: e.Series, Name: c.Labels.GetSeries()[e.Series], FirstDay: dayText(e.First), LastDay: dayText(e.Last),
			}.Build()
			b.Series = append(b.Series, series[e.Series])
		}
		series[e.Series].SetEditions(append(series[e.Series].GetEditions(), edition.Build()))
	}
	return b.Build()
}

func dayText(d fact.Day) string {
	if d == 0 {
		return ""
	}
	return d.String()
}

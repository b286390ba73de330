package trading

import (
	"fmt"
	"hash/fnv"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/services/gateway/internal/core/editions"
)

// A version identifies the set-up that a form was filled from. A new picture or guest does not make the form stale.
type version struct {
	rules  uint64 // the sequence of the adoption, or its fingerprint if the event is hashed
	labels uint64
	limit  uint32 // the default limit that the form showed; 0 without pacing
}

func versionOf(c *editions.Catalogue) version {
	v := version{rules: uint64(c.Adopted), labels: c.LabelsVersion}
	if c.Hashed() {
		v.rules = fingerprint(c.Editions)
	}
	if c.Pacing.On() {
		v.limit = rules.DefaultLimit(c.Pacing.Attendees)
	}
	return v
}

// String returns the version for the API.
func (v version) String() string {
	if v.limit == 0 {
		return fmt.Sprintf("%d.%d", v.rules, v.labels)
	}
	return fmt.Sprintf("%d.%d.%d", v.rules, v.labels, v.limit)
}

func parseVersion(text string) (v version, ok bool) {
	_, _ = fmt.Sscanf(text, "%d.%d.%d", &v.rules, &v.labels, &v.limit) // the limit is optional
	return v, v.String() == text
}

// fingerprint hashes the rules without the values that follow pictures and guests.
func fingerprint(all fact.Editions) uint64 {
	h := fnv.New64a()
	fmt.Fprintln(h, all.Off, all.Packs, all.Pacing.On())
	for _, e := range all.List {
		limit := int64(e.Limit)
		if all.Pacing.On() && e.Series != 0 && e.Limit == rules.DefaultLimit(all.Pacing.Attendees) {
			limit = -1
		}
		fmt.Fprintln(h, e.ID, e.Series, limit, e.Weight, e.First, e.Last)
	}
	return h.Sum64()
}

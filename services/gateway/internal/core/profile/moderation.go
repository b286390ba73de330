package profile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/complaintstore"
	"pinfold/internal/vault/restrictionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Restrictions maps the API's values to the stored ones.
var Restrictions = map[gatewayv1.Restriction]vault.Restriction{
	gatewayv1.Restriction_RESTRICTION_NONE:      vault.Unrestricted,
	gatewayv1.Restriction_RESTRICTION_HIDDEN:    vault.Hidden,
	gatewayv1.Restriction_RESTRICTION_SUSPENDED: vault.Suspended,
}

// RestrictionOf converts a stored restriction to the API's value.
func RestrictionOf(r vault.Restriction) gatewayv1.Restriction {
	for value, stored := range Restrictions {
		if stored == r {
			return value
		}
	}
	return gatewayv1.Restriction_RESTRICTION_UNSPECIFIED
}

// Moderation returns a wearer's restriction and its history.
func Moderation(v *vault.Vault, w fact.WearerID) *gatewayv1.Moderation {
	b := gatewayv1.Moderation_builder{Wearer: w.String(), Restriction: RestrictionOf(restrictionstore.Get(v, w))}
	for _, c := range restrictionstore.History(v, w) {
		change := gatewayv1.RestrictionChange_builder{Restriction: RestrictionOf(c.Restriction), Operator: c.Operator, TimeMs: int64(c.At)}
		b.History = append(b.History, change.Build())
	}
	return b.Build()
}

// Complaint is a decoded complaint and the wearer whom it reports.
type Complaint struct {
	*gatewayv1.Complaint
	Subject fact.WearerID
}

// OldestFirst decodes and sorts complaints. The id that it gives each one includes the version, so that the desk cannot close a
// replacement that it has not read.
func OldestFirst(stored []complaintstore.Complaint) []Complaint {
	all := make([]Complaint, len(stored))
	for i, s := range stored {
		c := &gatewayv1.Complaint{}
		_ = proto.Unmarshal(s.Content, c) // the desk can still close a corrupt complaint
		c.SetId(fmt.Sprintf("%v-%d", s.ID, s.Version))
		c.SetReporter(s.Reporter.String())
		all[i] = Complaint{c, s.Subject}
	}
	slices.SortFunc(all, func(a, b Complaint) int {
		return cmp.Or(cmp.Compare(a.GetFiledMs(), b.GetFiledMs()), strings.Compare(a.GetId(), b.GetId()))
	})
	return all
}

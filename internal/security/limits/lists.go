package limits

import "google.golang.org/protobuf/reflect/protoreflect"

// List is the limit of a repeated or map field in a request.
type List struct {
	Max   int
	Batch bool // the caller can split a longer list over several requests
}

// generous suits a list whose entries are cheap and may be repeated or empty. It also suits one whose handler begins with a stricter
// check that has a detailed error.
var generous = List{Max: 10_000}

// vaultBatch is what the vault stores atomically.
var vaultBatch = List{Max: 200, Batch: true}

// lists has every list that a public request can contain, at any depth. TestEveryListHasALimit keeps it complete.
var lists = map[protoreflect.FullName]List{
	"pinfold.card.v1.Card.handles":                            generous,
	"pinfold.card.v1.Shown.handles":                           generous,
	"pinfold.gateway.v1.CheckInvitationsRequest.codes":        vaultBatch,
	"pinfold.gateway.v1.CheckLinksRequest.links":              vaultBatch,
	"pinfold.gateway.v1.CreateBadgesRequest.badges":           vaultBatch,
	"pinfold.gateway.v1.CreateInvitationsRequest.invitations": vaultBatch,
	"pinfold.gateway.v1.CreateStaffLinkRequest.roles":         generous,
	"pinfold.gateway.v1.DeliverRequest.statements":            {Max: 500, Batch: true},
	"pinfold.gateway.v1.DirectoryLink.identities":             generous,
	"pinfold.gateway.v1.DirectoryLink.lists":                  generous,
	"pinfold.gateway.v1.DismissScanRequest.pressed_ms":        generous,
	"pinfold.gateway.v1.Editions.places":                      generous,
	"pinfold.gateway.v1.Editions.series":                      generous,
	"pinfold.gateway.v1.ExportLinksRequest.ids":               vaultBatch,
	"pinfold.gateway.v1.GetNamesRequest.wearers":              {Max: 500}, // the longest page of a leaderboard or a timeline
	"pinfold.gateway.v1.GuestSelection.ids":                   generous,
	"pinfold.gateway.v1.GuestSelection.mail":                  generous,
	"pinfold.gateway.v1.GuestSelection.states":                generous,
	"pinfold.gateway.v1.ListChoices.answer":                   generous,
	"pinfold.gateway.v1.ListChoices.column":                   generous,
	"pinfold.gateway.v1.ListChoices.skip":                     generous,
	"pinfold.gateway.v1.ListChoices.status":                   generous,
	"pinfold.gateway.v1.MatchInvitationsRequest.rows":         vaultBatch,
	"pinfold.gateway.v1.RegisterPinsRequest.pins":             {Max: 1000, Batch: true}, // one batch of the log
	"pinfold.gateway.v1.RulesForm.collectibles":               generous,
	"pinfold.gateway.v1.SaveTradingRequest.replace_codes":     generous,
	"pinfold.gateway.v1.Series.editions":                      generous,
	"pinfold.gateway.v1.ShareMailRequest.links":               vaultBatch,
	"pinfold.gateway.v1.StoreLinksRequest.links":              vaultBatch,
	"pinfold.gateway.v1.UpdateInvitationsRequest.changes":     vaultBatch,
	"pinfold.gateway.v1.WatchUpdatesRequest.topics":           generous,
	"pinfold.gateway.v1.WatchUpdatesRequest.versions":         generous,
	"pinfold.log.v1.RulesAdopted.sports":                      generous,
	"pinfold.log.v1.RulesAdopted.zone":                        generous,
}

// ListOf returns the limit of a repeated or map field.
func ListOf(field protoreflect.FullName) List {
	if limit, ok := lists[field]; ok {
		return limit
	}
	return generous
}

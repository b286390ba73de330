package updates

import (
	"google.golang.org/protobuf/proto"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// chunkBytes is the size at which a list continues in the next update. A slow phone receives this much well within the send timeout.
const chunkBytes = 32 << 10

// split shortens the update's lists to one chunk each. It returns an update with the remainder and its versions, or nil.
func split(update *gatewayv1.Update) *gatewayv1.Update {
	rest := gatewayv1.Update_builder{Versions: map[string]string{}}
	if tail := cut(update.GetFriends()); tail != nil {
		rest.Friends = gatewayv1.FriendChanges_builder{Changed: tail, WithoutCards: update.GetFriends().GetWithoutCards()}.Build()
		rest.Versions["friends"] = update.GetVersions()["friends"]
	}
	if tail := cut(update.GetRequests()); tail != nil {
		rest.Requests = gatewayv1.RequestChanges_builder{Changed: tail}.Build()
		rest.Versions["requests"] = update.GetVersions()["requests"]
	}
	if len(rest.Versions) == 0 {
		return nil
	}
	for name := range rest.Versions {
		delete(update.GetVersions(), name)
	}
	return rest.Build()
}

type listChanges[M any] interface {
	GetChanged() []M
	SetChanged(items []M)
	SetMore(more bool)
}

// cut removes and returns the items after the first chunk.
func cut[M proto.Message](changes listChanges[M]) []M {
	items, size := changes.GetChanged(), 0
	for i, item := range items {
		if size >= chunkBytes {
			changes.SetChanged(items[:i])
			changes.SetMore(true)
			return items[i:]
		}
		size += proto.Size(item)
	}
	return nil
}

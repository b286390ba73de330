package attendee_test

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/serve"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
	"pinfold/services/gateway/server"
)

// streamReads is what update streams have cost a server.
type streamReads struct{ cards, friendCalls, calls, logSearches int }

// readCounter counts a gateway's calls to the services, and reads its metrics.
type readCounter struct {
	admin              *serve.Admin
	calls, friendCalls atomic.Int64
}

var readMethod, friendMethod = regexp.MustCompile(`/(List\w+|GetAwards|GetDay|GetFriendship)$`), regexp.MustCompile(`/(ListFriends|GetFriendship)$`)

type countedService struct {
	grpc.ClientConnInterface
	counter *readCounter
}

func (s countedService) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if readMethod.MatchString(method) {
		s.counter.calls.Add(1)
	}
	if friendMethod.MatchString(method) {
		s.counter.friendCalls.Add(1)
	}
	return s.ClientConnInterface.Invoke(ctx, method, request, reply, options...)
}

// newReadCounter returns a counter, and the option that attaches it to a gateway.
func newReadCounter(t *testing.T) (*readCounter, apitest.Option) {
	t.Helper()
	admin, err := serve.OpenAdmin("127.0.0.1:0", slog.New(slog.DiscardHandler), "gateway")
	eventtest.NoError(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = admin.Run(t.Context()) }) // a failure shows when the metrics are read
	t.Cleanup(running.Wait)
	r := &readCounter{admin: admin}
	return r, func(c *server.Config) {
		c.Admin, c.Within = admin, maps.Clone(c.Within)
		for name, service := range c.Within {
			c.Within[name] = countedService{service, r}
		}
	}
}

// start returns a function that reports the reads since its previous call.
func (c *readCounter) start(t *testing.T, nc *nats.Conn) func() streamReads {
	t.Helper()
	gets, err := nc.SubscribeSync("$JS.API.STREAM.MSG.GET.*")
	eventtest.NoError(t, err)
	eventtest.NoError(t, nc.Flush())
	cardsBefore := 0
	since := func() (r streamReads) {
		response, err := http.Get("http://" + c.admin.Address() + "/metrics")
		eventtest.NoError(t, err)
		defer response.Body.Close()
		metrics, err := io.ReadAll(response.Body)
		eventtest.NoError(t, err)
		cards, err := strconv.Atoi(string(regexp.MustCompile(`(?m)^pinfold_update_cards_read_total.* (\d+)$`).FindSubmatch(metrics)[1]))
		eventtest.NoError(t, err)
		r.cards, cardsBefore = cards-cardsBefore, cards
		r.calls, r.friendCalls = int(c.calls.Swap(0)), int(c.friendCalls.Swap(0))
		eventtest.NoError(t, nc.Flush())
		for pending, _, _ := gets.Pending(); pending > 0; pending-- {
			m, err := gets.NextMsgWithContext(t.Context())
			eventtest.NoError(t, err)
			if bytes.Contains(m.Data, []byte(`"seq"`)) {
				r.logSearches++
			}
		}
		return r
	}
	since()
	return since
}

// TestReconnectReads checks that a stream's work depends on what has changed, and not on the number of friends.
func TestReconnectReads(t *testing.T) {
	t.Parallel()
	const friends = 40
	at, people := apitest.Start(t), eventtest.People(1, friends+3)
	at.Enrol(t, people...)
	ana, others := people[0], people[1:]
	meet := func(p *eventtest.Person) {
		one, other := eventtest.TapPins(t, ana, p)
		_, err := ana.Session.Deliver(t.Context(), one, other)
		eventtest.NoError(t, err)
	}
	for _, p := range others {
		eventtest.AppOf(t, p).Rename("Friend")
	}
	for _, p := range others[:friends] {
		meet(p)
	}
	first := eventtest.FollowAll(t, at.GRPC, ana.Session)
	first.Await("the friends", func() bool { return len(first.Friends) == friends })
	eventtest.WriteNote(t, ana.Session, others[0], "met at lunch")
	first.Await("the note", func() bool { return first.Friends[others[0].Wearer.String()].GetPrivateNote() != "" })
	state := first.State

	counter, counted := newReadCounter(t)
	at.Restart(counted)
	card := eventtest.FollowUpdates(t, at.GRPC, ana.Session, client.State{}, client.TopicCard)
	card.Await("the vault", func() bool { return card.Card != nil })
	reads := counter.start(t, at.NATS())
	check := func(what string, cards, friendCalls int) {
		t.Helper()
		const few = friends / 2 // leaves room for the server's own timers
		if got := reads(); got.cards > cards || got.friendCalls > friendCalls || got.calls > few || got.logSearches > few {
			t.Errorf("%s: got %+v, want at most %d cards and %d calls about friends", what, got, cards, friendCalls)
		}
	}
	follow := func(from client.State, want int) *eventtest.Follower {
		a := eventtest.FollowUpdates(t, at.GRPC, ana.Session, from, client.TopicFriends)
		a.Await("the list", func() bool { return len(a.Friends) == want })
		return a
	}

	meet(others[friends])
	live := follow(state, friends+1)
	check("the first reconnect after a restart", friends+2, 3) // each card is read once, for all streams
	meet(others[friends+1])
	live.Await("a new friend", func() bool { return len(live.Friends) == friends+2 })
	check("a new friend", 1, 2)
	late := follow(state, friends+2)
	check("two missed friends", 3, 3)
	for _, update := range slices.Concat(live.Received(), late.Received()) {
		if changes := update.GetFriends(); changes.GetReplace() || len(changes.GetChanged()) > 2 {
			t.Errorf("got %v, want only the new friends", changes)
		}
	}
	fresh := follow(client.State{}, friends+2)
	check("a new phone", friends+2, 1)
	same := func(a, b *tapv1.Friend) bool { return proto.Equal(a, b) && a.GetMetMs() != 0 }
	for _, a := range []*eventtest.Follower{live, late} {
		if a.Versions["friends"] != fresh.Versions["friends"] || !maps.EqualFunc(a.Friends, fresh.Friends, same) {
			t.Errorf("got %v after resuming, want %v", a.Friends, fresh.Friends)
		}
	}

	stream, err := gatewayv1.NewUpdateServiceClient(ana.Session).WatchUpdates(t.Context(),
		gatewayv1.WatchUpdatesRequest_builder{Topics: []string{"friends"}, Versions: state.Versions}.Build())
	eventtest.NoError(t, err)
	var update *gatewayv1.Update
	for !update.HasFriends() {
		update, err = stream.Recv()
		eventtest.NoError(t, err)
	}
	if got := update.GetFriends(); !got.GetReplace() || len(got.GetChanged()) != friends+2 || got.GetChanged()[friends].GetMetMs() == 0 {
		t.Errorf("without resume_friends: got %v, want the whole list", got)
	}
	check("an app without resume_friends", friends+2, 2)

	if again := eventtest.FollowUpdates(t, at.GRPC, ana.Session, live.State); again.Received()[0].HasFriends() {
		t.Error("an unchanged list was sent again")
	}
	check("all topics, with nothing new", 0, 1)
}

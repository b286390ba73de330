package limits

import (
	"context"
	"errors"
	"math/rand/v2"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	accessv1 "pinfold/proto/pinfold/access/v1"
	_ "pinfold/proto/pinfold/gateway/v1" // its calls
)

// TestMethods: each call that anybody but a gateway may make has its cost, and there is no other.
func TestMethods(t *testing.T) {
	there := map[string]bool{}
	protoregistry.GlobalFiles.RangeFilesByPackage("pinfold.gateway.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				method := service.Methods().Get(j)
				name := "/" + string(service.FullName()) + "/" + string(method.Name())
				there[name] = true
				cost, ok := methods[name]
				rules, _ := proto.GetExtension(method.Options(), accessv1.E_Rule).([]accessv1.Rule)
				if !ok && (len(rules) != 1 || rules[0] != accessv1.Rule_RULE_GATEWAY) {
					t.Errorf("%s: it is not said what it costs", name)
				}
				if (method.IsStreamingServer() || method.IsStreamingClient()) != (cost == watch || cost == look || cost == export || cost == upload) {
					t.Errorf("%s: its cost is %s", name, classes[cost].name)
				}
			}
		}
		return true
	})
	for name := range methods {
		if name[:6] != "/grpc." && !there[name] {
			t.Errorf("%s: there is no such call", name)
		}
	}
}

// enter makes so many calls that do not end, and returns how many were let in and what the last one was refused with.
func enter(t *testing.T, c *Calls, who Caller, method string, times int) (in int, leave []func(), over *Over) {
	t.Helper()
	for range times {
		l, err := c.Enter(t.Context(), who, method)
		if err == nil {
			in++
			leave = append(leave, l)
		} else if !errors.As(err, &over) || over.Wait <= 0 || over.Most <= 0 || over.Bound == "" {
			t.Fatalf("got %+v, want an Over that says what of", err)
		}
	}
	return in, leave, over
}

func leaveAll(list []func()) {
	for _, leave := range list {
		leave()
	}
}

// TestEnter: each caller has its own allowances, each cost its own of them; they come back; an address of a venue has a
// hundred times as much.
func TestEnter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCalls()
		choose, face := gateway+"ChooseBackground", gateway+"GetFace"
		in, leave, over := enter(t, c, someone(1), choose, 1000)
		if in != 4 || over.Wait != time.Second {
			t.Errorf("%d choices in flight, then %v; want 4", in, over)
		}
		leaveAll(leave)
		total := 4
		for {
			in, leave, over = enter(t, c, someone(1), choose, 4)
			leaveAll(leave)
			if total += in; in < 4 {
				break
			}
		}
		if total != 100 {
			t.Errorf("%d choices in a row, want 100", total)
		}
		<-time.After(over.Wait)
		if in, leave, _ = enter(t, c, someone(1), choose, 4); in != 1 {
			t.Errorf("%d choices after %v, want 1", in, over.Wait)
		}
		leaveAll(leave)
		for _, who := range []Caller{someone(1), someone(2), Operator([16]byte{0, 1})} {
			if in, leave, _ := enter(t, c, who, face, 1000); in != 100 {
				t.Errorf("%v: %d reads at the same time, want 100", who, in)
			} else {
				leaveAll(leave)
			}
		}
		begin := gateway + "BeginPairing"
		hall := Venues{netip.MustParsePrefix("198.51.100.0/24")}
		for address, want := range map[string]int{"192.0.2.1": 500, "198.51.100.7": 20_000, "127.0.0.1": 20_000, "2001:db8::1": 500} {
			if in, leave, _ := enter(t, c, hall.Caller(netip.MustParseAddr(address)), begin, 20_000); in != want {
				t.Errorf("%s: %d pairings begun at the same time, want %d", address, in, want)
			} else {
				leaveAll(leave)
			}
		}
		if c.atOnce != [costs]int{} {
			t.Errorf("all have left, and %v go on", c.atOnce)
		}
	})
}

// TestWatches: one session cannot take the room of the others, however many watches it asks for, and who has none finds room while
// there is any.
func TestWatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCalls()
		method := gateway + "WatchFace"
		if in, _, _ := enter(t, c, someone(0), method, 90); in != 16 {
			t.Errorf("a session has %d watches, want 16", in)
		}
		total, sessions := 16, 1
		for ; total < 24_000; sessions++ {
			in, _, _ := enter(t, c, someone(sessions), method, 16)
			total += in
		}
		if in, _, _ := enter(t, c, someone(sessions), method, 16); in != 1 {
			t.Errorf("a new session has %d watches where few are left, want 1", in)
		}
		if in, _, _ := enter(t, c, someone(0), method, 1); in != 0 {
			t.Error("one that has 16 got another one where few are left")
		}
		for total++; total < 25_000; total++ {
			sessions++
			if in, _, _ := enter(t, c, someone(sessions), method, 1); in != 1 {
				t.Fatalf("%d watches: a session without one got none", total)
			}
		}
		if in, _, over := enter(t, c, someone(sessions+1), method, 1); in != 0 || over.Most != 25_000 {
			t.Errorf("%d more than all, refused with %v", in, over)
		}
	})
}

// TestHall: 20,000 phones behind four addresses pair within two minutes, and all of them are let in. So are a few hundred sessions
// that make dozens of calls a second, and a phone with 17 days of statements.
func TestHall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCalls()
		hall := Venues{netip.MustParsePrefix("198.51.100.0/24")}
		must := func(who Caller, method string) {
			leave, err := c.Enter(t.Context(), who, method)
			if err != nil {
				t.Fatal(err)
			}
			leave()
		}
		for phone := range 20_000 {
			<-time.After(6 * time.Millisecond)
			who := hall.Caller(netip.AddrFrom4([4]byte{198, 51, 100, byte(phone % 4)}))
			must(who, gateway+"GetGames")
			must(who, gateway+"BeginPairing")
			must(who, gateway+"PairPin")
			if err := c.Begun([8]byte{byte(phone >> 8), byte(phone)}); err != nil {
				t.Fatal(err)
			}
		}
		for range 60 * 80 / 10 {
			<-time.After(time.Second / 8)
			for session := range 400 {
				for range 10 {
					must(someone(session), gateway+"Deliver")
				}
			}
		}
		for range 8 {
			must(someone(999), gateway+"Deliver")
		}
	})
}

// TestForgotten: an attacker who has used up what it may is not forgotten behind as many others as there are addresses in a /48, and
// the accounts of those who came once do not pile up.
func TestForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCalls()
		begin, here := gateway+"BeginPairing", Venues(nil).Caller(netip.MustParseAddr("192.0.2.1"))
		for range 2000 {
			_, leave, _ := enter(t, c, here, begin, 1)
			leaveAll(leave)
		}
		for i := range 1 << 16 {
			a := netip.AddrFrom16([16]byte{0x20, 1, 0xd, 0xb8, 0, 0, byte(i >> 8), byte(i), 15: 1})
			_, leave, _ := enter(t, c, Venues(nil).Caller(a), begin, 1)
			leaveAll(leave)
		}
		if in, _, _ := enter(t, c, here, begin, 1); in != 0 {
			t.Error("it was forgotten")
		}
		<-time.After(time.Minute)
		for i := range 1 << 16 {
			_, leave, _ := enter(t, c, Venues(nil).Caller(netip.AddrFrom4([4]byte{10, 1, byte(i >> 8), byte(i)})), begin, 1)
			leaveAll(leave)
		}
		if held := len(c.addresses.entries); held > 1<<16+1 {
			t.Errorf("%d callers are remembered, want those of the last minute", held)
		}
	})
}

// TestTries: who brings bad signatures is let try no more for a while; others are.
func TestTries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCalls()
		bad := c.Tries(someone(1))
		n := 0
		for ; bad.Allowed(); n++ {
			bad.Failed()
		}
		if n != 1000 || !c.Tries(someone(2)).Allowed() {
			t.Errorf("%d bad signatures were checked, want 1000 and others not held up", n)
		}
		<-time.After(100 * time.Millisecond)
		if !bad.Allowed() {
			t.Error("it may not try again after 100 ms")
		}
		for range 100_000 { // that were checked at once
			bad.Failed()
		}
		<-time.After(101 * time.Second)
		if !bad.Allowed() {
			t.Error("it is locked out for good")
		}
	})
}

// TestVenues: one who has an address of IPv6 has its /64, and that is one caller.
func TestVenues(t *testing.T) {
	v := Venues{netip.MustParsePrefix("198.51.100.0/24"), netip.MustParsePrefix("2001:db8:1::/48")}
	of := func(a string) Caller { return v.Caller(netip.MustParseAddr(a)) }
	for _, tt := range []struct {
		a, b string
		same bool
	}{
		{"192.0.2.1", "192.0.2.2", false},
		{"192.0.2.1", "::ffff:192.0.2.1", true},
		{"198.51.100.1", "::ffff:198.51.100.1", true},
		{"2001:db8::1", "2001:db8::ffff:0:0:1", true},
		{"2001:db8::1", "2001:db8:0:1::1", false},
		{"fe80::1%eth0", "fe80::2%eth1", true},
	} {
		if got := of(tt.a) == of(tt.b); got != tt.same {
			t.Errorf("%s and %s: one caller %t, want %t", tt.a, tt.b, got, tt.same)
		}
	}
	for address, venue := range map[string]bool{
		"198.51.100.9": true, "::ffff:198.51.100.9": true, "2001:db8:1:2::3": true, "127.0.0.1": true, "::1": true,
		"198.51.101.9": false, "2001:db8:2::1": false, "10.0.0.1": false,
	} {
		if got := of(address).kind == aVenue; got != venue {
			t.Errorf("%s: a venue's %t, want %t", address, got, venue)
		}
	}
}

func BenchmarkEnter(b *testing.B) {
	c := NewCalls()
	callers := make([]Caller, 20_000)
	for i := range callers {
		callers[i] = someone(i)
	}
	ctx := context.Background()
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for i := rand.IntN(len(callers)); pb.Next(); i++ {
			leave, err := c.Enter(ctx, callers[i%len(callers)], gateway+"GetFace")
			if err != nil {
				b.Error(err)
				return
			}
			leave()
		}
	})
}

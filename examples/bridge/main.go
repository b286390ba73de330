// Command bridge acts as a pin's phone: it relays data between the pin and a gateway. It is written from docs/reference/phone-link.md and
// the .proto files alone, without package client.
//
// After any error, bridge closes its connection to the pin, reconnects and starts again with a Hello message. Reconnecting loses nothing,
// because the pin stores its statements and bridge saves its own state in the --memory directory.
package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	cryptorand "crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/cenkalti/backoff/v5"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

func main() {
	address := flag.String("gateway", "127.0.0.1:7400", "address of the gateway, `HOST:PORT`")
	socket := flag.String("pin", "", "`path` of the socket of the pin's phone link")
	folder := flag.String("memory", "", "`folder` for what is remembered of each pin; it must be there")
	authority := flag.String("ca", "", "`file` of the authority that signed the gateway's certificate; without it, plain text")
	flag.Parse()
	conn, err := dial(*address, *authority)
	if err != nil {
		log.Fatal(err)
	}
	for retries := newBackoff(); ; {
		p := &phone{gateway: gatewayv1.NewGatewayServiceClient(conn), folder: *folder}
		began := time.Now()
		err := p.serve(*socket)
		log.Print(err)
		if time.Since(began) > time.Minute {
			retries.Reset()
		}
		pause := retries.NextBackOff()
		if errors.Is(err, replaced) { // by another phone: or the two would fight for the pin
			pause = time.Minute
		}
		time.Sleep(pause)
	}
}

// newBackoff returns delays that grow from about 1 s to at most 30 s. Jitter keeps many phones from retrying together.
func newBackoff() *backoff.ExponentialBackOff {
	return &backoff.ExponentialBackOff{InitialInterval: time.Second, MaxInterval: 20 * time.Second, Multiplier: 2, RandomizationFactor: 0.5}
}

// dial returns a connection to the gateway, by which the phone knows that it is the gateway.
func dial(address, authority string) (*grpc.ClientConn, error) {
	by := insecure.NewCredentials()
	if authority == "" {
		log.Print("the gateway is not authenticated: a local process that impersonates it can make the pin discard its statements")
	} else {
		var err error
		if by, err = credentials.NewClientTLSFromFile(authority, ""); err != nil {
			return nil, err
		}
	}
	return grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(by))
}

// phone is the phone while it is connected to a pin.
type phone struct {
	gateway gatewayv1.GatewayServiceClient
	folder  string
	memory  memory

	link    net.Conn
	said    chan *pinv1.FromPin // closed when the link has ended
	request uint32              // the last
	pin     *pinv1.Info         // who it is
	clock   bool                // the pin's was set
	right   bool                // so was the phone's, when it was last compared
	news    bool                // the pin has said that it holds something new
	told    bool                // the pin knows what it may drop of what was refused before
	greeted bool                // the gateway was asked for its epoch
}

func (p *phone) serve(socket string) (err error) {
	if p.link, err = net.Dial("unix", socket); err != nil {
		return err
	}
	defer p.link.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	p.said, p.request = make(chan *pinv1.FromPin), rand.Uint32()
	go p.read(ctx)
	hello, err := p.ask(pinv1.ToPin_builder{Hello: &pinv1.Hello{}})
	if err != nil {
		return err
	}
	p.pin, p.clock = hello.GetInfo(), hello.GetInfo().GetClockSet()
	if sum := sha256.Sum256(p.pin.GetPublicKey()); !bytes.Equal(sum[:8], p.pin.GetPin()) {
		return errors.New("the pin's id is not that of its key")
	}
	if err := p.recall(); err != nil {
		return err
	}
	if err := p.prepare(ctx); err != nil {
		return err
	}
	watching, err := p.in(ctx)
	if err != nil {
		return err
	}
	faces := make(chan *gatewayv1.Face)
	go p.watch(watching, faces)
	return p.carry(ctx, faces)
}

// prepare sets the pin's clock and makes sure that the phone has a session and a bond. One press provides both.
func (p *phone) prepare(ctx context.Context) error {
	err := p.tellTime(ctx)
	needsBond := errors.Is(err, notPressed)
	switch {
	case err != nil && !needsBond:
		return err
	case p.memory.Session == nil:
		err = p.tellRetired(p.open(ctx))
	case needsBond:
		challenge := make([]byte, 32)
		_, _ = cryptorand.Read(challenge)
		_, err = p.prove(challenge)
	}
	if err != nil || !needsBond {
		return err
	}
	return p.tellTime(ctx)
}

// carry delivers, shows faces and tells the time until something goes wrong.
func (p *phone) carry(ctx context.Context, faces <-chan *gatewayv1.Face) error {
	timeAgain := time.NewTicker(10 * time.Minute)
	defer timeAgain.Stop()
	for retries := newBackoff(); ; {
		waits, err := p.deliverAll(ctx)
		if err != nil {
			return err
		}
		again := 30 * time.Second
		if waits {
			again = retries.NextBackOff()
		} else {
			retries.Reset()
		}
		for look := time.After(again); look != nil && !p.news; {
			select {
			case <-look:
				look = nil
			case <-timeAgain.C:
				err = p.tellTime(ctx)
			case face, open := <-faces:
				if !open {
					return errors.New("the gateway has ended the watch")
				}
				err = p.show(ctx, face)
			case m, open := <-p.said:
				err = p.hear(m, open)
			}
			if err != nil {
				return err
			}
		}
	}
}

// zone is local time, in quarter hours: ahead of UTC, and from the slot Next on ahead of it by NextOffset.
type zone struct {
	Offset     int32
	Next       uint32
	NextOffset int32
}

func zoneOf(z *stepsv1.Zone) zone {
	return zone{z.GetOffsetQuarters(), z.GetNextSlot(), z.GetNextOffsetQuarters()}
}

// tellTime compares the phone's clock with the gateway's, and tells the pin the time.
func (p *phone) tellTime(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	sent := time.Now()
	games, err := p.gateway.GetGames(ctx, &gatewayv1.GetGamesRequest{})
	if err != nil && p.clock && !p.right {
		return nil // the gateway is away, and the pin's clock may be the better one
	}
	now := time.Now()
	if told := time.UnixMilli(games.GetTimeMs()); games.GetTimeMs() > 0 {
		if p.right = sent.Sub(told) <= 5*time.Minute && told.Sub(now) <= 5*time.Minute; !p.right {
			log.Printf("this phone's time is wrong: it has %v, the gateway %v", now.UTC(), told.UTC())
			now = told
		}
	}
	_, seconds := now.Zone()
	local := zone{Offset: int32(seconds / 900)}
	if games.HasZone() {
		local = zoneOf(games.GetZone())
		p.memory.Zone = &local
		if err := p.remember(); err != nil {
			return err
		}
	} else if p.memory.Zone != nil {
		local = *p.memory.Zone
	}
	_, err = p.ask(pinv1.ToPin_builder{SetTime: pinv1.SetTime_builder{
		TimeMs: now.UnixMilli(), OffsetQuarters: local.Offset, NextSlot: local.Next, NextOffsetQuarters: local.NextOffset,
	}.Build()})
	p.clock = err == nil
	return err
}

// begin returns what was begun, as long as it is worth asking with it, or begins anew: it pairs a new pin with a new wearer, and
// opens a session for the wearer of one that is paired.
func (p *phone) begin(ctx context.Context) (*begun, error) {
	if p.memory.Begun != nil && time.Until(p.memory.Begun.Ends) >= 10*time.Second {
		return p.memory.Begun, nil
	}
	pin := hex.EncodeToString(p.pin.GetPin())
	key, err := json.Marshal(p.jwk())
	if err != nil {
		return nil, err
	}
	said, err := p.gateway.BeginPairing(ctx, gatewayv1.BeginPairingRequest_builder{Pin: pin, AppKey: string(key)}.Build())
	pairs := reasonOf(err) != "PAIRED_ELSEWHERE"
	if !pairs {
		said, err = p.gateway.BeginSession(ctx, gatewayv1.BeginSessionRequest_builder{Pin: pin, AppKey: string(key)}.Build())
	}
	if err != nil {
		return nil, err
	}
	p.memory.Begun = &begun{
		Challenge: said.GetChallenge(), Ticket: said.GetTicket(), Games: said.GetGames(), Pairs: pairs,
		Ends: time.Now().Add(time.Duration(said.GetExpiresMs()-said.GetTimeMs()) * time.Millisecond),
	}
	return p.memory.Begun, p.remember() // before the pin hears of it
}

func digits(challenge []byte) string {
	sum := sha256.Sum256(append([]byte("PFD1"), challenge...))
	return fmt.Sprintf("%06d", binary.BigEndian.Uint64(sum[:8])%1_000_000)
}

// prove asks for a press, which also bonds this phone, and returns the pin's proof.
func (p *phone) prove(challenge []byte) (*pinv1.Proof, error) {
	m, err := p.ask(pinv1.ToPin_builder{Prove: pinv1.Prove_builder{Challenge: challenge}.Build()})
	if err == nil && m.HasPressButton() {
		own, shown := digits(challenge), m.GetPressButton().GetDigits()
		if shown != "" && shown != own {
			return nil, fmt.Errorf("do not press the button: the pin shows %q, those of this phone's challenge are %s", shown, own)
		}
		log.Printf("press the pin's button if it shows %s", own)
		if m.GetPressButton().GetTwice() {
			log.Print("then wait two seconds, and press it again")
		}
		m, err = p.answer(70 * time.Second)
	}
	if err != nil {
		return nil, err
	}
	signed, signature := m.GetProof().GetStatement(), m.GetProof().GetSignature()
	if len(signed) != 52 || !bytes.Equal(signed[12:44], challenge) || !ed25519.Verify(p.pin.GetPublicKey(), signed, signature) {
		return nil, errors.New("the pin has proved something else")
	}
	return m.GetProof(), nil
}

// open asks for one press, and opens a session with it.
func (p *phone) open(ctx context.Context) error {
	b, err := p.begin(ctx)
	if err != nil {
		return err
	}
	proof, err := p.prove(b.Challenge)
	if err != nil {
		return err
	}
	request := gatewayv1.ProveRequest_builder{
		Statement: proof.GetStatement(), Signature: proof.GetSignature(), Ticket: b.Ticket,
		Open: p.sign("pinfold-open", map[string]any{"iss": b.Games, "challenge": encode(b.Challenge)}),
	}.Build()
	call := p.gateway.OpenSession
	if b.Pairs {
		call = p.gateway.PairPin
	}
	session, err := call(ctx, request)
	if reason := reasonOf(err); err != nil && reason != "CHALLENGE_EXPIRED" && reason != "PAIRED_ELSEWHERE" {
		return err // the press is not in vain
	}
	p.memory.Begun = nil
	if err != nil {
		return cmp.Or(p.remember(), err)
	}
	return p.enter(session)
}

// tellRetired lets the pin show that it was retired, if that is why it has no session, and returns why.
func (p *phone) tellRetired(why error) error {
	if reasonOf(why) != "RETIRED_PIN" {
		return why
	}
	if _, err := p.ask(pinv1.ToPin_builder{Retire: &pinv1.Retire{}}); err != nil && !errors.Is(err, malformed) && !errors.Is(err, notPressed) {
		return err
	}
	return why
}

// reasonOf returns the reason of a gateway's error, or "".
func reasonOf(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.GetDomain() == "pinfold" {
			return info.GetReason()
		}
	}
	return ""
}

// deliverAll goes once through what the pin holds, and what a restored log has lost. It reports whether some of it waits.
func (p *phone) deliverAll(ctx context.Context) (waits bool, err error) {
	p.news = false
	for after := uint32(0); ; {
		held, err := p.fetch(after)
		if err != nil {
			return false, err
		}
		if len(held) == 0 {
			break
		}
		after = held[len(held)-1].GetRecord()
		if !p.told {
			if err := p.tellMayDrop(held, p.memory.refusedBefore); err != nil {
				return false, err
			}
		}
		later, err := p.deliver(ctx, held)
		if err != nil {
			return false, err
		}
		waits = waits || later
	}
	p.told = true
	if !p.greeted {
		if _, err := p.deliver(ctx, nil); err != nil {
			return false, err
		}
		p.greeted = true
	}
	for owed := range slices.Chunk(p.memory.owed(), 500) {
		later, err := p.deliver(ctx, owed)
		if err != nil {
			return false, err
		}
		waits = waits || later
	}
	return waits, nil
}

func (p *phone) fetch(after uint32) (held []*pinv1.Statement, err error) {
	m, err := p.ask(pinv1.ToPin_builder{Fetch: pinv1.Fetch_builder{Max: 32, After: after}.Build()})
	for err == nil && m.HasStatement() {
		if held = append(held, m.GetStatement()); !m.GetStatement().GetMore() {
			break
		}
		m, err = p.answer(5 * time.Second)
	}
	return held, err
}

// deliver delivers statements, and does by the answers. It reports whether some of them wait.
func (p *phone) deliver(ctx context.Context, list []*pinv1.Statement) (bool, error) {
	var b gatewayv1.DeliverRequest_builder
	for _, s := range list {
		b.Statements = append(b.Statements, gatewayv1.SignedStatement_builder{Statement: s.GetStatement(), Signature: s.GetSignature()}.Build())
	}
	call, err := p.in(ctx)
	if err != nil {
		return false, err
	}
	r, err := p.gateway.Deliver(call, b.Build())
	if err != nil {
		return false, err
	}
	if len(r.GetAnswers()) != len(list) {
		return false, fmt.Errorf("%d answers to %d statements", len(r.GetAnswers()), len(list))
	}
	now := cmp.Or(r.GetTimeMs(), time.Now().UnixMilli())
	p.memory.inEpoch(r.GetEpoch())
	verdicts, unpaired := map[*pinv1.Statement]verdict{}, false
	for i, s := range list {
		a := r.GetAnswers()[i]
		if a.GetReason() == gatewayv1.Reason_REASON_UNPAIRED_PIN && bytes.Contains(s.GetStatement()[:min(12, len(s.GetStatement()))], p.pin.GetPin()) {
			unpaired = true
			continue
		}
		verdicts[s] = p.memory.judge(s, a, now)
	}
	p.memory.forgetOld(now)
	if err := p.remember(); err != nil { // before the pin forgets any
		return false, err
	}
	if records := recordsOf(list, func(s *pinv1.Statement) bool { return verdicts[s] == done }); len(records) > 0 {
		if _, err := p.ask(pinv1.ToPin_builder{Acknowledge: pinv1.Acknowledge_builder{Records: records}.Build()}); err != nil {
			return false, err
		}
	}
	if err := p.tellMayDrop(list, func(s *pinv1.Statement) bool { return verdicts[s] == mayDrop }); err != nil {
		return false, err
	}
	if unpaired {
		return true, p.open(ctx)
	}
	return slices.ContainsFunc(list, func(s *pinv1.Statement) bool { return verdicts[s] != done }), nil
}

func (p *phone) tellMayDrop(list []*pinv1.Statement, which func(*pinv1.Statement) bool) error {
	records := recordsOf(list, which)
	if len(records) == 0 {
		return nil
	}
	_, err := p.ask(pinv1.ToPin_builder{MayDrop: pinv1.MayDrop_builder{Records: records}.Build()})
	if errors.Is(err, malformed) { // of a firmware before this request
		return nil
	}
	return err
}

func recordsOf(list []*pinv1.Statement, which func(*pinv1.Statement) bool) (records []uint32) {
	for _, s := range list {
		if s.GetRecord() != 0 && which(s) {
			records = append(records, s.GetRecord())
		}
	}
	return records
}

// watch hands on the faces of one stream, and then closes the channel.
func (p *phone) watch(ctx context.Context, faces chan<- *gatewayv1.Face) {
	defer close(faces)
	stream, err := p.gateway.WatchFace(ctx, &gatewayv1.GetFaceRequest{})
	for err == nil {
		var face *gatewayv1.Face
		if face, err = stream.Recv(); err == nil {
			select {
			case faces <- face:
			case <-ctx.Done():
			}
		}
	}
}

// show tells the pin what to show, and the time if the zone is another.
func (p *phone) show(ctx context.Context, f *gatewayv1.Face) error {
	b := pinv1.SetFace_builder{
		Friends: f.GetFriends(), Medal: pinv1.Medal(f.GetMedal()), Background: f.GetBackground(), Backgrounds: f.GetBackgrounds(),
		BackgroundName: drawable(f.GetBackgroundName()), StepGoal: f.GetStepGoal(), Steps: f.GetToday().GetSteps(),
		NextBackground: f.GetNextBackground().GetBackground(), NextBackgroundFriends: f.GetNextBackground().GetFriendsMore(),
		NextBackgroundName: drawable(f.GetNextBackground().GetName()), FriendsPerBackground: f.GetThresholds().GetFriendsPerBackground(),
		NextMedal: pinv1.Medal(f.GetNextMedal().GetMedal()), NextMedalFriends: f.GetNextMedal().GetFriendsMore(),
	}
	if day, err := time.Parse(time.DateOnly, f.GetToday().GetDay()); err == nil {
		b.Day = uint32(day.Unix() / 86400)
	}
	if _, err := p.ask(pinv1.ToPin_builder{SetFace: b.Build()}); errors.Is(err, malformed) {
		log.Print("the pin does not take the face") // what it holds is delivered all the same
	} else if err != nil {
		return err
	}
	if f.HasZone() && (p.memory.Zone == nil || *p.memory.Zone != zoneOf(f.GetZone())) {
		return p.tellTime(ctx)
	}
	return nil
}

func drawable(name string) string {
	if len(name) > 32 || strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r > '~' }) {
		return ""
	}
	return name
}

package server

import (
	"context"
	"crypto/sha256"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/access/gate"
	"pinfold/internal/fact"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

const (
	// faceTimeout bounds one reading of a watched face; it is read again until it succeeds.
	faceTimeout = 10 * time.Second
	// slowReader is how long a watcher may leave a face untaken.
	slowReader = 10 * time.Second
)

// GetFace implements GatewayService.
func (a *api) GetFace(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
	settled := rewardsv1.GetAwardsRequest_builder{MinSeq: req.GetMinSeq()}.Build()
	if err := a.services.settle(ctx, settled); err != nil {
		return nil, err
	}
	return a.face(ctx, req.GetWearer(), notBefore(settled.GetMinSeq(), req.GetSeen()))
}

// notBefore is what a face reflects at least that is not to be older than the sequence, nor than what was seen.
func notBefore(seq uint64, seen *gatewayv1.Reflected) *gatewayv1.Reflected {
	return gatewayv1.Reflected_builder{Awards: max(seq, seen.GetAwards()), Steps: max(seq, seen.GetSteps())}.Build()
}

// face reads the parts of a face from the services that keep them, none before the sequence that it is to reflect.
func (a *api) face(ctx context.Context, wearer string, least *gatewayv1.Reflected) (*gatewayv1.Face, error) {
	awards, err := a.awards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: wearer, MinSeq: least.GetAwards()}.Build())
	if err != nil {
		return nil, err
	}
	day, err := a.services.steps.GetDay(ctx, stepsv1.GetDayRequest_builder{Wearer: wearer, MinSeq: least.GetSteps()}.Build())
	if err != nil {
		return nil, err
	}
	b := gatewayv1.Face_builder{
		Seq: min(awards.GetSeq(), day.GetSeq()), Wearer: wearer, Friends: awards.GetFriends(), Background: awards.GetChosen(),
		NextBackground: awards.GetNextBackground(), NextMedal: awards.GetNextMedal(),
		Today: day.GetDay(), StepGoal: day.GetGoal(),
		Reflected: gatewayv1.Reflected_builder{Awards: awards.GetSeq(), Steps: day.GetSeq()}.Build(),
		TimeMs:    int64(a.config.Now()), BackgroundName: awards.GetChosenName(), Thresholds: awards.GetThresholds(), Zone: day.GetZone(),
	}
	for _, m := range awards.GetMedals() {
		b.Medal = logv1.Medal(max(int32(b.Medal), int32(m.GetMedal())))
	}
	for _, g := range awards.GetBackgrounds() {
		if !g.GetRevoked() {
			b.Backgrounds++
		}
	}
	return b.Build(), nil
}

// WatchFace implements GatewayService.
func (a *api) WatchFace(req *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return err
	}
	var pin fact.PinID
	if t := gate.CallerOf(stream.Context()).Token; t != nil {
		pin = t.Pin
	}
	w, seq := a.hub.watch(wearer, pin)
	defer a.hub.leave(w)
	s := &watching{
		api: a, watcher: w, stream: stream, wearer: req.GetWearer(), asked: req.GetMinSeq() > 0 || req.HasSeen(),
		least: notBefore(max(uint64(seq), req.GetMinSeq()), req.GetSeen()),
	}
	for {
		if err := s.show(); err != nil {
			return err
		}
		select { // mostly it is here, with little on its stack
		case <-w.wake:
			// Another replica may be behind the one that was read last: what is shown does not go back.
			s.least = notBefore(uint64(a.hub.changed(w)), s.least)
		case <-a.hub.runs.Done():
			return errStopping
		case <-stream.Context().Done():
			return status.FromContextError(stream.Context().Err()).Err()
		}
	}
}

// watching is a face that is watched.
type watching struct {
	*api
	watcher *watcher
	stream  grpc.ServerStreamingServer[gatewayv1.Face]
	wearer  string
	shown   imprint              // zero = none yet
	least   *gatewayv1.Reflected // what the next one is to reflect
	asked   bool                 // by the watcher
}

// imprint tells faces apart by what they show, in less than a face takes.
type imprint [sha256.Size]byte

// show sends the face if it is another than the last one.
func (s *watching) show() error {
	var face *gatewayv1.Face
	if err := serve.Aside(func() (err error) { face, err = s.news(); return err }); err != nil || face == nil {
		return err
	}
	return send(s.stream, face, slowReader)
}

// news reads the face. It is nil if it shows what the last one did.
func (s *watching) news() (*gatewayv1.Face, error) {
	ctx := s.stream.Context()
	if t := gate.CallerOf(ctx).Token; t != nil {
		if _, err := s.sessions.stands(*t); err != nil {
			return nil, err
		}
	}
	face, err := s.readFace(ctx, s.wearer, s.least, s.shown == imprint{} && s.asked)
	if err != nil {
		return nil, err
	}
	s.least = face.GetReflected()
	face.SetTapRequestSeq(uint64(s.hub.lastRequest(s.watcher)))
	shows, err := imprintOf(face)
	if err != nil || shows == s.shown {
		return nil, err
	}
	s.shown = shows
	return face, nil
}

var errStopping = status.Error(codes.Unavailable, "the gateway stops: watch again")

// readFace reads the face until it succeeds: a service that is being started again is waited for. Where the watcher has
// asked for a sequence that the services do not reach, as after a restore, it is told so.
func (a *api) readFace(ctx context.Context, wearer string, least *gatewayv1.Reflected, asked bool) (*gatewayv1.Face, error) {
	for {
		reading, cancel := context.WithTimeout(ctx, faceTimeout)
		stop := context.AfterFunc(a.hub.runs, cancel) // the services may stop too: none is waited for
		face, err := a.face(reading, wearer, least)
		stop()
		cancel()
		if asked && serve.Reason(err) == serve.ReasonName(gatewayv1.Reason_REASON_SEQ_NOT_REACHED) {
			return nil, err
		}
		switch status.Code(err) {
		case codes.OK:
			return face, nil
		case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled:
		default:
			return nil, err
		}
		select {
		case <-time.After(retryPause):
		case <-a.hub.runs.Done():
			return nil, errStopping
		case <-ctx.Done():
			return nil, status.FromContextError(ctx.Err()).Err()
		}
	}
}

// imprintOf returns that of a face, whatever the log has come to, and at whatever time.
func imprintOf(face *gatewayv1.Face) (imprint, error) {
	seq, reflected, timeMs := face.GetSeq(), face.GetReflected(), face.GetTimeMs()
	face.SetSeq(0)
	face.ClearReflected()
	face.SetTimeMs(0)
	shows, err := proto.MarshalOptions{Deterministic: true}.Marshal(face)
	face.SetSeq(seq)
	face.SetReflected(reflected)
	face.SetTimeMs(timeMs)
	return sha256.Sum256(shows), err
}

// send sends one message. The transport holds what a watcher has not taken up to a bound; past it, a watcher that
// takes nothing for as long as patience lasts is dropped, which also ends the send.
func send[M any](stream grpc.ServerStreamingServer[M], message *M, patience time.Duration) error {
	sent := make(chan error, 1)
	go func() { sent <- stream.Send(message) }()
	slow := time.NewTimer(patience)
	defer slow.Stop()
	select {
	case err := <-sent:
		return err
	case <-slow.C:
		return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_SLOW_READER,
			"the watcher has taken nothing for %v: watch again, and read", patience)
	}
}

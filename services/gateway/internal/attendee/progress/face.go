package progress

import (
	"context"
	"crypto/sha256"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/watch"
)

// GetFace implements GatewayService.
func (h *Handler) GetFace(ctx context.Context, req *gatewayv1.GetFaceRequest) (*gatewayv1.Face, error) {
	settled := rewardsv1.GetAwardsRequest_builder{MinSeq: req.GetMinSeq()}.Build()
	if err := h.Services.Settle(ctx, settled); err != nil {
		return nil, err
	}
	return h.face(ctx, req.GetWearer(), notBefore(settled.GetMinSeq(), req.GetSeen()))
}

// FaceAt returns the face at minSeq or later, and a digest of what it shows. Unlike GetFace, it does not wait for derived facts.
func (h *Handler) FaceAt(ctx context.Context, wearer fact.WearerID, minSeq uint64) (*gatewayv1.Face, [sha256.Size]byte, error) {
	face, err := h.face(ctx, wearer.String(), notBefore(minSeq, nil))
	if err != nil {
		return nil, imprint{}, err
	}
	shows, err := imprintOf(face)
	return face, shows, err
}

// notBefore is what a face reflects at least that is not to be older than the sequence, nor than what was seen.
func notBefore(seq uint64, seen *gatewayv1.Reflected) *gatewayv1.Reflected {
	return gatewayv1.Reflected_builder{Awards: max(seq, seen.GetAwards()), Steps: max(seq, seen.GetSteps())}.Build()
}

// face reads the parts of a face from the services that keep them, none before the sequence that it is to reflect.
func (h *Handler) face(ctx context.Context, wearer string, least *gatewayv1.Reflected) (*gatewayv1.Face, error) {
	awards, err := h.UnsettledAwards(ctx, rewardsv1.GetAwardsRequest_builder{Wearer: wearer, MinSeq: least.GetAwards()}.Build())
	if err != nil {
		return nil, err
	}
	day, err := h.Services.Steps.GetDay(ctx, stepsv1.GetDayRequest_builder{Wearer: wearer, MinSeq: least.GetSteps()}.Build())
	if err != nil {
		return nil, err
	}
	b := gatewayv1.Face_builder{
		Seq: min(awards.GetSeq(), day.GetSeq()), Wearer: wearer, Friends: awards.GetFriends(), Background: awards.GetChosen(),
		NextBackground: awards.GetNextBackground(), NextMedal: awards.GetNextMedal(),
		Today: day.GetDay(), StepGoal: day.GetGoal(),
		Reflected: gatewayv1.Reflected_builder{Awards: awards.GetSeq(), Steps: day.GetSeq()}.Build(),
		TimeMs:    int64(h.Now()), BackgroundName: awards.GetChosenName(), Thresholds: awards.GetThresholds(), Zone: day.GetZone(),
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
func (h *Handler) WatchFace(req *gatewayv1.GetFaceRequest, stream grpc.ServerStreamingServer[gatewayv1.Face]) error {
	wearer, err := serve.Wearer("wearer", req.GetWearer())
	if err != nil {
		return err
	}
	var pin fact.PinID
	if t := gate.CallerOf(stream.Context()).Token; t != nil {
		pin = t.Pin
	}
	w, seq := h.Hub.Watch(wearer, pin)
	defer h.Hub.Leave(w)
	s := &watching{
		Handler: h, watcher: w, stream: stream, wearer: req.GetWearer(), asked: req.GetMinSeq() > 0 || req.HasSeen(),
		least: notBefore(max(uint64(seq), req.GetMinSeq()), req.GetSeen()),
	}
	for {
		if err := s.show(); err != nil {
			return err
		}
		select { // mostly it is here, with little on its stack
		case <-w.Woken():
			// Another replica may be behind the one that was read last: what is shown does not go back.
			s.least = notBefore(uint64(h.Hub.LastChange(w)), s.least)
		case <-h.Hub.Context().Done():
			return watch.ErrStopping
		case <-stream.Context().Done():
			return status.FromContextError(stream.Context().Err()).Err()
		}
	}
}

// watching is a face that is watched.
type watching struct {
	*Handler
	watcher *watch.Watcher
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
	return serve.Aside(func() error {
		face, err := s.news()
		if err != nil || face == nil {
			return err
		}
		return s.stream.Send(face)
	})
}

// news reads the face. It is nil if it shows what the last one did.
func (s *watching) news() (*gatewayv1.Face, error) {
	ctx := s.stream.Context()
	if t := gate.CallerOf(ctx).Token; t != nil {
		if _, err := auth.CheckSession(s.Runner, *t); err != nil {
			return nil, err
		}
	}
	face, err := s.readFace(ctx, s.wearer, s.least, s.shown == imprint{} && s.asked)
	if err != nil {
		return nil, err
	}
	s.least = face.GetReflected()
	face.SetTapRequestSeq(uint64(s.Hub.LastRequest(s.watcher)))
	shows, err := imprintOf(face)
	if err != nil || shows == s.shown {
		return nil, err
	}
	s.shown = shows
	return face, nil
}

// readFace reads the face until it succeeds: a service that is being started again is waited for. Where the watcher has
// asked for a sequence that the services do not reach, as after a restore, it is told so.
func (h *Handler) readFace(ctx context.Context, wearer string, least *gatewayv1.Reflected, asked bool) (*gatewayv1.Face, error) {
	for {
		reading, cancel := context.WithTimeout(ctx, watch.ReadTimeout)
		stop := context.AfterFunc(h.Hub.Context(), cancel) // the services may stop too: none is waited for
		face, err := h.face(reading, wearer, least)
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
		case <-time.After(retry.Default.First):
		case <-h.Hub.Context().Done():
			return nil, watch.ErrStopping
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

//go:build long

package perf

import (
	"context"
	"path/filepath"
	"runtime/debug"
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestUpdateWatchers measures WatchUpdates with all topics as TestWatchers measures WatchFace, and then WatchFace for comparison.
func TestUpdateWatchers(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	data := t.TempDir()
	up := []string{harness.BuildBinary(t), "up", "--data", data, "--log-level", "error"}
	a := letIn(t, startStage(t, up, nil), filepath.Join(data, "keys", access.OperatorTokenFile))
	t.Run("WatchUpdates", func(t *testing.T) { a.measure(t, startStage(t, up, nil), (*viewer).watchUpdates) })
	t.Run("WatchFace", func(t *testing.T) { a.measure(t, startStage(t, up, nil), (*viewer).watchByPhone) })
}

// watchUpdates counts a friend once both the face and the friends list have them.
func (v *viewer) watchUpdates(ctx context.Context, s *stage, show func(*gatewayv1.Face) error) error {
	phone, err := s.dial()
	if err != nil {
		return err
	}
	defer phone.Close()
	v.phone = gatewayv1.NewGatewayServiceClient(phone.Conn())
	stream, err := gatewayv1.NewUpdateServiceClient(phone.Conn()).WatchUpdates(ctx, &gatewayv1.WatchUpdatesRequest{}, v.bearer())
	listed, counted := map[string]bool{}, uint32(0)
	for err == nil {
		var update *gatewayv1.Update
		if update, err = stream.Recv(); err != nil {
			break
		}
		for _, f := range update.GetFriends().GetChanged() {
			listed[f.GetWearer()] = true
		}
		if update.HasFace() {
			counted = update.GetFace().GetFriends()
		}
		err = show(gatewayv1.Face_builder{Friends: min(counted, uint32(len(listed)))}.Build())
	}
	return err
}

package auditcmd

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/file"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// torn is a gateway of a log of five facts, whose streams break behind so many of them.
type torn struct {
	grpc.ClientConnInterface
	behind  int
	payload string
	asked   []uint64 // from where
}

func (g *torn) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return &tornStream{of: g}, nil
}

type tornStream struct {
	grpc.ClientStream
	of   *torn
	next uint64
	sent int
}

func (s *tornStream) SendMsg(m any) error {
	s.next = max(m.(*gatewayv1.ExportRequest).GetFrom(), 1)
	s.of.asked = append(s.of.asked, s.next)
	return nil
}

func (s *tornStream) CloseSend() error { return nil }

func (s *tornStream) RecvMsg(m any) error {
	if s.next > 5 {
		return io.EOF
	}
	if s.sent == s.of.behind {
		return status.Error(codes.Unavailable, "broken")
	}
	proto.Merge(m.(proto.Message), gatewayv1.ExportResponse_builder{Epoch: 1, End: 5, Facts: []*gatewayv1.StoredFact{
		gatewayv1.StoredFact_builder{Seq: s.next, Family: "tap", Payload: []byte(s.of.payload)}.Build(),
	}}.Build())
	s.next++
	s.sent++
	return nil
}

// fetchFrom fetches the log of the gateway into the file, and returns what stands there then.
func fetchFrom(t *testing.T, g *torn, path string) ([]byte, error) {
	t.Helper()
	part, err := file.OpenPart(path)
	if err != nil {
		t.Fatal(err)
	}
	defer part.Close()
	f := &fetching{
		Env: &cmdutil.Env{Ctx: t.Context(), Screen: io.Discard}, part: part, games: "tokyo2020",
		operator: client.New(g).Operator(func() (string, error) { return "token", nil }),
	}
	if err := f.resume(); err != nil {
		t.Fatal(err)
	}
	err = f.fetch()
	text, readErr := os.ReadFile(path)
	if readErr != nil {
		t.Fatal(readErr)
	}
	return text, err
}

// TestFetchTorn: while each stream brings something new the command goes on by itself, and what it makes is the same archive.
func TestFetchTorn(t *testing.T) {
	whole, err := fetchFrom(t, &torn{behind: -1}, filepath.Join(t.TempDir(), "part"))
	if err != nil {
		t.Fatal(err)
	}
	reader, err := audit.NewReader(bytes.NewReader(whole))
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, err := range reader.Messages() {
		if n++; err != nil {
			t.Fatal(err)
		}
	}
	g := &torn{behind: 2}
	if got, err := fetchFrom(t, g, filepath.Join(t.TempDir(), "part")); err != nil || n != 5 || !bytes.Equal(got, whole) {
		t.Errorf("got %d bytes, %v, want %d with 5 facts, not %d", len(got), err, len(whole), n)
	}
	if len(g.asked) != 4 || g.asked[3] != 4 {
		t.Errorf("it asked from %v, want each time from the last fact that came", g.asked)
	}
	if _, err := fetchFrom(t, &torn{behind: 1}, filepath.Join(t.TempDir(), "part")); err == nil || !strings.Contains(err.Error(), "export stopped after sequence 1") {
		t.Errorf("where nothing new comes: %v", err)
	}
}

//go:build browser

package web_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
)

// errorDetail returns a detail as Connect writes it, with a debug member that contradicts it.
func errorDetail(t *testing.T, m proto.Message) map[string]any {
	t.Helper()
	value, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]any{
		"type": proto.MessageName(m), "value": base64.RawStdEncoding.EncodeToString(value), "debug": map[string]string{"reason": "WRONG", "retryDelay": "99s"},
	}
}

func TestAPI(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, func(mux *http.ServeMux) {
		mux.HandleFunc("POST /pinfold.gateway.v1.GatewayService/WatchFace", func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, "\x00\x00\x00\x00\x02{}", "\x00\x00\x00\x00\x0d", `{"friends":1}`)
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		})
		mux.HandleFunc("POST /pinfold.gateway.v1.GatewayService/GetFace", func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "use --public-url", http.StatusForbidden)
		})
	})+"/web/style.css")

	t.Run("error details", func(t *testing.T) {
		info := errorDetail(t, &errdetails.ErrorInfo{Reason: "RATE_LIMITED", Domain: "pinfold", Metadata: map[string]string{"field": "名前", "empty": ""}})
		retry := errorDetail(t, &errdetails.RetryInfo{RetryDelay: durationpb.New(2500 * time.Millisecond)})
		got := evaluate[string](ctx, t, script(t, "api.js", "readDetails", info, retry))
		if want := `["RATE_LIMITED","名前","",2500]`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
	t.Run("a 403 keeps its remedy", func(t *testing.T) {
		got := evaluate[string](ctx, t, `import("/web/lib/api.js").then(({ call }) => call("GetFace")).catch(error => error.message.trim())`)
		if want := "HTTP 403: use --public-url"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
	t.Run("a stream stalls after a heartbeat and a message", func(t *testing.T) {
		got := evaluate[[]string](ctx, t, script(t, "api.js", "stallStream"))
		if want := []string{"flowing", "flowing", `{"friends":1}`, "interrupted", "STALLED", "true"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

//go:build browser

package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// TestFrames: the browser draws the frames of package art, pixel by pixel.
func TestFrames(t *testing.T) {
	golden, err := os.ReadFile("../art/testdata/frames.sha256")
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	drawn := evaluate[struct {
		Hashes map[string]string
		Took   float64
	}](ctx, t, script(t, "art.js", "drawFrames"))
	lines := strings.Split(strings.TrimSpace(string(golden)), "\n")
	for _, line := range lines {
		hash, name, _ := strings.Cut(line, "  ")
		if drawn.Hashes[name] != hash {
			t.Errorf("%s is drawn differently than by Go and C", name)
		}
	}
	if len(lines) < 38 || len(drawn.Hashes) != len(lines) {
		t.Errorf("%d frames drawn, %d are golden", len(drawn.Hashes), len(lines))
	}
	t.Logf("all backgrounds in %.0f ms", drawn.Took)
}

// A drawing is what the firmware's tests of the face have drawn.
type drawing struct {
	Face struct {
		Friends               uint32
		Medal                 string
		Background            string
		BackgroundName        string `json:"background_name"`
		Backgrounds           uint32
		NextBackground        string `json:"next_background"`
		NextBackgroundName    string `json:"next_background_name"`
		NextBackgroundFriends uint32 `json:"next_background_friends"`
		FriendsPerBackground  uint32 `json:"friends_per_background"`
		NextMedal             string `json:"next_medal"`
		NextMedalFriends      uint32 `json:"next_medal_friends"`
		StepGoal              uint32 `json:"step_goal"`
		Retired               bool
	}
	Tap, Prompt, Digits string
	Steps, Dropped      uint32
	ClockSet            bool `json:"clock_set"`
	Full, Broken        bool
}

// A picture is a view and the CRC-32 of its pixels. The page gets the view as a gateway's face and what else the pin shows.
type picture struct {
	Name   string          `json:"name"`
	Face   json.RawMessage `json:"face"`
	Notice string          `json:"notice"`
	Scene  string          `json:"scene"`
	Digits string          `json:"digits"`
	crc    string
}

var (
	goldenLine = regexp.MustCompile(`(?m)^\{"(.+?)", (\{.*\}), 0x([0-9a-f]{8})\},$`)
	goldenKey  = regexp.MustCompile(`\.(\w+) = `)
	goldenName = regexp.MustCompile(`\b(?:FACE|TAP|PHONE)_\w+`)
	unsigned   = regexp.MustCompile(`(\d)u\b`)
)

// readPictures reads the golden faces of the firmware, initializers of C.
func readPictures(t *testing.T) (pictures []picture) {
	t.Helper()
	source, err := os.ReadFile("../firmware/test/face_goldens.h")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range goldenLine.FindAllStringSubmatch(string(source), -1) {
		text := unsigned.ReplaceAllString(goldenName.ReplaceAllString(goldenKey.ReplaceAllString(line[2], `"$1": `), `"$0"`), "$1")
		var v drawing
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			t.Fatalf("%s: %v", line[1], err)
		}
		face, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(v.face())
		if err != nil {
			t.Fatal(err)
		}
		pictures = append(pictures, picture{Name: line[1], Face: face, Notice: v.notice(), Scene: v.scene(), Digits: v.Digits, crc: line[3]})
	}
	if want := strings.Count(string(source), "\n{"); len(pictures) != want || want < 28 {
		t.Fatalf("%d pictures read, want %d", len(pictures), want)
	}
	return pictures
}

func (v *drawing) face() *gatewayv1.Face {
	f := v.Face
	medal := func(name string) logv1.Medal {
		return logv1.Medal(logv1.Medal_value["MEDAL_"+strings.TrimPrefix(name, "FACE_")])
	}
	b := gatewayv1.Face_builder{
		Friends: f.Friends, Medal: medal(f.Medal), Background: f.Background, BackgroundName: f.BackgroundName, Backgrounds: f.Backgrounds,
		StepGoal: f.StepGoal, Thresholds: rewardsv1.Thresholds_builder{FriendsPerBackground: f.FriendsPerBackground}.Build(),
	}
	if f.NextBackground != "" {
		b.NextBackground = rewardsv1.NextBackground_builder{
			Background: f.NextBackground, Name: f.NextBackgroundName, FriendsMore: f.NextBackgroundFriends,
		}.Build()
	}
	if f.NextMedal != "" {
		b.NextMedal = rewardsv1.NextMedal_builder{Medal: medal(f.NextMedal), FriendsMore: f.NextMedalFriends}.Build()
	}
	if v.ClockSet {
		b.Today = stepsv1.Day_builder{Steps: v.Steps}.Build()
	}
	return b.Build()
}

func (v *drawing) notice() string {
	switch {
	case v.Full:
		return "full: to a phone!"
	case v.Dropped > 0:
		return fmt.Sprintf("%d step reports lost", v.Dropped)
	}
	return ""
}

func (v *drawing) scene() string {
	switch {
	case v.Broken:
		return "broken"
	case v.Prompt != "":
		return strings.ToLower(strings.TrimPrefix(v.Prompt, "PHONE_"))
	case v.Face.Retired:
		return "retired"
	case v.Tap != "TAP_IDLE":
		return strings.ToLower(strings.TrimPrefix(v.Tap, "TAP_"))
	}
	return ""
}

// TestFaces: the browser draws each face and scene as the firmware does, pixel by pixel.
func TestFaces(t *testing.T) {
	pictures := readPictures(t)
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	drawn := evaluate[map[string]string](ctx, t, script(t, "art.js", "drawFaces", pictures))
	for _, p := range pictures {
		if drawn[p.Name] != p.crc {
			t.Errorf("%s: got %s, the pin draws %s", p.Name, drawn[p.Name], p.crc)
		}
	}
}

//go:build firmware

// Package drawcost counts the instructions that the firmware needs to draw a frame under QEMU. Run it with `make -C firmware draw-cost`.
package drawcost

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
)

const (
	maxMillions = 9.5
	editions    = 15
)

// measure runs ../draw_cost.c and returns its counts by name, in millions. Without a picture, that program measures the controls.
func measure(t *testing.T, encoded []byte) map[string]float64 {
	t.Helper()
	flash := filepath.Join(t.TempDir(), "flash")
	size := binary.BigEndian.AppendUint32(nil, uint32(len(encoded)))
	if err := os.WriteFile(flash, slices.Concat(size, encoded), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	// The addresses and the order of the UARTs are in hal/mps2/mps2.h.
	qemu := exec.CommandContext(ctx, "qemu-system-arm", "-M", "mps2-an386", "-display", "none", "-nodefaults",
		"-icount", "shift=0", "-kernel", "../../build/m4/draw_cost.elf",
		"-device", "loader,addr=0x21020000,data=1,data-len=4",
		"-device", "loader,addr=0x21060000,force-raw=on,file="+flash,
		"-serial", "null", "-serial", "null", "-serial", "null", "-serial", "null", "-serial", "stdio")
	var stderr strings.Builder
	qemu.Stderr = &stderr
	stdout, err := qemu.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := qemu.Start(); err != nil {
		t.Fatal(err)
	}
	var log []string
	for lines := bufio.NewScanner(stdout); lines.Scan() && lines.Text() != "halted"; {
		log = append(log, lines.Text())
	}
	cancel()
	if err := qemu.Wait(); !slices.Contains(log, "done") {
		t.Fatalf("the measurement did not finish: %q; QEMU: %v: %s", log, err, &stderr)
	}
	counts := map[string]float64{}
	for pair := range slices.Chunk(log[:len(log)-1], 2) {
		count, err := strconv.Atoi(pair[1])
		if err != nil {
			t.Fatal(err)
		}
		counts[pair[0]] = float64(count) / 1e6
	}
	return counts
}

// checkPicture returns the cost of a frame with both marks.
func checkPicture(t *testing.T, name string, img *image.RGBA) float64 {
	t.Helper()
	encoded := picture.Encode(img)
	counts := measure(t, encoded)
	t.Logf("%s: %d bytes, %.2f million instructions, %.2f with both marks", name, len(encoded), counts["plain"], counts["marked"])
	if counts["marked"] <= counts["plain"] || counts["marked"] > maxMillions {
		t.Errorf("%s: want the marks to add instructions, and a total of at most %.1f million", name, maxMillions)
	}
	return counts["marked"]
}

// grainy mixes smooth waves of colour with the given proportion of noise.
func grainy(noise float64) *image.RGBA {
	random := rand.New(rand.NewPCG(1, 1))
	level := func(phase int) uint8 {
		wave := (1 + math.Sin(float64(phase)/50)) / 2
		return uint8(255 * ((1-noise)*wave + noise*random.Float64()))
	}
	img := image.NewRGBA(image.Rect(0, 0, picture.Size, picture.Size))
	for y := range picture.Size {
		for x := range picture.Size {
			img.SetRGBA(x, y, color.RGBA{R: level(x + y), G: level(2 * y), B: level(x * y / 100), A: 255})
		}
	}
	return img
}

func TestControls(t *testing.T) {
	counts := measure(t, nil)
	if math.Abs(counts["loop"]-2) > 0.001 {
		t.Errorf("a loop of 2 million instructions measured %f million", counts["loop"])
	}
	t.Logf("counters: %.2f million instructions", counts["counters"])
}

func TestCataloguePins(t *testing.T) {
	costs := make([]float64, editions)
	for i := range costs {
		id := uint32(i + 1)
		costs[i] = checkPicture(t, fmt.Sprint("edition ", id), wearable.Pin(enamel.ForPacedEdition(id), nil, "17/40"))
	}
	slices.Sort(costs)
	t.Logf("with both marks: median %.2f million, maximum %.2f million", costs[editions/2], costs[editions-1])
}

func TestDetailedPictures(t *testing.T) {
	checkPicture(t, "photo-like", grainy(0.15))
	checkPicture(t, "noise", grainy(1))
}

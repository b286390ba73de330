//go:build firmware

package e2e

import (
	"bytes"
	"flag"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"path/filepath"
	"testing"
	"time"

	"pinfold/art/picture"
	"pinfold/firmware/host"
)

var (
	releasedBuilds  = flag.String("released-builds", "", "directory with the builds from a release's firmware sources")
	releasedProgram = flag.String("released-program", "", "a release's pinfold program")
)

// useReleased makes a board run one of the builds in firmware/build/released, until the test ends or calls restore.
func useReleased(t *testing.T, board host.Board, name string) (restore func()) {
	if *releasedBuilds == "" {
		t.Skip("needs -released-builds: run make firmware-smoke")
	}
	current := firmware[board]
	firmware[board] = filepath.Join(*releasedBuilds, name)
	restore = func() { firmware[board] = current }
	t.Cleanup(restore)
	return restore
}

// TestReleasedBoardLayer checks that a released board layer with the current core shows the counters and refuses pictures.
func TestReleasedBoardLayer(t *testing.T) {
	useReleased(t, host.Native, "board")
	useReleased(t, host.QEMU, "board.elf")
	t.Run("face", TestFace)
	eachBoard(t, func(t *testing.T, board host.Board) {
		phone := newPerson(t, board).phone(t)
		if err := phone.SendPicture(t.Context(), magentaPicture()); err == nil {
			t.Error("the pin accepted a picture")
		}
		if info, err := phone.Hello(t.Context()); err != nil || info.GetPictureFormat() != 0 {
			t.Errorf("Hello = %v, %v, want no picture format", info, err)
		}
	})
}

// TestReleasedFirmware checks that the current bridge delivers a tap from the released firmware, and updates its counters. The friend has
// the current core on the released board layer, and must show the same pixels.
func TestReleasedFirmware(t *testing.T) {
	useReleased(t, host.Native, "board")
	friend := newPerson(t, host.Native)
	useReleased(t, host.Native, "pin")
	g, wearer := startGames(t), newPerson(t, host.Native)
	var shown []byte
	bothChanged := func() (bool, string) {
		pixels := wearer.screenshot(t).Pix
		if bytes.Equal(pixels, shown) || !bytes.Equal(pixels, friend.screenshot(t).Pix) {
			return false, "the displays differ, or have not changed"
		}
		shown = pixels
		return true, ""
	}

	wearer.bridge(t, g)
	off := friend.bridge(t, g)
	eventually(t, "both pins show no friend", bothChanged)
	off()
	tap(t, newAir(t, host.AirConfig{}, wearer, friend), wearer, friend)
	g.awaitFriendship(t)
	friend.bridge(t, g)
	wearer.do(t, host.Skip(10*time.Second)) // past "friends!"
	friend.do(t, host.Skip(10*time.Second))
	eventually(t, "both pins show the friend", bothChanged)
}

// TestReleasedWipe checks that a picture survives restarts on both boards and a downgrade, but not a wipe by the released firmware.
func TestReleasedWipe(t *testing.T) {
	p := newPerson(t, host.QEMU)
	restart := func(board host.Board) {
		if err := p.Stop(); err != nil {
			t.Fatal(err)
		}
		p.Pin = startPin(t, board, string(p.Folder), p.log)
	}
	downgrade := func() {
		defer useReleased(t, host.Native, "pin")()
		restart(host.Native)
	}

	sendMagenta(t, p)
	downgrade()
	awaitMagenta(t, p, false)
	for _, board := range []host.Board{host.Native, host.QEMU} {
		restart(board)
		awaitMagenta(t, p, true)
	}

	downgrade()
	press := func() { p.do(t, host.Press()) }
	if _, err := p.phone(t).Wipe(t.Context(), press); err != nil {
		t.Fatal(err)
	}
	restart(host.Native)
	awaitMagenta(t, p, false)
}

// TestReleasedProgram runs the current firmware with a release's `pinfold pin run` and `pinfold bridge`. That bridge cannot update the
// picture, so the pin must drop it.
func TestReleasedProgram(t *testing.T) {
	if *releasedProgram == "" {
		t.Skip("needs -released-program: run make firmware-upgrade")
	}
	eachBoard(t, func(t *testing.T, board host.Board) {
		g, friend := startGames(t), newPerson(t, host.Native)
		friend.enter(t, g)
		current := program
		program = *releasedProgram
		defer func() { program = current }()

		dir := shortFolder(t)
		runPin(t, board, dir)
		wearer := &person{memory: filepath.Join(t.TempDir(), "phone"), Pin: &host.Pin{Folder: host.Folder(dir)}}
		sendMagenta(t, wearer)
		wearer.bridge(t, g)
		awaitMagenta(t, wearer, false)
		tap(t, newAir(t, host.AirConfig{}, wearer, friend), wearer, friend)
		g.awaitFriendship(t)
	})
}

// magentaPicture returns a picture in a colour that the counters do not use.
func magentaPicture() []byte {
	img := image.NewRGBA(image.Rect(0, 0, picture.Size, picture.Size))
	draw.Draw(img, img.Rect, image.NewUniform(color.RGBA{R: 255, B: 255, A: 255}), image.Point{}, draw.Src)
	return picture.Encode(img)
}

func sendMagenta(t *testing.T, p *person) {
	t.Helper()
	phone := p.phone(t)
	defer phone.Close()
	if err := phone.SendPicture(t.Context(), magentaPicture()); err != nil {
		t.Fatal(err)
	}
	awaitMagenta(t, p, true)
}

func awaitMagenta(t *testing.T, p *person, want bool) {
	t.Helper()
	eventually(t, fmt.Sprint("picture displayed = ", want), func() (bool, string) {
		centre := p.screenshot(t).NRGBAAt(picture.Size/2, picture.Size/2)
		magenta := centre.R > 240 && centre.G < 16 && centre.B > 240
		return magenta == want, fmt.Sprint("the centre is ", centre)
	})
}

package simcmd

import (
	"context"
	"errors"
	"fmt"
	"image/png"
	"io"
	"os"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/firmware/host"
	"pinfold/internal/platform/file"
)

// PinCommand is "pinfold pin". It runs the firmware on this machine and simulates taps, steps and button presses.
type PinCommand struct {
	Run        pinRunCommand        `cmd:"" group:"Commands:" help:"Run a simulated pin until you press Ctrl-C. The pin saves its state in the given directory."`
	Tap        pinTapCommand        `cmd:"" group:"Commands:" help:"Make two running pins tap each other."`
	Walk       pinWalkCommand       `cmd:"" group:"Commands:" help:"Feed recorded accelerometer samples to a running pin."`
	Press      pinPressCommand      `cmd:"" group:"Commands:" help:"Press the button of a running pin."`
	Screenshot pinScreenshotCommand `cmd:"" group:"Commands:" help:"Save a running pin's display as a PNG file."`
}

// pinFolder names a running pin.
type pinFolder struct {
	Folder string `arg:"" help:"Directory that holds the pin's state and sockets." type:"path"`
}

func (f pinFolder) pin() host.Folder { return host.Folder(f.Folder) }

type pinRunCommand struct {
	pinFolder
	Board    string `help:"Platform to run the firmware on: ${enum}." enum:"native,qemu" default:"native"`
	Firmware string `help:"Firmware file to run. The default is the firmware that you built in the Pinfold repository." type:"path" placeholder:"FILE"`
	Seed     uint64 `help:"Derive the pin's key and nonces from this seed, for tests. 0 uses real randomness." default:"0"`
}

func (c *pinRunCommand) Run(s *cmdutil.Env) error {
	// The pin is stopped below, so that its flash is saved: the end of s.ctx must not kill it.
	pin, err := host.Start(context.WithoutCancel(s.Ctx), host.Config{
		Board: host.Board(c.Board), Firmware: c.Firmware, Folder: c.Folder, Seed: c.Seed, Log: unheard{s.Stderr},
	})
	if err != nil {
		return err
	}
	err = c.introduce(s, pin)
	if err == nil {
		select {
		case <-s.Ctx.Done():
		case <-pin.Ended():
		}
	}
	return errors.Join(err, pin.Stop())
}

// unheard takes what a pin says also where nobody reads it any more, as on a terminal that was closed: the pin would be
// killed by its own words before it has saved its flash.
type unheard struct{ w io.Writer }

// Write implements io.Writer.
func (u unheard) Write(p []byte) (int, error) {
	_, _ = u.w.Write(p)
	return len(p), nil
}

// introduce says which pin it is and where its phone link is.
func (c *pinRunCommand) introduce(s *cmdutil.Env, pin *host.Pin) error {
	phone, err := pin.Phone(s.Ctx)
	if err != nil {
		return err
	}
	defer phone.Close()
	info, err := phone.Hello(s.Ctx)
	if err != nil {
		return err
	}
	id, socket := fmt.Sprintf("%x", info.GetPin()), "unix:"+pin.PhoneSocket()
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"pin": id, "phone": socket})
	}
	fmt.Fprintf(s.Stdout, "pin    %s\nphone  %s\n", id, socket)
	return nil
}

type pinTapCommand struct {
	First  string  `arg:"" help:"Directory of the first pin." type:"path"`
	Second string  `arg:"" help:"Directory of the second pin." type:"path"`
	Loss   float64 `help:"Probability that the simulated radio drops a packet, from 0 to 1." default:"0"`
	Seed   uint64  `help:"Random seed for packet loss." default:"1"`
}

// Validate implements kong.Validatable.
func (c *pinTapCommand) Validate() error {
	if !(c.Loss >= 0 && c.Loss <= 1) {
		return fmt.Errorf("--loss=%v: want 0 to 1", c.Loss)
	}
	return nil
}

// pinTapTimeout is longer than a pin tries (firmware/core/tap.h).
const pinTapTimeout = 12 * time.Second

func (c *pinTapCommand) Run(s *cmdutil.Env) error {
	ctx, cancel := context.WithTimeout(s.Ctx, pinTapTimeout)
	defer cancel()
	if err := tapPins(ctx, host.AirConfig{Loss: c.Loss, Seed: c.Seed}, host.Folder(c.First), host.Folder(c.Second)); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]bool{"tapped": true})
	}
	fmt.Fprintln(s.Stdout, "friends! each pin holds both halves")
	return nil
}

// tapPins taps two running pins over a simulated radio.
func tapPins(ctx context.Context, radio host.AirConfig, first, second host.Folder) error {
	air := host.NewAir(radio)
	defer air.Close()
	var guests [2]host.Guest
	for i, pin := range []host.Folder{first, second} {
		conn, err := pin.Peer(ctx)
		if err != nil {
			return err
		}
		guests[i] = host.Guest{Pin: pin, Station: air.Join(conn)}
	}
	if err := air.Tap(ctx, guests[0], guests[1]); err != nil {
		return fmt.Errorf("the pins did not tap: %w", err)
	}
	return nil
}

type pinWalkCommand struct {
	pinFolder
	File string `arg:"" help:"File of accelerometer samples. Use CSV with the header 't_ms,x_mg,y_mg,z_mg', or a file from the Oxford step counter data set. The file may be compressed with gzip." type:"existingfile"`
}

func (c *pinWalkCommand) Run(s *cmdutil.Env) error {
	samples, err := readSamples(c.File)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if len(samples) == 0 {
		return fmt.Errorf("%s: no samples", c.File)
	}
	if err := c.pin().Do(s.Ctx, host.Accelerometer(samples)...); err != nil {
		return err
	}
	walked := time.Duration(samples[len(samples)-1].Time) * time.Millisecond
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"samples": len(samples), "seconds": walked.Seconds()})
	}
	fmt.Fprintf(s.Stdout, "%d samples of %v\n", len(samples), walked)
	return nil
}

func readSamples(path string) ([]host.Sample, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return host.ReadSamples(f)
}

type pinPressCommand struct{ pinFolder }

func (c *pinPressCommand) Run(s *cmdutil.Env) error { return c.pin().Do(s.Ctx, host.Press()) }

type pinScreenshotCommand struct {
	pinFolder
	File string `arg:"" help:"PNG file to write." type:"path"`
}

func (c *pinScreenshotCommand) Run(s *cmdutil.Env) error {
	picture, err := c.pin().Screenshot(s.Ctx)
	if err != nil {
		return err
	}
	draw := func(w io.Writer) error { return png.Encode(w, picture) }
	if info, err := os.Stat(c.File); err == nil && !info.Mode().IsRegular() { // /dev/stdout, say
		s.PrintedJSON = true // the picture may be what is read
		return writeInto(c.File, draw)
	}
	if err := file.Replace(c.File, 0o644, draw); err != nil || s.Output != "json" {
		return err
	}
	return s.PrintJSON(map[string]any{"file": c.File, "width": picture.Bounds().Dx(), "height": picture.Bounds().Dy()})
}

// writeInto writes into a pipe or a device.
func writeInto(path string, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(write(f), f.Close())
}

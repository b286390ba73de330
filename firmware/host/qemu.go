package host

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"time"

	"pinfold/internal/platform/file"
)

// seedAddress is defined in firmware/hal/mps2/mps2.h.
const seedAddress = 0x21020000

func (p *Pin) qemuFlags(firmware string) []string {
	args := []string{
		"-M", "mps2-an386", "-display", "none", "-monitor", "none", "-nodefaults", "-kernel", firmware,
		// The clock counts instructions while the firmware computes, and real time while it sleeps. A busy host would otherwise make
		// signing look so slow that taps time out.
		"-icount", "shift=0,sleep=on",
		"-device", fmt.Sprintf("loader,file=%s,addr=%#x,force-raw=on", p.path(seedFile), seedAddress),
		"-qmp", "unix:" + p.path(monitorSocket) + ",server=on,wait=off",
	}
	for _, region := range flashRegions {
		args = append(args, "-device", fmt.Sprintf("loader,file=%s,addr=%#x,force-raw=on", p.path(region.file), region.address))
	}
	for _, s := range []string{phoneSocket, peerSocket, displaySocket, sensorSocket} { // UARTs 0 to 3
		args = append(args, "-chardev", fmt.Sprintf("socket,id=%s,path=%s,server=on,wait=off", s, p.path(s)), "-serial", "chardev:"+s)
	}
	return append(args, "-serial", "stdio")
}

// saveFlash stops the machine, saves its flash and ends QEMU.
func (p *Pin) saveFlash() error {
	conn, err := net.Dial("unix", p.path(monitorSocket))
	if err != nil {
		return fmt.Errorf("monitor: %w", err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(stopTimeout)); err != nil {
		return fmt.Errorf("monitor: %w", err)
	}
	m := monitor{json.NewDecoder(conn), json.NewEncoder(conn)}
	for _, command := range []string{"qmp_capabilities", "stop"} {
		if err := m.do(command, nil); err != nil {
			return err
		}
	}
	for _, region := range flashRegions {
		if err := m.save(region, p.path(region.file)); err != nil {
			return err
		}
	}
	return m.do("quit", nil)
}

// monitor speaks QMP.
type monitor struct {
	in  *json.Decoder
	out *json.Encoder
}

// save atomically replaces the file at path with the region's contents.
func (m monitor) save(region flashRegion, path string) error {
	fresh := path + ".new"
	if err := file.Replace(fresh, 0o600, whole(nil)); err != nil { // QEMU would make one that others can read
		return fmt.Errorf("monitor: %w", err)
	}
	if err := m.do("pmemsave", map[string]any{"val": region.address, "size": region.size, "filename": fresh}); err != nil {
		return err
	}
	return os.Rename(fresh, path)
}

// do carries out one command. What the monitor says meanwhile of other things is passed over.
func (m monitor) do(command string, args map[string]any) error {
	ask := map[string]any{"execute": command}
	if args != nil {
		ask["arguments"] = args
	}
	if err := m.out.Encode(ask); err != nil {
		return fmt.Errorf("monitor: %s: %w", command, err)
	}
	for {
		var answer struct {
			Return *json.RawMessage `json:"return"`
			Error  *struct {
				Desc string `json:"desc"`
			} `json:"error"`
		}
		if err := m.in.Decode(&answer); err != nil {
			return fmt.Errorf("monitor: %s: %w", command, err)
		}
		if answer.Error != nil {
			return fmt.Errorf("monitor: %s: %s", command, answer.Error.Desc)
		}
		if answer.Return != nil {
			return nil
		}
	}
}

package host

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"pinfold/internal/platform/file"
)

// flashSize is that of firmware/hal/hal.h, in bytes.
const flashSize = 32 * 4096

// flashRegion is a part of a pin's flash that has its own file.
type flashRegion struct {
	file    string
	size    int
	address int // under QEMU; see firmware/hal/mps2/mps2.h
}

// flashRegions lists the records first, so that a failure to save the pictures cannot lose them.
var flashRegions = []flashRegion{
	{file: flashFile, size: flashSize, address: 0x21000000},
	{file: picturesFile, size: 24 * 4096, address: 0x21060000},
}

// prepareFlash checks the size of a flash file, or creates an erased one.
func prepareFlash(path string, size int) error {
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return file.New(path, 0o600, whole(bytes.Repeat([]byte{0xFF}, size)))
	case err != nil:
		return err
	case info.Size() != int64(size):
		return fmt.Errorf("%s has %d bytes: want %d", path, info.Size(), size)
	}
	return nil
}

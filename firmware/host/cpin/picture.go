//go:build firmware && cgo

package cpin

/*
#include <string.h>

#include "band.h"
#include "picture.h"

static bool cpin_read_picture(void *ctx, uint32_t offset, void *to, size_t size) {
	memcpy(to, (const uint8_t *)ctx + offset, size);
	return true;
}

static bool cpin_decode_band(uint8_t *data, uint32_t size, uint32_t band, uint16_t *pixels) {
	const struct picture_source picture = {.read = cpin_read_picture, .ctx = data, .size = size};
	return picture_decode_band(&picture, band, pixels);
}
*/
import "C"

// DecodePicture calls picture_decode_band for every band. It returns the display's RGB565 pixels, or nil if the picture is malformed.
func DecodePicture(data []byte) []uint16 {
	pixels := make([]uint16, C.DRAW_SIZE*C.DRAW_SIZE)
	for band := range C.uint32_t(C.PICTURE_BANDS) {
		first := &pixels[band*C.PICTURE_BAND_ROWS*C.DRAW_SIZE]
		if !C.cpin_decode_band(pointer(data), C.uint32_t(len(data)), band, (*C.uint16_t)(first)) {
			return nil
		}
	}
	return pixels
}

/* Decodes the pictures that a phone sends (docs/reference/formats/picture.md). The Go package art/picture produces the same pixels. */
#ifndef PINFOLD_PICTURE_H
#define PINFOLD_PICTURE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PICTURE_FORMAT 1u
#define PICTURE_MAX_SIZE 48000u
#define PICTURE_ID_SIZE 8u
#define PICTURE_BANDS 12u
#define PICTURE_BAND_ROWS 20u

/* The location of an encoded picture. The decoder reads only from offset to offset + size. */
struct picture_source {
	bool (*read)(void *ctx, uint32_t offset, void *to, size_t size);
	void *ctx;
	uint32_t offset;
	uint32_t size;
};

/* Decodes one band into PICTURE_BAND_ROWS full rows of RGB565 pixels, which are black outside the round display. If pixels is NULL,
   it only validates the band. Returns false if the band is malformed or a read fails. A picture is valid if all its bands are. */
bool picture_decode_band(const struct picture_source *picture, uint32_t band, uint16_t *pixels);

#endif

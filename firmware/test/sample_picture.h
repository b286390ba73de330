/* Builds valid pictures for tests (docs/reference/formats/picture.md). */
#ifndef PINFOLD_TEST_SAMPLE_PICTURE_H
#define PINFOLD_TEST_SAMPLE_PICTURE_H

#include <string.h>

#include "bytes.h"
#include "picture.h"

static inline uint32_t sample_picture_random(uint32_t *state) {
	*state = *state * 1664525u + 1013904223u;
	return *state >> 16;
}

static inline uint32_t sample_picture_width(uint32_t y) {
	uint32_t dy = y < 120 ? 119 - y : y - 120, half = 0;
	while (half * half + dy * dy < 120 * 120) {
		half++;
	}
	return 2 * half;
}

/* Builds random streaks of about the given size, within 4,200 to 46,700 bytes, and returns the exact size. Every code word is one
   byte: 0 to 239 are colours, and 240 to 255 repeat the pixel on the left 1 to 16 times. */
static inline size_t sample_picture(uint8_t to[PICTURE_MAX_SIZE], uint32_t seed, size_t about_size) {
	enum { LENGTHS_AT = 772, OFFSETS_AT = 932, HEADER_SIZE = 958, COLOURS = 240, MAX_RUN = 16 };
	memset(to, 0, HEADER_SIZE);
	put32(to, 0x50464931); /* PFI1 */
	for (size_t i = 4; i < LENGTHS_AT; i++) {
		to[i] = (uint8_t)sample_picture_random(&seed);
	}
	memset(to + LENGTHS_AT, 0x88, COLOURS / 2);
	memset(to + LENGTHS_AT + 256 / 2, 0x88, MAX_RUN / 2);
	put16(to + OFFSETS_AT, HEADER_SIZE);

	size_t size = HEADER_SIZE;
	for (uint32_t y = 0; y < 240; y++) {
		for (uint32_t x = 0, width = sample_picture_width(y); x < width;) {
			size_t shortest_rest = (240 - y) * 13u;
			if (x == 0 || size + shortest_rest < about_size) {
				to[size++] = (uint8_t)(sample_picture_random(&seed) % COLOURS);
				x++;
			} else {
				uint32_t run = width - x < MAX_RUN ? width - x : MAX_RUN;
				to[size++] = (uint8_t)(COLOURS + run - 1);
				x += run;
			}
		}
		put16(to + OFFSETS_AT + 2 * (y / PICTURE_BAND_ROWS + 1), (uint16_t)size);
	}
	return size;
}

#endif

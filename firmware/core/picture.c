#include "picture.h"

#include <string.h>

#include "band.h"
#include "bytes.h"

enum {
	COLOURS = 256,
	MAX_RUN = 16,
	SYMBOLS = COLOURS + 4 * MAX_RUN,
	MAX_BITS = 15,

	PALETTE_AT = 4,
	LENGTHS_AT = PALETTE_AT + 3 * COLOURS,
	OFFSETS_AT = LENGTHS_AT + SYMBOLS / 2,
	HEADER_SIZE = OFFSETS_AT + 2 * (PICTURE_BANDS + 1),

	STRIDE = DRAW_SIZE + 2, /* a row of palette indices, with a border of one pixel at each end */
	HINT_BITS = 8,
};

/* A canonical Huffman code. Words are compared as MAX_BITS bits, padded on the right. */
struct code {
	uint16_t end[MAX_BITS + 1];    /* by length: the first value after the words of that length */
	uint16_t first[MAX_BITS + 1];  /* by length: the position of its first symbol in sorted */
	uint16_t sorted[SYMBOLS];      /* in the order of their words */
	uint8_t hint[1u << HINT_BITS]; /* by a word's first bits: its shortest possible length */
};

/* Reads the bits of one band. */
struct reader {
	const struct picture_source *picture;
	uint32_t next, end; /* the bytes of the picture that are not buffered yet */
	uint32_t used, size; /* of buffer */
	uint32_t bits, count; /* the next count bits, starting at the most significant */
	uint8_t buffer[64];
};

static bool read_at(const struct picture_source *picture, uint32_t offset, void *to, size_t size) {
	return picture->read(picture->ctx, picture->offset + offset, to, size);
}

static bool open_band(struct reader *reader, const struct picture_source *picture, uint32_t band) {
	uint8_t magic[PALETTE_AT], offsets[HEADER_SIZE - OFFSETS_AT];
	if (band >= PICTURE_BANDS || picture->size < HEADER_SIZE || picture->size > PICTURE_MAX_SIZE ||
		!read_at(picture, 0, magic, sizeof magic) || !read_at(picture, OFFSETS_AT, offsets, sizeof offsets)) {
		return false;
	}
	*reader = (struct reader){.picture = picture, .next = get16(offsets + 2 * band), .end = get16(offsets + 2 * band + 2)};
	return memcmp(magic, "PFI1", sizeof magic) == 0 && get16(offsets) == HEADER_SIZE &&
		   get16(offsets + 2 * PICTURE_BANDS) == picture->size && reader->next < reader->end && reader->end <= picture->size;
}

static uint32_t length_of(const uint8_t *lengths, uint32_t symbol) {
	return (symbol % 2 == 0 ? lengths[symbol / 2] / 16u : lengths[symbol / 2] % 16u);
}

static bool load_code(struct code *code, const struct picture_source *picture) {
	uint8_t lengths[SYMBOLS / 2];
	uint16_t counts[MAX_BITS + 1] = {0};
	if (!read_at(picture, LENGTHS_AT, lengths, sizeof lengths)) {
		return false;
	}
	for (uint32_t symbol = 0; symbol < SYMBOLS; symbol++) {
		counts[length_of(lengths, symbol)]++;
	}
	code->end[0] = code->first[0] = 0;
	uint32_t prefix = 0;
	for (uint32_t length = 1; length <= MAX_BITS; length++) {
		uint32_t end = code->end[length - 1] + ((uint32_t)counts[length] << (MAX_BITS - length));
		if (end > 1u << MAX_BITS) {
			return false;
		}
		code->end[length] = (uint16_t)end;
		code->first[length] = (uint16_t)(code->first[length - 1] + counts[length - 1]);
		while (prefix << (MAX_BITS - HINT_BITS) < end) {
			code->hint[prefix++] = (uint8_t)length;
		}
	}
	for (uint16_t symbol = SYMBOLS; symbol-- > 0;) {
		uint32_t length = length_of(lengths, symbol);
		code->sorted[code->first[length] + --counts[length]] = symbol;
	}
	return true;
}

/* Loads at least MAX_BITS bits, or the rest of the band. Returns false if a read fails. */
static bool refill(struct reader *reader) {
	while (reader->count < MAX_BITS) {
		if (reader->used == reader->size) {
			uint32_t left = reader->end - reader->next;
			if (left == 0) {
				break;
			}
			reader->used = 0;
			reader->size = left < sizeof reader->buffer ? left : (uint32_t)sizeof reader->buffer;
			if (!read_at(reader->picture, reader->next, reader->buffer, reader->size)) {
				return false;
			}
			reader->next += reader->size;
		}
		reader->bits |= (uint32_t)reader->buffer[reader->used++] << (24 - reader->count);
		reader->count += 8;
	}
	return true;
}

/* Returns the next symbol, or -1 if there is no valid one. */
static int read_symbol(struct reader *reader, const struct code *code) {
	if (!refill(reader)) {
		return -1;
	}
	uint32_t word = reader->bits >> (32 - MAX_BITS);
	if (word >= code->end[MAX_BITS]) {
		return -1;
	}
	uint32_t length = code->hint[word >> (MAX_BITS - HINT_BITS)];
	while (word >= code->end[length]) {
		length++;
	}
	if (length > reader->count) {
		return -1;
	}
	reader->bits <<= length;
	reader->count -= length;
	return code->sorted[code->first[length] + ((word - code->end[length - 1]) >> (MAX_BITS - length))];
}

/* Decodes the palette indices from at to end. The row above is STRIDE bytes earlier. */
static bool read_row(struct reader *reader, const struct code *code, uint8_t *at, const uint8_t *end) {
	static const uint8_t neighbours[] = {1, STRIDE + 1, STRIDE, STRIDE - 1};
	while (at < end) {
		int symbol = read_symbol(reader, code);
		if (symbol < 0) {
			return false;
		}
		if (symbol < COLOURS) {
			*at++ = (uint8_t)symbol;
			continue;
		}
		const uint8_t *from = at - neighbours[(symbol - COLOURS) / MAX_RUN];
		int run = (symbol - COLOURS) % MAX_RUN + 1;
		if (run > end - at) {
			return false;
		}
		while (run-- > 0) {
			*at++ = *from++;
		}
	}
	return true;
}

/* Converts a channel to sixteenths of an RGB565 level. The colours that RGB565 has give whole levels, and so are not dithered. */
static uint32_t sixteenths(uint32_t value, uint32_t bits) {
	return (value - (value >> bits)) << (bits - 4);
}

/* Packs each colour into three fields of 10 bits, so that one addition dithers all its channels. */
static bool load_palette(uint32_t palette[COLOURS], const struct picture_source *picture) {
	for (uint32_t i = 0; i < COLOURS; i++) {
		uint8_t rgb[3];
		if (!read_at(picture, PALETTE_AT + 3 * i, rgb, sizeof rgb)) {
			return false;
		}
		palette[i] = sixteenths(rgb[0], 5) << 20 | sixteenths(rgb[1], 6) << 10 | sixteenths(rgb[2], 5);
	}
	return true;
}

static void dither_row(uint16_t *pixels, const uint8_t *indices, const uint32_t palette[COLOURS], uint32_t y, uint32_t margin) {
	static const uint8_t bayer[4][4] = {{0, 8, 2, 10}, {12, 4, 14, 6}, {3, 11, 1, 9}, {15, 7, 13, 5}};
	const uint8_t *thresholds = bayer[y % 4];
	for (uint32_t x = 0; x < margin; x++) {
		pixels[x] = pixels[DRAW_SIZE - 1 - x] = 0;
	}
	for (uint32_t x = margin; x < DRAW_SIZE - margin; x++) {
		uint32_t c = palette[indices[x]] + thresholds[x % 4] * (1u << 20 | 1u << 10 | 1u);
		pixels[x] = (uint16_t)((c >> 24) << 11 | (c >> 14 & 63u) << 5 | (c >> 4 & 31u));
	}
}

/* Returns the number of pixels at each end of a row that lie completely outside the round display. */
static uint32_t margin_of(uint32_t y) {
	const uint32_t radius = DRAW_SIZE / 2;
	uint32_t dy = y < radius ? radius - 1 - y : y - radius, half = radius;
	while ((half - 1) * (half - 1) + dy * dy >= radius * radius) {
		half--;
	}
	return radius - half;
}

bool picture_decode_band(const struct picture_source *picture, uint32_t band, uint16_t *pixels) {
	struct reader reader;
	struct code code;
	uint32_t palette[COLOURS];
	if (!open_band(&reader, picture, band) || !load_code(&code, picture) || !load_palette(palette, picture)) {
		return false;
	}
	uint8_t rows[2 * STRIDE] = {0}; /* the row above, and the current row */
	uint8_t *indices = rows + STRIDE + 1;
	for (uint32_t row = 0; row < PICTURE_BAND_ROWS; row++) {
		uint32_t y = band * PICTURE_BAND_ROWS + row, margin = margin_of(y);
		if (!read_row(&reader, &code, indices + margin, indices + DRAW_SIZE - margin)) {
			return false;
		}
		if (pixels != NULL) {
			dither_row(pixels + row * DRAW_SIZE, indices, palette, y, margin);
		}
		memcpy(rows, rows + STRIDE, STRIDE);
		memset(rows + STRIDE, 0, STRIDE);
	}
	return reader.next == reader.end && reader.used == reader.size && reader.count < 8;
}

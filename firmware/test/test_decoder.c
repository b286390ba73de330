/* Runs the picture decoder under the sanitizers. host/cpin compares its pixels with those of the Go decoder. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "band.h"
#include "sample_picture.h"

#define START 100u

static uint8_t bytes[PICTURE_MAX_SIZE];
static uint16_t pixels[PICTURE_BAND_ROWS * DRAW_SIZE];
static uint32_t reads, failing_read;

static bool read_bytes(void *ctx, uint32_t offset, void *to, size_t size) {
	assert_true(offset >= START && offset - START + size <= *(const size_t *)ctx);
	memcpy(to, bytes + (offset - START), size);
	return ++reads != failing_read;
}

static bool decode(size_t size, uint32_t band, uint16_t *to) {
	const struct picture_source picture = {.read = read_bytes, .ctx = &size, .offset = START, .size = (uint32_t)size};
	reads = 0;
	return picture_decode_band(&picture, band, to);
}

static void only_the_exact_size_is_valid(void **state) {
	(void)state;
	for (size_t about = 5000; about < 47000; about += 10000) {
		size_t size = sample_picture(bytes, 1, about);
		assert_in_range(size, about - 500, about + 500);
		for (uint32_t band = 0; band < PICTURE_BANDS; band++) {
			assert_true(decode(size, band, pixels));
			assert_false(decode(size - 1, band, pixels));
			assert_false(decode(size + 1, band, pixels));
		}
		assert_false(decode(size, PICTURE_BANDS, pixels));
	}
}

static void every_failed_read_is_reported(void **state) {
	(void)state;
	size_t size = sample_picture(bytes, 2, 20000);
	assert_true(decode(size, 0, pixels));
	for (failing_read = reads; failing_read > 0; failing_read--) {
		assert_false(decode(size, 0, pixels));
	}
}

static void validation_agrees_with_drawing_after_corruption(void **state) {
	(void)state;
	uint32_t seed = 3, refused = 0;
	for (uint32_t run = 0; run < 2000; run++) {
		size_t size = sample_picture(bytes, run, 5000);
		for (uint32_t i = 0; i <= run % 5; i++) {
			size_t at = sample_picture_random(&seed) % (i % 2 == 0 ? 1000 : size);
			bytes[at] = (uint8_t)sample_picture_random(&seed);
		}
		bool valid = decode(size, run % PICTURE_BANDS, NULL);
		assert_int_equal(decode(size, run % PICTURE_BANDS, pixels), valid);
		refused += valid ? 0u : 1u;
	}
	assert_in_range(refused, 200, 1800);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_exact_size_is_valid),
		cmocka_unit_test(every_failed_read_is_reported),
		cmocka_unit_test(validation_agrees_with_drawing_after_corruption),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

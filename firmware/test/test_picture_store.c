/* The picture store on simulated flash. A stub replaces the decoder, so that thousands of power cuts take only seconds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "flash.h"
#include "picture_store.h"

#define CHUNK_SIZE 448u
#define TWO_PAGES 4201u /* also ends in an incomplete word */
#define BAD_BAND 0xBDu

struct sample {
	uint8_t bytes[PICTURE_MAX_SIZE];
	uint32_t size;
	uint8_t hash[PIN_HASH_SIZE];
};

static const uint8_t first_owner[STATEMENT_PIN_SIZE] = {1};
static const uint8_t second_owner[STATEMENT_PIN_SIZE] = {2};

static struct sim_flash chip;
static struct flash driver;
static struct picture_store store;
static struct picture_progress progress;
static struct sample red, green, blue, small;
static const uint8_t *owner;
static uint32_t now_ms, bands_decoded;

/* Band n is malformed if byte n is BAD_BAND. */
bool picture_decode_band(const struct picture_source *picture, uint32_t band, uint16_t *pixels) {
	assert_null(pixels);
	bands_decoded++;
	uint8_t byte;
	return picture->read(picture->ctx, picture->offset + band, &byte, 1) && byte != BAD_BAND;
}

static void hash_sample(struct sample *sample) {
	const struct pin_part part = {sample->bytes, sample->size};
	pin_sha256(sample->hash, &part, 1);
}

static void make_sample(struct sample *sample, uint64_t seed, uint32_t size) {
	struct random generator = {seed};
	random_fill(&generator, sample->bytes, size);
	memset(sample->bytes, 0, PICTURE_BANDS);
	sample->size = size;
	hash_sample(sample);
}

static void boot(void) {
	sim_revive(&chip);
	picture_store_init(&store, &driver, now_ms);
	picture_store_mount(&store, owner);
}

static int setup(void **state) {
	(void)state;
	sim_flash_init(&chip);
	driver = sim_bind(&chip);
	owner = first_owner;
	now_ms = UINT32_MAX - 500; /* the clock wraps during the test */
	make_sample(&red, 1, TWO_PAGES);
	make_sample(&green, 2, TWO_PAGES);
	make_sample(&blue, 3, TWO_PAGES);
	make_sample(&small, 4, 100);
	boot();
	return 0;
}

static uint32_t total_erases(void) {
	uint32_t sum = 0;
	for (uint32_t page = 0; page < PICTURE_FLASH_PAGES; page++) {
		sum += chip.erases[page];
	}
	return sum;
}

/* Runs one round, and checks that its work is bounded. */
static void poll_after(uint32_t ms) {
	uint32_t before = total_erases() + bands_decoded;
	now_ms += ms;
	picture_store_poll(&store, now_ms, false);
	assert_in_range(total_erases() + bands_decoded - before, 0, 1);
}

static void settle(void) {
	for (uint32_t round = 0; round < PICTURE_FLASH_PAGES; round++) {
		poll_after(10);
	}
}

static enum picture_result put(const struct sample *sample, uint32_t offset, uint32_t length, bool busy) {
	const struct picture_chunk chunk = {sample->hash, sample->size, offset, sample->bytes + offset, length};
	uint32_t before = total_erases();
	enum picture_result result = picture_store_put(&store, &chunk, busy, &progress);
	assert_in_range(total_erases() - before, 0, 1);
	return result;
}

static enum picture_result query(const struct sample *sample) {
	return put(sample, 0, 0, false);
}

/* Sends data until the store has the picture, asks for a wait or fails. */
static enum picture_result send_data(const struct sample *sample) {
	enum picture_result result = query(sample);
	while (result == PICTURE_OK && !progress.stored && progress.wait_ms == 0) {
		uint32_t left = sample->size - progress.offset;
		result = put(sample, progress.offset, left < CHUNK_SIZE ? left : CHUNK_SIZE, false);
	}
	return result;
}

/* A transfer waits at most twice: for an earlier removal, and for the verification. */
static enum picture_result transfer(const struct sample *sample) {
	enum picture_result result = send_data(sample);
	for (int waits = 0; result == PICTURE_OK && !progress.stored; waits++) {
		assert_in_range(waits, 0, 1);
		settle();
		result = send_data(sample);
	}
	return result;
}

/* Reports whether the current picture has exactly the sample's id and bytes. NULL stands for no picture. */
static bool shows(const struct sample *sample) {
	const struct stored_picture *current = picture_store_current(&store);
	if (current == NULL || sample == NULL) {
		return current == NULL && sample == NULL;
	}
	return current->picture.size == sample->size && memcmp(current->id, sample->hash, PICTURE_ID_SIZE) == 0 &&
		   memcmp(chip.bytes + current->picture.offset, sample->bytes, sample->size) == 0;
}

static void install(const struct sample *sample) {
	assert_int_equal(transfer(sample), PICTURE_OK);
	assert_true(shows(sample));
}

static void assert_blank(void) {
	static uint8_t blank[PICTURE_FLASH_SIZE];
	memset(blank, 0xFF, sizeof blank);
	assert_int_equal(memcmp(chip.bytes, blank, sizeof blank), 0);
}

/* ---- Transfers */

static void test_sizes_around_page_boundaries(void **state) {
	(void)state;
	for (uint32_t size = STORE_PAGE_SIZE - 48; size <= STORE_PAGE_SIZE; size++) {
		make_sample(&red, size, size);
		install(&red);
	}
	for (uint32_t seed = 0; seed < 3; seed++) {
		make_sample(&red, seed, PICTURE_MAX_SIZE);
		install(&red);
		boot();
		assert_true(shows(&red));
	}
	assert_int_equal(chip.max_writes, 1);
}

static void test_transfer_resumes_and_ignores_other_offsets(void **state) {
	(void)state;
	put(&red, 0, 400, false);
	put(&red, 0, 400, false);
	put(&red, 800, 400, false);
	query(&red);
	assert_int_equal(progress.offset, 400);
	install(&red);
	assert_int_equal(total_erases(), 2);
	assert_int_equal(chip.max_writes, 1);
}

static void test_current_picture_costs_nothing_and_abandons_a_transfer(void **state) {
	(void)state;
	install(&red);
	send_data(&green);
	uint64_t before = chip.operations;
	put(&red, 0, CHUNK_SIZE, false);
	assert_true(progress.stored);
	settle();
	assert_true(shows(&red));
	assert_int_equal(chip.operations, before);
}

static void test_invalid_requests_leave_the_transfer_alone(void **state) {
	(void)state;
	const struct picture_chunk invalid[] = {
		{green.hash, 0, 0, green.bytes, 0},
		{green.hash, PICTURE_MAX_SIZE + 1, 0, green.bytes, 4},
		{green.hash, 100, 0, green.bytes, 104},
		{green.hash, 100, 0, green.bytes, 5},
		{green.hash, 100, UINT32_MAX - 3, green.bytes, 8},
	};
	put(&red, 0, 400, false);
	for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++) {
		assert_int_equal(picture_store_put(&store, &invalid[i], false, &progress), PICTURE_MALFORMED);
	}
	query(&red);
	assert_int_equal(progress.offset, 400);
}

static void test_malformed_pictures_are_refused(void **state) {
	(void)state;
	install(&red);
	for (uint32_t band = 0; band < PICTURE_BANDS; band++) {
		green.bytes[band] = BAD_BAND;
		hash_sample(&green);
		assert_int_equal(transfer(&green), PICTURE_MALFORMED);
		green.bytes[band] = 0;
	}
	blue.bytes[blue.size - 1] ^= 1;
	assert_int_equal(transfer(&blue), PICTURE_MALFORMED);
	assert_true(shows(&red));
	boot();
	assert_true(shows(&red));
}

static void test_busy_store_does_no_work(void **state) {
	(void)state;
	put(&red, 0, CHUNK_SIZE, true);
	assert_int_equal(progress.offset, 0);
	assert_int_not_equal(progress.wait_ms, 0);
	assert_int_equal(chip.operations, 0);

	send_data(&red);
	uint64_t before = chip.operations + bands_decoded;
	picture_store_poll(&store, now_ms, true);
	picture_store_remove(&store);
	picture_store_poll(&store, now_ms, true);
	assert_int_equal(chip.operations + bands_decoded, before);
}

static void test_rate_limit_counts_abandoned_transfers(void **state) {
	(void)state;
	for (uint32_t i = 0; i < 2 * PICTURE_TRANSFER_BURST; i++) {
		put(i % 2 == 0 ? &red : &green, 0, 4, false);
		if (i % 3 == 0) {
			picture_store_mount(&store, owner); /* removes the partial picture, as a wipe does */
			poll_after(0);
		}
	}
	assert_int_equal(total_erases(), PICTURE_TRANSFER_BURST + 1);
	assert_int_equal(progress.wait_ms, PICTURE_TRANSFER_INTERVAL_MS);
	poll_after(progress.wait_ms);
	install(&blue);
	send_data(&red);
	assert_int_equal(progress.offset, 0);
}

static void test_ten_minutes_of_trying_pins(void **state) {
	(void)state;
	for (uint32_t seconds = 0; seconds < 600; seconds += 3) {
		install(seconds % 2 == 0 ? &red : &green);
		poll_after(2500);
	}
	for (uint32_t page = 0; page < PICTURE_FLASH_PAGES; page++) {
		assert_in_range(chip.erases[page], 0, 100);
	}
}

static void test_board_without_picture_flash(void **state) {
	(void)state;
	picture_store_init(&store, hal_picture_flash(), now_ms);
	picture_store_mount(&store, owner);
	assert_int_equal(picture_store_format(&store), 0);
	assert_int_equal(query(&red), PICTURE_UNSUPPORTED);
	picture_store_remove(&store);
	settle();
	assert_true(shows(NULL));
}

/* ---- Removal and flash failures */

static void test_removal_takes_two_rounds_and_erases_only_used_pages(void **state) {
	(void)state;
	install(&red);
	install(&green);
	picture_store_remove(&store);
	assert_true(shows(NULL));
	poll_after(10);
	poll_after(10);
	for (int i = 0; i < 2; i++) {
		boot();
		assert_true(shows(NULL));
		picture_store_remove(&store);
		settle();
		assert_blank();
		assert_int_equal(total_erases(), 4 + 4);
	}
}

static void test_transfer_waits_for_a_removal(void **state) {
	(void)state;
	install(&red);
	picture_store_remove(&store);
	picture_store_mount(&store, owner); /* as after a failed wipe */
	assert_true(shows(NULL));
	send_data(&green);
	assert_int_equal(progress.offset, 0);
	install(&green);
}

static void test_corrupt_picture_is_removed_at_boot(void **state) {
	(void)state;
	install(&red);
	install(&green);
	chip.bytes[picture_store_current(&store)->picture.offset + green.size - 1] ^= 1;
	boot();
	assert_true(shows(NULL));
	settle();
	assert_blank();
}

static void test_failed_read_is_not_a_malformed_picture(void **state) {
	(void)state;
	for (uint32_t rounds = 0; rounds <= PICTURE_BANDS; rounds++) {
		send_data(&red);
		for (uint32_t i = 0; i < rounds; i++) {
			poll_after(10);
		}
		chip.dead = true;
		poll_after(10);
		sim_revive(&chip);
		assert_int_equal(query(&red), PICTURE_FLASH_FAILED);
	}
	install(&red);
}

static void test_failed_erase_is_retried_after_a_backoff(void **state) {
	(void)state;
	install(&red);
	picture_store_remove(&store);
	chip.dead = true;
	poll_after(10);
	sim_revive(&chip);
	settle();
	assert_int_equal(total_erases(), 2);
	assert_int_equal(query(&green), PICTURE_FLASH_FAILED);
	poll_after(PICTURE_ERASE_BACKOFF_MS);
	settle();
	assert_blank();
	install(&green);
}

/* A write that reports failure may have completed. The picture that the phone was told about must survive the next boot. */
static void test_failed_write_keeps_the_previous_picture(void **state) {
	(void)state;
	install(&red);
	chip.tear = TEAR_ALL;
	for (uint32_t operation = 1;; operation++) {
		chip.cut_at = chip.operations + operation;
		if (transfer(&small) == PICTURE_OK) {
			break;
		}
		sim_revive(&chip);
		poll_after(PICTURE_ERASE_BACKOFF_MS);
		boot();
		assert_true(shows(&red));
	}
}

/* ---- Power cuts */

static void send_blue(void) {
	transfer(&blue);
}

static void remove_picture(void) {
	picture_store_remove(&store);
	settle();
}

static void wipe(void) {
	owner = second_owner;
	picture_store_mount(&store, owner);
	settle();
}

/* Cuts the power at each flash operation of the action, in each way. The store must then show `before` or `after`. */
static void cut_everywhere(void (*action)(void), const struct sample *before, const struct sample *after) {
	static struct sim_flash saved_chip;
	saved_chip = chip;
	const struct picture_store saved_store = store;
	action();
	uint64_t last = chip.operations;
	assert_true(last > saved_chip.operations);
	boot();
	assert_true(shows(after));

	for (uint64_t cut = saved_chip.operations + 1; cut <= last; cut++) {
		for (enum tear tear = TEAR_NOTHING; tear < TEARS; tear++) {
			chip = saved_chip;
			store = saved_store;
			chip.cut_at = cut;
			chip.tear = tear;
			chip.random.state = cut;
			action();
			assert_true(chip.dead);

			boot();
			assert_true(shows(before) || shows(after));
			if (shows(NULL)) {
				settle();
				assert_blank();
			}
			install(&red);
			assert_int_equal(chip.max_writes, 1);
		}
	}
}

static void test_cuts_in_the_first_picture(void **state) {
	(void)state;
	cut_everywhere(send_blue, NULL, &blue);
}

static void test_cuts_in_a_replacement(void **state) {
	(void)state;
	install(&red);
	install(&green);
	cut_everywhere(send_blue, &green, &blue);
}

static void test_cuts_in_a_removal(void **state) {
	for (int slot = 0; slot < 2; slot++) {
		setup(state);
		if (slot == 1) {
			install(&small);
		}
		install(&red);
		install(&green);
		cut_everywhere(remove_picture, &green, NULL);
	}
}

static void test_cuts_in_a_wipe(void **state) {
	(void)state;
	install(&red);
	install(&green);
	cut_everywhere(wipe, NULL, NULL);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_sizes_around_page_boundaries, setup),
		cmocka_unit_test_setup(test_transfer_resumes_and_ignores_other_offsets, setup),
		cmocka_unit_test_setup(test_current_picture_costs_nothing_and_abandons_a_transfer, setup),
		cmocka_unit_test_setup(test_invalid_requests_leave_the_transfer_alone, setup),
		cmocka_unit_test_setup(test_malformed_pictures_are_refused, setup),
		cmocka_unit_test_setup(test_busy_store_does_no_work, setup),
		cmocka_unit_test_setup(test_rate_limit_counts_abandoned_transfers, setup),
		cmocka_unit_test_setup(test_ten_minutes_of_trying_pins, setup),
		cmocka_unit_test_setup(test_board_without_picture_flash, setup),
		cmocka_unit_test_setup(test_removal_takes_two_rounds_and_erases_only_used_pages, setup),
		cmocka_unit_test_setup(test_transfer_waits_for_a_removal, setup),
		cmocka_unit_test_setup(test_corrupt_picture_is_removed_at_boot, setup),
		cmocka_unit_test_setup(test_failed_read_is_not_a_malformed_picture, setup),
		cmocka_unit_test_setup(test_failed_erase_is_retried_after_a_backoff, setup),
		cmocka_unit_test_setup(test_failed_write_keeps_the_previous_picture, setup),
		cmocka_unit_test_setup(test_cuts_in_the_first_picture, setup),
		cmocka_unit_test_setup(test_cuts_in_a_replacement, setup),
		cmocka_unit_test_setup(test_cuts_in_a_removal, setup),
		cmocka_unit_test_setup(test_cuts_in_a_wipe, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

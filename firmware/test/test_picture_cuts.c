/* A whole pin whose picture flash fails or loses power. test_picture_store.c covers larger pictures and every kind of tear. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "random.h"
#include "rig.h"

#define TO(name) pinfold_pin_v1_ToPin_##name##_tag
#define NO_PICTURE 0
#define SAMPLE_SIZE 501u
#define SAMPLES 4 /* numbered from 1 */

struct sample {
	uint8_t bytes[SAMPLE_SIZE];
	uint8_t hash[PIN_HASH_SIZE];
};

static struct sample samples[SAMPLES + 1];
static struct rig wearer, peer, saved;

/* Replaces the decoder, which would take most of the time. Every readable picture is valid and black. */
bool picture_decode_band(const struct picture_source *picture, uint32_t band, uint16_t *pixels) {
	if (pixels != NULL) {
		memset(pixels, 0, PICTURE_BAND_ROWS * HAL_DISPLAY_SIZE * sizeof *pixels);
	}
	uint8_t byte;
	return picture->read(picture->ctx, picture->offset + band, &byte, 1);
}

static void run(uint32_t ms) {
	for (uint32_t t = 0; t < ms; t += 10) {
		rig_poll(&wearer);
	}
}

static void tap_peer(uint64_t seed) {
	rig_new(&peer, seed);
	wearer.board.peers[0] = &peer.board;
	peer.board.peers[0] = &wearer.board;
	wearer.board.near = peer.board.near = true;
	rig_rounds(&wearer, &peer, 1000);
	wearer.board.near = peer.board.near = false;
	rig_rounds(&wearer, &peer, 15000);
}

static int setup(void **state) {
	(void)state;
	for (uint32_t n = 1; n <= SAMPLES; n++) {
		struct random generator = {n};
		random_fill(&generator, samples[n].bytes, SAMPLE_SIZE);
		const struct pin_part part = {samples[n].bytes, SAMPLE_SIZE};
		pin_sha256(samples[n].hash, &part, 1);
	}
	rig_new(&wearer, 1);
	tap_peer(2);
	return 0;
}

/* Sends a sample as a phone does. Returns false if the pin responds with an error. */
static bool send_sample(int n) {
	const struct sample *sample = &samples[n];
	to_pin request = {.request = 1, .which_message = TO(put_picture)};
	pinfold_pin_v1_PutPicture *put = &request.message.put_picture;
	memcpy(put->id, sample->hash, PICTURE_ID_SIZE);
	put->size = SAMPLE_SIZE;
	for (int requests = 0; requests < 20; requests++) {
		const from_pin *response = rig_ask_within(&wearer, &request, 40);
		assert_non_null(response);
		if (response->which_message != pinfold_pin_v1_FromPin_picture_progress_tag) {
			return false;
		}
		const pinfold_pin_v1_PictureProgress *progress = &response->message.picture_progress;
		if (progress->stored) {
			return true;
		}
		uint32_t left = progress->wait_ms == 0 ? SAMPLE_SIZE - progress->offset : 0;
		put->offset = progress->offset;
		put->data.size = (pb_size_t)(left < sizeof put->data.bytes ? left : sizeof put->data.bytes);
		memcpy(put->data.bytes, sample->bytes + put->offset, put->data.size);
		run(progress->wait_ms);
	}
	fail_msg("the transfer did not end");
	return false;
}

/* Returns the number of the sample that the pin has, NO_PICTURE, or -1 for any other bytes. */
static int current_sample(void) {
	const struct stored_picture *current = picture_store_current(&wearer.pin.pictures);
	if (current == NULL) {
		return NO_PICTURE;
	}
	const uint8_t *bytes = wearer.board.pictures.bytes + current->picture.offset;
	for (int n = 1; n <= SAMPLES; n++) {
		if (current->picture.size == SAMPLE_SIZE && memcmp(bytes, samples[n].bytes, SAMPLE_SIZE) == 0) {
			return n;
		}
	}
	return -1;
}

/* Restarts the pin, which must have one of two pictures, and must then accept another. */
static void restart_and_check(int before, int after) {
	sim_revive(&wearer.board.pictures);
	rig_boot(&wearer);
	int current = current_sample();
	assert_true(current == before || current == after);
	if (current == NO_PICTURE) {
		static uint8_t blank[PICTURE_FLASH_SIZE];
		memset(blank, 0xFF, sizeof blank);
		run(PICTURE_FLASH_PAGES * 10);
		assert_int_equal(memcmp(wearer.board.pictures.bytes, blank, sizeof blank), 0);
	}
	assert_true(send_sample(4));
	assert_int_equal(current_sample(), 4);
	assert_int_equal(wearer.board.pictures.max_writes, 1);
}

/* Tears each operation of the action on the picture flash. The pin must keep this many records. */
static void cut_everywhere(void (*action)(void), int before, int after, uint32_t records) {
	saved = wearer;
	action();
	assert_int_equal(current_sample(), after);
	uint64_t last = wearer.board.pictures.operations;
	assert_true(last > saved.board.pictures.operations);
	for (uint64_t cut = saved.board.pictures.operations + 1; cut <= last; cut++) {
		wearer = saved;
		wearer.board.pictures.cut_at = cut;
		wearer.board.pictures.tear = TEAR_SOME;
		wearer.board.pictures.random.state = cut;
		action();
		restart_and_check(before, after);
		assert_int_equal(rig_info(&wearer)->records, records);
	}
}

static void fill_both_slots(void) {
	assert_true(send_sample(1));
	assert_true(send_sample(2));
}

static void send_third(void) {
	send_sample(3);
}

static void set_face_without_picture(void) {
	const to_pin request = {.request = 2, .which_message = TO(set_face)};
	assert_non_null(rig_ask_within(&wearer, &request, 300));
}

static void wipe(void) {
	const to_pin request = {.request = 3, .which_message = TO(wipe)};
	assert_non_null(rig_ask_press(&wearer, &request));
	wearer.board.presses = 1;
	run(300);
}

static void test_cuts_in_the_first_picture(void **state) {
	(void)state;
	cut_everywhere(send_third, NO_PICTURE, 3, 2);
}

static void test_cuts_in_a_replacement(void **state) {
	(void)state;
	fill_both_slots();
	cut_everywhere(send_third, 2, 3, 2);
}

static void test_cuts_in_a_removal(void **state) {
	(void)state;
	fill_both_slots();
	cut_everywhere(set_face_without_picture, 2, NO_PICTURE, 2);
}

static void test_cuts_in_a_wipe(void **state) {
	(void)state;
	fill_both_slots();
	cut_everywhere(wipe, NO_PICTURE, NO_PICTURE, 0);
}

/* The wipe stops at each write or erase of the record store. Only the old identity may keep the picture. */
static void test_picture_follows_the_identity(void **state) {
	(void)state;
	fill_both_slots();
	saved = wearer;
	for (uint32_t change = 1;; change++) {
		wearer = saved;
		wearer.board.fail_change = change;
		wipe();
		if (wearer.board.fail_change != 0) {
			assert_true(change > 2);
			break;
		}
		rig_boot(&wearer);
		int expected = memcmp(wearer.pin.id, saved.pin.id, sizeof saved.pin.id) == 0 ? 2 : NO_PICTURE;
		restart_and_check(expected, expected);
	}
}

static void test_taps_work_with_a_dead_picture_flash(void **state) {
	(void)state;
	fill_both_slots();
	wearer.board.pictures.dead = true;
	assert_false(send_sample(3));
	tap_peer(3);
	rig_boot(&wearer);
	assert_false(send_sample(3));
	tap_peer(4);
	assert_int_equal(rig_info(&wearer)->records, 6);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_cuts_in_the_first_picture, setup),
		cmocka_unit_test_setup(test_cuts_in_a_replacement, setup),
		cmocka_unit_test_setup(test_cuts_in_a_removal, setup),
		cmocka_unit_test_setup(test_cuts_in_a_wipe, setup),
		cmocka_unit_test_setup(test_picture_follows_the_identity, setup),
		cmocka_unit_test_setup(test_taps_work_with_a_dead_picture_flash, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* What a pin with a picture displays, and when. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "rig_picture.h"

#define BAND_PIXELS (SCREEN_ROWS * DRAW_SIZE)

/* The plain pin has no picture and gets the same faces. */
static struct rig rig, plain;
static pinfold_pin_v1_SetFace face;

static void settle(void) {
	rig_rounds(&plain, &rig, 2 * RIG_FRAME_MS);
}

static void send_face(void) {
	const to_pin request = {.request = 1, .which_message = TO(set_face), .message.set_face = face};
	rig_send(&rig, &request);
	rig_send(&plain, &request);
	settle();
}

static int setup(void **state) {
	(void)state;
	rig_new(&plain, 2);
	rig_new(&rig, 1);
	rig_wear(&rig, 1);
	face = (pinfold_pin_v1_SetFace){.friends = 49, .backgrounds = 9, .next_background = "judo", .keep_picture = true};
	send_face();
	return 0;
}

/* Returns the bands, one per bit, in which the display differs from the stored picture. */
static uint32_t covered_bands(void) {
	const struct stored_picture *stored = picture_store_current(&rig.pin.pictures);
	assert_non_null(stored);
	uint32_t bands = 0;
	for (uint32_t i = 0; i < SCREEN_BANDS; i++) {
		uint16_t pixels[BAND_PIXELS];
		assert_true(picture_decode_band(&stored->picture, i, pixels));
		draw_rim(&(struct band){.pixels = pixels, .top = (int16_t)(i * SCREEN_ROWS), .rows = SCREEN_ROWS});
		if (memcmp(pixels, rig.board.frame + i * BAND_PIXELS, sizeof pixels) != 0) {
			bands |= 1u << i;
		}
	}
	return bands;
}

static bool shows_picture(void) {
	return covered_bands() == 0;
}

static bool matches_plain_pin(void) {
	return memcmp(rig.board.frame, plain.board.frame, sizeof rig.board.frame) == 0;
}

static void win_awards(void) {
	face.medal = pinfold_pin_v1_Medal_MEDAL_BRONZE;
	face.backgrounds++;
	strcpy(face.next_background, "karate");
	send_face();
}

static void test_first_face_is_no_award(void **state) {
	(void)state;
	assert_true(shows_picture());
}

static void test_counters_are_timed_from_when_they_are_drawn(void **state) {
	(void)state;
	for (int i = 0; i < 2; i++) {
		rig_press(&rig);
		rig.board.millis += 3000;
		rig_wait(&rig, DISPLAY_COUNTERS_MS);
		assert_true(matches_plain_pin());
		settle();
		assert_true(shows_picture());
	}
}

static void test_chosen_background_shows_the_counters(void **state) {
	(void)state;
	const to_pin choose = {.request = 2, .which_message = TO(choose_background), .message.choose_background = {"judo"}};
	rig_send(&rig, &choose);
	rig_send(&plain, &choose);
	settle();
	assert_true(matches_plain_pin());
	rig_wait(&rig, DISPLAY_COUNTERS_MS + RIG_FRAME_MS);
	assert_true(shows_picture());
}

static void test_awards_follow_the_tap(void **state) {
	(void)state;
	const struct face_view *drawn = &rig.pin.screen.drawn;
	rig.board.peers[0] = &plain.board;
	plain.board.peers[0] = &rig.board;
	rig.board.near = plain.board.near = true;
	settle();
	win_awards();
	assert_int_equal(drawn->tap, TAP_FRIENDS);
	assert_true(matches_plain_pin());

	rig_rounds(&plain, &rig, TAP_SHOW_MS + DISPLAY_AWARD_MS - 1000);
	assert_int_equal(drawn->page, FACE_PAGE_MEDAL);
	assert_int_equal(drawn->face.medal, FACE_BRONZE);
	assert_int_equal(plain.pin.screen.drawn.page, FACE_PAGE_COUNTERS);
	rig_wait(&rig, DISPLAY_AWARD_MS);
	assert_int_equal(drawn->page, FACE_PAGE_BACKGROUND);
	assert_string_equal(drawn->face.background, "judo");
	rig_wait(&rig, 1000);
	send_face();
	assert_true(shows_picture());
}

static void test_presses_dismiss_awards(void **state) {
	(void)state;
	win_awards();
	for (int i = 0; i < 2; i++) {
		assert_false(matches_plain_pin());
		rig_press(&rig);
		settle();
	}
	assert_true(matches_plain_pin());
}

static void test_restart_repeats_no_award(void **state) {
	(void)state;
	win_awards();
	rig_boot(&rig);
	assert_int_equal(rig.pin.face.medal, FACE_NO_MEDAL); /* it was not saved yet */
	send_face();
	assert_true(shows_picture());
}

static void test_counters_do_not_redraw_the_picture(void **state) {
	(void)state;
	rig.board.pictures.dead = true; /* a redraw would fall back to the counters */
	rig_set_time(&rig, 1763985600000, 0);
	face.day = 20416;
	face.steps = 1234;
	face.friends++;
	send_face();
	rig.board.pictures.dead = false;
	assert_true(shows_picture());
	rig_press(&rig);
	assert_int_equal(rig.pin.screen.drawn.steps, 1234);
}

static void test_marks_are_not_saved(void **state) {
	(void)state;
	uint32_t writes = rig.board.writes;
	face.pack_waiting = true;
	send_face();
	assert_int_equal(covered_bands(), 0x0E);
	face.offer_waiting = true;
	rig.board.millis += PIN_SAVE_MS;
	send_face();
	assert_int_equal(covered_bands(), 0x1E);
	assert_int_equal(rig.board.writes, writes);
	face.pack_waiting = false;
	send_face();
	assert_int_equal(covered_bands(), 0x0E);
	rig_boot(&rig);
	settle();
	assert_true(shows_picture());
}

static void test_marks_expire_without_a_phone(void **state) {
	(void)state;
	face.pack_waiting = true;
	for (int day = 0; day < 2; day++) {
		send_face();
		rig.board.millis += 25u * 3600000u;
		settle();
		assert_int_equal(covered_bands(), 0x0E);
	}
	rig.board.millis += 3600000u;
	settle();
	assert_true(shows_picture());
}

static void test_warning_covers_the_picture(void **state) {
	(void)state;
	while (store_dropped(&rig.pin.store) == 0) {
		struct step_report report = {.counter = store_next_counter(&rig.pin.store), .n = 1};
		const uint8_t signature[PIN_SIGNATURE_SIZE] = {0};
		uint8_t bytes[STATEMENT_MAX_SIZE];
		size_t size;
		assert_int_equal(statement_build_steps(bytes, &size, &report), STATEMENT_OK);
		assert_int_equal(store_put_step_report(&rig.pin.store, bytes, size, signature), STORE_OK);
	}
	settle();
	assert_int_equal(covered_bands(), 0x600);
}

static void test_broken_flash_takes_over(void **state) {
	(void)state;
	rig.board.flash_fails = plain.board.flash_fails = true;
	rig.board.millis += PIN_SAVE_MS;
	plain.board.millis += PIN_SAVE_MS;
	win_awards();
	assert_true(rig.pin.screen.drawn.broken);
	assert_true(matches_plain_pin());
}

static void draw_half_a_frame(void) {
	rig.board.lost = true;
	rig_wait(&rig, RIG_FRAME_MS / 2);
}

static void test_picture_replaced_mid_frame(void **state) {
	(void)state;
	static struct upload upload;
	upload_init(&upload, 2, 9000);
	while (upload.progress.offset < upload.size) {
		upload_step(&upload, &rig);
	}
	rig_wait(&rig, RIG_FRAME_MS / 3); /* verification takes about as long as a frame */
	draw_half_a_frame();
	upload_finish(&upload, &rig);
	assert_memory_equal(rig.pin.screen.drawn.picture_id, upload.hash, PICTURE_ID_SIZE);
	rig_wait(&rig, RIG_FRAME_MS);
	assert_true(shows_picture());
}

static void test_picture_removed_mid_frame(void **state) {
	(void)state;
	draw_half_a_frame();
	face.keep_picture = false;
	send_face();
	assert_true(matches_plain_pin());
}

static void test_failed_read_shows_the_counters_and_retries(void **state) {
	(void)state;
	draw_half_a_frame();
	rig.board.pictures.dead = true;
	uint32_t bands = rig.board.bands;
	rig_wait(&rig, DISPLAY_RETRY_MS * 3 / 2);
	assert_true(matches_plain_pin());
	assert_int_equal(rig.board.bands - bands, SCREEN_BANDS);
	rig.board.pictures.dead = false;
	rig_wait(&rig, DISPLAY_RETRY_MS);
	assert_true(shows_picture());
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_first_face_is_no_award, setup),
		cmocka_unit_test_setup(test_counters_are_timed_from_when_they_are_drawn, setup),
		cmocka_unit_test_setup(test_chosen_background_shows_the_counters, setup),
		cmocka_unit_test_setup(test_awards_follow_the_tap, setup),
		cmocka_unit_test_setup(test_presses_dismiss_awards, setup),
		cmocka_unit_test_setup(test_restart_repeats_no_award, setup),
		cmocka_unit_test_setup(test_counters_do_not_redraw_the_picture, setup),
		cmocka_unit_test_setup(test_marks_are_not_saved, setup),
		cmocka_unit_test_setup(test_marks_expire_without_a_phone, setup),
		cmocka_unit_test_setup(test_warning_covers_the_picture, setup),
		cmocka_unit_test_setup(test_broken_flash_takes_over, setup),
		cmocka_unit_test_setup(test_picture_replaced_mid_frame, setup),
		cmocka_unit_test_setup(test_picture_removed_mid_frame, setup),
		cmocka_unit_test_setup(test_failed_read_shows_the_counters_and_retries, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

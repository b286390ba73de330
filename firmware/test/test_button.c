/* The button of a pin with a picture: a press for the counters confirms no prompt and cancels no new tap. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "bond.h"
#include "rig_picture.h"

#define SETTLED_MS (PHONE_SETTLE_MS + 3 * RIG_FRAME_MS)

static struct rig rig;

static const to_pin prove = {.request = 1, .which_message = TO(prove), .message.prove.challenge = {1}};
static const to_pin wipe = {.request = 2, .which_message = TO(wipe)};

/* The clock wraps during each test. */
static int setup(void **state) {
	(void)state;
	fake_init(&rig.board, 1);
	rig.board.millis = UINT32_MAX - 2500;
	rig_boot(&rig);
	rig.board.phone.kind = HAL_PHONE_IDENTIFIED;
	assert_true(bond_add(&rig.pin.store, rig.board.phone.id));
	rig_wear(&rig, 1);
	return 0;
}

/* Waits, presses the button, and reports whether that ended the prompt. */
static bool confirms_after(uint32_t ms) {
	rig_wait(&rig, ms);
	assert_int_not_equal(rig.pin.phone.prompt, PHONE_NOTHING);
	rig_press(&rig);
	return rig.pin.phone.prompt == PHONE_NOTHING;
}

static void assert_needs_two_presses(void) {
	assert_false(confirms_after(SETTLED_MS));
	assert_true(confirms_after(SETTLED_MS));
}

/* A released phone accepts exactly one PressButton before the Proof. */
static void test_two_presses_confirm(void **state) {
	(void)state;
	assert_true(rig_ask_press(&rig, &prove)->message.press_button.twice);
	assert_false(confirms_after(30000));
	rig_wait(&rig, RIG_FRAME_MS);
	assert_int_equal(rig.pin.screen.drawn.step, PROMPT_SECOND_PRESS);
	assert_true(confirms_after(PHONE_SETTLE_MS));
	rig_hear(&rig);
	assert_int_equal(rig.count, 2);
	assert_int_equal(rig.answers[0].which_message, FROM(proof));
	assert_int_equal(rig.answers[1].which_message, FROM(info)); /* announces the bond */
	assert_int_equal(rig.pin.screen.drawn.page, FACE_PAGE_PICTURE);
}

static void test_one_press_confirms_after_a_wipe(void **state) {
	(void)state;
	rig_send(&rig, &wipe);
	assert_needs_two_presses();
	assert_null(picture_store_current(&rig.pin.pictures));
	rig_press(&rig);
	assert_false(rig_ask_press(&rig, &prove)->message.press_button.twice);
	assert_true(confirms_after(0));
}

static void test_one_press_confirms_on_a_trusted_link(void **state) {
	(void)state;
	rig.board.phone.kind = HAL_PHONE_TRUSTED;
	assert_false(rig_ask_press(&rig, &prove)->message.press_button.twice);
	assert_true(confirms_after(0));
	assert_false(rig_ask_press(&rig, &wipe)->message.press_button.twice);
	assert_true(confirms_after(0));
}

static void test_presses_for_the_counters_on_a_trusted_link(void **state) {
	for (uint32_t early_ms = 0; early_ms < PHONE_SETTLE_MS; early_ms += 300) {
		setup(state);
		rig.board.phone.kind = HAL_PHONE_TRUSTED;
		if (early_ms == 0) {
			rig_press(&rig);
		}
		rig_send(&rig, &wipe);
		assert_false(confirms_after(early_ms == 0 ? SETTLED_MS : early_ms));
		assert_false(confirms_after(SETTLED_MS));
		assert_true(confirms_after(CONFIRM_SERIES_MS + RIG_FRAME_MS));
	}
}

static void test_first_press_expires(void **state) {
	(void)state;
	rig_send(&rig, &prove);
	assert_false(confirms_after(SETTLED_MS));
	rig_wait(&rig, CONFIRM_SERIES_MS);
	assert_needs_two_presses();
}

static void test_first_press_is_not_for_the_next_prompt(void **state) {
	(void)state;
	rig_send(&rig, &prove);
	assert_false(confirms_after(SETTLED_MS));
	rig_send(&rig, &wipe);
	assert_needs_two_presses();
}

static void test_repeated_request_keeps_the_first_press(void **state) {
	(void)state;
	rig_send(&rig, &prove);
	assert_false(confirms_after(SETTLED_MS));
	rig_send(&rig, &prove);
	assert_true(confirms_after(SETTLED_MS));
}

static void test_early_press_restarts_settling(void **state) {
	(void)state;
	rig_send(&rig, &prove);
	assert_false(confirms_after(900));
	assert_false(confirms_after(900));
	assert_needs_two_presses();
}

static void test_rapid_presses_never_confirm(void **state) {
	(void)state;
	rig_ask_press(&rig, &prove);
	for (int i = 0; i < 30; i++) {
		assert_false(confirms_after(900));
	}
}

static void test_prompt_amid_steady_presses(void **state) {
	const uint32_t periods_ms[] = {200, 1500, 3000, 6000, CONFIRM_SERIES_MS - 10, CONFIRM_SERIES_MS, 10000};
	for (size_t i = 0; i < sizeof periods_ms / sizeof periods_ms[0]; i++) {
		for (uint32_t quarters = 0; quarters < 4; quarters++) {
			uint32_t period_ms = periods_ms[i], delay_ms = period_ms * quarters / 4;
			setup(state);
			rig_press(&rig);
			rig_wait(&rig, delay_ms);
			rig_send(&rig, &prove);
			assert_false(confirms_after(period_ms - delay_ms));
			for (int press = 0; press < 4; press++) {
				assert_false(confirms_after(period_ms));
			}
		}
	}
}

/* The phone gets PressButton at the usual time, because a released phone would otherwise time out. */
static void test_prompt_over_the_counters_waits(void **state) {
	(void)state;
	rig_press(&rig);
	assert_int_equal(rig_ask_press(&rig, &prove)->which_message, FROM(press_button));
	assert_int_equal(rig.pin.screen.drawn.step, PROMPT_WAIT);
	rig_wait(&rig, CONFIRM_SERIES_MS);
	assert_needs_two_presses();
}

static void test_removing_the_picture_skips_no_step(void **state) {
	(void)state;
	rig_press(&rig);
	rig_ask(&rig, &(to_pin){.request = 3, .which_message = TO(set_face)});
	rig_send(&rig, &wipe);
	assert_false(confirms_after(SETTLED_MS));
	rig_wait(&rig, CONFIRM_SERIES_MS);
	assert_needs_two_presses();
}

static void test_presses_latched_during_stalls(void **state) {
	(void)state;
	rig_send(&rig, &prove);
	assert_false(confirms_after(SETTLED_MS));
	rig_wait(&rig, 2 * RIG_FRAME_MS);
	for (int i = 0; i < 2; i++) {
		rig.board.millis += 2 * PHONE_SETTLE_MS;
		assert_false(confirms_after(0));
	}
	assert_true(confirms_after(SETTLED_MS));
}

static void test_press_cancels_only_a_settled_tap(void **state) {
	(void)state;
	rig_wait(&rig, SETTLED_MS);
	rig.board.near = true;
	for (int i = 0; i < 3; i++) {
		rig_wait(&rig, 900);
		rig_press(&rig);
		assert_int_equal(tap_state(&rig.pin.tap), TAP_SEARCHING);
	}
	rig_wait(&rig, PHONE_SETTLE_MS);
	rig_press(&rig);
	assert_int_equal(tap_state(&rig.pin.tap), TAP_IDLE);
}

static void test_tap_starts_with_a_press(void **state) {
	(void)state;
	rig.board.near = true;
	rig_press(&rig);
	assert_int_equal(tap_state(&rig.pin.tap), TAP_SEARCHING);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_two_presses_confirm, setup),
		cmocka_unit_test_setup(test_one_press_confirms_after_a_wipe, setup),
		cmocka_unit_test_setup(test_one_press_confirms_on_a_trusted_link, setup),
		cmocka_unit_test(test_presses_for_the_counters_on_a_trusted_link),
		cmocka_unit_test_setup(test_first_press_expires, setup),
		cmocka_unit_test_setup(test_first_press_is_not_for_the_next_prompt, setup),
		cmocka_unit_test_setup(test_repeated_request_keeps_the_first_press, setup),
		cmocka_unit_test_setup(test_early_press_restarts_settling, setup),
		cmocka_unit_test_setup(test_rapid_presses_never_confirm, setup),
		cmocka_unit_test_setup(test_prompt_amid_steady_presses, setup),
		cmocka_unit_test_setup(test_prompt_over_the_counters_waits, setup),
		cmocka_unit_test_setup(test_removing_the_picture_skips_no_step, setup),
		cmocka_unit_test_setup(test_presses_latched_during_stalls, setup),
		cmocka_unit_test_setup(test_press_cancels_only_a_settled_tap, setup),
		cmocka_unit_test_setup(test_tap_starts_with_a_press, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

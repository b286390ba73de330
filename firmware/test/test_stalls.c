/* The pin on a flash whose erases block the main loop, in virtual time. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "rig.h"

#define TO(name) pinfold_pin_v1_ToPin_##name##_tag
#define ERASE_MS 90u
#define NOON 1763985600000 /* 2025-11-24 12:00 UTC */

static struct rig a, b;

static int setup(void **state) {
	(void)state;
	rig_new(&a, 1);
	rig_new(&b, 2);
	a.board.erase_ms = b.board.erase_ms = ERASE_MS;
	return 0;
}

static uint32_t erases(const struct rig *rig) {
	uint32_t sum = 0;
	for (uint32_t page = 0; page < HAL_FLASH_PAGES; page++) {
		sum += rig->board.erases[page];
	}
	return sum;
}

static void put_report(void) {
	struct step_report report = {.counter = store_next_counter(&a.pin.store), .n = 1};
	uint8_t bytes[STATEMENT_MAX_SIZE], signature[PIN_SIGNATURE_SIZE] = {0};
	size_t size;
	fake_use(&a.board);
	assert_int_equal(statement_build_steps(bytes, &size, &report), STATEMENT_OK);
	assert_int_equal(store_put_step_report(&a.pin.store, bytes, size, signature), STORE_OK);
}

/* Fills `pages` pages, restarts the pin, and returns a request that makes it move all of them in one round. */
static to_pin slow_request(uint32_t pages) {
	to_pin m = {.request = 5, .which_message = TO(acknowledge), .message.acknowledge.records_count = (pb_size_t)pages};
	for (uint32_t page = 0; page < pages; page++) {
		m.message.acknowledge.records[page] = store_next_record(&a.pin.store);
		put_report();
		rig_boot(&a); /* the next record opens another page */
	}
	return m;
}

/* Both pins erase in the middle of the tap, and lose every datagram that arrives meanwhile. */
static void test_tap_survives_erases(void **state) {
	(void)state;
	uint32_t before = erases(&a) + erases(&b);
	a.board.near = b.board.near = true;
	while (a.board.millis < 1000 || b.board.millis < 1000) {
		struct rig *next = a.board.millis <= b.board.millis ? &a : &b, *other = next == &a ? &b : &a;
		next->board.peers[0] = other->board.millis <= next->board.millis + 10 ? &other->board : NULL;
		rig_poll(next);
	}
	assert_int_equal(erases(&a) + erases(&b), before + 2);
	assert_int_equal(tap_friends(&a.pin.tap), 1);
	assert_int_equal(tap_friends(&b.pin.tap), 1);
}

/* Walks for 20 s at 25 Hz, with a FIFO that holds every sample. Sends the request, if there is one, after 10 s. */
static uint32_t walk(struct rig *rig, const to_pin *request) {
	rig_set_time(rig, NOON, 0);
	uint32_t start = rig->board.millis, next = 0;
	while (next < 20000) {
		for (; next < 20000 && start + next <= rig->board.millis; next += 40) {
			rig->board.mg[rig->board.samples][2] = (int16_t)(1000 + 300 * sin(next * 4 * 3.14159265358979 / 1000));
			rig->board.sample_ms[rig->board.samples++] = next;
			if (next == 10000 && request != NULL) {
				rig_send(rig, request);
			}
		}
		rig_poll(rig);
	}
	return rig_info(rig)->steps;
}

static void test_steps_survive_the_longest_stall(void **state) {
	(void)state;
	to_pin request = slow_request(29);
	uint32_t before = erases(&a);
	b.board.erase_ms = 0;
	uint32_t want = walk(&b, NULL);
	assert_in_range(want, 35, 42);
	assert_int_equal(walk(&a, &request), want);
	assert_in_range(erases(&a) - before, 28, 31);
}

/* A stall in the round that finishes drawing a prompt is not time for which the wearer has seen it. */
static void test_stall_does_not_shorten_a_prompt(void **state) {
	(void)state;
	static struct rig before;
	to_pin request = slow_request(16);
	rig_send(&a, &(to_pin){.request = 6, .which_message = TO(wipe)});
	while (a.pin.phone.shown != PHONE_WIPE) {
		before = a;
		rig_poll(&a);
	}
	a = before;
	rig_send(&a, &request);
	rig_poll(&a);
	assert_int_equal(a.pin.phone.shown, PHONE_WIPE);
	assert_true(a.board.millis - before.board.millis > PHONE_SETTLE_MS);
	for (uint32_t ms = 10; ms < PHONE_SETTLE_MS; ms += 10) {
		a.board.presses = 1;
		rig_poll(&a);
		assert_memory_equal(a.pin.id, before.pin.id, sizeof a.pin.id);
	}
	rig_poll(&a);
	a.board.presses = 1;
	rig_poll(&a);
	assert_memory_not_equal(a.pin.id, before.pin.id, sizeof a.pin.id);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_tap_survives_erases, setup),
		cmocka_unit_test_setup(test_steps_survive_the_longest_stall, setup),
		cmocka_unit_test_setup(test_stall_does_not_shorten_a_prompt, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

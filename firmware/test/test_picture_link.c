/* PutPicture on a whole pin, with bad requests, broken links and slow erases. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "random.h"
#include "rig_picture.h"

#define ERASE_MS 90u

static struct rig rig, other;
static struct upload upload;

static const to_pin retire = {.request = 1, .which_message = TO(retire)};
static const to_pin released_face = {.request = 2, .which_message = TO(set_face)};

static int setup(void **state) {
	(void)state;
	rig_new(&other, 2);
	rig_new(&rig, 1);
	rig.board.peers[0] = &other.board;
	other.board.peers[0] = &rig.board;
	upload_init(&upload, 7, 20000);
	return 0;
}

static void assert_refused(pinfold_pin_v1_Fault fault) {
	to_pin request = upload_request(&upload);
	const from_pin *response = rig_ask(&rig, &request);
	assert_non_null(response);
	assert_int_equal(response->which_message, FROM(error));
	assert_int_equal(response->message.error.fault, fault);
}

static void assert_erased(void) {
	assert_null(picture_store_current(&rig.pin.pictures));
	rig_wait(&rig, 1000);
	assert_memory_equal(rig.board.pictures.bytes, other.board.pictures.bytes, PICTURE_FLASH_SIZE);
}

static void send_until(uint32_t offset) {
	while (upload.progress.offset < offset) {
		upload_step(&upload, &rig);
	}
}

static void test_board_without_picture_flash(void **state) {
	(void)state;
	assert_int_equal(rig_info(&rig)->picture_format, PICTURE_FORMAT);
	rig.board.no_picture_flash = true;
	rig_boot(&rig);
	assert_int_equal(rig_info(&rig)->picture_format, 0);
	assert_refused(pinfold_pin_v1_Fault_FAULT_MALFORMED);
}

static void test_failed_picture_flash_stops_nothing_else(void **state) {
	(void)state;
	rig.board.pictures.dead = true;
	assert_refused(pinfold_pin_v1_Fault_FAULT_FLASH);
	rig.board.near = other.board.near = true;
	rig_rounds(&rig, &other, 500);
	assert_int_equal(rig_info(&rig)->records, 2);
}

static void test_only_an_approved_phone_sends(void **state) {
	(void)state;
	rig.board.phone.kind = HAL_PHONE_UNKNOWN;
	assert_refused(pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	rig.board.phone.kind = HAL_PHONE_IDENTIFIED;
	rig_ask_press(&rig, &(to_pin){.request = 3, .which_message = TO(prove), .message.prove.challenge = {1}});
	assert_refused(pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	assert_int_equal(rig.board.pictures.operations, 0);
	rig_press(&rig);
	upload_finish(&upload, &rig);

	rig.board.phone.id[0] = 99;
	assert_refused(pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	rig_ask(&rig, &released_face);
	assert_non_null(picture_store_current(&rig.pin.pictures));
}

static void test_released_phone_removes_the_picture(void **state) {
	(void)state;
	upload_finish(&upload, &rig);
	rig_ask(&rig, &released_face);
	assert_erased();
}

static void test_wipe_removes_the_picture(void **state) {
	(void)state;
	upload_finish(&upload, &rig);
	rig_send(&rig, &(to_pin){.request = 3, .which_message = TO(wipe)});
	for (int i = 0; i < 2; i++) {
		rig_wait(&rig, 2000);
		rig_press(&rig);
	}
	assert_erased();
}

static void test_retired_pin_has_no_picture(void **state) {
	for (int restart = 0; restart < 2; restart++) {
		setup(state);
		rig_wear(&rig, 1);
		rig_wear(&rig, 2);
		rig_ask_within(&rig, &retire, 10);
		if (restart) {
			rig_boot(&rig);
		}
		assert_refused(pinfold_pin_v1_Fault_FAULT_MALFORMED);
		assert_erased();
	}
}

static void test_malformed_picture_is_refused(void **state) {
	(void)state;
	upload.bytes[0]++;
	pin_sha256(upload.hash, &(struct pin_part){upload.bytes, upload.size}, 1);
	send_until(upload.size);
	rig_wait(&rig, 400);
	assert_refused(pinfold_pin_v1_Fault_FAULT_MALFORMED);
	assert_null(picture_store_current(&rig.pin.pictures));
}

static uint32_t awkward_number(struct random *random) {
	const uint32_t numbers[] = {0, 0, 1, 4, 448, 896, 4096, PICTURE_MAX_SIZE, PICTURE_MAX_SIZE + 1, UINT32_MAX - 3, UINT32_MAX};
	return numbers[random_below(random, sizeof numbers / sizeof numbers[0])];
}

static void test_bad_requests_change_no_picture_or_record(void **state) {
	(void)state;
	struct random random = {number_from("PINFOLD_SEED", 1)};
	upload_finish(&upload, &rig);
	uint32_t writes = rig.board.writes;
	for (int i = 0; i < 3000; i++) {
		to_pin request = {.request = 3, .which_message = TO(put_picture)};
		pinfold_pin_v1_PutPicture *put = &request.message.put_picture;
		put->size = awkward_number(&random);
		put->offset = awkward_number(&random);
		put->data.size = (pb_size_t)(awkward_number(&random) % (sizeof put->data.bytes + 1));
		random_fill(&random, put->data.bytes, put->data.size);
		assert_non_null(rig_ask(&rig, &request));
	}
	assert_int_equal(rig.board.writes, writes);
	rig_boot(&rig);
	upload_step(&upload, &rig);
	assert_true(upload.progress.stored);
}

/* Each request is cut at every byte in turn, and then loses its response. */
static void test_transfer_resumes_after_broken_links(void **state) {
	(void)state;
	upload_init(&upload, 7, 5000);
	while (upload.progress.offset < upload.size) {
		to_pin request = upload_request(&upload);
		for (size_t cut = 1, whole = 1; cut <= whole; cut++) {
			rig_send(&rig, &request);
			whole = rig.board.to_pin_size;
			rig.board.to_pin_size = cut;
			rig_wait(&rig, 20);
			rig.board.from_pin_size = 0;
		}
		upload.progress.offset = 0;
		upload_step(&upload, &rig);
		assert_int_equal(upload.progress.offset, request.message.put_picture.offset + request.message.put_picture.data.size);
	}
	upload_finish(&upload, &rig);
}

static void test_one_request_per_round(void **state) {
	(void)state;
	rig.board.erase_ms = ERASE_MS;
	for (int i = 0; i < 5; i++) {
		upload.hash[0]++;
		to_pin request = upload_request(&upload);
		rig_send(&rig, &request);
	}
	rig_poll(&rig);
	assert_int_equal(rig.board.millis, 10 + ERASE_MS);
}

/* Returns how long a tap takes. If `sending` is true, a phone sends picture data in every round. */
static uint32_t time_tap(bool sending) {
	rig.board.erase_ms = other.board.erase_ms = ERASE_MS;
	rig.board.near = other.board.near = true;
	uint32_t start_ms = rig.board.millis;
	while (tap_friends(&rig.pin.tap) == 0 || tap_friends(&other.pin.tap) == 0) {
		if (sending) {
			upload_step(&upload, &rig);
			assert_int_not_equal(upload.progress.wait_ms, 0);
		} else {
			rig_poll(&rig);
		}
		rig_poll(&other);
		assert_in_range(rig.board.millis - start_ms, 0, TAP_TIMEOUT_MS);
	}
	return rig.board.millis - start_ms;
}

/* The tap starts before an erase, before a write, or before verification. The pins then stay together. */
static void test_transfer_does_not_delay_a_tap(void **state) {
	uint32_t alone_ms = time_tap(false);
	const uint32_t offsets[] = {0, 448, 9 * 448, upload.size};
	for (size_t i = 0; i < sizeof offsets / sizeof offsets[0]; i++) {
		setup(state);
		send_until(offsets[i]);
		uint64_t operations = rig.board.pictures.operations;
		assert_in_range(time_tap(true), 0, alone_ms);
		rig_rounds(&rig, &other, TAP_GATHER_MS);
		assert_int_equal(rig.board.pictures.operations, operations);
		upload_finish(&upload, &rig);
	}
}

static void test_transfer_beside_a_silent_pin(void **state) {
	(void)state;
	rig.board.near = true;
	upload_finish(&upload, &rig);
	assert_true(rig.board.millis > TAP_TIMEOUT_MS);
}

static void test_transfer_waits_for_a_missing_half(void **state) {
	(void)state;
	rig.board.peers[0] = NULL;
	rig.board.near = other.board.near = true;
	rig_rounds(&rig, &other, 200);
	assert_int_equal(tap_state(&rig.pin.tap), TAP_WAITING);
	upload_finish(&upload, &rig);
	assert_true(rig.board.millis > TAP_TIMEOUT_MS);
}

static void test_fetch_pauses_erasing(void **state) {
	(void)state;
	time_tap(false);
	upload_finish(&upload, &rig);
	rig_ask(&rig, &released_face);
	uint64_t operations = rig.board.pictures.operations;
	rig_send(&rig, &(to_pin){.request = 3, .which_message = TO(fetch), .message.fetch.max = 32});
	for (int round = 0; round < 14; round++) { /* almost enough for both statements */
		rig.board.phone_room = 20;
		rig_poll(&rig);
	}
	assert_int_equal(rig.board.pictures.operations, operations);
	rig.board.phone_room = SIZE_MAX;
	assert_erased();
	assert_true(rig.board.pictures.operations > operations);
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_board_without_picture_flash, setup),
		cmocka_unit_test_setup(test_failed_picture_flash_stops_nothing_else, setup),
		cmocka_unit_test_setup(test_only_an_approved_phone_sends, setup),
		cmocka_unit_test_setup(test_released_phone_removes_the_picture, setup),
		cmocka_unit_test_setup(test_wipe_removes_the_picture, setup),
		cmocka_unit_test_setup(test_retired_pin_has_no_picture, setup),
		cmocka_unit_test_setup(test_malformed_picture_is_refused, setup),
		cmocka_unit_test_setup(test_bad_requests_change_no_picture_or_record, setup),
		cmocka_unit_test_setup(test_transfer_resumes_after_broken_links, setup),
		cmocka_unit_test_setup(test_one_request_per_round, setup),
		cmocka_unit_test_setup(test_transfer_does_not_delay_a_tap, setup),
		cmocka_unit_test_setup(test_transfer_beside_a_silent_pin, setup),
		cmocka_unit_test_setup(test_transfer_waits_for_a_missing_half, setup),
		cmocka_unit_test_setup(test_fetch_pauses_erasing, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

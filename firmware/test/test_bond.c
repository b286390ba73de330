/* Bonding: a phone on a radio link gets nothing but Hello and Prove until the button is pressed for it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "bond.h"
#include "rig.h"

#define TO(name) pinfold_pin_v1_ToPin_##name##_tag
#define FROM(name) pinfold_pin_v1_FromPin_##name##_tag

enum { OWNER = 1, STRANGER = 99 };

static struct rig rig;

static const to_pin fetch = {.request = 1, .which_message = TO(fetch), .message.fetch.max = 32};

static to_pin prove(uint8_t challenge) {
	return (to_pin){.request = 2, .which_message = TO(prove), .message.prove.challenge = {challenge}};
}

/* Ids differ only in their last byte. */
static void connect(uint8_t phone) {
	rig.board.phone = (struct hal_phone){.kind = HAL_PHONE_IDENTIFIED, .id[HAL_PHONE_ID_SIZE - 1] = phone};
}

static void assert_answer(const from_pin *m, pb_size_t tag) {
	assert_non_null(m);
	assert_int_equal(m->which_message, tag);
}

static void assert_fault(const from_pin *m, pinfold_pin_v1_Fault fault) {
	assert_answer(m, FROM(error));
	assert_int_equal(m->message.error.fault, fault);
}

static void ask_press(uint8_t phone, uint8_t challenge) {
	to_pin m = prove(challenge);
	connect(phone);
	assert_answer(rig_ask_press(&rig, &m), FROM(press_button));
}

static void press(void) {
	rig.board.presses = 1;
	rig_poll(&rig);
	rig_hear(&rig);
}

static void bond(uint8_t phone) {
	ask_press(phone, (uint8_t)(phone + 1));
	press();
	assert_answer(&rig.answers[0], FROM(proof));
}

static bool may_fetch(uint8_t phone) {
	connect(phone);
	const from_pin *m = rig_ask(&rig, &fetch);
	assert_non_null(m);
	if (m->which_message == FROM(error)) {
		assert_fault(m, pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	}
	return m->which_message != FROM(error);
}

/* A pin with three step reports, records 1 to 3. */
static int setup(void **state) {
	(void)state;
	rig_new(&rig, 1);
	for (uint32_t counter = 1; counter <= 3; counter++) {
		uint8_t bytes[STATEMENT_MAX_SIZE], signature[PIN_SIGNATURE_SIZE] = {0};
		size_t size;
		assert_int_equal(statement_build_steps(bytes, &size, &(struct step_report){.counter = counter, .n = 1}), STATEMENT_OK);
		assert_int_equal(store_put_step_report(&rig.pin.store, bytes, size, signature), STORE_OK);
	}
	rig_info(&rig);
	return 0;
}

static void test_unapproved_requests_change_nothing(void **state) {
	(void)state;
	const to_pin requests[] = {
		fetch,
		{.request = 3, .which_message = TO(acknowledge), .message.acknowledge = {1, {1}}},
		{.request = 4, .which_message = TO(may_drop), .message.may_drop = {1, {1}}},
		{.request = 5, .which_message = TO(set_time), .message.set_time.time_ms = 1763985600000},
		{.request = 6, .which_message = TO(set_face), .message.set_face.friends = 9},
		{.request = 7, .which_message = TO(choose_background), .message.choose_background = {"judo"}},
		{.request = 8, .which_message = TO(retire)},
		{.request = 9, .which_message = TO(wipe)},
	};
	bond(0); /* an unknown peer must not pass for the phone whose id is all zero */
	uint32_t writes = rig.board.writes;
	for (int identified = 0; identified < 2; identified++) {
		rig.board.phone = (struct hal_phone){.kind = HAL_PHONE_UNKNOWN};
		if (identified) {
			connect(STRANGER);
		}
		for (size_t i = 0; i < sizeof requests / sizeof requests[0]; i++) {
			assert_fault(rig_ask(&rig, &requests[i]), pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
		}
		const pinfold_pin_v1_Info *info = rig_info(&rig);
		assert_int_equal(info->records, 3);
		assert_int_equal(info->may_drop, 0);
		assert_false(info->clock_set);
	}
	assert_int_equal(rig.board.writes, writes);
	assert_int_equal(rig.pin.phone.prompt, PHONE_NOTHING);
	assert_memory_equal(&rig.pin.face, &(struct face){0}, sizeof rig.pin.face);
}

static void test_unknown_peer_cannot_prompt(void **state) {
	(void)state;
	to_pin m = prove(1);
	rig.board.phone = (struct hal_phone){.kind = HAL_PHONE_UNKNOWN};
	assert_fault(rig_ask(&rig, &m), pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	assert_int_equal(rig.pin.phone.prompt, PHONE_NOTHING);
}

static void test_bond_lasts_until_a_wipe(void **state) {
	(void)state;
	ask_press(OWNER, 1);
	assert_false(may_fetch(OWNER));
	press();
	assert_answer(&rig.answers[0], FROM(proof));
	assert_answer(&rig.answers[1], FROM(info)); /* the cue to repeat what was refused */
	assert_true(may_fetch(OWNER));
	rig_boot(&rig);
	assert_false(may_fetch(STRANGER));
	assert_true(may_fetch(OWNER));
	assert_answer(rig_ask_press(&rig, &(to_pin){.request = 3, .which_message = TO(wipe)}), FROM(press_button));
	press();
	assert_answer(&rig.answers[0], FROM(info));
	assert_false(may_fetch(OWNER));
}

static void test_press_approves_the_phone_that_asked(void **state) {
	(void)state;
	to_pin m = prove(1);
	ask_press(OWNER, 1);
	connect(STRANGER);
	press();
	for (size_t i = 0; i < rig.count; i++) {
		assert_int_equal(rig.answers[i].request, 0);
	}
	assert_false(may_fetch(STRANGER));
	assert_null(rig_ask(&rig, &m)); /* the stored proof is not for it either */
	connect(OWNER);
	assert_answer(rig_ask(&rig, &m), FROM(proof));
	assert_true(may_fetch(OWNER));
}

static void test_prompt_belongs_to_one_phone(void **state) {
	(void)state;
	to_pin m = prove(1);
	ask_press(OWNER, 1);
	rig.board.phone = (struct hal_phone){.kind = HAL_PHONE_UNKNOWN};
	rig_poll(&rig);
	connect(OWNER);
	assert_answer(rig_ask(&rig, &m), FROM(press_button)); /* the same phone resumes at once */
	connect(STRANGER);
	assert_fault(rig_ask_press(&rig, &m), pinfold_pin_v1_Fault_FAULT_REPLACED); /* it would show the owner's digits */
	press();
	assert_false(may_fetch(STRANGER));
	assert_true(may_fetch(OWNER));
}

static void test_stranger_cannot_take_the_press_for_a_wipe(void **state) {
	(void)state;
	to_pin m = prove(1);
	bond(STRANGER);
	for (uint8_t phone = 1; phone <= BOND_MAX; phone++) {
		bond(phone);
	}
	ask_press(STRANGER, 7);
	connect(OWNER);
	assert_answer(rig_ask_press(&rig, &(to_pin){.request = 3, .which_message = TO(wipe)}), FROM(press_button));
	connect(STRANGER);
	assert_fault(rig_ask_press(&rig, &m), pinfold_pin_v1_Fault_FAULT_REPLACED);
	press();
	assert_false(may_fetch(STRANGER));
	assert_int_equal(rig_info(&rig)->records, 0);
}

static void test_who_may_replace_a_prompt(void **state) {
	(void)state;
	to_pin m = prove(8);
	bond(OWNER);
	ask_press(STRANGER, 7);
	ask_press(STRANGER, 8); /* the phone that asked */
	connect(OWNER);
	assert_null(rig_ask(&rig, &m)); /* an approved phone; it starts again, so a press in progress does not count */
	press();
	assert_answer(rig_ask_press(&rig, &m), FROM(press_button));
	assert_false(may_fetch(STRANGER));
	rig.board.millis += PHONE_PROMPT_MS;
	ask_press(STRANGER, 9); /* any phone, once the prompt has expired */
}

static void test_next_phone_inherits_nothing(void **state) {
	(void)state;
	bond(OWNER);
	rig.board.phone_room = 10;
	assert_null(rig_ask(&rig, &fetch));
	rig.board.phone_room = SIZE_MAX;
	connect(STRANGER);
	rig_poll(&rig);
	assert_int_equal(rig.board.from_pin_size, 0);

	/* The first byte of the owner's next frame would complete the stranger's request. */
	rig_send(&rig, &(to_pin){.request = 3, .which_message = TO(acknowledge), .message.acknowledge = {1, {1}}});
	rig.board.to_pin_size--;
	rig_poll(&rig);
	connect(OWNER);
	assert_int_equal(rig_info(&rig)->records, 3);
}

static void test_oldest_approval_is_replaced(void **state) {
	(void)state;
	for (uint8_t phone = 1; phone <= BOND_MAX; phone++) {
		bond(phone);
	}
	bond(1);
	bond(BOND_MAX + 1);
	for (uint8_t phone = 1; phone <= BOND_MAX + 1; phone++) {
		assert_int_equal(may_fetch(phone), phone != 2);
	}
}

static void test_no_proof_without_a_stored_bond(void **state) {
	(void)state;
	ask_press(OWNER, OWNER + 1); /* the challenge that bond repeats */
	rig.board.fail_change = 1;
	press();
	assert_fault(&rig.answers[0], pinfold_pin_v1_Fault_FAULT_FLASH);
	rig.board.millis += 1000; /* the pin mounts again */
	assert_false(may_fetch(OWNER));
	bond(OWNER);
	assert_true(may_fetch(OWNER));
}

int main(void) {
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_unapproved_requests_change_nothing, setup),
		cmocka_unit_test_setup(test_unknown_peer_cannot_prompt, setup),
		cmocka_unit_test_setup(test_bond_lasts_until_a_wipe, setup),
		cmocka_unit_test_setup(test_press_approves_the_phone_that_asked, setup),
		cmocka_unit_test_setup(test_prompt_belongs_to_one_phone, setup),
		cmocka_unit_test_setup(test_stranger_cannot_take_the_press_for_a_wipe, setup),
		cmocka_unit_test_setup(test_who_may_replace_a_prompt, setup),
		cmocka_unit_test_setup(test_next_phone_inherits_nothing, setup),
		cmocka_unit_test_setup(test_oldest_approval_is_replaced, setup),
		cmocka_unit_test_setup(test_no_proof_without_a_stored_bond, setup),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}

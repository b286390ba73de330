#include "pin.h"

#include <string.h>

#include "allowance.h"
#include "bond.h"
#include "bytes.h"
#include "hal.h"

/* What one round takes at most, so that no link holds up the others. */
#define DATAGRAMS 16
#define SAMPLES 64

#define MOUNT_AGAIN_MS 1000u

/* Pieces of state in the store. */
#define STATE_STEPS 0u
#define STATE_FACE 1u
#define STATE_NAMES 2u
#define STATE_TODAY 3u /* and the next ones, one for each block */

_Static_assert(STATE_TODAY + TODAY_BLOCKS == BOND_STATE, "a state for each block");
_Static_assert(TODAY_SAVED_SIZE <= STORE_STATE_SIZE, "a state takes a block");

#define STEPS_SAVED_SIZE 20u
#define STEPS_VERSION 3u
#define STEPS_VERSION_DAY 2u /* had the day and its steps where the zone's change is now */

_Static_assert(sizeof((pinfold_pin_v1_SetFace *)0)->background == FACE_SPORT_MAX + 1, "pin.options agree");
_Static_assert(sizeof((pinfold_pin_v1_Info *)0)->firmware >= sizeof PIN_FIRMWARE, "the version fits");

static bool flash_read(void *ctx, uint32_t offset, void *to, size_t size) {
	(void)ctx;
	return hal_flash_read(offset, to, size);
}

static bool flash_write(void *ctx, uint32_t offset, const void *from, size_t size) {
	(void)ctx;
	return hal_flash_write(offset, from, size);
}

static bool flash_erase(void *ctx, uint32_t page) {
	(void)ctx;
	return hal_flash_erase(page);
}

static const struct flash flash = {.read = flash_read, .write = flash_write, .erase = flash_erase};

static void tap_send(void *ctx, const uint8_t *frame, size_t size) {
	(void)ctx;
	hal_peer_send(frame, size);
}

static uint32_t tap_room(void *ctx) {
	return store_room(&((struct pin *)ctx)->store);
}

static uint32_t tap_next_counter(void *ctx) {
	return store_next_counter(&((struct pin *)ctx)->store);
}

static bool tap_put_own(void *ctx, const uint8_t *statement, const uint8_t *signature) {
	return store_put_own_half(&((struct pin *)ctx)->store, statement, signature) == STORE_OK;
}

static bool tap_put_peer(void *ctx, const uint8_t *statement, const uint8_t *signature) {
	return store_put_peer_half(&((struct pin *)ctx)->store, statement, signature) == STORE_OK;
}

/* begin takes up the identity that the store holds. */
static bool begin(struct pin *pin, uint32_t now_ms) {
	uint8_t seed[PIN_SEED_SIZE];
	if (store_identity(&pin->store, seed) != STORE_OK) {
		return false;
	}
	pin_keypair(pin->public_key, pin->secret_key, seed);
	statement_pin_id(pin->id, pin->public_key);
	struct tap_port port = {.ctx = pin,
							.send = tap_send,
							.room = tap_room,
							.next_counter = tap_next_counter,
							.put_own_half = tap_put_own,
							.put_peer_half = tap_put_peer};
	tap_init(&pin->tap, port, seed, pin->link, now_ms);
	pin_forget(seed, sizeof seed);
	picture_store_mount(&pin->pictures, pin->id);
	return true;
}

/* provision makes the pin a new one. */
static bool provision(struct pin *pin) {
	uint8_t seed[PIN_SEED_SIZE];
	hal_random(seed, sizeof seed);
	bool made = store_provision(&pin->store, seed) == STORE_OK;
	pin_forget(seed, sizeof seed);
	return made;
}

/* The saved steps: version, zone in quarter hours + 96, u16 steps of the slot, u32 slot, u32 slot from which another zone holds,
   that zone + 96, 3 bytes of 0, u32 step reports whose loss a phone knows of. */
static void load_steps(struct pin *pin) {
	uint8_t s[STEPS_SAVED_SIZE];
	if (store_get_state(&pin->store, STATE_STEPS, s, sizeof s) != sizeof s || (s[0] != STEPS_VERSION && s[0] != STEPS_VERSION_DAY)) {
		return;
	}
	pin->zone = (struct zone){.quarters = (int32_t)s[1] - ZONE_MAX_QUARTERS};
	if (s[0] == STEPS_VERSION) {
		pin->zone.next_slot = get32(s + 8);
		pin->zone.next_quarters = (int32_t)s[12] - ZONE_MAX_QUARTERS;
	}
	tally_restore(&pin->tally, get32(s + 4), get16(s + 2));
	pin->seen_dropped = get32(s + 16) < store_dropped(&pin->store) ? get32(s + 16) : store_dropped(&pin->store);
}

static void save_steps(struct pin *pin, uint32_t now_ms) {
	uint8_t s[STEPS_SAVED_SIZE] = {STEPS_VERSION, (uint8_t)(pin->zone.quarters + ZONE_MAX_QUARTERS)};
	put16(s + 2, pin->tally.steps);
	put32(s + 4, pin->tally.slot);
	put32(s + 8, pin->zone.next_slot);
	s[12] = (uint8_t)(pin->zone.next_quarters + ZONE_MAX_QUARTERS);
	put32(s + 16, pin->seen_dropped);
	pin->steps_dirty = store_put_state(&pin->store, STATE_STEPS, s, sizeof s) != STORE_OK;
	pin->steps_saved_ms = now_ms;
}

static void load_today(struct pin *pin) {
	uint8_t saved[TODAY_SAVED_SIZE];
	for (uint8_t i = 0; i < TODAY_BLOCKS; i++) {
		today_load(&pin->today, i, saved, store_get_state(&pin->store, STATE_TODAY + i, saved, sizeof saved));
	}
}

static void save_today(struct pin *pin, uint32_t now_ms) {
	uint8_t saved[TODAY_SAVED_SIZE];
	for (uint8_t i = 0; i < TODAY_BLOCKS; i++) {
		if (pin->today.blocks[i].dirty) {
			today_save(&pin->today, i, saved);
			pin->today.blocks[i].dirty = store_put_state(&pin->store, STATE_TODAY + i, saved, sizeof saved) != STORE_OK;
			pin->today_saved_ms = now_ms;
		}
	}
}

static void load_face(struct pin *pin) {
	uint8_t saved[FACE_SAVED_SIZE], names[FACE_NAMES_SIZE];
	face_load(&pin->face, saved, store_get_state(&pin->store, STATE_FACE, saved, sizeof saved));
	face_load_names(&pin->face, names, store_get_state(&pin->store, STATE_NAMES, names, sizeof names));
	if (pin->face.retired) {
		picture_store_remove(&pin->pictures); /* a power cut may have interrupted the removal */
	}
}

static void save_face(struct pin *pin, uint32_t now_ms) {
	uint8_t saved[FACE_SAVED_SIZE];
	face_save(&pin->face, saved);
	pin->face_dirty = store_put_state(&pin->store, STATE_FACE, saved, sizeof saved) != STORE_OK;
	pin->face_saved_ms = now_ms;
}

static void save_names(struct pin *pin, uint32_t now_ms) {
	uint8_t saved[FACE_NAMES_SIZE];
	face_save_names(&pin->face, saved);
	pin->names_dirty = store_put_state(&pin->store, STATE_NAMES, saved, sizeof saved) != STORE_OK;
	pin->names_saved_ms = now_ms;
}

/* save saves what has changed, but a phone or a walk that changes it all the time must not wear out the flash. */
static void save(struct pin *pin, uint32_t now_ms) {
	if (pin->steps_dirty && now_ms - pin->steps_saved_ms >= PIN_SAVE_MS) {
		save_steps(pin, now_ms);
	}
	if (now_ms - pin->today_saved_ms >= PIN_SAVE_MS) {
		save_today(pin, now_ms);
	}
	if (pin->face_dirty && now_ms - pin->face_saved_ms >= PIN_SAVE_MS) {
		save_face(pin, now_ms);
	}
	if (pin->names_dirty && now_ms - pin->names_saved_ms >= PIN_SAVE_MS) {
		save_names(pin, now_ms);
	}
}

/* forget drops what is known of the wearer. */
static void forget(struct pin *pin) {
	steps_init(&pin->steps);
	tally_init(&pin->tally);
	tally_init(&pin->unreported);
	memset(&pin->face, 0, sizeof pin->face);
	memset(&pin->display, 0, sizeof pin->display);
	today_init(&pin->today);
	pin->steps_dirty = false;
	pin->face_dirty = false;
	pin->names_dirty = false;
	pin->seen_dropped = 0;
}

/* mount makes the flash usable, and the pin ready: the first time, and after a wipe that failed. */
static void mount(struct pin *pin, uint32_t now_ms) {
	pin->mounted_ms = now_ms;
	enum store_result r = store_mount(&pin->store, flash);
	if (r == STORE_NO_IDENTITY && provision(pin)) {
		r = STORE_OK;
		pin->ready = false;
		hal_log("a new pin");
	}
	if (r != STORE_OK || pin->ready) {
		return;
	}
	pin->ready = begin(pin, now_ms);
	if (pin->ready) {
		forget(pin);
		load_steps(pin);
		load_today(pin);
		load_face(pin);
		pin->known_next = store_next_record(&pin->store);
		phone_renew(&pin->phone);
	}
}

static uint32_t slot_of(struct pin *pin, uint32_t now_ms) {
	return clock_slot(clock_now(&pin->clock, now_ms));
}

/* steps_today returns the steps that the pin itself counted on the local day of now_ms, 0 if its clock was never set. */
static uint32_t steps_today(struct pin *pin, uint32_t now_ms) {
	return today_steps(&pin->today, &pin->zone, slot_of(pin, now_ms));
}

static const struct stored_picture *current_picture(const struct pin *pin) {
	return pin->ready ? picture_store_current(&pin->pictures) : NULL;
}

/* Reports whether work on the picture flash could delay a tap or its delivery. During TAP_FRIENDS, the other pin may still need this
   pin's half. All three states time out, even if the pins stay together. */
static bool pictures_must_wait(const struct pin *pin) {
	enum tap_state tap = pin->ready ? tap_state(&pin->tap) : TAP_IDLE;
	return tap == TAP_SEARCHING || tap == TAP_WAITING || tap == TAP_FRIENDS || phone_sending(&pin->phone);
}

static bool phone_has_picture(void *ctx) {
	return current_picture(ctx) != NULL;
}

static enum picture_result phone_put_picture(void *ctx, const struct picture_chunk *chunk, struct picture_progress *progress) {
	struct pin *pin = ctx;
	if (pin->face.retired) {
		return PICTURE_MALFORMED;
	}
	return picture_store_put(&pin->pictures, chunk, pictures_must_wait(pin), progress);
}

static bool phone_works(void *ctx) {
	const struct pin *pin = ctx;
	return pin->ready && !pin->store.broken;
}

static void phone_info(void *ctx, uint32_t now_ms, pinfold_pin_v1_Info *info) {
	struct pin *pin = ctx;
	memcpy(info->pin, pin->id, sizeof info->pin);
	memcpy(info->public_key, pin->public_key, sizeof info->public_key);
	info->time_ms = clock_now(&pin->clock, now_ms);
	info->clock_set = info->time_ms != 0;
	info->records = store_records(&pin->store);
	info->may_drop = store_may_drop_count(&pin->store);
	info->dropped_reports = store_dropped(&pin->store);
	memcpy(info->firmware, PIN_FIRMWARE, sizeof PIN_FIRMWARE);
	info->full = store_room(&pin->store) < 2;
	info->counter = store_next_counter(&pin->store) - 1; /* of none left, 0, the last there was */
	info->steps = steps_today(pin, now_ms);
	info->picture_format = picture_store_format(&pin->pictures);
}

static bool phone_set_time(void *ctx, uint32_t now_ms, const pinfold_pin_v1_SetTime *m) {
	struct pin *pin = ctx;
	struct zone told = {.quarters = m->offset_quarters, .next_slot = m->next_slot, .next_quarters = m->next_offset_quarters};
	struct zone zone = pin->zone;
	if (!zone_set(&zone, clock_slot(m->time_ms), told) || !clock_set(&pin->clock, now_ms, m->time_ms)) {
		return false;
	}
	pin->steps_dirty = pin->steps_dirty || memcmp(&pin->zone, &zone, sizeof zone) != 0;
	pin->zone = zone;
	return true;
}

/* take_face makes it the face, and has saved what changed. Its padding is 0. */
static void take_face(struct pin *pin, const struct face *face) {
	uint8_t before[FACE_NAMES_SIZE], after[FACE_NAMES_SIZE];
	face_save_names(&pin->face, before);
	face_save_names(face, after);
	pin->names_dirty = pin->names_dirty || memcmp(before, after, sizeof before) != 0;
	pin->face_dirty = pin->face_dirty || memcmp(face, &pin->face, sizeof *face) != 0;
	memcpy(&pin->face, face, sizeof *face);
}

/* put_text takes over what can be drawn; another text counts as absent. */
static void put_text(char to[FACE_SPORT_MAX + 1], const char *text) {
	memset(to, 0, FACE_SPORT_MAX + 1);
	strcpy(to, face_printable(text) ? text : "");
}

/* phone_choose displays a sport's background. Its name is known once the phone tells the face again. */
static const char *phone_choose(void *ctx, const char *sport) {
	struct pin *pin = ctx;
	struct face face;
	memcpy(&face, &pin->face, sizeof face);
	if (strcmp(face.background, sport) != 0) {
		put_text(face.background, sport);
		put_text(face.background_name, "");
		take_face(pin, &face);
	}
	display_show_counters(&pin->display, DISPLAY_COUNTERS_MS);
	return pin->face.background;
}

static bool phone_set_face(void *ctx, const pinfold_pin_v1_SetFace *m) {
	struct pin *pin = ctx;
	if ((uint32_t)m->medal > (uint32_t)_pinfold_pin_v1_Medal_MAX || (uint32_t)m->next_medal > (uint32_t)_pinfold_pin_v1_Medal_MAX) {
		return false;
	}
	struct face face;
	memset(&face, 0, sizeof face);
	face.friends = m->friends;
	face.medal = (enum face_medal)m->medal;
	put_text(face.background, m->background);
	put_text(face.background_name, m->background_name);
	face.backgrounds = m->backgrounds;
	put_text(face.next_background, m->next_background);
	put_text(face.next_background_name, m->next_background_name);
	face.next_background_friends = m->next_background_friends;
	face.friends_per_background = m->friends_per_background;
	face.next_medal = (enum face_medal)m->next_medal;
	face.next_medal_friends = m->next_medal_friends;
	face.steps = m->steps;
	face.day = m->day;
	face.step_goal = m->step_goal;
	display_find_awards(&pin->display, &pin->face, &face);
	take_face(pin, &face);
	pin->display.pack_waiting = m->pack_waiting;
	pin->display.offer_waiting = m->offer_waiting;
	pin->display.marked_ms = hal_millis();
	if (!m->keep_picture) {
		picture_store_remove(&pin->pictures);
	}
	return true;
}

/* phone_retire takes the pin out of service. What a tap that is going on has stored stays. It is saved at once, as the phone may
   never come again, but not for one that says it all the time. */
static void phone_retire(void *ctx) {
	struct pin *pin = ctx;
	uint32_t now_ms = hal_millis();
	if (pin->face.retired) {
		return;
	}
	pin->face.retired = true;
	pin->face_dirty = true;
	picture_store_remove(&pin->pictures);
	tap_cancel(&pin->tap, now_ms);
	if (now_ms - pin->retired_ms >= PIN_SAVE_MS) {
		save_face(pin, now_ms);
		pin->retired_ms = now_ms;
	}
}

static bool phone_prove(void *ctx, uint32_t now_ms, const uint8_t challenge[STATEMENT_CHALLENGE_SIZE], pinfold_pin_v1_Proof *m) {
	struct pin *pin = ctx;
	struct proof proof = {.time_ms = clock_now(&pin->clock, now_ms)};
	memcpy(proof.pin, pin->id, sizeof proof.pin);
	memcpy(proof.challenge, challenge, sizeof proof.challenge);
	if (statement_build_proof(m->statement, &proof) != STATEMENT_OK) {
		return false;
	}
	pin_sign(m->signature, m->statement, STATEMENT_PROOF_SIZE, pin->secret_key);
	return true;
}

static bool phone_wipe(void *ctx) {
	struct pin *pin = ctx;
	uint32_t now_ms = hal_millis();
	/* Where the flash fails halfway it may hold the new identity, or will after the next mount: nothing is signed with the old
	   key until that has said whose the counter is. */
	pin->ready = provision(pin) && begin(pin, now_ms);
	if (!pin->ready) {
		return false;
	}
	forget(pin);
	pin->known_next = store_next_record(&pin->store);
	hal_log("wiped: a new pin");
	return true;
}

void pin_init(struct pin *pin, enum half_link link) {
	memset(pin, 0, sizeof *pin);
	uint32_t now_ms = hal_millis();
	pin->link = link;
	clock_init(&pin->clock, now_ms);
	steps_init(&pin->steps);
	tally_init(&pin->tally);
	pin->reports_ms = PIN_REPORTS * PIN_REPORT_MS;
	pin->walked_ms = now_ms;
	phone_init(&pin->phone, (struct phone_port){.ctx = pin,
												.store = &pin->store,
												.works = phone_works,
												.info = phone_info,
												.set_time = phone_set_time,
												.set_face = phone_set_face,
												.has_picture = phone_has_picture,
												.put_picture = phone_put_picture,
												.retire = phone_retire,
												.choose = phone_choose,
												.prove = phone_prove,
												.wipe = phone_wipe});
	picture_store_init(&pin->pictures, hal_picture_flash(), now_ms);
	screen_init(&pin->screen);
	pin->steps_saved_ms = now_ms - PIN_SAVE_MS;
	pin->today_saved_ms = now_ms - PIN_SAVE_MS;
	pin->face_saved_ms = now_ms - PIN_SAVE_MS;
	pin->names_saved_ms = now_ms - PIN_SAVE_MS;
	pin->retired_ms = now_ms - PIN_SAVE_MS;
	mount(pin, now_ms);
}

/* report signs and stores the steps of a slot that is closed; where the flash fails, again later. */
static void report(struct pin *pin, const struct tally *closed) {
	struct step_report r = {.counter = store_next_counter(&pin->store), .first_slot = closed->slot, .n = 1, .steps = {closed->steps}};
	memcpy(r.pin, pin->id, sizeof r.pin);
	uint8_t statement[STATEMENT_MAX_SIZE], signature[PIN_SIGNATURE_SIZE];
	size_t size;
	if (pin->store.broken) {
		pin->unreported = *closed;
		return;
	}
	if (r.counter == 0 || statement_build_steps(statement, &size, &r) != STATEMENT_OK) {
		return;
	}
	pin_sign(signature, statement, size, pin->secret_key);
	/* A full store counts it as dropped. */
	pin->unreported = store_put_step_report(&pin->store, statement, size, signature) == STORE_FLASH ? *closed : (struct tally){0};
}

/* walk counts the steps of the samples that came, and closes the slot when its time is over. */
static void walk(struct pin *pin, uint32_t now_ms) {
	uint32_t steps = 0;
	int16_t mg[3];
	uint32_t time_ms;
	for (int i = 0; i < SAMPLES && hal_accel_read(mg, &time_ms); i++) {
		steps += steps_sample(&pin->steps, time_ms, mg[0], mg[1], mg[2]);
	}
	if (pin->face.retired) {
		steps = 0; /* nobody would count them */
	}
	uint32_t slot = slot_of(pin, now_ms);
	struct tally closed;
	bool close = tally_add(&pin->tally, slot, steps, &closed);
	if (slot != 0 && steps > 0) {
		today_add(&pin->today, slot, steps);
		pin->steps_dirty = true;
	}
	pin->reports_ms = allowance_grow(pin->reports_ms, now_ms - pin->walked_ms, PIN_REPORTS * PIN_REPORT_MS);
	pin->walked_ms = now_ms;
	if (close && pin->reports_ms < PIN_REPORT_MS) {
		pin->steps_dirty = true;
	} else if (close) {
		pin->reports_ms -= PIN_REPORT_MS;
		report(pin, &closed);
		save_steps(pin, now_ms);
	} else if (pin->unreported.steps > 0 && !pin->store.broken) {
		closed = pin->unreported;
		report(pin, &closed);
	}
}

/* meet lets the pin take part in taps. A retired one is near nobody and hears nobody: the other pin finds no friend. */
static void meet(struct pin *pin, uint32_t now_ms) {
	bool serves = !pin->face.retired;
	if (tap_needs_nonce(&pin->tap)) {
		uint8_t nonce[STATEMENT_NONCE_SIZE];
		hal_random(nonce, sizeof nonce);
		tap_give_nonce(&pin->tap, nonce);
	}
	tap_step(&pin->tap, now_ms, serves && hal_peer_near());
	uint8_t datagram[HAL_PEER_MAX];
	for (int i = 0; i < DATAGRAMS; i++) {
		int8_t rssi = 0;
		size_t size = hal_peer_receive(datagram, sizeof datagram, &rssi);
		if (size == 0) {
			return;
		}
		if (serves) {
			tap_receive(&pin->tap, now_ms, clock_now(&pin->clock, now_ms), datagram, size, rssi);
		}
	}
}

/* press gives a press of the button to whoever waits for one. */
static void press(struct pin *pin, uint32_t now_ms) {
	if (phone_press(&pin->phone, now_ms) || !pin->ready) {
		return;
	}
	bool cancels = true;
	if (current_picture(pin) != NULL) {
		cancels = pin->phone.prompt == PHONE_NOTHING && display_press(&pin->display, now_ms);
	}
	if (cancels) {
		tap_cancel(&pin->tap, now_ms);
	}
}

static void view(struct pin *pin, struct face_view *view, uint32_t now_ms) {
	face_view_init(view);
	memcpy(&view->face, &pin->face, sizeof view->face); /* with its padding, which is 0: views are compared as bytes */
	uint32_t slot = slot_of(pin, now_ms);
	uint32_t own = today_steps(&pin->today, &pin->zone, slot);
	uint32_t told = zone_day(&pin->zone, slot) == pin->face.day ? pin->face.steps : 0;
	view->steps = own > told ? own : told;
	view->face.steps = 0; /* what is not shown must not cause a new picture */
	view->face.day = 0;
	view->clock_set = slot != 0;
	view->tap = pin->ready ? tap_state(&pin->tap) : TAP_IDLE;
	view->prompt = pin->phone.prompt;
	view->step = view->prompt == PHONE_NOTHING ? PROMPT_SINGLE_PRESS : pin->phone.confirm.step;
	memcpy(view->digits, pin->phone.digits, sizeof view->digits);
	view->broken = !pin->ready || pin->store.broken;
	view->dropped = pin->ready ? store_dropped(&pin->store) - pin->seen_dropped : 0;
	view->full = pin->ready && !view->broken && store_room(&pin->store) < 2;
}

static void show(struct pin *pin, uint32_t now_ms) {
	struct face_view now;
	uint16_t top;
	if (hal_display_lost()) {
		screen_redraw(&pin->screen);
	}
	view(pin, &now, now_ms);
	display_choose(&pin->display, &now, current_picture(pin), now_ms);
	if (screen_step(&pin->screen, &now, &top)) {
		hal_display_band(top, SCREEN_ROWS, pin->screen.pixels);
	}
	if (pin->screen.unreadable) {
		display_show_counters(&pin->display, DISPLAY_RETRY_MS);
	}
	if (pin->screen.next == pin->screen.end) {
		const struct face_view *drawn = &pin->screen.drawn;
		/* Not now_ms: a flash erase may have blocked this round, and the wearer saw nothing new in that time. */
		uint32_t shown_ms = hal_millis();
		phone_shown(&pin->phone, drawn->broken ? PHONE_NOTHING : drawn->prompt, drawn->digits, shown_ms);
		confirm_shown(&pin->phone.confirm, drawn->step, shown_ms);
		display_shown(&pin->display, drawn, shown_ms);
	}
}

/* tell_phone lets the phone know of new records. Their number would not do: one may come while another is acknowledged. */
static void tell_phone(struct pin *pin) {
	if (pin->store.broken) {
		return; /* what it holds is not known */
	}
	uint32_t next = store_next_record(&pin->store);
	if (next != pin->known_next) {
		struct store_record record;
		if (store_fetch(&pin->store, pin->known_next - 1, &record)) {
			pin->phone.announce = true;
		}
		pin->known_next = next;
	}
	uint32_t records = store_records(&pin->store);
	if (records == 0 && pin->seen_dropped != store_dropped(&pin->store)) {
		pin->seen_dropped = store_dropped(&pin->store);
		pin->steps_dirty = true;
	}
}

void pin_poll(struct pin *pin) {
	uint32_t now_ms = hal_millis();
	if ((!pin->ready || pin->store.broken) && now_ms - pin->mounted_ms >= MOUNT_AGAIN_MS) {
		mount(pin, now_ms);
	}
	if (hal_button_pressed()) {
		press(pin, now_ms);
	}
	if (pin->ready) {
		meet(pin, now_ms);
		walk(pin, now_ms);
		save(pin, now_ms);
		tell_phone(pin);
	}
	phone_poll(&pin->phone, now_ms);
	picture_store_poll(&pin->pictures, now_ms, pictures_must_wait(pin));
	show(pin, now_ms);
}

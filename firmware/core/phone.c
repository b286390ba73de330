#include "phone.h"

#include <string.h>

#include "bond.h"
#include "hal.h"
#include "pb_decode.h"
#include "pb_encode.h"

#define TO(name) pinfold_pin_v1_ToPin_##name##_tag
#define FROM(name) pinfold_pin_v1_FromPin_##name##_tag

/* So many messages and bytes in one round, so that a phone that talks without end leaves time for the rest. */
#define TURNS 40
#define BYTES 2048

_Static_assert(pinfold_pin_v1_ToPin_size <= PHONE_IN_MAX, "a request fits a frame");
_Static_assert(pinfold_pin_v1_FromPin_size <= PHONE_OUT_MAX, "an answer fits a frame");
_Static_assert(sizeof((pinfold_pin_v1_Acknowledge *)0)->records / sizeof(uint32_t) == PHONE_FETCH_MAX, "pin.options agree");
_Static_assert(sizeof((pinfold_pin_v1_MayDrop *)0)->records / sizeof(uint32_t) == PHONE_FETCH_MAX, "pin.options agree");
_Static_assert(sizeof((pinfold_pin_v1_PutPicture *)0)->id == PICTURE_ID_SIZE, "pin.options agree");

void phone_init(struct phone *phone, struct phone_port port) {
	memset(phone, 0, sizeof *phone);
	phone->port = port;
	frame_decoder_init(&phone->frames, phone->in, sizeof phone->in);
	phone->announce = true;
}

void phone_renew(struct phone *phone) {
	memset(&phone->proof, 0, sizeof phone->proof);
	phone->announce = true;
}

void phone_shown(struct phone *phone, enum phone_prompt shown, const char digits[STATEMENT_DIGITS + 1], uint32_t now_ms) {
	if (phone->shown != shown || memcmp(phone->shown_digits, digits, sizeof phone->shown_digits) != 0) {
		phone->shown = shown;
		memcpy(phone->shown_digits, digits, sizeof phone->shown_digits);
		phone->shown_since_ms = now_ms;
	}
}

/* clear ends the prompt. */
static void clear(struct phone *phone) {
	phone->prompt = PHONE_NOTHING;
	phone->settled = false;
	phone->prompt_request = 0;
	memset(phone->digits, 0, sizeof phone->digits);
}

/* end ends the prompt, of which there is no more to say than this. */
static void end(struct phone *phone, pb_size_t answer, pinfold_pin_v1_Fault fault) {
	phone->end_request = phone->prompt_request;
	phone->end = answer;
	phone->end_fault = fault;
	clear(phone);
}

/* expire ends a prompt that has waited too long, also while the phone takes nothing. */
static void expire(struct phone *phone, uint32_t now_ms) {
	if (phone->prompt != PHONE_NOTHING && now_ms - phone->prompt_since_ms >= PHONE_PROMPT_MS) {
		end(phone, FROM(error), pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
	}
}

/* stands reports whether the display has shown the prompt, as it is, for long enough. */
static bool stands(const struct phone *phone, uint32_t now_ms) {
	return phone->prompt != PHONE_NOTHING && phone->shown == phone->prompt &&
		   memcmp(phone->shown_digits, phone->digits, sizeof phone->digits) == 0 && now_ms - phone->shown_since_ms >= PHONE_SETTLE_MS;
}

/* tell lets the phone know that the pin waits for a press now. */
static void tell(struct phone *phone) {
	phone->press_request = phone->prompt_request;
	phone->press.twice = phone->confirm.twice;
	memcpy(phone->press.digits, phone->digits, sizeof phone->digits);
}

/* settle lets a press count from now on. */
static void settle(struct phone *phone, uint32_t now_ms) {
	if (!phone->settled && stands(phone, now_ms) && now_ms - phone->prompt_since_ms >= PHONE_SETTLE_MS) {
		phone->settled = true;
		phone->prompt_since_ms = now_ms;
		tell(phone);
	}
}

/* approve records the press for the phone that asked for the proof. It returns false if the flash failed. */
static bool approve(struct phone *phone) {
	if (phone->asker.kind != HAL_PHONE_IDENTIFIED) {
		return true;
	}
	phone->announce = true; /* so that the phone repeats what was refused, such as SetTime */
	return bond_add(phone->port.store, phone->asker.id);
}

static bool approved(const struct phone *phone) {
	return phone->peer.kind == HAL_PHONE_TRUSTED ||
		   (phone->peer.kind == HAL_PHONE_IDENTIFIED && bond_known(phone->port.store, phone->peer.id));
}

/* allowed reports whether the current peer may make a request of this kind. */
static bool allowed(const struct phone *phone, pb_size_t kind) {
	return kind == TO(hello) || (kind == TO(prove) && phone->peer.kind == HAL_PHONE_IDENTIFIED) || approved(phone);
}

static bool same_peer(const struct hal_phone *a, const struct hal_phone *b) {
	return a->kind == b->kind && memcmp(a->id, b->id, sizeof a->id) == 0;
}

/* follow_peer drops unfinished requests and answers when the peer changes, so that none passes from one phone to another. The
   prompt stays, because its phone may reconnect. */
static void follow_peer(struct phone *phone) {
	struct hal_phone peer = hal_phone_peer();
	if (same_peer(&peer, &phone->peer)) {
		return;
	}
	phone->peer = peer;
	uint32_t bad = phone->frames.bad;
	frame_decoder_init(&phone->frames, phone->in, sizeof phone->in);
	phone->frames.bad = bad;
	phone->out_size = phone->out_sent = 0;
	phone->fetch_left = 0;
	phone->prompt_request = phone->press_request = phone->end_request = 0;
}

bool phone_press(struct phone *phone, uint32_t now_ms) {
	expire(phone, now_ms);
	bool visible = phone->prompt != PHONE_NOTHING && phone->shown != PHONE_NOTHING;
	bool settled = phone->settled && stands(phone, now_ms);
	bool for_prompt = phone->confirm.step == PROMPT_SINGLE_PRESS ? settled : visible;
	if (!for_prompt && phone->port.has_picture(phone->port.ctx)) {
		confirm_browse(&phone->confirm, now_ms);
		return false;
	}
	if (!confirm_press(&phone->confirm, settled, now_ms)) {
		return false;
	}
	bool prove = phone->prompt == PHONE_PROVE;
	memset(&phone->proof, 0, sizeof phone->proof);
	if (prove && !approve(phone)) {
		end(phone, FROM(error), pinfold_pin_v1_Fault_FAULT_FLASH);
	} else if (prove && phone->port.prove(phone->port.ctx, now_ms, phone->challenge, &phone->proof)) {
		end(phone, FROM(proof), pinfold_pin_v1_Fault_FAULT_UNSPECIFIED);
	} else if (prove) {
		end(phone, FROM(error), pinfold_pin_v1_Fault_FAULT_MALFORMED);
	} else if (phone->port.wipe(phone->port.ctx)) {
		end(phone, FROM(info), pinfold_pin_v1_Fault_FAULT_UNSPECIFIED);
		phone->announce = true; /* who asked may be gone */
	} else {
		end(phone, FROM(error), pinfold_pin_v1_Fault_FAULT_FLASH);
	}
	return true;
}

/* send puts one message on its way. The out buffer is empty. */
static void send(struct phone *phone, const pinfold_pin_v1_FromPin *message) {
	uint8_t bytes[PHONE_OUT_MAX];
	pb_ostream_t stream = pb_ostream_from_buffer(bytes, sizeof bytes);
	if (!pb_encode(&stream, pinfold_pin_v1_FromPin_fields, message)) {
		return; /* cannot be: the buffer holds the largest message */
	}
	phone->out_size = frame_encode(phone->out, sizeof phone->out, bytes, stream.bytes_written);
	phone->out_sent = 0;
}

/* flush reports whether all that was to be sent is. */
static bool flush(struct phone *phone) {
	phone->out_sent += hal_phone_write(phone->out + phone->out_sent, phone->out_size - phone->out_sent);
	return phone->out_sent == phone->out_size;
}

bool phone_sending(const struct phone *phone) {
	return phone->fetch_left > 0 || phone->out_sent < phone->out_size;
}

static void send_error(struct phone *phone, uint32_t request, pinfold_pin_v1_Fault fault) {
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = request;
	m.which_message = FROM(error);
	m.message.error.fault = fault;
	send(phone, &m);
}

static bool works(const struct phone *phone) {
	return phone->port.works(phone->port.ctx);
}

static void send_info(struct phone *phone, uint32_t request, uint32_t now_ms) {
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = request;
	m.which_message = FROM(info);
	phone->port.info(phone->port.ctx, now_ms, &m.message.info);
	m.message.info.bad_frames = phone->frames.bad + phone->malformed;
	send(phone, &m);
}

/* send_statement sends the next statement of the Fetch being answered. */
static void send_statement(struct phone *phone) {
	struct store_record r;
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = phone->fetch_request;
	if (!store_fetch(phone->port.store, phone->fetch_after, &r)) {
		phone->fetch_left = 0;
		if (!works(phone)) {
			send_error(phone, m.request, pinfold_pin_v1_Fault_FAULT_FLASH);
			return;
		}
		m.which_message = FROM(empty);
		send(phone, &m);
		return;
	}
	phone->fetch_after = r.record;
	m.which_message = FROM(statement);
	m.message.statement.record = r.record;
	m.message.statement.statement.size = r.size;
	memcpy(m.message.statement.statement.bytes, r.statement, r.size);
	memcpy(m.message.statement.signature, r.signature, sizeof r.signature);
	phone->fetch_left--;
	if (phone->fetch_left > 0 && !store_fetch(phone->port.store, r.record, &r)) {
		phone->fetch_left = 0;
	}
	m.message.statement.more = phone->fetch_left > 0;
	send(phone, &m);
}

static void send_press(struct phone *phone) {
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = phone->press_request;
	m.which_message = FROM(press_button);
	m.message.press_button = phone->press;
	phone->press_request = 0;
	send(phone, &m);
}

static void send_proof(struct phone *phone, uint32_t request) {
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = request;
	m.which_message = FROM(proof);
	m.message.proof = phone->proof;
	send(phone, &m);
}

/* send_end says what became of a prompt. */
static void send_end(struct phone *phone, uint32_t now_ms) {
	uint32_t request = phone->end_request;
	phone->end_request = 0;
	switch (phone->end) {
	case FROM(proof):
		send_proof(phone, request);
		return;
	case FROM(info):
		send_info(phone, request, now_ms);
		return;
	default:
		send_error(phone, request, phone->end_fault);
	}
}

/* speak sends the next of what is due and needs no request. False if nothing is. */
static bool speak(struct phone *phone, uint32_t now_ms) {
	if (phone->press_request != 0) {
		send_press(phone);
	} else if (phone->end_request != 0) {
		send_end(phone, now_ms);
	} else if (phone->announce && works(phone)) {
		phone->announce = false;
		send_info(phone, 0, now_ms);
	} else {
		return false;
	}
	return true;
}

/* disown drops what is still to be said to an earlier request of this number. Who gives a number again does not wait for its
   answer: it is another link, and would take it for its own. */
static void disown(struct phone *phone, uint32_t request) {
	uint32_t *const owners[] = {&phone->prompt_request, &phone->press_request, &phone->end_request};
	for (size_t i = 0; i < sizeof owners / sizeof owners[0]; i++) {
		if (*owners[i] == request) {
			*owners[i] = 0;
		}
	}
}

/* replace makes room for another prompt. */
static void replace(struct phone *phone) {
	if (phone->prompt_request != 0) {
		send_error(phone, phone->prompt_request, pinfold_pin_v1_Fault_FAULT_REPLACED);
	}
	phone->press_request = 0;
	clear(phone);
	/* No stranger can start a prompt on a trusted link, and programs that drive such a pin press once. */
	bool radio = phone->peer.kind != HAL_PHONE_TRUSTED;
	confirm_begin(&phone->confirm, radio && (phone->confirm.browsing || phone->port.has_picture(phone->port.ctx)));
}

static void ask_wipe(struct phone *phone, uint32_t request, uint32_t now_ms) {
	if (phone->prompt != PHONE_WIPE) {
		replace(phone);
		phone->prompt = PHONE_WIPE;
		phone->prompt_since_ms = now_ms;
	}
	phone->asker = phone->peer;
	phone->prompt_request = request;
	if (phone->settled) {
		tell(phone);
	}
}

/* proven reports whether the button was pressed last for this challenge. */
static bool proven(const struct phone *phone, const uint8_t challenge[STATEMENT_CHALLENGE_SIZE]) {
	struct proof proof;
	return statement_parse_proof(&proof, phone->proof.statement, sizeof phone->proof.statement) == STATEMENT_OK &&
		   memcmp(proof.challenge, challenge, sizeof proof.challenge) == 0;
}

static void ask_proof(struct phone *phone, const uint8_t challenge[STATEMENT_CHALLENGE_SIZE], uint32_t request, uint32_t now_ms) {
	if (proven(phone, challenge) && approved(phone)) {
		send_proof(phone, request);
		return;
	}
	bool own = same_peer(&phone->asker, &phone->peer);
	if (phone->prompt != PHONE_NOTHING && !own && !approved(phone)) {
		/* It would get the press that is meant for another phone. The digits are no protection: a challenge with the same ones
		   takes about a million hashes to find. */
		send_error(phone, request, pinfold_pin_v1_Fault_FAULT_REPLACED);
		return;
	}
	if (phone->prompt != PHONE_PROVE || memcmp(phone->challenge, challenge, sizeof phone->challenge) != 0 || !own) {
		replace(phone);
		phone->asker = phone->peer;
		phone->prompt = PHONE_PROVE;
		phone->prompt_since_ms = now_ms;
		memcpy(phone->challenge, challenge, sizeof phone->challenge);
		statement_digits(phone->digits, challenge);
	}
	phone->prompt_request = request;
	if (phone->settled) {
		tell(phone);
	}
}

static bool none_zero(const uint8_t *bytes, size_t size) {
	uint8_t any = 0;
	for (size_t i = 0; i < size; i++) {
		any |= bytes[i];
	}
	return any != 0;
}

/* do_request does a request that is answered with Info, and returns what is wrong with it. */
static pinfold_pin_v1_Fault do_request(struct phone *phone, const pinfold_pin_v1_ToPin *m, uint32_t now_ms) {
	bool good = true;
	switch (m->which_message) {
	case TO(hello):
		break;
	case TO(set_time):
		good = phone->port.set_time(phone->port.ctx, now_ms, &m->message.set_time);
		break;
	case TO(set_face):
		good = phone->port.set_face(phone->port.ctx, &m->message.set_face);
		break;
	case TO(retire):
		phone->port.retire(phone->port.ctx);
		break;
	case TO(may_drop):
		for (pb_size_t i = 0; i < m->message.may_drop.records_count; i++) {
			if (!store_may_drop(phone->port.store, m->message.may_drop.records[i])) {
				return pinfold_pin_v1_Fault_FAULT_FLASH;
			}
		}
		break;
	case TO(acknowledge):
		for (pb_size_t i = 0; i < m->message.acknowledge.records_count; i++) {
			if (!store_acknowledge(phone->port.store, m->message.acknowledge.records[i])) {
				return pinfold_pin_v1_Fault_FAULT_FLASH;
			}
		}
		break;
	default:
		good = false;
	}
	return good ? pinfold_pin_v1_Fault_FAULT_UNSPECIFIED : pinfold_pin_v1_Fault_FAULT_MALFORMED;
}

static void put_picture(struct phone *phone, uint32_t request, const pinfold_pin_v1_PutPicture *put) {
	struct picture_chunk chunk = {
		.id = put->id, .size = put->size, .offset = put->offset, .data = put->data.bytes, .data_size = put->data.size};
	struct picture_progress progress;
	enum picture_result result = phone->port.put_picture(phone->port.ctx, &chunk, &progress);
	if (result != PICTURE_OK) {
		bool flash = result == PICTURE_FLASH_FAILED;
		send_error(phone, request, flash ? pinfold_pin_v1_Fault_FAULT_FLASH : pinfold_pin_v1_Fault_FAULT_MALFORMED);
		return;
	}
	pinfold_pin_v1_FromPin m = pinfold_pin_v1_FromPin_init_zero;
	m.request = request;
	m.which_message = FROM(picture_progress);
	m.message.picture_progress.stored = progress.stored;
	m.message.picture_progress.offset = progress.offset;
	m.message.picture_progress.wait_ms = progress.wait_ms;
	send(phone, &m);
	flush(phone); /* this request ends the round, and the phone waits for the response before it sends more */
}

static void answer(struct phone *phone, const pinfold_pin_v1_ToPin *m, uint32_t now_ms) {
	switch (m->which_message) {
	case TO(fetch): {
		uint32_t max = m->message.fetch.max;
		phone->fetch_request = m->request;
		phone->fetch_after = m->message.fetch.after;
		phone->fetch_left = max == 0 ? 1 : max > PHONE_FETCH_MAX ? PHONE_FETCH_MAX : max;
		return;
	}
	case TO(prove):
		if (none_zero(m->message.prove.challenge, STATEMENT_CHALLENGE_SIZE)) {
			ask_proof(phone, m->message.prove.challenge, m->request, now_ms);
		} else {
			send_error(phone, m->request, pinfold_pin_v1_Fault_FAULT_MALFORMED); /* it is a hash: none was given */
		}
		return;
	case TO(wipe):
		ask_wipe(phone, m->request, now_ms);
		return;
	case TO(put_picture):
		put_picture(phone, m->request, &m->message.put_picture);
		return;
	case TO(choose_background): {
		pinfold_pin_v1_FromPin out = pinfold_pin_v1_FromPin_init_zero;
		out.request = m->request;
		out.which_message = FROM(background_chosen);
		strcpy(out.message.background_chosen.background, phone->port.choose(phone->port.ctx, m->message.choose_background.background));
		send(phone, &out);
		return;
	}
	default:
		break;
	}
	pinfold_pin_v1_Fault fault = do_request(phone, m, now_ms);
	if (fault == pinfold_pin_v1_Fault_FAULT_UNSPECIFIED) {
		send_info(phone, m->request, now_ms);
	} else {
		send_error(phone, m->request, fault);
	}
}

/* receive takes one message, of anybody, and returns how many turns it took. */
static int receive(struct phone *phone, const uint8_t *bytes, size_t size, uint32_t now_ms) {
	pinfold_pin_v1_ToPin m = pinfold_pin_v1_ToPin_init_zero;
	pb_istream_t stream = pb_istream_from_buffer(bytes, size);
	if (!pb_decode(&stream, pinfold_pin_v1_ToPin_fields, &m) || m.request == 0) {
		phone->malformed++;
		send_error(phone, m.request, pinfold_pin_v1_Fault_FAULT_MALFORMED);
		return 1;
	}
	disown(phone, m.request);
	if (works(phone) && !allowed(phone, m.which_message)) {
		send_error(phone, m.request, pinfold_pin_v1_Fault_FAULT_NOT_PRESSED);
		return 1;
	}
	if (works(phone)) {
		answer(phone, &m, now_ms);
		bool searches = m.which_message == TO(acknowledge) || m.which_message == TO(may_drop); /* each of the records, in the flash */
		bool may_erase = m.which_message == TO(put_picture);
		return searches || may_erase ? TURNS : 1;
	}
	send_error(phone, m.request, pinfold_pin_v1_Fault_FAULT_FLASH);
	return 1;
}

/* What was asked is read before what the pin says by itself is sent: the question may be a new link's, and make it void. */
void phone_poll(struct phone *phone, uint32_t now_ms) {
	int bytes = 0;
	follow_peer(phone);
	expire(phone, now_ms);
	settle(phone, now_ms);
	confirm_poll(&phone->confirm, now_ms);
	for (int turn = 0; turn < TURNS && flush(phone);) {
		uint8_t byte;
		if (phone->fetch_left > 0) {
			send_statement(phone);
			turn++;
		} else if (bytes < BYTES && hal_phone_read(&byte, 1) > 0) {
			bytes++;
			size_t size = frame_decode(&phone->frames, byte);
			turn += size > 0 ? receive(phone, phone->in, size, now_ms) : 0;
		} else if (speak(phone, now_ms)) {
			turn++;
		} else {
			return;
		}
	}
}
